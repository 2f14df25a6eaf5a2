import { expect, test } from 'vitest';
import { endpointsOf } from '../../../../../src/run/applications/probes/endpoints.ts';

const target = {
  kind: 'url',
  service: 'web.shop',
  port: 80,
  path: '/',
  method: 'GET',
  headers: {},
  body: null,
  expect: null,
} as const;
const probe = { name: 'web', timeoutMs: 1, everyMs: 1, outageBudgetMs: null, target };
const pod = (name: string, ip: string, ready = true) => ({
  addresses: [ip],
  conditions: { ready },
  targetRef: { kind: 'Pod', name },
});
const slice = (service: string, addressType: string, endpoints: object[]) => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: { name: 'slice', labels: { 'kubernetes.io/service-name': service } },
  addressType,
  endpoints,
  ports: [
    { name: 'metrics', port: 9090 },
    { name: 'http', port: 8080 },
  ],
});

test.each([
  ['10.96.0.5', 8080],
  ['None', 80],
])('with clusterIP %s, each ready pod is an endpoint once, on port %i', (clusterIP, port) => {
  const spec = {
    clusterIP,
    selector: { app: 'web' },
    ports: [{ name: 'http', port: 80, targetPort: 'app' }],
  };
  const objects = [{ apiVersion: 'v1', kind: 'Service', metadata: { name: 'web' }, spec }];
  const found = endpointsOf(probe, target, { namespace: 'shop', objects }, [
    slice('web', 'IPv4', [
      pod('a', '10.0.0.1'),
      pod('b', '10.0.0.2', false),
      { addresses: ['10.0.0.3'] },
    ]),
    slice('web', 'IPv6', [pod('a', 'fd00::1')]),
    slice('other', 'IPv4', [pod('c', '10.0.0.4')]),
  ]);
  expect([...found]).toEqual([['a', { ip: '10.0.0.1', port }]]);
});
