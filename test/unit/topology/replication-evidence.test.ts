import { describe, expect, test } from 'vitest';
import type { CheckId } from '../../../src/model/verdict/finding.ts';
import type { NodeView } from '../../../src/model/view.ts';
import { parseInfo, replicationInfo } from '../../../src/redis/info.ts';
import {
  sentinelTopology as sentinel,
  standaloneTopology as standalone,
} from '../../../src/topology/replication/replication.ts';
import { replicationSnapshot } from '../../../src/topology/replication/snapshot.ts';
import type { WorldState } from '../../../src/topology/state.ts';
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
 * Goal: the right violation is reported, with its evidence. Method: a healthy state, changed one
 * thing at a time.
 */
const expected = sentinel.expect(worldOf());
const wrongIn = (world: WorldState, of = expected) =>
  sentinel.violations(world, of).map(({ violation }) => violation);
const kindsIn = (world: WorldState) => wrongIn(world).map(({ kind }) => kind);
const evidence = (id: CheckId, after: WorldState, expectation = expected) =>
  sentinel.checks.find((check) => check.id === id)?.evidence({ after, expectation });

describe('a Sentinel that is gone with its pod', () => {
  const without = (index: number, change: readonly NodeView[] = []) => {
    const world = worldOf(0, { sentinels: change });
    const sentinels = new Map(world.sentinels);
    sentinels.delete(`uid-${index}/sentinel`);
    return { ...world, sentinels };
  };
  test('is reported by name', () => {
    expect(wrongIn(without(1))).toContainEqual({
      kind: 'sentinel-unseen',
      sentinel: 'redis-1/sentinel',
      there: 2,
      before: 3,
    });
  });
  test('differs from an unresponsive one', () => {
    const silent = unreachable(sentinelView(2, 0));
    expect(kindsIn(worldOf(0, { sentinels: [silent] }))).toEqual(['unreachable']);
    expect(wrongIn(without(1, [silent]))).toContainEqual({
      kind: 'sentinel-unseen',
      sentinel: 'redis-1/sentinel',
      there: 2,
      before: 3,
    });
  });
});

describe('a second master', () => {
  const second = serverView(1, null);
  test('is reported for a replica that follows it against the Sentinels', () => {
    const follows = (master: number) =>
      worldOf(0, { views: [second, serverView(2, master)], sentinels: [sentinelView(2, 1)] });
    expect(wrongIn(follows(1))).toContainEqual({
      kind: 'follows-unnamed',
      pod: 'redis-2',
      master: 'redis-1',
    });
    expect(kindsIn(follows(0))).not.toContain('follows-unnamed');
  });
  test('does not make the first master’s Service a violation', () => {
    expect(kindsIn(worldOf(0, { views: [second] }))).not.toContain('service-astray');
  });
});

test('distinguishes no master from too few masters', () => {
  const replicas = worldOf(0, { views: [serverView(0, 1)] });
  expect(wrongIn(replicas)).toContainEqual({ kind: 'no-master' });
  const [shard] = expected.shards;
  if (!shard) throw new Error('there is a shard');
  const two = { ...expected, shards: [shard, { ...shard, name: 'other' }] };
  expect(wrongIn(worldOf(), two)).toContainEqual({
    kind: 'too-few-masters',
    pods: ['redis-0'],
    wanted: 2,
  });
  expect(wrongIn(worldOf(), two)).toContainEqual({ kind: 'no-sentinel-knows', name: 'other' });
});

describe('the evidence', () => {
  test('of the roles names the master of each replica', () => {
    expect(evidence('topology-converged', worldOf())).toEqual([
      'redis-0 says master',
      `redis-1 says slave of ${hostOf(0)}:6379`,
      `redis-2 says slave of ${hostOf(0)}:6379`,
    ]);
  });
  test('of a Service names the master that it is for', () => {
    const astray = worldOf(1, { endpoints: { master: [ipOf(0)] } });
    expect(evidence('endpoint-follows-master', astray)).toEqual([
      `Service master leads to ${ipOf(0)}, redis-1 is the master`,
    ]);
    const two = worldOf(0, { views: [serverView(1, null)] });
    expect(evidence('endpoint-follows-master', two)?.[0]).toMatch(/redis-0 is the master$/);
  });
});

