import { describe, expect, test } from 'vitest';
import type { RunEvent } from '../../../src/model/event.ts';
import type { FaultTarget } from '../../../src/model/fault.ts';
import type { NodeView } from '../../../src/model/view.ts';
import {
  sentinelTopology as sentinel,
  standaloneTopology as standalone,
} from '../../../src/topology/replication/replication.ts';
import { advance, emptyWorld, isOfServers, type WorldState } from '../../../src/topology/state.ts';
import { violationText } from '../../../src/topology/violation-text/violation-text.ts';
import {
  hostOf,
  ipOf,
  podOf,
  sentinelView,
  serverView,
  unreachable,
  worldOf,
} from './replication-world.ts';

/**
 * Goal: each invariant of servers that replicate outside cluster mode is violated for its own reason, and holds for a
 * set-up that is well. Method: a hand-made world, one thing changed at a time.
 */
const expectation = sentinel.expect(worldOf());
const wrong = (world: WorldState) =>
  sentinel.violations(world, expectation).map(({ check, code }) => `${check} ${code}`);

describe('a healthy set-up', () => {
  test('has one shard, whose master all Sentinels report', () => {
    expect(expectation).toMatchObject({
      nodeCount: 3,
      shards: [
        {
          name: 'mymaster',
          masterId: 'redis-0',
          replicas: 2,
          members: ['redis-0', 'redis-1', 'redis-2'],
        },
      ],
      sentinels: ['redis-0/sentinel', 'redis-1/sentinel', 'redis-2/sentinel'],
      masterServices: new Map([['master', 'mymaster']]),
    });
    expect(sentinel.formed(worldOf()).done).toBe(true);
    expect(sentinel.unmetPreconditions(worldOf())).toEqual([]);
    expect(sentinel.recognise(worldOf())).toBe(true);
    expect(standalone.recognise(worldOf())).toBe(false);
  });
  test.each([0, 1, 2])('has no violation with redis-%s as its master', (master) => {
    expect(wrong(worldOf(master))).toEqual([]);
  });
  test('stays healthy while a Sentinel reconnects to the master', () => {
    const anew = sentinelView(1, 0, { flags: ['disconnected', 'master'] });
    expect(wrong(worldOf(0, { sentinels: [anew] }))).toEqual([]);
  });
  test('may be a chain of replicas, where no Sentinel would undo that', () => {
    const link = (masterLink: 'up' | 'down') => {
      const between = serverView(1, 0);
      const { server } = between;
      return {
        ...between,
        server: server && { ...server, replication: { ...server.replication, masterLink } },
      };
    };
    const chain = (masterLink: 'up' | 'down', world = worldOf()) => ({
      ...world,
      views: new Map([...world.views, ['uid-1', link(masterLink)], ['uid-2', serverView(2, 1)]]),
    });
    const plain = { ...worldOf(), sentinels: new Map(), roleServices: new Set<string>() };
    const expected = standalone.expect(chain('up', plain));
    expect(expected.shards).toMatchObject([{ replicas: 2, members: { length: 3 } }]);
    const found = (world: WorldState) =>
      standalone.violations(world, expected).map(({ violation: { kind } }) => kind);
    expect(found(chain('up', plain))).toEqual([]);
    expect(found(chain('down', plain))).toContain('link-down');
    expect(wrong(chain('up'))).toContain('replication-restored replication');
  });
  test('has the majority’s master as owner, identified by run_id', () => {
    const owner = sentinel.ownerOf(worldOf(1), 'any');
    expect(owner?.node).toBe(`run-1@${ipOf(1)}:6379`);
    expect(sentinel.targets(worldOf(1)).map(({ pod, role, shard }) => [pod, role, shard])).toEqual([
      ['redis-0', 'slave', 'mymaster'],
      ['redis-1', 'master', 'mymaster'],
      ['redis-2', 'slave', 'mymaster'],
    ]);
  });
  test('is read through each Sentinel', () => {
    expect(sentinel.seeds(worldOf())[2]).toEqual({
      name: 'redis-2/sentinel',
      address: `${ipOf(2)}:26379`,
      sentinel: 'mymaster',
    });
  });
});

const otherSentinel = (index: number) => ({
  ip: hostOf(index),
  port: 26379,
  runId: `sentinel-${index}`,
  flags: ['sentinel'],
});

