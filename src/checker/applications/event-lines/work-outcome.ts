import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import type { LineFlaw } from '../../../model/application/event-lines/event-lines.ts';
import { firstFrom } from '../../../model/ascending.ts';
import type { Span } from '../../../model/duration.ts';
import type { CheckVerdict } from '../../../model/verdict/verdict.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import type { Allowance } from '../../availability/outage/allowance.ts';
import {
  judgeOutages,
  type Outage,
  type OutageJudgement,
  type Overrun,
} from '../../availability/outage/judge-outages.ts';
import { outageContextOf, type RedisOutage } from '../probes/redis-outage.ts';
import type { LineEvidence } from './line-evidence.ts';
import { flawsHiding, isFlawDuring, notReadToTheEnd, workloadOfLine } from './line-index.ts';
import { type Activity, type ProgressGap, progressGaps, progressOf } from './progress-gaps.ts';
import type { Waiting } from './waiting.ts';

/** The periods and the budget by which workloads are judged in a fault. */
export interface FaultWindow {
  readonly account: FaultAccount;
  readonly redis: RedisOutage;
  readonly allowance: Allowance;
  /** From the fault's beginning to the next fault or the last read. */
  readonly span: Span;
  /** Progress from then on shows that a workload found Redis again. */
  readonly backUs: number;
}

/** The part of a gap in progress that counts. */
interface Pause extends ProgressGap {
  readonly waiting: Waiting;
}

/** What one workload did in one role and fault. */
export interface WorkOutcome {
  readonly activity: Activity;
  readonly verdict: CheckVerdict;
  /** The pause that decides, or else the longest. */
  readonly pause: Pause;
  readonly resumed: boolean;
  /** Set for a failure. */
  readonly overrun?: Overrun;
  /** For an inconclusive result: why, as the end of a sentence. */
  readonly doubt?: string;
  /** The result is inconclusive because lines or their times are missing. */
  readonly isUnobserved?: true;
  /** The result is inconclusive because Redis or another workload was down. */
  readonly unanswered?: true;
}

/** How long a healthy workload may take to notice work, µs. */
const slackUs = budgetSlackMs * 1000;

/** Null for a workload that did no such work before the fault, or had finished by then. */
export function workOutcome(
  evidence: LineEvidence,
  activity: Activity,
  faultWindow: FaultWindow,
  isJudged: (still: ProgressGap) => boolean = () => true,
): WorkOutcome | null {
  const { span, backUs, allowance } = faultWindow;
  const { progress, role, usual, errorUs } = activity;
  const lastUs = progress.atUs[firstFrom(progress.atUs, span.fromUs) - 1];
  if (lastUs === undefined) return null;
  const resumed = (progress.atUs[firstFrom(progress.atUs, backUs, true)] ?? Infinity) <= span.toUs;
  const pauses = progressGaps(progress, span, Math.min(slackUs, allowance.budgetMs * 1000))
    .filter(isJudged)
    .map((still) => pauseOf(activity, faultWindow, still))
    .filter((pause) => !(pause.isOpen && resumed && mayFinish(activity)))
    .sort((a, b) => lengthUs(b) - lengthUs(a));
  const [longest = { ...span, toUs: span.fromUs, next: 0, isOpen: false, waiting: idle }] = pauses;
  const undecided = (pause: Pause, doubt: string, unanswered = false): WorkOutcome => {
    const outcome = { activity, verdict: 'inconclusive' as const, pause, resumed, doubt };
    return { ...outcome, ...(unanswered && { unanswered }) };
  };
  const unobserved = (...why: Parameters<typeof undecided>): WorkOutcome => ({
    ...undecided(...why),
    isUnobserved: true,
  });
  if (errorUs === null) return unobserved(longest, 'the clock of its pods could not be measured');

  const earlyUs = span.fromUs - 2 * usual.longestUs - slackUs;
  const stuck = pauses.find(({ waiting }) => (waiting.sinceUs ?? Infinity) < earlyUs);
  const hasJobsWaiting = stuck?.waiting.job !== undefined;
  if (stuck?.isOpen && !hasJobsWaiting && hadFinished(evidence, activity, lastUs)) return null;

  const recovered = resumed || wasSpared(evidence, activity, faultWindow, longest);
  const outages = (pauses.length > 0 ? pauses : [longest]).map((pause) => ({
    ...measurePause(evidence, activity, faultWindow, pause, pause === stuck),
    recovered,
  }));
  const { overrun, doubts } = judgePauses(evidence, faultWindow, outages);
  if (overrun)
    return { activity, verdict: 'fail', pause: overrun.outages[0].pause, resumed, overrun };
  const long = doubts.find(({ kind }) => kind === 'unobserved' || kind === 'imprecise');
  if (long) {
    const { pause, flaws, ambiguity } = long.outage;
    return long.kind === 'unobserved'
      ? unobserved(pause, flaws[0]?.message ?? '')
      : undecided(
          pause,
          ambiguity ?? 'its pauses before the first fault were long enough to explain that',
        );
  }
  const [doubt] = doubts;
  if (doubt?.kind === 'redis-down') {
    return undecided(longest, 'Redis itself took no writes at the end', true);
  }
  if (doubt?.kind === 'unrecovered') {
    return unobserved(longest, 'it was not seen to work again', longest.waiting.sinceUs === null);
  }
  const hiding = role === 'worker' && flawHidingJobs(evidence, faultWindow, pauses, errorUs);
  if (hiding) return unobserved(longest, hiding.message);
  if (evidence.index.lines.end === null && span.toUs >= evidence.index.endUs) {
    return unobserved(longest, notReadToTheEnd);
  }
  if (doubt?.kind === 'released') return undecided(longest, doubt.why);
  return { activity, verdict: 'pass', pause: longest, resumed };
}

