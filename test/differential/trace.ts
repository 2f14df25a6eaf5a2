/** What a provider did with a batch, as plain JSON, and when a pod has finished a step. */
import type { Action, DrawnPod, Step } from './draw.ts';

/** A line of a pod's journal. */
export interface Entry {
  readonly seconds: number;
  readonly container: string;
  /** Counts the container's starts from 1, also across the pod's successors. */
  readonly run: number;
  readonly what: string;
}

interface State {
  readonly waiting?: { readonly reason: string };
  readonly running?: { readonly startedAt: string };
  readonly terminated?: {
    readonly exitCode: number;
    readonly reason: string;
    readonly finishedAt: string;
  };
}

export interface ContainerStatus {
  readonly name: string;
  readonly containerID?: string;
  readonly ready: boolean;
  readonly started?: boolean;
  readonly restartCount: number;
  readonly state: State;
  readonly lastState: State;
}

export interface Status {
  readonly phase?: string;
  readonly podIP?: string;
  readonly conditions?: readonly { readonly type: string; readonly status: string }[];
  readonly initContainerStatuses?: readonly ContainerStatus[];
  readonly containerStatuses?: readonly ContainerStatus[];
}

export interface StepTrace {
  readonly atRest: boolean;
  readonly status: Status;
  readonly events: readonly Entry[];
  readonly dial: string;
}

/** By the pod's name. */
export type Trace = Record<string, Partial<Record<Step, StepTrace>>>;

export function parseJournal(lines: readonly string[]): Entry[] {
  return lines.map((line) => {
    const [seconds, container = '', run, ...what] = line.split(' ');
    return { seconds: Number(seconds), container, run: Number(run), what: what.join(' ') };
  });
}

export function statusesOf(status: Status): ContainerStatus[] {
  return [...(status.initContainerStatuses ?? []), ...(status.containerStatuses ?? [])];
}

export function hasEnded(status: Status): boolean {
  const isFinal = status.phase === 'Succeeded' || status.phase === 'Failed';
  return isFinal && !statusesOf(status).some(({ state }) => state.running);
}

interface Sample {
  readonly status: Status;
  readonly journal: readonly Entry[];
}

/** Whether the action has shown, the status has caught up with the journal, and nothing more is due. */
export function isAtRest(pod: DrawnPod, action: Action, before: Sample, now: Sample): boolean {
  if (hasEnded(now.status)) return true;
  if (action.how === 'delete') return false;
  let isMainRunning = false;
  const areSettled = pod.containers.every((container) => {
    const [old, status] = [before, now].map((one) =>
      statusesOf(one.status).find(({ name }) => name === container.name),
    );
    if (!status) return false;
    const { terminated, running } = status.state;
    if (container.role === 'init') return terminated?.exitCode === 0;
    const policy = container.role === 'sidecar' ? 'Always' : pod.restartPolicy;
    if (terminated)
      return policy === 'Never' || (policy === 'OnFailure' && terminated.exitCode === 0);
    if (!running) return false;
    isMainRunning ||= container.role === 'main';
    const own = now.journal.filter((entry) => entry.container === container.name);
    const said = own.filter(({ run }) => run === own.at(-1)?.run).map(({ what }) => what);
    const starts = now.journal
      .slice(before.journal.length)
      .filter((entry) => own.includes(entry) && entry.what === 'starts').length;
    const isHit =
      action.how === 'reboot' || ('container' in action && action.container === container.name);
    if (isHit && old?.state.running && starts === 0) return false;
    const restartsBefore = action.how === 'create' ? -1 : (old?.restartCount ?? 0);
    // A reboot may make the kubelet forget a sidecar's restarts.
    const isCounted = action.how !== 'reboot' || container.role === 'main';
    const isNew = status.containerID !== old?.containerID;
    const probes = (['startup', 'liveness', 'readiness'] as const).filter(
      (probe) => container[probe],
    );
    return (
      said.includes('stays') &&
      (isCounted ? status.restartCount >= restartsBefore + starts : isNew) &&
      probes.every((probe) => said.some((what) => what.startsWith(probe))) &&
      status.started === true &&
      status.ready !== said.includes('readiness fails')
    );
  });
  return areSettled && isMainRunning;
}
