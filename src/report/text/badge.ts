import type { Report } from '../../model/report.ts';
import { lossOfPass, verdictText } from '../answers/losses.ts';

/** `FAIL`, `PASS after a repeat` or `PASS, 84 writes lost`. */
export function badgeText(report: Report): string {
  return verdictText(`${report.verdict.toUpperCase()}${repeatSuffix(report)}`, lossOfPass(report));
}

/** Empty unless the run passed only because a second attempt decided a check. */
export function repeatSuffix({ verdict, superseded = [] }: Report): string {
  return verdict === 'pass' && superseded.length > 0 ? ' after a repeat' : '';
}
