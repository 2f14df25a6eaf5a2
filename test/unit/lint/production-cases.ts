/** Inputs for the rules about what a short run on a test cluster does not meet. */
import { liveCopyRule } from '../../../src/lint/rules/backup.ts';
import { mounts, onClaim, type Parts, quota, shell } from './build.ts';

const entered = (more: object = {}): Parts => ({
  container: { command: [], args: ['/conf/redis.conf'], ...more },
});
const probed = (probe: object): Parts => ({ container: { livenessProbe: probe } });
const ping = shell('redis-cli ping');
const withImage = (image: string): Parts => ({ container: { image } });

const service = (spec: object = {}) => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'redis' },
  spec: { selector: { app: 'redis' }, ports: [{ port: 6379 }], ...spec },
});

function proxied(defaults: string, own = '', port = 6379): Parts {
  const text = `defaults\n  ${defaults}\nfrontend in\n  default_backend kv\nbackend kv\n  ${own}\n  server a redis:${port} check on-marked-down shutdown-sessions\n`;
  const metadata = { name: 'proxy' };
  const spec = {
    containers: [
      {
        name: 'proxy',
        image: 'haproxy:3.0',
        volumeMounts: [{ name: 'conf', mountPath: '/etc/haproxy' }],
      },
    ],
    volumes: [{ name: 'conf', configMap: metadata }],
  };
  return {
    others: [
      { apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { 'haproxy.cfg': text } },
      { apiVersion: 'v1', kind: 'Pod', metadata, spec },
    ],
  };
}

const linked = 'redis-cli info | grep -E "role:master|master_link_status:up"';
const readyIf = (probe: string): Parts => ({
  replicas: 3,
  sentinel: ['sentinel monitor main redis-0.redis 6379 2'],
  container: { readinessProbe: shell(probe) },
});
const inParallel = (parts: Parts, more: object = {}): Parts => ({
  ...parts,
  workload: { podManagementPolicy: 'Parallel', ...more },
});
const ask = (host: string): string =>
  `redis-cli -h ${host} -p 26379 sentinel get-master-addr-by-name main`;
const asking = (line: string, spec: object = {}): Parts => ({
  ...readyIf(linked),
  script: [line, 'exec redis-server /conf/redis.conf'],
  others: [service(spec)],
});

const labelledClaim = (labels: object): Parts => ({
  workload: {
    volumeClaimTemplates: [
      {
        metadata: { name: 'data', labels },
        spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
      },
    ],
  },
});
/** Three pods of one CPU each. */
const underQuota = (...spec: Parameters<typeof quota>): Parts => ({
  replicas: 3,
  sentinel: [],
  container: { resources: { limits: { cpu: '1' } } },
  pod: { priorityClassName: 'high' },
  others: [quota(...spec)],
});
const ofClass = (operator: string): object => ({
  scopeSelector: { matchExpressions: [{ scopeName: 'PriorityClass', operator, values: ['high'] }] },
});

