import { existsSync } from 'node:fs';
import { comparisonMarkdown, meaningCaveat } from '../report/compare/comparison-text.ts';
import { usualThresholdPercent } from '../report/compare/previous-run.ts';
import { folded } from '../report/markdown.ts';
import { compareFolders } from '../stored/compare-folders.ts';
import { commentNote, commentVerdict } from './comment.ts';
import { logAnnotation } from './step-log.ts';
import { addToSummary } from './summary.ts';

export const worseThanBaseline = 'The run is worse than its baseline';

/**
 * Puts the comparison with the baseline into the job's summary and the comment.
 * @returns false when the run is worse
 */
export async function heldAgainst(baseline: string, reportDir: string): Promise<boolean> {
  const { isWorse, text, note } = compareWithBaseline(baseline, reportDir);
  if (text) await addToSummary(text);
  if (isWorse) commentVerdict('fail', worseThanBaseline, note);
  else commentNote(note);
  return !isWorse;
}

/**
 * Annotates the result. `note` is the `text` in a fold, unless the run is worse.
 * A missing baseline, as on the first night, is a warning and not a failure.
 * @throws UsageError for a baseline that is no report, or that asked a different question
 */
export function compareWithBaseline(
  baseline: string,
  reportDir: string,
): { readonly isWorse: boolean; readonly text?: string; readonly note: string } {
  if (!existsSync(baseline)) {
    logAnnotation('warning', `there is no ${baseline} yet, so nothing was compared`, {
      title: 'redis-k8s-chaos: no baseline',
    });
    return { isWorse: false, note: '⚠️ There is no baseline yet, so nothing was compared.' };
  }
  const comparison = compareFolders({
    base: baseline,
    head: reportDir,
    thresholdPercent: usualThresholdPercent,
  });
  const text = comparisonMarkdown(comparison);
  if (comparison.starved) {
    logAnnotation(
      'warning',
      `this run or ${baseline} was starved of CPU, so only lost writes and checks were compared`,
      { title: 'redis-k8s-chaos: times not compared' },
    );
  }
  if (!comparison.regressed) {
    const caveat = comparison.starved ? '; times not compared' : meaningCaveat(comparison);
    return { isWorse: false, text, note: folded(`Not worse than the baseline${caveat}`, [text]) };
  }
  const worse = [...comparison.figures, ...comparison.checks].filter(({ regressed }) => regressed);
  logAnnotation(
    'error',
    `worse than ${baseline} in ${worse.map(({ id }) => id).join(', ')}; the job summary has the figures`,
    {
      title: 'redis-k8s-chaos: worse than the baseline',
    },
  );
  return { isWorse: true, text, note: text };
}
