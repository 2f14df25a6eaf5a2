/** The result of a run as the terminal shows it. */
import { clientLabel } from '../model/client/label.ts';
import { defaultFault } from '../model/fault.ts';
import { historyFile } from '../model/operation.ts';
import { type ClientResult, type Report, standInsOf } from '../model/report.ts';
import { shellWord } from '../model/text/shell-word.ts';
import { isFailure } from '../model/verdict/finding.ts';
import { answerText, inShort, keyAnswers } from './answers/answers.ts';
import { headline } from './answers/headline.ts';
import { briefFile, hasBrief } from './brief.ts';
import { causesOf } from './causes.ts';
import type { Comparison } from './compare/compare.ts';
import { replayConditions, replayOf } from './replay.ts';
import { faultCell } from './tables/client-table.ts';
import { routeTable } from './tables/route-table.ts';
import { sectionLines } from './tables/section-lines.ts';
import { workloadsNote } from './tables/workload-table.ts';
import { badgeText, reservationOfRun } from './text/badge.ts';
import { shortCauseLines } from './text/cause-lines.ts';
import { crashNotes, sequenceLines } from './text/crash-text.ts';
import { environmentText } from './text/environment-text.ts';
import { patchOutlook, patchTitle } from './text/fix-text.ts';
import { plural } from './text/plural.ts';
import {
  beyondTheRun,
  chartDefaults,
  hasChosenPath,
  loadPathLines,
  secondRunNote,
} from './text/projection-text.ts';
import { failoverLines } from './text/statistics-lines.ts';
import { stopModeLines } from './text/stop-mode-lines.ts';
import {
  type Line,
  labelled,
  type MarkedLine,
  plainText,
  verdictTones,
} from './text/terminal-lines.ts';
import { shortWarningLines } from './text/warning-text.ts';

const planFile = 'plan.yaml';

/** The files of a report folder that the terminal names, the most readable first. */
export function reportFiles({ plan, verdict }: Report): readonly string[] {
  const brief = hasBrief({ verdict }) ? [briefFile] : [];
  return [
    'report.html',
    ...brief,
    'report.json',
    'summary.md',
    historyFile(plan),
    'events.ndjson',
    planFile,
  ];
}

/** The result of a run on one screen. `files` are those that the folder has. */
export function resultLines(
  report: Report,
  reportDir: string,
  lastTime: Comparison | null = null,
  files = reportFiles(report),
): readonly Line[] {
  const { mark, tone, rest } = verdictLine(report);
  const answer = [
    ...labelled(`${mark}  `, rest.trimStart(), { tone }),
    ...shortCauseLines(report),
    '',
    ...figureLines(report, lastTime),
  ];
  const context = [
    ...shortWarningLines(report.warnings),
    ...caveats(report).flatMap((text) => labelled('NOTE  ', text, { tone: 'dim' })),
    ...routeLines(report),
    ...labelled('', environmentText(report, 'short')),
  ];
  return [
    '',
    ...answer,
    ...context,
    ...patchLines(report, reportDir),
    ...(files.includes(briefFile)
      ? [
          `brief:  ${reportDir}/${briefFile}${report.verdict === 'fail' ? ', for whoever writes the patch' : ''}`,
        ]
      : []),
    `report: ${reportDir}/${files[0] ?? ''}`,
    `detail: redis-k8s-chaos check ${shellWord(reportDir)} --verbose`,
    ...replayLines(report, reportDir, files),
  ];
}

/** A pass shows only the routes that are broken or have changed. */
function routeLines({ verdict, routes = [] }: Report): readonly Line[] {
  const shown = routes.filter(
    ({ before, after }) =>
      verdict !== 'pass' || before === 'broken' || (after ?? before) !== before,
  );
  const table = routeTable(shown);
  const kept = shown.some(({ outage }) => outage)
    ? '; "if kept" is the outage of an open connection'
    : '';
  return shown.length === 0
    ? []
    : ['', `${table.title}, before and after the faults${kept}:`, ...sectionLines(table), ''];
}

/**
 * The result of a run that the user stopped. Its checks lack evidence because of that, so only
 * failures are named, beside why it ended and what it left behind.
 */
export function interruptedLines(report: Report, reportDir: string): readonly Line[] {
  const failed = report.checks.filter(isFailure);
  const ids = [...new Set(failed.map(({ id }) => id))].join(', ');
  return [
    '',
    ...labelled('INTERRUPTED  ', 'The run has no verdict', { tone: 'open' }),
    ...causesOf(report).flatMap(({ text, checks }) => (checks.length === 0 ? `  ${text}` : [])),
    ...(ids === '' ? [] : labelled('  failed so far: ', ids)),
    '',
    `report: ${reportDir}/report.html`,
  ];
}

