import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { describeError, InterruptedError, UsageError } from '../../model/errors.ts';
import type { Plan } from '../../model/plan.ts';
import type { SuiteReport, SuiteSelection } from '../../model/suite.ts';
import type { Part, StoredPart } from '../../model/suite-part.ts';
import { systemClock } from '../../platform/clock.ts';
import { toolVersion } from '../../platform/tool-version.ts';
import { buildSuite, emptyRow, type RowResult } from '../../report/suite/suite.ts';
import type { Progress } from '../../run/watch/progress.ts';
import { usingReportFolder } from '../../stored/folder-claim.ts';
import { writeSuite } from '../../stored/part-folders.ts';
import { checkReportFolder, openReportFolder } from '../../stored/report-folder.ts';
import { defaultJobs, refuseSharedCluster, whyAllAlone } from '../jobs/capacity.ts';
import type { RunLint } from '../jobs/job.ts';
import { openRunner } from '../jobs/runner.ts';
import { chooseRows, type PlannedRow, refuseUnrunnableRows } from './choice.ts';
import { renderingsOf, suiteDigests } from './digests.ts';
import { readFacts, type SuiteFacts } from './facts.ts';
import { assignRows, rowsOfPart } from './parts.ts';
import { runRows } from './rows.ts';

interface SuiteOptions extends SuiteSelection, RunLint {
  /** Names the journal of all rows, and the first job's kind cluster. */
  readonly suiteId: string;
  /** Left out for the whole suite. */
  readonly part?: Part;
  readonly stateDir: string;
  readonly progress: Progress;
  readonly signal: AbortSignal;
}

export interface SuiteResult {
  readonly report: SuiteReport;
  readonly results: readonly RowResult[];
}

/**
 * Runs the battery on the plan's set-up, and writes the table beside a report folder for each row.
 * Every row is a run of its own on a new deployment, so none inherits damage from another.
 * @throws UsageError for a plan or a set-up that cannot be used
 */
export function runSuite(plan: Plan, options: SuiteOptions): Promise<SuiteResult> {
  return usingReportFolder(plan.reportDir, () => runBattery(plan, options));
}

async function runBattery(plan: Plan, options: SuiteOptions): Promise<SuiteResult> {
  const { suiteId, stateDir, progress, signal, budgetMs } = options;
  const startedAt = new Date().toISOString();
  const startUs = systemClock.nowUs();
  const elapsedMs = () => (systemClock.nowUs() - startUs) / 1000;
  if (plan.faults.assertOnly) {
    throw new UsageError('the suite injects faults, and the plan is assert-only; use `run`');
  }
  if (options.part && plan.setup.existing) {
    throw new UsageError(
      '--part cannot be used with --existing: the parts would inject their faults into one set-up at the same time; run the whole suite',
    );
  }
  refuseSharedCluster(plan, options.jobs);
  checkReportFolder(plan.reportDir, plan.setup);
  const facts = await readFacts(plan, { runId: suiteId, stateDir, progress, signal });
  const { inferredClaims } = facts;
  const claiming = { ...plan, faults: facts.plan.faults };
  const allRows = chooseRows(facts.plan, facts, options.only);
  refuseUnrunnableRows(allRows);
  const part: StoredPart | undefined = options.part && {
    ...options.part,
    rows: assignRows(allRows, options.part.count),
    ...suiteDigests(claiming, facts.provider, facts.setup, await renderingsOf(plan, signal)),
  };
  const rows = part ? rowsOfPart(allRows, part) : allRows;
  const tool = { version: toolVersion };
  const head = {
    id: suiteId,
    seed: plan.seed,
    startedAt,
    budgetMs,
    ...(part && { part }),
    ...(inferredClaims.length > 0 && { inferredClaims }),
  };
  const folder = openReportFolder(plan.reportDir);
  if (part) {
    // If this process is killed, `merge` must not take the finished rows for runs of their own.
    const suite = { ...head, wallMs: 0, interrupted: true };
    writeSuite(folder, buildSuite({ tool, suite, results: rows.map(unfinished), errors: [] }));
  }
  const jobs = jobsFor(facts.plan, facts, rows, options);
  const runner = openRunner({ ...options, id: suiteId, jobs });
  const errors: string[] = [];
  let results: readonly RowResult[];
  try {
    results = await runRows(rows, { runner, budgetMs, elapsedMs, progress, signal });
  } finally {
    errors.push(...(await runner.close()));
    folder.useReserve();
    progress.end();
  }
  const interrupted = signal.reason instanceof InterruptedError;
  if (signal.aborted && !interrupted) errors.push(describeError(signal.reason));
  const suite = { ...head, wallMs: elapsedMs(), interrupted, ...(jobs > 1 && { jobs }) };
  const report = buildSuite({ tool, suite, results, errors });
  for (const { id, outcome, decides } of report.rows) {
    // A run that found no target ends as an error, which a CI server must not count for a skipped row.
    if (outcome === 'skipped' && !decides)
      rmSync(join(folder.path, id, 'junit.xml'), { force: true });
  }
  writeSuite(folder, report);
  return { report, results };
}

/** No more than there are rows to run. */
function jobsFor(
  plan: Plan,
  facts: SuiteFacts,
  rows: readonly PlannedRow[],
  { jobs, progress }: SuiteOptions,
): number {
  const why = whyAllAlone(plan, facts.setup);
  if (why !== null && (jobs ?? 1) > 1) progress.say(`suite: every row runs alone, because ${why}`);
  const runnable = rows.filter(({ obstacle }) => obstacle === null).length;
  return why === null ? Math.max(1, Math.min(jobs ?? defaultJobs(plan, facts), runnable)) : 1;
}

function unfinished(row: PlannedRow): RowResult {
  if (row.obstacle !== null) return { row: emptyRow(row, 'skipped', row.obstacle), report: null };
  const empty = emptyRow(row, 'not-run', 'its part did not finish');
  return { row: { ...empty, decides: true }, report: null };
}
