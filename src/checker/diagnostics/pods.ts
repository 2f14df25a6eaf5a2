import { exitLines } from '../../expectations/log-lines.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import type { PodEvent } from '../../model/event/kube.ts';
import type { RunEvent } from '../../model/event.ts';
import {
  type ContainerState,
  type PodState,
  runningInit,
  startingReasons,
  workloadOf,
} from '../../model/kube/pod.ts';
import type { BlockedStart, ContainerExit } from '../../model/verdict/diagnosis.ts';
import { isSilentIn, type WorldState } from '../../topology/state.ts';
import { lostPower } from '../lost-power.ts';
import { type IndexedFault, ofKind } from '../run-index.ts';

/** The start, or the span of one fault. */
interface Period {
  readonly fault: IndexedFault | null;
  /** The state at its end. */
  readonly world: WorldState;
  readonly events: readonly RunEvent[];
  readonly isExisting: boolean;
}

type PodOfPart = Pick<PodEvent, 'pod' | 'part'>;

/** Dependencies come before the parts that wait for them. The observer is not part of the set-up. */
const partOrder: readonly PodEvent['part'][] = ['sentinel', 'redis', 'other', 'app'];

/** The pods that were deleted in the period, each as it was before its deletion began. */
function gonePods({ world, events }: Period): readonly PodOfPart[] {
  const living = ofKind(events, 'pod').filter(({ pod }) => !pod.terminating);
  const last = new Map(living.map((one) => [one.pod.uid, one]));
  return [...last.values()].filter(({ pod }) => world.pods.get(pod.uid)?.pod.terminating ?? true);
}

function podsOf(
  { world, fault, isExisting }: Period,
  gone: readonly PodOfPart[] = [],
): readonly PodOfPart[] {
  const all = [...world.pods.values(), ...gone];
  const doneJobs = all.flatMap(({ pod }) => (pod.phase === 'Succeeded' ? workloadOf(pod) : []));
  const readyBefore = [...(fault?.before.pods.values() ?? [])].flatMap(({ pod }) =>
    pod.ready ? workloadOf(pod) : [],
  );
  const counts = ({ pod, part }: PodOfPart) => {
    if (pod.terminating || !partOrder.includes(part)) return false;
    if (pod.owner?.kind === 'Job' && doneJobs.includes(workloadOf(pod))) return false;
    // The user's namespace may hold broken pods that have nothing to do with Redis.
    return !isExisting || part !== 'other' || readyBefore.includes(workloadOf(pod));
  };
  return all
    .filter(counts)
    .sort(
      (a, b) =>
        partOrder.indexOf(a.part) - partOrder.indexOf(b.part) ||
        a.pod.name.localeCompare(b.pod.name, 'en', { numeric: true }),
    );
}

/** How the container ended last; null when it never did, or only because its work was done. */
function exitOf({ state, exitCode, reason, lastExit, ready }: ContainerState) {
  if (state !== 'terminated' || exitCode === null) return lastExit;
  const isDone = exitCode === 0 && (ready || lastExit === null);
  return isDone ? null : { exitCode, reason: reason ?? 'Error' };
}

const sigkillCode = 137;

/** Whether the container ended in this period for a reason that is not the run's own doing. */
function hasExited({ fault }: Period, { pod, part }: PodOfPart, now: ContainerState): boolean {
  const exit = exitOf(now);
  if (exit === null) return false;
  const before = fault?.before.pods.get(pod.uid)?.pod.containers.find((c) => c.name === now.name);
  const exits = now.restarts - (before?.restarts ?? 0) + (now.state === 'running' ? 0 : 1);
  // An app may well crash once before its servers are up.
  if (fault === null)
    return !now.ready || exits > (part === 'redis' || part === 'sentinel' ? 0 : 1);
  const isTarget = fault.targets.some(({ uid }) => uid === pod.uid);
  const isKilled =
    (before !== undefined && lostPower(fault, pod)) ||
    (isTarget && traitsOf(fault.name).ends === 'exit' && exit.exitCode === sigkillCode);
  return exits > (isKilled ? 1 : 0);
}

export function containerExits(period: Period): readonly ContainerExit[] {
  const gone = gonePods(period);
  const isGone = (pod: PodState) => gone.some((one) => one.pod === pod);
  const hasReadyHeir = (pod: PodState) =>
    podsOf(period).some((one) => one.pod.ready && workloadOf(one.pod) === workloadOf(pod));
  return podsOf(period, gone).flatMap(({ pod, part }) =>
    pod.containers.flatMap((container) => {
      const exit = exitOf(container);
      if (exit === null || !hasExited(period, { pod, part }, container)) return [];
      if (isGone(pod) && exit.exitCode === 0) return [];
      const { name, restarts, ready, message } = container;
      // A program that could not be run has no log, but a message from the runtime.
      const hasMessage = exit.reason === 'StartError' && message?.startsWith('back-off') === false;
      const ofRuntime = hasMessage ? [`StartError: ${message}`] : [];
      return {
        pod: pod.name,
        container: name,
        part,
        workload: workloadOf(pod),
        exitCode: exit.exitCode,
        reason: exit.reason,
        restarts,
        runsAgain: isGone(pod) ? hasReadyHeir(pod) : ready,
        lines: logOf(period, pod, name),
        warnings: withoutRepeats([...ofRuntime, ...warningsOf(period, pod, name)]),
      };
    }),
  );
}

