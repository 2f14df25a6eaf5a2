import type { FaultTarget } from '../../model/fault.ts';
import { type PodState, workloadOf } from '../../model/kube/pod.ts';
import { authorityOf } from '../../redis/address.ts';
import { livePods, liveServerPods, type WorldState } from '../../topology/state.ts';
import type { RunContext } from '../context.ts';

/** The pods of one part, including terminating ones. */
export function podsOf(world: WorldState, part: 'redis' | 'others'): readonly PodState[] {
  return [...world.pods.values()]
    .filter((entry) => (entry.part === 'redis') === (part === 'redis'))
    .map(({ pod }) => pod);
}

/** A Redis server in a pod: its address, and the container in which its files are. */
export interface RedisServer {
  readonly pod: string;
  readonly uid: string;
  readonly container: string;
  readonly ip: string;
  readonly port: number;
  /** `IP:PORT` (IPv6 in brackets). */
  readonly address: string;
}

/** Where servers are found: what is known of the pods, and their ports. */
export interface ServerSource {
  readonly recorder: { readonly world: WorldState };
  readonly setup: Pick<RunContext['setup'], 'redisPorts' | 'sentinelPorts'>;
}

/** The live Redis pods that have an address, by name. */
export function redisServers(context: ServerSource): readonly RedisServer[] {
  return livePods(context.recorder.world).flatMap((pod) => {
    const server = serverOf(pod, context.setup.redisPorts);
    return server === null ? [] : [server];
  });
}

/** The data server in a fault's target; null when the pod is gone or has no address yet. */
export function serverIn(
  { recorder, setup }: Pick<RunContext, 'recorder' | 'setup'>,
  { uid }: Pick<FaultTarget, 'uid'>,
): RedisServer | null {
  const pod = recorder.world.pods.get(uid)?.pod;
  return pod ? serverOf(pod, setup.redisPorts) : null;
}

export function serverOf(pod: PodState, ports: ReadonlyMap<string, number>): RedisServer | null {
  const [ip] = pod.ips;
  const [container, port] = redisOf(pod, ports);
  if (ip === undefined || container === null) return null;
  const address = authorityOf({ host: ip, port });
  return { pod: pod.name, uid: pod.uid, container, ip, port, address };
}

/** The live Sentinels that have an address, each with its id among the servers; by pod. */
export function sentinelServers(context: ServerSource): readonly RedisServer[] {
  return liveServerPods(context.recorder.world).flatMap(
    (pod) => sentinelOf(pod, context.setup) ?? [],
  );
}

/**
 * The Sentinel in a pod; its `uid` is `PODUID/CONTAINER`. Null when there is none or it has no
 * address yet.
 */
export function sentinelOf(
  pod: PodState,
  { sentinelPorts }: Pick<RunContext['setup'], 'sentinelPorts'>,
): RedisServer | null {
  const found = serverOf(pod, sentinelPorts);
  return found === null ? null : { ...found, uid: `${pod.uid}/${found.container}` };
}

/** The name alone serves only for a workload that came later, as an operator's may. */
function redisOf(pod: PodState, ports: ReadonlyMap<string, number>): [string | null, number] {
  for (const owner of [`${pod.name}/`, `${workloadOf(pod)}/`, '']) {
    for (const { name } of pod.containers) {
      const port = ports.get(owner + name);
      if (port !== undefined) return [name, port];
    }
  }
  return [null, 0];
}
