import { describe, expect, test } from 'vitest';
import type { SnapshotEvent } from '../../../src/model/event/fault.ts';
import type { RunEvent } from '../../../src/model/event.ts';
import type { FaultTarget } from '../../../src/model/fault.ts';
import type { CheckId } from '../../../src/model/verdict/finding.ts';
import { clusterTopology as cluster } from '../../../src/topology/cluster/cluster.ts';
import { formerOf } from '../../../src/topology/form.ts';
import { sentinelTopology } from '../../../src/topology/replication/replication.ts';
import { emptyWorld, type WorldState } from '../../../src/topology/state.ts';
import { idOf, ipOf, victim } from '../checker/script-plan.ts';
import { changed, expected, saying, silenced, viewOf, well, wrong } from './cluster-world.ts';

/**
 * Goal: CLUSTER NODES, CLUSTER SLOTS and INFO are read as Redis means them. Method: six healthy
 * pods, with one server's reply changed.
 */
const kinds = (world: WorldState) => wrong(world).map(({ kind }) => kind);
const evidence = (id: CheckId, after = well) =>
  cluster.checks.find((check) => check.id === id)?.evidence({ after, expectation: expected }) ?? [];
const replicaOf = (index: number) => ({ replication: viewOf(index).server.replication });

describe('evidence of passed checks', () => {
  test('lists the node ids', () => {
    expect(evidence('identity-kept')[0]).toBe(
      `redis-0 is node ${idOf(0)}, as before, and knows 6 nodes`,
    );
    const other = changed(0, () => ({ myId: '9'.repeat(40) }));
    expect(evidence('identity-kept', other)[0]).toContain(`, ${idOf(0)} before, `);
  });
  test('lists the slot owners', () => {
    expect(evidence('slots-covered')).toEqual([
      'redis-0 claims 0-5460: 5461 slots',
      'redis-1 claims 5461-10922: 5462 slots',
      'redis-2 claims 10923-16383: 5461 slots',
      'cluster_state is ok on 6 of 6 pods',
    ]);
    const one = saying(
      0,
      { slots: ['7'] },
      changed(1, () => ({ clusterState: 'fail' })),
    );
    expect(evidence('slots-covered', one)[0]).toBe('redis-0 claims 7: 1 slot');
    expect(evidence('slots-covered', one).at(-1)).toBe('cluster_state is ok on 5 of 6 pods');
  });
  test('lists the replication links', () => {
    const [first, ...more] = evidence('replication-restored');
    expect(first).toBe(
      `redis-3 connects to ${ipOf(0)}:6379 for redis-0 (${idOf(0).slice(0, 8)}), link up`,
    );
    expect(more).toHaveLength(2);
  });
});

describe('a node that replaces a lost one', () => {
  const newId = (index: number) => `${'9'.repeat(39)}${index}`;
  const check = (of: CheckId) => cluster.checks.find((one) => one.id === of);
  const replaced = (...indexes: readonly number[]): WorldState => ({
    ...well,
    pods: new Map(
      [...well.pods].map(([uid, { pod, part }]) => [
        uid,
        { part, pod: { ...pod, owner: { kind: 'RedisCluster', name: 'cache' } } },
      ]),
    ),
    views: new Map(
      [0, 1, 2, 3, 4, 5].map((index) => {
        const view = viewOf(index);
        const { server } = view;
        const nodes = server.nodes.map((line, of) =>
          indexes.includes(of) ? { ...line, id: newId(of) } : line,
        );
        const myId = indexes.includes(index) ? newId(index) : server.myId;
        return [view.uid, { ...view, server: { ...server, nodes, myId } }];
      }),
    ),
  });
  const note = (after: WorldState) =>
    check('identity-kept')?.note?.({ after, expectation: expected }) ?? null;
  test('gets a note once the old id is forgotten', () => {
    expect(note(well)).toBeNull();
    expect(note(replaced(5))).toBe(
      'redis-5 is a new node that RedisCluster cache created to replace redis-5; the old one is forgotten',
    );
    expect(note(replaced(4, 5))).toContain('created to replace redis-4 (and 1 more); ');
    expect(check('slots-covered')?.note).toBeUndefined();
  });
  test('gets no note when an upgrade added the pod', () => {
    const expectation = { ...expected, ids: new Map([...expected.ids, ['redis-5', '']]) };
    expect(check('identity-kept')?.note?.({ after: replaced(5), expectation })).toBeNull();
  });
  test('gets no note when the pod is new or a node still lists the old id', () => {
    const ids = new Map([...expected.ids].filter(([name]) => name !== 'redis-5'));
    const before = { ...expected, ids, owners: new Map() };
    expect(check('identity-kept')?.note?.({ after: replaced(5), expectation: before })).toBeNull();
    const { nodes } = viewOf(0).server;
    expect(note(changed(0, () => ({ nodes }), replaced(5)))).toBeNull();
  });
});

