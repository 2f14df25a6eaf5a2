import { printable, printableJson } from '../model/printable.ts';
import { exitCodes } from '../model/verdict.ts';
import { worst } from '../report/compare/compare.ts';
import {
  comparisonMarkdown,
  comparisonText,
  sideBySideMarkdown,
  sideBySideText,
} from '../report/compare/comparison-text.ts';
import { compareSetups } from '../run/evidence/compare-folders.ts';

/**
 * `compare BASE HEAD`: exits 1 when HEAD is worse than BASE (each a report, or a folder of several)
 * and 0 when it is not. When HEAD is inconclusive, it exits with the code for that. Set-ups that
 * are only put side by side exit 0, or with the code of a side that was not judged.
 * @throws UsageError for a folder without a report, or for two runs that did not ask the same
 * question.
 */
export function compareCommand(invocation: {
  readonly base: string;
  readonly head: string;
  readonly thresholdPercent: number;
  readonly markdown: boolean;
  readonly sideBySide?: boolean;
  readonly json: boolean;
}): number {
  const { json, markdown } = invocation;
  const { comparison, sides } = compareSetups(invocation);
  const texts = [
    ...(sides ? [(markdown ? sideBySideMarkdown : sideBySideText)(sides)] : []),
    ...(comparison ? [(markdown ? comparisonMarkdown : comparisonText)(comparison)] : []),
  ];
  const result = { ...comparison, ...(sides && { sideBySide: sides }) };
  process.stdout.write(json ? printableJson(result) : printable(texts.join('\n')));
  if (comparison?.regressed) return exitCodes.fail;
  const verdicts = comparison ? [comparison.head] : (sides?.verdicts ?? []);
  return exitCodes[worst(verdicts.map((verdict) => (verdict === 'fail' ? 'pass' : verdict)))];
}
