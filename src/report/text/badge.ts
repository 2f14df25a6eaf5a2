import type { Report } from '../../model/report.ts';
import { lossOfPass, reservationOf, verdictText } from '../answers/losses.ts';

/** `FAIL`, `PASS after a repeat` or `PASS, 84 writes lost, 1 warning`. */
export function badgeText(report: Report): string {
  return verdictText(
    `${report.verdict.toUpperCase()}${repeatSuffix(report)}`,
    reservationOfRun(report),
  );
}

export function reservationOfRun(report: Report): string | null {
  return reservationOf(report, lossOfPass(report));
}

/** Empty unless the run passed only because a second attempt decided a check. */
export function repeatSuffix({ verdict, superseded = [] }: Report): string {
  return verdict === 'pass' && superseded.length > 0 ? ' after a repeat' : '';
}
