import { formatMs } from '../model/duration.ts';
import type { FaultRecord } from '../model/fault.ts';
import { silentFromMs, targetRoleText } from '../model/fault.ts';
import { loadEntryText } from '../model/operation.ts';
import type { Report } from '../model/report.ts';
import type { Finding } from '../model/verdict/finding.ts';
import { answers, answerText } from './answers/answers.ts';
import { rtoOf, rtoText } from './answers/rto.ts';
import { requestCounts } from './answers/tally.ts';
import { attemptLines, attemptsTitle } from './attempts.ts';
import { causesOf } from './causes.ts';
import type { Comparison } from './compare/compare.ts';
import { replayOf } from './replay.ts';
import { replayLines, reportFiles, verdictLine } from './result-text.ts';
import { applicationSections } from './tables/application-sections.ts';
import { doseRows } from './tables/dose-rows.ts';
import { sectionLines } from './tables/section-lines.ts';
import { diagnosticLines, withDiagnostics } from './text/diagnostics-text.ts';
import { environmentText } from './text/environment-text.ts';
import { faultName, modeName, shownPrediction } from './text/fault-text.ts';
import { fixLines, patchLines, withFixes } from './text/fix-text.ts';
import { noteSections } from './text/projection-text.ts';
import { mayReturnEarly } from './text/return-text.ts';
import { statisticsLines } from './text/statistics-lines.ts';
import { stopModeLines } from './text/stop-mode-lines.ts';
import { type Line, plainText, verdictTones } from './text/terminal-lines.ts';
import { adjustmentLines, warningLines } from './text/warning-text.ts';

const heading = (mark: string): Line => ({ mark, tone: 'heading', rest: '' });

/**
 * The whole summary of a run: each fault with its checks, then the checks of the whole run,
 * and last, where they stay on screen, the verdict, its causes and the key figures. `lastTime` is
 * the comparison with the previous run.
 */
export function summaryLines(
  report: Report,
  reportDir: string,
  lastTime: Comparison | null = null,
  files = reportFiles(report),
): readonly Line[] {
  const checksByFault = Map.groupBy(report.checks, ({ faultId }) => faultId);
  const targetsByFault = Map.groupBy(report.faults, ({ id }) => id);
  const entry = loadEntryText(report.operations);
  const faultIds = new Set([
    ...targetsByFault.keys(),
    ...report.checks.flatMap(({ faultId }) => faultId ?? []),
  ]);
  return [
    '',
    ...[...faultIds].flatMap((id) => [
      ...(targetsByFault.get(id)?.flatMap((fault) => faultLines(fault, entry)) ?? [heading(id)]),
      ...(checksByFault.get(id) ?? []).flatMap(checkLines),
      '',
    ]),
    ...repeatLines(report),
    heading('Whole run'),
    ...(checksByFault.get(undefined) ?? []).flatMap(checkLines),
    ...(report.notApplicable ?? []).map(
      (id) => `  n/a   ${id.padEnd(22)} not applicable: added after the version that made this run`,
    ),
    '',
    ...lossLines(report),
    ...(report.statistics ? statisticsLines(report.statistics, report.checks) : []),
    ...(report.beside ? stopModeLines(report.beside) : []),
    ...titledLines(report),
    ...(report.patch ? ['', ...patchLines(report.patch, reportDir)] : []),
    '',
    { mark: environmentLine(report), tone: 'dim', rest: '' },
    '',
    ...verdictLines(report, lastTime),
    '',
    `report: ${reportDir}/${files.join(', ')}`,
    ...replayLines(report, reportDir, files),
  ];
}

function repeatLines(report: Report): readonly Line[] {
  const lines = attemptLines(report).map((line) => `  ${line}`);
  return lines.length === 0 ? [] : [heading(attemptsTitle), ...lines, ''];
}

/** The summary without colour. */
export function summaryText(...args: Parameters<typeof summaryLines>): string {
  return `${plainText(summaryLines(...args))}\n`;
}

function verdictLines(report: Report, lastTime: Comparison | null): Line[] {
  return [
    verdictLine(report),
    ...causeLines(report),
    ...warningLines(report.warnings).map(markWarning),
    '',
    ...answerLines(report, lastTime),
  ];
}

/** The tables of the application, and what lies beyond the run. */
function titledLines(report: Report): Line[] {
  return [
    ...applicationSections(report).flatMap((section) => [
      '',
      heading(section.title),
      ...sectionLines(section),
    ]),
    ...noteSections(report).flatMap(({ title, lines }) => [
      '',
      heading(title),
      ...lines.map((line) => `  ${line}`),
    ]),
  ];
}

function markWarning(line: string): Line {
  const mark = '  WARN';
  return line.startsWith(mark) ? { mark, tone: 'open', rest: line.slice(mark.length) } : line;
}

function environmentLine(report: Report): string {
  const { seed, wallMs } = report.run;
  return `${environmentText(report)}, seed ${seed}, ${formatMs(wallMs)}`;
}

/** After a campaign in which everything failed, an issue needs no more than this. */
const maxPastedChecks = 5;

/**
 * The verdict as text for an issue or a chat: why, the answers, what the deciding checks saw, and
 * how to run it again.
 */
export function pastedText(report: Report, lastTime: Comparison | null): string {
  const deciding = report.checks.filter(
    ({ verdict, expectedRed }) => verdict !== 'pass' && !expectedRed,
  );
  const replay = replayOf({ ...report.plan, seed: report.run.seed });
  const failed = deciding.filter(({ verdict }) => verdict === 'fail');
  const seen = (failed.length > 0 ? failed : deciding)
    .slice(0, maxPastedChecks)
    .flatMap(checkLines);
  return plainText([
    ...verdictLines(report, lastTime),
    ...titledLines(report),
    '',
    ...(seen.length > 0 ? [...seen, ''] : []),
    environmentLine(report),
    `To reproduce, run this ${replay.where}:`,
    `  ${replay.command}`,
  ]);
}