const onVolumes = (...specs: object[]): Parts => ({
  replicas: specs.length,
  others: specs.map((spec, at) => ({
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: `disk-${at}` },
    spec: { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, ...spec },
  })),
});
const onHost = (path: string): object => ({ hostPath: { path } });
const onNode = (node: string): object => ({
  local: { path: '/srv/kv' },
  nodeAffinity: {
    required: {
      nodeSelectorTerms: [
        { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] },
      ],
    },
  },
});
const onNfs = (server: string): object => ({ nfs: { server, path: '/kv' } });
const oneFolder = onVolumes(onHost('/srv/kv'), onHost('/srv/kv/'));
const apart = {
  affinity: {
    podAntiAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: [
        { topologyKey: 'kubernetes.io/hostname', labelSelector: { matchLabels: { app: 'redis' } } },
      ],
    },
  },
};
const byPodName = {
  env: [{ name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
  volumeMounts: [mounts[0], { name: 'data', mountPath: '/data', subPathExpr: '$(POD)' }],
};

const backedUp = (script: string, conf = ['appendonly yes'], claimName = 'data-redis-0'): Parts => {
  const volumeMounts = [{ name: 'live', mountPath: '/live' }];
  const spec = {
    containers: [{ name: 'pack', image: 'redis:8.0', ...shell(script).exec, volumeMounts }],
    volumes: [{ name: 'live', persistentVolumeClaim: { claimName } }],
  };
  const jobTemplate = { spec: { template: { spec } } };
  const head = { apiVersion: 'batch/v1', kind: 'CronJob', metadata: { name: 'backup' } };
  return { conf, others: [{ ...head, spec: { schedule: '@daily', jobTemplate } }] };
};
const pack = 'tar -cf /store/all.tar -C /live .';

export const productionCases: Record<string, { wrong: Parts[]; right: Parts[] }> = {
  'servers-share-folder': {
    wrong: [
      oneFolder,
      onVolumes(onNode('a'), onNode('a')),
      { ...onVolumes(onNfs('nas'), onNfs('nas')), pod: apart },
      { ...onClaim('shared'), replicas: 2 },
      { ...oneFolder, pod: JSON.parse(JSON.stringify(apart).replace('redis', 'postgres')) },
      // The kubelet expands only subPathExpr.
      {
        ...oneFolder,
        container: JSON.parse(JSON.stringify(byPodName).replace('subPathExpr', 'subPath')),
      },
    ],
    right: [
      onVolumes(onHost('/srv/a'), onHost('/srv/b')),
      onVolumes(onNode('a'), onNode('b')),
      onVolumes(onNfs('one'), onNfs('other')),
      onVolumes(onHost('/srv/kv'), { ...onHost('/srv/kv'), storageClassName: 'other' }),
      { ...oneFolder, replicas: 1 },
      { ...oneFolder, pod: apart },
      { ...oneFolder, container: byPodName },
      { ...oneFolder, conf: ['save ""'] },
      onClaim('own'),
    ],
  },
  'backup-copies-live-aof': {
    wrong: [
      backedUp(pack),
      backedUp('cd /live && tar czf /store/all.tgz appendonlydir'),
      backedUp('cp -r /live/* /store/'),
      backedUp('aws s3 sync /live/appendonlydir/ s3://store/redis'),
      { ...backedUp(pack, undefined, 'own'), ...onClaim('own') },
    ],
    right: [
      backedUp(`${liveCopyRule.fix.snippet?.text}\n${pack}`),
      backedUp(pack, ['appendonly yes', 'auto-aof-rewrite-percentage 0']),
      backedUp(pack, ['appendonly no']),
      backedUp(pack, undefined, 'other'),
      backedUp(`kubectl scale sts/redis --replicas=0; ${pack}`),
      backedUp('tar -cf /store/all.tar -C /live dump.rdb'),
      backedUp('cp /live/dump.rdb /store/'),
      backedUp('tar -xf /store/all.tar -C /live .'),
      backedUp('cp -r /store/appendonlydir /live'),
      { ...backedUp(pack), ...withImage('redis:6.2') },
    ],
  },
  'liveness-kills-slow': {
    wrong: [probed({ ...ping, failureThreshold: 1 }), probed({ ...ping, periodSeconds: 2 })],
    right: [
      {},
      probed(ping),
      probed({ tcpSocket: { port: 6379 }, failureThreshold: 1 }),
      probed({ ...ping, failureThreshold: 0 }),
      probed({ ...ping, periodSeconds: 0, timeoutSeconds: 0 }),
    ],
  },
  'entrypoint-skips-chown': {
    wrong: [
      entered(),
      { ...entered({ image: 'redis:8-alpine' }), pod: { securityContext: { fsGroup: 999 } } },
    ],
    right: [
      {},
      entered({ image: 'redis:7.4' }),
      entered({ image: 'valkey/valkey:8' }),
      entered({ securityContext: { capabilities: { drop: ['ALL'] } } }),
      entered({ volumeMounts: [mounts[0], { ...mounts[1], subPath: 'redis' }] }),
      { ...entered(), pod: { securityContext: { fsGroup: 999 } } },
    ],
  },
  'image-withdrawn': {
    wrong: ['bitnami/redis:7.0', 'registry-1.docker.io/bitnami/valkey:8.1.3-debian-12-r3'].map(
      withImage,
    ),
    right: [
      'bitnami/redis:latest',
      'bitnamilegacy/redis:7.0',
      'mirror.example/bitnami/redis:7.0',
    ].map(withImage),
  },
  'proxy-cuts-idle': {
    wrong: [
      proxied('timeout client 30s'),
      proxied('timeout server 50000'),
      proxied('timeout server 1d', 'timeout tunnel 5m'),
    ],
    right: [
      proxied('timeout client 30s', 'timeout tunnel 1h'),
      proxied('timeout server 30s', 'timeout server 0'),
      proxied('timeout client 30s', '', 8080),
      proxied('timeout connect 2s'),
    ],
  },
  'independent-servers': {
    wrong: [{ replicas: 2, others: [service()] }],
    right: [
      { others: [service()] },
      { replicas: 2, others: [service({ clusterIP: 'None' })] },
      ...['replicaof main 6379', 'cluster-enabled yes', 'include /opt/more.conf'].map((line) => ({
        conf: [line],
        replicas: 2,
        others: [service()],
      })),
    ],
  },
  'version-in-claim-template': {
    wrong: [{ 'helm.sh/chart': 'kv-1.4.0' }, { 'app.kubernetes.io/version': '7.0.15' }].map(
      labelledClaim,
    ),
    right: [{}, labelledClaim({ 'app.kubernetes.io/name': 'kv' })],
  },
  'quota-too-small': {
    wrong: [
      underQuota({ 'requests.cpu': '2500m' }),
      underQuota({ 'limits.cpu': '2' }, { scopes: ['NotTerminating', 'NotBestEffort'] }),
      underQuota({ pods: '2' }, ofClass('In')),
      underQuota({ 'requests.storage': '2Gi' }),
    ],
    right: [
      underQuota({ cpu: '3', pods: '3', 'requests.storage': '3Gi', memory: '1Mi' }),
      underQuota({ pods: '2' }, { scopes: ['BestEffort'] }),
      underQuota({ cpu: '2' }, { scopes: ['Terminating'] }),
      underQuota({ pods: '2' }, ofClass('NotIn')),
    ],
  },
  'rollout-deletes-unready-replicas': {
    wrong: [
      inParallel(readyIf(linked)),
      inParallel(readyIf('! redis-cli info replication | grep -q master_link_status:down')),
      inParallel(readyIf(`[ -f /secret/pw ] && export REDISCLI_AUTH=$(cat /secret/pw); ${linked}`)),
      inParallel(readyIf(`test -w /data || exit 1; ${linked}`)),
      inParallel(
        readyIf(
          `has() { redis-cli info | grep -q $1; }; has role:master || has master_link_status:up`,
        ),
      ),
      inParallel({
        ...readyIf(linked),
        sentinel: undefined,
        replicas: 6,
        conf: ['cluster-enabled yes'],
      }),
      inParallel({
        ...readyIf('redis-cli ping | grep -q PONG'),
        conf: ['replica-serve-stale-data no'],
      }),
    ],
    right: [
      readyIf(linked),
      inParallel(readyIf(linked), { updateStrategy: { type: 'OnDelete' } }),
      inParallel({ replicas: 3, container: { readinessProbe: shell(linked) } }),
      inParallel(readyIf('redis-cli ping | grep -q PONG')),
      inParallel(readyIf(`test -f /run/redis/synced || ${linked}`)),
      inParallel(readyIf(`if [ ! -f /tmp/ok ]; then ${linked} && touch /tmp/ok; fi`)),
      inParallel(
        readyIf('redis-cli info | grep -E "master_link_status:up|master_link_status:down"'),
      ),
      inParallel(
        readyIf(`${linked} || redis-cli info | grep master_link_down_since_seconds:[0-9]`),
      ),
    ],
  },
  'ordered-start-needs-master': {
    wrong: [readyIf(linked), readyIf('redis-cli role | grep -E "master|connected"')],
    right: [
      { ...readyIf(linked), workload: { podManagementPolicy: 'Parallel' } },
      { replicas: 3, container: { readinessProbe: shell(linked) } },
      readyIf('redis-cli ping'),
      readyIf(`test -f /run/redis/synced || ${linked}`),
      readyIf(`${linked} || redis-cli info | grep master_link_down_since_seconds:[0-9]`),
    ],
  },
  'discovery-hides-survivor': {
    wrong: [
      asking(`master=$(${ask('redis')})`),
      asking(`peer=redis-1.redis; ${ask('"$peer"')}`),
      asking(`for ip in $(getent hosts redis); do ${ask('$ip')}; done`),
    ],
    right: [
      asking(ask('redis'), { publishNotReadyAddresses: true }),
      asking(`${ask('redis')} || ${ask('$OTHER')}`),
      asking('getent hosts redis'),
      { ...asking(ask('redis')), ...readyIf('redis-cli ping') },
    ],
  },
};
