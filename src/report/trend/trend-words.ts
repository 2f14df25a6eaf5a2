import { formatMs } from '../../model/duration.ts';
import { appFigureName, isAppFigure, isOfReadiness } from '../answers/app-outage.ts';
import { tallyText } from '../answers/tally.ts';
import { plural } from '../text/plural.ts';
import type { Change, Move } from './follow-figure.ts';
import { confirmingNights, intermittent, maxBaselineNights, minBaselineNights } from './moves.ts';
import type { Night, Series, Trend } from './trend.ts';
import type { TrendFigureId } from './trend-run.ts';

/** What the terminal, the Markdown and the page all say. Nothing here is escaped. */

const names = {
  promotion: 'promotion',
  outage: 'write outage',
  app: 'app outage',
  lost: 'lost writes',
};

export type Column = keyof typeof names;

export function columnsOf(series: readonly Series[]): readonly Column[] {
  const hasApp = series.some(({ figures }) => figures.some(({ id }) => isAppFigure(id)));
  return hasApp ? ['promotion', 'outage', 'app', 'lost'] : ['promotion', 'outage', 'lost'];
}

/** The figure that a column shows on a night. That of the app is its longest; null without one. */
export function figureIn({ figures }: Night, column: Column): TrendFigureId | null {
  if (column !== 'app') return column;
  const ms = (id: TrendFigureId): number => figures[id]?.value ?? 0;
  const ids = Object.keys(figures)
    .filter(isAppFigure)
    .filter((id) => ms(id) > 0 || !isOfReadiness(id));
  return ids.sort((a, b) => ms(b) - ms(a))[0] ?? null;
}

export function figureName(id: TrendFigureId | Column | 'verdict'): string {
  if (isAppFigure(id)) return appFigureName(id);
  if (id in names) return names[id as keyof typeof names];
  return id === 'verdict' ? id : `write outage of ${id.slice('client:'.length)}`;
}

export function amountText(id: TrendFigureId, value: number): string {
  return id === 'lost' ? String(Math.round(value)) : formatMs(value);
}

/** The cell of a figure, with an arrow on the night on which it moved. */
export function figureText(
  { figures, moves, unconfirmed, lost }: Night,
  id: TrendFigureId | null,
): string {
  if (id === null) return '–';
  const figure = figures[id];
  const tally = id === 'lost' ? lost : figure && { count: figure.value, exact: !figure.atLeast };
  if (!tally) return '–';
  const move = moves.find((one) => one.figure === id);
  const mark = move ? (move.worse ? ' ▲' : ' ▼') : unconfirmed.includes(id) ? ' ?' : '';
  return `${tallyText(tally, (count) => amountText(id, count))}${mark}`;
}

/** `fail (1 of 3)`, where the night's runs differ. */
export function verdictText({ verdict, runs }: Night): string {
  const same = runs.filter((run) => run.verdict === verdict).length;
  return same === runs.length ? verdict : `${verdict} (${same} of ${runs.length})`;
}

function moveText(move: Move): string {
  const [from, to] =
    move.figure === 'verdict'
      ? [move.from, move.to]
      : [amountText(move.figure, move.from), amountText(move.figure, move.to)];
  const share = move.figure === 'verdict' ? undefined : move.share;
  const when = share ? ` on ${share.high} of ${share.of} nights` : '';
  return `${figureName(move.figure)} ${from} → ${to}${when}`;
}

function changesText(changes: readonly Change[]): string {
  const listed = (values: readonly string[]) =>
    [...values.slice(0, 4), ...(values.length > 4 ? [`${values.length - 4} more`] : [])]
      .join(', ')
      .replaceAll(/(@sha256:[0-9a-f]{8})[0-9a-f]{56}/g, '$1') || 'none';
  return changes
    .map(({ name, was, is }) => {
      if (name !== 'manifests') return `${name} ${listed(was)} → ${listed(is)}`;
      const objects = [...was, ...is].map((value) => value.replace(/ \S+$/, ''));
      return `manifests (${listed([...new Set(objects)])})`;
    })
    .join('; ');
}

function newBaselineTexts({ pathChange, beginsAnew }: Night): readonly string[] {
  if (beginsAnew) return [`The series begins anew, because ${beginsAnew}`];
  return pathChange ? [`New baseline for the write outage: ${pathChange}`] : [];
}

/** What moved on a night, what changed, and why it failed or is left out. */
export function nightNotes(night: Night): string[] {
  const { moves, changes, runs, counted, reason, verdict, lost } = night;
  const leftOut = runs.flatMap((run) => run.leftOut ?? []);
  const whose = counted ? `${leftOut.length} of ${runs.length} runs not` : 'Not';
  const seeds = runs.flatMap((run) => (run.verdict === verdict ? run.seed : []));
  const why = reason && reason.length > 200 ? `${reason.slice(0, 200)}…` : reason;
  return [
    ...(moves.length > 0 ? [`Moved: ${moves.map(moveText).join(', ')}`] : []),
    ...(changes.length > 0 ? [`Changed: ${changesText(changes)}`] : []),
    ...newBaselineTexts(night),
    ...(leftOut.length > 0 ? [`${whose} counted: ${[...new Set(leftOut)].join(', ')}`] : []),
    ...(verdict === 'pass' && lost?.count ? ['The fault is allowed this loss'] : []),
    ...(why ? [`Seed ${seeds[0]}: ${why}`] : []),
  ];
}

