import type { Report } from '../../model/report.ts';
import { checkIds, type Finding, isFailure } from '../../model/verdict/finding.ts';
import type { CheckVerdict, Verdict } from '../../model/verdict/verdict.ts';
import { isAppFigure, isOfReadiness, probeConditions } from '../answers/app-outage.ts';
import {
  awayText,
  conditionDifferences,
  dataText,
  hasAimedReturn,
  hasPlainDelete,
} from './differences.ts';
import { type Figure, figuresOf, isStarved } from './figures.ts';
import { dependsOnPath, loadPathOf, pathChange } from './load-path.ts';

/** One figure of the new run next to those of the base. */
export interface FigureChange {
  readonly id: Figure['id'];
  readonly unit: Figure['unit'];
  /** The median of the base's runs; null when none has the figure. */
  readonly base: number | null;
  readonly head: number | null;
  /** The highest value that is no regression; null when there is nothing to compare with. */
  readonly limit: number | null;
  readonly regressed: boolean;
  /** Set when `base` or `head` is only a lower bound. */
  readonly baseAtLeast?: true;
  readonly headAtLeast?: true;
}

/** A check whose verdict differs from the base. */
export interface CheckChange {
  readonly id: Finding['id'];
  /** The best verdict among the base's runs. */
  readonly base: CheckVerdict;
  readonly head: CheckVerdict;
  readonly observed: string;
  readonly regressed: boolean;
}

export interface Comparison {
  readonly runs: number;
  /** When the latest run of the base began, in ISO 8601. */
  readonly latest: string;
  readonly base: Verdict;
  readonly head: Verdict;
  readonly thresholdPercent: number;
  readonly figures: readonly FigureChange[];
  readonly checks: readonly CheckChange[];
  readonly regressed: boolean;
  /** Set when no time was compared, because the new run or every run of the base was starved. */
  readonly starved?: true;
  /** Set when the RTO was not compared, because no base run is known to have taken the same Service. */
  readonly otherService?: true;
  /** Set when no figure was compared, because only one side has the default run's plain delete. */
  readonly otherDeletes?: true;
  /** The differences between the compared set-ups, one line each: versions, provider, image. */
  readonly differences: readonly string[];
}

/**
 * Compares one run with one or several runs of a base. A figure has regressed when it is worse than
 * the base's worst run by more than the threshold and by more than healthy runs differ anyway. A
 * check has regressed when it passed in the base and fails now. What the new run left inconclusive is
 * no regression; its own verdict shows it. The times of a starved run are left out on either side.
 */
export function compareReports(
  base: readonly [Report, ...Report[]],
  head: Report,
  thresholdPercent: number,
): Comparison {
  // A report of an earlier release that lost writes counts them as service.
  const isAlike = base.every(({ operations: o }) => o.lost === 0 || o.longestSurvivingGap);
  const figuresAlike = (report: Report) =>
    figuresOf(isAlike ? report : withoutSurvivingGap(report)).map((figure) =>
      figure.unit === 'ms' && isStarved(report) ? { ...figure, value: null } : figure,
    );
  const pathChanges = base.map((report) => pathChange(loadPathOf(report), loadPathOf(head)));
  const haveOtherDeletes = base.map((report) => differInPlainDelete(report, head));
  // A target that is held down longer is back in sync later, through no fault of the set-up.
  const baseFigures = base.map((report, at) =>
    (haveOtherDeletes[at] ? [] : figuresAlike(report))
      .filter(({ id }) => !dependsOnPath(id) || pathChanges[at] === null)
      .filter(({ id }) => id !== 'redundancy' || awayText(report) === awayText(head))
      .filter(({ id }) => !growsWithData(id, head) || dataText(report) === dataText(head))
      .filter(({ id }) => probeConditions(report, id) === probeConditions(head, id)),
  );
  const figures = figuresAlike(head)
    .map((figure) =>
      figureChange(
        figure,
        baseFigures.flat().filter(({ id }) => id === figure.id),
        thresholdPercent,
      ),
    )
    .filter((figure) => !isOfReadiness(figure.id) || figure.base || figure.head);
  const checks = checkChanges(base, head);
  const regressed = [...figures, ...checks].some((change) => change.regressed);
  return {
    runs: base.length,
    latest:
      base
        .map(({ run }) => run.startedAt)
        .toSorted()
        .at(-1) ?? '',
    base: worst(base.map(({ verdict }) => verdict)),
    head: head.verdict,
    thresholdPercent,
    figures,
    checks,
    regressed,
    ...((isStarved(head) || base.every(isStarved)) && { starved: true }),
    ...(!pathChanges.includes(null) && { otherService: true }),
    ...(!haveOtherDeletes.includes(false) && { otherDeletes: true }),
    differences: [
      ...(haveOtherDeletes.includes(true) ? [plainDeleteNote] : []),
      ...starvedNotes(base, head),
      ...pathNotes(pathChanges),
      ...differencesOf(base[0], head),
    ],
  };
}

const plainDeleteNote =
  'only one side had a delete without a hold or aimed at the election, so their figures are not compared; checks still count';

/** Up to 1.1.0, the same plan had no such delete for Sentinels with persistence, and up to 1.7.0 no aimed one. */
function differInPlainDelete(base: Report, head: Report): boolean {
  const haveFaults = base.faults.length > 0 && head.faults.length > 0;
  return haveFaults && [hasPlainDelete, hasAimedReturn].some((has) => has(base) !== has(head));
}

