import type { RecoveryMode } from '../../src/model/fault.ts';
import type { CheckId } from '../../src/model/verdict/finding.ts';
import type { BaseName } from './bases.ts';
import * as auth from './cluster-auth-edits.ts';
import * as cluster from './cluster-edits.ts';
import * as app from './hit-counter-edits.ts';
import { livenessNeedsDns, manyRoundTrips } from './network-edits.ts';
import { restoresDumpFile, restoresNextShard, waitsForLastSave } from './restore-edits.ts';
import * as sentinel from './sentinel-edits.ts';
import {
  impatientLiveness,
  livenessWantsPong,
  noSyncDuringRewrite,
  nothingPersisted,
} from './standalone-edits.ts';
import type { TextEdit } from './text-edits.ts';

/** A control is a healthy set-up under the same fault. It must pass, so that a failure is the mistake's. */
export type ControlName =
  | 'held'
  | 'natural'
  | 'shard'
  | 'all pods'
  | 'own app'
  | 'own app, delay'
  | 'no DNS'
  | 'long outage'
  | 'lone Sentinels'
  | 'password'
  | 'own password'
  | 'single'
  | 'busy script'
  | 'full disk'
  | 'stalled disk'
  | 'power loss'
  | 'Sentinels'
  | 'Sentinels, natural'
  | 'Sentinels, failover'
  | 'Sentinels, restart'
  | 'Sentinels, rollout'
  | 'Sentinels, two pods'
  | 'restored cluster'
  | 'restored Sentinels'
  | 'proxy';

/** One known-bad set-up: manifest, fault, and the check that must fail. */
export interface Entry {
  /** Of the file, `manifests/known-bad/NAME.yaml`. */
  readonly name: string;
  /** What is wrong with it. */
  readonly mistake: string;
  /** How such a mistake comes about. */
  readonly origin: string;
  /** What still looks healthy, and so hides the mistake. */
  readonly hiddenBy: string;
  /** Flags of `run` beside the manifests. */
  readonly fault: readonly string[];
  readonly failingCheck: CheckId;
  /** The id of the cause that the report must name, so that it fails for the right reason. */
  readonly cause: string;
  /** The failed check must name the victim's pod. */
  readonly namesVictim?: true;
  /** How the victim must recover, where that matters. */
  readonly mode?: RecoveryMode;
  /** Checks that must not fail, because the mistake is elsewhere. */
  readonly unaffectedChecks?: readonly CheckId[];
  readonly control: ControlName;
  /** The shipped manifests that it is made of; left out: cluster. */
  readonly base?: BaseName;
  readonly edits: (text: string) => readonly TextEdit[];
  /** The user's own app with this mistake; left out: ours counts the hits. */
  readonly app?: readonly TextEdit[];
  /** A file of scripts/known-bad that is added as it is. */
  readonly beside?: string;
}

const held = ['--fault', 'master-delete'] as const;
const natural = ['--fault', 'master-delete', '--hold', 'none'] as const;
const paused = ['--fault', 'process-pause'] as const;
const commanded = ['--fault', 'failover'] as const;
const restarted = ['--fault', 'container-restart'] as const;
const busyScript = ['--fault', 'busy-script'] as const;
const fullDisk = ['--fault', 'disk-full'] as const;
const stalledDisk = ['--fault', 'disk-stall'] as const;
const powerLoss = ['--fault', 'power-loss', '--nodes', '2'] as const;
const noFault = ['--fault', 'noop'] as const;
const withSecret = ['--auth', 'secret:redis-cluster-auth/password'] as const;
const withSentinelSecret = ['--auth', 'secret:redis-sentinel-auth/password'] as const;
/** Three in a row are the default, and one is enough to show it. */
const once = ['--failovers', '1'] as const;
const rolled = ['--fault', 'rolling-restart', ...once] as const;
const longOutage = ['--fault', 'long-outage'] as const;
const sentinelDeleted = ['--fault', 'sentinel-delete', ...once, ...withSentinelSecret] as const;
const twoPods = ['scripts/known-bad/two-pods.yaml'] as const;
const restored = ['scripts/known-bad/restore.yaml'] as const;
const anyFault = 'any fault: it is seen before one is injected';