test('a check applies to what was there before the fault', () => {
  const applies = (topology: typeof sentinel, id: CheckId, of: typeof expected) =>
    topology.checks.find((check) => check.id === id)?.applies?.(of);
  const services = (...names: readonly string[]) => ({
    ...expected,
    masterServices: new Map(names.map((name) => [name, 'mymaster'])),
  });
  expect(applies(sentinel, 'endpoint-follows-master', services())).toBe(false);
  expect(applies(sentinel, 'endpoint-follows-master', services('master'))).toBe(true);
  const { masterServices: _, ...none } = expected;
  expect(applies(sentinel, 'endpoint-follows-master', none)).toBe(false);
  const replicas = (...counts: readonly number[]) => ({
    ...expected,
    shards: expected.shards.flatMap((shard) =>
      counts.map((count) => ({ ...shard, replicas: count })),
    ),
  });
  expect(applies(standalone, 'replication-restored', replicas(1))).toBe(true);
  expect(applies(standalone, 'replication-restored', replicas(0))).toBe(false);
  expect(applies(standalone, 'replication-restored', replicas())).toBe(false);
});

describe('a replica whose master address matches no pod', () => {
  const replicating = (view: NodeView, change: object): NodeView => {
    if (!view.server) throw new Error('a server view has a server');
    const replication = { ...view.server.replication, ...change };
    return { ...view, server: { ...view.server, replication } };
  };
  const astray = { masterHost: '10.9.9.9' };
  test('is reported as such when its link is down', () => {
    const lost = replicating(serverView(2, 0), { ...astray, masterLink: 'down' });
    expect(wrongIn(worldOf(0, { views: [lost] }))).toContainEqual({
      kind: 'link-down',
      pod: 'redis-2',
      link: 'down',
      master: '10.9.9.9:6379',
      astray: true,
    });
    const via = (masterHost: string) =>
      wrongIn(
        worldOf(0, { views: [replicating(serverView(2, 0), { masterHost, masterLink: 'down' })] }),
      );
    const told = { kind: 'link-down', pod: 'redis-2', link: 'down' };
    // a Service, which may well lead to the master
    expect(via('redis-primary')).toContainEqual({ ...told, master: 'redis-primary:6379' });
    const gone = { ...told, master: 'redis-9.redis:6379', astray: true };
    expect(via('redis-9.redis')).toContainEqual(gone);
  });
  test('may copy from another replica that lists it, unless Sentinels keep them all at the master', () => {
    const listing = (...indexes: readonly number[]) => ({
      connectedReplicas: indexes.map((i) => ({ ip: ipOf(i), port: 6379, state: 'online' })),
    });
    const views = [
      replicating(serverView(0, null), listing(1)),
      replicating(serverView(1, 0), listing(2)),
      replicating(serverView(2, 0), astray),
    ];
    const one = new Map([['uid-0/sentinel', sentinelView(0, 0)]]);
    const watched = { ...worldOf(0, { views }), sentinels: one };
    expect(kindsIn(watched)).toContain('follows-stranger');
    const plain = { ...worldOf(0, { views }), sentinels: new Map() };
    expect(standalone.violations(plain, standalone.expect(plain))).toEqual([]);
  });
});

describe('the master that a replica follows', () => {
  test('may be either of two without Sentinels', () => {
    const two = { ...worldOf(0, { views: [serverView(1, null), serverView(2, 1)] }) };
    const found = standalone.violations({ ...two, sentinels: new Map() }, expected);
    expect(found.map(({ violation: { kind } }) => kind)).not.toContain('follows-unnamed');
  });
  test('is accepted when it is the only one and the Sentinels lag', () => {
    const late = worldOf(1, { sentinels: [0, 1, 2].map((i) => sentinelView(i, 0)) });
    expect(kindsIn(late)).toContain('named-replica');
    expect(kindsIn(late)).not.toContain('follows-unnamed');
  });
});

