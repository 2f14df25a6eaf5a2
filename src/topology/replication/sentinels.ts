import type { ReplicationViolation } from '../../model/verdict/violation.ts';
import type { SentinelMaster } from '../../model/view.ts';
import { knownFlags } from '../../redis/versions.ts';
import type { CheckViolation } from '../state.ts';
import type { Expectation } from '../topology.ts';
import { type ReportedMaster, reportedMasters } from './shards.ts';
import { hostText, masterOf, type ReplicationSnapshot } from './snapshot.ts';

/** Violations in what the Sentinels report about masters, replicas and each other. */
export function sentinelViolations(
  snapshot: ReplicationSnapshot,
  expectation: Expectation,
): CheckViolation[] {
  if (snapshot.sentinels.length === 0) return [];
  return [
    ...agreementViolations(snapshot, expectation),
    ...staleEntryViolations(snapshot, expectation),
  ];
}

/**
 * A Sentinel closes and reopens a connection on which it heard nothing for a while (sentinel.c,
 * sentinelCheckSubjectivelyDown), so `disconnected` alone is harmless. A server that cannot be
 * reached at all becomes `s_down` after down-after-milliseconds.
 */
const harmlessFlags: ReadonlySet<string> = new Set(['master', 'disconnected']);

/**
 * For each master's name, every Sentinel gives the same live pod without failure flags, and that
 * pod says that it is a master. Each Sentinel must also reach enough others for its quorum, or it
 * could not act.
 */
function agreementViolations(
  snapshot: ReplicationSnapshot,
  { shards }: Expectation,
): CheckViolation[] {
  const found: CheckViolation[] = [];
  const add = (pod: string | null, violation: ReplicationViolation) =>
    found.push({ check: 'sentinels-agree', code: 'sentinel-agreement', pod, violation });
  // The cause first, then its consequences.
  for (const [id, duplicates] of Map.groupBy(snapshot.sentinels, ({ reply }) => reply.myId)) {
    const sentinels = duplicates.map(({ label }) => label);
    if (id !== null && duplicates.length > 1)
      add(null, { kind: 'same-sentinel-id', sentinels, id });
  }
  const byName = Map.groupBy(reportedMasters(snapshot), ({ name }) => name);
  for (const [name, all] of byName) {
    if (all.length > 1) {
      const sides = all.map(({ who, by }) => ({ by: by.map(({ label }) => label), who }));
      add(null, { kind: 'sentinels-disagree', name, sides });
    }
    for (const one of all) {
      const by = all.length > 1 && { by: one.by.map(({ label }) => label) };
      const kind = flawOf(snapshot, one);
      if (kind) add(one.who, { kind, name, who: one.who, ...by });
    }
    const unaware = snapshot.sentinels.filter(
      ({ reply }) => !reply.masters.some((entry) => entry.name === name),
    );
    for (const { label } of unaware) add(label, { kind: 'knows-no-master', sentinel: label, name });
    for (const { label, entry } of all.flatMap(({ by }) => by)) {
      const failureFlags = entry.flags.filter(
        (flag) => knownFlags.has(flag) && !harmlessFlags.has(flag),
      );
      if (failureFlags.length > 0) {
        add(label, { kind: 'master-flags', sentinel: label, name, flags: failureFlags });
      }
      // The flag `master_down` is a peer's last vote on the master, and may outlast the failover.
      const reachable = entry.sentinels.filter(({ flags }) => !flags.includes('s_down'));
      if (reachable.length + 1 < entry.quorum) {
        const counts = { reaches: reachable.length, quorum: entry.quorum };
        add(label, { kind: 'below-quorum', sentinel: label, ...counts });
      }
    }
  }
  for (const { name } of shards) {
    if (!byName.has(name)) add(null, { kind: 'no-sentinel-knows', name });
  }
  for (const { label, reply } of snapshot.sentinels) {
    if (reply.tilt) add(label, { kind: 'tilt', sentinel: label });
  }
  return found;
}

function flawOf(
  snapshot: ReplicationSnapshot,
  { podUid }: ReportedMaster,
): 'named-astray' | 'named-replica' | null {
  if (podUid === null) return 'named-astray';
  const seen = snapshot.seen.find(({ pod }) => pod.uid === podUid);
  return seen && seen.server.replication.role !== 'master' ? 'named-replica' : null;
}

