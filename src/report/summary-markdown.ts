import { formatMs } from '../model/duration.ts';
import type { FaultRecord } from '../model/fault.ts';
import { masteredShard, silentFromMs, targetRoleText } from '../model/fault.ts';
import { loadEntryText } from '../model/operation.ts';
import type { Report } from '../model/report.ts';
import { manualLink } from '../model/text/manual-link.ts';
import type { Finding } from '../model/verdict/finding.ts';
import type { Fix } from '../model/verdict/fix.ts';
import { answersMarkdown, inShort, keyAnswers } from './answers/answers.ts';
import { headline } from './answers/headline.ts';
import { requestCounts } from './answers/tally.ts';
import { attemptLines, attemptsTitle } from './attempts.ts';
import { briefFile, briefPurpose, hasBrief } from './brief.ts';
import { causesOf } from './causes.ts';
import type { Comparison } from './compare/compare.ts';
import { escapedCell as cell, folded, joinBlocks, withinLimit } from './markdown.ts';
import { faultGantt, rateChart } from './mermaid.ts';
import { mostRelevant } from './most-relevant.ts';
import type { RateSlices } from './rate-slices.ts';
import { checksMarkdown } from './summary-checks.ts';
import { applicationSections } from './tables/application-sections.ts';
import { doseHeads, doseRows } from './tables/dose-rows.ts';
import { sectionMarkdown } from './tables/section-markdown.ts';
import { markdownTable } from './tables/tables.ts';
import { signedText, sinceText, timelineRows } from './tables/timeline-rows.ts';
import { repeatSuffix, reservationOfRun } from './text/badge.ts';
import { diagnosticsMarkdown, type Seen, withDiagnostics } from './text/diagnostics-text.ts';
import { environmentText } from './text/environment-text.ts';
import { faultName, modeName, outcomeName, shownPrediction } from './text/fault-text.ts';
import { fixMarkdown, patchMarkdown, withFixes } from './text/fix-text.ts';
import { chartDefaults, noteSections } from './text/projection-text.ts';
import { detailLines, detailsTitle, failoverLines } from './text/statistics-lines.ts';
import { stopModeLines } from './text/stop-mode-lines.ts';
import { timeText } from './text/time-text.ts';
import { warningsMarkdown } from './text/warning-text.ts';
import { lossMark, markedTitle, markedVerdict } from './verdict-marks.ts';

const maxLines = 40;

/** Limits the charts of a long campaign, because the reader's browser renders each one. */
const maxCharts = 10;

/** What the summary shows beyond the report itself; null when it is not available. */
interface SummaryExtras {
  /** The load over time. */
  readonly rates: RateSlices | null;
  /** The comparison with the previous run. */
  readonly lastTime: Comparison | null;
}

/** summary.md: first the answers and reasons, then the evidence. */
export function summaryMarkdown(
  report: Report,
  { rates, lastTime }: SummaryExtras = { rates: null, lastTime: null },
): string {
  const parts = [
    summaryHeading(report),
    ...chartDefaults(report).lines.map((line) => `> ${cell(line)}`),
    answersMarkdown(keyAnswers(report, lastTime).map(inShort)),
    detailsMarkdown(report, [...faultCharts(report), rates === null ? '' : rateChart(rates)]),
  ];
  return withinLimit(`${joinBlocks(parts)}\n`, 'report.json');
}

/** Everything below the answers. */
export function detailsMarkdown(report: Report, charts: readonly string[] = []): string {
  return joinBlocks([
    causes(report),
    hasBrief(report) ? `\`${briefFile}\` ${briefPurpose}` : '',
    ...subjectBlocks(report),
    warningsMarkdown(report.warnings),
    ...noteSections(report).map(({ title, lines }) =>
      [`### ${title}`, '', ...lines.map((line) => `- ${cell(line)}`)].join('\n'),
    ),
    ...charts,
    ...recordBlocks(report),
  ]);
}

