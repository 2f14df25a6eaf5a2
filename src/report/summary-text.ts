import { formatMs } from '../model/duration.ts';
import type { FaultRecord } from '../model/fault.ts';
import { silentFromMs, targetRoleText } from '../model/fault.ts';
import type { Finding } from '../model/finding.ts';
import type { Report } from '../model/report.ts';
import { answers, headline } from './answers.ts';
import { besideLines } from './beside-lines.ts';
import { causesOf } from './causes.ts';
import type { Comparison } from './compare/compare.ts';
import { replayOf } from './replay.ts';
import { statisticsLines } from './statistics-lines.ts';
import { duplicateTally, lostTally, tallyText } from './tally.ts';
import { adjustmentLines, warningLines } from './warning-text.ts';

/** The files of a report folder that the last line names. */
export const reportFiles: readonly string[] = [
  'report.html',
  'report.json',
  'summary.md',
  'history.ndjson',
  'events.ndjson',
];

/**
 * The end of a run for a terminal: each fault and each check first, and last, where it stays in sight, the verdict,
 * why, and the answers. `lastTime`: this run held against the one before; left out where nobody looked for one.
 */
export function summaryText(
  report: Report,
  reportDir: string,
  lastTime?: Comparison | null,
  files = reportFiles,
): string {
  const lines = [
    '',
    ...report.faults.flatMap(faultLines),
    ...lossLines(report),
    ...(report.statistics ? statisticsLines(report.statistics) : []),
    ...(report.beside ? besideLines(report.beside) : []),
    '',
    ...report.checks.flatMap(checkLines),
    ...(report.notApplicable ?? []).map(
      (id) => `  n/a   ${id.padEnd(22)} not applicable: added after the version that made this run`,
    ),
    '',
    ...verdictLines(report, lastTime),
    '',
    environmentLine(report),
    `report: ${reportDir}/${files.join(', ')}`,
  ];
  return `${lines.join('\n')}\n`;
}

function verdictLines(report: Report, lastTime?: Comparison | null): string[] {
  return [
    `${report.verdict.toUpperCase()}  ${headline(report)}`,
    ...causeLines(report),
    ...warningLines(report.warnings),
    '',
    ...answerLines(report, lastTime),
  ];
}

function environmentLine({ environment: e, run }: Report): string {
  return `${e.topology} on ${e.provider}, Redis ${e.redis}, seed ${run.seed}, ${formatMs(run.wallMs)}`;
}

/** After a campaign in which everything failed, an issue needs no more than this. */
const mostPasted = 5;

/**
 * The verdict as text for an issue or a chat: why, the answers, what the deciding checks saw, and
 * how to run it again.
 */
export function pastedText(report: Report, lastTime: Comparison | null): string {
  const deciding = report.checks.filter(
    ({ verdict, expectedRed }) => verdict !== 'pass' && !expectedRed,
  );
  const replay = replayOf({ ...report.plan, seed: report.run.seed });
  const reds = deciding.filter(({ verdict }) => verdict === 'fail');
  const seen = (reds.length > 0 ? reds : deciding).slice(0, mostPasted).flatMap(checkLines);
  return [
    ...verdictLines(report, lastTime),
    '',
    ...(seen.length > 0 ? [...seen, ''] : []),
    environmentLine(report),
    `again, ${replay.where}:`,
    `  ${replay.command}`,
  ].join('\n');
}

/** So many causes that checks found are told last; all of them stand at their checks. What is no check's is told whole. */
const mostCauses = 5;

function causeLines(report: Report): string[] {
  const causes = causesOf(report);
  const later = new Set(causes.filter(({ checks }) => checks.length > 0).slice(mostCauses));
  const shown = causes
    .filter((cause) => !later.has(cause))
    .map(({ text, checks }) => {
      const ids = [...new Set(checks.map(({ id }) => id))].join(', ');
      return `  ${text}${ids === '' ? '' : ` (${ids})`}`;
    });
  return later.size === 0 ? shown : [...shown, `  and ${later.size} more, above`];
}