export function judgePauses<O extends Outage>(
  { run }: LineEvidence,
  faultWindow: FaultWindow,
  outages: readonly O[],
): OutageJudgement<O> {
  const { span, allowance } = faultWindow;
  // Work that resumes in time after a late Redis passes, as it does after a fault without a budget.
  const kind = allowance.kind === 'redis-late' ? 'suspended' : allowance.kind;
  const context = { ...outageContextOf(faultWindow), span, allowance: { ...allowance, kind } };
  return judgeOutages(run, context, outages);
}

interface MeasuredPause extends Omit<Outage, 'recovered'> {
  readonly pause: Pause;
  readonly flaws: readonly LineFlaw[];
  /** Why the pause may be no outage, so that it has no lower bound. */
  readonly ambiguity: string | null;
}

function measurePause(
  evidence: LineEvidence,
  activity: Activity,
  { account }: FaultWindow,
  pause: Pause,
  predatesFault: boolean,
): MeasuredPause {
  const { name, role, usual, usualBusy } = activity;
  const { isShared, isUndone } = pause.waiting;
  const [sinceUs, errorUs] = [pause.waiting.sinceUs ?? Infinity, activity.errorUs ?? 0];
  const ambiguity = predatesFault
    ? 'it already stood still before the fault'
    : ambiguityOf(evidence, activity, account, pause);
  // Another workload's line may be the one that did the job, or took the lock.
  const flaws = flawsHiding(evidence.index, progressOf[role]).filter(
    (flaw) =>
      isFlawDuring(flaw, pause) &&
      (isUndone || role === 'contender' || (flaw.workload ?? name) === name),
  );
  const slowestUs = Math.max((isShared ? usual : usualBusy).longestUs, usualBusy.medianUs);
  const hadWorkInHold = sinceUs <= (account.fault.releaseUs ?? 0);
  const isUnusual = lengthUs(pause) > usualBusy.longestUs + errorUs;
  return {
    pause,
    flaws,
    ambiguity,
    atLeast: ambiguity === null ? { ...pause, marginMs: (slowestUs + errorUs) / 1000 } : null,
    atMost: { ...pause, marginMs: (usualBusy.medianUs + errorUs) / 1000 },
    unobserved: flaws.map(({ fromUs, toUs }) => ({
      fromUs: fromUs ?? -Infinity,
      toUs: toUs ?? Infinity,
    })),
    busyMs: ({ fromUs, toUs }: Span): number => (toUs - Math.max(fromUs, sinceUs)) / 1000,
    wait: !pause.isOpen && hadWorkInHold && isUnusual ? pause : null,
  };
}