test('accepts an unknown id while a Sentinel is unresponsive', () => {
  const listed = sentinelView(1, 0, { sentinels: [0, 7].map(otherSentinel) });
  const silent = unreachable(sentinelView(2, 0));
  expect(wrong(worldOf(0, { sentinels: [listed, silent] }))).not.toContain(
    'no-ghosts stale-entries',
  );
});

test.each([
  ['10.9.9.9', 's_down', true],
  ['10.9.9.9', 'disconnected', false],
  [hostOf(2), 's_down', false],
])('a live Sentinel that is listed at %s as %s is stale: %s', (ip, flag, isGhost) => {
  const sentinels = [
    { ip: hostOf(0), port: 26379, runId: 'sentinel-0', flags: ['sentinel'] },
    { ip, port: 26379, runId: 'sentinel-2', flags: ['sentinel', flag] },
  ];
  const world = worldOf(0, { sentinels: [sentinelView(1, 0, { sentinels })] });
  expect(wrong(world).includes('no-ghosts stale-entries')).toBe(isGhost);
});

test('does not count an unpolled Sentinel as stale', () => {
  const container = { name: 'sentinel', image: 'redis', state: 'running', ready: true } as const;
  const quiet = { reason: null, message: null, exitCode: null, restarts: 0, lastExit: null };
  const pods = [0, 1, 2].map((i) => podOf(i, { containers: [{ ...container, ...quiet }] }));
  const world = worldOf(0, { pods });
  const sentinels = new Map(world.sentinels);
  sentinels.delete('uid-2/sentinel');
  const unasked = { ...world, sentinels };
  expect(sentinel.violations(world, sentinel.expect(world))).toEqual([]);
  expect(sentinel.violations(unasked, sentinel.expect(unasked))).toMatchObject([
    { code: 'unobserved', violation: { kind: 'never-seen', server: 'redis-2/sentinel' } },
  ]);
});

/** What Sentinels list of the healthy set-up's replicas, and one more at this address. */
const replicasAnd = (...more: readonly string[]) => [
  ...(sentinelView(1, 0).sentinel?.masters[0]?.replicas ?? []),
  ...more.map((ip) => ({
    ip,
    port: 6379,
    flags: ['slave'],
    masterHost: null,
    masterPort: null,
    masterLinkStatus: null,
  })),
];

test('a stale replica entry is a note, not a failure', () => {
  const stale = { replicas: replicasAnd('10.9.9.9') };
  const world = worldOf(0, { sentinels: [0, 1, 2].map((i) => sentinelView(i, 0, stale)) });
  expect(wrong(world)).toEqual([]);
  const check = sentinel.checks.find(({ id }) => id === 'no-ghosts');
  expect(check?.risk?.({ after: world, expectation })?.message).toContain(
    'a replica at 10.9.9.9:6379, which',
  );
  expect(check?.risk?.({ after: worldOf(), expectation })).toBeNull();
});

