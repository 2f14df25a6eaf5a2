import { findFault } from '../../fault/catalogue.ts';
import {
  describeError,
  InterruptedError,
  UnfitTargetError,
  UnsuitableFaultError,
  UsageError,
} from '../../model/errors.ts';
import { isShipped, type Plan } from '../../model/plan.ts';
import type { Report } from '../../model/report.ts';
import { emptyRow, type RowResult, rowOf, unfinishedRow } from '../../report/suite/suite.ts';
import { rowResult } from '../../report/suite/suite-table.ts';
import { plural } from '../../report/text/plural.ts';
import { needsSecondRun } from '../../run/second-run.ts';
import type { Progress } from '../../run/watch/progress.ts';
import { takesCore } from '../jobs/capacity.ts';
import { runAgainAlone } from '../jobs/run-again.ts';
import type { Runner, RunTask, Task, TaskResult } from '../jobs/runner.ts';
import { estimateMs, overBudget, type PlannedRow, reasonToStop, type Timed } from './choice.ts';

export interface RowContext {
  readonly runner: Pick<Runner, 'jobs' | 'inTurn'>;
  readonly budgetMs: number | null;
  /** Time since the suite began. */
  elapsedMs(): number;
  readonly progress: Pick<Progress, 'say'>;
  readonly signal: AbortSignal;
}

/**
 * Runs the rows that apply and fit, and returns a result for every row, in their order.
 * @throws UsageError when the first run finds the plan or the set-up unusable
 */
export async function runRows(
  rows: readonly PlannedRow[],
  context: RowContext,
): Promise<readonly RowResult[]> {
  const isReordered = context.runner.jobs > 1 && context.budgetMs === null;
  const schedule = new Schedule(isReordered ? longestFirst(rows) : rows, context);
  const results = await schedule.run();
  return rows.flatMap((row) => results.get(row) ?? []);
}

/**
 * A row that runs alone comes before any job is busy, and the
 * short ones come last, so that the jobs end together.
 */
function longestFirst(rows: readonly PlannedRow[]): readonly PlannedRow[] {
  return rows.toSorted(
    (one, other) =>
      Number(takesCore(other.plan)) - Number(takesCore(one.plan)) || other.cost - one.cost,
  );
}

/** Decides at each row's turn whether it runs, by what the rows before it have shown. */
class Schedule {
  /** In the order in which the rows start. */
  readonly #rows: readonly PlannedRow[];
  readonly #context: RowContext;
  readonly #results = new Map<PlannedRow, RowResult>();
  readonly #timed: Timed[] = [];
  /** The rows that will run again at the end, for which the budget keeps time. */
  readonly #undecided: PlannedRow[] = [];
  #hasReachedFault = false;
  #needsTool = false;
  #refusal: UsageError | null = null;

  constructor(rows: readonly PlannedRow[], context: RowContext) {
    this.#rows = rows.filter(({ obstacle }) => obstacle === null);
    this.#context = context;
    for (const row of rows) if (row.obstacle !== null) this.#leaveOut(row, 'skipped', row.obstacle);
  }

  async run(): Promise<ReadonlyMap<PlannedRow, RowResult>> {
    const { runner, budgetMs, progress } = this.#context;
    const runs = `${budgetMs === null ? '' : 'up to '}${plural(this.#rows.length, 'run')}`;
    progress.say(`suite: expecting ${runs}${runner.jobs > 1 ? `, ${runner.jobs} at a time` : ''}`);
    // Every run must have ended before the jobs are closed.
    const ends = await Promise.allSettled(this.#rows.map((row) => this.#follow(row)));
    for (const end of ends) if (end.status === 'rejected') throw end.reason;
    if (this.#refusal) throw this.#refusal;
    return this.#results;
  }

  async #follow(row: PlannedRow): Promise<void> {
    const { runner, budgetMs, progress, signal } = this.#context;
    // Only a finished row tells whether another fits into the budget.
    const isAlone = (): boolean =>
      takesCore(row.plan) || (budgetMs !== null && this.#timed.length === 0);
    const first = await runner.inTurn(isAlone, (run) => this.#runIfDue(row, run));
    if (first === null || !needsSecondRun(first)) return;
    const { ranAgain, ...decided } = await runAgainAlone(runner, this.#taskOf(row), first, () => {
      if (!signal.aborted) progress.say(`suite: ${row.id} again, alone`);
      return !signal.aborted;
    });
    if (!ranAgain) return;
    const result = resultOf(row, decided);
    this.#report(row, { ...result, row: { ...result.row, ranAgain } });
  }

  /** @returns null unless the run wrote a report */
  async #runIfDue(row: PlannedRow, run: RunTask): Promise<TaskResult | null> {
    const { elapsedMs, progress } = this.#context;
    if (!this.#isDue(row)) return null;
    const at = this.#rows.indexOf(row);
    const earlier = this.#endedInOrder();
    const isFirst = earlier.length === at && earlier.every(({ report }) => report === null);
    progress.say(`suite: ${row.id} (${at + 1} of ${this.#rows.length})`);
    const beginMs = elapsedMs();
    const ended = await run(this.#taskOf(row)).catch((failure: unknown) => ({
      report: null,
      failure,
      oneOffMs: 0,
    }));
    const { failure } = ended;
    if (isFirst && failure instanceof UsageError && !(failure instanceof UnsuitableFaultError)) {
      this.#refusal = failure;
      return null;
    }
    const result = resultOf(row, ended);
    this.#report(row, result);
    if (result.row.outcome !== 'skipped') {
      this.#timed.push({ cost: row.cost, tookMs: elapsedMs() - beginMs - ended.oneOffMs });
    }
    if (ended.report === null) return null;
    if (needsSecondRun(ended)) this.#undecided.push(row);
    return ended;
  }

