import { expect, test } from 'vitest';
import { harnessNetworkPolicies } from '../../../../../src/run/setup/harness/network-policies.ts';

/** Our NetworkPolicies admit the observer and the built-in app, and nothing else. */
const policy = (name: string, spec: object) => ({
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  metadata: { name },
  spec,
});

test('nothing is added where there is no policy', () => {
  expect(
    harnessNetworkPolicies([{ apiVersion: 'v1', kind: 'Service', metadata: { name: 'a' } }]),
  ).toEqual([]);
});

test('admits our pods only to pods that a policy isolates', () => {
  const podSelector = { matchLabels: { app: 'redis' } };
  const egressOnly = policy('out', { podSelector: {}, policyTypes: ['Egress'] });
  const added = harnessNetworkPolicies([policy('in', { podSelector, ingress: [] }), egressOnly]);
  expect(added.map(({ metadata }) => metadata.name)).toEqual(['rkc-door-0', 'rkc-own']);
  expect(added[0]?.spec).toMatchObject({ podSelector, ingress: [{ from: [{}] }] });
  expect(JSON.stringify(added[0]?.spec)).toContain('"values":["app","observer","generator"]');
});

test("the load is admitted to the app's target ports, on those of its pods that are isolated", () => {
  const app = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'shop' },
    spec: { selector: { app: 'shop' }, ports: [{ port: 80, targetPort: 'http' }, { port: 81 }] },
  };
  const isolated = { matchLabels: { tier: 'web' } };
  const added = harnessNetworkPolicies([policy('in', { podSelector: isolated })], app);
  expect(added.find(({ metadata }) => metadata.name === 'rkc-load-0')?.spec).toEqual({
    podSelector: {
      ...isolated,
      matchExpressions: [{ key: 'app', operator: 'In', values: ['shop'] }],
    },
    policyTypes: ['Ingress'],
    ingress: [
      {
        ports: [
          { protocol: 'TCP', port: 'http' },
          { protocol: 'TCP', port: 81 },
        ],
      },
    ],
  });
});
