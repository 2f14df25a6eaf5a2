import type { Report } from '../../model/report.ts';
import { clientTable } from './client-table.ts';
import { eventLineTable } from './event-line-table.ts';
import { probeTable } from './probe-table.ts';
import { routeTable } from './route-table.ts';
import type { Section } from './section.ts';
import { workloadTable } from './workload-table.ts';

/** The tables that a report has about the user's application, in the order of the summaries. */
export function applicationSections(report: Report): readonly Section[] {
  return [
    report.clients && clientTable(report.clients),
    report.workloads && workloadTable(report.workloads, report.eventLines),
    report.routes && routeTable(report.routes),
    report.probes && probeTable(report.probes),
    report.eventLines && eventLineTable(report.eventLines),
  ].filter((section) => section !== undefined);
}
