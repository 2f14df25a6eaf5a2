import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { namingAll, type Warning } from '../../model/verdict/warning.ts';
import { fixContext, fixOf } from '../fixes/fix.ts';
import type { RunIndex } from '../run-index.ts';
import { warningCatalogue } from './catalogue.ts';
import type { Occurrence } from './warning.ts';

/**
 * One warning for each risk that the run saw. It has the message of the last occurrence, which
 * includes what earlier faults left behind, the subjects of all, and their evidence, the newest first.
 *
 * @param explained the occurrences that needed the causes, by their warning's id
 */
export function warningsOf(
  run: RunIndex,
  findings: readonly Finding[],
  explained: Readonly<Record<string, readonly Occurrence[]>> = {},
): readonly Warning[] {
  return Object.entries(warningCatalogue).flatMap(([id, { detect, fix: advice }]) => {
    const occurrences = explained[id] ?? detect?.(run, findings) ?? reportedByChecks(id, findings);
    const last = occurrences.at(-1);
    if (!last) return [];
    const lines = occurrences
      .toReversed()
      .flatMap(({ message, evidence }) => [
        ...evidence,
        ...(message === last.message ? [] : [message]),
      ]);
    const placed = { ...(last.advice ?? advice), ...(last.place && { place: last.place }) };
    const fix = fixOf(placed, fixContext(run, last.fault ?? null));
    const subjects = occurrences.flatMap(({ subject }) => subject ?? []);
    return {
      id,
      ...namingAll(last.message, subjects),
      evidence: shortened([...new Set(lines)]),
      fix,
    };
  });
}

function reportedByChecks(id: string, findings: readonly Finding[]): readonly Occurrence[] {
  return findings.flatMap(({ id: check, faultId, risks = [] }) => {
    const evidence = [`seen by ${check}${faultId === undefined ? '' : ` after fault ${faultId}`}`];
    return risks.filter((risk) => risk.id === id).map((risk) => ({ ...risk, evidence }));
  });
}
