import { mounts, type Parts, shell } from './build.ts';
import { changedDefaultCases, singleFile } from './changed-default-cases.ts';

const start = 'exec redis-server /conf/redis.conf';
const image = (name: string) => ({ container: { image: name } });
const hash = 'a'.repeat(64);

/** A workload of one container, beside the server that every input has. */
function workload(name: string, container: object, spec: object = {}, pod: object = {}) {
  const labels = { app: 'store', group: name };
  const containers = [{ name: 'redis', image: 'redis:8.0', ...container }];
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name },
    spec: {
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers, ...pod } },
      ...spec,
    },
  };
}

function sentinel(name: string, script: string, ...flags: string[]): Parts {
  const command = ['sh', '-c', `${script}\nexec redis-sentinel /tmp/s.conf ${flags.join(' ')}`];
  return { others: [workload('sentinel', { image: name, command })] };
}
const monitor = (host: string) => `echo "sentinel monitor main ${host} 6379 2" > /tmp/s.conf`;
const appended = (line: string) => `${monitor('10.0.0.1')}\necho "${line}" >> /tmp/s.conf`;
const byName = 'sentinel monitor main redis-0.redis 6379 2';

function sentinelFrom(path: string, ...more: object[]): Parts {
  const command = ['redis-sentinel', path];
  const sidecar = {
    name: 'sentinel',
    image: 'redis:8.0',
    command,
    volumeMounts: [mounts[0], ...more],
  };
  return { files: { 's.conf': byName }, sidecar };
}

export function claimAt(path: string, ...more: object[]) {
  return { volumeMounts: [mounts[0], { name: 'data', mountPath: path }, ...more] };
}

export function deployment(
  spec: object,
  mode: string | null = 'ReadWriteOnce',
  args?: readonly string[],
): Parts {
  const container = { ...(args && { args }), volumeMounts: [{ name: 'data', mountPath: '/data' }] };
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: 'kv' } }];
  const claim = {
    apiVersion: 'v1',
    kind: 'PersistentVolumeClaim',
    metadata: { name: 'kv' },
    spec: { accessModes: [mode] },
  };
  const server = { ...workload('kv', container, spec, { volumes }), kind: 'Deployment' };
  return { others: [server, ...(mode === null ? [] : [claim])] };
}
const rolling = (rollingUpdate: object) => deployment({ strategy: { rollingUpdate } });

const live = (script: string, ...conf: string[]): Parts => ({
  conf: ['replicaof main 6379', ...conf],
  container: { livenessProbe: shell(script) },
});
const noStale = 'replica-serve-stale-data no';
const info = 'redis-cli info replication';
const linkUp = `${info} | grep -q master_link_status:up`;
const pong = 'redis-cli ping | grep -q PONG';

function budget(name: string, matchLabels: object, limit: object = { maxUnavailable: 1 }) {
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name },
    spec: { ...limit, selector: { matchLabels } },
  };
}
const ownBudgets = (...names: string[]) => names.map((name) => budget(name, { group: name }));
const clustered = (replicas: number, ...names: string[]) =>
  names.map((name) => workload(name, { args: ['--cluster-enabled', 'yes'] }, { replicas }));
const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'store' },
  spec: { selector: { app: 'store' }, ports: [{ port: 6379 }] },
};
const halves = [service, ...clustered(3, 'leader', 'follower')];
export const twoBudgets: Parts = { others: [...halves, ...ownBudgets('leader', 'follower')] };
const cluster = (limit: object, replicas = 6, files = {}): Parts => ({
  conf: ['cluster-enabled yes'],
  replicas,
  files,
  others: [budget('redis', { app: 'redis' }, limit)],
});
const create = (replicas: number) => ({
  'form.sh': `redis-cli --cluster create $NODES --cluster-replicas ${replicas}`,
});
const pair = (replicas: number): Parts => ({
  others: [
    workload('main', {}),
    workload('copy', { args: ['--replicaof', 'main-0.store', '6379'] }, { replicas }),
    ...ownBudgets('main', 'copy'),
  ],
});

