/** An exemption excuses a client of Redis in a fault, but not from working at the end of the run. */

import { wasEverConnected } from '../../../expectations/workloads/connected.ts';
import {
  isRedisError,
  mayExplainFailure,
  refusalIn,
} from '../../../expectations/workloads/redis-error.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import type { RunEvent } from '../../../model/event.ts';
import type { FinalState } from '../../../model/verdict/subject.ts';
import { isClaimed } from '../../expectations.ts';
import { type EventOf, ofKind, type RunIndex } from '../../run-index.ts';
import { standInDoubt } from '../stand-in-refusal.ts';
import { stalledIn } from './outcome.ts';
import { howToLeaveOut, refusalsOf } from './refusals.ts';
import { type ScopedWorkload, workloadsInFault } from './scope.ts';
import { symptomOf } from './survives.ts';
import {
  crashedAgain,
  exitText,
  isDown,
  isJob,
  isUnproven,
  serves,
  timelinesOf,
  type WorkloadTimeline,
} from './timeline.ts';

export interface ExemptClient extends ScopedWorkload {
  /** The fault that displaced the client's working pods; null if none did. */
  readonly displacedBy: string | null;
}

/**
 * The deployed clients of which the last fault left out some or all pods. Jobs and what an upgrade
 * removes need not run at the end.
 */
export function exemptClients(
  events: readonly RunEvent[],
  isExisting: boolean,
): readonly ExemptClient[] {
  if (isExisting) return [];
  const injections = ofKind(events, 'fault').filter(({ stage }) => stage === 'inject');
  const recorded = ofKind(events, 'workloads');
  const found = new Map<string, ExemptClient>();
  for (const [at, { faultId }] of recorded.entries()) {
    const untilUs = recorded[at + 1]?.atUs ?? Infinity;
    const faultUs = injections.find((one) => one.faultId === faultId)?.atUs ?? 0;
    for (const workload of workloadsInFault(events, { faultId, untilUs, isExisting })) {
      const { timeline, declared, exemption, isDisplaced } = workload;
      const { name, exitBefore } = timeline;
      if (isJob(timeline) || !declared) continue;
      if (declared.names === null && !showsUseOfRedis(events, name)) continue;
      const earlier = found.get(name);
      // A pod that an earlier fault took, and that never returned, is no baseline for this one.
      const isShort = earlier && timeline.servingBefore < earlier.timeline.servingBefore;
      if (exemption?.type === 'upgraded' || !(exemption || isDisplaced || isShort)) {
        found.delete(name);
      } else if (!earlier) {
        // An already failing workload's timeline starts at its last exit, which it must outlive.
        const fromUs = workload.wasWorking ? faultUs : (exitBefore?.atUs ?? faultUs);
        const toEnd = timelinesOf(events, { fromUs, toUs: Infinity });
        const whole = toEnd.find((one) => one.name === name) ?? timeline;
        const displacedBy = isDisplaced && workload.wasWorking ? faultId : null;
        const own = displacedBy === null ? whole : withoutTimeAway(whole, injections);
        found.set(name, { ...workload, timeline: own, displacedBy });
      }
    }
  }
  return [...found.values()];
}

/** Whether connections or logs show that a workload uses Redis, whatever its manifest says. */
export function showsUseOfRedis(events: readonly RunEvent[], name: string): boolean {
  if (wasEverConnected(events, name) || refusalsOf(events, name).length > 0) return true;
  const failed = ofKind(events, 'workload-log').filter(({ lines }) => lines.some(isRedisError));
  return ofKind(events, 'pod').some(
    ({ pod }) => workloadNameOf(pod) === name && failed.some((log) => log.pod === pod.name),
  );
}

