import { expect, test } from 'vitest';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import { followIntervalMs } from '../../../../src/run/routes/follow-interval.ts';
import { routingAround } from '../../../../src/source/routes/routing.ts';

const object = (apiVersion, kind, name, rest) => ({
  apiVersion,
  kind,
  metadata: { name },
  ...rest,
});
const workload = (name, container) =>
  object('apps/v1', 'Deployment', name, {
    spec: {
      selector: { matchLabels: { app: name } },
      template: {
        metadata: { labels: { app: name } },
        spec: { serviceAccountName: name, containers: [{ name, ...container }] },
      },
    },
  });
const service = (name, spec) =>
  object('v1', 'Service', name, { spec: { ports: [{ port: 6379 }], ...spec } });
const rbac = 'rbac.authorization.k8s.io';
const labeller = (command) => [
  workload('labeller', { image: 'tool:1', command, env: [{ name: 'PAUSE', value: '7' }] }),
  object(`${rbac}/v1`, 'Role', 'labeller', {
    rules: [{ apiGroups: [''], resources: ['pods'], verbs: ['patch'] }],
  }),
  object(`${rbac}/v1`, 'RoleBinding', 'labeller', {
    roleRef: { apiGroup: rbac, kind: 'Role', name: 'labeller' },
    subjects: [{ kind: 'ServiceAccount', name: 'labeller' }],
  }),
];
const loop = (pause) =>
  labeller(['sh', '-c', `while kubectl label pod $M role=master; do sleep ${pause}; done`]);
const proxy = (lines) => [
  service('kv', { selector: { app: 'kv' } }),
  workload('proxy', {
    image: 'haproxy:3',
    env: [{ name: 'CONFIG', value: `listen redis\n bind :6379\n ${lines}` }],
  }),
];
const all = { selector: { app: 'kv' } };
const byRole = { selector: { app: 'kv', role: 'master' } };
const toProxy = { selector: { app: 'proxy' } };

// biome-ignore format: one case in each line
test.each([
  ['a readiness probe', all, [], 4],
  ['a Service that ignores readiness', { ...all, publishNotReadyAddresses: true }, [], 0],
  ['a labeller', byRole, loop('5'), 4 + 5],
  ['a labeller with a variable', byRole, loop('"$PAUSE"'), 4 + 7],
  ['a labeller whose interval is hidden', byRole, labeller(['/label']), 4 + 75],
  ["another Service's labeller", all, loop('5'), 4],
  ["HAProxy's defaults", toProxy, proxy('server a kv:6379 check'), 6],
  ["HAProxy's own settings", toProxy, proxy('default-server inter 500 rise 8\n server a kv:6379 check'), 4],
  ['a proxy whose interval is hidden', toProxy, proxy('server a kv:6379 check inter $EVERY'), 75],
])('the interval of %s', (_, spec, more, seconds) => {
  const source = [
    workload('kv', { image: 'redis:8', readinessProbe: { tcpSocket: { port: 6379 }, periodSeconds: 4 } }),
    service('front', spec),
    workload('web', { image: 'web:1', env: [{ name: 'REDIS_URL', value: 'redis://front:6379' }] }),
    ...more,
  ];
  const objects = parseManifests(source.map((one) => JSON.stringify(one)).join('\n---\n'), 'all.yaml');
  const { index, clients } = routingAround({ objects, redis: objects.slice(0, 1) });
  const [address] = clients.find(({ name }) => name === 'Deployment/web').routes[0].addresses;
  expect(followIntervalMs(index, address)).toBe(1000 * seconds);
});
