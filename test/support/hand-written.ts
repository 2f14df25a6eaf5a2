/** A Sentinel set-up and a Cluster that share no name with the hardened ones, each with a client. */
import { stringify } from 'yaml';

const named = (apiVersion, kind, name, rest) => ({ apiVersion, kind, metadata: { name }, ...rest });
const secretKeyRef = { name: 'shop-login', key: 'secret' };
const env = [{ name: 'REDIS_PASSWORD', valueFrom: { secretKeyRef } }];

export const password = 'only-for-this-test';
export const login = named('v1', 'Secret', 'shop-login', { stringData: { secret: password } });

export const service = (name, selector, ports, more = {}) =>
  named('v1', 'Service', name, { spec: { selector, ports, ...more } });

export const config = (...lines) =>
  named('v1', 'ConfigMap', 'store', {
    data: {
      'redis.conf': `${lines.join('\n')}\n`,
      'sentinel.conf': 'port 5000\nsentinel monitor shop store-0.store 6379 2\n',
    },
  });

function pods(name, replicas, container, { pod = {}, sidecars = [], ...own } = {}) {
  const volumeMounts = [
    { name: 'conf', mountPath: '/conf' },
    { name: 'data', mountPath: '/data' },
  ];
  const containers = [
    { name, image: 'redis:8.0', volumeMounts, ...container, ...own },
    ...sidecars,
  ];
  const claim = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '3Gi' } } };
  return named('apps/v1', 'StatefulSet', name, {
    spec: {
      serviceName: name,
      replicas,
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name } },
        spec: { containers, volumes: [{ name: 'conf', configMap: { name: 'store' } }], ...pod },
      },
      volumeClaimTemplates: [
        { metadata: { name: 'data' }, spec: { ...claim, storageClassName: 'standard' } },
      ],
    },
  });
}

const client = (variables) =>
  named('apps/v1', 'Deployment', 'web', {
    spec: {
      selector: { matchLabels: { app: 'web' } },
      template: {
        metadata: { labels: { app: 'web' } },
        spec: {
          containers: [
            {
              name: 'web',
              image: 'example.com/web:1',
              env: [...env, ...Object.entries(variables).map(([name, value]) => ({ name, value }))],
            },
          ],
        },
      },
    },
  });

const server = (...ports) => ({
  command: ['redis-server', '/conf/redis.conf', '--requirepass', '$(REDIS_PASSWORD)'],
  env,
  ports: ports.map((containerPort) => ({ containerPort })),
  resources: { requests: { cpu: '10m' }, limits: { memory: '256Mi' } },
});
const headless = { clusterIP: 'None' };

/** Without its ConfigMap. `parts` change the servers' container, and may have `pod` and `sidecars`. */
export const sentinelSetup = (parts = {}) => [
  login,
  pods('store', 3, server(6379), parts),
  pods('watch', 3, {
    command: ['redis-sentinel', '/conf/sentinel.conf'],
    ports: [{ containerPort: 5000 }],
  }),
  service('store', { app: 'store' }, [{ port: 6379 }], headless),
  service('watch', { app: 'watch' }, [{ port: 5000 }], headless),
  service('sentinels', { app: 'watch' }, [{ port: 26379, targetPort: 5000 }]),
  client({ REDIS_SENTINELS: 'watch-0.watch:5000,watch-1.watch:5000', REDIS_MASTER_NAME: 'shop' }),
];

export const clusterSetup = (parts = {}) => [
  login,
  pods('store', 6, server(6379, 16379), parts),
  service('store', { app: 'store' }, [{ port: 6379 }], headless),
  service('entry', { app: 'store' }, [{ port: 7000, targetPort: 6379 }]),
  client({ REDIS_CLUSTER_NODES: 'entry:7000' }),
];

export const textOf = (objects) =>
  objects
    .map((one) => stringify(one, { aliasDuplicateObjects: false, compat: 'yaml-1.1' }))
    .join('---\n');
