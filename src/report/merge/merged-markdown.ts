import type { Report } from '../../model/report.ts';
import { answersMarkdown } from '../answers/answers.ts';
import { reservationOf, verdictText } from '../answers/losses.ts';
import { rtoText } from '../answers/rto.ts';
import { tallyText } from '../answers/tally.ts';
import { overviewComment } from '../comment.ts';
import { escapedCell, folded, withinLimit } from '../markdown.ts';
import { markdownTable } from '../tables/tables.ts';
import { detailLines, detailsTitle, failoverLines } from '../text/statistics-lines.ts';
import { warningsMarkdown } from '../text/warning-text.ts';
import { lossMark, markedVerdict, verdictMarks } from '../verdict-marks.ts';
import type { MergedReport } from './merge.ts';
import { lossOfPasses, mergedAnswers } from './merged-answers.ts';

const runHeads = ['verdict', 'seed', 'provider', 'Redis', 'fault', 'write outage', 'lost', 'run'];

const maxReasons = 40;

/** The first reasons, and how many there are besides. */
export function shownReasons(reasons: readonly string[]): readonly string[] {
  const more = reasons.length - maxReasons;
  if (more <= 0) return reasons;
  return [...reasons.slice(0, maxReasons), `and ${more} more, in merged.json`];
}

const listed = (line: string) => `- ${line}`;

/** The result of the whole matrix, for a job summary. */
export function mergedMarkdown(merged: MergedReport): string {
  const { verdict, runs, reasons, statistics, operations: o } = merged;
  const rows = runs.map((run) => [
    markedVerdict(run.verdict),
    run.seed,
    escapedCell(run.provider),
    escapedCell(run.redis),
    escapedCell(run.fault),
    run.rto ? rtoText(run.rto) : '–',
    lostText(run),
    run.id,
  ]);
  const why = shownReasons(reasons).map((reason) => listed(escapedCell(reason)));
  const reserved = reservationOf(merged, lossOfPasses(merged));
  const parts = [
    `## ${reserved === null ? verdictMarks[verdict] : lossMark} ${verdictText(countsText(merged), reserved)}`,
    answersMarkdown(mergedAnswers(merged)),
    why.length > 0 ? ['### Why', '', ...why].join('\n') : '',
    warningsMarkdown(merged.warnings),
    statistics === null
      ? ''
      : [
          '### Faults',
          failoverLines(statistics).map(listed).join('\n'),
          folded(detailsTitle, detailLines(statistics).map(listed)),
        ]
          .filter((part) => part !== '')
          .join('\n\n'),
    ['### Runs', '', ...markdownTable(runHeads, rows)].join('\n'),
    `${o.attempted} requests in total: ${o.ok} acknowledged, ${o.rejected} rejected, ${o.indeterminate} indeterminate; lost ${tallyText({ count: o.lost, exact: o.lostExact })}, applied twice ${tallyText({ count: o.duplicate, exact: o.duplicateExact })}, rejected but applied ${o.phantom}.`,
  ];
  return withinLimit(`${parts.filter((part) => part !== '').join('\n\n')}\n`, 'merged.json');
}

export function mergedComment(merged: MergedReport, reports: readonly Report[]): string {
  const runs = reports.map((report) => ({
    name: `seed ${report.run.seed}`,
    report,
    decides: true,
  }));
  return overviewComment(merged, mergedMarkdown(merged), runs);
}

/** A run without the evidence must not show 0. */
export function lostText(run: MergedReport['runs'][number]): string {
  const { lost, lostExact, lostWrites, otherKeysLost } = run;
  if (otherKeysLost && !lostWrites) return 'other keys';
  if (lost > 0 || lostWrites === false) return tallyText({ count: lost, exact: lostExact });
  return lostWrites === null ? 'not measured' : 'yes';
}

/** `20 runs: 18 pass, 1 fail, 1 inconclusive`. */
export function countsText({ runs, counts }: MergedReport): string {
  const said = (['pass', 'fail', 'inconclusive', 'error'] as const)
    .filter((verdict) => counts[verdict] > 0)
    .map((verdict) => `${counts[verdict]} ${verdict}`);
  return `${runs.length} run${runs.length === 1 ? '' : 's'}: ${said.join(', ')}`;
}
