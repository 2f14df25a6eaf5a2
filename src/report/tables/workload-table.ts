import type { WorkloadResult } from '../../model/application/workload.ts';
import { formatMs } from '../../model/duration.ts';
import type { EventLineResults } from '../../model/schema/event-line-results.ts';
import { standstillText } from './event-line-table.ts';
import type { Section } from './section.ts';

export const workloadsNote =
  'A workload that is ready may still do no work; only probes and event lines show that.';
/** report.json has all rows. */
const maxRows = 50;

const order = ['fail', 'inconclusive', 'pass', null];

/** The worst come first. */
export function workloadTable(
  workloads: readonly WorkloadResult[],
  eventLines?: EventLineResults,
): Section {
  const more = workloads.length - maxRows;
  const hasConnections = workloads.some(({ connection }) => connection !== undefined);
  const note = more > 0 ? `${more} more are in report.json. ${workloadsNote}` : workloadsNote;
  return {
    id: 'workloads',
    title: 'Your workloads',
    caption: note,
    note,
    heads: [
      'workload',
      'result',
      'exits',
      'not ready',
      ...(hasConnections ? ['connection'] : []),
      'what happened',
    ],
    rows: workloads
      .toSorted((a, b) => order.indexOf(a.verdict) - order.indexOf(b.verdict))
      .slice(0, maxRows)
      .map(({ name, verdict, exits, notReadyMs, job, reason, connection }) => ({
        name,
        verdict,
        cells: [
          String(exits),
          notReadyMs ? formatMs(notReadyMs) : '–',
          ...(hasConnections ? [connection?.text ?? '–'] : []),
          [
            ...failedWork(name, eventLines),
            ...(job !== undefined && verdict === null ? [job] : []),
            reason,
          ].join('; '),
        ],
      })),
  };
}

/** A row's result is that of `app-survives`, which a stuck worker passes while it stays ready. */
function failedWork(name: string, eventLines?: EventLineResults): readonly string[] {
  const failed = eventLines?.work.find((work) => work.workload === name && work.verdict === 'fail');
  return failed ? [`it stood still for ${standstillText(failed)}, which fails work-resumes`] : [];
}
