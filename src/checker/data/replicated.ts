import type { FaultTarget } from '../../model/fault.ts';
import { type EventOf, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

/**
 * Whether a replica demonstrably had a write when its master acknowledged it: `yes`, with the
 * replica and the proof; `no`, as far as the last known offsets tell; `unknown`, when they were
 * not recorded.
 */
export type Replicated =
  { readonly copied: 'yes'; readonly by: string } | { readonly copied: 'no' | 'unknown' };

/**
 * Offsets are recorded every second and when a server goes away. Older ones say nothing about the
 * last second.
 */
export const freshUs = 1_500_000;

/**
 * Reads the replication offsets around a sudden death (INFO replication: `master_repl_offset`
 * counts the bytes that the master has sent, `slave_repl_offset` those that the replica has
 * applied). What was acknowledged before the master reported its offset lies within it, so a
 * replica that later reached that offset had it. If a replica was promoted, only its own offset
 * counts.
 */
export function replicatedAt(
  run: RunIndex,
  fault: IndexedFault,
  victim: FaultTarget,
  { deathUs, promotedUid }: { readonly deathUs: number; readonly promotedUid: string | null },
): (acknowledgedUs: number) => Replicated {
  const offsets = ofKind(run.events, 'offset');
  const own = offsets.filter(({ uid, atUs }) => uid === victim.uid && atUs <= deathUs);
  const backUs = backAgainUs(run, victim, deathUs);
  const uids = promotedUid === null ? replicaUids(run, fault, victim) : [promotedUid];
  const theirs = offsets.filter(
    ({ uid, role, atUs }) => uids.includes(uid) && role === 'slave' && atUs < backUs,
  );
  const last = own.at(-1);
  const known =
    uids.length === 0 ||
    (last !== undefined &&
      last.atUs >= deathUs - freshUs &&
      uids.every((uid) => theirs.some((one) => one.uid === uid && one.atUs >= last.atUs)));
  return (acknowledgedUs) => {
    const master = own.find(({ atUs }) => atUs > acknowledgedUs);
    const replica = master && theirs.find((one) => hadIt(one, master));
    if (replica) {
      const by = `${podOf(fault, replica.uid)} had copied up to ${replica.offset} of the ${master.offset} bytes that its master had written by then`;
      return { copied: 'yes', by };
    }
    return { copied: known ? 'no' : 'unknown' };
  };
}

function hadIt(replica: EventOf<'offset'>, master: EventOf<'offset'>): boolean {
  return replica.atUs >= master.atUs && replica.offset >= master.offset;
}

/**
 * When a server in the victim's pod answered again. From then on its replicas follow another
 * stream.
 */
function backAgainUs(run: RunIndex, victim: FaultTarget, deathUs: number): number {
  const back = ofKind(run.events, 'view').find(
    ({ atUs, view }) =>
      atUs > deathUs &&
      view.pod === victim.pod &&
      (view.status === 'ok' || view.status === 'loading'),
  );
  return back?.atUs ?? Number.POSITIVE_INFINITY;
}

function replicaUids(
  { topology }: Pick<RunIndex, 'topology'>,
  { before, expectation }: IndexedFault,
  victim: FaultTarget,
): string[] {
  const own = before.views.get(victim.uid);
  const ownId = victim.nodeId ?? (own ? topology.identityOf(own) : null);
  const shard = expectation.shards.find(({ members }) => members.includes(ownId ?? ''));
  return [...before.views.values()].flatMap((view) => {
    const id = topology.identityOf(view);
    return id && id !== ownId && shard?.members.includes(id) ? [view.uid] : [];
  });
}

function podOf({ before }: IndexedFault, uid: string): string {
  return before.views.get(uid)?.pod ?? uid;
}
