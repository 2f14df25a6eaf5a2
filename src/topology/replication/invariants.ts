import type { ReplicationViolation, ReplicaViolation } from '../../model/verdict/violation.ts';
import { isName } from '../host.ts';
import { presenceViolations, unseenViolation } from '../presence.ts';
import type { CheckViolation, WorldState } from '../state.ts';
import type { Expectation } from '../topology.ts';
import { masterServiceViolations } from './endpoint.ts';
import { sentinelViolations } from './sentinels.ts';
import { reportedMasters } from './shards.ts';
import {
  configuredMaster,
  masterOf,
  type ObservedServer,
  type ReplicationSnapshot,
  replicationSnapshot,
  sourceOf,
} from './snapshot.ts';

/**
 * Checks the invariants of servers outside cluster mode, at one instant and over all live pods. An
 * empty result means healthy; but a single check is proven only when every server was asked.
 */
export function violations(world: WorldState, expectation: Expectation): CheckViolation[] {
  const snapshot = replicationSnapshot(world, expectation);
  return [
    ...presenceViolations(snapshot, expectation),
    ...absentSentinels(snapshot, expectation),
    ...masterViolations(snapshot, expectation),
    ...replicationViolations(snapshot, expectation),
    ...sentinelViolations(snapshot, expectation),
    ...masterServiceViolations(world, snapshot, expectation),
  ];
}

/**
 * Every Sentinel that was there before is there and answers, also those in pods without a data
 * server.
 */
function absentSentinels(
  snapshot: ReplicationSnapshot,
  { sentinels = [] }: Expectation,
): CheckViolation[] {
  const found = [
    ...snapshot.unresponsive.map(({ label, pod, view }) => unseenViolation(label, view, pod.ready)),
    ...snapshot.unpolled.map(({ label, pod }) => unseenViolation(label, null, pod.ready)),
  ];
  const polled = snapshot.sentinels.length + snapshot.unresponsive.length;
  if (polled < sentinels.length) {
    const present = new Set(
      [...snapshot.sentinels, ...snapshot.unresponsive].map(({ label }) => label),
    );
    const sentinel = sentinels.find((name) => !present.has(name)) ?? null;
    const counts = { there: polled, before: sentinels.length };
    const violation = { kind: 'sentinel-unseen', sentinel, ...counts } as const;
    found.push({
      check: 'topology-converged',
      code: 'unobserved',
      pod: sentinel,
      violation,
    });
  }
  return found;
}

/**
 * There are as many masters as before. Two for one name are a split brain; the history shows which
 * writes that costs. A server that does not answer may be the missing master.
 */
function masterViolations(
  snapshot: ReplicationSnapshot,
  { shards }: Expectation,
): CheckViolation[] {
  const { masters, unseen } = snapshot;
  const wanted = Math.max(1, shards.length);
  const pods = masters.map(({ pod }) => pod.name);
  if (masters.length > wanted) {
    const violation = { kind: 'too-many-masters', pods, wanted } as const;
    return [
      {
        check: 'single-master',
        code: 'master-count',
        pod: null,
        violation,
        contradiction: true,
      },
    ];
  }
  if (masters.length < wanted && unseen.length === 0) {
    const violation: ReplicationViolation =
      masters.length === 0 ? { kind: 'no-master' } : { kind: 'too-few-masters', pods, wanted };
    return [{ check: 'single-master', code: 'master-count', pod: null, violation }];
  }
  return [];
}

/** As many replicas in sync as before, each following a server that is a master. */
function replicationViolations(
  snapshot: ReplicationSnapshot,
  { shards }: Expectation,
): CheckViolation[] {
  const found: CheckViolation[] = [];
  const add = (pod: string | null, violation: ReplicaViolation | ReplicationViolation) =>
    found.push({ check: 'replication-restored', code: 'replication', pod, violation });
  const problems = snapshot.replicas.map((replica) => ({
    replica,
    violation: replicaProblem(snapshot, replica),
  }));
  for (const { replica, violation } of problems)
    if (violation !== null) add(replica.pod.name, violation);
  const inSyncCount = problems.filter(({ violation }) => violation === null).length;
  const wanted = shards.reduce((sum, { replicas }) => sum + replicas, 0);
  if (inSyncCount + snapshot.unseen.length < wanted) {
    add(null, { kind: 'too-few-replicas', now: inSyncCount, before: wanted });
  }
  return found;
}

/** For each master's name, the pod that most Sentinels give for it. */
function majorityMasters(snapshot: ReplicationSnapshot): ReadonlySet<string> {
  const first = new Map<string, string | null>();
  for (const { name, podUid } of reportedMasters(snapshot))
    if (!first.has(name)) first.set(name, podUid);
  return new Set([...first.values()].filter((uid) => uid !== null));
}

/** A host name without an ordinal is probably a Service, whose backend is unknown here. */
function mayBeService(host: string): boolean {
  return isName(host) && !/-\d+$/.test(host.split('.')[0] ?? '');
}

/** Why a replica is not in sync with a master; null when it is. */
function replicaProblem(
  snapshot: ReplicationSnapshot,
  replica: ObservedServer,
): ReplicaViolation | ReplicationViolation | null {
  const { masterLink } = replica.server.replication;
  const address = configuredMaster(replica);
  const pod = replica.pod.name;
  const master = masterOf(snapshot, replica);
  if (master?.uid === replica.pod.uid) return { kind: 'follows-itself', pod, address };
  if (masterLink !== 'up') {
    const { masterHost } = replica.server.replication;
    const label = master?.name ?? address;
    const isGone = master === null && !mayBeService(masterHost ?? '');
    const staleMaster = isGone ? ({ astray: true } as const) : {};
    return { kind: 'link-down', pod, link: masterLink, master: label, ...staleMaster };
  }
  if (master === null && !isListed(snapshot, replica)) {
    return { kind: 'follows-stranger', pod, address };
  }
  const source = sourceOf(snapshot, replica);
  const seen = snapshot.seen.find((other) => other.pod.uid === source?.uid);
  if (seen && seen.server.replication.role !== 'master') {
    return { kind: 'follows-no-master', pod, master: seen.pod.name };
  }
  const named = majorityMasters(snapshot);
  if (master !== null && named.size > 0 && !named.has(master.uid) && snapshot.masters.length > 1) {
    return { kind: 'follows-unnamed', pod, master: master.name };
  }
  return null;
}

/**
 * Whether a master, or a replica in a chain, lists this replica as connected. An entry whose
 * address leads to no known pod may be this replica. If it is listed, it follows that master,
 * whatever address it uses.
 */
function isListed(
  { seen, masters, sentinels, podAt }: ReplicationSnapshot,
  { pod }: ObservedServer,
): boolean {
  return (sentinels.length > 0 ? masters : seen).some(({ server }) =>
    server.replication.connectedReplicas.some((listed) => {
      const named = podAt(listed);
      return named === null || named.uid === pod.uid;
    }),
  );
}
