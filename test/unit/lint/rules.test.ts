import { describe, expect, test } from 'vitest';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { serverRules } from '../../../src/lint/catalogue.ts';
import { lintObjects } from '../../../src/lint/findings.ts';
import { upgradeRules } from '../../../src/lint/rules/upgrade.ts';
import { planFrom } from '../../../src/source/plan-from.ts';
import { workload } from '../source/select/objects.ts';
import { advisoryCases } from './advisory-cases.ts';
import { mounts, objectsWith, type Parts, shell } from './build.ts';
import { defectCases } from './defect-cases.ts';
import { operatingCases } from './operating-cases.ts';
import { productionCases } from './production-cases.ts';

/** Goal: each rule fires on a wrong input, and is silent on a right one and where a script decides. */

const start = 'exec redis-server /conf/redis.conf';
const cluster = (...conf: string[]): Parts => ({
  conf: ['cluster-enabled yes', ...conf],
  replicas: 6,
});
const monitor = 'sentinel monitor main redis-0.redis 6379 2';
const watched = (...lines: string[]): Parts => ({ sentinel: [monitor, ...lines], replicas: 3 });
const askForMaster = 'redis-cli -h redis -p 26379 sentinel get-master-addr-by-name main';
const askingInit = {
  initContainers: [
    { name: 'ask', image: 'redis:8.0', command: ['sh', '-c', askForMaster], volumeMounts: mounts },
  ],
};
const replica = () => pod('copy', { image: 'redis:8.0', args: ['--replicaof', 'redis', '6379'] });
const headless = (name: string) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { clusterIP: 'None', selector: { app: 'redis' } },
});
const following = (host: string): Parts => ({
  script: [`[ "$HOSTNAME" = redis-0 ] || set -- --replicaof ${host} 6379`, `${start} "$@"`],
  others: [headless('redis'), headless('peers')],
});
const pod = (name: string, container: object) => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name },
  spec: {
    containers: [{ name, ...container }],
    volumes: [{ name: 'conf', configMap: { name: 'redis' } }],
  },
});
/** One server behind a Service, and a Sentinel in another pod. */
const watchedAt = (host: string, ...others: object[]): Parts => ({
  files: { 'sentinel.conf': `sentinel monitor main ${host} 6379 1` },
  others: [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name: 'redis' },
      spec: { selector: { app: 'redis' } },
    },
    pod('watch', {
      image: 'redis:8.0',
      command: ['redis-sentinel', '/conf/sentinel.conf'],
      volumeMounts: mounts.slice(0, 1),
    }),
    ...others,
  ],
});
const sed = (args: string): Parts => ({
  ...cluster(),
  script: [`sed -i ${args} /data/nodes.conf`, start],
});
const octet = String.raw`[0-9]\{1,3\}`;
const address = [octet, octet, octet, octet].join(String.raw`\.`);
const preStop = (script: string): Parts => ({
  ...watched(),
  container: { lifecycle: { preStop: shell(script) } },
});
const limit = { resources: { limits: { memory: '1Gi' } } };
const pong = shell('redis-cli ping | grep -q PONG');
const service = (name: string, selector: object = {}, more: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app: 'redis', ...selector }, ports: [{ port: 6379 }], ...more },
});
const appOf = (host: string) =>
  workload('Deployment', 'app', { container: { env: [{ name: 'REDIS_HOST', value: host }] } });
const budget = (app: string) => ({
  apiVersion: 'policy/v1',
  kind: 'PodDisruptionBudget',
  metadata: { name: 'redis' },
  spec: { maxUnavailable: 1, selector: { matchLabels: { app } } },
});
const mayPatch = (resource: string, resourceNames?: string[]) => {
  const head = { apiVersion: 'rbac.authorization.k8s.io/v1', metadata: { name: 'redis' } };
  const subjects = [{ kind: 'ServiceAccount', name: 'default' }];
  return [
    { ...head, kind: 'Role', rules: [{ resources: [resource], verbs: ['patch'], resourceNames }] },
    { ...head, kind: 'RoleBinding', roleRef: { kind: 'Role', name: 'redis' }, subjects },
  ];
};
const job = (script: string) => ({
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name: 'configure' },
  spec: { template: { spec: { containers: [{ name: 'job', ...shell(script).exec }] } } },
});
const exporter = { name: 'metrics', image: 'oliver006/redis_exporter:v1' };
const withoutClaim: Parts = {
  workload: { volumeClaimTemplates: [] },
  container: { volumeMounts: mounts.filter(({ name }) => name !== 'data') },
};
const password = 'requirepass example';
/** A script that may add any setting. */
const opaque = { script: ['exec redis-server /conf/redis.conf $EXTRA_FLAGS'] };

