import { silentFromMs } from '../../model/fault.ts';
import type { Report } from '../../model/report.ts';
import {
  needsEveryClaim,
  type RowFigures,
  type SuiteReport,
  type SuiteRow,
} from '../../model/suite.ts';
import { missingParts, partText, type SuiteHead } from '../../model/suite-part.ts';
import { isFailure } from '../../model/verdict/finding.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { namingAll, type Warning } from '../../model/verdict/warning.ts';
import { headline } from '../answers/headline.ts';
import { findingOfLoss } from '../answers/losses.ts';
import { unmarkedPart } from '../answers/marked.ts';
import { appOrClientOutage } from '../answers/route-answers.ts';
import { rtoOf } from '../answers/rto.ts';
import { lostTally } from '../answers/tally.ts';
import { timedFaults } from '../attempts.ts';
import { lostWrites, outageDecided } from '../compare/figures.ts';
import { setupName } from '../compare/side-by-side.ts';
import { environmentText } from '../text/environment-text.ts';
import { countedOutcomes, outcomeName } from '../text/fault-text.ts';

export type RowHead = Pick<SuiteRow, 'id' | 'fault' | 'hold' | 'claimed'>;

/** A row with the report of its run, where there is one. */
export interface RowResult {
  readonly row: SuiteRow;
  readonly report: Report | null;
}

/** A row that has no result of a fault. */
export function emptyRow(
  { id, fault, hold, claimed }: RowHead,
  outcome: SuiteRow['outcome'],
  detail: string,
): SuiteRow {
  return { id, fault, hold, claimed, outcome, detail, report: null, figures: null };
}

/** A row whose run began and ended without a result. */
export function unfinishedRow(
  head: RowHead,
  outcome: SuiteRow['outcome'],
  detail: string,
  report: Report | null,
): SuiteRow {
  const row = emptyRow(head, outcome, detail);
  if (report === null) return row;
  const { leftovers = [] } = report;
  return { ...row, report: head.id, ...(leftovers.length > 0 && { leftovers }) };
}

/** The row of a finished run. */
export function rowOf(head: RowHead, report: Report): SuiteRow {
  const { verdict, faults, checks, reasons } = report;
  // A run passes when the claims excuse its failures, but the set-up did not survive the fault.
  const excused = checks.find((check) => check.verdict === 'fail' && check.client === undefined);
  // A set-up that a group left without a master cannot be read, which must not hide that defect.
  const isUnread = verdict === 'inconclusive' && faults.some(({ joint }) => joint);
  const isDefect = excused && !head.claimed && (verdict === 'pass' || isUnread);
  const [outcome, detail] = isDefect
    ? (['fail', `${excused.id}: ${excused.observed}`] as const)
    : [verdict, verdict === 'pass' ? recoveryText(report) : (reasons[0] ?? '')];
  const wasNotHeld = head.hold === 'auto' && report.plan.faults.hold === 'none';
  const text = wasNotHeld ? `these pods cannot be held; ${detail}` : detail;
  return {
    ...unfinishedRow(head, outcome, text, report),
    ...(!isDefect &&
      (verdict === 'fail' || verdict === 'inconclusive') && { headline: headline(report) }),
    ...(!head.claimed && isBeyondExcuse(head, report) && { decides: true }),
    ...(report.notJudged && { notJudged: report.notJudged }),
    figures: faults.length === 0 ? null : figuresOf(report),
  };
}

/** The run has applied the claims already. An error outranks a failure, and must not hide it. */
function isBeyondExcuse(head: RowHead, report: Report): boolean {
  const { verdict, checks, leftovers = [], outsideMasters } = report;
  if (outsideMasters) return true;
  if (needsEveryClaim(head)) return leftovers.length > 0;
  const hasFailure = checks.some(isFailure);
  return verdict === 'fail' || (verdict === 'error' && (hasFailure || leftovers.length > 0));
}

function recoveryText(report: Report): string {
  const { faults, operations, plan } = report;
  const names = faults.map(outcomeName);
  const outcomes = new Set(names).size > 1 ? countedOutcomes(faults) : (names[0] ?? '');
  const isHeld = outageDecided(report.checks) && rtoOf(report)?.heldMs != null;
  const release = faults.some(({ joint }) => joint)
    ? 'let the deleted pods return'
    : 'ended the fault';
  const text = isHeld ? `writes stopped until the run ${release}; ${outcomes}` : outcomes;
  if (operations.lost === 0) return text;
  return plan.assert.loss === 'any'
    ? `${text}; --loss any allows the loss`
    : `${text}; Redis's design allows this loss, and --loss strict would fail the row for it`;
}

function figuresOf(report: Report): RowFigures {
  const { checks, faults, operations } = report;
  const has = (id: string, verdict: Verdict) =>
    checks.some((check) => check.id === id && check.verdict === verdict);
  const unrecovered = faults.filter(({ mode }) => mode === 'unrecovered');
  const recovered = unrecovered.length === 0 && !has('replication-restored', 'fail');
  const isTimed = outageDecided(checks);
  const isRestored = recovered && !has('replication-restored', 'inconclusive');
  const rto = isTimed ? rtoOf(report) : null;
  const lost = lostWrites(report);
  const { count, exact } = lostTally(report);
  const app = isTimed ? appOrClientOutage([report]) : null;
  return {
    outageMs: isTimed ? operations.longestOutageMs : null,
    ...(rto && rto.ms > (operations.longestOutageMs ?? 0) && { survivingGapMs: rto.ms }),
    outageExact: rto === null || rto.atLeast === null,
    ...(rto?.heldMs != null && { heldMs: rto.heldMs }),
    ...(rto?.mark && { outageMark: rto.mark }),
    ...(app && { appOutage: app.answer.toLowerCase() }),
    // A loss that is proven but cannot be counted is at least one write.
    lost: lost === null ? null : Math.max(count, Number(lost)),
    lostExact: lost !== null && exact && lost === count > 0,
    otherKeysLost: findingOfLoss(checks, 'data-kept') !== undefined,
    degradedMs: isTimed && isRestored ? degradedMs(report) : null,
    recovered,
  };
}

