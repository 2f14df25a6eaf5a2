import { areTogether, faultId, firstAttemptOf, stepOfFault, stepsOf } from '../model/fault-step.ts';
import type { Plan } from '../model/plan.ts';
import { checkTraits } from '../model/verdict/checks.ts';
import type { CheckId, Finding } from '../model/verdict/finding.ts';
import type { CheckVerdict } from '../model/verdict/verdict.ts';

/** A failure that the plan expects. */
interface Wanted {
  readonly check: CheckId;
  /** The fault after which the check must fail; null for anywhere in the run. */
  readonly faultId: string | null;
}

/**
 * A plan may expect that a set-up fails certain checks. If they fail, the run passes; if not, it
 * does not. Other failures are then reported next to them and decide nothing, except for a
 * contradiction or a check of data that the plan does not name. `injected` are the ids of the faults
 * that were injected, and `lossyFaultIds` of those that are known to have lost data.
 */
export function withExpectedFailure(
  plan: Plan,
  injected: readonly string[],
  findings: readonly Finding[],
  lossyFaultIds: readonly string[] = [],
): Finding[] {
  const wanted = wantedOf(plan, injected);
  if (wanted.length === 0) return [...findings];
  // A check of the whole run counts for each fault that may have failed it, and one of faults that
  // overlap for all of them.
  const isAbout = ({ check, faultId: wantedId }: Wanted, { id, faultId: about }: Finding) => {
    if (id !== check) return false;
    if (wantedId === null) return true;
    const isLoss = checkTraits[id].aboutData === 'missing';
    const suspects = isLoss && lossyFaultIds.length > 0 ? lossyFaultIds : injected;
    const faults = about === undefined ? suspects : [about];
    return faults.some((one) => areTogether(plan.faults, firstAttemptOf(one), wantedId));
  };
  const met = wanted.map((want) => {
    const found = findings.filter((finding) => !finding.decidedBy && isAbout(want, finding));
    return { want, verdict: metBy(found, findings) };
  });
  const verdict = worst(met.map((one) => one.verdict));
  const named = (finding: Finding) =>
    finding.verdict === 'fail' && wanted.some((want) => isAbout(want, finding));
  // A set-up that is expected to break may leave its data unreadable. An expected loss does not.
  const mayBeUnreadable = wanted.some(({ check }) => checkTraits[check].aboutData === null);
  const hidesNoLoss = ({ id, verdict: own, dataLoss }: Finding) =>
    checkTraits[id].aboutData === null ||
    (mayBeUnreadable && own === 'inconclusive' && dataLoss === undefined);
  const excused = (finding: Finding) =>
    named(finding) ||
    (finding.contradiction !== 'sure' &&
      checkTraits[finding.id].excusedByPlan &&
      hidesNoLoss(finding));
  const others =
    verdict === 'pass'
      ? findings.map((finding) =>
          excused(finding) && finding.verdict !== 'pass' && !finding.decidedBy
            ? { ...finding, expectedRed: true, asPlanned: true }
            : finding,
        )
      : findings.map((finding) => (named(finding) ? { ...finding, asPlanned: true } : finding));
  return [...others, ownFinding(met, verdict, findings)];
}

function wantedOf({ assert, faults }: Plan, injected: readonly string[]): readonly Wanted[] {
  const run = (assert.mustFail ?? []).map((check) => ({ check, faultId: null }));
  const steps = stepsOf(faults);
  // A step whose fault was never injected still counts once, because it was not seen to fail.
  const ids = new Set([
    ...injected.map(firstAttemptOf),
    ...steps.map((_, index) => faultId(index + 1)),
  ]);
  const ofSteps = [...ids].flatMap((id) =>
    (stepOfFault(faults, id)?.mustFail ?? []).map((check) => ({ check, faultId: id })),
  );
  return [...run, ...ofSteps];
}

function metBy(found: readonly Finding[], findings: readonly Finding[]): CheckVerdict {
  if (found.some(({ verdict }) => verdict === 'fail')) return 'pass';
  if (found.some(({ verdict }) => verdict === 'inconclusive')) return 'inconclusive';
  // The run never got to this check, because another one failed or because the run ended early.
  if (found.length === 0) return findings.some(hasFailed) ? 'fail' : 'inconclusive';
  return 'fail';
}

function ownFinding(
  met: readonly { readonly want: Wanted; readonly verdict: CheckVerdict }[],
  verdict: CheckVerdict,
  findings: readonly Finding[],
): Finding {
  const names = (of: CheckVerdict) =>
    met.filter((one) => one.verdict === of).map(({ want }) => wantText(want));
  const [unmet, open] = [names('fail'), names('inconclusive')];
  const isAllowed = ({ want, verdict: of }: (typeof met)[number]) =>
    of === 'fail' &&
    findings.some(({ id, dataLoss }) => id === want.check && dataLoss === 'allowed');
  const hint = met.some(isAllowed)
    ? '; data was lost, but --loss any or the claims allow that, so it fails no check'
    : '';
  const observed = {
    pass: `failed as the plan expects: ${names('pass').join(', ')}`,
    fail: `did not fail, although the plan expects it: ${unmet.join(', ')}${hint}`,
    inconclusive: `the run does not show whether it fails: ${open.join(', ')}`,
  };
  return {
    id: 'expected-failure',
    verdict,
    expected: `a failure of: ${met.map(({ want }) => wantText(want)).join(', ')}`,
    observed: observed[verdict],
    evidence: met.map((one) => `${wantText(one.want)}: ${marks[one.verdict]}`),
    ...(verdict === 'pass'
      ? {
          note: `the set-up fails with ${names('pass').join(', ')}, and the plan says that it must`,
        }
      : {}),
  };
}

const marks = { pass: 'failed', fail: 'did not fail', inconclusive: 'inconclusive' } as const;
const hasFailed = ({ verdict }: Finding) => verdict === 'fail';

function wantText({ check, faultId: id }: Wanted): string {
  return id === null ? check : `${check} after ${id}`;
}

export function worst(verdicts: readonly CheckVerdict[]): CheckVerdict {
  if (verdicts.includes('fail')) return 'fail';
  return verdicts.includes('inconclusive') ? 'inconclusive' : 'pass';
}