const probedAt6380 = (line: string) => ({
  conf: ['port 6380'],
  container: { readinessProbe: { exec: { command: ['sh', '-c', line] } } },
});

/** Several pods, whose policy admits only this port, or all. */
const admitting = (port, parts) => ({
  replicas: 6,
  ...parts,
  others: [
    {
      apiVersion: 'networking.k8s.io/v1',
      kind: 'NetworkPolicy',
      metadata: { name: 'in' },
      spec: { podSelector: {}, ingress: [port ? { ports: [{ port }] } : {}] },
    },
  ],
});

const cases: Readonly<Record<string, { wrong: Parts[]; right: Parts[] }>> = {
  'misspelt-directive': {
    wrong: [{ conf: ['apendonly yes'] }, { conf: ['maxmemory_policy noeviction'] }],
    right: [{ conf: ['APPENDONLY yes', 'slaveof a 1', 'primaryauth a', 'a-newer-directive 1'] }],
  },
  'variable-not-expanded': {
    wrong: [
      cluster('cluster-announce-ip $(POD_IP)'),
      { container: { args: ['--requirepass', '$(UNDEFINED)'] } },
    ],
    right: [
      { container: { args: ['--cluster-announce-ip', '$(POD_IP)'] } },
      { container: { args: ['--replicaof', '$(REDIS_MASTER_SERVICE_HOST)', '6379'] } },
      { conf: ['requirepass pa$$WORD'] },
      {
        conf: ['bind $POD_IP'],
        script: [
          'envsubst < /conf/redis.conf > /run/redis/r.conf',
          'exec redis-server /run/redis/r.conf',
        ],
      },
    ],
  },
  'script-not-executable': {
    wrong: [{ script: [start], mode: 0o644 }],
    right: [
      { script: [start] },
      { script: [start], mode: 0o644, container: { command: ['sh', '/conf/start.sh'] } },
    ],
  },
  'script-has-crlf': {
    wrong: [{ script: [start], files: { 'start.sh': `#!/bin/sh\r\n${start}\r\n` } }],
    right: [{ script: [start], files: { 'redis.conf': 'appendonly yes\r\n' } }],
  },
  'config-file-missing': {
    wrong: [
      { container: { command: ['redis-server', '/etc/redis/redis.conf'] } },
      { script: ['exec redis-server /conf/other.conf'] },
    ],
    right: [
      { container: { image: 'shop/redis:1', command: ['redis-server', '/etc/redis/redis.conf'] } },
      { script: ['cp /conf/* /etc/', 'exec redis-server /etc/redis.conf'] },
      { script: ['cd /tmp', 'touch redis.conf', 'exec redis-server /tmp/redis.conf'] },
      { script: ['exec redis-server /data/redis.conf'] },
    ],
  },
  'config-file-after-options': {
    wrong: [
      { container: { command: ['redis-server', '--maxmemory', '64mb', '/conf/redis.conf'] } },
      { script: ['exec redis-server --save 60 1 /conf/redis.conf'] },
    ],
    right: [
      '/conf/redis.conf --maxmemory 64mb',
      '--dir /data --include /conf/redis.conf',
      '--loadmodule /m.so /conf/redis.conf',
    ].map((words) => ({ script: [`exec redis-server ${words}`] })),
  },
  'probe-port-wrong': {
    wrong: [
      probedAt6380('redis-cli -h 127.0.0.1 ping | grep -q PONG'),
      { container: { livenessProbe: { tcpSocket: { port: 6380 } } } },
    ],
    right: [
      ...['-p 6380', '-p $(cat /port)', '$(cat /flags)', '-s /run/redis.sock', '-h other'].map(
        (words) => probedAt6380(`redis-cli ${words} ping`),
      ),
      probedAt6380('redis-cli ping || redis-cli -p 6380 ping'),
      { ...probedAt6380('redis-cli ping'), sidecar: { name: 'proxy', image: 'envoy' } },
    ],
  },
  'server-daemonizes': {
    wrong: [{ conf: ['daemonize yes'] }],
    right: [
      { conf: ['daemonize no'] },
      { conf: ['daemonize yes'], script: ['redis-server /conf/redis.conf', 'sleep infinity'] },
    ],
  },
  'persistence-off': {
    wrong: [
      { conf: ['save ""'], container: { lifecycle: { preStop: shell('redis-cli save') } } },
      { conf: ['save ""', 'shutdown-on-sigterm save'] },
      { conf: ['save ""'] },
      { conf: ['appendonly yes'], container: { args: ['--appendonly', 'no', '--save', ''] } },
    ],
    right: [
      {},
      { conf: ['save ""', 'appendonly yes'] },
      { conf: ['save ""', 'shutdown-on-sigterm save'], replicas: 2 },
      { conf: ['save ""'], others: [job('redis-cli -h redis config set appendonly yes')] },
      { conf: ['save ""', 'dir /run/redis'] },
      { conf: ['save ""', 'replicaof master 6379'] },
      { script: ['exec redis-server --save "" - <<EOF', 'appendonly yes', 'EOF'] },
      { conf: ['save ""'], ...opaque },
    ],
  },
  'data-not-persistent': {
    wrong: [
      { ...withoutClaim, conf: ['appendonly yes', 'dir /run/redis'] },
      { ...withoutClaim, conf: ['save 60 1', 'dir /var/lib'] },
    ],
    right: [{ conf: ['appendonly yes'] }, { conf: ['dir /run/redis'] }],
  },
  'only-server-without-claim': {
    wrong: [withoutClaim, { ...withoutClaim, ...opaque }],
    right: [
      {},
      opaque,
      { conf: ['dir /run/redis'] },
      { ...withoutClaim, ...watched() },
      ...['appendonly yes', 'save ""', 'replicaof master 6379'].map((line) => ({
        ...withoutClaim,
        conf: [line],
      })),
    ],
  },
  'master-without-claim': {
    wrong: [
      { ...withoutClaim, others: [replica()] },
      { ...withoutClaim, conf: ['save ""'], others: [replica()] },
    ],
    right: [
      withoutClaim,
      { others: [replica()] },
      { ...withoutClaim, ...watched() },
      { ...withoutClaim, ...cluster() },
      {
        ...withoutClaim,
        conf: ['save ""', 'maxmemory 1gb', 'maxmemory-policy allkeys-lru'],
        others: [replica()],
      },
      {
        ...withoutClaim,
        files: { 'promote.sh': 'redis-cli replicaof no one' },
        container: {
          ...withoutClaim.container,
          lifecycle: { preStop: shell('sh /conf/promote.sh') },
        },
        others: [replica()],
      },
    ],
  },
  'aof-never-synced': {
    wrong: [{ conf: ['appendonly yes', 'appendfsync no'] }],
    right: [{ conf: ['appendonly yes'] }, { conf: ['appendfsync no'] }],
  },
  'claim-not-writable': {
    wrong: [
      { pod: { securityContext: { runAsUser: 999 } } },
      { container: { securityContext: { runAsUser: 999 } } },
    ],
    right: [
      { pod: { securityContext: { runAsUser: 999, fsGroup: 999 } } },
      { pod: { securityContext: { runAsUser: 0 } } },
      {
        container: { securityContext: { runAsUser: 999 } },
        pod: {
          initContainers: [
            { name: 'own', command: ['chown', '999', '/data'], volumeMounts: mounts },
          ],
        },
      },
    ],
  },
  'address-not-announced': {
    wrong: [cluster()],
    right: [
      { ...cluster(), container: { args: ['--cluster-announce-ip', '$(POD_IP)'] } },
      sed(`"/myself/ s/${address}/$POD_IP/"`),
      { ...cluster(), script: ['/opt/prepare.sh', start] },
    ],
  },
  'address-rewrite-wrong': {
    wrong: [
      sed(`"s/${address}/$POD_IP/"`),
      sed(`-e '/myself/ s/${address}/$POD_IP/'`),
      sed('-E "/myself/ s/[0-9]+[.][0-9]+/$POD_IP/"'),
    ],
    right: [
      sed(`-e "/myself/ s/${address}/$POD_IP/"`),
      sed('-E "/myself/ s/ [0-9.]*:/ $POD_IP:/"'),
      sed('"s/$old/$POD_IP/"'),
      sed('s/,noaddr//'),
      sed('-E "s/(a*)*b/$POD_IP/"'),
    ],
  },
  'nodes-conf-not-persistent': {
    wrong: [cluster('cluster-config-file /run/redis/nodes.conf'), cluster('dir /tmp')],
    right: [cluster(), cluster('dir /tmp', 'cluster-config-file /data/nodes.conf')],
  },
  'nodes-conf-required-at-first-start': {
    wrong: [{ ...cluster(), script: ['set -eu', 'grep myself /data/nodes.conf', start] }],
    right: [
      'grep myself /data/nodes.conf',
      'set -e; grep myself /data/nodes.conf || true',
      'set -e; touch /data/nodes.conf; grep -c myself /data/nodes.conf',
      'set -e; if [ -f /data/nodes.conf ]; then grep myself /data/nodes.conf; fi',
    ].map((line) => ({ ...cluster(), script: [line, start] })),
  },
  'cluster-cannot-regroup': {
    wrong: [
      cluster(),
      { ...cluster(), container: { args: ['--cluster-announce-ip', '$(POD_IP)'] } },
    ],
    right: [
      { ...cluster(), script: ['redis-cli -h redis-0.redis cluster meet "$POD_IP" 6379 &', start] },
      { ...cluster(), script: [`${start} --cluster-announce-ip "$SERVICE_IP"`] },
    ],
  },
  'cluster-too-small': {
    wrong: [{ ...cluster(), replicas: 3 }],
    right: [cluster(), { replicas: 3 }],
  },
  'full-coverage-required': {
    wrong: [cluster(), cluster('cluster-require-full-coverage yes')],
    right: [cluster('cluster-require-full-coverage no'), {}],
  },
  'sentinels-without-replica': {
    wrong: [
      { ...watched(), replicas: 1 },
      watchedAt('redis'),
      watchedAt('redis.default.svc.cluster.local'),
    ],
    right: [
      {},
      watched(),
      watchedAt('redis.other.svc'),
      { ...watchedAt('redis'), conf: ['replicaof master.example 6379'] },
      watchedAt('redis', pod('copy', { image: 'shop/store:1', ports: [{ containerPort: 6379 }] })),
      watchedAt('redis', {
        apiVersion: 'autoscaling/v2',
        kind: 'HorizontalPodAutoscaler',
        metadata: { name: 'redis' },
        spec: { scaleTargetRef: { name: 'redis' }, minReplicas: 3 },
      }),
    ],
  },
  'quorum-needs-every-sentinel': {
    wrong: [
      { ...watched(), replicas: 2 },
      { sentinel: [monitor.replace(/2$/, '3')], replicas: 3 },
    ],
    right: [watched(), { sentinel: [monitor.replace(/2$/, '3')], replicas: 5 }],
  },
  'sentinel-identity-changes': {
    wrong: [watched()],
    right: [
      watched(`sentinel myid ${'a'.repeat(40)}`),
      watched('sentinel announce-ip redis-0.redis'),
    ],
  },
  'slow-failure-detection': {
    wrong: [watched(), watched('sentinel down-after-milliseconds main 60000')],
    right: [watched('sentinel down-after-milliseconds main 5000')],
  },
  'start-ignores-sentinels': {
    wrong: [
      watched(),
      { ...watched(), script: ['ask() { redis-cli -p 26379 sentinel masters; }', start] },
      { ...watched(), script: ['until redis-cli -h sentinel ping; do sleep 1; done', start] },
    ],
    right: [
      { ...watched(), script: ['other=$(redis-cli -h redis-1.redis role)', start] },
      { ...watched(), script: ['ask() { redis-cli -p 26379 "$@"; }', 'ask $QUESTION', start] },
      {
        ...watched(),
        script: ['ask() { redis-cli -p 26379 sentinel masters; }', 'master=$(ask)', start],
      },
      {},
    ],
  },
  'no-write-fence': {
    wrong: [
      watched(),
      { ...watched(), conf: ['min-replicas-to-write 0'] },
      { ...watched(), conf: ['min-replicas-to-write 1', 'min-slaves-max-lag 0'] },
    ],
    right: [{ ...watched(), conf: ['min-slaves-to-write 1'] }, { ...watched(), ...opaque }, {}],
  },
  'masterauth-missing': {
    wrong: [cluster(password)],
    right: [
      cluster(password, 'masterauth example'),
      cluster('requirepass ""'),
      { conf: [password] },
    ],
  },
  'acl-denies-replication': {
    wrong: [cluster('user default on nopass ~* +@all -@dangerous')],
    right: [
      cluster('user default on nopass ~* +@all -@dangerous +psync'),
      cluster('user default on +@all -@admin', 'masteruser replica'),
    ],
  },
  'sentinel-without-password': {
    wrong: [{ ...watched(), conf: [password] }],
    right: [
      { ...watched('sentinel auth-pass main example'), conf: [password] },
      {
        ...watched(),
        conf: [password],
        others: [job('redis-cli sentinel set main auth-pass "$P"')],
      },
      watched(),
    ],
  },
  'exporter-without-password': {
    wrong: [{ conf: [password], sidecar: exporter }],
    right: [
      { sidecar: exporter },
      { conf: [password], sidecar: { name: 'exporter', image: 'prom/node-exporter' } },
      {
        conf: [password],
        sidecar: { ...exporter, env: [{ name: 'REDIS_PASSWORD', value: 'example' }] },
      },
    ],
  },
  'bound-to-loopback': {
    wrong: [{ conf: ['bind 127.0.0.1 -::1'], others: [service('redis')] }],
    right: [
      { conf: ['bind 127.0.0.1'] },
      { conf: ['bind 127.0.0.1 10.0.0.1'], others: [service('redis')] },
    ],
  },
  'master-service-selects-replicas': {
    wrong: [
      { ...watched(), others: [service('redis-master')] },
      { ...watched(), others: [service('redis-master'), appOf('redis-master')] },
    ],
    right: [
      [service('redis-master', { role: 'master' })],
      [service('redis')],
      [service('redis-master', {}, { clusterIP: 'None' })],
      [service('redis-master'), service('redis'), appOf('redis')],
      [service('redis-master'), ...mayPatch('services')],
    ].map((others) => ({ ...watched(), others })),
  },
  'labeller-misses-pods': {
    wrong: [{ ...watched(), others: mayPatch('pods', ['redis-0', 'redis-1']) }],
    right: [mayPatch('pods', ['redis-0', 'redis-1', 'redis-2']), mayPatch('pods')].map(
      (others) => ({ ...watched(), others }),
    ),
  },
  'liveness-kills-loading': {
    wrong: [{ container: { livenessProbe: pong } }],
    right: [
      { container: { livenessProbe: pong, startupProbe: pong } },
      { container: { livenessProbe: shell('redis-cli ping | grep -qE "PONG|LOADING"') } },
      { container: { livenessProbe: shell('redis-cli ping') } },
      { container: { livenessProbe: pong }, conf: ['save ""'] },
    ],
  },
  'ready-before-sync': {
    wrong: [watched(), { ...watched(), container: { readinessProbe: pong } }],
    right: [
      {
        ...watched(),
        container: { readinessProbe: shell('redis-cli info | grep -q master_link_status:up') },
      },
      { ...watched(), container: { readinessProbe: { exec: { command: ['/opt/ready.sh'] } } } },
      { ...watched(), container: { readinessProbe: pong }, conf: ['replica-serve-stale-data no'] },
      { container: { readinessProbe: pong } },
      { conf: ['replicaof master 6379'], replicas: 2 },
    ],
  },
  'shell-swallows-sigterm': {
    wrong: [
      { script: ['redis-server /conf/redis.conf'] },
      { container: { command: ['sh', '-c', 'redis-server & wait'] } },
      { container: { command: ['/bin/sh'], args: ['-c', 'redis-server --requirepass $WORD'] } },
      { script: [start], container: { command: ['sh', '-c', '/conf/start.sh'] } },
    ],
    right: [
      { script: [start] },
      { script: ["trap 'kill $!' TERM", 'redis-server &', 'wait'] },
      ...['redis:8.0-alpine', 'example.com/own/redis:8.0', `redis@sha256:${'a'.repeat(64)}`].map(
        (image) => ({ container: { image, command: ['sh', '-c', 'redis-server'] } }),
      ),
      { container: { command: ['bash', '-c', 'redis-server'] } },
      ...[start, 'exec /conf/start.sh', '. /conf/start.sh', 'exec bash -c redis-server'].map(
        (line) => ({ script: [start], container: { command: ['sh', '-c', line] } }),
      ),
      {
        script: ['redis-server'],
        container: { lifecycle: { preStop: shell('redis-cli shutdown') } },
      },
    ],
  },
  'handover-without-pause': {
    wrong: [preStop('redis-cli -p 26379 sentinel failover main')],
    right: [
      preStop('redis-cli client pause 9000 write; redis-cli -p 26379 sentinel failover main'),
      preStop('/opt/prepare.sh; redis-cli -p 26379 sentinel failover main'),
      preStop('redis-cli cluster failover'),
    ],
  },
  'pause-without-handover': {
    wrong: [preStop('redis-cli client pause 9000 write; sleep 9')],
    right: [
      preStop(
        'redis-cli client pause 9000 write; redis-cli -p 26379 sentinel failover main; sleep 9',
      ),
      preStop('sleep 9'),
    ],
  },
  'no-room-for-fork': {
    wrong: [{ conf: ['maxmemory 900mb'], container: limit }],
    right: [
      { conf: ['maxmemory 600mb'], container: limit },
      { conf: ['maxmemory 900mb', 'save ""'], container: limit },
    ],
  },
  'limit-without-maxmemory': {
    wrong: [{ container: limit }],
    right: [{}, { conf: ['maxmemory 600mb'], container: limit }, { container: limit, ...opaque }],
  },
  'pods-not-spread': {
    wrong: [cluster()],
    right: [
      { ...cluster(), pod: { topologySpreadConstraints: [{ maxSkew: 1 }] } },
      { replicas: 3 },
    ],
  },
  'no-disruption-budget': {
    wrong: [cluster(), { ...cluster(), others: [budget('other')] }],
    right: [{ ...cluster(), others: [budget('redis')] }, {}],
  },
  ...defectCases,
  ...operatingCases,
  ...productionCases,
  'server-without-controller': {
    wrong: [{ others: [replica()] }],
    right: [
      {},
      {
        others: [
          {
            ...replica(),
            metadata: {
              name: 'copy',
              ownerReferences: [{ kind: 'Redis', name: 'kv', controller: true }],
            },
          },
        ],
      },
    ],
  },
  'pod-name-unresolved': {
    wrong: [
      following('redis-0.peers'),
      following('redis-0.peers.shop.svc.cluster.local'),
      { sentinel: ['sentinel monitor main redis-0.peers 6379 2'], others: [headless('peers')] },
    ],
    right: ['redis-0.redis', 'redis-0.example.com', 'redis-0.peers$SUFFIX', 'other-0.peers'].map(
      following,
    ),
  },
  'crash-loses-data': {
    wrong: [
      { ...watched(), pod: askingInit },
      { conf: ['cluster-enabled yes'], replicas: 6 },
      { others: [headless('redis'), replica()] },
    ],
    right: [
      {},
      { ...watched(), pod: askingInit, conf: ['appendonly yes'] },
      { ...watched(), script: [askForMaster, start] },
      { ...watched(), ...opaque },
      { conf: ['cluster-enabled yes'], replicas: 3 },
      { others: [headless('other'), replica()] },
      // start-ignores-sentinels and persistence-off report these two.
      watched(),
      { ...watched(), pod: askingInit, conf: ['save ""'] },
    ],
  },
  'setting-without-effect': {
    wrong: [{ container: { env: [{ name: 'TUNING', value: '--maxmemory 1gb' }] } }],
    right: [{}, { container: { env: [{ name: 'TUNING', value: '--max-old-space-size 64' }] } }],
  },
  'policy-parts-servers': {
    wrong: [admitting(6379, { conf: ['cluster-enabled yes'] }), admitting(6379, watched())],
    right: [
      admitting(undefined, { conf: ['cluster-enabled yes'] }),
      admitting(undefined, watched()),
      admitting(80, {}),
    ],
  },
  ...advisoryCases,
};

