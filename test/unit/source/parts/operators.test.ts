import { join } from 'node:path';
import { expect, test } from 'vitest';
import { operatorAway } from '../../../../src/fault/pods/operator-away.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { serversIn } from '../../../../src/source/parts/redis-service.ts';
import { operatorsIn } from '../../../../src/source/parts/workloads.ts';
import { loadManifests } from '../../../../src/source/render/manifests.ts';
import { plan } from '../../checker/script-plan.ts';

/** An operator is found by its RBAC rights, and operator-away is refused where there is none. */
const folder = join(import.meta.dirname, '../../../fixtures/operators');
const cluster = await loadManifests(join(folder, 'cluster-operator.yaml'));
const failover = await loadManifests(join(folder, 'failover-operator.yaml'));
const namesIn = (...given: Parameters<typeof operatorsIn>) =>
  operatorsIn(...given).map(({ metadata }) => metadata.name);
const why = (...given: Parameters<typeof operatorsIn>) =>
  operatorAway.unmetRequirement?.({
    workloads: [],
    toImages: [],
    operators: operatorsIn(...given),
  });

test('a Deployment that may create pods or StatefulSets is an operator', () => {
  expect(namesIn(cluster)).toEqual(['cluster-operator']);
  expect(namesIn(failover)).toEqual(['failover-operator']);
  expect(why(cluster)).toBeNull();
});

test('a Deployment without that right is an app, so operator-away is refused', () => {
  const unbound = cluster.filter(({ kind }) => kind !== 'RoleBinding');
  expect(namesIn(unbound)).toEqual([]);
  expect(why(unbound)).toContain('there is none');
  expect(namesIn(unbound, 'cluster-operator')).toEqual(['cluster-operator']);
});

test('one of several operators must be named', () => {
  const both = [...cluster, ...failover];
  expect(why(both)).toContain('(cluster-operator, failover-operator): name it with --operator');
  expect(why(both, 'failover-operator')).toBeNull();
});

test('an operator that mounts its servers’ scripts is not a server', async () => {
  const metadata = { name: 'cache-0', ownerReferences: [] };
  const spec = { containers: [{ name: 'redis', image: 'redis:8.0' }] };
  const service = { name: 'cache' };
  const existing = [
    ...failover,
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: service,
      spec: { clusterIP: 'None', selector: { a: 'b' }, ports: [{ port: 6379 }] },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata,
      spec: { selector: {}, template: { metadata: { labels: { a: 'b' } }, spec } },
    },
  ];
  const where = { namespace: 'default', clusterScoped: 'allow', existing } as const;
  const given = { ...plan, setup: { ...plan.setup, topology: null, manifests: 'x.yaml' } };
  const { objects } = await prepareSetup(given, 'r1', where);
  expect(serversIn(objects).map(({ metadata: { name } }) => name)).toEqual(['cache-0']);
});