describe('topology detection', () => {
  const plain = changed(0, () => ({ clusterEnabled: false }));
  test('one server in cluster mode is enough', () => {
    expect([well, plain, emptyWorld].map(cluster.recognise)).toEqual([true, true, false]);
    const none = [0, 1, 2, 3, 4, 5].reduce(
      (world, index) => changed(index, () => ({ clusterEnabled: false }), world),
      well,
    );
    expect(cluster.recognise(none)).toBe(false);
  });
  test('has replicas when any node lists one', () => {
    const alone: WorldState = { ...well, views: new Map([['uid-0', viewOf(0)]]) };
    const nobody = changed(
      0,
      ({ nodes }) => ({ nodes: nodes.map((line) => ({ ...line, masterId: null })) }),
      alone,
    );
    const unmet = { ...alone, views: new Map([...alone.views, ['uid-1', silencedView()]]) };
    expect([well, alone, nobody, unmet].map(cluster.hasReplicas)).toEqual([
      ...[true, true, false, true],
    ]);
  });
  const silencedView = () => silenced(1).views.get('uid-1') ?? expect.fail();
  test('defaults to the documented number of failovers', () => {
    expect(cluster.failovers).toBe(1);
  });
  test('servers have met when one knows another, and only a cluster is joined by hand', () => {
    const former = formerOf(cluster);
    const knowing = (count: number) =>
      [0, 1, 2, 3, 4, 5].reduce(
        (world, index) =>
          changed(
            index,
            ({ nodes }) => ({ nodes: nodes.slice(0, index === 0 ? count : 1) }),
            world,
          ),
        well,
      );
    expect([1, 2].map((count) => former?.met(knowing(count)))).toEqual([false, true]);
    expect(former?.met(emptyWorld)).toBe(false);
    expect(former?.met(silenced(0, knowing(1)))).toBe(false);
    expect(formerOf(sentinelTopology)).toBeNull();
  });
});

