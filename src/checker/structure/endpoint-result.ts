import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { CheckId, Finding } from '../../model/verdict/finding.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import type { Risk } from '../../model/verdict/warning.ts';

/** What the results at one address add to a check. */
export interface EndpointResult extends Pick<Finding, 'doubt'> {
  readonly id: CheckId;
  readonly verdict: 'pass' | 'fail' | 'inconclusive';
  readonly observed: string;
  readonly symptoms: readonly Symptom[];
  readonly risks?: readonly Risk[];
  readonly faultId: string;
}

/** Adds the results at one address to the finding of a check, or creates that finding. */
export function mergeResult(
  findings: readonly Finding[],
  result: EndpointResult,
): readonly Finding[] {
  const { id, verdict, observed, symptoms, risks = [], faultId } = result;
  const doubt = verdict === 'inconclusive' && { doubt: result.doubt ?? 'ambiguous' };
  const at = findings.findIndex((finding) => finding.id === id);
  const old = findings[at];
  if (!old) {
    const expected = "clients that connect to the master's address reach the present master";
    const more = {
      ...(symptoms.length > 0 ? { symptoms } : {}),
      ...(risks.length > 0 ? { risks } : {}),
    };
    return [
      ...findings,
      { id, verdict, expected, observed, evidence: [observed], faultId, ...doubt, ...more },
    ];
  }
  const evidence = shortened([observed, ...old.evidence]);
  const isWorse =
    (verdict === 'fail' && old.verdict !== 'fail') ||
    (verdict === 'inconclusive' && old.verdict === 'pass');
  const { note: _, doubt: __, ...rest } = old;
  const next: Finding = isWorse
    ? {
        ...rest,
        verdict,
        observed,
        evidence,
        ...doubt,
        ...(symptoms.length > 0 ? { symptoms } : {}),
      }
    : {
        ...old,
        // A doubt that no repeat clears outweighs the other.
        ...(old.verdict === 'inconclusive' && result.doubt === undefined && doubt),
        evidence,
        ...(risks.length > 0 ? { risks: [...(old.risks ?? []), ...risks] } : {}),
      };
  return findings.with(at, next);
}
