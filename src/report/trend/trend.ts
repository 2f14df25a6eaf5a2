import type { Verdict } from '../../model/verdict/verdict.ts';
import type { Warning } from '../../model/verdict/warning.ts';
import { isOfReadiness } from '../answers/app-outage.ts';
import type { Tally } from '../answers/tally.ts';
import { worst } from '../compare/compare.ts';
import {
  type Change,
  changesBetween,
  followFigure,
  type Move,
  pathChangeBetween,
  type SeriesFigure,
} from './follow-figure.ts';
import { median } from './moves.ts';
import { type PlacedRun, placeInNights, splitIntoSeries, whyAnew } from './series.ts';
import type { Facts, Sample, TrendFigureId, TrendRun } from './trend-run.ts';

/** The content of trend.json. */
export interface Trend {
  readonly schemaVersion: 1;
  /** Of the latest night: its worst verdict, or `fail` when it confirms that a figure got worse. */
  readonly verdict: Verdict;
  /** Whether the latest night confirms that a figure got worse. */
  readonly regressed: boolean;
  /** The warnings of the latest night, deduplicated by id. */
  readonly warnings: readonly Warning[];
  readonly thresholdPercent: number;
  /** The names of all nights, oldest first: the UTC date, with the time if a date has several. */
  readonly nights: readonly string[];
  readonly series: readonly Series[];
}

/** Runs of one set-up under one fault on one provider. */
export interface Series {
  readonly name: string;
  /** Distinguishes this series from the other series; empty if it is the only series. */
  readonly label: string;
  /** False when the set-up does not claim to survive the fault; it then decides only by a failure that no claim excuses. */
  readonly claimed: boolean;
  /** Oldest first. */
  readonly nights: readonly Night[];
  readonly figures: readonly SeriesFigure[];
}

export interface Night {
  readonly name: string;
  readonly verdict: Verdict;
  readonly reason: string | null;
  readonly runs: readonly Pick<
    TrendRun,
    'id' | 'seed' | 'startedAt' | 'verdict' | 'leftOut' | 'decides'
  >[];
  /** The largest loss among the night's runs, including left-out runs; null if no run measured loss. */
  readonly lost: Tally | null;
  /** False when all of its runs are left out: it is shown, and is part of no baseline. */
  readonly counted: boolean;
  readonly figures: Readonly<Partial<Record<TrendFigureId, NightFigure>>>;
  readonly moves: readonly Move[];
  /** Figures that are far worse on this, the last night that counts, but have not moved yet. */
  readonly unconfirmed: readonly TrendFigureId[];
  /** Why the baseline of the write outage begins again here: the load's Service changed, or may have. */
  readonly pathChange?: string;
  /** On a series' first night: the defaults that part it from an earlier series. */
  readonly beginsAnew?: string;
  /** Since the night before. */
  readonly changes: readonly Change[];
}

/** Times are in ms. */
interface NightFigure {
  /** The median of the night's faults, of the slowest kind of fault; for `lost` the worst run. */
  readonly value: number;
  readonly min: number;
  readonly max: number;
  readonly samples: number;
  readonly atLeast: boolean;
}

export interface TrendOptions {
  readonly thresholdPercent: number;
  readonly nightGapMs: number;
}

/** A time that differs by less is within the resolution of the observer and the load. */
const floorMs = 500;

/** The order of the runs does not matter. */
export function buildTrend(runs: readonly TrendRun[], options: TrendOptions): Trend {
  const placed = placeInNights(runs, options.nightGapMs);
  const nights = nightNames(placed);
  const groups = splitIntoSeries(placed);
  const names = seriesNames(groups);
  const series = groups
    .map((group, at) => ({
      ...(names[at] ?? { name: '', label: '' }),
      claimed: group.at(-1)?.claimed ?? true,
      ...followNights(group, nights, options.thresholdPercent, whyAnew(group, groups)),
      informational: group.at(-1)?.informational ?? [],
    }))
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
  const regressed = series.some(
    ({ claimed, nights: own, informational }) =>
      claimed &&
      own
        .flatMap(({ moves }) => moves)
        .filter(({ figure }) => figure !== 'verdict' && !informational.includes(figure))
        .filter(({ figure }) => !isOfReadiness(figure))
        .some(({ worse, confirmedOn }) => worse && confirmedOn === nights.at(-1)),
  );
  const latest = placed.filter(({ night, decides }) => decides && night === nights.length - 1);
  const warnings = latest.flatMap((run) => run.warnings);
  return {
    schemaVersion: 1,
    verdict: regressed ? 'fail' : worst(['pass', ...latest.map(({ verdict }) => verdict)]),
    regressed,
    warnings: warnings.filter(({ id }, at) => warnings.findIndex((one) => one.id === id) === at),
    thresholdPercent: options.thresholdPercent,
    nights,
    series: series.map(({ informational: _, ...rest }) => rest),
  };
}

function nightNames(runs: readonly PlacedRun[]): readonly string[] {
  const starts = [...Map.groupBy(runs, ({ night }) => night).values()].map(([first]) =>
    new Date(first?.startedAt ?? 0).toISOString().replace('T', ' '),
  );
  return starts.map((start, at) => {
    const isUnique = (length: number) =>
      ![starts[at - 1], starts[at + 1]].some((other) => other?.startsWith(start.slice(0, length)));
    return start.slice(0, [10, 16, 19].find(isUnique) ?? 23);
  });
}

