import type { PodFeature } from '../../model/event/places.ts';
import { type ContainerState, type PodState, workloadOf } from '../../model/kube/pod.ts';
import { quantity } from '../../model/text/quantity.ts';
import { ofKind, type RunIndex } from '../run-index.ts';

/** Two restarts are a crash loop; a single crash at the start is not. */
const loopRestarts = 2;
/** Reasons of the kubelet that mean a wrong configuration or a crash. */
const setupReasons: ReadonlySet<string> = new Set([
  'CrashLoopBackOff',
  'CreateContainerConfigError',
  'CreateContainerError',
  'RunContainerError',
]);

/**
 * The container that makes a pod's failure to be ready the set-up's fault; null when there is none.
 */
export function crashed(pod: PodState): ContainerState | null {
  if (pod.ready) return null;
  const found = pod.containers.find(({ restarts, ready, reason }) => {
    const looping = restarts >= loopRestarts && !ready;
    return looping || setupReasons.has(reason ?? '');
  });
  return found ?? null;
}

/** The crashed container with its reason, for the report. */
export function crashText(pod: PodState): string | null {
  const container = crashed(pod);
  return container && `${pod.name}: ${container.name} ${exitText(container)}`;
}

/**
 * The exit codes after a stop by the kubelet: redis-server ends with 0 after SIGTERM, a shell with
 * 128 + the signal.
 */
const stopCodes: readonly number[] = [0, 137, 143];

/** Whether a container was ended from outside, and not by itself or by its memory limit. */
export function wasStopped(exit: ContainerState['lastExit']): boolean {
  return exit !== null && exit.reason !== 'OOMKilled' && stopCodes.includes(exit.exitCode);
}

/**
 * Whether all crashes of these pods were stops from outside, as by a liveness probe that got no
 * answer in time. An exit code of its own, a memory limit or a wrong configuration is a real crash.
 */
export function onlyStopped(pods: readonly PodState[]): boolean {
  const ended = pods
    .filter((pod) => crashed(pod) !== null)
    .flatMap(({ containers }) =>
      containers.filter(({ ready, restarts }) => !ready && restarts > 0),
    );
  return ended.length > 0 && ended.every(({ lastExit }) => wasStopped(lastExit));
}

/** Whether a pod may have a probe or hook. It has none only if its manifest is on record. */
export function mayHave(
  { events }: Pick<RunIndex, 'events'>,
  pod: PodState,
  feature: PodFeature,
): boolean {
  const manifests = ofKind(events, 'places')
    .flatMap(({ declared }) => declared?.workloads ?? [])
    .filter(({ name }) => name === workloadOf(pod));
  return manifests.length === 0 || manifests.some(({ has }) => has.includes(feature));
}

/** Whether all crashes of these pods may be the work of a probe that timed out. */
export function onlyProbeKills(run: Pick<RunIndex, 'events'>, pods: readonly PodState[]): boolean {
  const mayBeKilled = (pod: PodState) =>
    mayHave(run, pod, 'livenessProbe') || mayHave(run, pod, 'startupProbe');
  return onlyStopped(pods) && pods.every((pod) => crashed(pod) === null || mayBeKilled(pod));
}

/** A server opens all its ports before its first answer. This covers the kubelet's delay, µs. */
const answeredUs = 10_000_000;

/**
 * Whether a liveness probe killed a pod's server for a closed port, after that server had long
 * answered on its own. No stall closes a port.
 */
export function isKilledForClosedPort(
  { events }: Pick<RunIndex, 'events'>,
  pod: PodState,
): boolean {
  const kills = ofKind(events, 'liveness-restarts').findLast(
    ({ uid, refused }) => uid === pod.uid && refused,
  );
  if (!kills?.refused) return false;
  const { port, lingerMs } = kills.refused;
  const views = ofKind(events, 'view').filter(({ view }) => view.pod === pod.name);
  if (views.some(({ view }) => view.address.endsWith(`:${port}`))) return false;
  const own = views.filter(({ view, atUs }) => view.uid === pod.uid && atUs <= kills.atUs);
  const polls = ofKind(events, 'looks').flatMap(({ atUs, looks }) =>
    looks.flatMap(({ uid, turn, agoUs }) => (uid === pod.uid ? { turn, atUs: atUs - agoUs } : [])),
  );
  const instances = Map.groupBy(
    own.filter(({ view }) => view.server),
    ({ view }) => view.server?.runId,
  );
  return [...instances.values()].some((answers) => {
    const [first, last] = [answers[0], answers.at(-1)];
    const lastUs = polls.findLast(({ turn }) => answers.some((one) => one.turn === turn))?.atUs;
    if (!first || !last || lastUs === undefined) return false;
    const hasEnded = own
      .slice(own.indexOf(last) + 1)
      .some(({ view }) => view.server || view.error === 'ECONNREFUSED');
    return hasEnded && lastUs - first.atUs >= answeredUs + lingerMs * 1000;
  });
}

function exitText(container: ContainerState): string {
  const { lastExit, message, reason, restarts } = container;
  const exit = lastExit ? `; last exit: ${lastExit.reason}, code ${lastExit.exitCode}` : '';
  return `${reason ?? container.state}, ${quantity(restarts, 'restart')}${exit}${message ? `: ${message}` : ''}`;
}
