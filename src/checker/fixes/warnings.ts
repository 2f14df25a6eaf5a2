import { redisConf, shell } from '../../model/fix.ts';
import { type Advice, atSetting, inConfig, inWorkload } from './advice.ts';
import { rewriteAddress } from './cluster.ts';
import { dataFixes } from './data.ts';
import { outageFixes } from './outage.ts';
import { routeBySentinels, spreadSentinels, useHostNames } from './replication.ts';
import * as snippets from './snippets.ts';
import { startFixes } from './start.ts';

const raiseMemoryLimit: Advice = {
  summary: 'Raise the memory limit until it has room for a fork, or lower maxmemory',
  snippet: snippets.memoryForFork,
  at: ['server-memory-limit', ...inWorkload],
};

const raiseMaxmemory: Advice = {
  summary: 'Raise maxmemory and the memory limit with it, or spread the data over more shards',
  snippet: redisConf('# the size is an example', 'maxmemory 4gb'),
  at: ['setting maxmemory', ...inConfig],
};

/** The fix of each warning, by its id. */
export const warningFixes = {
  'master-without-persistence': {
    ...dataFixes['only-copy-not-persisted'],
    summary:
      'Turn on appendonly on a volume that outlives the pod, unless the start script makes an empty master wait for the failover',
  },
  'no-automatic-failover': {
    summary: 'Run three Sentinels beside the servers, or use cluster mode',
    snippet: snippets.sentinelHostNames,
    at: inWorkload,
  },
  'prestop-hook-failed': {
    summary:
      "Correct what the hook's output names; running it by hand in a test pod shows all of it",
    snippet: shell('kubectl get events --field-selector reason=FailedPreStopHook'),
    // It may be the hook of any container of the pod.
    at: inWorkload,
  },
  'prestop-hook-over-grace': {
    summary:
      'Give every wait in the hook a deadline, and a grace period that is longer than their sum',
    snippet: snippets.inPodSpec(
      'terminationGracePeriodSeconds: 60 # the preStop hook counts against it',
    ),
    at: ['server-grace-period', ...inWorkload],
  },
  'master-service-empty': {
    summary:
      'Label the new master as soon as the Sentinels name it, and let its readiness probe pass while the old one is down',
    snippet: snippets.selectMaster,
    // The Service may be right, and whatever sets the label late.
    at: inWorkload,
  },
  'shard-not-spread': {
    summary:
      'Spread the pods over nodes and zones, and pair each replica with a master in another of them',
    snippet: snippets.spreadOver('node', 'zone'),
    at: inWorkload,
  },
  'masters-not-spread': {
    summary:
      'Spread the pods over at least three nodes and zones, and move a master by running CLUSTER FAILOVER on its replica',
    snippet: snippets.spreadOver('node', 'zone'),
    at: inWorkload,
  },
  'sentinels-not-spread': spreadSentinels,
  'evicting-before-fault': raiseMaxmemory,
  'app-restarted': {
    ...outageFixes['app-restarted'],
    summary:
      "Let an error from Redis fail one request, and neither the app's process nor its liveness probe",
    at: ['app-workload'],
  },
  'liveness-probe-failing': {
    summary: 'Let the liveness probe pass on a replica, during a failover and while data loads',
    snippet: snippets.tolerantLiveness,
    at: ['server-liveness-probe', ...inWorkload],
  },
  'unrelated-disruption': {
    summary:
      "Find the reason in that pod's log and events, and check its probes, its limits and the failure timeout",
    snippet: snippets.previousLog,
    at: [],
  },
  'stale-announced-address': rewriteAddress,
  'stale-sentinel-replicas': useHostNames,
  'sentinel-reset': {
    summary:
      'Send SENTINEL RESET to one Sentinel at a time, 30 s apart and never during a failover, or make it needless with stable ids and host names',
    snippet: shell(
      'for host in $SENTINELS; do redis-cli -h "$host" -p 26379 sentinel reset mymaster; sleep 30; done',
    ),
    at: ['sentinel-workload'],
  },
  'stale-reads': routeBySentinels,
  'slow-endpoint-switch': {
    summary:
      'Let whatever moves the label or the proxy ask the Sentinels every second, or listen to their +switch-master',
    snippet: shell('redis-cli -h sentinel -p 26379 subscribe +switch-master'),
    at: [],
  },
  'hanging-connection': {
    summary:
      'Give clients a command timeout and let them reconnect, and let a proxy close its connections to a replaced master',
    snippet: null,
    at: [],
  },
  'replica-differs': {
    summary:
      'Start every server of a shard from the same configuration, because CONFIG SET, ACL SETUSER and MODULE LOAD are not replicated',
    snippet: shell(
      'for host in "$MASTER" "$REPLICA"; do redis-cli -h "$host" config get \'maxmemory*\'; done',
    ),
    at: inConfig,
  },
  'memory-limit-exceeded': raiseMemoryLimit,
  'nothing-projected': {
    summary: 'Run with more data, so that loading, saving and syncing can be measured',
    snippet: shell('redis-k8s-chaos run --manifests redis.yaml --data 256Mi --project-to 20Gi'),
    at: [],
  },
  'projected-load-time': startFixes['probe-kills-loading-server'],
  'projected-save-time': {
    summary: 'Raise terminationGracePeriodSeconds above the projected time of the save',
    snippet: snippets.inPodSpec('terminationGracePeriodSeconds: 300'),
    at: ['server-grace-period', ...inWorkload],
  },
  'projected-sync-time': {
    summary: 'Raise repl-timeout above the projected time of a full sync',
    snippet: redisConf('# seconds', 'repl-timeout 600'),
    at: atSetting('repl-timeout'),
  },
  'projected-backlog': {
    summary: "Raise repl-backlog-size above the writes during a replica's restart",
    snippet: redisConf('repl-backlog-size 256mb'),
    at: atSetting('repl-backlog-size'),
  },
  'projected-output-buffer': {
    summary: 'Raise the output buffer limit for replicas above the writes during a full sync',
    snippet: redisConf('client-output-buffer-limit replica 1gb 512mb 120'),
    // The directive has a line for each class of clients.
    at: inConfig,
  },
  'projected-memory': raiseMemoryLimit,
  'projected-maxmemory': raiseMaxmemory,
  'generator-lost': {
    summary:
      'Find out from the events what ended the pod or cut it off, and run again where nothing evicts it, or without --generators',
    snippet: shell('kubectl get events --all-namespaces --field-selector involvedObject.kind=Pod'),
    at: [],
  },
} satisfies Record<string, Advice>;

/** A warning can be added to the catalogue only once it has a fix here. */
export type WarningId = keyof typeof warningFixes;
