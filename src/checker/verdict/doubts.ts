import { checkTraits } from '../../model/verdict/checks.ts';
import type { CheckId, Doubt, Finding } from '../../model/verdict/finding.ts';
import { doubtOfMissing } from '../guards/doubt.ts';
import type { RunIndex } from '../run-index.ts';

/**
 * Gives each inconclusive finding the reason for its doubt, where its check could not tell.
 * @param ofLoad the findings of the run's own load
 */
export function withDoubts(
  run: RunIndex,
  findings: readonly Finding[],
  ofLoad: readonly Finding[] = findings,
): readonly Finding[] {
  return findings.map((finding) =>
    finding.verdict === 'inconclusive'
      ? { ...finding, doubt: doubtOf(run, finding, findings, ofLoad) }
      : finding,
  );
}

function doubtOf(
  run: RunIndex,
  finding: Finding,
  all: readonly Finding[],
  ofLoad: readonly Finding[],
): Doubt {
  const { id, faultId, doubt, starved, unanswered } = finding;
  const fault = run.faults.find((one) => one.id === faultId);
  // The polls sufficed to fail the structure, so what is missing is a server, and no stall explains that.
  const staysBroken = all.some(
    (one) => one.faultId === faultId && one.verdict === 'fail' && isPolled(run, one.id),
  );
  if (doubt === 'unobserved' && fault && isPolled(run, id) && !staysBroken) {
    return doubtOfMissing(run, { fromUs: fault.beginUs, toUs: fault.endUs });
  }
  // A rollout misses the pods behind one that stays stuck.
  if (doubt === 'stall' && id === 'fault-landed' && staysBroken) return 'ambiguous';
  if (doubt !== undefined) return doubt;
  if (starved) return 'stall';
  // A client that only waited for Redis shares the doubt about Redis's outage.
  const outage = ofLoad.find((one) => one.id === 'outage-within-budget' && one.faultId === faultId);
  return (unanswered && checkTraits[id].aboutService && outage?.doubt) || 'ambiguous';
}

/** Whether a check rests on the observer's polls of the servers. */
function isPolled({ topology }: RunIndex, id: CheckId): boolean {
  return checkTraits[id].breaks === 'structure' || topology.checks.some((one) => one.id === id);
}
