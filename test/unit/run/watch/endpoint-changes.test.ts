import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { PodState } from '../../../../src/model/kube/pod.ts';
import type { NdjsonWriter } from '../../../../src/platform/ndjson/writer.ts';
import type { RunContext } from '../../../../src/run/context.ts';
import { endpointChanges } from '../../../../src/run/watch/endpoint-changes.ts';
import { openRecorder } from '../../../../src/run/watch/recorder.ts';
import { partLabel } from '../../../../src/source/parts/part.ts';
import { topologyOf } from '../../../../src/topology/catalogue.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import * as build from '../../source/select/objects.ts';
import { ipOf, podOf, worldOf } from '../../topology/replication-world.ts';

type Labels = Readonly<Record<string, string>>;

const workload = (name: string, labels: Labels): KubeObject => ({
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name },
  spec: {
    template: {
      metadata: { labels: { app: 'redis', ...labels } },
      spec: { containers: [{ name: 'redis', image: 'redis:8' }] },
    },
  },
});
const pods = (
  labels: readonly Labels[],
  change: (index: number) => Partial<PodState> = () => ({}),
) =>
  labels.map((own, index) => podOf(index, { labels: { app: 'redis', ...own }, ...change(index) }));
const roles = [{ role: 'master' }, { role: 'replica' }, { role: 'replica' }];
const ofOperator = () => ({ owner: { kind: 'Redis', name: 'cache' } });
const ownWorkload = (index: number) => ({ owner: { kind: 'StatefulSet', name: `redis${index}` } });

/**
 * Service `db` leads to redis-0, the master; its endpoints are listed before the pods. Returns the
 * violated checks when redis-1 is the master and the Service leads to the pod with a given index.
 */
function afterFailover(selector: Labels, workloads: KubeObject[], running: readonly PodState[]) {
  const clock = { nowUs: () => 0, wallMs: () => 0, sleep: async () => {} };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  const service = {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: 'db' },
    spec: { selector },
  };
  const setup = { objects: [service, ...workloads], selector: null };
  const record = endpointChanges({ recorder, setup } as unknown as RunContext);
  const slice = {
    apiVersion: 'discovery.k8s.io/v1',
    kind: 'EndpointSlice',
    metadata: { name: 'db-1', labels: { 'kubernetes.io/service-name': 'db' } },
    endpoints: [{ addresses: [ipOf(0)] }],
  };
  record([slice]);
  for (const pod of running) recorder.record({ kind: 'pod', part: 'redis', pod });
  record([slice]);
  const { endpoints, roleServices } = recorder.world;
  const sentinel = topologyOf('sentinel');
  const expectation = sentinel.expect({ ...worldOf(0), endpoints, roleServices });
  return (leadsTo: number) =>
    sentinel
      .violations(worldOf(1, { endpoints: { db: [ipOf(leadsTo)] } }), expectation)
      .map(({ check }) => check);
}

describe('a Service that selected only the master by a role label must follow a failover', () => {
  test.each<[string, KubeObject[], readonly PodState[]]>([
    ['the template says replica', [workload('redis', { role: 'replica' })], pods(roles)],
    ['the template says master', [workload('redis', { role: 'master' })], pods(roles)],
    ['only the master has the label', [workload('redis', {})], pods([{ role: 'master' }, {}, {}])],
    ['an operator makes the pods', [], pods(roles, ofOperator)],
    ['there is one replica', [], pods(roles.slice(0, 2), ofOperator)],
    [
      'each pod has its own workload',
      [0, 1, 2].map((index) => workload(`redis${index}`, { role: 'replica' })),
      pods(roles, ownWorkload),
    ],
  ])('%s', (_, workloads, running) => {
    for (const selector of [{ app: 'redis', role: 'master' }, { role: 'master' }]) {
      const violated = afterFailover(selector, workloads, running);
      expect(violated(0)).toEqual(['endpoint-follows-master']);
      expect(violated(1)).toEqual([]);
    }
  });
});

describe('a Service of one pod may stay with it', () => {
  const each = (key: string, ...values: string[]) => values.map((value) => ({ [key]: value }));
  const podName = 'statefulset.kubernetes.io/pod-name';
  test.each<[string, Labels, KubeObject[], readonly PodState[]]>([
    [
      'by its pod name',
      { [podName]: 'redis-0' },
      [workload('redis', {})],
      pods(each(podName, 'redis-0', 'redis-1', 'redis-2')),
    ],
    ['by an operator’s id', { id: 'a' }, [], pods(each('id', 'a', 'b', 'c'), ofOperator)],
    ['by an operator’s index', { node: '0' }, [], pods(each('node', '0', '1'), ofOperator)],
    [
      'by the template of its own workload',
      { id: 'a' },
      ['a', 'b', 'c'].map((id, index) => workload(`redis${index}`, { id })),
      pods(each('id', 'a', 'b', 'c'), ownWorkload),
    ],
  ])('%s', (_, selector, workloads, running) => {
    expect(afterFailover(selector, workloads, running)(0)).toEqual([]);
  });
});

describe('a Service over all pods with master in its name', () => {
  const name = 'shop-master';
  const app = (...values: string[]) =>
    values.map((value, at) =>
      build.workload('Deployment', `app-${at}`, {
        container: { env: [{ name: 'REDIS_URL', value }] },
      }),
    );
  const other = 'redis://store:6379';

  test.each([
    ['is judged without any client', [], undefined, true],
    ['is judged for its client', app(other, `redis://${name}:6379`), undefined, true],
    ['is judged beside an unknown address', app(other, 'redis://<HOST>:6379'), undefined, true],
    ['is judged for the load', app(other), { name, port: 6379 }, true],
    ['is not judged for a load that asks its Sentinels', app(other), { name, port: 26_379 }, false],
    ['is not judged when the clients use another', app(other), undefined, false],
  ])('%s', (_, leftOut, redisService, isJudged) => {
    const objects = [
      build.store({ spec: { replicas: 3 }, labels: { [partLabel]: 'redis' } }),
      build.service('store'),
      build.service(name, 6379, { app: 'store' }),
    ];
    const events: object[] = [];
    const recorder = { world: emptyWorld, record: (event: object) => events.push(event) };
    const setup = { objects, leftOut, redisService, selector: null };
    const metadata = { name, labels: { 'kubernetes.io/service-name': name } };
    endpointChanges({ recorder, setup } as unknown as RunContext)([
      build.object('EndpointSlice', name, { metadata }),
    ]);
    expect(events.map((event) => 'byRole' in event)).toEqual([isJudged]);
  });
});