/** A file of manifests/known-bad or a shipped topology, and its fault. */
interface Control {
  readonly file:
    | string
    | { readonly shipped: BaseName | 'sentinel-proxy' }
    | { readonly example: BaseName };
  readonly flags: readonly string[];
  /** What becomes of the victim. */
  readonly mode?: RecoveryMode;
}

export const controls: Readonly<Record<ControlName, Control>> = {
  held: { file: { shipped: 'cluster' }, flags: held, mode: 'promoted' },
  natural: { file: { shipped: 'cluster' }, flags: natural },
  shard: {
    file: { shipped: 'cluster' },
    // its replica may be left behind, which is not claimed: then only the deadline ends the wait
    flags: ['--fault', 'shard-delete', '--outage-budget', '3s', '--green-within', '30s'],
  },
  'all pods': { file: { shipped: 'cluster-dns' }, flags: ['--fault', 'all-delete'] },
  'long outage': { file: 'healthy-hit-counter', flags: longOutage },
  'lone Sentinels': { file: 'healthy-lone-sentinels', flags: sentinelDeleted },
  'own app': { file: 'healthy-hit-counter', flags: held },
  'own app, delay': { file: 'healthy-hit-counter', flags: ['--fault', 'delay'] },
  'no DNS': { file: { shipped: 'standalone' }, flags: ['--fault', 'dns'] },
  password: { file: 'healthy-password', flags: [...held, ...withSecret] },
  'own password': { file: { shipped: 'cluster-auth' }, flags: held },
  single: { file: { shipped: 'standalone' }, flags: held },
  'busy script': { file: { shipped: 'standalone' }, flags: busyScript },
  'full disk': { file: { shipped: 'standalone' }, flags: fullDisk },
  'stalled disk': { file: { shipped: 'standalone' }, flags: stalledDisk },
  'power loss': { file: { shipped: 'standalone' }, flags: powerLoss },
  'restored cluster': { file: { example: 'restore-cluster' }, flags: restored },
  'restored Sentinels': { file: { example: 'restore-sentinel' }, flags: restored },
  Sentinels: { file: { shipped: 'sentinel' }, flags: [...held, ...once] },
  'Sentinels, natural': { file: { shipped: 'sentinel' }, flags: [...natural, ...once] },
  'Sentinels, failover': {
    file: { shipped: 'sentinel' },
    flags: [...commanded, ...once],
    mode: 'promoted',
  },
  'Sentinels, restart': { file: { shipped: 'sentinel' }, flags: [...restarted, ...once] },
  'Sentinels, rollout': { file: { shipped: 'sentinel' }, flags: rolled },
  'Sentinels, two pods': { file: { shipped: 'sentinel' }, flags: twoPods },
  proxy: { file: { shipped: 'sentinel-proxy' }, flags: [...paused, ...once] },
};

