import type { SentinelMaster } from '../../model/view.ts';
import type { ReplicationViolation } from '../../model/violation.ts';
import type { CheckViolation } from '../state.ts';
import type { Expectation } from '../topology.ts';
import { type Naming, namings } from './shards.ts';
import { hostText, masterOf, type ReplicationSnapshot } from './snapshot.ts';

/** What is wrong with the masters and servers that the Sentinels list. */
export function sentinelViolations(
  snapshot: ReplicationSnapshot,
  expectation: Expectation,
): CheckViolation[] {
  if (snapshot.sentinels.length === 0) return [];
  return [...agreement(snapshot, expectation), ...ghosts(snapshot, expectation)];
}

/**
 * A Sentinel closes and reopens a connection on which it heard nothing for a while (sentinel.c,
 * sentinelCheckSubjectivelyDown), so `disconnected` alone is harmless. A server that cannot be
 * reached at all becomes `s_down` after down-after-milliseconds.
 */
const harmless: ReadonlySet<string> = new Set(['master', 'disconnected']);

/**
 * AGREE: for each master's name, every Sentinel gives the same live pod without failure flags, and
 * that pod says that it is a master. Each Sentinel must also reach enough others for its quorum, or
 * it could not act.
 */
function agreement(snapshot: ReplicationSnapshot, { shards }: Expectation): CheckViolation[] {
  const found: CheckViolation[] = [];
  const add = (pod: string | null, wrong: ReplicationViolation) =>
    found.push({ check: 'sentinels-agree', code: 'AGREE', pod, wrong });
  // The cause first, then its consequences.
  for (const [id, same] of Map.groupBy(snapshot.sentinels, ({ says }) => says.myId)) {
    const sentinels = same.map(({ called }) => called);
    if (id !== null && same.length > 1) add(null, { kind: 'same-sentinel-id', sentinels, id });
  }
  const byName = Map.groupBy(namings(snapshot), ({ name }) => name);
  for (const [name, all] of byName) {
    if (all.length > 1) {
      const sides = all.map(({ who, by }) => ({ by: by.map(({ called }) => called), who }));
      add(null, { kind: 'sentinels-disagree', name, sides });
    }
    const [first] = all;
    if (first) for (const wrong of namedTroubles(snapshot, first)) add(first.who, wrong);
    const silent = snapshot.sentinels.filter(
      ({ says }) => !says.masters.some((one) => one.name === name),
    );
    for (const { called } of silent)
      add(called, { kind: 'knows-no-master', sentinel: called, name });
    for (const { called, entry } of all.flatMap(({ by }) => by)) {
      const odd = entry.flags.filter((flag) => !harmless.has(flag));
      if (odd.length > 0) {
        add(called, { kind: 'master-flags', sentinel: called, name, flags: odd });
      }
      const reachable = entry.sentinels.filter(
        ({ flags }) => !flags.some((flag) => /down/.test(flag)),
      );
      if (reachable.length + 1 < entry.quorum) {
        const counts = { reaches: reachable.length, quorum: entry.quorum };
        add(called, { kind: 'below-quorum', sentinel: called, ...counts });
      }
    }
  }
  for (const { name } of shards) {
    if (!byName.has(name)) add(null, { kind: 'no-sentinel-knows', name });
  }
  for (const { called, says } of snapshot.sentinels) {
    if (says.tilt) add(called, { kind: 'tilt', sentinel: called });
  }
  return found;
}

function namedTroubles(
  snapshot: ReplicationSnapshot,
  { name, who, leadsTo }: Naming,
): readonly ReplicationViolation[] {
  if (leadsTo === null) return [{ kind: 'named-astray', name, who }];
  const seen = snapshot.seen.find(({ pod }) => pod.uid === leadsTo);
  return seen && seen.server.replication.role !== 'master'
    ? [{ kind: 'named-replica', name, who }]
    : [];
}

