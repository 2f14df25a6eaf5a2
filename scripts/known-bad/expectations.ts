import type { Report } from '../../src/model/report.ts';
import type { CheckId } from '../../src/model/verdict/finding.ts';
import { type ControlName, controls, type Entry, entries } from './entries.ts';

export function failedChecks(report: Report | null): readonly CheckId[] {
  const failed = report?.checks.filter(({ verdict }) => verdict === 'fail');
  return [...new Set(failed?.map(({ id }) => id))];
}

/** How the report of a known-bad set-up differs from what its entry expects; null if it does not. */
export function entryMismatch(entry: Entry, report: Report): string | null {
  const { failingCheck, cause } = entry;
  const failures = report.checks.filter(
    ({ id, verdict }) => id === failingCheck && verdict === 'fail',
  );
  if (failures.length === 0) {
    return `${failingCheck} did not fail (verdict ${report.verdict}: ${report.reasons.join('; ')})`;
  }
  const causes = failures.map((check) => check.cause?.id ?? 'unknown');
  if (!causes.includes(cause)) {
    return `${failingCheck} failed for another reason than ${cause}: ${causes.join(', ')}`;
  }
  if (failures.some((check) => check.cause && !check.fix)) return `${cause} has no fix`;
  const victim = report.faults[0]?.target.pod ?? 'the victim';
  if (entry.namesVictim && !failures.some(({ observed }) => observed.includes(victim))) {
    return `${failingCheck} does not name ${victim}`;
  }
  const unwanted = failedChecks(report).filter((id) => entry.unaffectedChecks?.includes(id));
  if (unwanted.length > 0) return `${unwanted.join(', ')} must not fail`;
  if (report.verdict !== 'fail')
    return `verdict ${report.verdict}, although ${failingCheck} failed`;
  return modeMismatch(entry, report);
}

/** The same for a control: the run must pass, and so must each check that its entries fail. */
export function controlMismatch(name: ControlName, report: Report): string | null {
  if (report.verdict !== 'pass') return `verdict ${report.verdict}: ${report.reasons.join('; ')}`;
  for (const { failingCheck: id } of entries.filter(({ control }) => control === name)) {
    const verdict = report.checks.find((check) => check.id === id)?.verdict ?? 'absent';
    if (verdict !== 'pass') return `${id} is ${verdict}`;
  }
  return modeMismatch(controls[name], report);
}

function modeMismatch({ mode }: Pick<Entry, 'mode'>, { faults }: Report): string | null {
  const seen = faults[0]?.mode ?? 'nothing';
  return mode === undefined || seen === mode ? null : `the victim was ${seen}, not ${mode}`;
}