describe('violations', () => {
  const flags = (...more: string[]) => ({ flags: ['master', ...more] });
  test.each<[string, WorldState, string]>([
    ['two masters', worldOf(0, { views: [serverView(1, null)] }), 'single-master master-count'],
    ['no master', worldOf(0, { views: [serverView(0, 1)] }), 'single-master master-count'],
    [
      'a Sentinel names another',
      worldOf(0, { sentinels: [sentinelView(2, 1)] }),
      'sentinels-agree sentinel-agreement',
    ],
    [
      'all name one that is no master',
      worldOf(0, { sentinels: [0, 1, 2].map((i) => sentinelView(i, 1)) }),
      'sentinels-agree sentinel-agreement',
    ],
    [
      'all name an address of nobody',
      worldOf(0, { sentinels: [0, 1, 2].map((i) => sentinelView(i, 0, { ip: '10.9.9.9' })) }),
      'sentinels-agree sentinel-agreement',
    ],
    [
      'a Sentinel thinks it down',
      worldOf(0, { sentinels: [sentinelView(1, 0, flags('s_down'))] }),
      'sentinels-agree sentinel-agreement',
    ],
    [
      'a Sentinel is alone',
      worldOf(0, { sentinels: [sentinelView(1, 0, { sentinels: [] })] }),
      'sentinels-agree sentinel-agreement',
    ],
    [
      'a replica that goes by its address as well',
      worldOf(0, { sentinels: [sentinelView(1, 0, { replicas: replicasAnd(ipOf(2)) })] }),
      'no-ghosts stale-entries',
    ],
    [
      'a master that is listed among its replicas',
      worldOf(0, { sentinels: [sentinelView(1, 0, { replicas: replicasAnd(ipOf(0)) })] }),
      'no-ghosts stale-entries',
    ],
    [
      'a replica that a Sentinel does not know',
      worldOf(0, { sentinels: [sentinelView(1, 0, { replicas: replicasAnd().slice(1) })] }),
      'no-ghosts stale-entries',
    ],
    [
      'a Sentinel too many',
      worldOf(0, {
        sentinels: [
          sentinelView(1, 0, {
            sentinels: [0, 2, 7].map((i) => ({
              ip: hostOf(i),
              port: 26379,
              runId: `${i}`,
              flags: ['sentinel'],
            })),
          }),
        ],
      }),
      'no-ghosts stale-entries',
    ],
    [
      'a Sentinel in the place of one that is there',
      worldOf(0, { sentinels: [sentinelView(1, 0, { sentinels: [0, 7].map(otherSentinel) })] }),
      'no-ghosts stale-entries',
    ],
    [
      'one Sentinel twice, and another not at all',
      worldOf(0, { sentinels: [sentinelView(1, 0, { sentinels: [0, 0].map(otherSentinel) })] }),
      'no-ghosts stale-entries',
    ],
    [
      'a replica in the place of one that is there',
      worldOf(0, {
        sentinels: [
          sentinelView(1, 0, {
            replicas: (sentinelView(1, 0).sentinel?.masters[0]?.replicas ?? []).map(
              (replica, place) => (place === 0 ? { ...replica, ip: '10.9.9.9' } : replica),
            ),
          }),
        ],
      }),
      'no-ghosts stale-entries',
    ],
    [
      'a Service that stays with the old master',
      worldOf(1, { endpoints: { master: [ipOf(0)] } }),
      'endpoint-follows-master master-service',
    ],
    [
      'a Service over several pods',
      worldOf(0, { endpoints: { master: [ipOf(0), ipOf(1)] } }),
      'endpoint-follows-master master-service',
    ],
    [
      'a pod is gone',
      worldOf(0, { pods: [podOf(2, { terminating: true })] }),
      'topology-converged pod-down',
    ],
    [
      'a server is silent',
      worldOf(0, { views: [unreachable(serverView(2, 0))] }),
      'topology-converged no-answer',
    ],
    [
      'a Sentinel is silent',
      worldOf(0, { sentinels: [unreachable(sentinelView(2, 0))] }),
      'topology-converged no-answer',
    ],
  ])('%s', (_, world, expected) => {
    expect(wrong(world)).toContain(expected);
  });

  test.each<[string, Partial<NonNullable<NodeView['server']>['replication']>]>([
    ['a link is down', { masterLink: 'down' }],
    ['a replica of a replica', { masterHost: hostOf(1) }],
  ])('%s', (_, change) => {
    const view = serverView(2, 0);
    const { server } = view;
    if (!server) throw new Error('a server view has a server');
    const replication = { ...server.replication, ...change };
    const world = worldOf(0, { views: [{ ...view, server: { ...server, replication } }] });
    expect(wrong(world)).toContain('replication-restored replication');
  });

  test('reports a replica of an unknown master, unless a master lists it', () => {
    const following = (
      connectedReplicas: readonly { ip: string; port: number; state: string }[],
    ) => {
      const [replica, master] = [serverView(2, 0), serverView(0, null)];
      const changed = (view: NodeView, change: object): NodeView => {
        if (!view.server) throw new Error('a server view has a server');
        const replication = { ...view.server.replication, ...change };
        return { ...view, server: { ...view.server, replication } };
      };
      const elsewhere = changed(replica, { masterHost: '10.9.9.9' });
      return wrong(worldOf(0, { views: [elsewhere, changed(master, { connectedReplicas })] }));
    };
    const at = (index: number) => ({ ip: ipOf(index), port: 6379, state: 'online' });
    expect(following([at(1)])).toContain('replication-restored replication');
    expect(following([at(1), at(2)])).not.toContain('replication-restored replication');
  });

  test('two masters are a split brain; no master is not', () => {
    const two = sentinel.violations(worldOf(0, { views: [serverView(1, null)] }), expectation);
    expect(two.find(({ code }) => code === 'master-count')?.contradiction).toBe(true);
    const none = sentinel.violations(worldOf(0, { views: [serverView(0, 1)] }), expectation);
    expect(none.find(({ code }) => code === 'master-count')?.contradiction).toBeUndefined();
  });
  test('a master that cannot be asked may still be one', () => {
    const world = worldOf(0, { views: [unreachable(serverView(0, null))] });
    expect(wrong(world)).not.toContain('single-master master-count');
  });
});

