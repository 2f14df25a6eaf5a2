import { expect, test } from 'vitest';
import type { ProbeTarget } from '../../../../src/model/application/probes/probe.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { untriedApps } from '../../../../src/run/load/untried-apps.ts';

/** Goal: apps of the user's own that got no load are named; servers, proxies and what is ours are not. */
const service = (name: string, spec: object): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ port: 80 }], ...spec },
});
const pods = (name: string, labels: object = {}): KubeObject => ({
  apiVersion: 'apps/v1',
  kind: 'Deployment',
  metadata: { name },
  spec: { template: { metadata: { labels: { app: name, ...labels } }, spec: { containers: [] } } },
});
const outside = { type: 'LoadBalancer' };

test.each<[string, readonly KubeObject[], readonly string[]]>([
  ['an app that people reach', [service('web', outside), pods('web')], ['web']],
  ['one at a port of the nodes', [service('web', { type: 'NodePort' }), pods('web')], ['web']],
  ['one that only others in the cluster reach', [service('web', {}), pods('web')], []],
  [
    'one behind an Ingress',
    [
      service('web', {}),
      pods('web'),
      {
        apiVersion: 'networking.k8s.io/v1',
        kind: 'Ingress',
        metadata: { name: 'in' },
        spec: { defaultBackend: { service: { name: 'web', port: { number: 80 } } } },
      },
    ],
    ['web'],
  ],
  [
    'a proxy in front of the servers',
    [service('ha', { ...outside, ports: [{ port: 6379 }] }), pods('ha')],
    [],
  ],
  [
    'what is of the run',
    [service('hits', outside), pods('hits', { 'redis-k8s-chaos/part': 'app' })],
    [],
  ],
])('%s', (_, objects, names) => {
  expect(untriedApps(objects)).toEqual(names);
});

const request = { port: null, path: '/', method: 'GET', headers: {}, body: null, expect: null };

test.each<ProbeTarget>([
  { kind: 'url', service: 'web.default.svc', ...request },
  { kind: 'exec', workload: 'deployment/web', container: null, command: 'check' },
])('an app that a $kind probe tries is left out', (target) => {
  const objects = ['web', 'shop'].flatMap((name) => [service(name, outside), pods(name)]);
  const probe = { name: 'web', timeoutMs: 2000, everyMs: 250, outageBudgetMs: null, target };
  expect(untriedApps(objects, [probe])).toEqual(['shop']);
});