/** Further cases of rules.test.ts, in the order of the catalogue. */
export const defectCases: Readonly<Record<string, { wrong: Parts[]; right: Parts[] }>> = {
  'unknown-directive': {
    wrong: [
      sentinel('redis:6.2', appended('sentinel_link_buffer_size 32768')),
      sentinel('valkey/valkey:9.1.0', appended('made-up 1')),
      sentinel('redis:8.8', appended('sentinel made-up main 1')),
      sentinel('redis:6.0.16', appended('sentinel resolve-hostnames yes')),
      sentinel('redis:6.2', `ID=$(hostname | sed 's/.*-//')\n${appended('made-up 1')}`),
      { conf: ['made-up 1'] },
      { conf: ['made-up 1'], ...image('docker.io/bitnamilegacy/redis:7.2.4-debian-12-r9') },
      { conf: ['made-up 1', 'loadmodule /m.so'], ...image('redis:7.4-alpine') },
      { conf: ['search-timeout 500'], ...image('redis:7.4') },
      { conf: ['primaryauth example'], ...image('redis:7.2') },
      { conf: ['gopher-enabled no'], ...image('redis:7.0') },
      { container: { args: ['--made-up', 'yes'] } },
    ],
    right: [
      sentinel('redis:8.8', appended('sentinel_link_buffer_size 32768')),
      sentinel('redis:6.2', appended('sentinel known-slave main 10.0.0.2 6379')),
      sentinel('redis:6.2', `${appended('made-up 1')}\nsed -i '$d' /tmp/s.conf`),
      sentinel('redis:6.2', `${appended('made-up 1')}\n${monitor('10.0.0.1')}`),
      sentinel('redis:6.2', `if [ -f /data/x ]; then ${appended('made-up 1')}; fi`),
      // CONFIG GET * omits these.
      { conf: ['rename-command KEYS ""', 'list-max-ziplist-entries 512', 'key-load-delay 0'] },
      { conf: ['tls-port 6380', 'activedefrag yes', 'supervised systemd', 'SLAVEOF a 1'] },
      { conf: ['rdma-port 6380', 'primaryauth example'], ...image('valkey/valkey:8.1') },
      { conf: ['search-timeout 500', 'bf-error-rate 0.1', 'mine.option 1'] },
      { conf: ['made-up 1', 'loadmodule /m.so'] },
      { conf: ['lua-enable-deprecated-api no'], ...image('redis:6.2.20') },
      { conf: ['cluster-bus-port-protected-mode no'], ...image('redis:8.8') },
      ...['redis', 'redis:7', 'redis:5.0', 'redis:8.2', 'redis/redis-stack-server:7.2.0-v10']
        .concat('valkey/valkey-bundle:8.1', 'example.org/team/redis:7.0.1')
        .map((name) => ({ conf: ['made-up 1'], ...image(name) })),
      // misspelt-directive reports this one.
      { conf: ['apendonly yes'] },
    ],
  },
  'default-stops-server': {
    wrong: [
      ...['redis:8.12', 'redis:8', 'redis', 'redis:99.0'].map((name) => ({
        conf: ['cluster-enabled yes'],
        ...image(name),
      })),
      singleFile('valkey/valkey:9.2', { readOnlyRootFilesystem: true }),
      singleFile('valkey/valkey:9', { runAsUser: 999 }),
      singleFile('valkey/valkey:9.2', {}, '/conf'),
    ],
    right: [
      singleFile('valkey/valkey:9.1', { readOnlyRootFilesystem: true }),
      singleFile('redis:8.12', { readOnlyRootFilesystem: true }),
      singleFile('valkey/valkey:9.2', {}),
      singleFile('valkey/valkey:9.2', { runAsUser: 999 }, '/tmp'),
      singleFile('valkey/valkey:9.2', { runAsUser: 999, readOnlyRootFilesystem: true }, '/data'),
      ...['redis:8.10', 'redis:7', 'valkey/valkey'].map((name) => ({
        conf: ['cluster-enabled yes'],
        ...image(name),
      })),
      ...['tls-cluster yes', 'cluster-bus-port-protected-mode no'].map((line) => ({
        conf: ['cluster-enabled yes', line],
        ...image('redis:8.12'),
      })),
      image('redis:8.12'),
      {
        conf: ['cluster-enabled yes'],
        script: ['exec redis-server /conf/redis.conf $(cat /data/flags)'],
        ...image('redis:8.12'),
      },
    ],
  },
  ...changedDefaultCases,
  'comment-after-directive': {
    wrong: [
      { conf: ['appendonly yes # keep the data', 'maxmemory 1gb #half'] },
      { conf: ['save 900 1 # rarely'] },
      { conf: ['bind 0.0.0.0 # all'] },
      { conf: [`user app on #${hash} # the app`] },
      { sentinel: ['sentinel monitor main 10.0.0.1 6379 2 # of three'] },
      {
        script: [
          'echo "port 6379 # usual" > /run/redis/r.conf',
          'exec redis-server /run/redis/r.conf',
        ],
      },
    ],
    right: [
      { conf: ['# keep the data', '  # indented', 'appendonly yes'] },
      { conf: ['requirepass #example', 'masterauth "a # b"', 'rename-command FLUSHALL #x'] },
      { conf: [`user app on #${hash} ~*`, 'loadmodule /m.so #tag'] },
      { conf: ['save 900 1 # rarely'], ...image('redis:6.2') },
      { conf: ['bind 127.0.0.1 # local', 'bind 0.0.0.0'] },
      { sentinel: ['sentinel auth-pass main #example'] },
      { script: [`${start} --appendonly yes # the shell's comment`] },
      {
        conf: ['appendonly yes # keep the data'],
        script: [
          "sed 's/#.*//' /conf/redis.conf > /run/redis/r.conf",
          'exec redis-server /run/redis/r.conf',
        ],
      },
    ],
  },
  'host-name-not-resolved': {
    wrong: [
      { sentinel: [byName] },
      { sentinel: [byName, 'sentinel resolve-hostnames no'] },
      ...['redis:6.2.14', 'redis:6-alpine', 'redis', 'valkey/valkey:8'].map((name) =>
        sentinel(name, monitor('redis')),
      ),
    ],
    right: [
      { sentinel: [byName, 'SENTINEL resolve-hostnames YES'] },
      sentinel('redis:8.0', monitor('redis'), '--sentinel resolve-hostnames yes'),
      ...['10.0.0.1', 'fd00::1', '$(hostname -i)'].map((host) =>
        sentinel('redis:8.0', monitor(host)),
      ),
      sentinel('redis:8.0', `${monitor('MASTER')}\nsed -i "s/MASTER/$IP/" /tmp/s.conf`),
      ...['redis:6.0', 'redis:5', 'example/redis:1.4', 'example/cache:7.2'].map((name) =>
        sentinel(name, monitor('redis')),
      ),
    ],
  },
  'sentinel-file-read-only': {
    wrong: [
      sentinelFrom('/conf/s.conf'),
      sentinelFrom('/s.conf', { name: 'conf', mountPath: '/s.conf', subPath: 's.conf' }),
      sentinelFrom('/state/s.conf', { name: 'run', mountPath: '/state', readOnly: true }),
    ],
    right: [
      { sentinel: [byName] },
      sentinelFrom('/etc/of-the-image.conf'),
      sentinelFrom('/conf/state/s.conf', { name: 'run', mountPath: '/conf/state' }),
    ],
  },
  'claim-beside-data': {
    wrong: [
      { container: claimAt('/mnt/redis') },
      { container: claimAt('/data/db') },
      { container: claimAt('/mnt/redis', { name: 'run', mountPath: '/data' }) },
      { conf: ['dir /tmp', 'appendonly yes'] },
    ],
    right: [
      {},
      { container: claimAt('/mnt/redis'), conf: ['dir /mnt/redis'] },
      { container: claimAt('/mnt/redis'), conf: ['save ""'] },
      { container: claimAt('/logs'), conf: ['logfile /logs/redis.log'] },
      { container: claimAt('/data/appendonlydir'), conf: ['appendonly yes'] },
      { container: claimAt('/mnt/redis'), script: [`${start} $EXTRA_FLAGS`] },
      {
        container: claimAt('/backup'),
        sidecar: { name: 'backup', command: ['backup'], ...claimAt('/to') },
      },
    ],
  },
  'rollout-shares-claim': {
    wrong: [
      deployment({}),
      deployment({}, 'ReadWriteOncePod'),
      rolling({ maxSurge: 1, maxUnavailable: '50%' }),
    ],
    right: [
      {},
      deployment({ strategy: { type: 'Recreate' } }),
      rolling({ maxSurge: 0 }),
      rolling({ maxUnavailable: '100%' }),
      deployment({}, 'ReadWriteMany'),
      deployment({}, null),
    ],
  },
  'replacement-before-save': {
    wrong: [
      deployment({}),
      deployment({ strategy: { type: 'Recreate' } }, null, ['--save', '900 1']),
    ],
    right: [
      {},
      deployment({}, 'ReadWriteOncePod'),
      deployment({}, null, ['--appendonly', 'yes']),
      deployment({}, null, ['--save', '']),
      deployment({}, null, ['--replicaof', 'main', '6379']),
    ],
  },
  'liveness-needs-master': {
    wrong: [
      live(linkUp),
      live(`${info} | grep -qE "^(role:master|master_link_status:up)"`),
      live(`${info} | grep -q role:master || ${linkUp} || exit 1`),
      live(pong, noStale),
      live('redis-cli -e ping', noStale),
    ],
    right: [
      live(pong),
      live('redis-cli ping', noStale),
      live('redis-cli ping | grep -qE "PONG|MASTERDOWN"', noStale),
      live(`${linkUp} || true`),
      live(`${pong} || ${linkUp}`),
      live(`${linkUp}; ${pong}`),
      live(`if test -f /tmp/strict; then ${linkUp}; fi`),
      {
        conf: ['replicaof main 6379', noStale],
        container: { image: 'redis:6.2', livenessProbe: shell(pong) },
      },
      { conf: ['replicaof main 6379'], container: { readinessProbe: shell(linkUp) } },
      { conf: [noStale], container: { livenessProbe: shell(pong) } },
    ],
  },
  'budgets-allow-whole-shard': {
    wrong: [
      twoBudgets,
      cluster({ maxUnavailable: 2 }),
      cluster({ maxUnavailable: '20%' }),
      cluster({ minAvailable: '50%' }),
      cluster({ maxUnavailable: 2 }, 12, create(1)),
      pair(1),
    ],
    right: [
      { others: [...halves, budget('store', { app: 'store' })] },
      cluster({ minAvailable: 5 }),
      cluster({ maxUnavailable: 2 }, 9, create(2)),
      cluster({ maxUnavailable: 2 }, 12),
      cluster({ maxUnavailable: 1 }, 3),
      pair(2),
      // Two clusters, and a workload for each shard.
      { others: [...clustered(3, 'a', 'b'), ...ownBudgets('a', 'b')] },
      { others: [service, ...clustered(2, 'a', 'b', 'c'), ...ownBudgets('a', 'b', 'c')] },
    ],
  },
};
