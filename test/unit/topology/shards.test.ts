import { describe, expect, test } from 'vitest';
import type { NodeView, SentinelMaster } from '../../../src/model/view.ts';
import {
  sentinelTopology as sentinel,
  standaloneTopology as standalone,
} from '../../../src/topology/replication/replication.ts';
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
 * Goal: which server counts as the master of which name when servers and Sentinels do not say the same. Method: the
 * healthy world, in which somebody says something else.
 */
const watching = (index: number, ...masters: readonly Partial<SentinelMaster>[]): NodeView => {
  const view = sentinelView(index, 0);
  const [entry] = view.sentinel?.masters ?? [];
  if (!view.sentinel || !entry) throw new Error('a Sentinel knows a master');
  const all = masters.map((change) => ({ ...entry, ...change }));
  return { ...view, sentinel: { ...view.sentinel, masters: all } };
};
const withoutSentinels = (world: WorldState): WorldState => ({ ...world, sentinels: new Map() });
const mastersOf = (world: WorldState) => sentinel.shards(world).map(({ masterId }) => masterId);
const shardOf = (world: WorldState, pod: string) =>
  sentinel.targets(world).find((target) => target.pod === pod)?.shard;

describe('of two masters of one name', () => {
  test('the one that most Sentinels name counts', () => {
    expect(mastersOf(worldOf(0, { views: [serverView(1, null)] }))).toEqual(['redis-0']);
    expect(mastersOf(worldOf(1, { views: [serverView(0, null)] }))).toEqual(['redis-1']);
    const split = worldOf(0, {
      views: [serverView(1, null), serverView(2, 1)],
      sentinels: [sentinelView(0, 1)],
    });
    expect(mastersOf(split)).toEqual(['redis-0']);
    const kinds = sentinel
      .violations(split, sentinel.expect(worldOf()))
      .map(({ violation }) => violation);
    expect(kinds).toContainEqual({ kind: 'follows-unnamed', pod: 'redis-2', master: 'redis-1' });
  });
  test('one reported by a single Sentinel comes before an unreported one', () => {
    const world = worldOf(0, { views: [serverView(1, null), serverView(2, 1)] });
    const sentinels = new Map([['uid-0/sentinel', sentinelView(0, 0)]]);
    expect(mastersOf({ ...world, sentinels })).toEqual(['redis-0']);
  });
  test('without Sentinels the one with more replicas counts, and clients ask only there', () => {
    const world = withoutSentinels(worldOf(0, { views: [serverView(1, null), serverView(2, 1)] }));
    expect(standalone.ownerOf(world, 'any')?.id).toBe('redis-1');
    expect(standalone.seeds(world)).toEqual([{ name: 'redis-1', address: `${ipOf(1)}:6379` }]);
  });
});

describe('the name of a master', () => {
  test('is what most Sentinels call it', () => {
    const renamed = watching(2, { name: 'old' }, {});
    const world = worldOf(0, { sentinels: [renamed] });
    expect(shardOf(world, 'redis-0')).toBe('mymaster');
    // back from a restart, and not yet told that it is a replica
    const back = worldOf(0, { sentinels: [renamed], views: [serverView(1, null)] });
    expect(shardOf(back, 'redis-1')).toBe('mymaster');
  });
  test('is known when one Sentinel lists it as a replica', () => {
    const cache = { name: 'cache', ip: hostOf(0), replicas: [] };
    const [entry] = sentinelView(0, 0).sentinel?.masters ?? [];
    const listed = (entry?.replicas ?? []).filter(({ ip }) => ip === hostOf(1));
    const sessions = { name: 'sessions', ip: hostOf(2) };
    const world = worldOf(0, {
      views: [serverView(1, null), serverView(2, null)],
      sentinels: [
        watching(0, cache, { ...sessions, replicas: [] }),
        watching(1, cache, { ...sessions, replicas: listed }),
        watching(2, cache, { ...sessions, replicas: [] }),
      ],
    });
    expect(shardOf(world, 'redis-1')).toBe('sessions');
  });
  test('is the only one there is for a master that no Sentinel knows', () => {
    const sentinels = [0, 1, 2].map((index) => watching(index, { replicas: [] }));
    const world = worldOf(0, { views: [serverView(2, null)], sentinels });
    expect(shardOf(world, 'redis-2')).toBe('mymaster');
  });
  test('is used for seeds even while there is no master', () => {
    const sentinels = [0, 1, 2].map((index) => watching(index, { name: 'cache' }));
    const world = { ...worldOf(0, { sentinels }), views: new Map() };
    expect(sentinel.seeds(world)[0]?.sentinel).toBe('cache');
  });
});