export function blockedStarts(period: Period): readonly BlockedStart[] {
  const refusals = ofKind(period.events, 'kube-warning').filter(({ uid }) => uid === null);
  return [
    ...[...Map.groupBy(refusals, ({ object }) => object)].map(
      ([object, warnings]): BlockedStart => ({
        object,
        container: null,
        workload: object,
        state: 'no-pod',
        reasons: warnings.slice(-1).map(({ reason, message }) => `${reason}: ${message}`),
        lines: [],
      }),
    ),
    ...podsOf(period).flatMap((entry) => blockedIn(period, entry)),
  ].filter(
    ({ state, reasons, lines }) => state === 'initializing' || reasons.length + lines.length > 0,
  );
}

function blockedIn(period: Period, { pod, part }: PodOfPart): readonly BlockedStart[] {
  const names = { object: pod.name, workload: workloadOf(pod), part };
  if (pod.containers.some((container) => hasExited(period, { pod, part }, container))) return [];
  const ofContainers = pod.containers.flatMap((container): BlockedStart[] => {
    const { name, state, ready, reason, message } = container;
    const warnings = warningsOf(period, pod, name);
    if (state === 'waiting' && !startingReasons.includes(reason)) {
      const reasons = withoutRepeats([[reason, message].filter(Boolean).join(': '), ...warnings]);
      return [{ ...names, container: name, state: 'not-started', reasons, lines: [] }];
    }
    const lines = logOf(period, pod, name);
    if (container === runningInit(pod))
      return [{ ...names, container: name, state: 'initializing', reasons: warnings, lines }];
    const isSilent = isSilentIn(period.world, pod.uid, name);
    // Our own app is not ready whenever Redis is not.
    if (state !== 'running' || (ready && !isSilent) || part === 'app') return [];
    const how = ready ? 'no-answer' : 'not-ready';
    return [{ ...names, container: name, state: how, reasons: warnings, lines }];
  });
  if (ofContainers.length > 0 || (pod.phase !== 'Pending' && pod.reason === null)) {
    return ofContainers;
  }
  const reasons = withoutRepeats([pod.reason ?? [], warningsOf(period, pod, null)].flat());
  return [{ ...names, container: null, state: 'not-started', reasons, lines: [] }];
}

/** Earlier releases recorded only the last lines, and only during the start. */
function logOf({ events }: Period, pod: PodState, container: string): readonly string[] {
  const own = ofKind(events, 'log-excerpt').filter(
    (one) => one.uid === pod.uid && one.container === container,
  );
  const excerpt =
    own.findLast(({ about }) => about === 'exit') ??
    own.findLast(({ about }) => about === 'own-exit');
  if (excerpt) return excerpt.lines;
  const last = ofKind(events, 'pod-log').findLast(
    (one) => one.pod === pod.name && one.container === container,
  );
  return last ? exitLines(last.lines.join('\n')) : [];
}

/** The latest Warning of each reason about a container or its whole pod. */
function warningsOf({ events }: Period, pod: PodState, container: string | null): string[] {
  const hasStarted = pod.containers.some(({ state, restarts }) => state !== 'waiting' || restarts);
  const own = ofKind(events, 'kube-warning').filter(
    (one) =>
      one.uid === pod.uid &&
      (one.container === null || one.container === container) &&
      !(pod.nodeName !== null && one.reason === 'FailedScheduling') &&
      !(hasStarted && beforeStartReasons.includes(one.reason)),
  );
  const latest = new Map(own.map(({ reason, message }) => [reason, `${reason}: ${message}`]));
  return [...latest.values()];
}

/** These are over once a container of the pod has run. */
const beforeStartReasons = ['FailedMount', 'FailedAttachVolume', 'FailedCreatePodSandBox'];

/** A status and an Event often give one message under two reasons. */
function withoutRepeats(texts: readonly string[]): readonly string[] {
  const messageOf = (text: string) => text.slice(text.indexOf(':') + 1).replace(' Error:', '');
  return texts.filter(
    (text, index) => texts.findIndex((other) => messageOf(other) === messageOf(text)) === index,
  );
}

/** Whether a container did not recover. Without a readiness probe it is ready between two crashes. */
export function isLastingExit({ runsAgain, restarts }: ContainerExit): boolean {
  return !runsAgain || restarts >= 2;
}
