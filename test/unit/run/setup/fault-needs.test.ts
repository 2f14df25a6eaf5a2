import { expect, test } from 'vitest';
import type { FaultName } from '../../../../src/model/fault.ts';
import type { Plan, TopologyName } from '../../../../src/model/plan.ts';
import {
  refuseUnsuitableFault,
  refuseUnsupportedFault,
} from '../../../../src/source/target/fault-fit.ts';

/** A fault that does not suit the set-up is refused before anything starts. */
const planOf = (name: FaultName, existing: boolean) =>
  ({
    provider: { name: 'kind', nodes: 1 },
    setup: { existing, topology: null as TopologyName | null },
    faults: { name, hold: 'none' },
  }) as Plan;

test.each(['rolling-restart', 'scale'] as const)('%s of what is there already', (name) => {
  expect(() => refuseUnsuitableFault(planOf(name, true), [], [])).toThrow('tested as it is');
  expect(() => refuseUnsuitableFault(planOf(name, false), [], [])).not.toThrow();
});

test('zone-outage needs several zones', () => {
  const plan = planOf('zone-outage', false);
  expect(() => refuseUnsupportedFault(plan, 'kind')).toThrow('add --zones 3');
  const provider = { ...plan.provider, nodes: 4, zones: 3 };
  expect(() => refuseUnsupportedFault({ ...plan, provider }, 'kind')).not.toThrow();
});

test.each(['maxmemory', 'reshard'] as const)('%s where the data is not the run’s own', (name) => {
  expect(() => refuseUnsupportedFault(planOf(name, false), 'kubeconfig')).toThrow(
    'needs own-data, which the kubeconfig provider does not have',
  );
  expect(() => refuseUnsupportedFault(planOf(name, false), 'kind')).not.toThrow();
});

test.each([
  ['two-masters', 'sentinel', 'needs a Redis Cluster, and --topology sentinel is not one'],
  ['reshard', 'standalone', 'needs a Redis Cluster'],
  ['bus-partition', 'sentinel-proxy', 'needs a Redis Cluster'],
  ['proxy-delete', 'sentinel', 'the shipped one is --topology sentinel-proxy'],
] as const)('%s on %s', (name, topology, message) => {
  const plan = planOf(name, false);
  const on = (change: object) => ({
    ...plan,
    setup: { ...plan.setup, manifests: null, chart: null, ...change },
  });
  expect(() => refuseUnsupportedFault(on({ topology }), 'embedded')).toThrow(message);
  // The topology of a user's set-up is known only once it runs.
  expect(() =>
    refuseUnsupportedFault(on({ topology: null, manifests: 'x' }), 'embedded'),
  ).not.toThrow();
});

test('refuses a Sentinel target in a topology without Sentinels', () => {
  const of = (topology: TopologyName | null): Plan => {
    const plan = planOf('process-kill', false);
    const faults = { ...plan.faults, target: { kind: 'sentinel' as const } };
    return { ...plan, setup: { ...plan.setup, topology }, faults };
  };
  expect(() => refuseUnsupportedFault(of('cluster'), 'embedded')).toThrow(
    '--topology cluster has none',
  );
  for (const topology of ['sentinel-proxy', null] as const) {
    expect(() => refuseUnsupportedFault(of(topology), 'embedded')).not.toThrow();
  }
});
