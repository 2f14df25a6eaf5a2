import type { Report } from '../../model/report.ts';
import { type Comparison, compareReports } from './compare.ts';
import { incomparable } from './differences.ts';

/** By how many percent a figure may be worse than the base by default. */
export const usualThresholdPercent = 20;

/**
 * Compares a run with earlier ones that asked the same question and were completed; null when there
 * are none.
 */
export function compareWithPrevious(earlier: readonly Report[], report: Report): Comparison | null {
  const [first, ...rest] = earlier.filter(
    (other) => other.verdict !== 'error' && incomparable(other, report) === null,
  );
  return first ? compareReports([first, ...rest], report, usualThresholdPercent) : null;
}
