import { followElections, lostElectionText, retryText } from '../../expectations/lost-elections.ts';
import { formatMs, momentText } from '../../model/duration.ts';
import { atSentinelSetting } from '../fixes/advice.ts';
import type { WarningEntry } from './warning.ts';

/** A repeat may pass, but production would have had the outage. Too few voters have their own cause. */
export const lostElection: WarningEntry = {
  summary: 'no Sentinel won an election that had enough voters, as after a split or a refused vote',
  detect: ({ events, faults }) =>
    events.flatMap(followElections()).flatMap((one) => {
      const fault = faults.findLast(({ beginUs }) => beginUs <= one.beginUs);
      if (!fault || !one.hadVoters) return [];
      return {
        message: `In ${fault.name}, ${lostElectionText(one)}. That delays a failover by ${formatMs(2 * one.failoverTimeoutMs)}, ${retryText(one)}`,
        evidence: [`${one.candidates.join(', ')} stood from ${momentText(one.beginUs)} on`],
      };
    }),
  fix: {
    summary:
      "If that delay is too long, lower Sentinel's failover-timeout, but keep it above the time of a full sync; if no election is ever won, look for denied votes in the Sentinels' ACL LOG",
    precondition: 'shown',
    at: atSentinelSetting('failover-timeout'),
  },
};
