import { isErrorReply } from '../../../expectations/workloads/redis-error.ts';
import type { WorkloadSymptom } from '../../../model/application/workload.ts';
import { formatMs, type Span } from '../../../model/duration.ts';
import { quantity } from '../../../model/text/quantity.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { ownRestart } from '../../availability/full-disk.ts';
import { applyEvidenceSteps } from '../../guards/evidence-steps.ts';
import { spanAt } from '../../guards/gaps.ts';
import { stalledDuring } from '../../guards/host-stalls.ts';
import { type EventOf, ofKind, type RunIndex } from '../../run-index.ts';
import {
  isUnseen,
  judgeRecoveryAfterRelease,
  unlessScheduledInOutage,
  unlessUnrelated,
  unseenText,
} from './doubts.ts';
import { exempt, type Outcome, type Setting, stalledIn, stalledShare } from './outcome.ts';
import { judgeMissingConnections } from './reconnected.ts';
import { judgeRefusal } from './refusals.ts';
import { type ScopedWorkload, workloadsInFault } from './scope.ts';
import {
  crashedAgain,
  exitText,
  isDown,
  isJob,
  isUnproven,
  missedDeadline,
  serves,
  timelinesOf,
  type WorkloadTimeline,
} from './timeline.ts';

/** What one workload did in one fault. */
export type WorkloadOutcome = ScopedWorkload & Outcome;

export function workloadOutcomes(run: RunIndex, account: FaultAccount): readonly WorkloadOutcome[] {
  const { fault, recovery, findings } = account;
  if (fault.injectedUs === null) return [];
  const isExisting = run.plan.setup.existing === true;
  const scoped = workloadsInFault(run.events, {
    faultId: fault.id,
    untilUs: fault.endUs,
    isExisting,
  });
  const { recoveredUs } = recovery;
  const waits = ofKind(run.events, 'workloads-watched').filter((one) => one.faultId === fault.id);
  const ofRedis = findings.find(({ id }) => id === 'outage-within-budget');
  const outage = ofRedis && applyEvidenceSteps(run, ofRedis);
  return scoped.map((workload) => {
    const { timeline, exemption } = workload;
    if (exemption !== null) return { ...workload, ...exemption };
    if (recoveredUs === null)
      return { ...workload, ...exempt('redis-down', 'Redis did not recover') };
    const setting = { run, account, recoveredUs, waits, outage };
    const outcome = unlessScheduledInOutage(timeline, outcomeOf(timeline, setting), setting);
    return { ...workload, ...afterStalls(run, unlessUnrelated(run, timeline, outcome)) };
  });
}

/** Each workload is weighed alone, so that a stall that explains one failure hides no other. */
function afterStalls(run: RunIndex, outcome: Outcome): Outcome {
  const { verdict, text, dependsOnHost } = outcome;
  if (verdict !== 'fail' || dependsOnHost === undefined) return outcome;
  const failure = {
    id: 'app-survives',
    verdict,
    expected: '',
    observed: text,
    evidence: [],
  } as const;
  const { starved, observed } = applyEvidenceSteps(run, { ...failure, dependsOnHost });
  return starved ? { verdict: 'inconclusive', text: observed, doubt: 'stall' } : outcome;
}

function unobserved(text: string): Outcome {
  return { verdict: 'inconclusive', text, doubt: 'unobserved' };
}

function outcomeOf(timeline: WorkloadTimeline, setting: Setting): Outcome {
  const { run, account, waits, recoveredUs } = setting;
  if (timeline.job?.state === 'failed') return judgeFailedJob(timeline, timeline.job, setting);
  if (timeline.job?.state === 'suspended') return exempt('idle-job', 'it was suspended');
  const unknown = (why: string): Outcome => unobserved(`was not observed: ${why}`);
  const missed = waits.find((wait) => missedDeadline(timeline, wait));
  const watched = missed ?? waits.at(-1);
  if (watched === undefined) return unknown('the run ended before it had waited for it');
  if (isJob(timeline) && watched.failure !== undefined) return unknown(watched.failure);
  const unlistedUs = [account.fault.beginUs, watched.atUs].find((us) =>
    spanAt(run.gaps?.pods ?? [], us),
  );
  if (unlistedUs !== undefined) {
    const period = spanAt(run.gaps?.pods ?? [], unlistedUs);
    const isStall = period && stalledDuring(run, period.fromUs, period.toUs, stalledShare);
    const outcome = unknown(
      'the pods were not listed right before the fault or after the recovery',
    );
    return isStall ? { ...outcome, doubt: 'stall' } : outcome;
  }
  if (missed) return judgeMissedDeadline(timeline, missed, setting);
  if (isJob(timeline)) return judgeJob(timeline, setting);
  const unproven = withoutProof(timeline, watched, {
    fromUs: recoveredUs,
    toUs: account.fault.endUs,
  });
  if (unproven) return unproven;
  const refusal = judgeRefusal(run, timeline.name, account.fault.id);
  if (refusal) return refusal;
  const unconnected = judgeMissingConnections(run, account.fault, timeline);
  if (unconnected) return unconnected;
  const rescue = judgeRecoveryAfterRelease(timeline, setting);
  if (rescue) return unlessRedisWasLate(rescue, setting);
  const remark = isUnseen(run, timeline) ? `, but was ${unseenText(run)}` : '';
  return { verdict: 'pass', text: `${passText(timeline)}${remark}` };
}