/** The details without causes, warnings and notes, for a page that has said those. */
export function evidenceBlocks(report: Report): readonly string[] {
  return [...subjectBlocks(report), ...faultCharts(report), ...recordBlocks(report)];
}

function subjectBlocks(report: Report): readonly string[] {
  return [patchMarkdown(report.patch), ...applicationSections(report).map(sectionMarkdown)];
}

function recordBlocks(report: Report): readonly string[] {
  const shortened = keyAnswers(report, null).filter((one) => inShort(one).more !== one.more);
  return [
    shortened.length > 0 ? folded('The figures in full', [answersMarkdown(shortened)]) : '',
    failovers(report),
    repeats(report),
    checksMarkdown(report.checks),
    timelines(report),
    stopModes(report),
    operations(report),
    limitations(report),
    footer(report),
  ];
}

function causes(report: Report): string {
  const lines = withDiagnostics(withFixes(causesOf(report)));
  if (lines.length === 0) return '';
  const listed = lines.filter(({ leftover }, at) => at < maxLines || leftover);
  const shown = listed.flatMap(causeMarkdown);
  const more = lines.length > listed.length ? [`- and ${lines.length - listed.length} more`] : [];
  return [report.verdict === 'pass' ? '### Notes' : '### Why', '', ...shown, ...more].join('\n');
}

interface ShownCause {
  readonly text: string;
  readonly checks: readonly Finding[];
  readonly diagnostics: readonly Seen[];
  readonly fix?: Fix;
}

/** A cause as a list item, with what was seen and its fix below it. */
export function causeMarkdown({ text, checks, diagnostics, fix }: ShownCause): readonly string[] {
  const ids = [...new Set(checks.map(({ id }) => id))];
  const cause = checks[0]?.cause?.id;
  const about = cause ? `; cause [${cell(cause)}](${manualLink('cause', cause)})` : '';
  const source = ids.length > 0 ? ` (${ids.join(', ')}${about})` : '';
  return [`- ${cell(text)}${source}`, ...diagnosticsMarkdown(diagnostics), ...fixMarkdown(fix)];
}

export function summaryHeading(report: Report): string {
  const reserved = reservationOfRun(report);
  const repeat = repeatSuffix(report);
  const title =
    reserved === null
      ? markedTitle(report.verdict) + repeat
      : `${lossMark} Pass${repeat}, ${reserved}`;
  return `## ${title}: ${cell(headline(report))}`;
}

/** The chart of the most relevant fault; the others are folded. */
function faultCharts({ faults }: Report): readonly string[] {
  const [first, ...others] = mostRelevant(faults, maxCharts).map(faultGantt).filter(Boolean);
  if (first === undefined) return [];
  return others.length === 0
    ? [first]
    : [first, folded('Charts of the other faults', [others.join('\n\n')])];
}

function timelines({ faults, operations }: Report): string {
  const tables = faults.map((fault) => timeline(fault, loadEntryText(operations)));
  return faults.length === 0 ? '' : folded('Timeline of each fault', tables);
}

function timeline(fault: FaultRecord, entry: string): string {
  const { low, high } = predicted(fault);
  const rows = timelineRows(fault, entry).map(({ what, atMs, sinceStopMs }) => [
    what,
    atMs === null ? '–' : formatMs(atMs),
    signedText(sinceStopMs),
  ]);
  return [
    `### ${fault.id}: ${cell(faultName(fault))} of ${cell(fault.target.pod)} (${modeName(fault)})`,
    '',
    `${cell(fault.target.pod)} was ${fault.target.role}${masteredShard(fault.target) === null ? '' : ` of ${cell(masteredShard(fault.target) ?? '')}`} at ${cell(fault.oldIp ?? 'an unknown address')}, and is now at ${cell(fault.newIp ?? 'no address')}.${low === null ? '' : ` Predicted promotion if it stays down: ${low} to ${high} after the exit.`}`,
    '',
    ...markdownTable(['event', 'in the run', sinceText(fault)], rows),
    '',
    ...(fault.dose
      ? [
          ...markdownTable(
            doseHeads,
            doseRows(fault).map((row) => row.map(cell)),
          ),
          '',
        ]
      : []),
  ].join('\n');
}