/** The result without colour. */
export function resultText(...args: Parameters<typeof resultLines>): string {
  return `${plainText(resultLines(...args))}\n`;
}

export function verdictLine(report: Report): MarkedLine {
  const { verdict } = report;
  return {
    mark: badgeText(report),
    tone: reservationOfRun(report) === null ? verdictTones[verdict] : 'open',
    rest: `  ${headline(report)}`,
  };
}

/** The command names the folder where it is now, which a stored plan does not know. */
export function replayLines(report: Report, reportDir: string, files: readonly string[]): Line[] {
  if (!files.includes(planFile)) return [];
  const plan = { ...report.plan, seed: report.run.seed, reportDir };
  return [
    `repeat: ${replayOf(plan).command}`,
    ...replayConditions(plan).map((condition) => `        ${condition}`),
  ];
}

/** What the run left out, made up or could not show. */
export function caveats(report: Report): readonly string[] {
  const { verdict, ...anyVerdict } = report;
  // A kill's return is worth a note only if it was planned, or may end otherwise next time.
  const faults = report.faults.filter(
    ({ name, return: one }) => name === defaultFault || one?.planned || one?.isRaceOpen,
  );
  const { environment, workloads, probes, eventLines, notApplicable = [] } = report;
  const versions = standInsOf(environment).join('; ');
  const advice = verdict === 'fail' ? '; confirm the failure with --provider kind' : '';
  return [
    ...secondRunNote(report).lines,
    ...chartDefaults(report).lines,
    ...(versions === '' ? [] : [`${versions}${advice}`]),
    ...(hasChosenPath(report) ? loadPathLines(report) : []),
    // Given the verdict, `beyondTheRun` would name the versions again, at length.
    ...beyondTheRun({ ...anyVerdict, faults }).map(
      ({ title, lines }) => `${title}: ${lines.join('; ')}`,
    ),
    ...crashNotes(report),
    ...(verdict === 'pass' && workloads && !probes && !eventLines ? [workloadsNote] : []),
    ...(notApplicable.length > 0
      ? [
          `Not applicable: ${plural(notApplicable.length, 'check')} added to this tool after the run was recorded`,
        ]
      : []),
  ];
}

function figureLines(report: Report, lastTime: Comparison | null): Line[] {
  const { clients = [], statistics, beside } = report;
  const faults =
    sequenceLines(report).join('\n') ||
    (statistics && failoverLines(statistics, report.checks).join('; '));
  const rows = [
    // The headline has the targets and the verdict, but not what the verdict leaves out.
    ...keyAnswers(report, lastTime)
      .filter(({ topic, more }) => topic !== 'target' && (topic !== 'verdict' || /; /.test(more)))
      .map((one) => ({ label: one.label, text: answerText(inShort(one)) })),
    ...(faults ? [{ label: 'Faults', text: faults }] : []),
    ...(beside ? [{ label: 'Shutdown', text: stopModeLines(beside).join('\n') }] : []),
    ...(clients.length > 0
      ? [{ label: 'Client outage', text: clients.map(clientText).join('\n') }]
      : []),
  ];
  const width = Math.max(...rows.map(({ label }) => label.length));
  return rows.flatMap(({ label, text }) => labelled(`  ${label.padEnd(width)}  `, text));
}

/** A client's worst fault, and what it lost in the whole run. */
function clientText(client: ClientResult): string {
  const { informational, faults, verdict, reason, lost, duplicates } = client;
  const hasFigure = faults.some((fault) => fault.verdict === verdict && fault.outageMs !== null);
  const outages = faults.map((fault) => ({ ...fault, lost: 0, duplicates: 0 }));
  const figures = [
    hasFigure ? faultCell(outages) : `${verdict}: ${reason}`,
    ...(lost ? [`${plural(lost, 'write')} lost`] : []),
    ...(duplicates ? [`${duplicates} applied twice`] : []),
  ];
  return `${clientLabel(client)}${informational ? ' (informational)' : ''}: ${figures.join(', ')}`;
}

/** The diff is left out, because it would be the fix a second time. */
function patchLines({ patch }: Report, reportDir: string): Line[] {
  if (!patch) return [];
  const label = `${patchTitle(patch).toLowerCase()}: `.padEnd('report: '.length);
  return labelled(label, `${reportDir}/${patch.file}, for git apply. ${patchOutlook(patch)}`);
}