/**
 * Each Sentinel knows every replica exactly once, and exactly the other Sentinels that exist, by
 * their ids. A Sentinel that is remembered but gone counts for ever towards the majority of an
 * election (docs/reference/sentinel.md), so the next failover may find none. The same holds for one
 * that is listed in place of an existing one. A replica that is gone is harmless as long as all
 * existing ones are listed (staleReplicas).
 */
function staleEntryViolations(
  snapshot: ReplicationSnapshot,
  { shards, sentinels = [] }: Expectation,
): CheckViolation[] {
  const found: CheckViolation[] = [];
  const present =
    snapshot.sentinels.length + snapshot.unresponsive.length + snapshot.unpolled.length;
  const others = Math.max(sentinels.length, present) - 1;
  for (const { label, reply } of snapshot.sentinels) {
    const add = (violation: ReplicationViolation) =>
      found.push({ check: 'no-ghosts', code: 'stale-entries', pod: label, violation });
    for (const master of reply.masters) {
      const of = { sentinel: label, name: master.name };
      const knows = master.sentinels.length;
      const stale = staleSentinels(snapshot, reply.myId, master.sentinels, others);
      if (knows !== others || stale.length > 0) {
        const staleAddresses = stale.map(hostText);
        add({ kind: 'sentinel-count', ...of, knows, there: others, astray: staleAddresses });
      }
      const byPod = Map.groupBy(
        [master, ...master.replicas],
        (entry) => snapshot.podAt(entry)?.name,
      );
      const staleAddresses = (byPod.get(undefined) ?? []).map(hostText);
      byPod.delete(undefined);
      for (const [pod = '', entries] of byPod) {
        if (entries.length === 1) continue;
        add({ kind: 'listed-twice', ...of, pod, addresses: entries.map(hostText) });
      }
      const wanted = shards.find(({ name }) => name === master.name)?.members.length ?? 0;
      byPod.delete(snapshot.podAt(master)?.name);
      const hidden = unannounced(snapshot, master).filter((pod) => !byPod.has(pod)).length;
      if (byPod.size + hidden < wanted - 1) {
        const counts = { knows: master.replicas.length + hidden, there: wanted - 1 };
        add({ kind: 'replica-count', ...of, ...counts, astray: staleAddresses });
      }
    }
  }
  return found;
}

/**
 * The pods of this master's replicas that SENTINEL REPLICAS leaves out because of
 * `replica-announced no`.
 */
function unannounced(snapshot: ReplicationSnapshot, master: SentinelMaster): readonly string[] {
  const source = snapshot.podAt(master);
  return snapshot.replicas
    .filter((entry) => entry.server.replication.unannounced && masterOf(snapshot, entry) === source)
    .map(({ pod }) => pod.name);
}

/** Addresses of replicas that the Sentinels list although no live pod is there. */
export function staleReplicas(snapshot: ReplicationSnapshot): readonly string[] {
  const listed = snapshot.sentinels.flatMap(({ reply }) =>
    reply.masters.flatMap(({ replicas }) => replicas),
  );
  return [
    ...new Set(listed.filter((entry) => snapshot.podAt(entry) === null).map(hostText)),
  ].sort();
}

type SentinelEntry = SentinelMaster['sentinels'][number];

/**
 * Listed Sentinels that are none of the live ones. They are compared by SENTINEL MYID, which each
 * Sentinel sends to the others in its hello. A live Sentinel may not have told its id (silent, or
 * older than 6.2); that many unknown entries are accepted. One that is down at an address where
 * no pod is has no vote either, whatever its id.
 */
function staleSentinels(
  snapshot: ReplicationSnapshot,
  ownId: string | null,
  listed: readonly SentinelEntry[],
  others: number,
): readonly SentinelEntry[] {
  const unmatchedIds = new Set(
    snapshot.sentinels.flatMap(({ reply }) =>
      reply.myId === null || reply.myId === ownId ? [] : [reply.myId],
    ),
  );
  const withoutId = others - unmatchedIds.size;
  const isLost = (entry: SentinelEntry) =>
    entry.flags.includes('s_down') && snapshot.podAt(entry) === null;
  const stale = listed.filter((entry) => isLost(entry) || !unmatchedIds.delete(entry.runId));
  return stale.length > withoutId ? stale : [];
}