describe('a master', () => {
  test('serves a shard when all of its slots have an owner', () => {
    expect(cluster.served(well, '0-5460')).toBe(true);
    expect(cluster.served(saying(0, { slots: ['0-5459'] }), '0-5460')).toBe(false);
  });
  test('claims the part of the victim’s shard that it owns now', () => {
    const claim = (world: WorldState, index: number, target: FaultTarget = victim) =>
      cluster.claim(viewOf(index, world), target);
    const took = saying(3, { flags: ['myself', 'master'], slots: ['0-99'] });
    const promoted = changed(3, () => replicaOf(0), took);
    expect(claim(promoted, 3)).toBe('0-99');
    expect(claim(took, 3)).toBeNull(); // INFO still says replica
    expect(
      claim(
        changed(3, () => replicaOf(0)),
        3,
      ),
    ).toBeNull(); // CLUSTER NODES still does
    expect(claim(well, 1)).toBeNull();
    expect(claim(promoted, 3, { ...victim, role: 'slave' })).toBeNull();
    const { server: _, ...rest } = viewOf(3);
    expect(cluster.claim({ ...rest, server: null }, victim)).toBeNull();
  });
  test('serves nothing without a myself entry', () => {
    const lineless = changed(0, () => ({ nodes: [] }));
    expect(cluster.serves(viewOf(0, lineless))).toBe(false);
    expect(cluster.targets(lineless).map(({ pod }) => pod)).not.toContain('redis-0');
    expect(cluster.owners(lineless).map(({ pod }) => pod.name)).toEqual(['redis-1', 'redis-2']);
  });
  test('is listed by its first slot, and only while it answers and calls itself master', () => {
    const names = (world: WorldState) => cluster.owners(world).map(({ pod }) => pod.name);
    const swapped = saying(0, { slots: ['16000'] }, saying(2, { slots: ['0'] }));
    expect(names(saying(1, { slots: ['1'] }, swapped))).toEqual(['redis-2', 'redis-1', 'redis-0']);
    expect(names(silenced(1))).toEqual(['redis-0', 'redis-2']);
    expect(names(changed(1, () => replicaOf(3)))).toEqual(['redis-0', 'redis-2']);
    const unasked = { ...well, views: new Map([...well.views].filter(([uid]) => uid !== 'uid-1')) };
    expect(names(unasked)).toEqual(['redis-0', 'redis-2']);
    expect(cluster.shards(swapped).map(({ masterId }) => masterId)).toEqual([2, 1, 0].map(idOf));
  });
});

describe('a possible target', () => {
  test('has the role that it reports, its first address and the shard of its master', () => {
    const [master, , , replica] = cluster.targets(well);
    expect(master).toEqual({ ...victim, shard: '0-5460' });
    expect(replica).toMatchObject({ pod: 'redis-3', role: 'slave', slots: [], shard: '0-5460' });
    expect(cluster.targets(silenced(0)).map(({ pod }) => pod)).not.toContain('redis-0');
  });
  test('is found again by its node id', () => {
    expect(cluster.isTarget(viewOf(0), victim)).toBe(true);
    expect(cluster.isTarget(viewOf(1), victim)).toBe(false);
    const nameless = { ...viewOf(0), server: { ...viewOf(0).server, myId: null } };
    expect(cluster.isTarget(nameless, { ...victim, nodeId: null })).toBe(false);
  });
  test('is contradicted by another role, other slots or another id', () => {
    const says = (world: WorldState) => cluster.contradiction(viewOf(0, world), victim);
    expect(says(well)).toBeNull();
    expect(says(changed(0, () => replicaOf(3)))).toBe(
      'redis-0 is a slave, but the fault targeted a master',
    );
    expect(says(saying(0, { slots: ['5461-5500'] }))).toBe(
      'redis-0 serves 5461-5500, but the fault targeted 0-5460',
    );
    expect(says(saying(0, { slots: ['5460'] }))).toBeNull();
    expect(says(saying(0, { slots: [] }))).toBeNull();
    expect(says(changed(0, () => ({ myId: idOf(9) ?? '9' })))).toContain('the fault targeted');
    const silent = silenced(0).views.get('uid-0') ?? expect.fail();
    expect(cluster.contradiction(silent, victim)).toBeNull();
    const replica = {
      ...victim,
      pod: 'redis-3',
      nodeId: idOf(3),
      role: 'slave',
      slots: [],
    } as const;
    expect(cluster.contradiction(viewOf(3), replica)).toBeNull();
  });
});

test('maps PFAIL to suspected and FAIL to failed, and ignores the victim’s own view', () => {
  const flagged = (index: number, ...flags: readonly string[]) => {
    const line = (id: string) => id === idOf(0);
    const world = changed(index, ({ nodes }) => ({
      nodes: nodes.map((one) => (line(one.id) ? { ...one, flags: ['master', ...flags] } : one)),
    }));
    return cluster.failureState(viewOf(index, world), victim, well);
  };
  expect([flagged(1), flagged(1, 'fail?'), flagged(1, 'fail')]).toEqual([
    ...[null, 'suspected', 'failed'],
  ]);
  expect(flagged(0, 'fail')).toBeNull();
  expect(cluster.failureState(viewOf(1), { ...victim, nodeId: 'other' }, well)).toBeNull();
});

