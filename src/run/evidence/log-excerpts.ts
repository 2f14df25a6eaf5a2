import {
  addedLines,
  exitLines,
  identityLines,
  loadLines,
  repeatedErrors,
  syncLines,
} from '../../expectations/log-lines.ts';
import { cachedByObject } from '../../model/collections.ts';
import type { DiagnosticEvent } from '../../model/event/diagnostics.ts';
import type { RunEvent } from '../../model/event.ts';
import {
  type ContainerState,
  type PodState,
  runningInit,
  workloadOf,
} from '../../model/kube/pod.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import { workloadsOf } from '../../source/parts/wanted-pods.ts';
import { isSilentIn, type WorldState } from '../../topology/state.ts';
import type { RunContext } from '../context.ts';
import { type KubeEvent, listEvents } from '../setup/start/kube-events.ts';
import { endedInstanceLog } from '../watch/exit-logs.ts';
import { serverOf } from '../watch/world.ts';

/** The log of one instance of a container, not yet redacted, or why it could not be read. */
export type ContainerLog = {
  readonly pod: PodState;
  readonly container: string;
  readonly previous: boolean;
} & ({ readonly text: string } | { readonly error: unknown });

export interface ExcerptContext extends Pick<RunContext, 'redact'> {
  readonly provider: Pick<RunContext['provider'], 'list'>;
  readonly recorder: Pick<RunContext['recorder'], 'world'>;
  readonly setup: Pick<RunContext['setup'], 'objects' | 'selector' | 'redisPorts'>;
}

/** Whether a container has exited or does not serve. An init container that is done is ready. */
function isTroubled(world: WorldState, pod: PodState, container: ContainerState): boolean {
  if (pod.terminating || pod.phase === 'Succeeded') return false;
  const isSilent = isSilentIn(world, pod.uid, container.name);
  return !container.ready || container.restarts > 0 || isSilent || container === runningInit(pod);
}

export function troubledPods(world: WorldState): readonly PodState[] {
  return [...world.pods.values()]
    .map(({ pod }) => pod)
    .filter(
      (pod) =>
        (pod.phase === 'Pending' && !pod.terminating) ||
        pod.containers.some((container) => isTroubled(world, pod, container)),
    );
}

/** Of each container in trouble, the decisive lines of the instance that ended last. */
export function exitExcerpts(
  { recorder: { world }, redact }: ExcerptContext,
  logs: readonly ContainerLog[],
): readonly DiagnosticEvent[] {
  const pods = new Map(logs.map(({ pod }) => [pod.uid, pod]));
  return [...pods.values()].flatMap((pod) =>
    pod.containers.flatMap((container) => {
      if (!world.pods.has(pod.uid) || !isTroubled(world, pod, container)) return [];
      const logOf = (previous: boolean) =>
        containerLogText(logs, pod.uid, container.name, previous);
      const text = endedInstanceLog(container, logOf(false), logOf(true));
      if (text === undefined) return [];
      return excerpt('exit', pod, container.name, exitLines(text, redact));
    }),
  );
}

/** What the data servers have logged about failed syncs since the logs `before` were read. */
export function syncExcerpts(
  { recorder: { world }, setup, redact }: ExcerptContext,
  logs: readonly ContainerLog[],
  before: readonly ContainerLog[],
): readonly DiagnosticEvent[] {
  return [...world.pods.values()].flatMap(({ pod, part }) => {
    const container = part === 'redis' ? serverOf(pod, setup.redisPorts)?.container : undefined;
    const text = container && containerLogText(logs, pod.uid, container, false);
    if (!container || !text) return [];
    const earlier = containerLogText(before, pod.uid, container, false) ?? '';
    const since = text.startsWith(earlier) ? text.slice(earlier.length) : text;
    const lines = syncLines(since, redact);
    return lines.length === 0 ? [] : excerpt('sync', pod, container, lines);
  });
}

/** What a server says once and then runs on, unless `events` have it already. */
export function runningExcerpts(
  { redact }: Pick<ExcerptContext, 'redact'>,
  logs: readonly ContainerLog[],
  events: readonly RunEvent[],
): readonly DiagnosticEvent[] {
  const earlier = events.filter((event) => event.kind === 'log-excerpt');
  return logs.flatMap((log) => {
    if (log.previous || !('text' in log)) return [];
    const found = [
      ['load', loadLines(log.text, redact)],
      ['identity', identityLines(log.text, redact)],
    ] as const;
    return found.flatMap(([about, lines]) => {
      const isOld = earlier.some(
        (one) => one.uid === log.pod.uid && one.about === about && `${one.lines}` === `${lines}`,
      );
      return lines.length === 0 || isOld ? [] : excerpt(about, log.pod, log.container, lines);
    });
  });
}

/** Logs are also read under load, so only this much of each one's end is searched. */
const maxSearchedChars = 100_000;

/** The end of each manager's log when a run last read it. */
const lastRead = cachedByObject((_: ExcerptContext['recorder']) => new Map<string, string>());