/**
 * GHOST: each Sentinel knows every replica exactly once, and exactly the other Sentinels that
 * exist, by their ids. A Sentinel that is remembered but gone counts for ever towards the majority
 * of an election (docs/design/sentinel.md), so the next failover may find none. The same holds for
 * one that is listed in place of an existing one. A replica that is gone is harmless as long as all
 * existing ones are listed (staleReplicas).
 */
function ghosts(
  snapshot: ReplicationSnapshot,
  { shards, sentinels = [] }: Expectation,
): CheckViolation[] {
  const found: CheckViolation[] = [];
  const there = snapshot.sentinels.length + snapshot.silent.length + snapshot.unasked.length;
  const others = Math.max(sentinels.length, there) - 1;
  for (const { called, says } of snapshot.sentinels) {
    const add = (wrong: ReplicationViolation) =>
      found.push({ check: 'no-ghosts', code: 'GHOST', pod: called, wrong });
    for (const master of says.masters) {
      const of = { sentinel: called, name: master.name };
      const knows = master.sentinels.length;
      const strangers = strangersOf(snapshot, says.myId, master.sentinels, others);
      if (knows !== others || strangers.length > 0) {
        const astray = strangers.map(hostText);
        add({ kind: 'sentinel-count', ...of, knows, there: others, astray });
      }
      const byPod = Map.groupBy([master, ...master.replicas], (one) => snapshot.leadsTo(one)?.name);
      const astray = (byPod.get(undefined) ?? []).map(hostText);
      byPod.delete(undefined);
      for (const [pod = '', entries] of byPod) {
        if (entries.length === 1) continue;
        add({ kind: 'listed-twice', ...of, pod, addresses: entries.map(hostText) });
      }
      const wanted = shards.find(({ name }) => name === master.name)?.members.length ?? 0;
      byPod.delete(snapshot.leadsTo(master)?.name);
      const hidden = unannounced(snapshot, master).filter((pod) => !byPod.has(pod)).length;
      if (byPod.size + hidden < wanted - 1) {
        const counts = { knows: master.replicas.length + hidden, there: wanted - 1 };
        add({ kind: 'replica-count', ...of, ...counts, astray });
      }
    }
  }
  return found;
}

/** The pods of this master's replicas that SENTINEL REPLICAS leaves out at their own wish. */
function unannounced(snapshot: ReplicationSnapshot, master: SentinelMaster): readonly string[] {
  const source = snapshot.leadsTo(master);
  return snapshot.replicas
    .filter((one) => one.server.replication.unannounced && masterOf(snapshot, one) === source)
    .map(({ pod }) => pod.name);
}

/** Addresses of replicas that the Sentinels list although no live pod is there. */
export function staleReplicas(snapshot: ReplicationSnapshot): readonly string[] {
  const listed = snapshot.sentinels.flatMap(({ says }) =>
    says.masters.flatMap(({ replicas }) => replicas),
  );
  return [...new Set(listed.filter((one) => snapshot.leadsTo(one) === null).map(hostText))].sort();
}

type Listed = SentinelMaster['sentinels'][number];

/**
 * Listed Sentinels that are none of the live ones. They are compared by SENTINEL MYID, which each
 * Sentinel sends to the others in its hello. A live Sentinel may not have told its id (silent, or
 * older than 6.2); that many unknown entries are accepted. One that is down at an address where
 * no pod is has no vote either, whatever its id.
 */
function strangersOf(
  snapshot: ReplicationSnapshot,
  ownId: string | null,
  listed: readonly Listed[],
  others: number,
): readonly Listed[] {
  const left = new Set(
    snapshot.sentinels.flatMap(({ says }) =>
      says.myId === null || says.myId === ownId ? [] : [says.myId],
    ),
  );
  const untold = others - left.size;
  const isLost = (one: Listed) => one.flags.includes('s_down') && snapshot.leadsTo(one) === null;
  const strangers = listed.filter((one) => isLost(one) || !left.delete(one.runId));
  return strangers.length > untold ? strangers : [];
}
