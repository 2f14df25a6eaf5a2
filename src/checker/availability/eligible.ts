import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { barredMasters, type Candidates, promotionCandidates } from '../../redis/promotion-bars.ts';
import { answersIn, type WorldState } from '../../topology/state.ts';
import { ofKind, type RunIndex, worldAt } from '../run-index.ts';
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

/** Sentinels in the master's pod go with it, and the others must still be enough for an election. */
function lackingVotes(
  { topology }: RunIndex,
  world: WorldState,
): Pick<Finding, 'observed' | 'symptoms'> | undefined {
  const shards = topology.shards(world).map(({ name }) => name);
  return topology.owners(world).flatMap(({ pod }) => {
    const text = votesLackingWithout(world, new Set([pod.uid]), shards);
    const symptoms = [{ kind: 'too-few-votes' }] as const;
    return text === null ? [] : { observed: `${text} without ${pod.name}`, symptoms };
  })[0];
}
