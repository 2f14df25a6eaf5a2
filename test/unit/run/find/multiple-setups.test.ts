import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { type PodState, workloadOf } from '../../../../src/model/kube/pod.ts';
import { multipleSetupsText } from '../../../../src/run/find/multiple-setups.ts';
import { selectorText, serverGroupsOf } from '../../../../src/source/parts/server-groups.ts';
import { emptyWorld, type WorldState } from '../../../../src/topology/state.ts';
import { podState } from '../../checker/script-cluster.ts';

/**
 * Two set-ups are distinguished from one in two workloads, by the servers' replies and the
 * manifests.
 */
interface Server {
  readonly workload: string;
  readonly labels?: Readonly<Record<string, string>>;
  readonly role?: 'master' | 'slave';
  readonly masterHost?: string;
  readonly cluster?: boolean;
  readonly clusterState?: string;
  /** Addresses in CLUSTER NODES. */
  readonly knows?: readonly string[];
}

const podOf = (server: Server, at: number): PodState => ({
  ...podState(at, `10.0.0.${at}`),
  name: `${server.workload}-${at}`,
  uid: `u${at}`,
  ips: [`10.0.0.${at}`],
  labels: server.labels ?? { app: server.workload },
  owner: { kind: 'StatefulSet', name: server.workload },
});
function worldOf(servers: readonly Server[]): WorldState {
  const views = servers.map((server, at) => ({
    server: {
      clusterEnabled: server.cluster ?? false,
      clusterState: server.clusterState ?? null,
      nodes: (server.knows ?? []).map((ip) => ({ ip })),
      replication: {
        role: server.role ?? 'master',
        masterHost: server.masterHost ?? null,
        connectedReplicas: [],
      },
    },
    uid: `u${at}`,
  }));
  return {
    ...emptyWorld,
    pods: new Map(servers.map((one, at) => [`u${at}`, { pod: podOf(one, at), part: 'redis' }])),
    views: new Map(views.map((view) => [view.uid, view])) as unknown as WorldState['views'],
  };
}
const object = (kind: string, name: string, spec: object) =>
  ({ apiVersion: 'v1', kind, metadata: { name }, spec }) as unknown as KubeObject;
const service = (name: string, selector: object) => object('Service', name, { selector });
const set = (name: string, container: object) =>
  object('StatefulSet', name, {
    template: { spec: { containers: [{ name: 'redis', ...container }] } },
  });
const groups = (objects: readonly KubeObject[], servers: readonly Server[], forms = false) =>
  serverGroupsOf(objects, worldOf(servers), forms).map((pods) =>
    [...new Set(pods.map(workloadOf))].sort().join('+'),
  );

const cache = { workload: 'cache' };
const queue = { workload: 'queue' };
const both = [
  set('cache', { image: 'redis:8' }),
  set('queue', { image: 'redis:8', args: ['redis-server'] }),
];

describe('separate set-ups', () => {
  test('standalone servers with no link between them', () => {
    const services = [service('cache', { app: 'cache' }), service('queue', { app: 'queue' })];
    expect(groups([...both, ...services], [cache, queue])).toEqual(['cache', 'queue']);
  });
  test('a workload that has the name of the image and the container', () => {
    const called = [set('redis', { image: 'redis:8.0' }), set('cache', { image: 'redis:7.2' })];
    expect(groups(called, [{ workload: 'redis' }, cache]).sort()).toEqual(['cache', 'redis']);
  });
  test('formed clusters, and two groups that could each form one', () => {
    const formed = [0, 1, 2].map((at) => ({
      ...cache,
      cluster: true,
      knows: ['10.0.0.0', '10.0.0.1', '10.0.0.2'],
      at,
    }));
    const other = [3, 4, 5].map((at) => ({
      ...queue,
      cluster: true,
      knows: ['10.0.0.3', '10.0.0.4', '10.0.0.5'],
      at,
    }));
    expect(groups([], [...formed, ...other])).toEqual(['cache', 'queue']);
    const alone = [...formed, ...other].map(({ workload }) => ({
      workload,
      cluster: true,
      knows: [''],
    }));
    expect(groups([], alone)).toEqual(['cache', 'queue']);
    // Manifests that form their own cluster decide which nodes belong to it.
    expect(groups([], alone, true)).toEqual(['cache+queue']);
  });
});

