import { redisConf, shell } from '../../model/fix.ts';
import { type Advice, atSetting, inConfig, inScript, inWorkload } from './advice.ts';
import { inAppCode } from './outage.ts';
import * as snippets from './snippets.ts';

const persist: Advice = {
  summary:
    'Mount a volume that outlives the pod at the data directory, turn on appendonly or let the server save when it stops (no save "" or SHUTDOWN NOSAVE), and keep the files at the start',
  snippet: snippets.appendOnly,
  at: ['ephemeral-data-volume', 'appendonly-off', ...inWorkload],
  inVictim: true,
};

const waitForReplica: Advice = {
  summary:
    'Where a write must survive, send WAIT after it on the same connection and treat a reply of 0 as unknown; that narrows the loss and does not rule it out',
  snippet: shell("printf 'INCR hits\\nWAIT 1 1000\\n' | redis-cli"),
  at: ['app-workload'],
};

const pauseWrites =
  'Writes must be paused from before the failover until the old master is a replica (CLIENT PAUSE … WRITE), which min-replicas-to-write alone does too late; if a preStop hook already sends that pause, it failed or ended too soon: check its reply and its timeout';
const inHook = ['server-pre-stop-hook', ...inWorkload] as const;

/** For writes that were lost or applied twice. */
export const dataFixes = {
  'new-master-evicts': {
    summary: 'Give every server of a shard the same maxmemory, in its configuration file',
    snippet: snippets.sameMaxmemory,
    at: inConfig,
  },
  'keys-deleted-elsewhere': {
    summary:
      'Check maxmemory-policy and expiry times, and look for FLUSHALL in sidecars, hooks and jobs',
    snippet: snippets.commandCounts,
    at: [],
  },
  'writable-replica': {
    summary: 'Set replica-read-only yes, and route the app to the master',
    snippet: redisConf('replica-read-only yes'),
    at: atSetting('replica-read-only'),
  },
  'key-overwritten': {
    summary:
      'Look for FLUSHALL, DEL or SET by other clients, and check expiry times and maxmemory-policy',
    snippet: snippets.commandCounts,
    at: [],
  },
  'all-copies-stopped': {
    summary: 'Check their liveness probe: it must pass during a failover',
    snippet: snippets.tolerantLiveness,
    at: ['server-liveness-probe', ...inWorkload],
  },
  'killed-after-grace-period': {
    summary:
      'Start the server with exec, so that it receives SIGTERM, and check its log for a failed shutdown',
    snippet: snippets.execServer,
    at: inScript,
    inVictim: true,
  },
  'replacement-started-early': {
    summary:
      'Use a StatefulSet with a volume: unlike a Deployment, it waits for the old pod to end',
    snippet: snippets.dataClaim,
    at: inWorkload,
    inVictim: true,
  },
  'empty-after-upgrade': {
    summary:
      'If the old set-up survives --fault rolling-restart, look for a change of dir, dbfilename, the volume or appendonly; a server that starts with appendonly newly on ignores its RDB file, so run CONFIG SET appendonly yes before the rollout',
    snippet: shell(
      'redis-cli config set appendonly yes',
      "redis-cli info persistence | grep -E 'aof_rewrite_(in_progress|scheduled)' # roll out once both are 0",
    ),
    // The recorded places are those of the set-up before the upgrade.
    at: [],
  },
  'only-copy-not-persisted': persist,
  'empty-replica-promoted': {
    summary:
      'Let replicas keep their data on a volume, and let a pod become ready only once it is in sync, so that a rollout waits for it',
    snippet: snippets.readyInSync,
    at: inWorkload,
  },
  'master-restarted-empty': {
    ...persist,
    withSentinels: {
      summary:
        'Let a master that lost its data wait at its start until the Sentinels name another, or keep its data with appendonly on a volume that outlives the pod',
      snippet: shell(
        '# SELF is the name under which the Sentinels know this pod; FIRST that of pod 0',
        'named() { redis-cli -h sentinel -p 26379 --raw sentinel get-master-addr-by-name mymaster | head -n 1; }',
        '# the wait must outlast down-after-milliseconds and the election',
        'for _ in $(seq 60); do master=$(named); [ "$master" = "$SELF" ] || break; sleep 1; done',
        // biome-ignore lint/suspicious/noTemplateCurlyInString: the shell's own syntax
        '[ "${master:=$FIRST}" = "$SELF" ] || set -- --replicaof "$master" 6379',
      ),
      at: inScript,
      inVictim: true,
    },
  },
  'incomplete-replica-promoted': {
    summary: 'Keep replica-read-only and replica-ignore-maxmemory at yes',
    snippet: redisConf('replica-read-only yes', 'replica-ignore-maxmemory yes'),
    at: inConfig,
  },
  'handover-without-write-pause': {
    summary: pauseWrites,
    snippet: shell(
      '# needs Redis 6.2; it pauses writes until a replica has all of them',
      'redis-cli failover timeout 5000',
    ),
    at: inHook,
    inVictim: true,
    inCluster: {
      summary:
        'Request the failover with CLUSTER FAILOVER, which pauses writes first, but not with FORCE or TAKEOVER',
      snippet: shell(
        '# the shipped cluster-handover.yaml has a whole preStop hook',
        'redis-cli -h "$REPLICA" cluster failover',
      ),
      at: inHook,
      inVictim: true,
    },
    withSentinels: {
      summary: pauseWrites,
      snippet: snippets.pausedHandover,
      at: inHook,
      inVictim: true,
    },
  },
  'unplanned-failover': {
    summary:
      'The logs of the servers and Sentinels say whether it was requested or followed a timeout: remove the request, or raise the timeout',
    snippet: shell("kubectl logs POD --all-containers | grep -iE 'failover|sdown|failing'"),
    at: [],
  },
  'writes-to-old-master': {
    summary:
      'Route clients through an address that follows the failover, and let a master without replicas refuse writes',
    snippet: snippets.fence,
    at: inWorkload,
  },
  'app-counts-without-redis': inAppCode(
    'Return an error while Redis is unavailable, or write those increments afterwards',
  ),
  'counter-rolled-back': waitForReplica,
  'app-returns-duplicate-values': inAppCode(
    'Return what INCR on the master returns, or an error: not a cached value, a read from a replica, or a value that the app computes and stores with SET',
  ),
  'replicated-write-lost': {
    ...persist,
    summary:
      'Turn on appendonly and keep its file on a volume, and check the lag of the other replicas',
  },
  'write-lost-without-failover': inAppCode(
    'Check that the app acknowledges a write only after Redis has, and that nothing deletes it',
  ),
  'unsaved-writes-lost': persist,
  'asynchronous-replication': waitForReplica,
  'request-counted-repeatedly': inAppCode(
    'Look for a second increment in the app, and for request mirroring in a proxy',
  ),
  'unexplained-increments': inAppCode(
    'Look for retries or a second increment in the app, and for probes or other clients that request the page',
  ),
  'request-retried': inAppCode(
    'Do not retry a write whose outcome is unknown, or make it idempotent',
  ),
} satisfies Record<string, Advice>;
