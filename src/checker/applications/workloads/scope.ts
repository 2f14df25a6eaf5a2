/** Which workloads `app-survives` judges in a fault, and why not the others. */

import { connectedWorkloads, wasEverConnected } from '../../../expectations/workloads/connected.ts';
import { findFault } from '../../../fault/catalogue.ts';
import { type DeclaredWorkload, workloadNameOf } from '../../../model/application/workload.ts';
import type { RunEvent } from '../../../model/event.ts';
import { domainOf } from '../../../model/kube/placement.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { podUidOf } from '../../../topology/state.ts';
import { type EventOf, ofKind } from '../../run-index.ts';
import { type Exempt, exempt } from './outcome.ts';
import { isJob, serves, timelinesOf, type WorkloadTimeline } from './timeline.ts';

export interface ScopedWorkload {
  readonly timeline: WorkloadTimeline;
  readonly declared: DeclaredWorkload | undefined;
  /** Why the workload is not judged in this fault; null when it is. */
  readonly exemption: Exempt | null;
  /** The fault itself takes or replaces its pods, or some of them. */
  readonly isDisplaced: boolean;
  /** The workload was serving, and not exiting, when the fault began. */
  readonly wasWorking: boolean;
}

interface Scope {
  readonly faultId: string;
  readonly untilUs: number;
  readonly isExisting: boolean;
}

/**
 * The user's workloads in a fault and those that overlap it, without the parts of the set-up. Empty
 * when they were not watched.
 */
export function workloadsInFault(
  events: readonly RunEvent[],
  { faultId, untilUs, isExisting }: Scope,
): readonly ScopedWorkload[] {
  const recorded = ofKind(events, 'workloads').find((one) => one.faultId === faultId);
  const injections = ofKind(events, 'fault').filter(({ stage }) => stage === 'inject');
  const fromUs = injections.find((one) => one.faultId === faultId)?.atUs;
  if (recorded === undefined || fromUs === undefined) return [];
  const faults = injections.filter(({ atUs }) => atUs >= fromUs && atUs < untilUs);
  const connected = connectedWorkloads(events, faultId);
  const lostNode = lostNodes(events, faults);
  const targets = new Set(faults.flatMap((fault) => fault.targets.map(({ uid }) => podUidOf(uid))));
  const isUpgrade = faults.some(({ name }) => findFault(name).rollsTo === 'to-setup');
  const deployed = new Set(
    recorded.workloads.filter((one) => isUpgrade && one.deployedByUpgrade).map(({ name }) => name),
  );
  // Helm creates pods before the fault begins, and those are no baseline.
  const early =
    deployed.size > 0 ? timelinesOf(events, { fromUs: recorded.atUs, toUs: untilUs }) : [];
  const span = { fromUs, toUs: untilUs };
  const whole = timelinesOf(events, span);
  const spared = sparedPods(whole, lostNode);
  const own = spared.size > 0 ? timelinesOf(onlyWith(spared, events), span) : whole;
  const timelines = [
    ...own.filter(({ name }) => !deployed.has(name)),
    ...early.filter(({ name }) => deployed.has(name)),
  ];
  const scheduled = lastScheduled(timelines);

  const displacementOf = (
    timeline: WorkloadTimeline,
    declared: DeclaredWorkload | undefined,
  ): Exempt | null => {
    if (isUpgrade && declared?.upgraded && !declared.deployedByUpgrade)
      return exempt('upgraded', 'the upgrade replaces or removes it');
    if (timeline.podsBefore.some(({ uid }) => targets.has(uid)))
      return exempt('displaced', 'the fault aimed at it');
    return timeline.podsBefore.some(lostNode)
      ? exempt('displaced', 'the fault hit its node')
      : null;
  };
  const exemptionOf = (
    timeline: WorkloadTimeline,
    declared: DeclaredWorkload | undefined,
  ): Exempt | null => {
    if (isExisting) return exempt('existing', 'for information only with --existing');
    if (declared === undefined) return exempt('undeclared', 'it is not in the manifests');
    const isDeployed = deployed.has(timeline.name);
    const isConnected = isDeployed
      ? wasEverConnected(events, timeline.name)
      : connected.has(timeline.name);
    if (declared.names === null && !isConnected) {
      return exempt(
        'unrelated',
        'it was not seen connected to this Redis, and its settings show no address of it',
      );
    }
    const displacement = displacementOf(timeline, declared);
    if (displacement !== null) return displacement;
    if (isDeployed && timeline.podsBefore.length === 0 && timeline.jobBefore === null) return null;
    if (scheduled.includes(timeline)) {
      return wasFailing(events, timeline, injections[0]?.atUs ?? fromUs)
        ? exempt('idle-job', 'its CronJob was already failing before the first fault')
        : null;
    }
    return troubleBefore(events, timeline, fromUs);
  };

  return timelines.flatMap((timeline) => {
    const cronJob = timeline.job?.cronJob;
    const name = cronJob === undefined ? timeline.name : `CronJob/${cronJob}`;
    const declared = recorded.workloads.find((one) => one.name === name);
    const isListed = isExisting ? connected.has(timeline.name) : !declared?.supportsRedis;
    // A CronJob makes many Jobs that no fault concerns.
    const isConcerned = timeline.servingBefore > 0 || scheduled.includes(timeline);
    if (!isListed || (cronJob !== undefined && !isConcerned)) return [];
    if (declared === undefined && !isExisting && !connected.has(timeline.name)) return [];
    const isDisplaced = displacementOf(timeline, declared) !== null || spared.has(timeline.name);
    const wasWorking = troubleBefore(events, timeline, fromUs) === null;
    const exemption = exemptionOf(timeline, declared);
    return { timeline, declared, exemption, isDisplaced, wasWorking };
  });
}

