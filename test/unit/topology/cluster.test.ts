import { describe, expect, test } from 'vitest';
import type { ServerView } from '../../../src/model/view.ts';
import { clusterTopology as cluster } from '../../../src/topology/cluster/cluster.ts';
import {
  contains,
  formatRanges,
  overlap,
  parseRanges,
  shardName,
  uncovered,
} from '../../../src/topology/cluster/slot-ranges.ts';
import { advance, emptyWorld, type WorldState } from '../../../src/topology/state.ts';
import { idOf, ipOf } from '../checker/script-plan.ts';
import { changed, well, wrong } from './cluster-world.ts';

/** Goal: what a cluster says, up to each limit. Method: six pods that are well, one server changed. */

describe('slots', () => {
  test('finds a gap of one slot, also at either end', () => {
    expect(uncovered(parseRanges(['0-6', '8-16383']))).toEqual([{ from: 7, to: 7 }]);
    expect(uncovered(parseRanges(['1-16382']))).toEqual([
      { from: 0, to: 0 },
      { from: 16_383, to: 16_383 },
    ]);
    expect(uncovered(parseRanges(['0-6', '7-16383']))).toEqual([]);
    expect(uncovered(parseRanges(['0-9', '3-5', '10-16383']))).toEqual([]);
  });
  test('finds an overlap of one slot', () => {
    expect(overlap(parseRanges(['0-7']), parseRanges(['7-9']))).toEqual([{ from: 7, to: 7 }]);
    expect(overlap(parseRanges(['0-6']), parseRanges(['7-9']))).toEqual([]);
    expect(contains(parseRanges(['3-7']), 3)).toBe(true);
    expect(contains(parseRanges(['3-7']), 7)).toBe(true);
    expect(contains(parseRanges(['3-7']), 8)).toBe(false);
    expect(contains(parseRanges(['1', '3-7']), 3)).toBe(true);
    expect([[], ['7', '1-2']].map((words) => formatRanges(parseRanges(words)))).toEqual([
      ...['no slots', '1-2, 7'],
    ]);
    expect(shardName(parseRanges(['7', '0-5']))).toBe('0-5 7');
  });
});

describe('a replica', () => {
  const replication = (change: Partial<ServerView['replication']>) =>
    changed(3, (server) => ({ replication: { ...server.replication, ...change } }));
  const node = { id: idOf(0), pod: 'redis-0' };
  const fewer = { kind: 'too-few-replicas', now: 2, before: 3 };
  const slots = { kind: 'unreplicated', node, slots: '0-5460', before: 1 };

  test('that connects to a stale master address is reported', () => {
    expect(wrong(replication({ masterHost: '10.9.9.9' }))).toEqual([
      {
        kind: 'dials-elsewhere',
        pod: 'redis-3',
        dialled: '10.9.9.9:6379',
        node,
        right: [`${ipOf(0)}:6379`],
      },
      slots,
      fewer,
    ]);
  });
  test('whose link is down is reported', () => {
    const link = { kind: 'link-down', pod: 'redis-3', master: node, link: 'down' };
    expect(wrong(replication({ masterLink: 'down' }))).toEqual([link, slots, fewer]);
  });
  test('of a node without a live pod is reported', () => {
    const id = '9'.repeat(40);
    const world = changed(3, ({ nodes }) => ({
      nodes: nodes.map((line) =>
        line.flags.includes('myself') ? { ...line, masterId: id } : line,
      ),
    }));
    expect(wrong(world)).toContainEqual({
      kind: 'follows-nobody',
      pod: 'redis-3',
      node: { id, pod: null },
    });
  });
});

describe('a handshake entry', () => {
  const met = (ip: string) =>
    changed(1, ({ nodes }) => {
      const [first] = nodes;
      if (!first) throw new Error('redis-1 lists somebody');
      const id = '9'.repeat(40);
      return { nodes: [...nodes, { ...first, id, ip, flags: ['handshake'], slots: [] }] };
    });
  test('for a known node is ignored (repeated CLUSTER MEET)', () => {
    expect(wrong(met(ipOf(2)))).toEqual([]);
    expect(cluster.formed(met(ipOf(2))).done).toBe(true);
  });
  test('at an unknown address is reported', () => {
    expect(wrong(met('10.9.9.9')).map(({ kind }) => kind)).toEqual(['node-count', 'peer-flags']);
    expect(cluster.formed(met('10.9.9.9')).done).toBe(false);
  });
});

describe('a new node that replaces a lost one', () => {
  const id = '9'.repeat(40);
  /** Redis-5 is a node that it was not, made by `kind`; the old one is known to nobody, or still to redis-0. */
  const replaced = (kind: string, knownTo: number | null): WorldState => {
    const renamed = (nodes: ServerView['nodes'], index: number) =>
      nodes.map((line) => (line.id === idOf(5) && index !== knownTo ? { ...line, id } : line));
    const views = new Map(
      [...well.views].map(([uid, view], index) => [
        uid,
        view.server === null
          ? view
          : {
              ...view,
              server: {
                ...view.server,
                myId: index === 5 ? id : view.server.myId,
                nodes: renamed(view.server.nodes, index),
              },
            },
      ]),
    );
    const pods = new Map(
      [...well.pods].map(([uid, entry]) => [
        uid,
        { ...entry, pod: { ...entry.pod, owner: { kind, name: 'cache' } } },
      ]),
    );
    return { ...well, views, pods };
  };
  const other = { kind: 'other-node', pod: 'redis-5', id, was: idOf(5), as: null };

  test.each(['RedisCluster', 'StatefulSet'])('%s: passes once the old id is forgotten', (kind) => {
    expect(wrong(replaced(kind, null))).not.toContainEqual(other);
    expect(wrong(replaced(kind, 0))).toContainEqual(other);
  });
  test('counts as a lost identity until every node knows it', () => {
    const world = replaced('StatefulSet', null);
    const views = new Map(
      [...world.views].map(([uid, { server, ...view }]) => {
        const nodes = server?.nodes.filter((line) => uid === 'uid-5' || line.id !== id) ?? [];
        return [uid, { ...view, server: server && { ...server, nodes } }];
      }),
    );
    expect(wrong({ ...world, views })).toContainEqual(other);
  });
  test('does not count as a master before it has slots', () => {
    const view = (world: WorldState) => {
      const found = world.views.get('uid-0');
      if (!found) throw new Error('redis-0 has a view');
      return found;
    };
    expect(cluster.serves(view(well))).toBe(true);
    const empty = changed(0, ({ nodes }) => ({
      nodes: nodes.map((line) => ({ ...line, slots: [] })),
    }));
    expect(cluster.serves(view(empty))).toBe(false);
  });
});