/**
 * From the loss of a fault's first victim until writes are served, the replicas are in sync and
 * every victim is ready; the longest of the run's faults. It is never less than the write outage,
 * which may begin before the victim exits and is all that a short freeze shows.
 */
function degradedMs(report: Report): number | null {
  const faults = timedFaults(report.faults);
  const spans = [...Map.groupBy(faults, ({ id }) => id).values()].flatMap((victims) => {
    const begins = victims.flatMap(({ timeline }) => silentFromMs(timeline) ?? []);
    const ends = victims.flatMap(({ timeline: t }) =>
      [t.firstOkMs, t.redundantMs, t.podReadyMs].flatMap((ms) => ms ?? []),
    );
    return begins.length === 0 ? [] : [Math.max(0, Math.max(...ends) - Math.min(...begins))];
  });
  return spans.length === 0 ? null : Math.max(...spans, rtoOf(unmarkedPart(report))?.ms ?? 0);
}

interface SuiteInput extends Pick<SuiteReport, 'tool'> {
  readonly suite: SuiteHead;
  readonly results: readonly RowResult[];
  /** What went wrong outside any row's result, such as a clean-up that failed. */
  readonly errors: readonly string[];
}

/** Whether a row counts for the verdict of its suite. */
export function isDeciding({ claimed, decides, outcome }: SuiteRow): boolean {
  return decides ?? (claimed && outcome !== 'skipped' && outcome !== 'over-budget');
}

/**
 * A part may get only rows that are unclaimed, or that the running set-up has no target for. It has
 * done its share when it tried them; `merge` judges the whole.
 */
function leavesClaimsToOthers({ part }: SuiteHead, rows: readonly SuiteRow[]): boolean {
  const wasTried = ({ figures, outcome, report }: SuiteRow) =>
    figures !== null || (outcome === 'skipped' && report !== null);
  if (!part || !rows.some(wasTried)) return false;
  return part.rows.some((row) => row.claimed && row.part !== null && row.part !== part.index);
}

function missingText({ merged }: SuiteHead): string {
  const missing = merged ? missingParts(merged) : [];
  return missing.length === 0 ? '' : ` (missing: ${missing.map(partText).join(', ')})`;
}

/** The warnings of the rows that decide, each id once, without one that another row disproves. */
function warningsOf(results: readonly RowResult[]): readonly Warning[] {
  const deniesFailover = ({ id }: Warning) => id === 'no-automatic-failover';
  // All rows have the same replicas, so a run lacks this warning only if one of them was promoted.
  // Its recovery mode would not tell, because a loss or a lasting outage outranks the promotion.
  const sawPromotion = results.some(
    ({ report }) => report?.faults.length && report.warnings?.some(deniesFailover) === false,
  );
  const all = results
    .flatMap(({ row, report }) => (row.claimed || row.decides ? (report?.warnings ?? []) : []))
    .filter((warning) => !(sawPromotion && deniesFailover(warning)));
  return [...Map.groupBy(all, ({ id }) => id).values()].flatMap((same) => {
    const [first] = same;
    const subjects = same.flatMap((one) => one.subjects ?? []);
    return first ? { ...first, ...namingAll(first.message, subjects) } : [];
  });
}

/** The worst deciding row gives the verdict. A suite that ended early or tested no claim does not pass. */
export function buildSuite({ tool, suite, results, errors }: SuiteInput): SuiteReport {
  const rows = results.map(({ row }) => row);
  const deciding = rows.filter(isDeciding);
  const why = (...outcomes: SuiteRow['outcome'][]) =>
    deciding.flatMap(({ id, outcome, detail }) =>
      outcomes.includes(outcome) ? `${id}: ${detail}` : [],
    );
  const notRun = deciding.flatMap(({ id, outcome }) => (outcome === 'not-run' ? id : []));
  const ranked: readonly (readonly [Verdict, readonly string[]])[] = [
    ['error', [...errors, ...why('error')]],
    ['fail', why('fail')],
    ['inconclusive', why('inconclusive', 'skipped', 'over-budget')],
    [
      'inconclusive',
      notRun.length > 0 ? [`not run: ${notRun.join(', ')}${missingText(suite)}`] : [],
    ],
  ];
  const reasons = ranked.flatMap(([, lines]) => lines);
  const isUntested =
    reasons.length === 0 && why('pass').length === 0 && !leavesClaimsToOthers(suite, rows);
  const reports = results.flatMap(({ report }) => report ?? []);
  const described = reports.find(({ faults }) => faults.length > 0) ?? reports[0];
  const assumes = described?.plan.setup.assumes;
  return {
    schemaVersion: 1,
    tool,
    suite,
    ...(described && { setup: setupName(described) }),
    ...(assumes && { assumes }),
    environment: described ? environmentText(described) : null,
    verdict: isUntested
      ? 'inconclusive'
      : (ranked.find(([, lines]) => lines.length > 0)?.[0] ?? 'pass'),
    reasons: isUntested ? ['no fault that the set-up must survive was run'] : reasons,
    ...(errors.length + why('error').length > 0 && { errors }),
    rows,
    warnings: warningsOf(results),
  };
}