/** Each name has the fault, set-up and provider, and whatever else tells its series from another. */
function seriesNames(groups: readonly (readonly PlacedRun[])[]) {
  const all = groups.map((runs) =>
    runs.reduce<Facts>((facts, run) => withKnown(facts, { ...run.question, ...run.variant }), {}),
  );
  const text = (facts: Facts, name: string) => facts[name]?.join(', ') || 'default';
  const differ = (some: readonly Facts[], name: string) =>
    new Set(some.flatMap((facts) => (facts[name] ? text(facts, name) : []))).size > 1;
  const main = ['fault', 'set-up', 'provider'];
  return all.map((facts) => {
    let alike = all.filter((other) => main.every((one) => text(other, one) === text(facts, one)));
    const others = Object.keys(facts).flatMap((name) => {
      if (!differ(alike, name)) return [];
      alike = alike.filter((other) => text(other, name) === text(facts, name));
      return name === 'hold' ? text(facts, name) : `${name} ${text(facts, name)}`;
    });
    const [fault, setup, provider] = main.map((name) => text(facts, name));
    const telling = main
      .filter((name) => differ(all, name) || (name === 'fault' && differ(all, 'hold')))
      .map((name) => text(facts, name));
    return {
      name: [`${fault} of ${setup} on ${provider}`, ...others].join(', '),
      label: [...telling, ...others].join(', '),
    };
  });
}

function withKnown(facts: Facts, newer: Facts): Facts {
  return { ...facts, ...Object.fromEntries(Object.entries(newer).filter(([, value]) => value)) };
}

function followNights(
  runs: readonly PlacedRun[],
  names: readonly string[],
  thresholdPercent: number,
  anew: readonly string[],
): Pick<Series, 'nights' | 'figures'> {
  let facts: Facts = {};
  const nights = [...Map.groupBy(runs, ({ night }) => night)].map(([night, own], at) => {
    const before = facts;
    const pathChange = pathChangeBetween(
      runs.filter((run) => run.night < night),
      own,
    );
    for (const run of own) facts = withKnown(facts, { ...run.variant, ...run.conditions });
    return {
      facts,
      runs: own,
      night: {
        ...nightOf(names[night] ?? '', own),
        moves: [] as Move[],
        unconfirmed: [] as TrendFigureId[],
        ...(pathChange !== null && { pathChange }),
        ...(at === 0 && anew.length > 0 && { beginsAnew: anew.join('; ') }),
        changes: changesBetween(before, facts),
      },
    };
  });
  const decided = nights.filter(
    ({ night }) => night.runs.some(({ verdict }) => verdict === 'fail') || night.verdict === 'pass',
  );
  for (const [at, { night, facts: now }] of decided.entries()) {
    const before = decided[at - 1];
    const worse = night.verdict !== 'pass';
    if (!before || worse === (before.night.verdict !== 'pass')) continue;
    night.moves.push({
      figure: 'verdict',
      from: worse ? 'pass' : 'fail',
      to: worse ? 'fail' : 'pass',
      worse,
      confirmedOn: night.name,
      changes: changesBetween(before.facts, now),
    });
  }
  const samples = runs.flatMap((run) => run.samples);
  const measured = samples.flatMap(({ id, value }) => (value > 0 || !isOfReadiness(id) ? id : []));
  const ids = new Set<TrendFigureId>(['promotion', 'outage', 'lost', ...measured]);
  // Only the earliest spread is used, so that a raised timeout does not hide its own effect.
  const spreads = runs.flatMap(({ spreadMs }) => spreadMs || []);
  const figures = [...ids].map((id) => {
    const counted = nights.filter(({ night }) => night.counted && night.figures[id]);
    const floor = samples.find((one) => one.id === id && !one.atLeast)?.resolutionMs ?? floorMs;
    const rule =
      id === 'lost'
        ? { thresholdPercent, floor: 0, spread: 0 }
        : { thresholdPercent, floor, spread: spreads[0] ?? 0 };
    return followFigure(id, counted, rule);
  });
  return { nights: nights.map(({ night }) => night), figures };
}

function nightOf(name: string, runs: readonly TrendRun[]) {
  const verdict = worst(runs.map((run) => run.verdict));
  const counted = runs.filter(({ leftOut }) => leftOut === null);
  const samples = (counted.length > 0 ? counted : runs).flatMap((run) => run.samples);
  const figures = [...Map.groupBy(samples, ({ id }) => id)].map(([id, own]) => [
    id,
    nightFigure(own, id === 'lost' ? (values) => Math.max(...values) : median),
  ]);
  const [lost] = runs
    .flatMap((run) => run.samples.filter(({ id }) => id === 'lost'))
    .sort((a, b) => b.value - a.value || Number(b.atLeast) - Number(a.atLeast));
  return {
    name,
    verdict,
    lost: lost ? { count: lost.value, exact: !lost.atLeast } : null,
    reason: runs.find((run) => run.verdict === verdict)?.reason ?? null,
    runs: runs.map((run) => {
      const { id, seed, startedAt, leftOut, decides } = run;
      return { id, seed, startedAt, verdict: run.verdict, leftOut, decides };
    }),
    counted: counted.length > 0,
    figures: Object.fromEntries(figures) as Night['figures'],
  };
}

function nightFigure(samples: readonly Sample[], of: (values: number[]) => number): NightFigure {
  return [...Map.groupBy(samples, ({ kind }) => kind).values()]
    .map((alike) => {
      const values = alike.map(({ value }) => value);
      return {
        value: of(values),
        min: Math.min(...values),
        max: Math.max(...values),
        samples: values.length,
        atLeast: alike.some(({ atLeast }) => atLeast),
      };
    })
    .reduce((slowest, other) => (other.value > slowest.value ? other : slowest));
}
