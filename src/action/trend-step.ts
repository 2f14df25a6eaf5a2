import { join, resolve } from 'node:path';
import * as core from '@actions/core';
import { exitCodeFor } from '../model/verdict/verdict.ts';
import { usualThresholdPercent } from '../report/compare/previous-run.ts';
import { withinLimit } from '../report/markdown.ts';
import { matrixMarkdown } from '../report/suite/matrix-table.ts';
import { usualNightGapMs } from '../report/trend/series.ts';
import { trendText } from '../report/trend/trend-table.ts';
import { headline, latestText } from '../report/trend/trend-words.ts';
import { matrixOfFolders } from '../stored/matrix-folders.ts';
import { trendOfFolders, writeTrend } from '../stored/trend-folders.ts';
import { commentReport, commentVerdict, newTempFolder } from './comment.ts';
import { suitesBelow, writeHistory } from './history.ts';
import { fetchHistory } from './history-artifact.ts';
import type { ActionInputs } from './inputs.ts';
import { setOutputs } from './outputs.ts';
import { logAnnotation, logText } from './step-log.ts';
import { addToSummary, publishSummary } from './summary.ts';

/** The Action with `trend`: it reads stored reports and deploys nothing. */
export async function trendStep(
  folders: readonly string[],
  { failOn, failOnInconclusive }: ActionInputs,
  signal: AbortSignal,
): Promise<'success' | 'failure'> {
  const reportDir = core.getInput('report-dir') || 'trend';
  setOutputs({ 'report-dir': resolve(reportDir) });
  const options = { thresholdPercent: usualThresholdPercent, nightGapMs: usualNightGapMs };
  const history = await historyWith(folders, signal);
  const trend = trendOfFolders(history ? [history.dir] : folders, { ...options, reportDir });
  // Only a history that can be read is carried forward.
  if (history) setOutputs({ 'history-dir': history.dir, 'history-days': String(history.days) });
  writeTrend(trend, reportDir);
  const summaryFile = join(resolve(reportDir), 'summary.md');
  setOutputs({ verdict: trend.verdict, 'summary-file': summaryFile });
  logText(trendText(trend, reportDir));
  await publishSummary(summaryFile);
  if (history) await addToSummary(nightMarkdown(history.suites));
  await commentReport('Trend', trend.verdict, resolve(reportDir));
  if (exitCodeFor(trend, failOn) === 0) return 'success';
  const isTolerated = trend.verdict === 'inconclusive' && !failOnInconclusive;
  const why =
    trend.verdict === 'pass'
      ? 'fail-on is warning, and the latest night has warnings'
      : `${headline(trend)}. ${latestText(trend)}`;
  if (trend.verdict === 'pass') commentVerdict('fail', why);
  logAnnotation(isTolerated ? 'warning' : 'error', why, { title: 'redis-k8s-chaos: trend' });
  return isTolerated ? 'success' : 'failure';
}

/** Null without `history-token`. */
async function historyWith(tonight: readonly string[], signal: AbortSignal) {
  const token = core.getInput('history-token');
  if (token === '') return null;
  delete process.env['INPUT_HISTORY-TOKEN']; // a child process would inherit it
  const suites = suitesBelow(tonight);
  const { files, days } = await fetchHistory(token, signal);
  if (Object.keys(files).length === 0) logText('this branch has no history, so it starts tonight');
  const dir = newTempFolder('history');
  writeHistory(dir, files, suites);
  return { dir, days, suites };
}

/** What follows the trend in the summary, whose 1 MiB leaves room for 100 KB. */
function nightMarkdown(suites: readonly string[]): string {
  const charts = "The trend's charts are in this run's artifact `report.html`.";
  if (suites.length === 1) return charts;
  const matrix = matrixOfFolders(suites);
  // actions/download-artifact names each folder after its artifact.
  const setups = matrix.setups.map((one) => ({
    ...one,
    name: one.name.replace(/^redis-chaos-nightly-/, ''),
  }));
  const text = `${charts}\n\n## Tonight's plans\n\n${matrixMarkdown({ ...matrix, setups })}`;
  return withinLimit(text, "each suite's own job", 100_000);
}