const found = (parts: Parts, id: string) =>
  lintObjects(objectsWith(parts)).findings.filter((one) => one.id === id);

test('there are at least 25 rules, each with its own id and its cases', () => {
  expect(serverRules.length).toBeGreaterThanOrEqual(25);
  // next-release.test.ts has those of the rules about two releases.
  const own = serverRules.filter((rule) => !upgradeRules.includes(rule));
  expect(own.map(({ id }) => id)).toEqual(Object.keys(cases));
});

describe.each(Object.entries(cases))('%s', (id, { wrong, right }) => {
  test.each(wrong.map((parts, index) => ({ parts, index })))(
    'fires once on wrong input $index, and names a run that can be planned',
    async ({ parts }) => {
      const findings = found(parts, id);
      expect(findings).toHaveLength(1);
      const [command = ''] = findings[0]?.confirm.split(' # ') ?? [];
      const invocation = parseArguments(
        command.replace('run --only ', 'suite --only ').split(' ').slice(1),
      );
      if (invocation.command !== 'run' && invocation.command !== 'suite')
        throw new Error('not a run');
      await expect(planFrom(null, invocation.flags, 'auto')).resolves.toHaveProperty('seed');
    },
  );

  test.each(right.map((parts, index) => ({ parts, index })))(
    'is silent on right input $index',
    ({ parts }) => {
      const { servers, findings } = lintObjects(objectsWith(parts));
      expect(servers).not.toEqual([]);
      expect(findings.filter((one) => one.id === id)).toEqual([]);
    },
  );
});

