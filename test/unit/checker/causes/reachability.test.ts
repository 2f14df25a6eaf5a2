import { describe, expect, test } from 'vitest';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import type { NodeView } from '../../../../src/model/view.ts';
import { declaredFacts } from '../../../../src/source/server-facts.ts';
import { object, script, store, workload } from '../../source/select/objects.ts';
import {
  hostOf,
  ipOf,
  podOf,
  sentinelView,
  serverView,
  worldOf,
} from '../../topology/replication-world.ts';
import { indexedFault } from '../small-index.ts';
import { causeOf, explained, failed, noDiagnosis } from './build-context.ts';

function viewWith(index: number, replication: object, change: object = {}): NodeView {
  const view = serverView(index, index === 0 ? null : 0);
  if (!view.server) throw new Error('no server');
  return {
    ...view,
    server: {
      ...view.server,
      ...change,
      replication: { ...view.server.replication, ...replication },
    },
  };
}

const unlinked = {
  ...worldOf(0, { views: [1, 2].map((at) => viewWith(at, { masterLink: 'down' })) }),
  sentinels: new Map(),
};
const unreplicated = failed('topology-formed', { kind: 'no-replicas' });
const logging = (line: string) => ({
  ...noDiagnosis,
  syncs: [{ pod: 'redis-1', role: 'replica' as const, lines: [line] }],
});

describe('a NetworkPolicy', () => {
  const dns = { port: 53, protocol: 'UDP' };
  function allowing(...ports: object[]) {
    const spec = { podSelector: {}, policyTypes: ['Egress'], egress: [{ ports }] };
    const policy = object('NetworkPolicy', 'wall', { apiVersion: 'networking.k8s.io/v1', spec });
    return declaredFacts({
      objects: [store({ spec: { replicas: 3 } }, 'redis'), policy],
      selector: null,
    });
  }

  test.each([
    ['redis on port 6379', dns],
    ['DNS (UDP port 53)', { port: 6379 }],
  ])('is named when replicas cannot reach %s', (target, open) => {
    expect(explained(unreplicated, { world: unlinked, declared: allowing(open) }).fix).toEqual({
      summary: `In a NetworkPolicy, allow egress from redis to ${target}`,
      place: { object: 'NetworkPolicy wall' },
    });
  });

  test.each([
    ['only another namespace', { team: 'web' }, 'running', true],
    ['every namespace', {}, 'running', false],
    ['only another namespace', { team: 'web' }, 'waiting', false],
  ] as const)(
    'that admits %s (%j), with the second init container %s, is named: %s',
    (_, matchLabels, state, isNamed) => {
      const spec = {
        podSelector: {},
        ingress: [{ from: [{ namespaceSelector: { matchLabels } }] }],
      };
      const policy = object('NetworkPolicy', 'wall', { apiVersion: 'networking.k8s.io/v1', spec });
      const declared = declaredFacts({
        objects: [store({ spec: { replicas: 3 } }, 'redis'), policy],
        selector: null,
      });
      const init = {
        name: 'init',
        image: 'redis',
        state,
        reason: null,
        message: null,
        exitCode: null,
        restarts: 0,
        ready: false,
        lastExit: null,
      };
      const pods = [1, 2].map((at) => ({
        ...podOf(at),
        phase: 'Pending' as const,
        containers: [init],
      }));
      const world = { ...worldOf(0, { pods }), views: new Map(), sentinels: new Map() };
      expect(
        causeOf(failed('topology-formed'), { world, declared }) === 'network-policy-blocks-peers',
      ).toBe(isNamed);
    },
  );

  test('is named when it closes the bus of nodes that never met', () => {
    const nodes = [{ flags: ['myself'], ip: '' }];
    const world = worldOf(0, { views: [viewWith(0, {}, { nodes })] });
    const why = (...ports: object[]) =>
      explained(failed('topology-formed', { kind: 'unformed' }), {
        world,
        topologyVariant: 'inCluster',
        declared: allowing(dns, ...ports),
      }).why;
    expect(why({ port: 6379 })).toMatch(/NetworkPolicy wall .* port 16379/);
    expect(why({ port: 6379 }, { port: 16_379 })).toBe('The cause is unknown');
  });

  test.each([
    ['it allows the link', { declared: allowing(dns, { port: 6379 }) }],
    [
      'another replica gets through',
      { world: worldOf(0, { views: [viewWith(1, { masterLink: 'down' })] }) },
    ],
    ['the master answers', { diagnosis: logging('-NOAUTH Authentication required') }],
  ])('is not blamed when %s', (_, change) => {
    expect(causeOf(unreplicated, { world: unlinked, declared: allowing(dns), ...change })).toBe(
      'replica-cannot-sync',
    );
  });
});