function starvedNotes(base: readonly Report[], head: Report): readonly string[] {
  const count = base.filter(isStarved).length;
  const ofBase = base.length === 1 ? 'the base' : `${count} of ${base.length} base runs`;
  return [...(isStarved(head) ? ['the new run'] : []), ...(count > 0 ? [ofBase] : [])].map(
    (runs) =>
      `the times of ${runs} are left out, because the host was starved of CPU; lost writes and checks still count`,
  );
}

function pathNotes(changes: readonly (string | null)[]): readonly string[] {
  return [...new Set(changes)].flatMap((change) =>
    change === null ? [] : `${change}, so their write outage and latency are not compared`,
  );
}

function withoutSurvivingGap(report: Report): Report {
  const { longestSurvivingGap: _, ...operations } = report.operations;
  if (!report.attempts) return { ...report, operations };
  const { longestSurvivingGap, ...unmarked } = report.attempts.unmarked;
  return { ...report, operations, attempts: { ...report.attempts, unmarked } };
}

/** A sync takes longer with more data, and so does an outage that ends by a restart. */
function growsWithData(id: Figure['id'], { faults }: Report): boolean {
  const restarts = faults.some(({ timeline }) => timeline.promotedMs === null);
  return id === 'redundancy' || ((id === 'outage' || isAppFigure(id)) && restarts);
}

/** Whether the figure could have regressed. */
export function isCompared({ head, limit }: FigureChange): boolean {
  return head !== null && limit !== null;
}

function figureChange(
  { id, unit, value, spread, atLeast }: Figure,
  bases: readonly Figure[],
  thresholdPercent: number,
): FigureChange {
  const known = bases.flatMap((base) => base.value ?? []).sort((a, b) => a - b);
  const baseAtLeast = bases.some((base) => base.atLeast && base.value !== null);
  // Nothing is proven to be worse than a lower bound.
  const top = baseAtLeast || isOfReadiness(id) ? undefined : known.at(-1);
  const limit = top === undefined ? null : limitAbove(top, spread, thresholdPercent);
  return {
    id,
    unit,
    base: known[Math.floor((known.length - 1) / 2)] ?? null,
    head: value,
    limit,
    regressed: value !== null && limit !== null && value > limit,
    ...(baseAtLeast ? { baseAtLeast } : {}),
    ...(atLeast && value !== null ? { headAtLeast: true } : {}),
  };
}

/** The highest value that is no regression from a base whose worst value is `top`. */
export function limitAbove(top: number, spread: number, thresholdPercent: number): number {
  return top + Math.max((top * thresholdPercent) / 100, spread);
}

function checkChanges(base: readonly Report[], head: Report): readonly CheckChange[] {
  // A probe that only one side ran has neither regressed nor improved.
  const isShared = ({ probe }: Finding): boolean =>
    probe === undefined ||
    [[head], base].every((side) =>
      side.some(({ checks }) => checks.some((one) => one.probe === probe)),
    );
  const shared = (report: Report): Report => ({
    ...report,
    checks: report.checks.filter(isShared),
  });
  const [sharedHead, sharedBase] = [shared(head), base.map(shared)];
  return checkIds.flatMap((id): CheckChange[] => {
    const now = verdictOf(sharedHead, id);
    const before = sharedBase.flatMap((report) => verdictOf(report, id)?.verdict ?? []);
    if (!now || before.length === 0) return [];
    const best = before.includes('pass')
      ? 'pass'
      : before.includes('inconclusive')
        ? 'inconclusive'
        : 'fail';
    if (best === now.verdict) return [];
    const { verdict, observed } = now;
    // A check that failed in any run of the base did not reliably pass there.
    const steady = before.every((verdictThen) => verdictThen === 'pass');
    return [{ id, base: best, head: verdict, observed, regressed: steady && verdict === 'fail' }];
  });
}

/** The worst finding of one check over all faults. Expected failures count as passed. */
export function verdictOf(
  { checks }: Report,
  id: Finding['id'],
): { readonly verdict: CheckVerdict; readonly observed: string } | null {
  const found = checks.filter((finding) => finding.id === id);
  const failed = found.find(isFailure);
  const open = found.find(({ verdict, expectedRed }) => verdict === 'inconclusive' && !expectedRed);
  const shown = failed ?? open ?? found[0];
  if (!shown) return null;
  return { verdict: failed ? 'fail' : open ? 'inconclusive' : 'pass', observed: shown.observed };
}

function differencesOf(base: Report, head: Report): readonly string[] {
  const lacking = (report: Report, other: Report, where: string) => {
    const ids = (report.notApplicable ?? []).filter((id) => verdictOf(other, id) !== null);
    return ids.length > 0 ? [`not applicable ${where}, added later: ${ids.join(', ')}`] : [];
  };
  return [
    ...conditionDifferences(base, head).map(
      ([name, was, is]) => `${name}: ${was} there, ${is} here`,
    ),
    ...lacking(base, head, 'there'),
    ...lacking(head, base, 'here'),
  ];
}

const order: readonly Verdict[] = ['error', 'fail', 'inconclusive', 'pass'];

/** The verdict that decides (error > fail > inconclusive > pass). */
export function worst(verdicts: readonly Verdict[]): Verdict {
  return order.find((verdict) => verdicts.includes(verdict)) ?? 'inconclusive';
}
