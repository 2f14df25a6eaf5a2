import type { Verdict } from '../../model/verdict/verdict.ts';
import { dependsOnPath, pathChange } from '../compare/load-path.ts';
import { type Band, findSteps, type Rule, type Step } from './moves.ts';
import type { Facts, Sample, TrendFigureId, TrendRun } from './trend-run.ts';

export interface SeriesFigure {
  readonly id: TrendFigureId;
  /** How many nights measured it and count. */
  readonly countedNights: number;
  /** Null while there are too few nights to tell. */
  readonly band: Band | null;
  /** The band before a move for the worse that still lasts; left out without one. */
  readonly bandBefore?: Band;
}

export type Move = {
  readonly worse: boolean;
  readonly confirmedOn: string;
  /** Since the last night before it that counts. */
  readonly changes: readonly Change[];
} & (
  | ({ readonly figure: TrendFigureId } & Pick<Step, 'from' | 'to' | 'share'>)
  | { readonly figure: 'verdict'; readonly from: Verdict; readonly to: Verdict }
);

/** The values of one fact that went and came. */
export interface Change {
  readonly name: string;
  readonly was: readonly string[];
  readonly is: readonly string[];
}

/** A night whose moves are still being found. */
interface OpenNight {
  readonly facts: Facts;
  readonly runs: readonly TrendRun[];
  readonly night: {
    readonly name: string;
    readonly figures: Partial<Record<TrendFigureId, { readonly value: number }>>;
    readonly moves: Move[];
    readonly unconfirmed: TrendFigureId[];
  };
}

/**
 * Adds the moves of one figure to its nights. Where the figure begins to measure something else, a
 * new baseline begins, and the result is that of the last one.
 */
export function followFigure(
  id: TrendFigureId,
  all: readonly OpenNight[],
  rule: Rule,
): SeriesFigure {
  const end = all.findIndex((night, at) => !isAlike(id, all[at - 1] ?? night, night));
  const nights = end < 0 ? all : all.slice(0, end);
  const { steps, band, bandBefore, isUnconfirmed } = findSteps(
    nights.map(({ night }) => night.figures[id]?.value ?? 0),
    rule,
  );
  for (const { at, confirmedAt, from, to, share } of steps) {
    if (Math.abs(to - from) < (sampleOf(id, nights[confirmedAt])?.resolutionMs ?? 0)) continue;
    nights[at]?.night.moves.push({
      figure: id,
      from,
      to,
      ...(share && { share }),
      worse: to > from,
      confirmedOn: nights[confirmedAt]?.night.name ?? '',
      changes: changesBetween(nights[at - 1]?.facts ?? {}, nights[at].facts),
    });
  }
  if (end >= 0) return followFigure(id, all.slice(end), rule);
  if (isUnconfirmed) nights.at(-1)?.night.unconfirmed.push(id);
  return { id, countedNights: nights.length, band, ...(bandBefore && { bandBefore }) };
}

function sampleOf(id: TrendFigureId, night: OpenNight | undefined): Sample | undefined {
  return night?.runs.flatMap(({ samples }) => samples).findLast((one) => one.id === id);
}

function isAlike(id: TrendFigureId, before: OpenNight, night: OpenNight): boolean {
  if (dependsOnPath(id)) return pathChangeBetween(before.runs, night.runs) === null;
  return sampleOf(id, before)?.target === sampleOf(id, night)?.target;
}

/** Compares the last runs that count; null when a side has none. */
export function pathChangeBetween(
  before: readonly TrendRun[],
  now: readonly TrendRun[],
): string | null {
  const [was, is] = [before, now].map((runs) => runs.findLast(({ leftOut }) => leftOut === null));
  return was && is ? pathChange(was.path, is.path) : null;
}

/** A fact that one side does not know has not changed. */
export function changesBetween(before: Facts, now: Facts): readonly Change[] {
  return Object.entries(now).flatMap(([name, values]) => {
    const earlier = before[name];
    if (!earlier || !values) return [];
    const was = earlier.filter((value) => !values.includes(value));
    const is = values.filter((value) => !earlier.includes(value));
    return was.length + is.length > 0 ? [{ name, was, is }] : [];
  });
}