/** Limits the causes repeated below the verdict. Reasons that come from no check are all shown. */
const maxCauses = 5;

function causeLines(report: Report): string[] {
  const causes = withDiagnostics(withFixes(causesOf(report)));
  const later = new Set(causes.filter(({ checks }) => checks.length > 0).slice(maxCauses));
  const shown = causes
    .filter((cause) => !later.has(cause))
    .flatMap(({ text, checks, diagnostics, fix }) => {
      const ids = [...new Set(checks.map(({ id }) => id))].join(', ');
      return [
        `  ${text}${ids === '' ? '' : ` (${ids})`}`,
        ...diagnosticLines(diagnostics, '    '),
        ...fixLines(fix, '    '),
        ...(checks[0]?.cause ? [`    more: redis-k8s-chaos explain ${checks[0].cause.id}`] : []),
      ];
    });
  return later.size === 0 ? shown : [...shown, `  and ${later.size} more, above`];
}

function answerLines(report: Report, lastTime: Comparison | null): string[] {
  const all = answers(report, lastTime);
  const width = Math.max(...all.map(({ label }) => label.length));
  return all.map((one) => `  ${one.label.padEnd(width)}  ${answerText(one)}`);
}

/**
 * Shows only what happened, and what was predicted and did not happen, because most faults end no
 * process and cause no promotion.
 */
function faultLines(fault: FaultRecord, entry: string): Line[] {
  const { timeline, target, oldIp, newIp } = fault;
  const zeroMs = silentFromMs(timeline);
  const after = (ms: number | null) => (ms === null || zeroMs === null ? '–' : signed(ms - zeroMs));
  const line = (name: string, text: string, ...moments: (number | null)[]) =>
    moments.every((ms) => ms === null) ? [] : [`  ${name.padEnd(12)}${text}`];
  const { suspectedMs, failedMs, promotedMs, firstAckMs, firstOkMs } = timeline;
  const { podReadyMs, redundantMs } = timeline;
  // The prediction is for a master that is gone, not for one that hands over before it exits.
  const isHandover = promotedMs !== null && zeroMs !== null && promotedMs < zeroMs;
  const predicted = isHandover ? null : shownPrediction(fault);
  const condition = promotedMs === null && mayReturnEarly(fault) ? ' had it stayed down:' : '';
  const promotion = promotedMs === null ? 'no' : after(promotedMs);
  const expected = predicted
    ? ` (predicted${condition} +${formatMs(predicted.lowMs)} to +${formatMs(predicted.highMs)})`
    : '';
  const id = target.nodeId === null ? '' : `, node id ${target.nodeId.slice(0, 12)}…`;
  return [
    heading(
      `${fault.id}: ${faultName(fault)} of ${target.pod}, ${target.role === 'master' ? '' : 'a '}${targetRoleText(target)}: ${modeName(fault)}${fault.verdict && fault.verdict !== 'pass' ? `, ${fault.verdict}` : ''}`,
    ),
    ...(fault.draws ?? []).map(
      ({ of, among }) => `  chosen      by the seed, out of ${among.length} ${of}`,
    ),
    ...(oldIp === newIp ? [] : [`  address     ${oldIp ?? '–'} → ${newIp ?? '–'}${id}`]),
    ...doseRows(fault).map(
      ([period, share, p50, p99]) =>
        `  requests    ${period}: ${share} acknowledged, p50 ${p50}, p99 ${p99}`,
    ),
    ...line('suspected', after(suspectedMs), suspectedMs),
    ...line('failed', after(failedMs), failedMs),
    ...line('promoted', `${promotion}${expected}`, promotedMs, predicted?.lowMs ?? null),
    ...line(
      'first ack',
      `${after(firstAckMs)}, at ${entry} ${after(firstOkMs)}`,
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
  const rto = rtoOf(report);
  const counts = [
    ...requestCounts(report),
    ...(operations.jobs ? [] : [['stale', operations.stale]]),
  ];
  return [
    `${operations.attempted} ${operations.attempted === 1 ? 'request' : 'requests'}: ${operations.ok} acknowledged, ${operations.rejected} rejected, ${operations.indeterminate} indeterminate`,
    `  ${counts.map(([title, value]) => `${value} ${title}`).join(', ')}${rto === null ? '' : `; longest write outage ${rtoText(rto)}`}`,
  ];
}

const marks = { pass: 'ok  ', fail: 'FAIL', inconclusive: '??  ' } as const;

function checkLines(check: Finding): Line[] {
  const excused = check.verdict === 'fail' && check.expectedRed;
  const line: Line = {
    mark: `  ${excused ? 'xfail' : `${marks[check.verdict]} `}`,
    tone: excused ? 'open' : verdictTones[check.verdict],
    rest: ` ${check.id.padEnd(22)} ${excused ? 'expected failure: ' : ''}${check.observed}`,
  };
  if (check.verdict === 'pass') return [line];
  return [
    line,
    `        expected: ${check.expected}`,
    ...adjustmentLines(check).map((text) => `        ${text}`),
    ...check.evidence
      .filter((text) => text !== check.observed)
      .slice(0, 3)
      .map((text) => `        - ${text}`),
    // The causes of unexpected failures are printed with the verdict.
    ...(check.why && check.expectedRed ? [`        why: ${check.why}`] : []),
  ];
}

/**
 * The time may be negative: a set-up that hands over before it stops is promoted before the exit.
 */
function signed(ms: number): string {
  return ms < 0 ? formatMs(ms) : `+${formatMs(ms)}`;
}
