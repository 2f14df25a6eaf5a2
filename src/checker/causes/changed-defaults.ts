/** What a release's default did, by the servers' own logs. Each comes before its consequences. */
import { isDeniedReplay } from '../../expectations/log-lines.ts';
import { redisConf, sentinelConf } from '../../model/verdict/fix.ts';
import { checkedReplay, verifiedPeers } from '../../redis/changed-defaults.ts';
import { inConfig } from '../fixes/advice.ts';
import { isFromFiles } from '../seen/loss.ts';
import { type Cause, checksOfSentinels } from './cause.ts';
import { isOfLostData, writeChecks } from './data/data-loss.ts';

export const peerCertificateRefused = {
  id: 'peer-certificate-refused',
  checks: ['topology-formed', 'promotion', ...checksOfSentinels],
  shownBy: "A Sentinel's log has -tls-identity-mismatch",
  explanation: `Since Redis 8.12, a Sentinel cannot reach a peer whose certificate lacks the address that it dials, or the name in tls-expected-peer-name`,
  matches: (_, { diagnosis: { refusedPeers = [] } }) => refusedPeers.length > 0,
  fix: {
    summary: verifiedPeers.cure,
    precondition: 'shown',
    snippet: sentinelConf(verifiedPeers.optOut.join(' ')),
    at: ['sentinel-config', 'sentinel-workload'],
  },
} as const satisfies Cause;

export const replayDenied = {
  id: 'replay-denied',
  checks: [...writeChecks, 'data-kept'],
  shownBy: 'The next master started from its own files, and logged NOPERM while it loaded them',
  explanation: `The server skipped the transactions of its append-only file, because ${checkedReplay.because}`,
  // A server that synced from a master afterwards has the master's data.
  matches: (symptoms, context) => {
    const { loss, diagnosis } = context;
    if (!loss || !isFromFiles(loss) || !isOfLostData(symptoms, context)) return false;
    const own = diagnosis.loads?.filter(({ pod }) => pod === loss.successor?.server.pod) ?? [];
    return own.some(({ lines }) => lines.some(isDeniedReplay));
  },
  fix: {
    summary: checkedReplay.cure,
    precondition: 'shown',
    snippet: redisConf("# in place of the default user's line", checkedReplay.cureLine),
    at: ['directive user', 'directive aclfile', ...inConfig],
  },
} as const satisfies Cause;