describe('two masters under one set of Sentinels', () => {
  // redis-0 with redis-1 is `cache`, redis-2 is `sessions` with nobody; all Sentinels know both
  const cache = { name: 'cache', replicas: [], ip: hostOf(0) };
  const sessions = { name: 'sessions', replicas: [], ip: hostOf(2) };
  const both = (index: number, of: readonly object[] = [cache, sessions]): NodeView => {
    const view = sentinelView(index, 0);
    const [entry] = view.sentinel?.masters ?? [];
    if (!view.sentinel || !entry) throw new Error('a Sentinel knows a master');
    const masters = of.map((change) => ({ ...entry, ...change }));
    return { ...view, sentinel: { ...view.sentinel, masters } };
  };
  const world = (change: Parameters<typeof worldOf>[1] = {}) =>
    worldOf(0, {
      views: [serverView(2, null), ...(change.views ?? [])],
      sentinels: [0, 1, 2].map((index) => both(index)),
      ...('endpoints' in change ? { endpoints: change.endpoints ?? {} } : {}),
    });
  const names = ['cache', 'sessions'];
  test('are two shards with their own replicas', () => {
    expect(sentinel.shards(world()).map(({ name, members }) => [name, members])).toEqual([
      ['cache', ['redis-0', 'redis-1']],
      ['sessions', ['redis-2']],
    ]);
    expect(
      sentinel
        .violations(world(), sentinel.expect(world()))
        .filter(({ check }) => check !== 'no-ghosts'),
    ).toEqual([]);
  });
  test('own the keys that contain their name', () => {
    const keys = names.map((name) => sentinel.keyFor('rkc:run:', name));
    expect(keys.map((key) => names.filter((name) => sentinel.covers(name, key)))).toEqual([
      ['cache'],
      ['sessions'],
    ]);
    expect(keys.map((key) => sentinel.ownerOf(world(), key)?.id)).toEqual(['redis-0', 'redis-2']);
    expect(keys.map((key) => sentinel.seeds(world(), key)[0]?.sentinel)).toEqual(names);
    // the master of a foreign key is unknown
    expect(names.filter((name) => sentinel.covers(name, 'hits'))).toEqual(names);
  });
  test('a key of a user’s app is with the master on which its page was found to count', () => {
    const page = { port: 80, path: '/', pattern: '', key: 'visits', master: 'sessions' };
    const told = advance(world(), { atUs: 1, kind: 'app', own: false, service: 'web', page });
    expect(sentinel.ownerOf(told, 'visits')?.id).toBe('redis-2');
    expect(sentinel.seeds(told, 'visits')[0]?.sentinel).toBe('sessions');
    expect(sentinel.ownerOf(world(), 'visits')?.id).toBe('redis-0');
  });
  test('do not take over from each other', () => {
    const target = sentinel.targets(world()).find(({ pod }) => pod === 'redis-0');
    if (!target) throw new Error('redis-0 is a target');
    expect(target).toMatchObject({ shard: 'cache', members: ['redis-0', 'redis-1'] });
    expect(sentinel.claim(serverView(2, null), target)).toBeNull();
    expect(sentinel.claim(serverView(1, null), target)).toBe('cache');
    // where there is one name, any other pod may: an operator gives it a new one
    const [only] = sentinel.targets(worldOf(0));
    expect(only && sentinel.claim({ ...serverView(1, null), pod: 'new' }, only)).toBe('mymaster');
  });
  test('a returning master belongs to the shard that lists it as a replica', () => {
    const replica = {
      ip: hostOf(1),
      port: 6379,
      flags: ['slave'],
      masterHost: null,
      masterPort: null,
      masterLinkStatus: null,
    };
    const listed = { ...cache, replicas: [replica] };
    const back = worldOf(0, {
      views: [serverView(2, null), serverView(1, null)],
      sentinels: [0, 1, 2].map((index) => both(index, [sessions, listed])),
    });
    const shardOf = Object.fromEntries(
      sentinel.targets(back).map(({ pod, shard }) => [pod, shard]),
    );
    expect(shardOf).toEqual({ 'redis-0': 'cache', 'redis-1': 'cache', 'redis-2': 'sessions' });
  });
  test('each has its own Service', () => {
    const before = world({ endpoints: { master: [ipOf(2)] } });
    const expected = sentinel.expect(before);
    expect(expected.masterServices).toEqual(new Map([['master', 'sessions']]));
    const codes = (now: WorldState) =>
      sentinel
        .violations(now, expected)
        .map(({ code, violation: one }) => (code === 'master-service' ? violationText(one) : ''));
    expect(codes(before).join('')).toBe('');
    expect(codes(world({ endpoints: { master: [ipOf(0)] } })).join('')).toContain('redis-2');
  });
});