describe('topology detection', () => {
  const plain = (...views: readonly NodeView[]): WorldState => ({
    ...worldOf(0, { views }),
    sentinels: new Map(),
  });
  const alone: WorldState = {
    ...plain(),
    views: new Map([['uid-0', serverView(0, null)]]),
  };
  const clustered = (view: NodeView): NodeView => ({
    ...view,
    server: { ...(view.server ?? expect.fail()), clusterEnabled: true },
  });
  test('one Sentinel is enough for a Sentinel set-up', () => {
    const one = { ...worldOf(), sentinels: new Map([['uid-0/sentinel', sentinelView(0, 0)]]) };
    expect(sentinel.recognise(one)).toBe(true);
    expect(sentinel.formed(one).done).toBe(true);
    expect(standalone.recognise(one)).toBe(false);
  });
  test('one server in cluster mode rules out standalone', () => {
    expect(standalone.recognise(plain())).toBe(true);
    expect(standalone.recognise(plain(clustered(serverView(2, 0))))).toBe(false);
    expect(standalone.recognise({ ...plain(), views: new Map() })).toBe(false);
  });
  test('a single server is formed when one says master', () => {
    expect(standalone.formed(alone)).toEqual({ done: true, seen: 'masters: redis-0' });
    const none = { ...alone, views: new Map() };
    expect(standalone.formed(none)).toEqual({ done: false, seen: 'masters: none' });
    expect(standalone.unmetPreconditions(none)).toEqual([{ kind: 'no-master' }]);
    expect(standalone.formed(plain(serverView(1, null))).done).toBe(false);
  });
  test('a Sentinel set-up is formed when Sentinels watch its master', () => {
    expect(sentinel.formed(worldOf())).toEqual({
      done: true,
      seen: '3 Sentinels, masters: redis-0',
    });
    expect(sentinel.formed(plain())).toEqual({
      done: false,
      seen: '0 Sentinels, masters: redis-0',
    });
    const away = worldOf(0, { sentinels: [sentinelView(2, 1)] });
    expect(sentinel.formed(away)).toMatchObject({
      done: false,
      seen: expect.stringMatching(/^3 Sentinels, masters: redis-0; the Sentinels do not agree/),
    });
    const unled = { ...worldOf(), views: new Map() };
    expect(sentinel.formed(unled)).toMatchObject({
      done: false,
      seen: expect.stringContaining('masters: none'),
    });
  });
  test('has replicas from the first one on', () => {
    const views = new Map([
      ['uid-0', serverView(0, null)],
      ['uid-1', serverView(1, 0)],
    ] as const);
    expect([alone, { ...alone, views }, plain()].map(standalone.hasReplicas)).toEqual([
      ...[false, true, true],
    ]);
  });
  test('defaults to the documented number of failovers', () => {
    expect([standalone.failovers, sentinel.failovers]).toEqual([1, 3]);
  });
});

test('a master serves its own name only, and a replica none', () => {
  expect(sentinel.served(worldOf(), 'mymaster')).toBe(true);
  expect(sentinel.served(worldOf(), 'other')).toBe(false);
  const [master] = sentinelView(0, 0).sentinel?.masters ?? [];
  if (!master) throw new Error('a Sentinel knows a master');
  const view = sentinelView(0, 0);
  const other = { ...master, name: 'other', ip: hostOf(1) };
  const both = {
    ...view,
    sentinel: { ...(view.sentinel ?? expect.fail()), masters: [master, other] },
  };
  const two = worldOf(0, { views: [serverView(1, null)], sentinels: [both] });
  expect(sentinel.served(two, 'other')).toBe(true);
  expect([serverView(0, null), serverView(1, 0)].map(sentinel.serves)).toEqual([true, false]);
});

test('the epoch of an election is the greatest of the masters that a Sentinel knows', () => {
  const view = sentinelView(0, 0, { configEpoch: 7 });
  const [master] = view.sentinel?.masters ?? [];
  if (!view.sentinel || !master) throw new Error('a Sentinel knows a master');
  const masters = [{ ...master, configEpoch: 3 }, master];
  expect(sentinel.electionEpoch({ ...view, sentinel: { ...view.sentinel, masters } })).toBe(7);
  expect(sentinel.electionEpoch(serverView(0, null))).toBeNull();
});

