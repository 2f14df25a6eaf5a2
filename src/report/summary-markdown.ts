import { formatMs } from '../model/duration.ts';
import type { FaultRecord } from '../model/fault.ts';
import { masteredShard, silentFromMs, targetRoleText } from '../model/fault.ts';
import type { Report } from '../model/report.ts';
import { answers, answersMarkdown, headline } from './answers.ts';
import { besideLines } from './beside-lines.ts';
import { causesOf } from './causes.ts';
import type { Comparison } from './compare/compare.ts';
import { outcomes } from './fault-words.ts';
import { escapedCell as cell, folded, withinLimit } from './markdown.ts';
import { faultGantt, rateChart } from './mermaid.ts';
import { mostTelling } from './most-telling.ts';
import type { RateSlices } from './rate-slices.ts';
import { provenLines, stageLines } from './statistics-lines.ts';
import { checksMarkdown, marks } from './summary-checks.ts';
import { duplicateTally, lostTally, tallyText } from './tally.ts';
import { timeText } from './time-text.ts';
import { signedText, sinceText, timelineRows } from './timeline-rows.ts';
import { warningsMarkdown } from './warning-text.ts';

const maxLines = 40;

/** Of a long campaign those are drawn that tell most: mermaid draws each on its reader's machine. */
const maxCharts = 10;

/** What the summary shows beyond the report itself; null when it is not available. */
interface Surroundings {
  /** The load over time. */
  readonly rates: RateSlices | null;
  /** The comparison with the previous run. */
  readonly lastTime: Comparison | null;
}

/** summary.md: first the answers and reasons, then the evidence. */
export function summaryMarkdown(
  report: Report,
  { rates, lastTime }: Surroundings = { rates: null, lastTime: null },
): string {
  const parts = [
    `## ${verdictMarks[report.verdict]}: ${cell(headline(report))}`,
    answersMarkdown(answers(report, lastTime)),
    causes(report),
    warningsMarkdown(report.warnings),
    ...drawn(report),
    rates === null ? '' : rateChart(rates),
    failovers(report),
    checksMarkdown(report.checks),
    moments(report),
    ends(report),
    operations(report),
    surroundings(report),
  ];
  return withinLimit(`${parts.filter((part) => part !== '').join('\n\n')}\n`, 'report.json');
}

function causes(report: Report): string {
  const lines = causesOf(report);
  if (lines.length === 0) return '';
  const shown = lines.slice(0, maxLines).map(({ text, checks: red }) => {
    const ids = [...new Set(red.map(({ id }) => id))];
    return `- ${cell(text)}${ids.length > 0 ? ` (${ids.join(', ')})` : ''}`;
  });
  const more = lines.length > maxLines ? [`- and ${lines.length - maxLines} more`] : [];
  return [report.verdict === 'pass' ? '### Worth knowing' : '### Why', '', ...shown, ...more].join(
    '\n',
  );
}

const verdictMarks = {
  pass: '✅ Pass',
  fail: '❌ Fail',
  inconclusive: '❔ Not enough evidence',
  error: '💥 Error',
} as const;

/** The fault that tells most in sight, the others folded. */
function drawn({ faults }: Report): readonly string[] {
  const [first, ...others] = mostTelling(faults, maxCharts).map(faultGantt).filter(Boolean);
  if (first === undefined) return [];
  return others.length === 0
    ? [first]
    : [first, folded('The other faults drawn', [others.join('\n\n')])];
}

function moments({ faults }: Report): string {
  return faults.length === 0 ? '' : folded('Every moment of each fault', faults.map(timeline));
}

function timeline(fault: FaultRecord): string {
  const { low, high } = predicted(fault);
  const rows = timelineRows(fault).map(
    ({ what, atMs, sinceStopMs }) =>
      `| ${what} | ${atMs === null ? '–' : formatMs(atMs)} | ${signedText(sinceStopMs)} |`,
  );
  return [
    `### ${fault.id}: ${fault.name} of ${cell(fault.target.pod)} (${fault.mode})`,
    '',
    `${cell(fault.target.pod)} was ${fault.target.role}${masteredShard(fault.target) === null ? '' : ` of ${cell(masteredShard(fault.target) ?? '')}`} at ${cell(fault.oldIp ?? 'an unknown address')}, and is now at ${cell(fault.newIp ?? 'no address')}.${low === null ? '' : ` Predicted promotion if it stays down: ${low} to ${high} after the exit.`}`,
    '',
    `| moment | in the run | ${sinceText(fault)} |`,
    '|---|---|---|',
    ...rows,
    '',
  ].join('\n');
}

function predicted({ predictedMs }: FaultRecord) {
  return predictedMs
    ? { low: formatMs(predictedMs.lowMs), high: formatMs(predictedMs.highMs) }
    : { low: null, high: null };
}

function ends({ beside }: Report): string {
  if (!beside) return '';
  return ['### Told to stop, and not', '', ...besideLines(beside).map((line) => `- ${line}`)].join(
    '\n',
  );
}

/** One line for each victim, so that the faults can be compared. */
function failoverRows(faults: Report['faults']): readonly string[] {
  const between = (from: number | null, to: number | null) =>
    from === null || to === null ? '–' : formatMs(Math.max(0, to - from));
  return [
    '| | fault | victim | came out | new master after | writes again after | verdict |',
    '|---|---|---|---|---|---|---|',
    ...faults.map(({ id, name, target, mode, timeline, verdict, draws = [] }) => {
      const drawn = draws.map(({ of, among }) => `, drawn of ${among.length} ${of}`).join('');
      const victim = `${target.pod}, ${targetRoleText(target)}${drawn}`;
      const goneMs = silentFromMs(timeline);
      const promoted = between(goneMs, timeline.promotedMs);
      const served = between(goneMs, timeline.firstOkMs);
      return `| ${id} | ${name} | ${cell(victim)} | ${outcomes[mode]} | ${promoted} | ${served} | ${verdict ? marks[verdict] : '–'} |`;
    }),
  ];
}

function failovers({ statistics, faults }: Report): string {
  if (statistics === null) return '';
  const list = (lines: readonly string[]) => lines.map((line) => `- ${line}`);
  return [
    '### Failovers',
    list(provenLines(statistics)).join('\n'),
    failoverRows(faults).join('\n'),
    folded('How long each stage took', list(stageLines(statistics))),
  ]
    .filter((part) => part !== '')
    .join('\n\n');
}

function operations(report: Report): string {
  const o = report.operations;
  const us = (value: number | null) => (value === null ? '–' : `${(value / 1000).toFixed(1)} ms`);
  return [
    '### Requests',
    '',
    '| attempted | ok | rejected | unknown | lost | applied twice | applied though rejected | final counter |',
    '|---|---|---|---|---|---|---|---|',
    `| ${o.attempted} | ${o.ok} | ${o.rejected} | ${o.indeterminate} | ${tallyText(lostTally(report))} | ${tallyText(duplicateTally(report))} | ${o.phantom} | ${o.finalCounter ?? '–'} |`,
    '',
    `Latency of acknowledged requests: p50 ${us(o.latencyUs.p50)}, p95 ${us(o.latencyUs.p95)}, p99 ${us(o.latencyUs.p99)}, max ${us(o.latencyUs.max)}.`,
  ].join('\n');
}

function surroundings(report: Report): string {
  const { environment: e, run } = report;
  const lines = [
    `Provider ${e.provider}, Kubernetes ${e.kubernetes}, Redis ${e.redis}, topology ${e.topology}, seed ${run.seed}.`,
    timeText(report),
  ];
  return lines.map(cell).join('\n');
}