describe('one set-up', () => {
  test.each<[string, readonly KubeObject[], readonly Server[]]>([
    [
      'a Service selects both',
      [service('kv', { tier: 'x' })],
      [
        { ...cache, labels: { tier: 'x' } },
        { ...queue, labels: { tier: 'x' } },
      ],
    ],
    [
      'a replica names its master’s address',
      [],
      [cache, { ...queue, role: 'slave', masterHost: '10.0.0.0' }],
    ],
    [
      'a replica names a Service',
      [service('kv', { app: 'cache' })],
      [cache, { ...queue, role: 'slave', masterHost: 'kv.ns.svc' }],
    ],
    [
      'a replica whose master is nowhere',
      [],
      [cache, { ...queue, role: 'slave', masterHost: 'gone' }],
    ],
    [
      'an argument names the other, which it does not follow yet',
      [set('cache', {}), set('queue', { args: ['--replicaof', 'cache-0.kv', '6379'] })],
      [cache, queue],
    ],
    [
      'an environment names the other',
      [set('cache', {}), set('queue', { env: [{ name: 'MASTER', value: 'cache' }] })],
      [cache, queue],
    ],
    [
      'a Job names both',
      [
        object('Job', 'j', {
          template: { spec: { containers: [{ args: ['cache:6379', 'queue:6379'] }] } },
        }),
      ],
      [cache, queue],
    ],
    [
      'a node for each workload, still to be formed',
      [],
      ['a', 'b', 'c', 'd'].map((workload) => ({ workload, cluster: true, knows: [''] })),
    ],
  ])('%s', (_, objects, servers) => {
    expect(groups(objects, servers)).toHaveLength(1);
  });
});

test('lists each set-up with a selector that matches only it', () => {
  const common = { 'app.kubernetes.io/name': 'redis', 'pod-template-hash': 'x' };
  const servers = ['a', 'b'].map((workload) => ({
    workload,
    labels: { ...common, 'app.kubernetes.io/instance': workload },
  }));
  const world = worldOf(servers);
  expect(multipleSetupsText(serverGroupsOf([], world, false), world)).toBe(
    '  --selector app.kubernetes.io/instance=a: 1 server, 1 of them master (a-0)\n' +
      '  --selector app.kubernetes.io/instance=b: 1 server, 1 of them master (b-1)',
  );
  const same = [
    podOf({ workload: 'a', labels: common }, 0),
    podOf({ workload: 'b', labels: common }, 1),
  ];
  expect(selectorText(same.slice(0, 1), same.slice(1))).toContain('no label of its own');
});

test('a file called redis.conf does not name the workload redis', () => {
  const called = [set('redis', {}), set('cache', { args: ['/etc/redis/redis.conf'] })];
  expect(groups(called, [{ workload: 'redis' }, cache]).sort()).toEqual(['cache', 'redis']);
});

describe('servers that a custom resource owns', () => {
  const owned = (name: string, owner: string): KubeObject => ({
    ...set(name, { image: 'redis:8' }),
    metadata: {
      name,
      ownerReferences: [{ kind: 'RedisCluster', name: owner, uid: owner, controller: true }],
    },
  });
  const oneOwner = [owned('cache', 'a'), owned('queue', 'a')];
  const alone = [cache, cache, cache, queue, queue, queue].map((one) => ({
    ...one,
    cluster: true,
    knows: [''],
  }));
  test('are one set-up although they never meet', () => {
    expect(groups(oneOwner, alone)).toEqual(['cache+queue']);
    expect(groups(oneOwner, [cache, queue])).toEqual(['cache+queue']);
  });
  test('are separate from those of another resource', () => {
    expect(groups([owned('cache', 'a'), owned('queue', 'b')], alone)).toEqual(['cache', 'queue']);
  });
  test('are separate when each group is a working cluster', () => {
    const working = alone.map((one, at) => ({
      ...one,
      clusterState: 'ok',
      knows: (at < 3 ? [0, 1, 2] : [3, 4, 5]).map((index) => `10.0.0.${index}`),
    }));
    expect(groups(oneOwner, working)).toEqual(['cache', 'queue']);
  });
});