test('identifies the server at an announced address by its run_id', () => {
  const reply = '# Server\r\nredis_version:8.0.0\r\nrun_id:0a1b\r\n';
  expect(sentinel.announced.identity(reply)).toBe('0a1b');
  expect(sentinel.announced.identity('')).toBeNull();
});

test('reports a Sentinel in TILT mode', () => {
  const view = sentinelView(1, 0);
  const tilted = {
    ...view,
    sentinel: { ...(view.sentinel ?? expect.fail()), tilt: true as const },
  };
  expect(wrongIn(worldOf(0, { sentinels: [tilted] }))).toEqual([
    { kind: 'tilt', sentinel: 'redis-1/sentinel' },
  ]);
});

test('a Sentinel that came later counts for the others also while it is silent', () => {
  const two = { ...expected, sentinels: ['redis-0/sentinel', 'redis-1/sentinel'] };
  const silent = unreachable(sentinelView(2, 0));
  const found = wrongIn(worldOf(0, { sentinels: [silent] }), two).map(({ kind }) => kind);
  expect(found).toEqual(['unreachable']);
});

test('storage is lost without persistence, and unknown with it', () => {
  const [target] = sentinel.targets(worldOf());
  if (!target) throw new Error('there is a target');
  const looked = { after: worldOf(), expectation: expected } as Parameters<
    typeof sentinel.storage
  >[0];
  const snapshot = (persists: boolean) =>
    ({ persists }) as NonNullable<Parameters<typeof sentinel.storage>[2]>;
  const told = [snapshot(false), snapshot(true), null].map((before) =>
    sentinel.storage(looked, target, before),
  );
  expect(told).toEqual(['no', 'unknown', 'unknown']);
});

test('a server that does not answer does not contradict the target', () => {
  const [target] = sentinel.targets(worldOf());
  if (!target) throw new Error('there is a target');
  const silent = unreachable(serverView(0, null));
  expect(sentinel.contradiction(silent, target)).toBeNull();
});

test('reports a Sentinel that lists too few replicas, with both counts', () => {
  const [first] = sentinelView(1, 0).sentinel?.masters[0]?.replicas ?? [];
  const world = worldOf(0, { sentinels: [sentinelView(1, 0, { replicas: first ? [first] : [] })] });
  expect(wrongIn(world)).toEqual([
    {
      kind: 'replica-count',
      sentinel: 'redis-1/sentinel',
      name: 'mymaster',
      knows: 1,
      there: 2,
      astray: [],
    },
  ]);
});

test.each([
  [0, []],
  [1, ['replica-count']],
])('a replica with replica_announced:%i that a Sentinel does not list: %j', (announced, kinds) => {
  const replication = replicationInfo(
    parseInfo(
      `# Replication\nrole:slave\nmaster_host:${hostOf(0)}\nmaster_port:6379\nmaster_link_status:up\nreplica_announced:${announced}`,
    ),
  );
  const { server, ...view } = serverView(2, 0);
  const views = [{ ...view, server: server && { ...server, replication } }];
  const replicas = sentinelView(1, 0).sentinel?.masters[0]?.replicas.slice(0, 1) ?? [];
  const sentinels = [sentinelView(1, 0, { replicas })];
  expect(kindsIn(worldOf(0, { views, sentinels }))).toEqual(kinds);
});

test('ignores a Sentinel’s last view when no poll confirms it', () => {
  const kept: NodeView = { ...sentinelView(1, 2), status: 'unproven' };
  expect(kindsIn(worldOf(0, { sentinels: [kept] }))).toEqual(['not-looked-at']);
});

test.each([
  ['redis', 'redis', 1],
  ['store', 'redis', 0],
  ['watch', 'sentinel', 1],
])("a Sentinel's container name in workload %s of part %s lacks %i views", (name, part, count) => {
  const pod = podOf(3, {
    owner: { kind: 'StatefulSet', name },
    containers: [{ name: 'sentinel' }],
  });
  const world = worldOf();
  const pods = new Map([...world.pods, [pod.uid, { pod, part }]]);
  expect(replicationSnapshot({ ...world, pods }, null).unpolled).toHaveLength(count);
});
