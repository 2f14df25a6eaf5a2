import { confinementDefault, crashDefault, differInCrash } from '../compare/differences.ts';
import type { Facts, TrendRun } from './trend-run.ts';

/** Runs that start closer together than this are one night by default. */
export const usualNightGapMs = 3 * 3_600_000;
/** Checks that run around the clock still get a night for each day. */
const longestNightMs = 23 * 3_600_000;

/** A run with the number of its night, counted over all series. */
export interface PlacedRun extends TrendRun {
  readonly night: number;
}

const startMs = ({ startedAt }: TrendRun) => Date.parse(startedAt);

/** The runs in order of time. One that is given twice counts once, as it was given first. */
export function placeInNights(runs: readonly TrendRun[], gapMs: number): readonly PlacedRun[] {
  const distinct = new Map(runs.toReversed().map((run) => [`${run.id} ${run.startedAt}`, run]));
  let [night, firstMs, lastMs] = [-1, -Infinity, -Infinity];
  return [...distinct.values()]
    .sort((a, b) => startMs(a) - startMs(b) || a.id.localeCompare(b.id))
    .map((run) => {
      const ms = startMs(run);
      if (ms - lastMs >= gapMs || ms - firstMs >= longestNightMs)
        [night, firstMs] = [night + 1, ms];
      lastMs = ms;
      return { ...run, night };
    });
}

/**
 * Splits runs into series of like runs, each in order of time. An image or chart version that
 * follows another continues its series; versions that run on the same nights, as in a matrix, are
 * series of their own.
 */
export function splitIntoSeries(runs: readonly PlacedRun[]): readonly (readonly PlacedRun[])[] {
  return groupedBy('question', runs).flatMap((alike) => {
    const lines: PlacedRun[][] = [];
    for (const variant of groupedBy('variant', alike)) {
      const line = predecessorOf(variant, lines);
      if (line) line.push(...variant);
      else lines.push(variant);
    }
    return lines.map((line) => line.sort((a, b) => startMs(a) - startMs(b)));
  });
}

/** The defaults that part a series from one that had ended when it began. */
export function whyAnew(
  [first]: readonly PlacedRun[],
  all: readonly (readonly PlacedRun[])[],
): readonly string[] {
  const reasons = all.flatMap((series) => {
    const last = series.at(-1);
    if (!first || !last || last.night >= first.night) return [];
    const [was, is] = [last.question, first.question];
    const found = differences(was, is)
      .filter((name) => was[name] && is[name])
      .map((name) => {
        if (name === 'confinement') return confinementDefault;
        const isCrash = name === 'fault' && differInCrash(`${was.fault}`, `${is.fault}`);
        return isCrash ? crashDefault : null;
      });
    return found.every((one) => one !== null) ? found : [];
  });
  return [...new Set(reasons)];
}

/** A run that ended early lacks some facts, and takes them from the nearest run that fits it. */
function groupedBy(part: 'question' | 'variant', runs: readonly PlacedRun[]): PlacedRun[][] {
  const keyOf = (run: PlacedRun) => JSON.stringify(run[part]);
  const groups = [...Map.groupBy(runs, keyOf).values()];
  const factsOf = (group: readonly PlacedRun[]) => group[0]?.[part] ?? {};
  const fuller = new Map(
    groups.map((group) => {
      const fitting = groups.filter((other) => knowsMore(factsOf(other), factsOf(group)));
      return [JSON.stringify(factsOf(group)), fitting.flat()];
    }),
  );
  const completed = (run: PlacedRun): PlacedRun => {
    const distance = (other: PlacedRun) => Math.abs(startMs(other) - startMs(run));
    const [nearest] = (fuller.get(keyOf(run)) ?? []).toSorted((a, b) => distance(a) - distance(b));
    return nearest ? completed(nearest) : run;
  };
  return [...Map.groupBy(runs, (run) => keyOf(completed(run))).values()];
}

function differences(one: Facts, other: Facts): readonly string[] {
  return Object.keys({ ...one, ...other }).filter(
    (name) => one[name]?.join('\n') !== other[name]?.join('\n'),
  );
}

function knowsMore(fuller: Facts, facts: Facts): boolean {
  const other = differences(fuller, facts);
  return other.length > 0 && other.every((name) => facts[name] === null && fuller[name]);
}

/** Of the series that never ran beside a variant, the last before it, and of several the most alike. */
function predecessorOf(variant: readonly PlacedRun[], lines: PlacedRun[][]): PlacedRun[] | null {
  const nights = new Set(variant.map(({ night }) => night));
  const first = Math.min(...nights);
  const candidates = lines.flatMap((line) => {
    const own = line.map(({ night }) => night);
    // A change may be tried right after the last run without it.
    const isHandover = nights.size > 1 && Math.max(...own) === first;
    const isBeside = !isHandover && own.some((night) => nights.has(night));
    if (isBeside) return [];
    const last = Math.max(...own.filter((night) => night <= first));
    const facts = line.findLast(({ night }) => night === last)?.variant ?? {};
    return { line, last, distance: differences(facts, variant[0]?.variant ?? {}).length };
  });
  const [best, next] = candidates.sort((a, b) => b.last - a.last || a.distance - b.distance);
  const isTie = best?.last === next?.last && best?.distance === next?.distance;
  return best && !isTie ? best.line : null;
}
