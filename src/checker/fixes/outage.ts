import { redisConf, sentinelConf, shell } from '../../model/fix.ts';
import {
  type Advice,
  atSentinelSetting,
  atSetting,
  inApp,
  inConfig,
  inWorkload,
} from './advice.ts';
import * as snippets from './snippets.ts';

/** A change in the app's code, which depends on its language and client library. */
export function inAppCode(summary: string): Advice {
  return { summary, snippet: null, at: inApp };
}

const discoverMaster =
  "Configure the app's client to discover the current master, and to refresh that after an error";

const resubscribe = inAppCode(
  'Subscribe after every reconnect, and send PING with a timeout on that connection, because a subscriber that only reads never notices a dead server',
);

const spareReplica: Advice = {
  summary:
    'Keep min-replicas-to-write below the number of replicas (NOREPLICAS): add a replica, or lower it',
  snippet: redisConf('# needs two replicas for each master', 'min-replicas-to-write 1'),
  at: atSetting('min-replicas-to-write'),
};

const lowerTimeout = 'Lower the timeout after which a master counts as down, or raise the budget';

/** For write outages, and for apps and consumers that do not resume. */
export const outageFixes = {
  'stream-worker-stopped': inAppCode(
    'Catch errors inside the XREADGROUP loop, reconnect to the current master and go on; give the blocking read a client-side timeout, and create the group again on NOGROUP',
  ),
  'queue-consumers-stuck': inAppCode(
    'A blocking read waits for ever on a silent server or a demoted master: give it a client-side timeout, reconnect to the current master and read the pending entries first',
  ),
  'subscriber-not-resubscribed': resubscribe,
  'subscriber-not-listening': resubscribe,
  'app-never-served': inAppCode(
    "Check the app's Redis host and credentials, that its client follows MOVED in a cluster, and that its page shows the number",
  ),
  'new-master-needs-replica': spareReplica,
  'master-needs-replica': spareReplica,
  'no-promotion': {
    summary: 'Apply the fix of the failed promotion check, of which this outage is the result',
    snippet: null,
    at: [],
  },
  'slow-prestop-hook': {
    summary:
      'Let the preStop hook request a failover instead of only waiting, as in the shipped cluster-handover.yaml and sentinel-handover.yaml, or remove it',
    snippet: shell(
      '# compares a stop with the hook and one without',
      'redis-k8s-chaos run --manifests redis.yaml --beside process-kill',
    ),
    at: ['server-pre-stop-hook', ...inWorkload],
    inVictim: true,
  },
  'slow-failure-detection': {
    summary: lowerTimeout,
    snippet: redisConf('cluster-node-timeout 5000'),
    at: atSetting('cluster-node-timeout'),
    withSentinels: {
      summary: lowerTimeout,
      snippet: sentinelConf('sentinel down-after-milliseconds mymaster 5000'),
      at: atSentinelSetting('down-after-milliseconds'),
    },
  },
  'app-requests-hang': inAppCode(
    "Give the app's client a command timeout, and do not let it queue commands without limit while it is disconnected",
  ),
  'app-writes-to-replica': inAppCode(
    'Connect through an address that leads only to the master, and reconnect on READONLY',
  ),
  'new-master-rejects-user': {
    summary:
      'ACL SETUSER is not replicated: define the user on every server, in its configuration or ACL file',
    snippet: redisConf('user app on >PASSWORD ~* &* +@all -@admin'),
    at: inConfig,
  },
  'new-master-out-of-memory': {
    summary: 'Give every server of a shard the same maxmemory and maxmemory-policy',
    snippet: snippets.sameMaxmemory,
    at: inConfig,
  },
  'new-master-lacks-commands': {
    summary: 'Load the same modules and functions on every server',
    snippet: redisConf('loadmodule /path/to/module.so'),
    at: inConfig,
  },
  'app-restarted': {
    summary: "Check the app's liveness probe: it must not fail while Redis fails over",
    snippet: snippets.appProbe('liveness'),
    at: ['app-liveness-probe', ...inApp],
  },
  'app-crashed': inAppCode('An error from Redis should fail one request, not the whole process'),
  'app-not-ready': {
    summary: "Check the app's readiness probe: it must not fail on every pod when Redis does",
    snippet: snippets.appProbe('readiness'),
    at: ['app-readiness-probe', ...inApp],
  },
  'app-waits-for-old-master': inAppCode(
    `${discoverMaster}; if it uses WAIT, the new master needs a replica too`,
  ),
  'app-never-recovers': inAppCode(
    `${discoverMaster}; it must also keep reconnecting, and reload its scripts on NOSCRIPT`,
  ),
} satisfies Record<string, Advice>;