describe('an announced address', () => {
  const nowhere = (at: number) => `redis-${at}.nowhere`;
  function promotion(announced: typeof ipOf, flags: string[], listed = announced) {
    const connectedReplicas = [1, 2].map((at) => ({
      ip: announced(at),
      port: 6379,
      state: 'online',
    }));
    const replicas = [1, 2].map((at) => ({
      ip: listed(at),
      port: 6379,
      flags,
      masterHost: null,
      masterPort: null,
      masterLinkStatus: null,
    }));
    const before = worldOf(0, {
      views: [viewWith(0, { connectedReplicas })],
      sentinels: [0, 1, 2].map((at) => sentinelView(at, 0, { replicas })),
    });
    const text = "Failed to resolve hostname 'redis-1.nowhere'";
    const repeats = [{ pod: 'redis-0', part: 'redis' as const, workload: 'redis', text, count: 9 }];
    return explained(failed('promotion'), {
      fault: indexedFault({ before }),
      diagnosis: { ...noDiagnosis, repeats },
    }).why;
  }

  test('that no Sentinel reaches explains a missing promotion', () => {
    expect(promotion(nowhere, ['slave', 'disconnected'])).toContain(
      'announces redis-1.nowhere:6379; redis-0 logged 9 lines like "Failed to resolve',
    );
  });

  test.each([
    ['the Sentinels reach it', hostOf, ['slave'], hostOf],
    ['they list the name as an IP address', hostOf, ['slave'], ipOf],
    ["it is the pod's own", ipOf, ['slave', 'disconnected'], ipOf],
  ])('is not blamed when %s', (_, announced, flags, listed) => {
    expect(promotion(announced, flags, listed)).toBe('The cause is unknown');
  });

  test('of the cluster bus is named unless the bus listens there', () => {
    const world = {
      ...unlinked,
      views: new Map([
        ['uid-0', viewWith(0, {}, { nodes: [{ flags: ['myself'], ip: '', busPort: 17_000 }] })],
      ]),
    };
    const why = (...names: string[]) => {
      const places = names.map((name) => ({
        anchor: `directive ${name}` as const,
        workload: 'redis',
        place: { object: 'ConfigMap redis' },
      }));
      return explained(failed('topology-formed', { kind: 'unformed' }), { world, places }).why;
    };
    expect(why('cluster-announce-bus-port')).toContain('announces 10.0.0.1:17000');
    expect(why('cluster-announce-bus-port', 'cluster-port')).toBe('The cause is unknown');
  });

  test('of a master is named only if its replica never connected', () => {
    const why = (line: string) =>
      explained(unreplicated, { world: unlinked, diagnosis: logging(line) }).why;
    expect(why('Unable to connect to MASTER: Invalid argument')).toContain(`${hostOf(0)}:6379`);
    expect(why('Failed trying to load the MASTER synchronization DB')).not.toContain(hostOf(0));
  });
});

describe('a policy beside a forming Job', () => {
  const create = 'redis-cli --cluster create redis-0.redis:6379';
  function unformed({ admitted = ['redis'], command = create, state = 'running', known = 1 }) {
    const from = admitted.map((app) => ({ podSelector: { matchLabels: { app } } }));
    const objects = [
      store({ spec: { replicas: 3 } }, 'redis'),
      workload('Job', 'form', { container: script(command) }),
      object('NetworkPolicy', 'wall', { spec: { podSelector: {}, ingress: [{ from }] } }),
    ];
    const nodes = Array(known).fill({ flags: ['myself'], ip: '' });
    const world = worldOf(0, {
      views: [0, 1, 2].map((at) => viewWith(at, { role: 'master' }, { nodes })),
    });
    const containers = [{ state, restarts: 0 } as ContainerState];
    const pod = podOf(9, { owner: { kind: 'Job', name: 'form' }, containers });
    return explained(
      failed('topology-formed', { kind: 'own-address', pod: 'redis-0', own: ':6379', right: [] }),
      {
        world: { ...world, pods: new Map([...world.pods, [pod.uid, { pod, part: 'other' }]]) },
        declared: declaredFacts({ objects, selector: null }),
      },
    );
  }

  test('is named when it blocks the Job', () => {
    expect(unformed({}).fix).toEqual({
      summary: 'In a NetworkPolicy, allow ingress from form to redis on port 6379',
      place: { object: 'NetworkPolicy wall' },
    });
  });

  test.each([
    { admitted: ['redis', 'form'] },
    { command: `kubectl exec redis-0 -- ${create}` },
    { state: 'waiting' },
    { known: 3 },
  ])('is not blamed with %j, and neither is the empty address', (change) => {
    expect(unformed(change).cause).toBeUndefined();
  });
});

test.each([
  [['redis-1'], {}, 'replica-cannot-sync'],
  [['redis-1'], { astray: true }, 'replica-follows-missing-master'],
  [['redis-0', 'redis-1'], {}, undefined],
] as const)(
  'unready pods %j, with the link of redis-1 down (%j), have the cause %s',
  (pods, more, id) => {
    const unready = pods.map(
      (pod) => ({ kind: 'pod-not-ready', pod, phase: 'Running', reason: null }) as const,
    );
    const violations = [
      { kind: 'link-down', pod: 'redis-1', master: 'redis-0', link: 'down', ...more },
    ] as const;
    expect(explained(failed('topology-converged', ...unready), { violations }).cause?.id).toBe(id);
  },
);