describe('cluster formation', () => {
  test('is complete when every slot is served and all nodes know each other', () => {
    expect(cluster.formed(well).done).toBe(true);
    const alone = changed(5, ({ nodes }) => ({ nodes: nodes.slice(1) }));
    expect(cluster.formed(alone).done).toBe(false);
    const unasked = { ...well, views: new Map([...well.views].slice(1)) };
    expect(cluster.formed(unasked).seen).toContain('redis-0 knows 0');
  });
  test('requires a replica in sync for each master', () => {
    expect(cluster.unmetPreconditions(well)).toEqual([]);
    const world = changed(3, ({ replication }) => ({
      replication: { ...replication, masterLink: 'down' },
    }));
    expect(cluster.unmetPreconditions(world)).toEqual([
      { kind: 'lonely-slots', pod: 'redis-0', slots: '0-5460' },
    ]);
    expect(cluster.unmetPreconditions(emptyWorld)).toEqual([{ kind: 'no-slots-owned' }]);
  });
});

test('verifies only announced addresses that differ from the pod’s', () => {
  const own = (change: Partial<ServerView['nodes'][number]>) =>
    changed(1, ({ nodes }) => ({
      nodes: nodes.map((line) => (line.flags.includes('myself') ? { ...line, ...change } : line)),
    }));
  const dialled = (world: WorldState) => cluster.announced.addresses(world, 'uid-1');
  expect(dialled(well)).toEqual([]);
  expect(dialled(own({ ip: '10.9.9.9' }))).toEqual(['10.9.9.9:6379']);
  expect(dialled(own({ port: 7000 }))).toEqual([`${ipOf(1)}:7000`]);
  expect(dialled(own({ ip: '' }))).toEqual([]);
});

describe('the owner of a key', () => {
  const key = cluster.keyFor('k:', '0-5460');
  /** Redis-1 says that the slots of redis-0 are its own, too. */
  const claimed = (epoch: number) =>
    changed(1, ({ nodes }) => ({
      nodes: nodes.map((line) =>
        line.flags.includes('myself') ? { ...line, epoch, slots: ['0-10922'] } : line,
      ),
    }));
  const epochOf = (index: number) =>
    well.views.get(`uid-${index}`)?.server?.nodes.find(({ id }) => id === idOf(index))?.epoch ?? 0;

  test('is the master of its slot', () => {
    expect(cluster.ownerOf(well, key)?.id).toBe(idOf(0));
    expect(cluster.ownerOf(emptyWorld, key)).toBeNull();
  });
  test('is the claimant with the higher epoch, in any order', () => {
    expect(cluster.ownerOf(claimed(epochOf(0) + 1), key)?.id).toBe(idOf(1));
    expect(cluster.ownerOf(claimed(epochOf(0) - 1), key)?.id).toBe(idOf(0));
  });
});

test('an announced address leads to a pod that cannot be asked, unless another node answered there', () => {
  const view = well.views.get('uid-0');
  if (!view) throw new Error('redis-0 has a view');
  const world = changed(3, ({ replication }) => ({
    replication: { ...replication, masterHost: '192.0.2.7' },
  }));
  const dialled = (answeredId: string | null): WorldState =>
    advance(
      {
        ...world,
        views: new Map(world.views).set('uid-0', { ...view, status: 'unreachable', server: null }),
      },
      {
        atUs: 11e6,
        kind: 'announced',
        pod: 'redis-0',
        uid: 'uid-0',
        announced: '192.0.2.7:6379',
        answeredId,
        error: null,
      },
    );
  const kinds = (answeredId: string | null) => wrong(dialled(answeredId)).map(({ kind }) => kind);
  expect(kinds(idOf(0))).not.toContain('dials-elsewhere');
  expect(kinds(idOf(1))).toContain('dials-elsewhere');
  expect(kinds(null)).toContain('dials-elsewhere');
  const asked = (answeredId: string) => {
    const views = new Map(dialled(answeredId).views).set('uid-0', view);
    return wrong({ ...dialled(answeredId), views }).map(({ kind }) => kind);
  };
  expect(asked(idOf(0))).not.toContain('dials-elsewhere');
  expect(asked('another')).toContain('dials-elsewhere');
});

test('the last answer at an announced address counts', () => {
  const dial = (answeredId: string | null) =>
    ({
      atUs: 11e6,
      kind: 'announced',
      pod: 'redis-0',
      uid: 'uid-0',
      announced: '192.0.2.7:6379',
      answeredId,
      error: null,
    }) as const;
  const other = { ...dial(idOf(0)), announced: '192.0.2.8:6379' };
  const { announced } = [dial(null), other, dial(idOf(0))].reduce(advance, well);
  expect(announced.get('uid-0')).toEqual([other, dial(idOf(0))]);
});