describe('the node timeout', () => {
  const snapshot = (uid: string, nodeTimeoutMs: number | null): RunEvent =>
    ({ atUs: 1, kind: 'snapshot', uid, nodeTimeoutMs }) as SnapshotEvent & { atUs: number };
  const events = [
    { atUs: 0, kind: 'note', text: '' } as const,
    ...[snapshot('a', null), snapshot('a', 5000), snapshot('b', 7000), snapshot('a', 9000)],
  ];
  test('is the first reported value, or the last one of the given pods', () => {
    expect(cluster.readSettings(events, well)).toEqual({ silenceMs: 5000, known: true });
    expect(cluster.readSettings(events, well, ['a'])).toEqual({ silenceMs: 9000, known: true });
    expect(cluster.readSettings(events, well, ['b'])?.silenceMs).toBe(7000);
    expect(cluster.readSettings([snapshot('a', null)], well)).toBeNull();
  });
  test('defaults to 15 s', () => {
    expect(cluster.defaults).toEqual({ silenceMs: 15_000, known: false });
  });
});

test('identifies the server at an announced address by CLUSTER MYID', () => {
  expect(cluster.announced.identity('abc')).toBe('abc');
  expect(cluster.announced.identity(new Error('ERR'))).toBeNull();
});

describe('announced host names', () => {
  const naming = (index: number, ip: string) =>
    changed(index, ({ slots }) => ({
      slots: slots.map((range) => ({
        ...range,
        nodes: range.nodes.map((node) =>
          node.id === idOf(1) ? { ...node, ip } : { ...node, ip: 'other.redis' },
        ),
      })),
    }));
  test('are verified against the pod that announces them', () => {
    const addresses = (world: WorldState) => cluster.announced.addresses(world, 'uid-1');
    expect(addresses(naming(2, 'redis-1.redis'))).toEqual(['redis-1.redis:6379']);
    expect(addresses(naming(2, ipOf(1)))).toEqual([]);
    expect(addresses(silenced(1, naming(2, 'redis-1.redis')))).toEqual([]);
    expect(cluster.announced.addresses({ ...well, pods: new Map() }, 'uid-1')).toEqual([]);
    expect(cluster.announced.addresses(well, 'uid-9')).toEqual([]);
  });
  test('excuse a stale myself address only when every node has one', () => {
    const stale = (world: WorldState) => kinds(saying(2, { ip: '10.9.9.9' }, world));
    expect(stale(naming(2, 'redis-1.redis'))).not.toContain('own-address');
    const [range] = naming(2, 'redis-1.redis').views.get('uid-2')?.server?.slots ?? [];
    const only = changed(2, () => ({
      slots: range ? [{ ...range, nodes: range.nodes.slice(0, 1) }] : [],
    }));
    expect(stale(only)).not.toContain('own-address');
    expect(stale(naming(2, ipOf(1)))).toContain('own-address');
    expect(stale(changed(2, () => ({ slots: [] })))).toContain('own-address');
  });
});

describe('node ids', () => {
  test('are violated when missing or duplicated', () => {
    expect(wrong(changed(5, () => ({ myId: null })))).toContainEqual({
      kind: 'no-node-id',
      pod: 'redis-5',
    });
    const twice = wrong(changed(5, () => ({ myId: idOf(4) })));
    expect(twice).toContainEqual({
      kind: 'node-twice',
      pods: ['redis-5', 'redis-4'],
      id: idOf(4),
    });
    const nameless = [4, 5].reduce(
      (world, index) => changed(index, () => ({ myId: null }), world),
      well,
    );
    expect(kinds(nameless)).not.toContain('node-twice');
  });
  test('are counted', () => {
    const forgetful = changed(5, ({ nodes }) => ({ nodes: nodes.slice(1) }));
    expect(wrong(forgetful)).toContainEqual({
      kind: 'node-count',
      pod: 'redis-5',
      knows: 5,
      expected: 6,
    });
  });
});

