/** Which checks a fault must pass, by its traits and the plan's claims. */
import { type RecordedFault, traitsOf } from '../fault/catalogue.ts';
import type { FaultClass, FaultName } from '../model/fault.ts';
import { checkTraits } from '../model/verdict/checks.ts';
import type { CheckId, Finding } from '../model/verdict/finding.ts';
import { clears, reasonOf } from './excuses.ts';

/** Whether a check is asked for after this fault. */
export function applies(check: CheckId, fault: RecordedFault): boolean {
  const { class: of, takeover } = traitsOf(fault);
  // A commanded promotion is the fault itself, so `fault-landed` judges it.
  if (check === 'promotion' && (takeover === 'none' || takeover === 'commanded')) return false;
  return !checkTraits[check].suspendedBy.includes(of);
}

/** Whether the plan claims that the set-up survives this fault, or at least passes `check` in it. */
export function isClaimed(
  fault: RecordedFault | FaultName,
  claims: readonly FaultClass[],
  check?: CheckId,
): boolean {
  if (check !== undefined && isBesideElection(check, fault)) return false;
  return traitsOf(fault).isDrill ?? claims.includes(traitsOf(fault).class);
}

/** Whether the fault only forced an election, and is not there to decide this check. */
function isBesideElection(check: CheckId, fault: RecordedFault | FaultName): boolean {
  const decided = typeof fault === 'string' ? undefined : fault.traits?.decidesOnly;
  return decided?.every((one) => one !== check) === true && !ofRedisData.includes(check);
}

const ofRedisData: readonly CheckId[] = ['counter-continuity', 'linearizable', 'data-kept'];

/**
 * Marks failures that the plan does not require Redis to survive: they are reported as expected and do not
 * decide. The same holds for checks that such a breakdown made impossible. A claim excuses only
 * unavailability. A contradiction stays a failure, one that may come from lost storage stays
 * inconclusive, and so does anything that was not observed.
 */
export function withClaims(
  finding: Finding,
  fault: RecordedFault | FaultName,
  claims: readonly FaultClass[],
): Finding {
  if (finding.verdict === 'pass' || !checkTraits[finding.id].excusedByClaims) return finding;
  // No fault explains what was broken before it.
  if (finding.symptoms?.some((one) => 'beforeFault' in one && one.beforeFault)) return finding;
  // The forced election is too short to show how an application recovers.
  if (finding.verdict === 'inconclusive' && finding.faultId && isBesideElection(finding.id, fault))
    return { ...finding, expectedRed: true };
  const isUnanswered = finding.unanswered && finding.contradiction !== 'sure';
  const isExcused = clears('claim', isUnanswered ? 'unanswered' : reasonOf(finding), {
    faultClass: traitsOf(fault).class,
    claims: isClaimed(fault, claims, finding.id) ? [traitsOf(fault).class] : [],
    isByDesign: isByDesign(finding.id, fault),
  });
  if (!isExcused) return finding;
  if (finding.contradiction === undefined) return { ...finding, expectedRed: true };
  const observed = `${finding.observed}; whether the storage outlived the fault was not recorded`;
  return { ...finding, verdict: 'inconclusive', doubt: 'ambiguous', observed };
}

/** Whether the fault itself makes this check fail, so that its result decides nothing. */
export function isByDesign(check: CheckId, fault: RecordedFault | FaultName): boolean {
  return traitsOf(fault).byDesign?.includes(check) || isBesideElection(check, fault);
}

/**
 * An inconclusive check is excused only if some check really failed. Without any failure it is missing
 * evidence, whatever the plan claims. The exception are checks that the fault makes fail by design.
 */
export function withoutIdleExcuses(
  findings: readonly Finding[],
  byDesign: ReadonlySet<Finding>,
): Finding[] {
  const broke = findings.some(({ verdict, expectedRed }) => verdict === 'fail' && expectedRed);
  return findings.map((finding) => {
    if (broke || finding.verdict !== 'inconclusive' || byDesign.has(finding)) return finding;
    const { expectedRed: _, ...deciding } = finding;
    return deciding;
  });
}