describe('the baseline before a fault', () => {
  test('records each pod’s controller', () => {
    const bare = worldOf(0, { pods: [podOf(2, { owner: null })] });
    expect(sentinel.expect(bare).owners).toEqual(
      new Map([
        ['redis-0', 'StatefulSet/redis'],
        ['redis-1', 'StatefulSet/redis'],
      ]),
    );
  });
  test('records the Sentinels, if any', () => {
    const one = new Map([['uid-1/sentinel', sentinelView(1, 0)]]);
    const known = (sentinels: WorldState['sentinels']) =>
      sentinel.expect({ ...worldOf(), sentinels }).sentinels;
    expect([known(one), known(new Map())]).toEqual([['redis-1/sentinel'], undefined]);
  });
  test('omits a Service without endpoints', () => {
    const nowhere = { ...worldOf(0, { endpoints: { db: [] } }), roleServices: new Set(['db']) };
    expect(sentinel.expect(nowhere).masterServices).toEqual(new Map());
    const empty = sentinel.violations(worldOf(0, { endpoints: {} }), sentinel.expect(worldOf()));
    expect(empty.map(({ violation }) => violation.kind)).toEqual(['service-astray']);
  });
  test('records the first address of each server', () => {
    const two = worldOf(0, { pods: [podOf(0, { ips: [ipOf(0), 'fd00::1'] })] });
    expect(sentinel.targets(two)[0]?.ip).toBe(ipOf(0));
  });
  test('uses Sentinel’s defaults until one reports its settings', () => {
    expect(sentinel.defaults).toEqual({
      silenceMs: 30_000,
      failoverTimeoutMs: 180_000,
      known: false,
    });
    expect(standalone.defaults).toEqual({ silenceMs: 5000, known: true });
  });
});

describe('a chain of replicas', () => {
  const chain = (sentinels: readonly NodeView[]) => ({
    ...worldOf(0, { views: [serverView(2, 1)] }),
    sentinels: new Map(sentinels.map((view) => [view.uid, view])),
  });
  const kinds = (world: WorldState) =>
    sentinel.violations(world, sentinel.expect(worldOf())).map(({ violation }) => violation.kind);
  test('is a violation with any Sentinel, even an unresponsive one', () => {
    const silent = unreachable(sentinelView(0, 0));
    expect(kinds(chain([sentinelView(0, 0)]))).toContain('follows-no-master');
    expect(kinds(chain([silent]))).toContain('follows-no-master');
    expect(kinds(chain([]))).not.toContain('follows-no-master');
  });
});

describe('an address that matches no pod by IP or name', () => {
  const replicating = (masterHost: string): NodeView => {
    const view = serverView(2, 0);
    if (!view.server) throw new Error('a server view has a server');
    const replication = { ...view.server.replication, masterHost };
    return { ...view, server: { ...view.server, replication } };
  };
  test('is verified by connecting to it', () => {
    expect(sentinel.announced.addresses(worldOf(), 'uid-2')).toEqual([]);
    const astray = worldOf(0, { views: [replicating('10.96.0.1')] });
    expect(sentinel.announced.addresses(astray, 'uid-2')).toEqual(['10.96.0.1:6379']);
  });
  test('belongs to the server that answers there, if it is one of the pods', () => {
    const dial = { atUs: 1, kind: 'announced', pod: 'redis-0', uid: 'uid-0', error: null } as const;
    const found = (answeredId: string) => {
      const world = worldOf(0, { views: [replicating('10.96.0.1')] });
      const dials = [{ ...dial, announced: '10.96.0.1:6379', answeredId }];
      const told = { ...world, announced: new Map([['uid-0', dials]]) };
      return sentinel.shards(told)[0]?.members;
    };
    expect(found('run-0')).toEqual(['redis-0', 'redis-1', 'redis-2']);
    expect(found('run-7')).toEqual(['redis-0', 'redis-1']);
  });
});
