import { minSentinelMillicores } from '../../../src/lint/rules/resources.ts';
import { mounts, type Parts, shell } from './build.ts';

const watched = { sentinel: ['sentinel monitor main redis-0.redis 6379 2'], replicas: 3 };
const confVolume = { name: 'conf', configMap: { name: 'redis' } };
const runVolume = { name: 'run', emptyDir: {} };

const ownClaim = (spec: object | null): Parts => ({
  conf: ['maxmemory 2gb'],
  workload: { volumeClaimTemplates: [] },
  pod: {
    volumes: [confVolume, runVolume, { name: 'data', persistentVolumeClaim: { claimName: 'own' } }],
  },
  others: spec
    ? [
        {
          apiVersion: 'v1',
          kind: 'PersistentVolumeClaim',
          metadata: { name: 'own' },
          spec: { resources: { requests: { storage: '1Gi' } }, ...spec },
        },
      ]
    : [],
});

const limitedTo = (memory: string | number): Parts => ({
  container: { resources: { limits: { memory } } },
});

export const sentinelWith = (cpu: string | number): Parts => ({
  container: {
    command: ['redis-sentinel', '/conf/redis.conf'],
    resources: { limits: { cpu } },
    readinessProbe: shell('redis-cli -p 26379 ping'),
  },
});

export const failover = 'redis-cli -h "$REPLICA" cluster failover';
const askSentinel = 'redis-cli -h sentinel -p 26379 sentinel failover main';
export const hook = (script: string): Parts => ({
  container: { lifecycle: { preStop: shell(script) } },
});
const asking = { name: 'helper', image: 'busybox', ...hook(failover).container };

const tlsConf = ['tls-port 6379', 'tls-cert-file /tls/tls.crt'];
const tlsMount = { name: 'tls', mountPath: '/tls' };
const certificate = (spec: object = {}) => ({
  apiVersion: 'cert-manager.io/v1',
  kind: 'Certificate',
  metadata: { name: 'redis' },
  spec: { secretName: 'redis-tls', ...spec },
});
export const renewed: Parts = {
  conf: tlsConf,
  container: { volumeMounts: [...mounts, tlsMount] },
  pod: { volumes: [confVolume, runVolume, { name: 'tls', secret: { secretName: 'redis-tls' } }] },
  others: [certificate()],
};
const searching = { ...renewed, annotations: { 'reloader.stakater.com/search': 'true' } };

export const copiedTo = (file: string, container: object = {}): Parts => ({
  ...watched,
  container: { command: undefined, args: ['redis-server', file], ...container },
  pod: {
    initContainers: [
      {
        name: 'copy',
        image: 'busybox',
        command: ['cp', '/conf/redis.conf', file],
        volumeMounts: mounts,
      },
    ],
  },
});
const kept = '/data/redis.conf';
const copy = `cp /conf/redis.conf ${kept}`;
const entrypoint = `exec docker-entrypoint.sh redis-server ${kept}`;

export const operatingCases: Record<string, { wrong: Parts[]; right: Parts[] }> = {
  'claim-too-small': {
    wrong: [
      { conf: ['maxmemory 513mb'] },
      { conf: ['maxmemory 400mb', 'appendonly yes'] },
      ownClaim({}),
    ],
    right: [
      {},
      { conf: ['maxmemory 512mb'] },
      { conf: ['maxmemory 2gb', 'save ""'] },
      { conf: ['maxmemory 2gb', 'dir /run/redis'] },
      { conf: ['maxmemory 2gb', 'include /opt/more.conf'] },
      ownClaim(null),
      ownClaim({ volumeName: 'large' }),
    ],
  },
  'memory-limit-too-low': {
    wrong: ['256m', 512, '2Mi'].map(limitedTo),
    right: [{}, ...['3Mi', '256M', '256Mi', 0].map(limitedTo)],
  },
  'sentinel-cpu-throttled': {
    wrong: [sentinelWith(`${minSentinelMillicores - 1}m`), sentinelWith(0.005)],
    right: [
      watched,
      sentinelWith(`${minSentinelMillicores}m`),
      sentinelWith(1),
      {
        container: {
          ...sentinelWith('5m').container,
          readinessProbe: { tcpSocket: { port: 26379 } },
        },
      },
      { ...watched, container: { resources: { limits: { cpu: '5m' } } } },
    ],
  },
  'handover-without-wait': {
    wrong: [
      hook(failover),
      hook(`sleep 5; if [ -n "$REPLICA" ]; then ${failover} || true; fi; echo done`),
      hook(`leave() { ${failover}; }; leave`),
      hook('redis-cli failover'),
      hook(`redis-cli client pause 9000 write; ${askSentinel}`),
      { sidecar: asking },
    ],
    right: [
      hook(`${failover}; sleep 5`),
      hook(`${failover}; until redis-cli role | grep -q slave; do :; done`),
      hook(`while redis-cli role | grep -q master; do sleep 1; ${failover}; done`),
      hook(`${failover}; /opt/wait.sh`),
      hook(`${failover} takeover`),
      hook("echo 'no redis-cli cluster failover'"),
      hook(askSentinel),
      { sidecar: asking, container: { lifecycle: { preStop: { sleep: { seconds: 5 } } } } },
    ],
  },
  'certificate-not-reloaded': {
    wrong: [
      renewed,
      searching,
      {
        ...renewed,
        sidecar: { name: 'metrics', image: 'redis_exporter', volumeMounts: [tlsMount] },
      },
    ],
    right: [
      { ...renewed, others: [certificate({ secretName: 'other' })] },
      { ...renewed, annotations: { 'reloader.stakater.com/auto': 'true' } },
      {
        ...searching,
        others: [
          certificate({
            secretTemplate: { annotations: { 'reloader.stakater.com/match': 'true' } },
          }),
        ],
      },
      { ...renewed, conf: [...tlsConf, 'tls-auto-reload-interval 3600'] },
      { ...renewed, conf: [...tlsConf, 'tls-port 0'] },
      { ...renewed, files: { 'weekly.sh': 'kubectl rollout restart statefulset/redis' } },
      { ...renewed, sidecar: { name: 'watch', image: 'watch', volumeMounts: [tlsMount] } },
    ],
  },
  'modules-loaded-twice': {
    wrong: [
      copiedTo(kept),
      copiedTo('/run/redis/redis.conf', { image: 'redis' }),
      { ...watched, script: [`[ -f ${kept} ] || ${copy}`, entrypoint] },
    ],
    right: [
      ...['redis:7.4', 'valkey/valkey:8.1'].map((image) => copiedTo(kept, { image })),
      copiedTo(kept, { command: ['redis-server'], args: [kept] }),
      copiedTo(kept, { args: ['/conf/redis.conf'] }),
      { ...copiedTo(kept), conf: ['rename-command CONFIG ""'] },
      { ...watched, script: [copy, entrypoint] },
      { script: [`[ -f ${kept} ] || ${copy}`, entrypoint] },
    ],
  },
};