function troubleBefore(
  events: readonly RunEvent[],
  timeline: WorkloadTimeline,
  faultUs: number,
): Exempt | null {
  const { servingBefore, exitBefore } = timeline;
  const type = isJob(timeline) ? 'idle-job' : 'down-before';
  if (servingBefore === 0) {
    return exempt(type, `it was not ${isJob(timeline) ? 'running' : 'ready'} at the fault`);
  }
  const hasCrashed =
    exitBefore !== null && exitBefore.atUs >= calmSinceUs(events, timeline, faultUs);
  return hasCrashed ? exempt(type, 'it was already exiting before the fault') : null;
}

/** The uids of pods, by workload. */
type PodsByWorkload = ReadonlyMap<string, readonly string[]>;

/**
 * The remaining pods of each workload that loses only some with a node. These pods must survive.
 */
function sparedPods(
  timelines: readonly WorkloadTimeline[],
  lostNode: (pod: PodState) => boolean,
): PodsByWorkload {
  return new Map(
    timelines.flatMap((timeline) => {
      const spared = timeline.podsBefore.filter((pod) => !lostNode(pod));
      // A Job's result depends on all its pods.
      const isSplit = !isJob(timeline) && timeline.podsBefore.some(lostNode) && spared.some(serves);
      return isSplit ? [[timeline.name, spared.map(({ uid }) => uid)] as const] : [];
    }),
  );
}

/** The events without the other pods of those workloads. */
function onlyWith(pods: PodsByWorkload, events: readonly RunEvent[]): readonly RunEvent[] {
  return events.filter(
    (event) =>
      (event.kind !== 'pod' && event.kind !== 'client-pod') ||
      (pods.get(workloadNameOf(event.pod))?.includes(event.pod.uid) ?? true),
  );
}

/** Of each CronJob's Jobs that began after the fault, the last to complete, fail, retry and vanish. */
function lastScheduled(timelines: readonly WorkloadTimeline[]): readonly WorkloadTimeline[] {
  const shown = timelines.filter(
    ({ job, jobBefore, servingBefore, exits }) =>
      job?.cronJob !== undefined &&
      jobBefore === null &&
      servingBefore === 0 &&
      (job.state === 'complete' || job.state === 'failed' || job.deleted || exits.length > 0),
  );
  const keyOf = ({ job }: WorkloadTimeline): string =>
    `${job?.cronJob} ${job?.state === 'running' && job.deleted ? 'vanished' : job?.state}`;
  return [...new Map(shown.map((one) => [keyOf(one), one])).values()];
}

/** Whether the last Job of the same CronJob that ran under the undisturbed load did not succeed. */
function wasFailing(events: readonly RunEvent[], { job }: WorkloadTimeline, toUs: number): boolean {
  const fromUs = ofKind(events, 'phase').find(({ name }) => name === 'load-before')?.atUs ?? 0;
  const last = timelinesOf(events, { fromUs, toUs }).findLast(
    (one) => one.job?.cronJob === job?.cronJob,
  );
  return last !== undefined && last.exits.length > 0 && last.job?.state !== 'complete';
}

/**
 * The judged workloads, which must work at the end of the run. Each timeline reaches from the first fault that
 * judged the workload to the last event, so what one fault broke is not the next one's baseline.
 */
export function workloadsInRun(
  events: readonly RunEvent[],
  isExisting: boolean,
): readonly ScopedWorkload[] {
  const found = new Map<string, ScopedWorkload>();
  const recorded = ofKind(events, 'workloads');
  for (const [at, { faultId }] of recorded.entries()) {
    const untilUs = recorded[at + 1]?.atUs ?? Infinity;
    const toEnd = workloadsInFault(events, { faultId, untilUs: Infinity, isExisting });
    for (const workload of workloadsInFault(events, { faultId, untilUs, isExisting })) {
      const { name } = workload.timeline;
      if (workload.isDisplaced) found.delete(name);
      if (workload.exemption !== null || found.has(name)) continue;
      const { timeline } = toEnd.find((one) => one.timeline.name === name) ?? workload;
      found.set(name, { ...workload, timeline });
    }
  }
  return [...found.values()];
}

/** Since when Redis has served undisturbed, so that an exit is the workload's own trouble. */
function calmSinceUs(
  events: readonly RunEvent[],
  timeline: WorkloadTimeline,
  faultUs: number,
): number {
  const earlier = ofKind(events, 'workloads-watched').filter(({ atUs }) => atUs < faultUs);
  const last = earlier.at(-1);
  const watched = last?.working?.includes(timeline.name)
    ? last
    : earlier.find(({ faultId }) => faultId === last?.faultId);
  const load = ofKind(events, 'phase').find(({ name }) => name === 'load-before');
  return (watched ?? load)?.atUs ?? 0;
}

/** Whether a pod is on a node that one of these faults takes. A drain evicts only Redis's pods. */
function lostNodes(
  events: readonly RunEvent[],
  faults: readonly EventOf<'fault'>[],
): (pod: PodState) => boolean {
  const placement = ofKind(events, 'placement').at(-1) ?? null;
  const tests = faults.flatMap(({ name, targets }) => {
    const { takesNode, takesZone, evictsPods } = findFault(name);
    if (evictsPods || !(takesNode || takesZone)) return [];
    const placeOf = ({ nodeName }: PodState): string | null =>
      takesZone ? domainOf(placement, 'zone', nodeName) : nodeName;
    const lost = ofKind(events, 'pod')
      .filter(({ pod }) => targets.some(({ uid }) => podUidOf(uid) === pod.uid))
      .flatMap(({ pod }) => placeOf(pod) ?? []);
    return (pod: PodState): boolean => lost.includes(placeOf(pod) ?? '');
  });
  return (pod) => tests.some((test) => test(pod));
}
