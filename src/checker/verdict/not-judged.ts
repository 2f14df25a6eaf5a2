import type { CheckExemption, NotJudged } from '../../model/verdict/exemption.ts';
import { exemptionBounds } from '../../model/verdict/exemption-bounds.ts';
import type { Finding } from '../../model/verdict/finding.ts';

/** The exemptions that checks have declared on their findings. */
export function declaredExemptions(findings: readonly Finding[]): readonly CheckExemption[] {
  return findings.flatMap(({ id, faultId, exemptions = [] }) =>
    exemptions.map((one) => ({ ...one, check: id, faultId })),
  );
}

/**
 * One entry for each subject and type, with the first reason. A subject that its check failed all the
 * same, in another fault or at the end, has been judged.
 */
export function notJudgedOf(
  exemptions: readonly CheckExemption[],
  findings: readonly Finding[],
): readonly NotJudged[] {
  const entries = new Map<string, NotJudged>();
  for (const { type, check, subject, reason, faultId } of exemptions) {
    const failed = findings.filter(({ id, verdict }) => id === check && verdict === 'fail');
    if (failed.some(({ subjects }) => subjects?.some(({ name }) => name === subject.name)))
      continue;
    const key = `${type} ${subject.kind} ${subject.name}`;
    const bound = exemptionBounds[type];
    const entry = entries.get(key) ?? { type, check, subject, reason, bound, faultIds: [] };
    const isNew = faultId !== undefined && !entry.faultIds.includes(faultId);
    entries.set(key, isNew ? { ...entry, faultIds: [...entry.faultIds, faultId] } : entry);
  }
  return [...entries.values()];
}
