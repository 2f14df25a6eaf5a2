import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { barredMasters, type Candidates, promotionCandidates } from '../../redis/promotion-bars.ts';
import { answersIn } from '../../topology/state.ts';
import { type RunIndex, worldAt } from '../run-index.ts';

/**
 * `replica-eligible`: without a fault, no promotion shows that a replica may take over, so the
 * settings in force are judged. Null when no master has a replica that anything would promote.
 */
export function eligibleFinding(run: RunIndex): Finding | null {
  const world = worldAt(run.events, run.endUs);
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
  return {
    id: 'replica-eligible',
    verdict: first ? 'fail' : 'pass',
    expected: 'each master with replicas has one that may be promoted',
    observed: failures[0] ?? 'no master has only barred replicas',
    evidence: shortened(first ? failures : proofs),
    ...(first && { symptoms: [{ kind: 'replicas-barred', setting: first.setting }] }),
  };
}
