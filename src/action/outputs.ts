import { existsSync } from 'node:fs';
import * as core from '@actions/core';
import type { FaultRecord } from '../model/fault.ts';
import { silentFromMs } from '../model/fault.ts';
import type { Report } from '../model/report.ts';
import { lostTally } from '../report/answers/tally.ts';
import { timedFaults } from '../report/attempts.ts';
import { lostWrites } from '../report/compare/figures.ts';

/** Every output with its description, in the order of action.yml. */
export const actionOutputs = {
  verdict: 'pass, fail, inconclusive or error',
  seed: 'the seed; the same seed makes the same choices',
  'report-dir': 'absolute path of the report folder',
  lost: 'acknowledged writes that are gone, or a lower bound (see lost-exact); blank when that could not be judged',
  'lost-exact': 'true when lost is exact; false when it is a lower bound or blank',
  'promotion-ms':
    "ms from the container's exit to the promotion, the longest of all faults; negative if a handover came before the exit, blank when nothing was promoted",
  'outage-ms':
    'longest time without an acknowledged write at the LoadBalancer, ms; blank without load',
  'summary-file': 'absolute path of the summary, report-dir/summary.md',
  'comment-file':
    "absolute path of the step's result as a pull request's comment: report-dir/comment.md, or a temporary file when the step wrote no report",
  changed: 'with base: false when Redis is unchanged and nothing ran, otherwise true',
  comparison:
    "with base: better, same or worse than the base, or not-shown for a failure that was not shown to be the change's; blank without an answer",
  'upgrade-verdict': 'with base: the verdict of the upgrade, or skipped',
  'base-commit': 'with find-base or count-parts: the commit of the base',
  parts:
    'with count-parts: a JSON list with the index and the count of each wanted run; blank without any',
  'history-dir':
    'with history-token: the folder to upload as the new history; blank after an error',
  'history-days': 'with history-token: the retention-days for that upload',
} as const;

type ActionOutputs = Readonly<Record<keyof typeof actionOutputs, string>>;

/**
 * Outputs that are known before the run, so that a later step can print the seed and find the files
 * whatever happens.
 */
export function earlyOutputs(seed: number, reportDir: string): Partial<ActionOutputs> {
  return { verdict: 'error', seed: String(seed), 'report-dir': reportDir };
}

/** Paths are absolute, numbers are whole, and unknown values are blank. */
export function reportOutputs(
  report: Report,
  reportDir: string,
  summaryFile: string,
): Omit<
  ActionOutputs,
  | 'comment-file'
  | 'changed'
  | 'comparison'
  | 'upgrade-verdict'
  | 'parts'
  | `${'base' | 'history'}-${string}`
> {
  return {
    verdict: report.verdict,
    seed: String(report.run.seed),
    'report-dir': reportDir,
    lost: numberText(knownLosses(report)),
    'lost-exact': String(knownLosses(report) !== null && lostTally(report).exact),
    'promotion-ms': numberText(longestPromotionMs(timedFaults(report.faults))),
    'outage-ms': numberText(report.operations.longestOutageMs),
    'summary-file': summaryFile,
  };
}

let namedReportDir = '';

/** Setting an output twice overwrites it. */
export function setOutputs(outputs: Partial<ActionOutputs>): void {
  namedReportDir = outputs['report-dir'] ?? namedReportDir;
  for (const [name, value] of Object.entries(outputs)) core.setOutput(name, value);
}

/** For a step that wrote no report: whatever the report folder holds is not this step's. */
export function avoidEarlierReport(otherFolder: string): void {
  if (existsSync(namedReportDir)) setOutputs({ 'report-dir': otherFolder });
}

/** Null when losses were not or could not be counted: such a run must not read like one that lost nothing. */
function knownLosses(report: Report): number | null {
  const { count, exact } = lostTally(report);
  const lost = lostWrites(report);
  return count > 0 || lost === false || (lost === true && exact) ? count : null;
}

/** Counted from the container's exit, or else from the injection, as the predictions are. */
function longestPromotionMs(faults: readonly FaultRecord[]): number | null {
  const durations = faults.flatMap(({ timeline }) => {
    const zeroMs = silentFromMs(timeline);
    return zeroMs === null || timeline.promotedMs === null ? [] : [timeline.promotedMs - zeroMs];
  });
  return durations.length === 0 ? null : Math.max(...durations);
}

function numberText(value: number | null): string {
  return value === null ? '' : String(Math.round(value));
}