  /** Whether the row should run. If not, records why. */
  #isDue(row: PlannedRow): boolean {
    const { budgetMs, elapsedMs, signal } = this.#context;
    if (this.#refusal) return false;
    const [outside] = [...this.#results.values()].flatMap(
      (one) => one.report?.outsideMasters ?? [],
    );
    if (outside !== undefined) {
      this.#leaveOut(row, 'not-run', `it would connect to ${outside}, outside the test cluster`);
      return false;
    }
    const stop = signal.aborted
      ? describeError(signal.reason)
      : reasonToStop(this.#endedInOrder(), {
          isExisting: row.plan.setup.existing ?? false,
          hasReachedFault: this.#hasReachedFault,
        });
    const keptMs = this.#undecided.reduce(
      (sum, { cost }) => sum + estimateMs(cost, this.#timed),
      0,
    );
    const late = overBudget(row.cost, this.#timed, (budgetMs ?? Infinity) - elapsedMs() - keptMs);
    if (stop !== null) this.#leaveOut(row, 'not-run', stop);
    else if (late !== null) this.#leaveOut(row, 'over-budget', late);
    return stop === null && late === null;
  }

  /** The results up to the first row that has not ended, so that none depends on which job is faster. */
  #endedInOrder(): readonly RowResult[] {
    const open = this.#rows.findIndex((row) => !this.#results.has(row));
    return this.#rows
      .slice(0, open < 0 ? undefined : open)
      .flatMap((row) => this.#results.get(row) ?? []);
  }

  #taskOf({ id, plan }: PlannedRow): Task {
    return {
      name: id,
      plan: this.#needsTool ? formedByTool(plan) : plan,
      writesPatch: true,
      onFirstFault: (installed) => {
        this.#hasReachedFault = true;
        this.#needsTool ||= installed.formedByTool;
      },
    };
  }

  #leaveOut(row: PlannedRow, outcome: 'skipped' | 'not-run' | 'over-budget', why: string): void {
    const empty = emptyRow(row, outcome, why);
    this.#results.set(row, {
      row: { ...empty, ...(row.named && { decides: true }) },
      report: null,
    });
  }

  #report(row: PlannedRow, result: RowResult): void {
    this.#results.set(row, result);
    const { text, tone } = rowResult(result.row);
    const done = this.#rows.filter((one) => this.#results.has(one)).length;
    this.#context.progress.say(`suite: ${text}; ${done} of ${this.#rows.length} done`, tone);
  }
}

/**
 * For the rows after one that has waited in vain for the cluster to form itself. Every row deploys
 * the same manifests, so that wait would end the same way. The shipped set-ups have none.
 */
function formedByTool(plan: Plan): Plan {
  const { setup } = plan;
  const waits = setup.form === 'auto' && !isShipped(setup);
  return waits ? { ...plan, setup: { ...setup, form: 'tool' } } : plan;
}

function resultOf(
  row: PlannedRow,
  { report, failure }: { readonly report: Report | null; readonly failure: unknown },
): RowResult {
  const without = (outcome: 'skipped' | 'not-run' | 'error', decides = row.named): RowResult => ({
    row: {
      ...unfinishedRow(row, outcome, describeError(failure), report),
      ...(decides && { decides }),
    },
    report,
  });
  // Only the running set-up shows its placement, and an operator's workloads.
  if (failure instanceof UnfitTargetError) {
    // A placement that cannot survive a claimed fault is no reason to pass without it.
    const { takesNode = false, takesZone = false } = findFault(row.fault);
    return without('skipped', row.named || (row.claimed && (takesNode || takesZone)));
  }
  if (failure instanceof UnsuitableFaultError) return without('skipped');
  if (failure instanceof InterruptedError) return without('not-run');
  if (report === null) return without('error');
  const isUntested = row.named && report.verdict !== 'pass' && report.faults.length === 0;
  return { row: { ...rowOf(row, report), ...(isUntested && { decides: true }) }, report };
}
