import { crashRuleId } from '../../model/setting-rules.ts';
import * as remedies from '../../remedy/remedies.ts';
import { asksPeers } from '../../source/server/mistakes.ts';
import { evictionPolicy, mayKeepData, persistenceOf } from '../../source/server/persistence.ts';
import { settingValue } from '../../source/server/server.ts';
import { type LintRule, originOf } from '../rule.ts';
import { redundancyOf } from '../subject.ts';
import { sentinelRules } from './sentinel.ts';
import { storageRules } from './storage.ts';

/** These rules report the same loss, and their corrections end it. */
const coveringRules = [...storageRules, ...sentinelRules].filter(({ id }) =>
  ['persistence-off', 'start-ignores-sentinels'].includes(id),
);

export const crashRule: LintRule = {
  id: crashRuleId,
  severity: 'warning',
  description:
    'a master whose container restarts is the master again, without writes that its replicas have',
  fix: {
    summary:
      "Turn on the append-only file; with Sentinels, also let the server's own container wait for the failover; for a cache, set assert.loss to any in the plan",
    remedy: remedies.appendOnly,
  },
  confirm: '--fault process-kill',
  of: 'data',
  check(server) {
    const { start, launch, settings } = server;
    if (settingValue(server, 'appendonly') !== false) return null;
    const { replicas } = redundancyOf(server);
    if (server.replicas === 0 || (replicas !== 'yes' && replicas !== 'partly')) return null;
    if (!mayKeepData(server) && evictionPolicy(server) !== null) return null;
    // A container's restart skips the init containers, so only its own start can choose another role.
    if (!launch || !start.isComplete || asksPeers({ ...server, beforeStart: start })) return null;
    if (settings.get('replicaof').state === 'set') return null;
    if (coveringRules.some(({ check }) => check(server) !== null)) return null;
    const data =
      persistenceOf(server).snapshots === false
        ? 'without its data'
        : 'with only its last snapshot';
    const skipped = asksPeers(server) ? '; the init containers do not run again' : '';
    return {
      origin: originOf(server, 'appendonly'),
      message: `after a crash, a master's container restarts as the master ${data}, and the replicas drop their newer data to copy it${skipped}`,
    };
  },
};