describe('a Service named after the master', () => {
  const spread = { endpoints: { 'redis-master': [ipOf(0), ipOf(1)], other: [ipOf(0), ipOf(1)] } };
  const world = {
    ...worldOf(0, spread),
    roleServices: new Set(['redis-master', 'other']),
  };
  test('must select the master, but does not block a fault', () => {
    const expected = sentinel.expect(world);
    expect(expected.masterServices).toEqual(new Map([['redis-master', 'mymaster']]));
    const found = sentinel.violations(world, expected);
    expect(found.map(({ code }) => code)).toEqual(['master-service']);
    expect(found.filter(isOfServers)).toEqual([]);
  });
});

describe('a replica of itself', () => {
  test('is reported', () => {
    const view = serverView(2, 2);
    const found = sentinel.violations(worldOf(0, { views: [view] }), expectation);
    const told = found.filter(({ check }) => check === 'replication-restored');
    expect(told.map(({ violation: one }) => violationText(one))).toContain(
      `redis-2 follows itself, at ${hostOf(2)}:6379`,
    );
  });
  test.each([
    [[2], true],
    [[0, 1, 2], false],
  ])('behind a Service of the pods %j, whether a dial shows that is %s', (pods, isShown) => {
    const { server, ...view } = serverView(2, 0);
    const replication = { ...server?.replication, masterHost: 'front' };
    const views = [{ ...view, server: { ...server, replication } }];
    const world = {
      ...worldOf(0, { views, endpoints: { master: [ipOf(0)], front: pods.map(ipOf) } }),
      announced: new Map([['uid-2', [{ announced: 'front:6379', answeredId: 'run-2' }]]]),
    };
    const kinds = sentinel.violations(world, expectation).map(({ violation }) => violation.kind);
    expect(kinds.includes('follows-itself')).toBe(isShown);
  });
});

describe('a single server', () => {
  const alone = (change: Partial<WorldState> = {}): WorldState => ({
    ...emptyWorld,
    pods: new Map([['uid-0', { pod: podOf(0), part: 'redis' }]]),
    views: new Map([['uid-0', serverView(0, null)]]),
    ...change,
  });
  test('is recognised and has no failover', () => {
    expect([standalone, sentinel].map((topology) => topology.recognise(alone()))).toEqual([
      true,
      false,
    ]);
    expect(standalone.timing(standalone.defaults).promotion).toBeNull();
    expect(standalone.unmetPreconditions(alone())).toEqual([]);
    expect(standalone.violations(alone(), standalone.expect(alone()))).toEqual([]);
    expect(standalone.seeds(alone())).toEqual([{ name: 'redis-0', address: `${ipOf(0)}:6379` }]);
  });
  test('may have replicas, which must find it again', () => {
    const { sentinels: _, ...others } = worldOf();
    const world: WorldState = { ...others, sentinels: new Map() };
    expect([standalone, sentinel].map((topology) => topology.recognise(world))).toEqual([
      true,
      false,
    ]);
    const before = standalone.expect(world);
    const applying = (topology: typeof standalone, expectation: typeof before) =>
      topology.checks.filter(({ applies }) => applies?.(expectation) ?? true).map(({ id }) => id);
    expect(applying(standalone, before)).toContain('replication-restored');
    expect(applying(standalone, standalone.expect(alone()))).not.toContain('replication-restored');
    expect(standalone.violations(world, before)).toEqual([]);
    const view = serverView(2, 0);
    if (!view.server) throw new Error('a server view has a server');
    const replication = { ...view.server.replication, masterLink: 'down' as const };
    const lost = { ...view, server: { ...view.server, replication } };
    const after = { ...world, views: new Map([...world.views, ['uid-2', lost]]) };
    expect(standalone.violations(after, before).map(({ check }) => check)).toContain(
      'replication-restored',
    );
  });
  test('is not recognised when there are two masters', () => {
    const { sentinels: _, ...others } = worldOf(0, { views: [serverView(1, null)] });
    expect(standalone.recognise({ ...others, sentinels: new Map() })).toBe(false);
  });
  test('fails when it is gone or has become a replica', () => {
    const before = standalone.expect(alone());
    const codes = (world: WorldState) =>
      standalone.violations(world, before).map(({ code }) => code);
    expect(codes(alone({ pods: new Map() }))).toContain('pod-down');
    expect(codes(alone({ views: new Map([['uid-0', serverView(0, 1)]]) }))).toContain(
      'master-count',
    );
  });
});