describe('agreement between pods', () => {
  const lineOf = (of: number, change: object) =>
    changed(5, ({ nodes }) => ({
      nodes: nodes.map((line) => (line.id === idOf(of) ? { ...line, ...change } : line)),
    }));
  test('ignores the address and role of a node in handshake', () => {
    const met = lineOf(1, { ip: '10.9.9.9', flags: ['handshake'] });
    expect(kinds(met)).toEqual(['peer-flags']);
  });
  test('does not check the myself entry as a peer', () => {
    expect(kinds(saying(5, { ip: '10.9.9.9' }))).toEqual(['own-address']);
  });
  test('reports pods that disagree on a role', () => {
    const view = lineOf(1, { flags: ['slave'], masterId: idOf(0), slots: [] });
    const found = wrong(view).find(({ kind }) => kind === 'pods-disagree');
    expect(found).toMatchObject({ node: { id: idOf(1), pod: 'redis-1' }, sides: { length: 2 } });
  });
  test('reports a role that differs between INFO and CLUSTER NODES', () => {
    expect(kinds(changed(0, () => replicaOf(3)))).toContain('two-roles');
    expect(kinds(changed(0, () => ({ nodes: [] })))).toContain('no-own-line');
  });
  test('accepts an unknown node at the address of an unobserved pod', () => {
    const id = '9'.repeat(40);
    const away = (world: WorldState) => ({ ...silenced(1, world) });
    const renamed = changed(5, ({ nodes, slots }) => ({
      nodes: nodes.map((line) => (line.id === idOf(1) ? { ...line, id } : line)),
      slots: slots.map((range) => ({
        ...range,
        nodes: range.nodes.map((node) => (node.id === idOf(1) ? { ...node, id } : node)),
      })),
    }));
    expect(kinds(away(renamed))).not.toContain('peer-address');
    expect(kinds(away(renamed))).not.toContain('clients-astray');
    expect(kinds(renamed)).toContain('peer-address');
    expect(kinds(renamed)).toContain('clients-astray');
  });
  test('reports a wrong address in CLUSTER SLOTS', () => {
    const astray = changed(5, ({ slots }) => ({
      slots: slots.map((range) => ({
        ...range,
        nodes: range.nodes.map((node) =>
          node.id === idOf(1) ? { ...node, ip: '10.9.9.9' } : node,
        ),
      })),
    }));
    expect(wrong(astray)).toEqual([
      {
        kind: 'clients-astray',
        pod: 'redis-5',
        address: '10.9.9.9:6379',
        node: { id: idOf(1), pod: 'redis-1' },
        right: [`${ipOf(1)}:6379`],
      },
    ]);
  });
});

