/** The headline figures cover all attempts. `compare` and `trend` take only the unmarked ones. */

import type { AttemptFigures, Report } from '../../model/report.ts';

/** Why a figure may be longer than the set-up deserves. */
export interface Mark {
  /** Follows the figure, in parentheses. */
  readonly label: string;
  readonly text: string;
}

/** A report that has only some attempts, and their mark if they have one. */
export interface AttemptGroup {
  readonly report: Report;
  readonly mark?: Mark;
}

/** The unmarked attempts, then the marked ones. A group without attempts is left out. */
export function attemptGroups(report: Report): readonly AttemptGroup[] {
  if (!report.attempts) return [{ report }];
  const { marks, marked } = report.attempts;
  const ids = marks.map(({ faultId }) => faultId);
  const mark = marks.every(({ stalled }) => stalled)
    ? { label: 'host stalled', text: 'a stall of the host may have lengthened it' }
    : { label: 'undecided', text: 'it is from an attempt that was undecided' };
  return [
    { report: unmarkedPart(report) },
    { report: partOf(report, marked, (id) => ids.includes(id)), mark },
  ].filter((group) => group.report.faults.length > 0);
}

/** The report with the times of its unmarked attempts only. */
export function unmarkedPart(report: Report): Report {
  if (!report.attempts) return report;
  const { marks, unmarked } = report.attempts;
  return partOf(report, unmarked, (id) => marks.every(({ faultId }) => faultId !== id));
}

export function markedText(figure: string, mark?: Pick<Mark, 'label'>): string {
  return mark ? `${figure} (${mark.label})` : figure;
}

function partOf(
  { attempts: _, ...report }: Report,
  { probes, workloads, ...outage }: AttemptFigures,
  has: (faultId: string) => boolean,
): Report {
  const { eventLines, faults, trials } = report;
  const { longestSurvivingGap, outageBudget, ...operations } = report.operations;
  // The trials have no ids, but one outage for each timed fault if all of them were decided.
  const timed = [...new Set(faults.filter(({ untimed }) => !untimed).map(({ id }) => id))];
  const outagesMs = timed.length === trials.outagesMs.length ? trials.outagesMs : [];
  return {
    ...report,
    faults: faults.filter(({ id }) => has(id)).map(({ untimed, ...fault }) => fault),
    operations: { ...operations, ...outage },
    trials: { ...trials, outagesMs: outagesMs.filter((_, at) => has(timed[at] ?? '')) },
    probes,
    workloads,
    ...(eventLines && {
      eventLines: { ...eventLines, work: eventLines.work.filter(({ faultId }) => has(faultId)) },
    }),
  };
}
