import { redisConf, shell } from '../../model/fix.ts';
import { type Advice, atSetting, inScript, inWorkload } from './advice.ts';
import * as snippets from './snippets.ts';

const inRewrite = {
  snippet: snippets.rewriteOwnAddress,
  at: ['address-rewrite', ...inScript],
  inVictim: true,
} as const;

const forgetOldNode = 'for host in $HOSTS; do redis-cli -h "$host" cluster forget "$OLD_ID"; done';

export const rewriteAddress: Advice = {
  summary:
    "At each start, write the pod's address into its own line of nodes.conf, or pass it as cluster-announce-ip",
  ...inRewrite,
};

/** For the addresses, members and elections of a Redis Cluster. */
export const clusterFixes = {
  'no-endpoint-announced': {
    summary:
      'Set cluster-preferred-endpoint-type to ip, or to hostname together with cluster-announce-hostname',
    snippet: redisConf('cluster-preferred-endpoint-type ip'),
    at: atSetting('cluster-preferred-endpoint-type'),
  },
  'placeholder-address': {
    summary: 'Make sure that the variable has its $ and is not in single quotes',
    ...inRewrite,
    at: ['setting cluster-announce-ip', ...inRewrite.at],
  },
  'partial-address-rewrite': {
    summary: 'Replace the whole address up to the port, whatever it looks like',
    ...inRewrite,
  },
  'stale-announced-address': {
    summary: 'Set cluster-announce-ip anew at each start instead of keeping it from an earlier one',
    snippet: snippets.announcePodIp,
    at: ['setting cluster-announce-ip', ...inScript],
    inVictim: true,
  },
  'address-not-rewritten': rewriteAddress,
  'all-addresses-rewritten': {
    summary: 'Rewrite only the line of nodes.conf that has the flag myself',
    ...inRewrite,
  },
  'all-addresses-changed': {
    summary: 'At each start, look the peers up in DNS and introduce them again with CLUSTER MEET',
    snippet: snippets.meetPeers,
    at: inScript,
  },
  'unreachable-announced-address': {
    summary: 'Check cluster-announce-ip, cluster-announce-port and cluster-announce-hostname',
    snippet: snippets.announcePodIp,
    // The evidence does not say which of the three is wrong.
    at: inWorkload,
  },
  'volume-deleted': {
    summary:
      'Introduce the pod to the others (CLUSTER MEET), make it a replica, and remove the old node',
    snippet: shell(
      'redis-cli --cluster add-node "$NEW_IP:6379" "$PEER_IP:6379" --cluster-slave --cluster-master-id "$MASTER_ID"',
      forgetOldNode,
    ),
    at: [],
  },
  'old-node-not-forgotten': {
    summary: 'Remove the old node from every node (CLUSTER FORGET), within one minute',
    snippet: shell(forgetOldNode),
    at: inWorkload,
    inVictim: true,
  },
  'nodes-conf-lost-data-kept': {
    summary:
      'Put cluster-config-file on the data volume, under a name that does not change with the pod',
    snippet: redisConf('dir /data', 'cluster-config-file nodes.conf'),
    at: ['ephemeral-nodes-conf', ...inWorkload],
    inVictim: true,
  },
  'nodes-conf-lost': {
    summary:
      'Put cluster-config-file on a volume that outlives the pod, under a name that does not change with the pod, and do not delete it at the start',
    snippet: snippets.dataClaim,
    at: ['ephemeral-nodes-conf', 'ephemeral-data-volume', ...inWorkload],
    inVictim: true,
  },
  'node-removed': {
    summary:
      'Look for redis-cli --cluster del-node, CLUSTER FORGET or CLUSTER RESET in hooks, scripts, sidecars and operators',
    snippet: shell("grep -rniE 'del-node|cluster +(forget|reset)' ."),
    at: inWorkload,
  },
  'split-brain': {
    summary:
      'Find the master that the other nodes do not list for those slots, and let its pod keep nodes.conf and never form a cluster of its own',
    snippet: shell(
      'for host in $HOSTS; do echo "$host:"; redis-cli -h "$host" cluster nodes | grep master; done',
    ),
    at: inWorkload,
  },
  'password-mismatch': {
    summary: 'Keep the old password valid until every server and client has the new one',
    snippet: redisConf(
      '# in place of requirepass, until the rotation is over',
      'user default on >OLD_PASSWORD >NEW_PASSWORD ~* &* +@all',
    ),
    at: inWorkload,
  },
  'replica-no-failover': {
    summary: 'Set cluster-replica-no-failover no on at least one replica of each master',
    snippet: redisConf('cluster-replica-no-failover no'),
    at: atSetting('cluster-replica-no-failover'),
  },
  'master-majority-lost': {
    summary: 'Run at least three masters, and spread them so that one failure leaves most of them',
    snippet: snippets.spreadOver('node', 'zone'),
    at: inWorkload,
  },
  'replica-has-old-master-address': {
    summary: "Introduce the master's new address with CLUSTER MEET at each start",
    snippet: snippets.meetPeers,
    at: inScript,
  },
  'full-coverage-required': {
    summary: 'Set cluster-require-full-coverage no, so that the other shards keep serving',
    snippet: redisConf('cluster-require-full-coverage no'),
    at: atSetting('cluster-require-full-coverage'),
  },
  'slots-reassigned': {
    summary:
      'Look for redis-cli --cluster fix, CLUSTER ADDSLOTS or SETSLOT in sidecars, jobs and operators, and let them wait for the replica',
    snippet: shell("grep -rniE 'cluster +(fix|addslots|setslot)' ."),
    at: [],
  },
} satisfies Record<string, Advice>;
