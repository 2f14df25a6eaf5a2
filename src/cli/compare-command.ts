import { printable, printableJson } from '../model/printable.ts';
import { exitCodes } from '../model/verdict.ts';
import type { Comparison } from '../report/compare/compare.ts';
import { comparisonMarkdown, comparisonText } from '../report/compare/comparison-text.ts';
import { compareFolders } from '../run/evidence/compare-folders.ts';

/**
 * `compare BASE HEAD`: exits 1 when HEAD is worse than BASE (each a report, or a folder of several)
 * and 0 when it is not. When HEAD is inconclusive, it exits with the code for that.
 * @throws UsageError for a folder without a report, or for two runs that did not ask the same
 * question.
 */
export function compareCommand(invocation: {
  readonly base: string;
  readonly head: string;
  readonly thresholdPercent: number;
  readonly markdown: boolean;
  readonly json: boolean;
}): number {
  const { json, markdown } = invocation;
  const comparison = compareFolders(invocation);
  const asText = markdown ? comparisonMarkdown : comparisonText;
  process.stdout.write(json ? printableJson(comparison) : printable(asText(comparison)));
  return comparisonExitCode(comparison);
}

function comparisonExitCode({ regressed, head }: Comparison): number {
  if (regressed) return exitCodes.fail;
  return head === 'inconclusive' || head === 'error' ? exitCodes[head] : exitCodes.pass;
}
