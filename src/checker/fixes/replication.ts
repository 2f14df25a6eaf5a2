import { redisConf, sentinelConf, shell } from '../../model/fix.ts';
import {
  type Advice,
  atSentinelSetting,
  atSetting,
  inScript,
  inSentinelScript,
  inWorkload,
} from './advice.ts';
import * as snippets from './snippets.ts';

const sentinelWorkload = ['sentinel-workload'] as const;

const addReplica: Advice = {
  summary: 'Give the master replicas, and wait until they are in sync',
  snippet: redisConf('# on each replica', 'replicaof redis-0.redis 6379'),
  at: inWorkload,
  inCluster: {
    summary: 'Give every master a replica, and wait until it is in sync',
    snippet: snippets.inSpecOf(
      'StatefulSet',
      'replicas: 6 # three masters, created with --cluster-replicas 1',
    ),
    at: ['server-replicas', ...inWorkload],
  },
};

const followMasterByName: Advice = {
  summary:
    'Let replicas follow their master by a host name that survives a restart, and let Sentinels replace a master that is gone',
  snippet: redisConf('replicaof redis-0.redis 6379'),
  at: ['setting replicaof', ...inWorkload],
  inCluster: {
    summary:
      "Bring the master's pod back with its nodes.conf, and introduce its address with CLUSTER MEET at each start",
    snippet: snippets.meetPeers,
    at: inScript,
  },
  withSentinels: {
    summary:
      'Let each server ask the Sentinels for the master when it starts, and announce a host name by which they can reconfigure it',
    snippet: snippets.askSentinelsAtStart,
    at: inScript,
  },
};

const leaveTilt: Advice = {
  summary:
    'With resolve-hostnames a slow DNS lookup blocks a Sentinel, so check the search domains and upstream servers or announce stable addresses; also check its CPU limit and the disk under sentinel.conf',
  snippet: snippets.inPodSpec(
    'dnsConfig: # a full host name then skips the search domains',
    "  options: [{ name: ndots, value: '2' }]",
  ),
  at: sentinelWorkload,
};

export const spreadSentinels: Advice = {
  summary: 'Spread the Sentinels over at least three nodes and zones',
  snippet: snippets.spreadOver('node', 'zone'),
  at: sentinelWorkload,
};

export const useHostNames: Advice = {
  summary: 'Let the Sentinels know the servers by host names, which survive a restart',
  snippet: snippets.sentinelHostNames,
  at: atSentinelSetting('announce-hostnames'),
};

/** A proxy, a sidecar or an operator may do the routing, and the evidence does not say which. */
export const routeBySentinels: Advice = {
  summary: 'Route by what the Sentinels say, not by what each server says about itself',
  snippet: snippets.askForMaster,
  at: [],
};

