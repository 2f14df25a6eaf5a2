import { limitAbove } from '../compare/compare.ts';

/** The nights that a first baseline needs. */
export const minBaselineNights = 5;
/** The nights in a row that confirm a move. */
export const confirmingNights = 3;
/** A figure is also worse when it is high on so many of so many nights. */
export const intermittent = { high: 6, of: 9 } as const;
/** A baseline stops growing here, so that a slow drift leaves it in the end. */
export const maxBaselineNights = 28;
/** Fewer nights than this say little about the noise. */
const shortBaselineNights = 10;
/** How much further out than the baseline's own outer nights a night must be. */
const noiseFactor = 1.5;

export interface Rule {
  readonly thresholdPercent: number;
  /** The smallest difference that matters, in the figure's unit. */
  readonly floor: number;
  /** By how much healthy runs can differ, as in `Figure`. */
  readonly spread: number;
}

/** The usual value of a figure, and the range outside which a night is unusual. */
export interface Band {
  readonly median: number;
  readonly low: number;
  readonly high: number;
}

/** Positions are indices into the values. */
export interface Step {
  readonly at: number;
  readonly confirmedAt: number;
  readonly from: number;
  readonly to: number;
  /** Where only some nights were high: how many, of those up to the confirmation. */
  readonly share?: { readonly high: number; readonly of: number };
}

interface Steps {
  readonly steps: readonly Step[];
  /** The band since the last step; null while there are too few nights. */
  readonly band: Band | null;
  /** The band before a step for the worse that still lasts; left out without one. */
  readonly bandBefore?: Band;
  /** Whether the last value, though not yet a step, is one that `compare` calls worse. */
  readonly isUnconfirmed: boolean;
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2;
}

/** A figure since its last step. Positions are indices into the values. */
interface Level {
  readonly values: readonly number[];
  readonly rule: Rule;
  readonly begin: number;
  /** The step with which it began; null for the first level. */
  readonly step: Step | null;
  /** The nights before `end` that are its baseline; null while they are too few. */
  baselineBefore(end: number): readonly number[] | null;
  bandBefore(end: number): Band | null;
}

/** A step, with the band that it left. */
interface DetectedStep {
  readonly step: Step;
  readonly left: Band;
}

/**
 * Finds where a figure, one value a night, stepped to a new level: three nights in a row lie on one
 * side of the baseline's band, or six of nine above it. Each step begins a new baseline. Later nights
 * never change an earlier result.
 */
export function findSteps(values: readonly number[], rule: Rule): Steps {
  const steps: Step[] = [];
  let level = levelOf(values, rule, null);
  let bandBefore: Band | null = null;
  for (let last = 0; last < values.length; last++) {
    const found: DetectedStep | null =
      steadyStep(level, last) ?? intermittentStep(level, last) ?? recovery(level, last, bandBefore);
    if (found === null) continue;
    const { step, left }: DetectedStep = found;
    steps.push(step);
    level = levelOf(values, rule, step);
    if (step.to > step.from) bandBefore ??= left;
    else if (bandBefore !== null && step.to <= bandBefore.high) bandBefore = null;
  }
  const firstOfRow = values.length - confirmingNights + 1;
  const earlier = level.baselineBefore(firstOfRow);
  const isUnconfirmed = earlier !== null && (values.at(-1) ?? 0) > farLimit(earlier, rule);
  // Nights that are on trial must not widen the band that is shown.
  const [firstOnTrial = Infinity] = highNights(level, values.length - 1);
  const band = level.bandBefore(Math.min(firstOnTrial, isUnconfirmed ? firstOfRow : values.length));
  return { steps, band, ...(bandBefore && { bandBefore }), isUnconfirmed };
}

/** Above this, `compare` calls a night worse than every night of the baseline. */
function farLimit(baseline: readonly number[], { spread, floor, thresholdPercent }: Rule): number {
  return limitAbove(Math.max(...baseline), Math.max(spread, floor), thresholdPercent);
}

function levelOf(values: readonly number[], rule: Rule, step: Step | null): Level {
  const begin = step?.at ?? 0;
  // A far worse night stays out once the noise is known, or a frequent one would become usual.
  const positions: number[] = [];
  const kept: number[] = [];
  for (const [at, value] of values.entries()) {
    if (kept.length === maxBaselineNights) break;
    if (at < begin || (kept.length >= shortBaselineNights && value > farLimit(kept, rule)))
      continue;
    positions.push(at);
    kept.push(value);
  }
  // The nights that confirmed a step are a baseline, or a prompt revert would be missed.
  const least = step === null ? minBaselineNights : confirmingNights;
  const sizeBefore = (end: number) => positions.findLastIndex((at) => at < end) + 1;
  const bands: Band[] = [];
  return {
    values,
    rule,
    begin,
    step,
    baselineBefore: (end) => (sizeBefore(end) < least ? null : kept.slice(0, sizeBefore(end))),
    bandBefore(end) {
      const size = sizeBefore(end);
      if (size < least) return null;
      bands[size] ??= bandOf(kept.slice(0, size), rule);
      return bands[size];
    },
  };
}

