import { faultOf, findingOf, reportOf } from '../action/report.ts';

const { environment, operations } = reportOf({});

/** The part of a report that says how much its host stalled. */
export const stalledHost = (stalledShare: number) => ({
  environment: { ...environment, host: { ...environment.host, stalledShare } },
});

/** The part of a report whose data checks passed, while a stall left its outage open. */
export const decidedButStalled = {
  verdict: 'inconclusive' as const,
  faults: [faultOf({})],
  operations: { ...operations, ok: 100, lost: 0, lostExact: true },
  checks: [
    ...(['fault-landed', 'counter-continuity', 'data-kept', 'one-owner'] as const).map((id) =>
      findingOf({ id, verdict: 'pass' }),
    ),
    findingOf({
      id: 'outage-within-budget',
      verdict: 'inconclusive',
      starved: true,
      doubt: 'stall',
    }),
  ],
};
