import { momentText } from '../../model/duration.ts';
import type { OperatorRollout, WorkloadRolloutEvent } from '../../model/event/fault.ts';
import { type EventOf, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { inconclusive, type Judgement } from './judgement.ts';
import { crashText, onlyStopped } from './pod-trouble.ts';
import type { ViolationSpan } from './violation-spans.ts';

/** How the wait for this fault's rollout ended; undefined for other faults and in old reports. */
export function rolloutProgress(
  { events }: Pick<RunIndex, 'events'>,
  { id }: Pick<IndexedFault, 'id'>,
): EventOf<'rollout-progress'> | undefined {
  return ofKind(events, 'rollout-progress').findLast(({ faultId }) => faultId === id);
}

/**
 * A controller may pause between two pods for longer than the run waits. If the set-up was healthy
 * then, the restarts that follow belong to the rollout, so they prove no relapse.
 */
export function withResumedRollout(
  run: Pick<RunIndex, 'events'>,
  fault: IndexedFault,
  spans: readonly ViolationSpan[],
  judgement: Judgement,
): Judgement {
  const progress = rolloutProgress(run, fault);
  if (!progress?.stalled || judgement.verdict !== 'fail' || judgement.contradiction) {
    return judgement;
  }
  const then = spans.findLast(({ fromUs }) => fromUs <= progress.atUs);
  if (then?.violations.length !== 0) return judgement;
  const left = fault.targets.map(({ uid }) => uid).filter((uid) => !fault.confirmed.has(uid));
  const resumed = ofKind(run.events, 'pod').find(
    ({ atUs, pod }) =>
      atUs > progress.atUs && atUs <= fault.endUs && pod.terminating && left.includes(pod.uid),
  );
  return resumed
    ? inconclusive(
        `the rollout went on with ${resumed.pod.name} at ${momentText(resumed.atUs)}, after the run had stopped waiting for it; give it a longer --green-within`,
      )
    : judgement;
}

/** What an operator did about this fault; undefined unless that is an upgrade of its set-up. */
export function operatorRollout(
  { events }: Pick<RunIndex, 'events'>,
  { id }: Pick<IndexedFault, 'id'>,
): OperatorRollout | undefined {
  return ofKind(events, 'rollout').find(({ faultId }) => faultId === id)?.operator;
}

export type RolloutOutcome = 'working' | 'broken' | 'undecided' | 'untested';

export function judgeWorkload(
  before: Pick<WorkloadRolloutEvent, 'ready'>,
  after: Pick<WorkloadRolloutEvent, 'ready' | 'pods' | 'serversUnready'> | undefined,
  failed = 'did not roll out',
): readonly [RolloutOutcome, string] {
  if (!before.ready) return ['untested', 'was not ready before the upgrade, so it is not judged'];
  if (after === undefined) return ['undecided', 'was not observed after the upgrade'];
  if (after.ready) return ['working', 'rolled out'];
  const { pods, serversUnready } = after;
  if (serversUnready) return ['undecided', `${failed}, but not every server is ready`];
  const crash = pods.map(crashText).find((text) => text !== null);
  // A liveness probe also stops a container that a busy machine made slow.
  if (crash) return [onlyStopped(pods) ? 'undecided' : 'broken', `${failed}: ${crash}`];
  const unready = pods.find(({ ready }) => !ready);
  if (unready?.phase === 'Running') {
    return ['broken', `${failed}: ${unready.name} runs, but does not become ready`];
  }
  const why = unready
    ? `${unready.name} is ${unready.phase}${unready.reason ? ` (${unready.reason})` : ''}`
    : 'not all of its new pods were created';
  return ['undecided', `${failed}: ${why}`];
}
