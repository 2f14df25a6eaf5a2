import { expect, test } from 'vitest';
import { readyPods } from '../../../../src/provider/kubeconfig/service-forward.ts';

const endpoint = (name: string, ready: boolean) => ({
  conditions: { ready },
  targetRef: { kind: 'Pod', name },
});
const slice = (ports: object[] | null, endpoints: object[] | null) => ({
  apiVersion: 'discovery.k8s.io/v1',
  kind: 'EndpointSlice',
  metadata: { name: 'shop-x' },
  ports,
  endpoints,
});

test('a port-forward goes to ready pods, each on its own number of the named port', () => {
  const slices = [
    slice(
      [
        { name: 'metrics', port: 9090 },
        { name: 'http', port: 8080 },
      ],
      [endpoint('old', true), endpoint('starting', false), { conditions: { ready: true } }],
    ),
    slice([{ name: 'http', port: 3000 }], [endpoint('new', true)]),
    slice(null, null),
  ];
  expect(readyPods(slices, 'http')).toEqual([
    { pod: 'old', port: 8080 },
    { pod: 'new', port: 3000 },
  ]);
});
