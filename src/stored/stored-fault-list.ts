import { defaultFault } from '../model/fault.ts';
import { type FaultList, faultId } from '../model/fault-step.ts';
import type { EvidenceFile, Report } from '../model/report.ts';
import { topologyOf } from '../topology/catalogue.ts';
import { asInjected, expandFaults } from '../topology/fault-list.ts';
import { faultListPart, sha256OfValue } from './evidence-files.ts';
import { migrateReport } from './migrate.ts';

export function faultListDigest(list: FaultList): EvidenceFile {
  return { file: faultListPart, sha256: sha256OfValue(list) };
}

/** The list as its run wrote it. Without one, the checker derives it from the plan and the events. */
export function writtenFaultList({ faultList, evidence }: Report): FaultList | null {
  const digest = evidence?.find(({ file }) => file === faultListPart);
  return faultList && digest?.sha256 === sha256OfValue(faultList) ? faultList : null;
}

/**
 * Gives a report of a release up to 1.8.0 its list of faults. Its plan has no `defaultCrash`, so only
 * a written crash is in the list, and its deletions have the holds that they ran with.
 */
export function withFaultList(report: Report): Report {
  if (report.faultList || !report.plan.faults || !Array.isArray(report.faults)) return report;
  const injected = report.faults.map(({ id, name, hold, return: returned }) => ({
    id,
    name,
    hold,
    ...(returned?.planned && { return: returned.planned }),
  }));
  const facts = {
    topology: topologyOf(report.environment.topology),
    mayForget: injected.some(({ id, name }) => id === faultId(2) && name === defaultFault),
  };
  const list = expandFaults(migrateReport(report).plan, facts);
  return { ...report, faultList: asInjected(list, injected) };
}