/** A run that ended with its node did not crash, so the next one has only its boot to outlive. */
function withoutTimeAway(
  timeline: WorkloadTimeline,
  injections: readonly EventOf<'fault'>[],
): WorkloadTimeline {
  const bootUs = Number.isFinite(timeline.bootUs) ? timeline.bootUs : 0;
  const lengthsUs = timeline.exits.map(({ startedUs, atUs }) =>
    injections.some((one) => startedUs < one.atUs && one.atUs <= atUs) ? bootUs : atUs - startedUs,
  );
  return { ...timeline, longestCrashedUs: Math.max(0, ...lengthsUs) };
}

/**
 * An exempt client fails only if a refusal or the fault is shown to be the cause. Null if the
 * client may still have been starting when an old version, which did not wait, ended the run.
 */
export function exemptState(
  run: RunIndex,
  client: ExemptClient,
  wait: EventOf<'workloads-watched'>,
  recoveredUs: number,
): Omit<FinalState, 'subject'> | null {
  const { timeline, displacedBy } = client;
  const wasAwaited = ofKind(run.events, 'workloads').some(({ awaitsExempt }) => awaitsExempt);
  if (wasAwaited && displacedBy !== null && timeline.pods.length === 0) {
    return {
      state: 'unknown',
      text: `had no pod left after fault ${displacedBy}; ${howToLeaveOut}`,
    };
  }
  const isLooping = crashedAgain(timeline, recoveredUs);
  const isUp = !isDown(timeline) && !isUnproven(timeline, Math.max(run.endUs, wait.atUs));
  if (isUp && (!wasAwaited || (wait.final && wait.working?.includes(timeline.name)))) {
    return { state: 'works', text: 'was ready at the end of the run' };
  }
  if (!wasAwaited && !isLooping && (displacedBy !== null || !isDown(timeline))) return null;

  const exit = timeline.exits.at(-1);
  const logs = ofKind(run.events, 'workload-log');
  const pod = timeline.pods.find((one) => !serves(one));
  const log = logs.findLast((one) => one.pod === (pod?.name ?? exit?.pod));
  const evidence = log?.lines.map((line) => `${log.pod}: ${line}`) ?? [];
  const reason = pod?.reason ?? pod?.containers.find(({ ready }) => !ready)?.reason;
  const details = [
    ...(pod ? [`${pod.name} was not ready${reason ? ` (${reason})` : ''}`] : []),
    ...(exit ? [exitText(exit)] : []),
  ];
  const how = isDown(timeline) ? 'was down' : 'was not shown to stay up';
  const text = `${how} at the end of the run${details.length > 0 ? `: ${details.join(', and ')}` : ''}`;

  const isCrashing = !isUp && isLooping && !logs.some(({ orderlyRun }) => orderlyRun === exit?.run);
  const retry = timeline.exits.find(({ startedUs }) => startedUs >= recoveredUs);
  const error =
    retry && log && log.atUs >= retry.atUs ? log.lines.map(refusalIn).findLast(Boolean) : undefined;
  const standIn = error && standInDoubt(run, error);
  if (standIn) return { state: 'unknown', text: `${text}; ${standIn}`, evidence };
  // A claim would excuse the failure, although this trouble is older than the fault.
  const areClaimed = run.faults.every((one) => isClaimed(one, run.plan.faults.claims));
  if (isCrashing && (displacedBy !== null || (error && areClaimed))) {
    return {
      state: 'fails',
      text: `${text}${error ? ` after Redis had answered ${error}` : `; it worked until fault ${displacedBy}`}`,
      evidence,
      symptoms: symptomOf({
        ...client,
        ...(error ? { how: 'refused', error } : { how: 'crashing' }),
      }),
      dependsOnHost: error ? [] : stalledIn({ fromUs: recoveredUs, toUs: run.endUs }),
      ...(displacedBy !== null && { faultId: displacedBy }),
    };
  }
  const said = log?.lines.findLast(mayExplainFailure) ?? log?.lines.at(-1);
  const advice = `if it needs more time, raise --green-within; ${howToLeaveOut}`;
  return { state: 'unknown', text: `${text}${said ? ` (${said})` : ''}; ${advice}`, evidence };
}
