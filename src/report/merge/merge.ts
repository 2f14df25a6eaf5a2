import { failoverStatistics } from '../../checker/availability/failover-statistics.ts';
import { faultsText } from '../../model/fault-step.ts';
import type { FailoverStatistics, OperationTotals, Report } from '../../model/report.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { NotJudged } from '../../model/verdict/exemption.ts';
import type { Verdict } from '../../model/verdict/verdict.ts';
import { namingAll, type Warning } from '../../model/verdict/warning.ts';
import type { AppOutageAnswer } from '../answers/app-outage.ts';
import { findingOfLoss } from '../answers/losses.ts';
import { appOrClientOutage } from '../answers/route-answers.ts';
import { type Rto, rtoOf } from '../answers/rto.ts';
import { duplicateTally, lostTally } from '../answers/tally.ts';
import { causesOf } from '../causes.ts';
import { worst } from '../compare/compare.ts';
import { lostWrites, outageDecided } from '../compare/figures.ts';

/** The merged reports of a matrix; the content of merged.json. */
export interface MergedReport {
  readonly schemaVersion: 1;
  readonly verdict: Verdict;
  /** Why runs did not pass: each cause once, with its runs, the worst first. */
  readonly reasons: readonly string[];
  /** Each warning once; its evidence names the runs that raised it. */
  readonly warnings: readonly Warning[];
  readonly runs: readonly MergedRun[];
  /** The longest outages of the user's application in any run; absent when none measured it. */
  readonly appOutage?: AppOutageAnswer;
  readonly counts: Readonly<Record<Verdict, number>>;
  /** How often each fault was injected, over all runs. */
  readonly faults: Readonly<Record<string, number>>;
  /** Totals over all runs. */
  readonly operations: Required<Pick<OperationTotals, Summed | 'lostExact' | 'duplicateExact'>>;
  /** Over the failovers of all runs; null for fewer than two. */
  readonly statistics: FailoverStatistics | null;
}

type Summed =
  'attempted' | 'ok' | 'rejected' | 'indeterminate' | 'lost' | 'phantom' | 'duplicate' | 'stale';

/** One run, in one line. */
interface MergedRun {
  readonly id: string;
  readonly seed: number;
  readonly startedAt: string;
  readonly verdict: Verdict;
  readonly provider: string;
  readonly redis: string;
  readonly fault: string;
  /** The size of the data set; absent when the report does not say. */
  readonly dataBytes?: number;
  readonly longestOutageMs: number | null;
  /** The write outage as it is shown; absent without load, and when the host may have caused it. */
  readonly rto?: Rto;
  readonly lost: number;
  /** False when `lost` is only a lower bound. */
  readonly lostExact: boolean;
  /** Whether acknowledged writes were lost, also uncounted ones; null when it could not be judged. */
  readonly lostWrites: boolean | null;
  /** Set when `data-kept` found keys missing. */
  readonly otherKeysLost?: true;
  readonly notJudged?: readonly NotJudged[];
  readonly reason: string | null;
}

/** Runs that went wrong come first; then they are sorted by set-up and seed. */
const rank: Readonly<Record<Verdict, number>> = { error: 0, fail: 1, inconclusive: 2, pass: 3 };

/**
 * Merges reports; their order does not matter. A run that is given twice counts once, because the
 * artifacts of a matrix are easily unpacked into two folders.
 */
export function mergeReports(reports: readonly Report[]): MergedReport {
  const distinct = [...new Map(reports.map((report) => [report.run.id, report])).values()];
  const sorted = distinct.sort(
    (a, b) =>
      rank[a.verdict] - rank[b.verdict] ||
      a.environment.redis.localeCompare(b.environment.redis, 'en', { numeric: true }) ||
      a.run.seed - b.run.seed ||
      a.run.id.localeCompare(b.run.id),
  );
  const sum = (of: Summed) => sorted.reduce((total, { operations }) => total + operations[of], 0);
  const count = (verdict: Verdict) => sorted.filter((report) => report.verdict === verdict).length;
  const appOutage = appOrClientOutage(sorted);
  return {
    schemaVersion: 1,
    verdict: worst(sorted.map(({ verdict }) => verdict)),
    reasons: reasonsOf(sorted.filter(({ verdict }) => verdict !== 'pass')),
    warnings: mergeWarnings(sorted),
    runs: sorted.map(runOf),
    ...(appOutage && { appOutage }),
    counts: {
      pass: count('pass'),
      fail: count('fail'),
      inconclusive: count('inconclusive'),
      error: count('error'),
    },
    faults: faultCounts(sorted),
    operations: {
      attempted: sum('attempted'),
      ok: sum('ok'),
      rejected: sum('rejected'),
      indeterminate: sum('indeterminate'),
      lost: sum('lost'),
      lostExact: sorted.every((report) => lostTally(report).exact),
      phantom: sum('phantom'),
      duplicate: sum('duplicate'),
      duplicateExact: sorted.every((report) => duplicateTally(report).exact),
      stale: sum('stale'),
    },
    statistics: failoverStatistics(sorted.flatMap(({ trials }) => trials ?? [])),
  };
}

