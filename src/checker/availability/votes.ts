/** Whether a fault leaves enough votes and candidates for an election. */
import { traitsOf } from '../../fault/catalogue.ts';
import { masteredShard, masteredShards } from '../../model/fault.ts';
import { majorityOf, votesNeeded } from '../../model/server-facts.ts';
import type { SentinelMaster } from '../../model/view.ts';
import { barredMasters, type Candidates } from '../../redis/promotion-bars.ts';
import { answersIn, podUidOf, type WorldState } from '../../topology/state.ts';
import type { IndexedFault } from '../run-index.ts';

type FaultState = Pick<IndexedFault, 'name' | 'targets' | 'before'>;

/**
 * Whether no replica can be promoted while the victims are down, according to every Sentinel before
 * the fault. Then there is no need to wait for a second election (after twice the failover timeout,
 * 6 minutes by default). False when a Sentinel did not answer.
 */
export function isFailoverImpossible(fault: FaultState): boolean {
  const sentinels = [...fault.before.sentinels.values()];
  const allAnswered = sentinels.every(({ sentinel }) => sentinel?.masters.length);
  if (sentinels.length === 0 || !allAnswered) return false;
  // An eligible replica that is down may return before the second election.
  const mayReturn = ({ master }: Candidates) =>
    sentinels
      .flatMap(({ sentinel }) => sentinel?.masters ?? [])
      .some(({ name, replicas }) => name === master && replicas.some(({ barred }) => !barred));
  return tooFewVotes(fault) !== null || !barredVictims(fault).every(mayReturn);
}

/** The masters among the victims whose replicas were all barred from promotion before the fault. */
export function barredVictims({ targets, before }: FaultState): readonly Candidates[] {
  return barredMasters(answersIn(before)).filter(({ master }) =>
    targets.some((target) => [target.nodeId, masteredShard(target)].includes(master)),
  );
}

/**
 * The shortfall of votes among the surviving Sentinels, by their state before the fault: an
 * election needs the votes of the quorum, and of the majority of all Sentinels that they list
 * (sentinel.c, sentinelGetLeader). Each counts by its own list and quorum, and one that wins is
 * enough. Null when there were enough of them.
 */
export function tooFewVotes({ name, targets, before }: FaultState): string | null {
  const { ends, losses, silencesPod } = traitsOf({ name });
  // A killed process leaves the others in its pod.
  const isPodGone = silencesPod || (ends !== 'never' && losses !== 'sudden-death');
  const gone = new Set(isPodGone ? targets.map(({ uid }) => podUidOf(uid)) : []);
  const lacking = votesLackingWithout(before, gone, masteredShards(targets));
  const hasLostVoters = votersIn(before).some(({ uid }) => gone.has(podUidOf(uid)));
  return lacking && hasLostVoters
    ? `${lacking}; the others were in the pods that the fault hit`
    : lacking;
}

/** The same for these masters, by their names, when the pods with these uids are gone. */
export function votesLackingWithout(
  before: WorldState,
  gone: ReadonlySet<string>,
  shards: readonly string[],
): string | null {
  const left = votersIn(before).filter(({ uid }) => !gone.has(podUidOf(uid)));
  const masters = left.flatMap(({ sentinel }) => sentinel?.masters ?? []);
  const lost = shards
    .flatMap((shard) => easiestElection(masters.filter((master) => master.name === shard)) ?? [])
    .find(({ votes }) => left.length < votes);
  if (lost === undefined) return null;
  const { listed, majority, quorum } = lost;
  const needed =
    majority >= quorum
      ? `${majority} votes, the majority of the ${listed} that they list`
      : `${quorum} votes, which is their quorum`;
  return `An election needs ${needed}, and ${left.length} could vote`;
}

function votersIn({ sentinels }: WorldState) {
  return [...sentinels.values()].filter(({ sentinel }) => sentinel?.masters.length);
}

/** Of several Sentinels' views of one master, the one that needs the fewest votes. */
function easiestElection(views: readonly SentinelMaster[]) {
  const elections = views.map(({ sentinels, quorum }) => {
    const listed = 1 + sentinels.length;
    return { listed, majority: majorityOf(listed), quorum, votes: votesNeeded(listed, quorum) };
  });
  return elections.sort((a, b) => a.votes - b.votes)[0];
}

/**
 * The shortfall of votes in Redis Cluster: a replica needs the votes of most masters that have
 * slots, the lost ones included (cluster-spec). Null when enough were left, and outside of cluster mode.
 */
export function tooFewMasters({ expectation, targets }: IndexedFault): string | null {
  const lost = targets.filter(({ role, nodeId }) => role === 'master' && nodeId !== null).length;
  const all = expectation.shards.length;
  const majority = majorityOf(all);
  if (all < 2 || lost === 0 || all - lost >= majority) return null;
  return `An election needs the votes of ${majority} of the ${all} masters, and ${all - lost} ${all - lost === 1 ? 'was' : 'were'} left${all < 3 ? '; a cluster needs three masters to replace one' : ''}`;
}