test("the fix for a misspelt directive shows no other directive's line", () => {
  const [finding] = found({ conf: ['apendonly yes'] }, 'misspelt-directive');
  expect(finding?.message).toContain('did you mean appendonly?');
  expect(finding?.fix.snippet).toBeUndefined();
});

test('the fix for a wrong sed command causes no finding of its own', () => {
  const [finding] = found(sed('"s/ [0-9.]*:/ $POD_IP:/"'), 'address-rewrite-wrong');
  const script = ['set -e', ...(finding?.fix.snippet?.text.split('\n') ?? []), start];
  const ids = lintObjects(objectsWith({ ...cluster(), script })).findings.map(({ id }) => id);
  expect(ids.filter((id) => /^(address|nodes-conf)-/.test(id))).toEqual([]);
});

test('no finding quotes a password', () => {
  const result = lintObjects(
    objectsWith({ ...watched(), conf: ['requirepass $(S_E_C_R_E_T)'], sidecar: exporter }),
  );
  expect(result.findings.map(({ id }) => id)).toContain('variable-not-expanded');
  expect(JSON.stringify(result)).not.toContain('S_E_C_R_E_T');
});

describe('the annotation', () => {
  const ignoring = (ids: string) =>
    lintObjects(objectsWith({ ...cluster(), annotations: { 'redis-k8s-chaos/lint-ignore': ids } }));

  test('suppresses the rules that it lists, also in the ConfigMap of the workload', () => {
    const { findings, suppressed } = ignoring('full-coverage-required, pods-not-spread');
    expect(suppressed.map(({ id }) => id)).toEqual(['full-coverage-required', 'pods-not-spread']);
    expect(findings.map(({ id }) => id)).toContain('no-disruption-budget');
    expect(findings.map(({ id }) => id)).not.toContain('pods-not-spread');
  });

  test('is refused with an unknown id', () => {
    expect(() => ignoring('pods-not-spred')).toThrow(
      /^redis\.yaml:\d+:\d+: .*no rule pods-not-spred; did you mean pods-not-spread\?/,
    );
  });
});

test.each([
  ['redis:8.12', 'error', 0],
  ['redis:8', 'warning', 0],
  ['redis:99.0', 'warning', 1],
])('the protected bus of %s gives the severity %s, and %i notes', (image, severity, count) => {
  const { findings, notes = [] } = lintObjects(
    objectsWith({ ...cluster(), container: { image } }),
    { runCommand: 'run' },
  );
  expect(findings.find(({ id }) => id === 'default-stops-server')?.severity).toBe(severity);
  expect(notes.filter((one) => one.includes('the last version that this tool knows'))).toHaveLength(
    count,
  );
});