function mergeWarnings(reports: readonly Report[]): readonly Warning[] {
  const raised = reports.flatMap(({ run, warnings = [] }) =>
    warnings.map((warning) => ({ ...warning, run })),
  );
  return [...Map.groupBy(raised, ({ id }) => id)].map(([id, all]) => {
    const message = all[0]?.message ?? '';
    const lines = all.map(
      (one) =>
        `seed ${one.run.seed} (${one.run.id})${one.message === message ? '' : `: ${one.message}`}`,
    );
    // The runs of a matrix may test different set-ups, so a fix is kept only if all have the same.
    const fix = all[0]?.fix;
    const isShared = all.every((one) => JSON.stringify(one.fix) === JSON.stringify(fix));
    const named = namingAll(
      message,
      all.flatMap(({ subjects = [] }) => subjects),
    );
    return { id, ...named, evidence: shortened(lines), ...(fix && isShared && { fix }) };
  });
}

/** A fault with several victims counts once. */
function faultCounts(reports: readonly Report[]): MergedReport['faults'] {
  const injected = reports.flatMap(({ faults }) => [
    ...new Map(faults.map(({ id, name }) => [id, name])).values(),
  ]);
  const named = Map.groupBy(injected, (name) => name);
  return Object.fromEntries([...named].map(([name, { length }]) => [name, length]));
}

/** One defect fails several checks in many runs, so it is named only once. */
function reasonsOf(reports: readonly Report[]): readonly string[] {
  const said = reports.flatMap((report) => {
    const causes = causesOf(report);
    // Next to a failure, inconclusive checks do not matter.
    const failed =
      report.verdict === 'fail'
        ? causes.filter(({ checks, expected }) => checks.length > 0 && !expected)
        : [];
    const { verdict, run } = report;
    const left = causes.filter(({ leftover }) => leftover);
    return (failed.length > 0 ? [...failed, ...left] : causes).map(({ text }) => ({
      text,
      verdict,
      run,
    }));
  });
  const causes = Map.groupBy(said, ({ verdict, text }) => `${verdict} ${text}`);
  return [...causes.values()].map((runs) => {
    const [first] = runs;
    const { text, verdict, run } = first as (typeof said)[number];
    const whose =
      runs.length === 1
        ? `seed ${run.seed} (${run.id})`
        : `${runs.length} runs, seeds ${runs.map((one) => one.run.seed).join(', ')}`;
    return `${verdict}, ${whose}: ${text}`;
  });
}

function runOf(report: Report): MergedRun {
  const { run, verdict, environment, faultList, operations } = report;
  const rto = outageDecided(report.checks) ? rtoOf(report) : null;
  return {
    id: run.id,
    seed: run.seed,
    startedAt: run.startedAt,
    verdict,
    provider: environment.provider,
    redis: environment.redis,
    fault: faultsText(faultList),
    ...(report.data && { dataBytes: report.data.bytes }),
    longestOutageMs: operations.longestOutageMs,
    ...(rto && { rto }),
    lost: operations.lost,
    lostExact: lostTally(report).exact,
    lostWrites: lostWrites(report),
    ...(findingOfLoss(report.checks, 'data-kept') && { otherKeysLost: true }),
    ...(report.notJudged && { notJudged: report.notJudged }),
    reason: verdict === 'pass' ? null : (causesOf(report)[0]?.text ?? null),
  };
}