/** For replicas, Sentinels, their placement, and the routing to the master. */
export const replicationFixes = {
  'shard-on-one-node': {
    summary:
      'Keep the pods of a shard apart with podAntiAffinity on kubernetes.io/hostname, and pair each replica with a master on another node',
    snippet: snippets.inPodSpec(
      'affinity:',
      '  podAntiAffinity: # needs a node for each pod',
      '    requiredDuringSchedulingIgnoredDuringExecution:',
      '      - topologyKey: kubernetes.io/hostname',
      "        labelSelector: { matchLabels: { app: redis } } # these pods' own labels",
    ),
    at: inWorkload,
  },
  'shard-in-one-zone': {
    summary:
      'Spread the pods with topologySpreadConstraints on topology.kubernetes.io/zone, and pair each replica with a master in another zone',
    snippet: snippets.spreadOver('zone'),
    at: inWorkload,
  },
  'sentinels-lost-together': spreadSentinels,
  'no-replica-in-sync': addReplica,
  'no-replicas': addReplica,
  'sentinel-quorum-lost': {
    summary:
      'Run at least three Sentinels in different pods, with a quorum that the loss of one pod leaves: two of three',
    snippet: snippets.quorumOfTwo,
    at: atSentinelSetting('monitor'),
  },
  'replica-priority-zero': {
    summary: 'Give at least one replica a replica-priority above 0',
    snippet: redisConf('replica-priority 100'),
    at: atSetting('replica-priority'),
  },
  'sentinel-tilt': leaveTilt,
  'sentinel-tilt-stale-replica': leaveTilt,
  'server-listed-twice': {
    summary: "Set replica-announce-ip to the pod's host name, so that it has only one name",
    snippet: snippets.announceHostName,
    at: ['setting replica-announce-ip', ...inScript],
  },
  'replica-of-itself': {
    summary:
      'The start script must handle the case that the master it is told about is its own pod',
    snippet: shell(
      "# SELF is this pod's name or address, in the same form as $master",
      '[ "$master" = "$SELF" ] || set -- --replicaof "$master" 6379',
      'exec redis-server /conf/redis.conf "$@"',
    ),
    at: inScript,
  },
  'replica-follows-missing-master': followMasterByName,
  'replica-follows-dead-master': followMasterByName,
  'maxclients-reached': {
    summary: 'Reuse or close connections in the app, or raise maxclients',
    snippet: redisConf('maxclients 10000'),
    at: atSetting('maxclients'),
  },
  'replica-cannot-sync': {
    summary: "Correct what the replica's log names as the reason why the sync fails",
    snippet: shell("kubectl logs POD | grep -iE 'master|sync'"),
    at: inWorkload,
    withPassword: {
      summary:
        "Set masterauth on every server to the password of requirepass; if it is set, the replica's log says why the sync fails",
      snippet: snippets.samePassword,
      at: ['requirepass-without-masterauth', ...inWorkload],
    },
  },
  'independent-masters': {
    summary: 'Connect the servers with replicaof, Sentinels or cluster mode',
    snippet: redisConf('# on every pod but the first', 'replicaof redis-0.redis 6379'),
    at: inWorkload,
  },
  'old-master-not-demoted': {
    summary:
      'The start script must ask who the master is now, instead of always starting as master',
    snippet: snippets.askSentinelsAtStart,
    at: inScript,
    inVictim: true,
  },
  'duplicate-sentinel-id': {
    summary: 'Do not copy sentinel myid with the rest of the configuration',
    snippet: snippets.stableSentinelId,
    at: atSentinelSetting('myid'),
  },
  'sentinel-master-names-differ': {
    summary: 'Use the same name in every sentinel monitor',
    snippet: snippets.quorumOfTwo,
    at: atSentinelSetting('monitor'),
  },
  'sentinels-below-quorum': {
    summary:
      'Run at least as many Sentinels as the quorum, allow port 26379 in any NetworkPolicy, and announce addresses that the others can reach',
    snippet: snippets.quorumOfTwo,
    at: sentinelWorkload,
  },
  'sentinel-cannot-reach-master': {
    summary: 'Check the address in sentinel monitor',
    snippet: snippets.sentinelHostNames,
    at: atSentinelSetting('monitor'),
    withPassword: {
      summary:
        "Give the Sentinels the servers' password with sentinel auth-pass, and check the address in sentinel monitor",
      snippet: sentinelConf('# after sentinel monitor', 'sentinel auth-pass mymaster PASSWORD'),
      at: atSentinelSetting('monitor'),
    },
  },
  'sentinel-names-old-address': useHostNames,
  'sentinel-failover-missing': {
    summary:
      'Ask a Sentinel whether it has a quorum and a replica that it may promote; its log names the reason of a -failover-abort',
    snippet: shell(
      'redis-cli -p 26379 sentinel ckquorum mymaster',
      'redis-cli -p 26379 sentinel replicas mymaster',
    ),
    at: sentinelWorkload,
  },
  'replica-unknown-to-sentinel': {
    summary:
      'Let every replica follow the master itself and announce an address of its own, because the Sentinels learn of replicas from the master',
    snippet: snippets.announceHostName,
    at: inWorkload,
  },
  'stale-sentinel-entries': {
    summary: 'Give each Sentinel a stable id and name, or each restart leaves an entry behind',
    snippet: snippets.stableSentinelId,
    at: ['sentinel myid', ...inSentinelScript],
  },
  'sentinel-unknown-to-peers': {
    summary:
      'Make sure that all Sentinels monitor the same master and announce reachable addresses',
    snippet: sentinelConf(
      '# needs Redis 6.2; each Sentinel announces the name of its own pod',
      'sentinel resolve-hostnames yes',
      'sentinel announce-hostnames yes',
      'sentinel announce-ip sentinel-0.sentinel',
    ),
    at: sentinelWorkload,
  },
  'old-master-not-fenced': {
    summary: 'Set min-replicas-to-write, so that a master without replicas stops accepting writes',
    snippet: snippets.fence,
    at: atSetting('min-replicas-to-write'),
  },
  'routed-to-old-master': routeBySentinels,
  'routed-to-non-master': {
    ...routeBySentinels,
    summary:
      'Let the proxy or Service follow the master that the Sentinels name, and close its connections to the old one',
  },
  'service-selects-replicas': {
    summary: 'Select only the master, by a label that follows the failover',
    snippet: snippets.selectMaster,
    at: ['master-service'],
  },
  'service-not-updated': {
    summary:
      'Check the log of whatever sets the role label, and that its service account may patch every Redis pod',
    snippet: shell(
      'kubectl auth can-i patch pod/redis-1 --as system:serviceaccount:NAMESPACE:ACCOUNT',
    ),
    at: inWorkload,
  },
} satisfies Record<string, Advice>;