function predicted(fault: FaultRecord) {
  const predictedMs = shownPrediction(fault);
  return predictedMs
    ? { low: formatMs(predictedMs.lowMs), high: formatMs(predictedMs.highMs) }
    : { low: null, high: null };
}

function stopModes({ beside }: Report): string {
  if (!beside) return '';
  return [
    '### Graceful and abrupt shutdown',
    '',
    ...stopModeLines(beside).map((line) => `- ${line}`),
  ].join('\n');
}

/** One line for each target, so that the faults can be compared. */
function failoverRows(faults: Report['faults']): readonly string[] {
  const between = (from: number | null, to: number | null) =>
    from === null || to === null ? '–' : formatMs(Math.max(0, to - from));
  const heads = [
    '',
    'fault',
    'target',
    'outcome',
    'promoted after',
    'writes resumed after',
    'verdict',
  ];
  const rows = faults.map((fault) => {
    const { id, name, target, timeline, verdict, draws = [] } = fault;
    const drawn = draws.map(({ of, among }) => `, chosen out of ${among.length} ${of}`).join('');
    const targetText = `${target.pod}, ${targetRoleText(target)}${drawn}`;
    const goneMs = silentFromMs(timeline);
    const promoted = between(goneMs, timeline.promotedMs);
    const served = between(goneMs, timeline.firstOkMs);
    const mark = verdict ? markedVerdict(verdict) : '–';
    return [id, name, cell(targetText), outcomeName(fault), promoted, served, mark];
  });
  return markdownTable(heads, rows);
}

function repeats(report: Report): string {
  const lines = attemptLines(report)
    .slice(0, maxLines)
    .map((line) => `- ${cell(line)}`);
  return lines.length === 0 ? '' : [`### ${attemptsTitle}`, '', ...lines].join('\n');
}

function failovers({ statistics, faults, checks }: Report): string {
  if (statistics === null) return '';
  const list = (lines: readonly string[]) => lines.map((line) => `- ${line}`);
  return [
    '### Faults',
    list(failoverLines(statistics, checks)).join('\n'),
    failoverRows(faults).join('\n'),
    folded(detailsTitle, list(detailLines(statistics))),
  ]
    .filter((part) => part !== '')
    .join('\n\n');
}

function operations(report: Report): string {
  const o = report.operations;
  const us = (value: number | null) => (value === null ? '–' : `${(value / 1000).toFixed(1)} ms`);
  const columns = [
    ...(['attempted', 'ok', 'rejected', 'indeterminate'] as const).map(
      (name) => [name, o[name]] as const,
    ),
    ...requestCounts(report),
  ];
  return [
    '### Requests',
    '',
    ...markdownTable(
      columns.map(([title]) => title),
      [columns.map(([, value]) => value)],
    ),
    '',
    `Latency of acknowledged requests: p50 ${us(o.latencyUs.p50)}, p95 ${us(o.latencyUs.p95)}, p99 ${us(o.latencyUs.p99)}, max ${us(o.latencyUs.max)}.`,
  ].join('\n');
}

/** A longer list of limitations is folded. */
const maxOpenLimitations = 5;

/** What the run did not test, or tested differently from production. */
function limitations({ environment: { fidelity } }: Report): string {
  if (fidelity.length === 0) return '';
  const lines = fidelity.map((line) => `- ${cell(line)}`);
  return lines.length > maxOpenLimitations
    ? folded('Limitations of this run', lines)
    : ['### Limitations of this run', '', ...lines].join('\n');
}

function footer(report: Report): string {
  const lines = [`${environmentText(report)}, seed ${report.run.seed}.`, timeText(report)];
  return lines.map(cell).join('\n');
}
