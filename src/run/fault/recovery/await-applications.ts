import { mustRecoverWhileHeld } from '../../../checker/availability/outage/rescued.ts';
import { applies } from '../../../checker/expectations.ts';
import {
  applicationBudgetMs,
  applicationGraceMs,
  longestApplicationWaitMs,
} from '../../../expectations/application-budget.ts';
import { DeadlineError } from '../../../model/errors.ts';
import type { Plan } from '../../../model/plan.ts';
import type { Applications } from '../../applications/side-by-side.ts';
import type { RunContext } from '../../context.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import { stallExtension, waitShown } from '../../watch/stall-aware-wait.ts';

type WaitContext = Pick<RunContext, 'plan' | 'recorder' | 'clock' | 'signal' | 'progress'>;

export interface Recovering extends Pick<Applications, 'pending' | 'isWatching'> {
  /** By how much the longest of its budgets exceeds the fault's. */
  extraBudgetMs?(): number;
}

/** How long to wait for the recovery of an application that is already over budget, ms. */
const overdueWaitMs = 10_000;

function budgetOf(
  plan: Pick<Plan, 'assert'>,
  { predicted, timing }: Pick<InjectedFault, 'predicted' | 'timing'>,
): number | null {
  const promotion = predicted ?? timing.promotion;
  return applicationBudgetMs({ plannedMs: plan.assert.outageBudgetMs, promotion });
}

/** The longest that `ApplicationHold.wait` can take, ms. Host stalls may double it. */
export function longestApplicationHoldMs(
  plan: Pick<Plan, 'assert' | 'probes'>,
  fault: Pick<InjectedFault, 'predicted' | 'timing'>,
  extraBudgetMs = 0,
): number {
  const budgetMs = budgetOf(plan, fault);
  return budgetMs === null
    ? 0
    : 2 * longestApplicationWaitMs(budgetMs + extraBudgetMs, plan.probes);
}

/** The part of a hold that the user's application asks for. */
export interface ApplicationHold {
  /** Whether something has neither worked since Redis could serve it, nor used up its budget. */
  isPending(): boolean;
  /** Waits until nothing is pending. */
  wait(): Promise<void>;
}

/** What a fault needs of the consumer groups and subscribers. */
export interface ConsumersInFault {
  /** Whether the last baseline found a consumer. */
  isWatching(): boolean;
  /** Starts to poll. Call it when the fault has hit and the promotions, if any, were seen. */
  whileHeld(injected: InjectedFault): ApplicationHold;
  /** Waits for the consumers before the run itself causes a restart, which would revive them. */
  beforeRestart(injected: InjectedFault): Promise<void>;
  afterRecovery(targets: InjectedFault['targets'], timeoutMs: number): Promise<void>;
}

/**
 * Keeps the victims down until the probes and workers have recovered without them or used up their
 * budget, unless the plan sets `--away`. The release would wake a client that waits on a dead
 * socket. Call it when the fault has hit and the promotions, if any, were seen.
 */
export function holdForApplications(
  context: WaitContext,
  applications: Recovering,
  injected: InjectedFault,
): ApplicationHold {
  const { id: faultId, fault, held, targets, step, injectedUs, progress } = injected;
  const budgetMs = budgetOf(context.plan, injected);
  const isDue = mustRecoverWhileHeld(
    { name: fault.name, traits: fault, held, targets },
    progress.promoted,
  );
  if (!isDue || step.awayMs !== null || budgetMs === null || !applications.isWatching()) {
    return { isPending: () => false, wait: () => Promise.resolve() };
  }
  const sinceUs = context.recorder.nowUs();
  const extraMs = applications.extraBudgetMs?.() ?? 0;
  const longestMs = longestApplicationWaitMs(budgetMs + extraMs, context.plan.probes);
  const stalledMs = stallExtension(context, longestMs, injectedUs);
  // A slow injection must not use up the budget before the fault has hit.
  const injectionMs = (injected.doneUs - injectedUs) / 1000;
  const pending = (): readonly string[] => {
    const graceMs = applicationGraceMs + injectionMs + stalledMs();
    return applications.pending({ faultId, injectedUs, sinceUs, budgetMs, graceMs });
  };
  return {
    isPending: () => pending().length > 0,
    wait: () =>
      untilNonePending(context, pending, {
        status: 'holding the target down: waiting for',
        timeoutMs: longestMs,
        moreMs: stalledMs,
      }),
  };
}

/**
 * Once Redis has recovered, waits until the probes and workers have worked since the release. Their
 * budget starts again, because the victim's return may interrupt them too. `deadlineMs` stands in
 * where no budget is known.
 */
export async function awaitApplications(
  context: WaitContext,
  applications: Recovering,
  injected: InjectedFault,
  { healedUs, deadlineMs }: { readonly healedUs: number; readonly deadlineMs: number },
): Promise<void> {
  if (!applications.isWatching()) return;
  const { plan, recorder } = context;
  const budgetMs = budgetOf(plan, injected) ?? deadlineMs;
  const longestMs = longestApplicationWaitMs(budgetMs, plan.probes);
  const stalledMs = stallExtension(context, longestMs);
  const overdue = overdueSince(applications, injected, budgetMs);
  const startUs = recorder.nowUs();
  const pending = (): readonly string[] => {
    const names = applications.pending({
      faultId: injected.id,
      injectedUs: injected.injectedUs,
      sinceUs: healedUs,
      budgetMs,
      graceMs: (startUs - injected.injectedUs) / 1000 + applicationGraceMs + stalledMs(),
    });
    const waitedMs = (recorder.nowUs() - startUs) / 1000;
    return waitedMs < overdueWaitMs ? names : names.filter((name) => !overdue.has(name));
  };
  await untilNonePending(context, pending, {
    status: 'waiting for',
    timeoutMs: longestMs,
    moreMs: stalledMs,
  });
}

/** What has not worked since the fault hit, although its budget is over. */
function overdueSince(
  applications: Recovering,
  { id: faultId, fault, injectedUs, doneUs, progress, held, targets }: InjectedFault,
  budgetMs: number,
): ReadonlySet<string> {
  // An application's budget does not start while Redis cannot serve it.
  const wasDue =
    held || fault.budgetsFromHealing
      ? mustRecoverWhileHeld({ name: fault.name, traits: fault, held, targets }, progress.promoted)
      : applies('probe-recovers', { name: fault.name, traits: fault });
  if (!wasDue) return new Set();
  const since = { faultId, injectedUs, sinceUs: doneUs + applicationGraceMs * 1000, budgetMs };
  const standing = applications.pending({ ...since, graceMs: Number.POSITIVE_INFINITY });
  const inBudget = applications.pending({ ...since, graceMs: applicationGraceMs });
  return new Set(standing.filter((name) => !inBudget.includes(name)));
}

export async function untilNonePending(
  context: WaitContext,
  pending: () => readonly string[],
  { status, ...deadline }: { status: string; timeoutMs: number; moreMs: () => number },
): Promise<void> {
  const what = 'the application to recover';
  try {
    await waitShown(context, { what, everyMs: 100, ...deadline }, () => {
      const seen = pending().join(', ');
      if (seen === '') return { done: true, value: null };
      context.progress.status(`${status} ${seen}`);
      return { done: false, seen };
    });
  } catch (error) {
    if (!(error instanceof DeadlineError)) throw error; // the checker finds the same in the evidence
  }
}