describe('a Sentinel’s view', () => {
  const target: FaultTarget = {
    pod: 'redis-0',
    uid: 'uid-0',
    shard: 'mymaster',
    nodeId: null,
    runId: 'run-0',
    ip: ipOf(0),
    role: 'master',
    slots: null,
  };
  test.each([
    [['master'], null],
    [['master', 's_down'], 'suspected'],
    [['master', 'o_down', 's_down'], 'failed'],
    [['force_failover', 'master', 's_down'], null],
    [['force_failover', 'master', 'o_down', 's_down'], 'failed'],
  ])('of the victim: %s is %s', (flags, moment) => {
    const before = worldOf();
    expect(sentinel.failureState(sentinelView(1, 0, { flags }), target, before)).toBe(moment);
    expect(sentinel.failureState(sentinelView(1, 2, { flags }), target, before)).toBeNull();
  });
  test('of a victim that announces the address of a Service of its own', () => {
    const dial = (index: number): [string, Extract<RunEvent, { kind: 'announced' }>[]] => [
      `uid-${index}`,
      [
        {
          atUs: 1,
          kind: 'announced',
          pod: `redis-${index}`,
          uid: `uid-${index}`,
          announced: `10.96.0.${index}:6379`,
          answeredId: `run-${index}`,
          error: null,
        },
      ],
    ];
    const before: WorldState = { ...worldOf(), announced: new Map([dial(0), dial(2)]) };
    const says = (index: number) =>
      sentinelView(1, 0, { ip: `10.96.0.${index}`, flags: ['master', 's_down'] });
    expect(sentinel.failureState(says(0), target, before)).toBe('suspected');
    expect(sentinel.failureState(says(2), target, before)).toBeNull();
    expect(sentinel.failureState(says(7), target, before)).toBeNull();
  });
  test('gives down-after-milliseconds', () => {
    const told = sentinel.readSettings([], worldOf());
    expect(told).toEqual({ silenceMs: 5000, failoverTimeoutMs: 30_000, known: true });
    expect(sentinel.readSettings([], emptyWorld)).toBeNull();
    expect(sentinel.timing(told ?? sentinel.defaults).promotion).toEqual({
      lowMs: 4000,
      highMs: 7000,
    });
  });
  test('keeps its earlier settings when SENTINEL MONITOR resets them', () => {
    const said = (atUs: number, downAfterMs: number): RunEvent => ({
      atUs,
      kind: 'view',
      view: sentinelView(1, 0, { downAfterMs }),
    });
    const fault = { atUs: 3, kind: 'fault' } as RunEvent;
    const told = (...events: readonly RunEvent[]) =>
      sentinel.readSettings(events, emptyWorld)?.silenceMs;
    expect(told(said(1, 30_000), said(2, 3000))).toBe(3000);
    expect(told(said(1, 3000), fault, said(4, 30_000))).toBe(3000);
    expect(told(fault, said(4, 3000))).toBe(3000);
  });
  test('is kept beside what the servers say, until its pod is gone', () => {
    const view = sentinelView(1, 0);
    const seen = advance(emptyWorld, { atUs: 1, kind: 'view', view });
    expect([seen.views.size, seen.sentinels.size]).toEqual([0, 1]);
    const gone = advance(seen, { atUs: 2, kind: 'pod-gone', name: 'redis-1', uid: 'uid-1' });
    expect(gone.sentinels.size).toBe(0);
  });
});

test('detects a restarted target by its run_id', () => {
  const target = sentinel.targets(worldOf()).find(({ role }) => role === 'master');
  if (!target) throw new Error('no master');
  expect(sentinel.contradiction(serverView(0, null), target)).toBeNull();
  expect(sentinel.contradiction(serverView(0, 1), target)).toContain('is a slave');
  expect(sentinel.contradiction(serverView(0, null), { ...target, runId: 'other' })).toContain(
    'another process',
  );
});