function ambiguityOf(
  evidence: LineEvidence,
  activity: Activity,
  { recovery }: FaultAccount,
  pause: Pause,
): string | null {
  if (pause.waiting.unknown !== undefined) return pause.waiting.unknown;
  const isAfterwards =
    activity.role !== 'worker' && pause.fromUs > (recovery.recoveredUs ?? Infinity);
  if (pause.isOpen && (mayFinish(activity) || isAfterwards)) return 'it may have finished';
  return hasPace(evidence, activity)
    ? null
    : 'it printed too few lines before the first fault to show its pace';
}

/** Missing `enqueued` lines in a pause that would exceed the budget if a job had waited. */
function flawHidingJobs(
  evidence: LineEvidence,
  faultWindow: FaultWindow,
  pauses: readonly Pause[],
  errorUs: number,
): LineFlaw | undefined {
  const asIfBusy = pauses.map(
    (pause): Outage => ({
      atLeast: null,
      atMost: { ...pause, marginMs: errorUs / 1000 },
      recovered: true,
      wait: null,
    }),
  );
  const { doubts } = judgePauses(evidence, faultWindow, asIfBusy);
  return flawsHiding(evidence.index, 'enqueued').find((flaw) =>
    doubts.some(({ outage }) => isFlawDuring(flaw, outage.atMost)),
  );
}

const idle: Waiting = { sinceUs: null };

/**
 * Time in which a worker had nothing to do counts only through the outage of Redis, when nothing
 * could be enqueued either.
 */
function pauseOf(activity: Activity, { span, backUs }: FaultWindow, still: ProgressGap): Pause {
  const waiting = activity.waiting(still.next, still);
  if (activity.role !== 'worker') return { ...still, waiting };
  const sinceUs = waiting.sinceUs ?? still.toUs;
  const fromUs = still.fromUs <= backUs ? Math.min(sinceUs, span.fromUs) : sinceUs;
  return { ...still, fromUs: Math.max(still.fromUs, fromUs), waiting };
}

/** A producer's or contender's lines within less than this may be one burst, µs. */
const burstUs = 500_000;

/** Whether the lines before the first fault show how long it usually takes from one to the next. */
function hasPace({ run }: LineEvidence, { progress: { atUs }, role }: Activity): boolean {
  const count = firstFrom(atUs, run.faults[0]?.beginUs ?? 0);
  return count >= 2 && (role === 'worker' || (atUs[count - 1] ?? 0) - (atUs[0] ?? 0) >= burstUs);
}

/** A Job or a bare pod may end by itself. */
export function canEnd(workload: string): boolean {
  return ['Job/', 'CronJob/', 'Pod/'].some((kind) => workload.startsWith(kind));
}

/** Whether a silence may be the end of the work. A worker must finish the jobs that wait. */
function mayFinish({ name, role }: Activity): boolean {
  return role !== 'worker' && canEnd(name);
}

/** Whether the workload fell silent well before the first fault, or may end by itself. */
function hadFinished({ run }: LineEvidence, activity: Activity, lastUs: number): boolean {
  const quietUs = (run.faults[0]?.beginUs ?? 0) - lastUs;
  return mayFinish(activity) || quietUs > 2 * activity.usual.longestUs + slackUs;
}

/** Whether other workloads did the jobs or held the lock, so that this one was not needed. */
function wasSpared(
  { index, jobs, holds }: LineEvidence,
  { role, workload }: Activity,
  { backUs, span }: FaultWindow,
  { waiting }: Pause,
): boolean {
  if (waiting.sinceUs !== null && span.toUs - waiting.sinceUs > slackUs) return false;
  const worked = (other: number): boolean => {
    const { atUs } = index.linesOf(other, progressOf[role]);
    return (atUs[firstFrom(atUs, backUs, true)] ?? Infinity) <= span.toUs;
  };
  if (role === 'worker') {
    return jobs.workersOf.some(
      (workers) => workers.has(workload) && [...workers.keys()].some(worked),
    );
  }
  const line = holds.line[waiting.hold ?? -1];
  return line !== undefined && worked(workloadOfLine(index, line));
}

export function lengthUs({ fromUs, toUs }: Span): number {
  return toUs - fromUs;
}
