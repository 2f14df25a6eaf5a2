import { crashRuleId } from '../../model/setting-rules.ts';
import * as remedies from '../../remedy/remedies.ts';
import { asksPeers } from '../../source/server/mistakes.ts';
import { evictionPolicy, mayKeepData, persistenceOf } from '../../source/server/persistence.ts';
import { type Server, settingValue } from '../../source/server/server.ts';
import { type LintRule, originOf, wordsOf } from '../rule.ts';
import { isReplicated, type Subject } from '../subject.ts';
import { sentinelRules } from './sentinel.ts';
import { storageRules } from './storage.ts';

/** These rules report the same loss, and their corrections end it. */
const coveringRules = [...storageRules, ...sentinelRules].filter(({ id }) =>
  ['persistence-off', 'start-ignores-sentinels'].includes(id),
);

function hasReplicas(server: Subject): boolean {
  const { namespace, replicas, selectedBy, isCluster } = server;
  if (replicas === 0 || namespace.onlyServer !== null) return false;
  // A cluster's first three pods are all masters.
  if (isCluster) return Number(replicas) > 3 || namespace.clusterWorkloads > 1;
  const follows = (other: Server): boolean => {
    const labels = wordsOf(other, 'replicaof')[0]?.split('.').slice(0, 2) ?? [];
    return selectedBy.some(({ metadata }) => labels.includes(metadata.name));
  };
  return isReplicated(server) || namespace.fixedReplicas.some(follows);
}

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
    if (settingValue(server, 'appendonly') !== false || !hasReplicas(server)) return null;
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