/** What the managers have logged since the last call. An operator may run outside the watched pods. */
export function managerExcerpts(
  { recorder, redact }: Pick<ExcerptContext, 'recorder' | 'redact'>,
  logs: readonly ContainerLog[],
  events: readonly RunEvent[],
): readonly DiagnosticEvent[] {
  const managers = events.findLast((one) => one.kind === 'places')?.declared?.managers ?? [];
  const watched = new Set(events.flatMap((one) => (one.kind === 'pod' ? one.pod.uid : [])));
  const hasFault = events.some(({ kind }) => kind === 'fault');
  return logs.flatMap((log) => {
    if (log.previous || !('text' in log)) return [];
    const { pod, container, text } = log;
    // A CronJob's name is that of its Jobs without their number.
    const names = [workloadOf(pod), workloadOf(pod).replace(/-\d{8,}$/, '')];
    const isWatched = watched.has(pod.uid) || recorder.world.pods.has(pod.uid);
    if (isWatched && !names.some((name) => managers.includes(name))) return [];
    const key = `${pod.uid}/${container}`;
    const earlier = lastRead(recorder).get(key) ?? '';
    const end = text.slice(text.lastIndexOf('\n', text.length - maxSearchedChars) + 1);
    lastRead(recorder).set(key, end);
    const lines = hasFault ? addedLines(end, earlier, redact) : [];
    return lines.length === 0 ? [] : excerpt('manager', pod, container, lines);
  });
}

/** The errors that each container has repeated since those in `events`. */
export function repeatedErrorEvents(
  { redact }: Pick<ExcerptContext, 'redact'>,
  logs: readonly ContainerLog[],
  events: readonly RunEvent[],
): readonly DiagnosticEvent[] {
  const earlier = events.filter((event) => event.kind === 'repeated-errors');
  return logs.flatMap((log): DiagnosticEvent[] => {
    if (log.previous || !('text' in log)) return [];
    const {
      pod: { name: pod, uid, containers },
      container,
      text,
    } = log;
    const restarts = containers.find(({ name }) => name === container)?.restarts ?? 0;
    const last = earlier.findLast((one) => one.uid === uid && one.container === container);
    const readChars =
      last?.restarts === restarts && last.logChars <= text.length ? last.logChars : 0;
    // A cut within a line could leave a part of a secret that is not recognised.
    const from = text.lastIndexOf('\n', Math.max(readChars, text.length - maxSearchedChars)) + 1;
    const errors = repeatedErrors(text.slice(from), redact);
    if (errors.length === 0) return [];
    return [
      { kind: 'repeated-errors', pod, uid, container, restarts, logChars: text.length, errors },
    ];
  });
}

function excerpt(
  about: 'exit' | 'sync' | 'load' | 'identity' | 'manager',
  { name, uid }: PodState,
  container: string,
  lines: readonly string[],
): DiagnosticEvent {
  return { kind: 'log-excerpt', about, pod: name, uid, container, lines };
}

function containerLogText(
  logs: readonly ContainerLog[],
  uid: string,
  container: string,
  previous: boolean,
): string | undefined {
  const log = logs.find(
    (one) => one.pod.uid === uid && one.container === container && one.previous === previous,
  );
  return log && 'text' in log ? log.text : undefined;
}

/**
 * The latest Warning of each reason about the pods in trouble and the workloads that lack pods.
 * Nothing when Events may not be read, or not before the signal.
 */
export async function kubeWarnings(
  context: ExcerptContext,
  signal: AbortSignal,
): Promise<readonly DiagnosticEvent[]> {
  const pods = troubledPods(context.recorder.world);
  const workloads = workloadsLackingPods(context);
  if (pods.length + workloads.length === 0) return [];
  const events = await listEvents({ provider: context.provider, signal }).catch(() => null);
  const latest = new Map<string, DiagnosticEvent>();
  for (const event of events ?? []) {
    const { isWarning, fieldPath, reason, message } = event;
    // A back-off only repeats that the container has exited.
    if (!isWarning || reason === 'BackOff') continue;
    const pod = pods.find(({ uid }) => uid === event.uid);
    const object = pod?.name ?? workloads.find((name) => isRefusalOf(name, event));
    if (object === undefined) continue;
    // Of course a container that exits is not ready, and saying so would hide a liveness probe.
    const hasExited = pod?.containers.some(({ ready, lastExit }) => !ready && lastExit !== null);
    const runsAgain = pod?.ready === true;
    if ((hasExited || runsAgain) && message.startsWith('Readiness probe')) continue;
    const container = /\{(.+)\}$/.exec(fieldPath)?.[1] ?? null;
    const uid = pod?.uid ?? null;
    const warning = { kind: 'kube-warning', object, uid, container, reason, message } as const;
    latest.set(JSON.stringify([object, container, reason]), warning);
  }
  return [...latest.values()];
}

function workloadsLackingPods({ setup, recorder }: ExcerptContext): readonly string[] {
  const present = [...recorder.world.pods.values()].map(({ pod }) => workloadOf(pod));
  return [...workloadsOf(setup, 'redis'), ...workloadsOf(setup, 'others')]
    .filter(
      ({ metadata, spec }) =>
        present.filter((name) => name === metadata.name).length < replicasOf({ spec }),
    )
    .map(({ metadata }) => metadata.name);
}

/** A Deployment's pods are created by a ReplicaSet, whose name ends in the template's hash. */
function isRefusalOf(workload: string, { reason, kind, name }: KubeEvent): boolean {
  const owner = kind === 'ReplicaSet' ? name.replace(/-[^-]+$/, '') : name;
  return reason === 'FailedCreate' && (name === workload || owner === workload);
}
