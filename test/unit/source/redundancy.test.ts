import { expect, test } from 'vitest';
import type { KubeObject } from '../../../src/model/kube/kube-object.ts';
import { canFailOver, expectsElection } from '../../../src/model/redundancy.ts';
import { declaredRedundancy } from '../../../src/source/server-facts.ts';

const servers = (replicas: number, ...args: string[]): KubeObject => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'redis' },
  spec: {
    replicas,
    template: {
      metadata: { labels: { app: 'redis' } },
      spec: { containers: [{ name: 'redis', image: 'redis:7', args: ['redis-server', ...args] }] },
    },
  },
});
const cluster = (replicas: number) => servers(replicas, '--cluster-enabled', 'yes');
const autoscaler: KubeObject = {
  apiVersion: 'autoscaling/v2',
  kind: 'HorizontalPodAutoscaler',
  metadata: { name: 'more' },
  spec: { minReplicas: 2, scaleTargetRef: { kind: 'StatefulSet', name: 'redis' } },
};

type Setup = Parameters<typeof declaredRedundancy>[1];
const empty: Setup = { topology: null, sentinelPorts: new Map(), objects: [], selector: null };

const sentinelPorts = new Map([['sentinel', 26379]]);
const follower = servers(1, '--replicaof', 'redis', '6379');

/** The replicas, the elector, whether an election is expected, and whether a replica can take over. */
function answers(plan: Parameters<typeof declaredRedundancy>[0], setup: Partial<Setup>): string {
  const fact = declaredRedundancy(plan, { ...empty, ...setup });
  return `${fact.replicas} ${fact.elector} ${expectsElection(fact)} ${canFailOver(fact)}`;
}

test.each<[string, Partial<Setup>, string]>([
  ['Sentinels', { objects: [servers(3)], sentinelPorts }, 'yes sentinel true true'],
  ['Sentinels of one server', { objects: [servers(1)], sentinelPorts }, 'no sentinel false false'],
  ['a named Sentinel topology', { topology: 'sentinel' }, 'yes sentinel true true'],
  ['a cluster of six', { objects: [cluster(6)] }, 'yes cluster true true'],
  ['a cluster of five', { objects: [cluster(5)] }, 'partly cluster null null'],
  ['a cluster of three', { objects: [cluster(3)] }, 'unknown cluster null null'],
  ['a cluster of one', { objects: [cluster(1)] }, 'no cluster false false'],
  ['a master with a fixed replica', { objects: [servers(1), follower] }, 'yes none false null'],
  ['two pods that name no master', { objects: [servers(2)] }, 'unknown none false null'],
  [
    'two standalone pods',
    { topology: 'standalone', objects: [servers(2)] },
    'unknown none false null',
  ],
  ['two workloads of one pod', { objects: [servers(1), servers(1)] }, 'unknown none false null'],
  ["an operator's standalone servers", { topology: 'standalone' }, 'unknown none false null'],
  ['a single server', { objects: [servers(1)] }, 'no none false false'],
  [
    'one standalone server',
    { topology: 'standalone', objects: [servers(1)] },
    'no none false false',
  ],
  ['a server with an autoscaler', { objects: [servers(1), autoscaler] }, 'unknown none false null'],
  ['a hidden configuration', { objects: [servers(6, '/own.conf')] }, 'unknown unknown null null'],
  ['servers in both modes', { objects: [cluster(6), servers(1)] }, 'unknown unknown null null'],
  ['servers that an operator creates', {}, 'unknown unknown null null'],
])('the redundancy of %s', (_, setup, expected) => {
  expect(answers({}, setup)).toBe(expected);
});

test('no replica can take over in a cluster that is formed without any', () => {
  expect(answers({ clusterReplicas: 0 }, { objects: [cluster(6)] })).toBe('no cluster false false');
});

test('a step may add replicas and Sentinels to a single server', () => {
  const steps = [{ manifests: 'operator.yaml' }];
  expect(answers({ steps }, { objects: [servers(1)] })).toBe('unknown unknown null null');
});
