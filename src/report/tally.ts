import type { CheckId } from '../model/finding.ts';
import type { Report } from '../model/report.ts';

/** A number of requests, or a lower bound for it. */
export interface Tally {
  readonly count: number;
  readonly exact: boolean;
}

export function lostTally({ operations: o, checks }: Report): Tally {
  return { count: o.lost, exact: o.lostExact ?? agrees(o.lost, checks, 'counter-continuity') };
}

export function duplicateTally({ operations: o, checks }: Report): Tally {
  const exact = o.duplicateExact ?? agrees(o.duplicate, checks, 'no-duplicates');
  return { count: o.duplicate, exact };
}

/** Earlier versions wrote 0 for what they could not count, so their 0 needs a passed check. */
function agrees(count: number, checks: Report['checks'], id: CheckId): boolean {
  return count > 0 || checks.some((check) => check.id === id && check.verdict === 'pass');
}

/** `58`, `at least 58` or `none proven`. */
export function tallyText({ count, exact }: Tally, format: (n: number) => string = String): string {
  if (exact) return format(count);
  return count === 0 ? 'none proven' : `at least ${format(count)}`;
}
