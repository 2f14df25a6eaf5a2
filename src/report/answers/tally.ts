import type { Report } from '../../model/report.ts';

/** A number of requests, or a lower bound for it. */
export interface Tally {
  readonly count: number;
  readonly exact: boolean;
}

export function lostTally({ operations: o }: Report): Tally {
  return { count: o.lost, exact: o.lostExact === true };
}

export function duplicateTally({ operations: o }: Report): Tally {
  return { count: o.duplicate, exact: o.duplicateExact === true };
}

/** `12,345`. */
export function amount(count: number): string {
  return count.toLocaleString('en');
}

/** `58`, `at least 58` or `none proven`. */
export function tallyText({ count, exact }: Tally, format: (n: number) => string = String): string {
  if (exact) return format(count);
  return count === 0 ? 'none proven' : `at least ${format(count)}`;
}

/** The columns of the table of requests, after the four outcomes: a title and a value each. */
export function requestCounts(report: Report): readonly (readonly [string, string | number])[] {
  const { operations: o } = report;
  const lost = ['lost', tallyText(lostTally(report))] as const;
  const twice = tallyText(duplicateTally(report));
  if (!o.jobs) return [lost, ['applied twice', twice], ['rejected but applied', o.phantom]];
  return [
    lost,
    ['added twice', twice],
    ['processed', o.jobs.processed],
    ['never processed', o.jobs.unprocessed],
    ['redelivered', o.jobs.redelivered],
  ];
}