export interface Finding {
  readonly tone: 'fail' | 'pass' | 'inconclusive';
  readonly night: string;
  readonly series: Series;
  readonly text: string;
  readonly changed: string;
}

const maxFindings = 12;

/** The newest moves, and what the latest nights leave open. */
export function findingsOf({ series }: Trend): { shown: readonly Finding[]; older: number } {
  const all = series.flatMap((one) =>
    one.nights.flatMap((night): Finding[] => {
      const finding = (tone: Finding['tone'], text: string, changes: readonly Change[]) => ({
        tone,
        text,
        night: night.name,
        series: one,
        changed:
          changes.length > 0
            ? `Changed with it: ${changesText(changes)}`
            : 'No change was recorded with it',
      });
      const open = night.unconfirmed.map((id) => {
        const usual = one.figures.find((figure) => figure.id === id)?.band?.median ?? 0;
        return `${figureName(id)} ${amountText(id, night.figures[id]?.value ?? 0)}, usually ${amountText(id, usual)}`;
      });
      // The night before may have been the first that was high.
      const recent = [one.nights.at(one.nights.indexOf(night) - 1), night];
      return [
        ...[...Map.groupBy(night.moves, ({ worse }) => worse)].map(([worse, moves]) =>
          finding(
            worse ? 'fail' : 'pass',
            `${worse ? 'Worse' : 'Better'}: ${moves.map(moveText).join(', ')}`,
            moves.map(({ changes }) => changes).reduce((a, b) => (b.length > a.length ? b : a)),
          ),
        ),
        ...newBaselineTexts(night).map((text) => finding('inconclusive', text, night.changes)),
        ...(open.length > 0
          ? [
              finding(
                'inconclusive',
                `Not confirmed yet: ${open.join('; ')}`,
                recent.flatMap((each) => each?.changes ?? []),
              ),
            ]
          : []),
      ];
    }),
  );
  const shown = all.sort((a, b) => b.night.localeCompare(a.night)).slice(0, maxFindings);
  return { shown, older: all.length - shown.length };
}

export const leastNights = minBaselineNights + confirmingNights;

/** The most nights that count for any figure of a series. */
const countedNights = ({ figures }: Series) => Math.max(...figures.map((f) => f.countedNights));

/** Says so when a series is too short for a move; null when it is not. */
export function tooFewText(series: Series): string | null {
  const counted = countedNights(series);
  if (counted >= leastNights) return null;
  return `Too few nights to tell whether a figure moved: ${counted} of the ${leastNights} that it takes`;
}

const latestOutcomes = {
  fail: 'failed',
  inconclusive: 'was inconclusive',
  error: 'ended in an error',
};

export function headline(trend: Trend): string {
  const { verdict, regressed } = trend;
  if (verdict === 'pass' || regressed) return movesText(trend);
  return `The latest night ${latestOutcomes[verdict]}. ${movesText(trend)}`;
}

function movesText({ series, nights, regressed }: Trend): string {
  const moves = series.flatMap((one) =>
    one.nights.flatMap(({ name, moves: own }) => own.map((move) => ({ ...move, name }))),
  );
  const latest = moves.filter(({ figure }) => figure !== 'verdict');
  const span = plural(nights.length, 'night');
  if (regressed) {
    const worse = latest.filter((move) => move.worse && move.confirmedOn === nights.at(-1));
    const figures = [...new Set(worse.map(({ figure }) => figureName(figure)))];
    return `Worse since ${worse.map(({ name }) => name).sort()[0]}: ${figures.join(', ')}`;
  }
  const days = [...new Set(moves.map(({ name }) => name))].sort();
  if (days.length > 0)
    return `${plural(days.length, 'move')} in ${span}, the last on ${days.at(-1)}`;
  const short = series.filter((one) => tooFewText(one) !== null).length;
  if (short === series.length) return 'Too few nights to tell whether a figure moved';
  return `Nothing moved in ${span}${short > 0 ? `; ${short} of ${series.length} series too short to tell` : ''}`;
}

/** What the verdict next to the headline stands for. */
export function latestText({ series, nights, regressed }: Trend): string {
  const runs = series.flatMap(({ nights: own }) =>
    (own.find(({ name }) => name === nights.at(-1))?.runs ?? []).map(({ verdict, decides }) =>
      decides || verdict === 'pass' ? verdict : `${verdict} (not required)`,
    ),
  );
  const counts = [...Map.groupBy(runs, (verdict) => verdict)].map(
    ([verdict, { length }]) => `${length} ${verdict}`,
  );
  const since = nights.length > 1 ? ` The history begins on ${nights[0]}.` : '';
  return `The latest night, ${nights.at(-1)} (UTC), ${regressed ? 'confirms it and ' : ''}had ${plural(runs.length, 'run')}: ${counts.join(', ')}.${since}`;
}

export function ruleText({ thresholdPercent }: Trend): string {
  return `A time is the median of the night's failovers, and for the app that of its runs' worst faults; lost writes are those of its worst run. A figure has moved (▲ worse, ▼ better) when ${confirmingNights} nights in a row lie on one side of its usual range, or ${intermittent.high} of ${intermittent.of} above it. That range comes from up to ${maxBaselineNights} earlier nights: their median ± the largest of ${thresholdPercent} %, 0.5 s and 1.5 times their own variation. ? marks a night that is far worse but not confirmed yet. Inconclusive and starved runs are not counted.`;
}
