import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { barredMasters, type Candidates, promotionCandidates } from '../../redis/promotion-bars.ts';
import { answersIn, type WorldState } from '../../topology/state.ts';
import { type IndexedFault, ofKind, type RunIndex, worldAt } from '../run-index.ts';
import { momentsOf } from './timeline.ts';
import { votesLackingWithout } from './votes.ts';

/**
 * `replica-eligible`: a fault shows at most one master's election, so the settings in force are
 * judged. Null when no master has a replica that anything would promote.
 */
export function eligibleFinding(run: RunIndex): Finding | null {
  const [due] = ofKind(run.events, 'election-due');
  const world = worldAt(run.events, due?.atUs ?? run.endUs);
  const answers = answersIn(world);
  const barred = barredMasters(answers);
  const eligible = promotionCandidates(answers).filter((one) => one.eligible.length > 0);
  if (barred.length + eligible.length === 0) return null;
  const nameOf = ({ master }: Candidates) =>
    [...world.views.values()].find(({ server }) => server?.myId === master)?.pod ?? master;
  const failures = barred.map(
    (one) => `every replica of ${nameOf(one)} has ${one.setting} (${one.barred.join(', ')})`,
  );
  const proofs = eligible.map((one) => `${one.eligible.join(' or ')} may replace ${nameOf(one)}`);
  const [first] = barred;
  const finding = {
    id: 'replica-eligible',
    expected: 'each master with replicas has one that may be promoted',
  } as const;
  const lacking = due && !first && lackingVotes(run, world);
  if (lacking) return { ...finding, verdict: 'fail', evidence: [], ...lacking };
  return {
    ...finding,
    verdict: first ? 'fail' : 'pass',
    observed: failures[0] ?? 'no master has only barred replicas',
    evidence: shortened(first ? failures : proofs),
    ...(first && { symptoms: [{ kind: 'replicas-barred', setting: first.setting }] }),
  };
}

/** Whether an election is due that the settings allow, and that no fault has shown or forced. */
export function lacksElection(run: RunIndex): boolean {
  const [due, forced] = [ofKind(run.events, 'election-due'), ofKind(run.events, 'election-forced')];
  if (due.length === 0 || forced.length > 0) return false;
  const hasElected = (fault: IndexedFault) =>
    fault.targets.some((target) => {
      // A hook's failover needs no agreement that the master is down, and may end after its exit.
      const { failedUs, promotedUs } = momentsOf(run, fault, [], target);
      return failedUs !== null && promotedUs !== null && failedUs <= promotedUs;
    });
  return !run.faults.some(hasElected) && eligibleFinding(run)?.verdict !== 'fail';
}

/** Sentinels in the master's pod go with it, and the others must still be enough for an election. */
function lackingVotes(
  { topology }: RunIndex,
  world: WorldState,
): Pick<Finding, 'observed' | 'symptoms'> | undefined {
  // A Sentinel that missed one poll may still vote, so the election itself must decide.
  if (world.sentinels.values().some(({ sentinel }) => !sentinel)) return undefined;
  const shards = topology.shards(world).map(({ name }) => name);
  return topology.owners(world).flatMap(({ pod }) => {
    const text = votesLackingWithout(world, new Set([pod.uid]), shards);
    const symptoms = [{ kind: 'too-few-votes' }] as const;
    return text === null ? [] : { observed: `${text} without ${pod.name}`, symptoms };
  })[0];
}