/** The step that `last` confirms as the third night in a row on one side of the band. */
function steadyStep(level: Level, last: number): DetectedStep | null {
  const { values, begin, step: previous } = level;
  const first = last - confirmingNights + 1;
  const isDecided = previous?.share !== undefined && first <= previous.confirmedAt;
  const band = isDecided ? null : level.bandBefore(first);
  if (band === null) return null;
  const { median: from, low, high } = band;
  const nights = values.slice(first, last + 1);
  if (!nights.every((value) => value > high) && !nights.every((value) => value < low)) return null;
  const to = median(nights);
  const earliest = Math.max(begin + confirmingNights, (previous?.confirmedAt ?? 0) + 1);
  const at = firstNightOf(values, { earliest, first, from, to });
  return { step: { at, confirmedAt: last, from, to }, left: band };
}

/**
 * Of the nine nights up to `last`, the longest sequence that lies above the band as it was before
 * the first of them.
 */
function highNights(level: Level, last: number): readonly number[] {
  const { values, step } = level;
  const earliest = Math.max(last - intermittent.of + 1, (step?.confirmedAt ?? 0) + 1);
  let longest: readonly number[] = [];
  for (let first = earliest; first <= last; first++) {
    const high = highBefore(level, first);
    if ((values[first] ?? 0) <= high) continue;
    const above = values
      .slice(first, last + 1)
      .flatMap((value, offset) => (value > high ? first + offset : []));
    if (above.length > longest.length) longest = above;
  }
  return longest;
}

/**
 * A second mode of healthy times looks like a regression on some nights. So a night is high only
 * above what the baseline has seen of one, and against a short baseline only when it is far worse.
 */
function highBefore(level: Level, night: number): number {
  const [baseline, band] = [level.baselineBefore(night), level.bandBefore(night)];
  if (baseline === null || band === null) return Infinity;
  const { rule } = level;
  if (baseline.length < shortBaselineNights) return Math.max(band.high, farLimit(baseline, rule));
  const healthy = baseline.filter((value) => value <= band.median + rule.spread);
  return Math.max(band.high, limitAbove(Math.max(...healthy), rule.floor, 0));
}

/** The step that `last` confirms as the sixth high night of nine. */
function intermittentStep(level: Level, last: number): DetectedStep | null {
  const high = highNights(level, last);
  const [at] = high;
  if (at === undefined || high.length < intermittent.high) return null;
  const band = level.bandBefore(at);
  if (band === null) return null;
  const to = median(high.map((night) => level.values[night] ?? 0));
  const share = { high: high.length, of: last - at + 1 };
  return { step: { at, confirmedAt: last, from: band.median, to, share }, left: band };
}

/**
 * The end of a regression that spared some nights, so that its own band includes the good ones:
 * nine nights in a row are as good as before it.
 */
function recovery(level: Level, last: number, before: Band | null): DetectedStep | null {
  const { values, step } = level;
  const at = last - intermittent.of + 1;
  if (before === null || step === null || at <= step.confirmedAt) return null;
  const [nights, band] = [values.slice(at, last + 1), level.bandBefore(at)];
  if (band === null || nights.some((value) => value > before.high)) return null;
  const isBetter = median(nights) < step.to / (1 + level.rule.thresholdPercent / 100);
  if (!isBetter) return null;
  return { step: { at, confirmedAt: last, from: step.to, to: median(nights) }, left: band };
}

/**
 * Times are skewed, and have two modes where a restart races a promotion. So each side of the band
 * follows the baseline's own outer nights, without the outermost tenth, and no standard deviation.
 */
function bandOf(baseline: readonly number[], { thresholdPercent, floor, spread }: Rule): Band {
  const sorted = baseline.toSorted((a, b) => a - b);
  const usual = median(sorted);
  const outliers = Math.floor(sorted.length / 10);
  const least = Math.max(floor, sorted.length < shortBaselineNights ? spread / 2 : 0);
  const ratio = 1 + thresholdPercent / 100;
  const reach = (edge = usual) => Math.max(least, noiseFactor * Math.abs(edge - usual));
  return {
    median: usual,
    low: Math.max(0, Math.min(usual / ratio, usual - reach(sorted[outliers]))),
    high: Math.max(usual * ratio, usual + reach(sorted.at(-1 - outliers))),
  };
}

/** Noise may hide the first nights of a step, so it begins where the two levels fit best. */
function firstNightOf(
  values: readonly number[],
  { earliest, first, from, to }: Record<'earliest' | 'first' | 'from' | 'to', number>,
): number {
  let [best, bestGain, gain] = [first, 0, 0];
  for (let at = first - 1; at >= earliest; at--) {
    const value = values[at] ?? from;
    gain += Math.abs(value - from) - Math.abs(value - to);
    if (gain > bestGain) [best, bestGain] = [at, gain];
  }
  return best;
}