export const entries: readonly Entry[] = [
  {
    name: 'no-rewrite',
    mistake: 'Nothing puts the pod’s new address into nodes.conf when it comes back.',
    origin: 'Any StatefulSet of a stock image with a volume (redis#4645, #6128, #2706).',
    hiddenBy:
      'A replica is promoted, the counter goes on, readiness, cluster_state and slots are fine.',
    fault: held,
    failingCheck: 'ip-rewrite',
    cause: 'address-not-rewritten',
    unaffectedChecks: ['counter-continuity'],
    control: 'held',
    edits: cluster.noRewrite,
  },
  {
    name: 'three-octets',
    mistake:
      'The start script’s pattern covers three of the four octets: 10.1.2.3 becomes 10.1.2.4.3.',
    origin: 'The sed line of many tutorials, copied with one group lost.',
    hiddenBy: 'The wrong address still contains the pod’s IP, so a substring search passes.',
    fault: held,
    failingCheck: 'ip-rewrite',
    cause: 'partial-address-rewrite',
    control: 'held',
    edits: cluster.threeOctets,
  },
  {
    name: 'literal-placeholder',
    mistake: 'The start script writes {POD_IP}, without the $, into nodes.conf; Redis accepts it.',
    origin:
      'A template engine that eats the $, single quotes around sed’s script (sanderploegsma/redis-cluster#8).',
    hiddenBy:
      'The pod is ready and its peers know it; only clients that ask it get an invalid address.',
    fault: held,
    failingCheck: 'ip-rewrite',
    cause: 'placeholder-address',
    control: 'held',
    edits: cluster.literalPlaceholder,
  },
  {
    name: 'every-address',
    mistake: 'The start script rewrites every node’s address in nodes.conf, not only its own.',
    origin: 'A sed without the /myself/ in front.',
    hiddenBy:
      'The split brain raises no error: the pod reports state ok, all slots and its correct address.',
    fault: held,
    failingCheck: 'topology-converged',
    cause: 'all-addresses-rewritten',
    control: 'held',
    edits: cluster.everyAddress,
  },
  {
    name: 'empty-dir',
    mistake: '/data is an emptyDir: it goes with the pod, and with it the node’s id and its data.',
    origin: 'Helm values with persistence.enabled=false (bitnami/charts#8908, #8952).',
    hiddenBy: 'The replica is promoted and the counter goes on; the next fault takes the shard.',
    fault: held,
    failingCheck: 'identity-kept',
    cause: 'nodes-conf-lost',
    control: 'held',
    edits: cluster.emptyDir,
  },
  {
    name: 'nodes-conf-outside-volume',
    mistake: 'The data is on the volume and nodes.conf is not: the pod comes back as a new node.',
    origin: 'cluster-config-file with an absolute path, to get it out of the data’s folder.',
    hiddenBy: 'The new node claims its data’s slots alone: two counters, and each client sees one.',
    fault: held,
    failingCheck: 'identity-kept',
    cause: 'nodes-conf-lost-data-kept',
    control: 'held',
    edits: cluster.nodesConfOutside,
  },
  {
    name: 'no-persistence',
    mistake:
      'Nothing is written to the volume: a master that comes back is empty, and its replica copies that.',
    origin:
      'appendonly no and save "", "it is only a cache" (Redis’s replication page warns of it).',
    hiddenBy:
      'With a hold it passes. Without one it returns in 2 s and every structural check passes, but the counter restarts at 1.',
    fault: natural,
    failingCheck: 'counter-continuity',
    cause: 'master-restarted-empty',
    mode: 'wiped',
    control: 'natural',
    edits: cluster.noPersistence,
  },
  {
    name: 'no-replicas',
    mistake: 'Three masters and no replica, so no failover is possible.',
    origin: 'replicas: 3 and --cluster-replicas 0, "a cluster is highly available".',
    hiddenBy: 'A plain delete is survived, because the pod is back soon enough.',
    fault: held,
    failingCheck: 'topology-formed',
    cause: 'no-replicas',
    control: 'held',
    edits: cluster.noReplicas,
  },
  {
    name: 'never-synced-replica',
    mistake:
      'The replicas cannot sync (PSYNC is denied), and validity factor 0 lets them be promoted empty.',
    origin: 'Access rules that deny "dangerous" commands.',
    hiddenBy:
      'Forming succeeds, the cluster is ok, a replica exists, and the counter restarts at 1.',
    fault: held,
    failingCheck: 'topology-formed',
    cause: 'replica-cannot-sync',
    control: 'held',
    edits: cluster.neverSynced,
  },
  {
    name: 'masterauth-missing',
    mistake: 'requirepass without masterauth: no replica can sync with its master.',
    origin: 'A password added to a set-up that had none; a chart value set for one of the two.',
    hiddenBy:
      'Forming says OK, all slots are covered, clients with the password are served; nothing could be promoted.',
    fault: [...held, ...withSecret],
    failingCheck: 'topology-formed',
    cause: 'replica-cannot-sync',
    control: 'password',
    edits: cluster.masterauthMissing,
  },
  {
    name: 'password-rotated',
    mistake: 'The Secret was changed: a pod that comes back has another password than its peers.',
    origin: 'A rotated Secret: pods take it over one by one, each when it happens to start.',
    hiddenBy:
      'A replica is promoted, the counter goes on, five pods agree on everything; the sixth refuses every client.',
    fault: [...held, ...withSecret],
    failingCheck: 'one-owner',
    cause: 'password-mismatch',
    namesVictim: true,
    control: 'own password',
    base: 'cluster-auth',
    edits: auth.passwordRotated,
  },
  {
    name: 'password-once',
    mistake: 'requirepass is set only at the first start: a pod that comes back needs no password.',
    origin: 'A start script that skips its set-up where it finds data.',
    hiddenBy:
      'The open pod owns no key, so it answers an unauthenticated GET with MOVED: an error too.',
    fault: [...held, ...withSecret],
    failingCheck: 'auth-enforced',
    cause: 'password-not-required',
    namesVictim: true,
    control: 'own password',
    base: 'cluster-auth',
    edits: auth.passwordOnce,
  },
  {
    name: 'full-coverage',
    mistake: 'cluster-require-full-coverage yes: one shard without a master stops all others.',
    origin: 'Redis’s default.',
    hiddenBy:
      'Every check after the recovery passes; only another shard’s keys show it, during the fault.',
    fault: [
      ...['--fault', 'shard-delete', '--outage-budget', '3s', '--claims', 'one-pod,shard'],
      // so much longer than the budget that a machine which is busy meanwhile does not explain it
      ...['--away', '10s'],
    ],
    failingCheck: 'outage-within-budget',
    cause: 'full-coverage-required',
    control: 'shard',
    edits: cluster.fullCoverage,
  },
  {
    name: 'all-pods',
    mistake:
      'The shipped cluster, after all pods are deleted: rewriting a pod’s own address is not enough.',
    origin:
      'A node pool is replaced, the power fails (redis#15136): every stored peer address is stale.',
    hiddenBy: 'Writes succeed for a few seconds; then the cluster fails and never recovers.',
    // held: all are down at one moment; let go one after the other the first ones tell their new address
    fault: ['--fault', 'all-delete', '--claims', 'one-pod,all'],
    failingCheck: 'topology-converged',
    cause: 'all-addresses-changed',
    control: 'all pods',
    edits: cluster.unchanged,
  },
  {
    name: 'unknown-directive',
    mistake: 'A misspelt directive in redis.conf: the server exits at once.',
    origin: 'A typing error, or a directive that this version does not have yet or any more.',
    hiddenBy: 'A pod may be Ready for a moment between restarts.',
    fault: held,
    failingCheck: 'topology-formed',
    cause: 'container-crashes',
    control: 'held',
    edits: cluster.unknownDirective,
  },
  {
    name: 'missing-file',
    mistake: 'set -e, and the start script reads a nodes.conf that a first start does not have.',
    origin: 'A script that was tried on a cluster that ran already.',
    hiddenBy: 'Restarts of the old cluster work; only a new one never starts.',
    fault: held,
    failingCheck: 'topology-formed',
    cause: 'container-crashes',
    control: 'held',
    edits: cluster.missingFile,
  },
  {
    name: 'not-executable',
    mistake: 'The start script is mounted without the execute bit: permission denied.',
    origin: 'A ConfigMap volume’s default mode is 0644.',
    hiddenBy: 'The logs are empty; only the pod’s status shows the reason.',
    fault: held,
    failingCheck: 'topology-formed',
    cause: 'container-crashes',
    control: 'held',
    edits: cluster.notExecutable,
  },
  {
    name: 'literal-announced-address',
    mistake:
      'cluster-announce-ip $(POD_IP) in redis.conf: Kubernetes expands that in args, not in files.',
    origin: 'Moving the setting from the pod’s args to the ConfigMap.',
    hiddenBy: 'All pods are ready and answer PING; redis-cli --cluster create never ends.',
    fault: held,
    failingCheck: 'topology-formed',
    cause: 'peers-cannot-reach-announced-address',
    control: 'held',
    edits: cluster.literalAnnounced,
  },
  {
    name: 'hit-counter-retries',
    mistake:
      'The app retries writes that may still be applied, so hits are counted more than once.',
    origin:
      'A client library’s offline queue (ioredis’s default) under a handler with a retry of its own.',
    hiddenBy: 'Redis is healthy, and no client sees a lasting error.',
    fault: held,
    failingCheck: 'no-duplicates',
    cause: 'request-retried',
    control: 'own app',
    edits: cluster.unchanged,
    app: app.retries,
  },
  {
    name: 'hit-counter-gives-up',
    mistake: 'The app stops reconnecting after a minute without Redis, and stays ready.',
    origin: 'A retry strategy with a limit on the total time or the number of attempts.',
    hiddenBy: 'A failover takes seconds, so the limit is never reached.',
    fault: longOutage,
    failingCheck: 'outage-within-budget',
    cause: 'client-gave-up',
    control: 'long outage',
    edits: cluster.unchanged,
    app: app.givesUp,
  },
  {
    name: 'hit-counter-hides-errors',
    mistake: 'The app answers 200 with the last number it knows when Redis fails.',
    origin: 'A catch that logs and goes on, "the page must never show an error".',
    hiddenBy: 'No request fails, so uptime monitors pass.',
    fault: held,
    failingCheck: 'counter-continuity',
    cause: 'app-returns-duplicate-values',
    control: 'own app',
    edits: cluster.unchanged,
    app: app.oldNumberOnError,
  },
  {
    name: 'hit-counter-caches',
    mistake: 'The app caches its page for a second: most hits are acknowledged and never counted.',
    origin: 'A cache in front of Redis, or a page cache in front of the app.',
    hiddenBy: 'Redis is healthy, and the number still grows.',
    fault: noFault,
    failingCheck: 'counter-continuity',
    cause: 'app-returns-duplicate-values',
    control: 'own app',
    edits: cluster.unchanged,
    app: app.cached,
  },
  {
    name: 'hit-counter-many-round-trips',
    mistake:
      'The page makes 26 round trips to Redis, one after another, and gives up after 800 ms.',
    origin: 'A GET in a loop, where one MGET would do.',
    hiddenBy: 'On one machine a round trip takes a fraction of a millisecond.',
    fault: ['--fault', 'delay'],
    failingCheck: 'outage-within-budget',
    cause: 'app-needs-fast-network',
    control: 'own app, delay',
    edits: cluster.unchanged,
    app: manyRoundTrips,
  },
  {
    name: 'hit-counter-reads-replica',
    mistake:
      'The app writes to the master and reads from a lagging replica: numbers repeat or go back.',
    origin: 'scaleReads: slave, and repl-disable-tcp-nodelay yes (up to 40 ms, says redis.conf).',
    hiddenBy: 'The final total is correct.',
    fault: noFault,
    // two at a time may get the same number; that one goes back is a matter of how late the replica is
    failingCheck: 'linearizable',
    cause: 'app-returns-duplicate-values',
    control: 'own app',
    edits: cluster.slowReplication,
    app: app.delayedReplica,
  },
  {
    name: 'hit-counter-counts-twice',
    mistake: 'The app increments twice for one hit.',
    origin: 'A middleware that counts, and a page that counts too.',
    hiddenBy: 'Redis is healthy, and the surplus looks like more traffic.',
    fault: noFault,
    failingCheck: 'no-duplicates',
    cause: 'request-counted-repeatedly',
    control: 'own app',
    edits: cluster.unchanged,
    app: app.countsTwice,
  },
  {
    name: 'standalone-no-persistence',
    mistake: 'One Redis with a claim on which nothing is ever written.',
    origin: 'A chart value that mounts the volume, and a redis.conf without appendonly.',
    hiddenBy: 'The claim is bound, the pod is back in seconds, ready and empty.',
    fault: held,
    failingCheck: 'data-kept',
    cause: 'only-copy-not-persisted',
    control: 'single',
    base: 'standalone',
    edits: nothingPersisted,
  },
  {
    name: 'standalone-impatient-liveness',
    mistake: 'The liveness probe has the server killed after one PING that takes two seconds.',
    origin: 'A probe that was tuned to find a dead server quickly.',
    hiddenBy: 'A server answers PING at once, until a slow command or script blocks it.',
    fault: busyScript,
    failingCheck: 'topology-converged',
    cause: 'slow-server-killed',
    control: 'busy script',
    base: 'standalone',
    edits: impatientLiveness,
  },
  {
    name: 'standalone-liveness-needs-dns',
    mistake: 'The liveness probe dials the server by the name of its Service.',
    origin: 'A client’s redis-cli -h line, copied into the probe.',
    hiddenBy: 'The probe passes for as long as DNS answers.',
    fault: ['--fault', 'dns'],
    failingCheck: 'topology-converged',
    cause: 'stopped-without-dns',
    control: 'no DNS',
    base: 'standalone',
    edits: livenessNeedsDns,
  },
  {
    name: 'standalone-liveness-wants-pong',
    mistake: 'The liveness probe accepts only PONG, and a server with a full disk answers MISCONF.',
    origin: 'The readiness probe, copied as the liveness probe.',
    hiddenBy: 'While the disk has space, the probe passes and every stop saves a snapshot.',
    fault: fullDisk,
    failingCheck: 'counter-continuity',
    cause: 'killed-on-full-disk',
    control: 'full disk',
    base: 'standalone',
    edits: livenessWantsPong,
  },
  {
    name: 'standalone-killed-on-slow-disk',
    mistake: 'The liveness probe allows two seconds, and PING waits for the append-only file.',
    origin: 'A probe that was tuned on a local disk, and a volume on the network.',
    hiddenBy: 'While the disk answers at once, so does the server.',
    fault: stalledDisk,
    failingCheck: 'topology-converged',
    cause: 'slow-server-killed',
    control: 'stalled disk',
    base: 'standalone',
    edits: impatientLiveness,
  },
  {
    name: 'standalone-no-sync-on-rewrite',
    mistake: 'appendfsync is always, but nothing is synced during a rewrite, which takes minutes.',
    origin: 'no-appendfsync-on-rewrite yes, from a guide against latency spikes.',
    hiddenBy: 'The kernel keeps the unsynced bytes of a pod that is deleted or killed.',
    // A data set would start the rewrite before the load does.
    fault: [...powerLoss, '--data', '0'],
    failingCheck: 'counter-continuity',
    cause: 'sync-suspended',
    control: 'power loss',
    base: 'standalone',
    edits: noSyncDuringRewrite,
  },
  {
    name: 'sentinel-plain-start',
    mistake: 'Pod 0 always starts as the master, without asking the Sentinels, and without data.',
    origin: 'The start script of most examples: ordinal 0 is the master, all others follow it.',
    hiddenBy:
      'The pod is back before the Sentinels miss it: nothing fails over, all agree, and the replicas sync the empty data set.',
    fault: [...natural, ...once, ...withSentinelSecret],
    failingCheck: 'data-kept',
    cause: 'master-restarted-empty',
    control: 'Sentinels, natural',
    base: 'sentinel',
    edits: sentinel.plainStart,
  },
  {
    name: 'sentinel-ghosts',
    mistake: 'Sentinels with random ids that use IP addresses: each restart leaves a stale entry.',
    origin: 'A sentinel.conf generated at each start, without announce-hostnames and a fixed myid.',
    hiddenBy: 'The failover works. The stale entries count for the majority of the next elections.',
    fault: [...held, ...once, ...withSentinelSecret],
    failingCheck: 'no-ghosts',
    cause: 'stale-sentinel-entries',
    control: 'Sentinels',
    base: 'sentinel',
    edits: sentinel.addressesAndRandomIds,
  },
  {
    name: 'sentinel-deployment',
    mistake: 'Sentinels in a Deployment: each new pod has a new id and leaves a stale entry.',
    origin: 'Sentinels hold no data, so they were taken for stateless.',
    hiddenBy: 'The loss of a master restarts none of these Sentinels.',
    fault: sentinelDeleted,
    failingCheck: 'no-ghosts',
    cause: 'stale-sentinel-entries',
    control: 'lone Sentinels',
    base: 'sentinel',
    edits: cluster.unchanged,
    beside: 'lone-sentinels.yaml',
  },
  {
    name: 'sentinel-quorum-of-all',
    mistake: 'Three Sentinels and a quorum of three: the one that died with the master is missing.',
    origin: 'quorum: 3, "to be safe"; or two Sentinels and a quorum of two.',
    hiddenBy: 'Before the fault, the Sentinels agree and know each other.',
    fault: [...held, ...once, ...withSentinelSecret],
    failingCheck: 'promotion',
    cause: 'sentinel-quorum-lost',
    control: 'Sentinels',
    base: 'sentinel',
    edits: sentinel.quorumOfAll,
  },
  {
    name: 'sentinel-waits-too-long',
    mistake: 'down-after-milliseconds 30000: writes stop for at least 30 s.',
    origin: 'Sentinel’s default is 30 s, and that of the most used chart 60 s.',
    hiddenBy: 'The failover works, as configured.',
    fault: [...held, ...once, ...withSentinelSecret, '--outage-budget', '8s'],
    failingCheck: 'outage-within-budget',
    cause: 'slow-failure-detection',
    control: 'Sentinels',
    base: 'sentinel',
    edits: sentinel.waitsTooLong,
  },
  {
    name: 'sentinel-without-password',
    mistake: 'The servers have a password, and the Sentinels do not know it.',
    origin: 'requirepass added later, sentinel auth-pass forgotten.',
    hiddenBy:
      'All pods are ready, and redis-cli with the password finds a master and its replicas.',
    fault: [...held, ...once, ...withSentinelSecret],
    failingCheck: 'topology-formed',
    cause: 'sentinel-cannot-reach-master',
    control: 'Sentinels',
    base: 'sentinel',
    edits: sentinel.noPasswordForSentinel,
  },
  {
    name: 'sentinel-service-over-all',
    mistake: 'The Service redis-master selects every pod.',
    origin: 'Charts often have one Service over all pods, which is mistaken for the master’s.',
    hiddenBy: 'PING and GET work on every connection, and so does one write in three.',
    fault: [...held, ...once, ...withSentinelSecret],
    failingCheck: 'endpoint-follows-master',
    cause: 'service-selects-replicas',
    control: 'Sentinels',
    base: 'sentinel',
    edits: sentinel.serviceOverAll,
  },
  {
    name: 'sentinel-labels-one-alone',
    mistake: 'The role labeller may patch pod 0 only.',
    origin: 'A Role made when there was one pod; a labeller that died.',
    hiddenBy: 'The Service leads to the master, until another is promoted.',
    fault: [...held, ...once, ...withSentinelSecret],
    failingCheck: 'endpoint-follows-master',
    cause: 'service-not-updated',
    control: 'Sentinels',
    base: 'sentinel',
    edits: sentinel.labelsOneAlone,
  },
  {
    name: 'sentinel-labels-by-role',
    mistake: 'The role labeller trusts ROLE alone, and does not ask a Sentinel.',
    origin: 'A sidecar with redis-cli role and kubectl label in a loop.',
    hiddenBy:
      'Pod deletions pass. Only a paused master gets its label back, so that the Service leads to two pods.',
    fault: [...paused, ...once, ...withSentinelSecret],
    failingCheck: 'endpoint-follows-master',
    cause: 'routed-to-old-master',
    control: 'proxy',
    base: 'sentinel',
    edits: sentinel.labelsByRole,
  },
  {
    name: 'sentinel-slow-hook',
    mistake:
      'A preStop hook stops the writes and waits: a graceful stop takes longer than a crash.',
    origin:
      'A hook that shuts the clients out so that the replicas catch up, and asks for no failover.',
    hiddenBy: 'A SIGKILL skips the hook, and times measured from the exit leave it out.',
    fault: [...held, ...once, ...withSentinelSecret],
    failingCheck: 'outage-within-budget',
    cause: 'slow-prestop-hook',
    control: 'Sentinels',
    base: 'sentinel',
    edits: sentinel.slowHook,
  },
  {
    name: 'sentinel-unready-without-master',
    mistake:
      'A replica is ready only while its link is up, and the pods are Parallel: a rollout deletes it with its master.',
    origin: 'The shipped sentinel.yaml up to 1.9.0, on Kubernetes 1.37.',
    hiddenBy: 'Every failover passes, and so does a rollout that begins with a replica.',
    fault: [...rolled, ...withSentinelSecret],
    failingCheck: 'counter-continuity',
    cause: 'rollout-deleted-unready-replicas',
    control: 'Sentinels, rollout',
    base: 'sentinel',
    edits: sentinel.unreadyWithoutMaster,
  },
  {
    name: 'sentinel-no-fence',
    mistake:
      'min-replicas-to-write is 0: a master that was replaced while it was paused takes writes again.',
    origin: 'Redis’ own default, and that of most charts.',
    hiddenBy:
      'A client that asks the Sentinels moves in time. A client that stays connected makes writes that are discarded.',
    fault: [...paused, ...once, ...withSentinelSecret],
    failingCheck: 'single-master',
    cause: 'old-master-not-fenced',
    control: 'proxy',
    base: 'sentinel',
    edits: sentinel.noFence,
  },
  {
    name: 'sentinel-naive-proxy',
    mistake: 'The proxy leads clients to any server that reports the master role.',
    origin: 'HAProxy with a check for role:master, as in most examples.',
    hiddenBy:
      'Pod deletions pass. Only a paused master still reports that role and gets half of the connections.',
    fault: [...paused, ...once, ...withSentinelSecret, '--topology', 'sentinel-proxy'],
    failingCheck: 'endpoint-follows-master',
    cause: 'routed-to-old-master',
    control: 'proxy',
    base: 'sentinel',
    edits: sentinel.noFence,
    beside: 'naive-proxy.yaml',
  },
  {
    name: 'sentinel-exporter-without-password',
    mistake: 'The exporter does not know the password.',
    origin: 'requirepass added later, REDIS_PASSWORD of the exporter forgotten.',
    hiddenBy:
      'All pods are ready, and /metrics answers. Every alert on redis_up fires, or was silenced.',
    fault: [...noFault, ...once, ...withSentinelSecret],
    failingCheck: 'metrics',
    cause: 'exporter-cannot-connect',
    control: 'Sentinels',
    base: 'sentinel',
    edits: sentinel.exporterWithoutPassword,
  },
  {
    name: 'sentinel-masterauth-on-replicas',
    mistake: 'Only a server that starts as a replica gets masterauth.',
    origin:
      'A start script that writes masterauth beside replicaof; separate master.conf and replica.conf.',
    hiddenBy:
      'A deleted master starts again as a replica, with the password. Only one that is demoted while it runs lacks it.',
    fault: [...commanded, ...once, ...withSentinelSecret],
    failingCheck: 'replication-restored',
    cause: 'replica-cannot-sync',
    control: 'Sentinels, failover',
    base: 'sentinel',
    edits: sentinel.masterauthOnReplicasOnly,
  },
  {
    name: 'sentinel-appends-config',
    mistake:
      'The start script appends to sentinel.conf, so a second start finds the master named twice.',
    origin: 'echo "sentinel monitor …" >> sentinel.conf, on an emptyDir.',
    hiddenBy: 'A new pod has an empty volume, and a killed server leaves its Sentinel running.',
    fault: [...restarted, ...once, ...withSentinelSecret],
    failingCheck: 'topology-converged',
    cause: 'container-crashes',
    control: 'Sentinels, restart',
    base: 'sentinel',
    edits: sentinel.appendsConfig,
  },
  {
    name: 'sentinel-waits-for-master',
    mistake: 'A Sentinel starts only once a master answers, and the master waits for a failover.',
    origin: 'An earlier version of the shipped sentinel.yaml.',
    hiddenBy: 'The loss of one pod leaves two Sentinels, and after that of all, pod 0 starts anew.',
    fault: [...twoPods, ...withSentinelSecret],
    failingCheck: 'topology-converged',
    cause: 'sentinels-wait-for-master',
    control: 'Sentinels, two pods',
    base: 'sentinel',
    edits: sentinel.waitsForMaster,
  },
  {
    name: 'backup-never-ends',
    mistake: 'The backup waits for LASTSAVE to change, but reads it only after the save.',
    origin: 'A script that was tried on a data set whose save took longer than the next command.',
    hiddenBy: 'The Job never fails, and concurrencyPolicy Forbid skips every later backup.',
    fault: restored,
    failingCheck: 'backup-restored',
    cause: 'backup-never-ends',
    control: 'restored Sentinels',
    base: 'restore-sentinel',
    edits: waitsForLastSave,
  },
  {
    name: 'restore-ignored-snapshot',
    mistake: 'The restore copies dump.rdb to a server that has appendonly yes.',
    origin: 'appendonly was turned on after the restore was written.',
    hiddenBy: 'The backup and the restore both succeed, and every server becomes ready.',
    fault: restored,
    failingCheck: 'data-kept',
    cause: 'restored-snapshot-ignored',
    control: 'restored cluster',
    base: 'restore-cluster',
    edits: restoresDumpFile,
  },
  {
    name: 'restore-wrong-slots',
    mistake: "Each master restores another shard's snapshot.",
    origin: 'Snapshots that are numbered in another order than the slots are assigned.',
    hiddenBy: 'The cluster is ok, and its total number of keys is right.',
    fault: restored,
    failingCheck: 'data-kept',
    cause: 'restored-to-wrong-slots',
    control: 'restored cluster',
    base: 'restore-cluster',
    edits: restoresNextShard,
  },
];

/** What a header says of the fault that shows it. */
export function faultText({ fault, failingCheck }: Entry): string {
  return failingCheck === 'topology-formed' ? anyFault : `run ${fault.join(' ')}`;
}
