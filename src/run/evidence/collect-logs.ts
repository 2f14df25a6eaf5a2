import { withoutColours } from '../../expectations/log-lines.ts';
import { cachedByObject } from '../../model/collections.ts';
import { describeError } from '../../model/errors.ts';
import { type PodState, restartedContainer } from '../../model/kube/pod.ts';
import type { PlacedPod, RunContext } from '../context.ts';
import { recordingAtEnd } from '../watch/recorder.ts';
import { livenessRestarts } from './liveness-restarts.ts';
import {
  type ContainerLog,
  type ExcerptContext,
  exitExcerpts,
  kubeWarnings,
  managerExcerpts,
  repeatedErrorEvents,
  runningExcerpts,
  syncExcerpts,
  troubledPods,
} from './log-excerpts.ts';

/** A cancelled job is killed 10 s after its SIGINT, and must still clean up and write its report. */
export const afterInterruptionMs = 2000;
/** The load is running and the fault is due, so a slow API server is not waited for. */
export const beforeFaultMs = 5000;

export interface LogContext extends Pick<RunContext, 'redact' | 'signal' | 'unwatchedPods'> {
  readonly provider: Pick<RunContext['provider'], 'logs' | 'list'>;
  readonly setup: ExcerptContext['setup'];
  readonly recorder: Pick<RunContext['recorder'], 'world' | 'record' | 'events'>;
  readonly folder: Pick<RunContext['folder'], 'write'>;
  readonly clock: Pick<RunContext['clock'], 'sleep'>;
}

/** The logs that a report folder is still to get. Redacting one at once would hold up the load. */
const unwritten = cachedByObject((_: LogContext['folder']) => new Map<string, string>());

/**
 * Saves every container's log as logs/POD.CONTAINER.log, and those kept from before the faults,
 * also when the run is interrupted. The load must have ended.
 * Their decisive lines go into the events. A log that cannot be read is only a note.
 * @throws WriteError
 */
export async function collectLogs(context: LogContext): Promise<void> {
  using deadline = openDeadline(context);
  const start = () => deadline.start(afterInterruptionMs);
  if (context.signal.aborted) start();
  else context.signal.addEventListener('abort', start, { once: true, signal: deadline.signal });
  const { events } = context.recorder;
  const record = recordingAtEnd(context.recorder);
  const [logs, warnings] = await readTrouble(context, deadline.signal);
  for (const log of logs) keep(context, log, null);
  const files = unwritten(context.folder);
  for (const [name, text] of files)
    context.folder.write(name, context.redact(withoutColours(text)));
  files.clear();
  const hasFault = events.some(({ kind }) => kind === 'fault');
  const syncs = hasFault ? [] : syncExcerpts(context, logs, []);
  const repeats = ofRunning(context, logs, events);
  for (const event of [...exitExcerpts(context, logs), ...syncs, ...repeats, ...warnings]) {
    record(event);
  }
}

/** The logs around one fault. */
export interface FaultLogs extends Disposable {
  /** Records what the logs and Kubernetes say now, unless all has gone well. */
  recordTrouble(recovered: boolean): Promise<void>;
}

/**
 * Reads every container's log before a fault, because Kubernetes deletes a pod's logs with the pod.
 * On disposal it keeps, for logs/FAULT-before/POD.CONTAINER.log, those of the pods that were deleted
 * or restarted meanwhile. An interrupted run keeps all, because it may not have seen a deletion yet.
 * @throws the signal's reason when aborted
 */
export async function keepLogsBeforeFault(
  context: LogContext,
  faultId: string,
): Promise<FaultLogs> {
  const { recorder } = context;
  const [logs, warnings] = await readUnderLoad(context);
  for (const event of [...exitExcerpts(context, logs), ...warnings]) recorder.record(event);
  return {
    async recordTrouble(recovered) {
      if (recovered && troubledPods(recorder.world).length === 0) return;
      const [now, warned] = await readUnderLoad(context);
      const excerpts = [...exitExcerpts(context, now), ...syncExcerpts(context, now, logs)];
      for (const event of [...excerpts, ...warned]) recorder.record(event);
    },
    [Symbol.dispose]() {
      for (const log of logs) {
        if (context.signal.aborted || isReplaced(context, log.pod)) keep(context, log, faultId);
      }
    },
  };
}

const ofRunning: typeof managerExcerpts = (...given) => [
  ...repeatedErrorEvents(...given),
  ...runningExcerpts(...given),
  ...managerExcerpts(...given),
];

async function readUnderLoad(context: LogContext) {
  using deadline = openDeadline(context);
  deadline.start(beforeFaultMs);
  const read = await readTrouble(context, AbortSignal.any([context.signal, deadline.signal]));
  context.signal.throwIfAborted();
  const { recorder } = context;
  for (const event of ofRunning(context, read[0], recorder.events)) recorder.record(event);
  return read;
}

async function readTrouble(context: LogContext, signal: AbortSignal) {
  const [logs, ...said] = await Promise.all([
    readLogs(context, signal),
    kubeWarnings(context, signal),
    livenessRestarts(context, signal),
  ]);
  return [logs, said.flat()] as const;
}

function isReplaced({ recorder }: LogContext, before: PodState): boolean {
  const now = recorder.world.pods.get(before.uid)?.pod;
  return now === undefined || now.terminating || restartedContainer(before, now) !== undefined;
}

async function readLogs(context: LogContext, signal: AbortSignal): Promise<ContainerLog[]> {
  const watched = [...context.recorder.world.pods.values()].map(({ pod }) => ({
    pod,
    provider: context.provider,
  }));
  const read = (
    { pod, provider }: PlacedPod,
    container: string,
    previous: boolean,
  ): Promise<ContainerLog> =>
    provider.logs(pod.name, container, { previous }, signal).then(
      (text) => ({ pod, container, previous, text }),
      (error: unknown) => ({ pod, container, previous, error: signal.reason ?? error }),
    );
  const others = context.unwatchedPods ? await context.unwatchedPods(signal) : [];
  return Promise.all(
    [...watched, ...others].flatMap((placed) =>
      placed.pod.containers.flatMap(({ name, restarts }) => [
        read(placed, name, false),
        ...(restarts > 0 ? [read(placed, name, true)] : []),
      ]),
    ),
  );
}

function keep(context: LogContext, log: ContainerLog, faultId: string | null): void {
  const { pod, container, previous } = log;
  if ('text' in log) {
    const folder = faultId === null ? 'logs' : `logs/${faultId}-before`;
    const name = `${pod.name}.${container}${previous ? '.previous' : ''}.log`;
    unwritten(context.folder).set(`${folder}/${name}`, log.text);
    return;
  }
  const when = faultId === null ? '' : ` before ${faultId}`;
  const what = `${previous ? 'previous ' : ''}log of ${pod.name}/${container}${when}`;
  context.recorder.record({ kind: 'note', text: `no ${what}: ${describeError(log.error)}` });
}

/** A signal that aborts some time after `start`, and at the latest on disposal. */
function openDeadline({ clock }: LogContext) {
  const controller = new AbortController();
  return {
    signal: controller.signal,
    start(ms: number): void {
      clock.sleep(ms, controller.signal).then(
        () => controller.abort(new Error(`no answer within ${ms} ms`)),
        () => {}, // disposed before it was due
      );
    },
    [Symbol.dispose]: () => controller.abort(),
  };
}