describe('slots', () => {
  const found = (world: WorldState) =>
    cluster.violations(world, expected).filter(({ check }) => check === 'slots-covered');
  test('claimed by two masters are a split brain, even a single slot', () => {
    const [first, ...more] = found(saying(1, { slots: ['5460-10922'] }));
    expect(first).toMatchObject({
      violation: { kind: 'slots-claimed-twice', pods: ['redis-0', 'redis-1'], slots: '5460' },
      contradiction: true,
    });
    expect(more.map(({ violation: { kind } }) => kind)).not.toContain('slots-claimed-twice');
  });
  test('without a master are reported unless a pod is unobserved', () => {
    const hole = saying(1, { slots: ['5462-10922'] });
    expect(found(hole).map(({ violation: one }) => one)).toEqual([
      { kind: 'slots-unclaimed', slots: '5461' },
    ]);
    expect(found(silenced(2, hole))).toEqual([]);
    const silent = [0, 1, 2, 3, 4, 5].reduce((world, index) => silenced(index, world), well);
    expect(found(silent)).toEqual([]);
    expect(found({ ...well, pods: new Map() })).toEqual([]);
    const alone = { ...well, pods: new Map([...well.pods].slice(0, 1)) };
    expect(found(alone).map(({ violation: one }) => one)).toEqual([
      { kind: 'slots-unclaimed', slots: '5461-16383' },
    ]);
  });
  test('are reported when CLUSTER SLOTS and CLUSTER NODES disagree', () => {
    const told = (order: readonly number[], from = 0) =>
      changed(5, ({ slots }) => ({
        slots: slots.map((range) =>
          range.from < from
            ? range
            : { ...range, nodes: order.map((of) => ({ id: idOf(of), ip: ipOf(of), port: 6379 })) },
        ),
      }));
    const first = (world: WorldState) => found(world)[0]?.violation ?? null;
    const elsewhere = { kind: 'slots-elsewhere', pod: 'redis-5' };
    const node = (of: number) => ({ id: idOf(of), pod: `redis-${of}` });
    expect(first(told([2, 5], 10_923))).toBeNull();
    expect(first(told([1], 10_923))).toEqual({ ...elsewhere, slots: '10923-16383', node: node(1) });
    expect(first(told([2, 5, 4], 10_923))).toMatchObject(elsewhere);
    expect(first(told([], 10_923))).toMatchObject({ ...elsewhere, node: null });
    expect(first(told([2, 5]))).toMatchObject({ ...elsewhere, slots: '0-5460' });
  });
  test('without a known owner, or a failed cluster_state, are reported for that pod', () => {
    const fails = changed(5, ({ slots }) => ({
      clusterState: 'fail',
      slots: slots.map((range) => ({ ...range, from: range.from === 0 ? 1 : range.from })),
    }));
    expect(found(fails).map(({ violation: one }) => one)).toEqual([
      { kind: 'cluster-state', pod: 'redis-5', state: 'fail' },
      { kind: 'slots-unknown', pod: 'redis-5', slots: '0' },
    ]);
  });
});

describe('a replica', () => {
  test('must have that role in both INFO and CLUSTER NODES', () => {
    expect(kinds(changed(3, () => replicaOf(0)))).toContain('listed-replica-only');
    expect(kinds(saying(3, { flags: ['myself', 'slave'], masterId: null }))).toContain(
      'unlisted-replica',
    );
    const lineless = changed(0, () => ({ nodes: [] }));
    expect(kinds(lineless)).not.toContain('listed-replica-only');
  });
  test('that follows a replica is reported', () => {
    expect(kinds(changed(0, () => replicaOf(4)))).toContain('follows-no-master');
  });
  test('is required only of a shard that had one', () => {
    const [first, ...others] = expected.shards;
    if (!first) throw new Error('there is a shard');
    const before = { ...expected, shards: [{ ...first, replicas: 0 }, ...others] };
    const down = changed(3, ({ replication }) => ({
      replication: { ...replication, masterLink: 'down' },
    }));
    const told = cluster.violations(down, before).map(({ violation: one }) => one.kind);
    expect(told).toEqual(['link-down']);
    const unknown = cluster.violations(down, { ...expected, shards: others });
    expect(unknown.map(({ violation: one }) => one.kind)).toEqual(['link-down']);
  });
});

describe('the baseline before a fault', () => {
  test('records each pod’s controller and node id', () => {
    const bare = well.pods.get('uid-5')?.pod;
    if (!bare) throw new Error('there is a pod');
    const pods = new Map(well.pods).set('uid-5', { part: 'redis', pod: { ...bare, owner: null } });
    const found = cluster.expect({ ...changed(4, () => ({ myId: null })), pods });
    expect([...(found.owners ?? [])].map(([pod]) => pod)).toEqual(
      [0, 1, 2, 3, 4].map((index) => `redis-${index}`),
    );
    expect([...found.ids.keys()]).toEqual([0, 1, 2, 3, 5].map((index) => `redis-${index}`));
  });
  test('records each shard’s master and replicas', () => {
    expect(expected.shards[0]?.members).toEqual([idOf(0), idOf(3)]);
    expect(cluster.shards(saying(0, { slots: [] }))).toHaveLength(2);
    expect(cluster.shards(changed(0, () => ({ myId: null })))).toHaveLength(2);
  });
});
