import { slowShare } from '../../expectations/host-stall.ts';
import type { Report } from '../../model/report.ts';

/** For a failure on a stalled host, which may have made a race easier to lose; else null. */
export function stalledHostText({ verdict, environment }: Report): string | null {
  const share = environment.host.stalledShare ?? 0;
  return verdict === 'fail' && share >= slowShare
    ? `the test machine stalled for ${Math.round(100 * share)} % of the time from fault to recovery`
    : null;
}

/** Adds the stalled share to the text of a failure. */
export function withStalledHost(report: Report, text: string): string {
  const stalled = stalledHostText(report);
  return stalled === null ? text : `${text}; ${stalled}`;
}