/**
 * What keeps a workload that is no Job from passing; null when it was shown to work.
 * @param healthy from the recovery of Redis to the end of the timeline
 */
export function withoutProof(
  timeline: WorkloadTimeline,
  { working, atUs }: EventOf<'workloads-watched'>,
  healthy: Span,
): Outcome | null {
  const exit = timeline.exits.at(-1);
  const isLooping = crashedAgain(timeline, healthy.fromUs);
  if (isDown(timeline)) {
    if (!exit || !isLooping) return unobserved('was down when the run stopped watching it');
    const text = `kept crashing after Redis had recovered: ${exitText(exit)}, the last of ${timeline.exits.length} exits`;
    return { verdict: 'fail', text, how: 'crashing', dependsOnHost: stalledIn(healthy) };
  }
  // A report without `working` has no wait for this proof, so only a crash loop needs the proof.
  if ((working !== undefined || isLooping) && isUnproven(timeline, Math.max(atUs, healthy.toUs))) {
    return unobserved(
      `was restarted, and had not clearly outlived its longest crashed run (${formatMs(timeline.longestCrashedUs / 1000)}) when the run stopped watching it; ${exit?.exitCode === 0 ? 'if it ends on purpose, let it run for longer than the test' : 'raise --green-within'}`,
    );
  }
  if (working === undefined || working.includes(timeline.name)) return null;
  return unobserved(
    'was not shown to stay ready before the run stopped waiting; if its readiness probe takes minutes to give up, raise --green-within',
  );
}

export function unfinishedText(job: WorkloadTimeline['job']): string {
  return job?.deleted
    ? "was deleted, and no Event showed whether it had completed; keep it for longer, with ttlSecondsAfterFinished or its CronJob's history limits and concurrencyPolicy"
    : 'had not finished when the run ended, so it may still fail; raise --green-within or shorten the Job, and make it a Deployment if it never ends';
}

/** A test suite reports its failures only at its end, which may come after later faults. */
function judgeJob(timeline: WorkloadTimeline, { run, account }: Setting): Outcome {
  const toEnd = timelinesOf(run.events, { fromUs: account.fault.beginUs, toUs: Infinity });
  const job = toEnd.find(({ name }) => name === timeline.name)?.job ?? null;
  if (job?.state === 'complete') return { verdict: 'pass', text: passText(timeline) };
  if (job?.state !== 'failed') return unobserved(unfinishedText(job));
  return {
    verdict: 'inconclusive',
    text: 'ran through this fault, and failed later',
    doubt: 'ambiguous',
  };
}

function judgeFailedJob(
  timeline: WorkloadTimeline,
  job: NonNullable<WorkloadTimeline['job']>,
  setting: Setting,
): Outcome {
  const { account } = setting;
  const exit = timeline.exits.at(-1);
  const endUs = exit?.atUs ?? job.atUs;
  const after = formatMs((endUs - account.fault.beginUs) / 1000);
  const details = [job.reason, exit && exitText(exit)].filter(Boolean).join(': ');
  const text = `failed ${after} after the fault began${details && ` (${details})`}`;
  if (job.reason === 'DeadlineExceeded' && exit === undefined) {
    const advice = 'it may have run out of time without the fault too: raise activeDeadlineSeconds';
    return { verdict: 'inconclusive', text: `${text}; ${advice}`, how: 'job-failed' };
  }
  // The Job had no deadline to miss, and a stall that prolonged the outage shows in Redis's own result.
  return unlessRedisWasLate({ verdict: 'fail', text, how: 'job-failed' }, setting);
}

