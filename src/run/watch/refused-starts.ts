import { type FatalRefusal, fatalRefusal } from '../../expectations/never-starts.ts';
import { podState } from '../../kube/pod-state.ts';
import { containersIn, keepsRunning } from '../../kube/resolved/containers.ts';
import { claimOf, type Mount, mountsOf } from '../../kube/resolved/mounts.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { ContainerState, PodState } from '../../model/kube/pod.ts';
import type { RunContext } from '../context.ts';

export interface RefusalContext extends Pick<RunContext, 'signal'> {
  readonly provider: Pick<RunContext['provider'], 'name' | 'logs' | 'list'>;
  readonly recorder: Pick<RunContext['recorder'], 'subscribe' | 'record'>;
}

/** One run of a container, numbered by the restarts before it, and which of its two logs it has. */
interface Instance {
  readonly number: number;
  readonly previous: boolean;
}

/** Redis and Valkey refuse a start with exit(1). Any other code is a signal's or a script's. */
const refusalExitCode = 1;

/**
 * Reads the log of each failed instance of a server's or Sentinel's container while the kubelet
 * still has it, and records `refused-start` when two in a row end with the same refusal and nothing
 * else can change its files. A log or a pod that cannot be read proves nothing, so the waits then keep
 * their deadlines.
 */
export function watchRefusedStarts(context: RefusalContext): Disposable {
  const { provider, recorder } = context;
  const closing = new AbortController();
  const signal = AbortSignal.any([context.signal, closing.signal]);
  // By `UID/CONTAINER/INSTANCE`.
  const refusals = new Map<string, FatalRefusal>();
  const requested = new Set<string>();

  const read = async (pod: PodState, container: string, { number, previous }: Instance) => {
    const keyOf = (instance: number) => `${pod.uid}/${container}/${instance}`;
    // The first restart comes at once and may empty the current log, so the previous one is read too.
    const request = `${keyOf(number)}/${previous}`;
    if (refusals.has(keyOf(number)) || requested.has(request)) return;
    requested.add(request);
    const log = await provider.logs(pod.name, container, { previous }, signal).catch(() => '');
    const refusal = fatalRefusal(log);
    if (refusal === null || signal.aborted) return;
    const pods = await provider.list('Pod', null, signal).catch(() => []);
    const own = pods.find(({ metadata }) => metadata.uid === pod.uid);
    const now = own && podState(own).containers.find(({ name }) => name === container);
    // A restart may have overtaken the request, which then got the log of a later instance.
    if (!own || !now || now.restarts !== number + Number(previous) || signal.aborted) return;
    if (previous && now.state === 'waiting' && provider.name !== 'embedded') return;
    refusals.set(keyOf(number), refusal);
    // The logs of two instances may arrive in either order.
    for (const other of [number - 1, number + 1]) {
      if (refusals.get(keyOf(other))?.text !== refusal.text) continue;
      if (mayInputChange(own, container, pods)) return;
      recorder.record({
        kind: 'refused-start',
        pod: pod.name,
        uid: pod.uid,
        container,
        restarts: Math.max(number, other),
        reason: refusal.reason,
      });
    }
  };

  const unsubscribe = recorder.subscribe((event) => {
    if (event.kind !== 'pod' || (event.part !== 'redis' && event.part !== 'sentinel')) return;
    for (const container of event.pod.containers) {
      for (const instance of failedInstances(container, provider.name === 'embedded')) {
        void read(event.pod, container.name, instance);
      }
    }
  });
  return {
    [Symbol.dispose]() {
      unsubscribe();
      closing.abort();
    },
  };
}

/**
 * The failed instances whose logs can be told apart now. During a back-off a kubelet answers both
 * requests with the log of the last instance (validateContainerLogStatus); the embedded one does not.
 */
function failedInstances(
  { state, restarts, exitCode, lastExit }: ContainerState,
  keepsPreviousLog: boolean,
): readonly Instance[] {
  const hasFailed = lastExit?.exitCode === refusalExitCode;
  const last = { number: restarts, previous: false };
  const before = restarts > 0 && hasFailed ? [{ number: restarts - 1, previous: true }] : [];
  if (state === 'running') return before;
  if (state === 'terminated') return exitCode === refusalExitCode ? [...before, last] : [];
  if (!hasFailed) return [];
  return keepsPreviousLog ? [...before, last] : [last];
}

const readOnlyVolumes = ['configMap', 'secret', 'projected', 'downwardAPI', 'image'];
const containerVolumes = ['emptyDir', 'persistentVolumeClaim', 'ephemeral'];

/**
 * Whether the container may find other files at a later start: another container that runs beside it
 * can write to them, a volume is filled from outside the pods, or its optional source may yet appear.
 */
export function mayInputChange(
  pod: KubeObject,
  container: string,
  pods: readonly KubeObject[],
): boolean {
  const own = containersIn(pod);
  const written = [
    ...own.filter((one) => one.name !== container && keepsRunning(one)),
    ...pods.filter((one) => one !== pod).flatMap(containersIn),
  ].flatMap((one) => mountsOf(one).flatMap((mount) => (mount.readOnly ? [] : folderOf(mount))));
  const mounts = own.flatMap((one) => (one.name === container ? mountsOf(one) : []));
  return mounts.some((mount) => {
    if (readOnlyVolumes.includes(mount.source))
      return JSON.stringify(mount.volume).includes('"optional":true');
    if (!containerVolumes.includes(mount.source)) return true;
    const folder = folderOf(mount);
    return written.some((other) => other.startsWith(folder) || folder.startsWith(other));
  });
}

/** The claim or the pod's volume, and the folder in it. It ends with a slash. */
function folderOf(mount: Mount): string {
  const volume = claimOf(mount) ?? `${mount.entry.object.metadata.name}:${mount.name}`;
  return `${volume}/${mount.hasVariable ? '' : mount.subPath}/`.replace(/\/+$/, '/');
}
