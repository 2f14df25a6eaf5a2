import { traitsOf } from '../../../fault/catalogue.ts';
import { connectedPods, type ServerConnections } from '../../../model/application/connections.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import { formatMs } from '../../../model/duration.ts';
import { masteredShard } from '../../../model/fault.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { isLasting } from '../../../topology/state.ts';
import {
  concurrentFaults,
  type EventOf,
  type IndexedFault,
  ofKind,
  type RunIndex,
} from '../../run-index.ts';

/** What became of one workload's connections to a master that a fault hit. */
export interface Reconnection {
  /** `KIND/NAME`. */
  readonly workload: string;
  readonly state: 'reached' | 'missing' | 'unknown' | 'not-applicable';
  /** What was seen, to follow the workload's name. */
  readonly text: string;
  /** By when as many of its pods as before were connected to the new master, µs since run start. */
  readonly reachedUs: number | null;
  /** The last moment before that at which they were not. */
  readonly absentUs: number | null;
  /** The workload reached the new master only after the silent one came back. */
  readonly afterRelease?: boolean;
}

export type ConnectionEvidence = Pick<RunIndex, 'events' | 'faults' | 'plan'>;

type Look = EventOf<'connections-after'>;

/** A new master that was watched for less than this shows no missing connection, µs. */
const shortestWatchUs = 3_000_000;

/** The servers' connections before a fault, or before the first of those that overlap it. */
export function connectionsBefore(
  run: ConnectionEvidence,
  fault: IndexedFault,
): EventOf<'connections-before'> | undefined {
  const all = ofKind(run.events, 'connections-before');
  if (all.length === 0) return undefined;
  const ids = concurrentFaults(run, fault).map(({ id }) => id);
  return all.find(({ faultId }) => ids.includes(faultId));
}

/** One entry for each workload and each master of this fault that it was connected to. */
export function reconnectionsOf(
  run: ConnectionEvidence,
  fault: IndexedFault,
): readonly Reconnection[] {
  const before = connectionsBefore(run, fault);
  if (!before) return [];
  const hit = fault.targets.filter((one) => masteredShard(one) !== null).map(({ pod }) => pod);
  const pods = podsAfter(run, fault);
  return before.servers
    .filter(({ pod, role }) => role === 'master' && hit.includes(pod))
    .flatMap((old) => {
      const looks = ofKind(run.events, 'connections-after').filter(
        ({ faultId, oldMaster }) => faultId === before.faultId && oldMaster === old.pod,
      );
      return old.workloads.map(({ workload }) =>
        reconnection(workload, fault, { pods, old, looks, servers: before.servers }),
      );
    });
}

/** The pods at the end of a fault, with the clients of an existing set-up. */
function podsAfter({ events }: ConnectionEvidence, fault: IndexedFault): readonly PodState[] {
  const clients = ofKind(events, 'client-pod').filter(({ atUs }) => atUs <= fault.endUs);
  const placed = [...fault.after.pods.values(), ...clients];
  return [...new Map(placed.map(({ pod }) => [pod.uid, pod])).values()];
}

interface Seen {
  readonly pods: readonly PodState[];
  readonly old: ServerConnections;
  readonly servers: readonly ServerConnections[];
  readonly looks: readonly Look[];
}

function reconnection(workload: string, fault: IndexedFault, seen: Seen): Reconnection {
  const { old, servers, looks } = seen;
  const untimed = (state: Reconnection['state'], text: string): Reconnection => ({
    workload,
    state,
    text,
    reachedUs: null,
    absentUs: null,
  });
  const unknown = (why: string): Reconnection => untimed('unknown', `not known: ${why}`);
  const after = (us: number): string => formatMs((us - fault.beginUs) / 1000);
  const latest = looks.at(-1);
  if (!latest) return untimed('not-applicable', 'was connected; no new master was seen');
  const answered = looks.filter(({ server }) => server.failure === undefined);
  const lasting = seen.pods.filter(
    (pod) => isLasting(pod) && workloadNameOf(pod) === workload,
  ).length;
  const wanted = Math.max(1, Math.min(connectedPods(old, workload), lasting));
  const reached = answered.find(({ server }) => connectedPods(server, workload) >= wanted);
  if (reached) {
    const { pod } = reached.server;
    const asReplica = servers.find((one) => one.pod === pod && one.role === 'replica');
    const absentUs = answered[answered.indexOf(reached) - 1]?.askedUs ?? null;
    // A connection for reading from a replica does not show that the client knows of the promotion.
    if (absentUs === null && connectedPods(asReplica, workload) > 0) {
      return untimed('unknown', `already connected to the new master ${pod} before the fault`);
    }
    const afterRelease = neededRelease(fault, answered, reached);
    const how = afterRelease ? ', only after the silent master came back' : '';
    const text = `reached the new master within ${after(reached.atUs)}${how}`;
    return { workload, state: 'reached', text, reachedUs: reached.atUs, absentUs, afterRelease };
  }
  if (lasting === 0) return untimed('not-applicable', 'was connected; its pods have ended');
  const { pod, failure } = latest.server;
  if (failure !== undefined) return unknown(`${pod} ${failure}`);
  if (latest.askedUs - (answered[0] ?? latest).askedUs < shortestWatchUs) {
    return unknown(`${pod} was not watched for long enough`);
  }
  // Require two samples, because a liveness probe briefly connects from the loopback address.
  if (answered.slice(-2).every(({ server }) => server.unknownAddresses > old.unknownAddresses)) {
    return unknown(`${pod} has clients whose address is no pod's, as behind a proxy or mesh`);
  }
  const most = answered.reduce((n, { server }) => Math.max(n, connectedPods(server, workload)), 0);
  const who = most === 0 ? 'not seen' : `only ${most} of ${wanted} pods seen`;
  const text = `${who} connected to the new master in ${after(latest.askedUs)}`;
  return { workload, state: 'missing', text, reachedUs: null, absentUs: latest.askedUs };
}

/** Whether a workload stayed away from the new master for as long as the old one was silent. */
function neededRelease(
  { name, held, releaseUs }: IndexedFault,
  looks: readonly Look[],
  reached: Look,
): boolean {
  if (!held || releaseUs === null || traitsOf(name).ends === 'exit') return false;
  const promotedUs = (looks[0] ?? reached).askedUs;
  return releaseUs - promotedUs >= shortestWatchUs && reached.askedUs > releaseUs;
}

/** Proxies, operators and exporters, whose connections are no application's. */
export function supportingWorkloads({ events }: ConnectionEvidence): ReadonlySet<string> {
  return new Set(
    ofKind(events, 'workloads').flatMap(({ workloads }) =>
      workloads.filter(({ supportsRedis }) => supportsRedis).map(({ name }) => name),
    ),
  );
}