function answerLines(report: Report, lastTime?: Comparison | null): string[] {
  const told = answers(report, lastTime ?? null);
  const width = Math.max(...told.map(({ question }) => question.length));
  return told
    .filter(({ topic }) => topic !== 'trend' || lastTime !== undefined)
    .map(({ question, answer, more }) => `  ${question.padEnd(width)}  ${answer}: ${more}`);
}

/**
 * Shows only what happened, and what was predicted and did not happen, because most faults end no
 * process and cause no promotion.
 */
function faultLines(fault: FaultRecord): string[] {
  const { timeline, target, oldIp, newIp } = fault;
  const zeroMs = silentFromMs(timeline);
  const after = (ms: number | null) => (ms === null || zeroMs === null ? '–' : signed(ms - zeroMs));
  const line = (name: string, text: string, ...moments: (number | null)[]) =>
    moments.every((ms) => ms === null) ? [] : [`  ${name.padEnd(12)}${text}`];
  const { suspectedMs, failedMs, promotedMs, firstAckMs, firstOkMs } = timeline;
  const { podReadyMs, redundantMs } = timeline;
  const predicted = fault.predictedMs;
  const expected = predicted
    ? ` (predicted +${formatMs(predicted.lowMs)} to +${formatMs(predicted.highMs)})`
    : '';
  const id = target.nodeId === null ? '' : `, node id ${target.nodeId.slice(0, 12)}…`;
  return [
    `${fault.name} of ${target.pod}, ${target.role === 'master' ? '' : 'a '}${targetRoleText(target)}: ${fault.mode}${fault.verdict && fault.verdict !== 'pass' ? `, ${fault.verdict}` : ''}`,
    ...(fault.draws ?? []).map(
      ({ of, among }) => `  drawn       by the seed, of ${among.length} ${of}`,
    ),
    ...(oldIp === newIp ? [] : [`  address     ${oldIp ?? '–'} → ${newIp ?? '–'}${id}`]),
    ...line('suspected', after(suspectedMs), suspectedMs),
    ...line('failed', after(failedMs), failedMs),
    ...line('promoted', `${after(promotedMs)}${expected}`, promotedMs, predicted?.lowMs ?? null),
    ...line(
      'first ack',
      `${after(firstAckMs)}, at the LoadBalancer ${after(firstOkMs)}`,
      ...[firstAckMs, firstOkMs],
    ),
    ...line(
      'pod ready',
      `${after(podReadyMs)}, all replicas in sync ${after(redundantMs)}`,
      ...[podReadyMs, redundantMs],
    ),
  ];
}

function lossLines(report: Report): string[] {
  const { operations } = report;
  if (operations.attempted === 0) return ['no request was sent'];
  return [
    `${operations.attempted} requests: ${operations.ok} acknowledged, ${operations.rejected} rejected, ${operations.indeterminate} unknown`,
    `  ${tallyText(lostTally(report))} lost, ${tallyText(duplicateTally(report))} applied twice, ${operations.phantom} applied though rejected, ${operations.stale} got an older number; longest time without a write ${operations.longestOutageMs === null ? '–' : formatMs(operations.longestOutageMs)}`,
  ];
}

const marks = { pass: 'ok  ', fail: 'FAIL', inconclusive: '??  ' } as const;

function checkLines(check: Finding): string[] {
  const mark = check.verdict === 'fail' && check.expectedRed ? 'red*' : marks[check.verdict];
  const line = `  ${mark}  ${check.id.padEnd(22)} ${check.observed}`;
  if (check.verdict === 'pass') return [line];
  return [
    line,
    `        expected: ${check.expected}`,
    ...adjustmentLines(check).map((text) => `        ${text}`),
    ...check.evidence
      .filter((text) => text !== check.observed)
      .slice(0, 3)
      .map((text) => `        - ${text}`),
    // why others are red stands with the verdict
    ...(check.why && check.expectedRed ? [`        why: ${check.why}`] : []),
  ];
}

/**
 * The time may be negative: a set-up that hands over before it stops is promoted before the exit.
 */
function signed(ms: number): string {
  return ms < 0 ? formatMs(ms) : `+${formatMs(ms)}`;
}
