import { existsSync } from 'node:fs';
import * as core from '@actions/core';
import { comparisonMarkdown, meaningCaveat } from '../report/compare/comparison-text.ts';
import { usualThresholdPercent } from '../report/compare/previous-run.ts';
import { folded } from '../report/markdown.ts';
import { compareFolders } from '../stored/compare-folders.ts';
import { commentNote, commentVerdict } from './comment.ts';
import { addToSummary } from './summary.ts';

/**
 * Compares the run with its baseline and puts the result into the job's summary and an annotation.
 * A missing baseline, as on the first night, is a warning and not a failure.
 * @returns false when the run is worse
 * @throws UsageError for a baseline that is no report, or that asked a different question
 */
export async function heldAgainst(baseline: string, reportDir: string): Promise<boolean> {
  if (!existsSync(baseline)) {
    core.warning(`there is no ${baseline} yet, so nothing was compared`, {
      title: 'redis-k8s-chaos: no baseline',
    });
    commentNote('⚠️ There is no baseline yet, so nothing was compared.');
    return true;
  }
  const comparison = compareFolders({
    base: baseline,
    head: reportDir,
    thresholdPercent: usualThresholdPercent,
  });
  const text = comparisonMarkdown(comparison);
  await addToSummary(text);
  if (comparison.starved) {
    core.warning(
      `this run or ${baseline} was starved of CPU, so only lost writes and checks were compared`,
      { title: 'redis-k8s-chaos: times not compared' },
    );
  }
  if (!comparison.regressed) {
    const caveat = comparison.starved ? '; times not compared' : meaningCaveat(comparison);
    commentNote(folded(`Not worse than the baseline${caveat}`, [text]));
    return true;
  }
  commentVerdict('fail', 'The run is worse than its baseline', text);
  const worse = [...comparison.figures, ...comparison.checks].filter(({ regressed }) => regressed);
  core.error(
    `worse than ${baseline} in ${worse.map(({ id }) => id).join(', ')}; the job summary has the figures`,
    {
      title: 'redis-k8s-chaos: worse than the baseline',
    },
  );
  return false;
}