function judgeMissedDeadline(
  timeline: WorkloadTimeline,
  watched: EventOf<'workloads-watched'>,
  setting: Setting,
): Outcome {
  const { run, account, outage } = setting;
  // After a full disk, the first wait ends before the run restarts the server.
  const restart = ownRestart(run, account.fault);
  const earlyUs = restart && watched.atUs <= restart.fromUs ? restart.watchedFromUs : undefined;
  const recoveredUs = earlyUs ?? setting.recoveredUs;
  const period = { fromUs: recoveredUs, toUs: watched.deadlineUs };
  if (period.toUs <= period.fromUs) return exempt('redis-down', 'Redis recovered too late');
  const down = `was still down ${formatMs((period.toUs - recoveredUs) / 1000)} after Redis had recovered`;
  const dependsOnHost = hasErrorReply(setting.run, timeline, recoveredUs) ? [] : stalledIn(period);
  const failure = (how: WorkloadSymptom['how'], why: string): Outcome => ({
    verdict: 'fail',
    text: `${down}: ${why}`,
    how,
    dependsOnHost,
  });
  const exits = timeline.exits.filter(({ atUs }) => atUs <= watched.atUs);
  const exit = exits.at(-1);
  const pods = podsAt(setting.run, timeline, watched.deadlineUs).filter((pod) => !serves(pod));
  const unready = pods.find(({ containers }) =>
    containers.every(({ state, exitCode }) => state === 'running' || exitCode === 0),
  );
  if (exit === undefined || (unready && !isJob(timeline) && exit.atUs < recoveredUs)) {
    return failure('not-ready', `${(unready ?? pods[0])?.name ?? 'a pod'} was not ready`);
  }
  const how = `${exitText(exit)}${exits.length > 1 ? `, the last of ${exits.length} exits` : ''}`;
  if (exit.atUs >= recoveredUs) return failure('crashing', `${how}, when Redis was healthy again`);
  const isFinal =
    !isJob(timeline) && pods.length > 0 && pods.every(({ phase }) => phase === 'Failed');
  const why = isFinal ? 'its restartPolicy is Never' : 'the back-off of Kubernetes was not over';
  const waiting = failure(isFinal ? 'crashing' : 'back-off', `${how}, and ${why}`);
  if (outage !== undefined || isFinal) return unlessRedisWasLate(waiting, setting);
  // A back-off grows with the outage, which here lasts as long as the run holds the fault.
  return exempt('back-off', `it ${waiting.text}, but no budget limits this outage`);
}

/** No stall explains an error that Redis answered after it had recovered. */
function hasErrorReply(
  { events }: RunIndex,
  { exits }: WorkloadTimeline,
  recoveredUs: number,
): boolean {
  const exit = exits.findLast(({ startedUs }) => startedUs >= recoveredUs);
  return ofKind(events, 'workload-log').some(
    ({ pod, atUs, lines }) => pod === exit?.pod && atUs >= exit.atUs && lines.some(isErrorReply),
  );
}

function podsAt(
  { events }: RunIndex,
  { pods }: WorkloadTimeline,
  atUs: number,
): WorkloadTimeline['pods'] {
  const states = ofKind(events, 'pod');
  return pods.flatMap(
    ({ uid }) => states.findLast((one) => one.pod.uid === uid && one.atUs <= atUs)?.pod ?? [],
  );
}

/** A workload need not outlast an outage that is over its budget. */
function unlessRedisWasLate(failure: Outcome, { outage }: Setting): Outcome {
  if (outage === undefined || outage.verdict === 'pass') return failure;
  if (outage.verdict === 'fail') {
    return exempt('redis-down', `it ${failure.text}, but the write outage was over its budget`);
  }
  return {
    verdict: 'inconclusive',
    text: `${failure.text}, but whether the write outage fit its budget is not known`,
    doubt: outage.starved ? 'stall' : (outage.doubt ?? 'ambiguous'),
  };
}

function passText(timeline: WorkloadTimeline): string {
  const { exits, down } = timeline;
  const exited = exits.length === 0 ? '' : `exited ${quantity(exits.length, 'time')} and `;
  if (isJob(timeline)) return `${exited}completed`;
  if (timeline.servingBefore === 0) return `${exited}became ready`;
  if (timeline.recycles.length > 0) return `${exited}worked until it ended on purpose`;
  return exited || down.length > 0 ? `${exited}was ready again` : 'stayed ready';
}
