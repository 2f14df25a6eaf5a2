import { traitsOf } from '../../fault/catalogue.ts';
import { haveSameRoles } from '../../model/fault.ts';
import { firstAttemptOf } from '../../model/fault-step.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import type { CheckId, Finding } from '../../model/verdict/finding.ts';
import type { FaultAccount } from '../availability/fault-account.ts';
import { clears, mayClear, reasonOf } from '../excuses.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';
import { recoveryMs } from '../structure/convergence.ts';

interface Attempts {
  readonly run: RunIndex;
  readonly perFault: readonly FaultAccount[];
  /** Whether the end of the run shows that a finding's trouble did not last. */
  hasEnded(finding: Finding): boolean;
}

/** An attempt decides something for another one only if it passed these. */
const guards: readonly CheckId[] = ['fault-landed', 'load-sufficient'];

/**
 * Marks each undecided finding that another attempt at the same fault has decided. That attempt must
 * have done the same, with enough evidence, and passed the check for the subjects in doubt. A
 * failure is never marked.
 * @param ofOwnLoad the findings of the run's own load, which has the guards
 */
export function withRepeats(
  findings: readonly Finding[],
  { run, perFault, hasEnded }: Attempts,
  ofOwnLoad: readonly Finding[] = findings,
): readonly Finding[] {
  const series = Map.groupBy(perFault, ({ fault }) => firstAttemptOf(fault.id));
  if (series.size === perFault.length) return findings;
  return findings.map((finding) => {
    const attempts = series.get(firstAttemptOf(finding.faultId ?? '')) ?? [];
    const own = attempts.find(({ fault }) => fault.id === finding.faultId);
    if (!own || attempts.length === 1 || !isRepeatable(run, own, finding)) return finding;
    const deciding = attempts.find(({ fault }) => {
      const passes = passesOf(findings, fault, finding);
      return (
        passes.length > 0 &&
        isSameTest(own.fault, fault) &&
        guards.every((id) => passesOf(ofOwnLoad, fault, { id }).length > 0) &&
        clears('repeat', reasonOf(finding), {
          inDoubt: finding.subjects ?? [],
          passed: passes.flatMap(({ subjects = [] }) => subjects),
          hasEnded: fault.beginUs > own.fault.beginUs || hasEnded(finding),
        })
      );
    });
    return deciding ? { ...finding, decidedBy: deciding.fault.id } : finding;
  });
}

/** An attempt's findings of one check, if all of them passed. */
function passesOf(
  findings: readonly Finding[],
  fault: IndexedFault,
  { id, probe }: Pick<Finding, 'id' | 'probe'>,
): readonly Finding[] {
  const found = findings.filter(
    (one) => one.id === id && one.probe === probe && one.faultId === fault.id,
  );
  return found.every(({ verdict }) => verdict === 'pass') ? found : [];
}

function isSameTest(one: IndexedFault, other: IndexedFault): boolean {
  return one.held === other.held && haveSameRoles(one.targets, other.targets);
}

/** Whether a finding is undecided for a reason that another attempt may not have. */
export function isRepeatable(run: RunIndex, account: FaultAccount, finding: Finding): boolean {
  const { id, verdict, expectedRed, contradiction } = finding;
  if (verdict !== 'inconclusive' || expectedRed || contradiction !== undefined) return false;
  if (!checkTraits[id].decidedByRepeat || traitsOf(account.fault.name).irreversible) return false;
  return mayClear('repeat', reasonOf(finding)) && cameBackSafely(run, account, id);
}

/** Whether the set-up became healthy, and this check saw no second owner once that was due. */
function cameBackSafely(run: RunIndex, { fault, recovery }: FaultAccount, id: CheckId): boolean {
  const { parts, baseUs } = recovery;
  if (baseUs === null) return false;
  const healthy = parts.find(({ toUs, violations }) => toUs > baseUs && violations.length === 0);
  if (!healthy) return false;
  const dueUs = Math.min(healthy.toUs, baseUs + recoveryMs(run, fault) * 1000);
  return parts
    .filter(({ toUs }) => toUs > dueUs)
    .flatMap(({ violations }) => violations)
    .every(
      ({ check, contradiction, violation }) =>
        check !== id || !(contradiction || violation.kind === 'too-many-masters'),
    );
}
