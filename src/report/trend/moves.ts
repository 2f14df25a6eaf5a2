import { limitAbove } from '../compare/compare.ts';

/** The nights that a first baseline needs. */
export const minBaselineNights = 5;
/** The nights in a row that confirm a move. */
export const confirmingNights = 3;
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
}

interface Steps {
  readonly steps: readonly Step[];
  /** The band since the last step; null while there are too few nights. */
  readonly band: Band | null;
  /** Whether the last value, though not yet a step, is one that `compare` calls worse. */
  readonly isUnconfirmed: boolean;
}

export function median(values: readonly number[]): number {
  const sorted = values.toSorted((a, b) => a - b);
  const middle = (sorted.length - 1) / 2;
  return ((sorted[Math.floor(middle)] ?? 0) + (sorted[Math.ceil(middle)] ?? 0)) / 2;
}

/**
 * Finds where a figure, one value a night, stepped to a new level: three nights in a row lie on one
 * side of the baseline's band. Each step begins a new baseline. Later nights never change an earlier
 * result.
 */
export function findSteps(values: readonly number[], rule: Rule): Steps {
  const steps: Step[] = [];
  let begin = 0;
  const baselineBefore = (end: number) =>
    values.slice(begin, Math.max(begin, Math.min(end, begin + maxBaselineNights)));
  // The nights that confirmed a step are a baseline, or a prompt revert would be missed.
  const isEnough = ({ length }: readonly number[]) =>
    length >= (steps.length > 0 ? confirmingNights : minBaselineNights);
  for (let first = 0; first + confirmingNights <= values.length; first++) {
    const baseline = baselineBefore(first);
    if (!isEnough(baseline)) continue;
    const { median: from, low, high } = bandOf(baseline, rule);
    const nights = values.slice(first, first + confirmingNights);
    if (!nights.every((value) => value > high) && !nights.every((value) => value < low)) continue;
    const to = median(nights);
    const earliest = Math.max(begin + confirmingNights, (steps.at(-1)?.confirmedAt ?? 0) + 1);
    begin = firstNightOf(values, { earliest, first, from, to });
    steps.push({ at: begin, confirmedAt: first + confirmingNights - 1, from, to });
  }
  const baseline = baselineBefore(values.length);
  const earlier = baselineBefore(values.length - confirmingNights + 1);
  const limit = limitAbove(Math.max(...earlier), rule.spread, rule.thresholdPercent);
  // While the last nights are on trial, they must not widen the band that is shown.
  const isUnconfirmed = isEnough(earlier) && (values.at(-1) ?? 0) > limit;
  const shown = isUnconfirmed ? earlier : baseline;
  return { steps, band: isEnough(shown) ? bandOf(shown, rule) : null, isUnconfirmed };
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
