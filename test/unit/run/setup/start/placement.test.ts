import { expect, test } from 'vitest';
import { InfrastructureError } from '../../../../../src/model/errors.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import { zoneLabel } from '../../../../../src/model/kube/placement.ts';
import type { Plan, ProviderName } from '../../../../../src/model/plan.ts';
import { providerTraits } from '../../../../../src/model/provider-traits.ts';
import { readLayout } from '../../../../../src/run/setup/start/placement.ts';
import { podOf, worldOf } from '../../../topology/replication-world.ts';

const node = (name: string, zone: string, spec = {}): KubeObject => ({
  apiVersion: 'v1',
  kind: 'Node',
  spec,
  metadata: { name, labels: { [zoneLabel]: zone } },
});
const listed = async () => [
  node('control', 'w', { taints: [{ key: 'control-plane', effect: 'NoSchedule' }] }),
  node('a', 'x'),
  node('b', 'y'),
  node('idle', 'z'),
  node('cordoned', 'v', { unschedulable: true }),
];
const forbidden = () => Promise.reject(new InfrastructureError('list Nodes: 403 Forbidden'));

/** The layout with three pods, each on the node with its letter. */
function layoutOf(name: ProviderName, nodes: number, pods: string, list: typeof listed) {
  const world = worldOf(0, {
    pods: [...pods].map((nodeName, index) => podOf(index, { nodeName })),
  });
  return readLayout({
    plan: { provider: { nodes } } as Plan,
    signal: new AbortController().signal,
    provider: { traits: providerTraits[name], list },
    recorder: { world, record: () => {} },
  });
}

test("counts the nodes that take pods, and names only those in use on a user's cluster", async () => {
  expect(await layoutOf('kubeconfig', 1, 'aab', listed)).toEqual({
    available: { node: 3, zone: 3 },
    nodes: [
      { name: 'a', zone: 'x' },
      { name: 'b', zone: 'y' },
    ],
  });
  expect((await layoutOf('kind', 5, 'aab', listed))?.nodes).toHaveLength(3);
});

test("falls back on the pods' nodes without the right to list nodes", async () => {
  expect(await layoutOf('kubeconfig', 1, 'aab', forbidden)).toEqual({
    available: { node: 2, zone: 0 },
    nodes: [],
  });
  expect(await layoutOf('kubeconfig', 1, 'aaa', forbidden)).toBeNull();
});

test('does not hide a failure on a cluster that we created', async () => {
  await expect(layoutOf('kind', 4, 'abc', forbidden)).rejects.toThrow('403');
});

test('asks nothing when there is one node', async () => {
  expect(await layoutOf('embedded', 1, 'aaa', forbidden)).toBeNull();
});
