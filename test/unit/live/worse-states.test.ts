import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { isRolling } from '../../../src/kube/owned-workloads.ts';
import { failsOn } from '../../../src/lint/gate.ts';
import { failoverOf } from '../../../src/lint/live/failover.ts';
import { rowsText } from '../../../src/lint/live/text.ts';
import { lintText } from '../../../src/lint/text.ts';
import { stillLoading } from '../../../src/live/reading.ts';
import { serversIn } from '../../../src/live/redises.ts';
import { changed, saying, silenced } from '../topology/cluster-world.ts';
import {
  podOf,
  sentinelView,
  serverView,
  unreachable,
  worldOf,
} from '../topology/replication-world.ts';
import { judged, judgedTogether, mib, namespaceOf, namespaceWith, statefulSet } from './cluster.ts';
import {
  allSay,
  cluster,
  fence,
  listing,
  lone,
  master,
  masterAt,
  ofState,
  plain,
  replicaAt,
  sentinels,
  server,
  shards,
  voterAt,
  withGhosts,
} from './states.ts';

const stopped = { server: { unread: undefined } };
const idsOf = (result) => ofState(result).map(({ id }) => id);
const said = (result, id) => result.findings.find((one) => one.id === id)?.message;
const hide = (world, uids) => {
  const hidden = (views) =>
    new Map([...views].map(([uid, view]) => [uid, uids.includes(uid) ? unreachable(view) : view]));
  return { ...world, views: hidden(world.views), sentinels: hidden(world.sentinels) };
};
const flagging = (world, at, flag) =>
  shards.reduce(
    (state, _, witness) =>
      witness === at
        ? state
        : changed(
            witness,
            ({ nodes }) => ({
              nodes: nodes.map((one) =>
                one.id === shards[at].server.myId ? { ...one, flags: [...one.flags, flag] } : one,
              ),
            }),
            state,
          ),
    world,
  );
const unready = (world) => ({
  ...world,
  pods: new Map(world.pods).set('uid-0', { pod: podOf(0, { ready: false }), part: 'redis' }),
});

describe('a Redis that is down', () => {
  const full = { changes: { 'redis-0': { server: { turnsAway: 'it has reached maxclients' } } } };
  const cutOff = worldOf(0, { views: [1, 2].map((at) => server(at, { masterLink: 'down' })) });
  test.each([
    [
      'a lone server that does not run',
      hide(lone, ['uid-0']),
      /does not run/,
      { changes: { 'redis-0': stopped } },
    ],
    ['a silent lone server that is not ready', unready(hide(lone, ['uid-0'])), /not ready/],
    [
      'a lone server that loads',
      lone,
      /loading/,
      { changes: { 'redis-0': { info: { loading: '1' } } } },
    ],
    [
      'plain replicas without their master',
      hide({ ...cutOff, sentinels: new Map() }, ['uid-0']),
      /redis-0: it does not run/,
      { changes: { 'redis-0': stopped } },
    ],
    ['a master at maxclients', hide(plain, ['uid-0']), /maxclients/, full],
    ['the same beside an unread replica', hide(sentinels, ['uid-0', 'uid-1']), /maxclients/, full],
    [
      'a master that the Sentinels take for down',
      hide(
        allSay(() => ({ flags: ['master', 's_down'] })),
        ['uid-0'],
      ),
      /master of mymaster is down/,
    ],
    [
      'a shard whose master is busy, although its peers hear from it',
      silenced(masterAt, cluster),
      /slots .* is down.*BUSY/,
      { changes: { [shards[masterAt].pod]: { server: { turnsAway: 'it keeps answering BUSY' } } } },
    ],
    ['one shard', silenced(masterAt, flagging(cluster, masterAt, 'fail?')), /slots .* is down/],
    [
      'a cluster that lost slots',
      shards.reduce(
        (world, _, at) => changed(at, ({ slots }) => ({ slots: slots.slice(1) }), world),
        cluster,
      ),
      /no master serves the slots/,
    ],
  ])('is an error: %s', async (_, world, message, setup) => {
    const result = await judged(world, setup);
    expect(said(result, 'redis-down')).toMatch(message);
    expect(result.redises[0].failover.answer).toBe('no');
    expect(failsOn('error', result)).toBe(true);
  });

  test.each([
    ['a ready server that could not be read', hide(lone, ['uid-0'])],
    ['a server that answers and is not ready', unready(lone)],
    [
      'a loading server beside a replica of a master elsewhere',
      hide({ ...plain, views: new Map([0, 1].map((at) => [`uid-${at}`, serverView(at, 7)])) }, [
        'uid-0',
      ]),
      { changes: { 'redis-0': { server: { turnsAway: stillLoading } } } },
    ],
    ['a replica of a master elsewhere', { ...lone, views: new Map([['uid-1', serverView(1, 7)]]) }],
    [
      'the word of one Sentinel in three',
      hide(
        allSay(() => ({ flags: ['master', 's_down'] })),
        ['uid-0', 'uid-0/sentinel', 'uid-1/sentinel'],
      ),
    ],
  ])('is not shown by %s', async (_, world, setup) => {
    expect(
      ofState(await judged(world, setup)).filter(({ severity }) => severity === 'error'),
    ).toEqual([]);
  });

  test('a workload without pods is down, unless it wants none', async () => {
    const withPods = (count) => {
      const objects = [statefulSet('redis', count, 'redis-server')];
      const servers = serversIn(objects, [], null).map((one) => ({
        ...one,
        view: {
          pod: one.pod.name,
          uid: one.pod.uid,
          address: '',
          status: 'unreachable',
          server: null,
        },
      }));
      return judgedTogether([namespaceWith('shop', objects, servers)]);
    };
    expect(said(await withPods(2), 'redis-down')).toContain('StatefulSet redis has 0 of 2 pods');
    expect(idsOf(await withPods(0))).toEqual([]);
  });
});

describe('an unreadable server', () => {
  const on = (pods, change) => ({ changes: Object.fromEntries(pods.map((pod) => [pod, change])) });
  const [voters, replicas] = [
    ['uid-1/sentinel', 'uid-2/sentinel'],
    ['uid-1', 'uid-2'],
  ];
  const barred = allSay((own) => ({
    replicas: own.replicas.map((one) => ({ ...one, barred: true })),
  }));
  const alone = changed(
    masterAt,
    ({ replication }) => ({ replication: { ...replication, connectedReplicas: [] } }),
    cluster,
  );
  const others = shards.filter((_, at) => at !== replicaAt).map(({ uid }) => [uid]);
  /** A state, and each set of servers whose answers prove that it cannot fail over. */
  const states = [
    ['healthy Sentinels', sentinels, []],
    ['a healthy cluster', cluster, []],
    ['one barred replica', worldOf(0, { views: [server(1, { barred: true })] }), []],
    [
      'one fenced replica',
      sentinels,
      [],
      on(['redis-1'], { settings: { 'min-replicas-to-write': '2' } }),
    ],
    ['one high quorum', worldOf(0, { sentinels: [sentinelView(1, 0, { quorum: 3 })] }), []],
    [
      'one Sentinel that reaches no replica',
      worldOf(0, {
        sentinels: [
          sentinelView(1, 0, {
            replicas: master.replicas.map((one) => ({ ...one, flags: ['s_down'] })),
          }),
        ],
      }),
      [],
    ],
    ['no replica', worldOf(0, { views: [server(0, { connectedReplicas: [] })] }), [['uid-0']]],
    ['replicas listed as barred', barred, voters.map((uid) => [uid])],
    [
      'barred replicas',
      worldOf(0, { views: [1, 2].map((at) => server(at, { barred: true })) }),
      [
        [...replicas, 'uid-0'],
        [...replicas, voters[0]],
      ],
    ],
    [
      'a fence',
      sentinels,
      [
        [...replicas, 'uid-0'],
        [...replicas, voters[0]],
      ],
      fence('2'),
    ],
    [
      'a denied promotion',
      sentinels,
      [[...replicas, 'uid-0']],
      on(['redis-1', 'redis-2'], { lacksCommands: ['config'], deniesCommands: ['config'] }),
    ],
    ['a stale Sentinel', withGhosts(1), [voters]],
    [
      'denied votes',
      sentinels,
      [voters],
      on(['redis-1/sentinel', 'redis-2/sentinel'], { server: { givesVote: false } }),
    ],
    [
      'a stopped Sentinel',
      hide(sentinels, [voters[0]]),
      [['uid-0'], [voters[1]]],
      on(['redis-1/sentinel'], stopped),
    ],
    ['two masters', worldOf(0, { views: [serverView(2, null)] }), [['uid-0', 'uid-2', voters[0]]]],
    ['a shard without a replica', alone, [[shards[masterAt].uid]]],
    [
      'a forgotten replica',
      listing([voterAt], () => []),
      [[masterAt, replicaAt, voterAt].map((at) => shards[at].uid)],
    ],
    ['a replica that only another replica forgot', listing([(replicaAt + 1) % 6], () => []), []],
    ['a hung replica', silenced(replicaAt, flagging(cluster, replicaAt, 'fail')), others],
  ];

  test.each(states)(
    'creates no "yes" or "no", and removes no proven "no": %s',
    async (_, world, proofs, setup) => {
      const uids = [...world.views.keys(), ...world.sentinels.keys()];
      const property = fc.property(fc.subarray(uids, { minLength: 1 }), (hidden) => {
        const all = namespaceOf(hide(world, hidden), setup).redises;
        const { answer } = failoverOf(all[0], { declared: [], all });
        const isProven = proofs.some((proof) => proof.every((uid) => !hidden.includes(uid)));
        if (proofs.length === 0) expect(answer).toBe('unread');
        else expect(isProven ? ['no'] : ['no', 'unread']).toContain(answer);
      });
      await fc.assert(property, { seed: 123, numRuns: 60 });
    },
  );
});

describe("a run's checks", () => {
  test.each([
    ['several-masters', worldOf(0, { views: [serverView(2, null)] }), /redis-0 and redis-2/],
    ['slot-open', saying(masterAt, { slots: ['0-5460', '[77->-abc]'] }, cluster), /slot 77/],
    ['state-inconsistent', saying(replicaAt, { ip: '10.7.7.7' }, cluster), /announces 10\.7\.7\.7/],
    [
      'state-inconsistent',
      { ...worldOf(0, { views: [serverView(2, null)] }), sentinels: new Map() },
      /all masters/,
    ],
  ])('name %s', async (id, world, message) => {
    expect(said(await judged(world), id)).toMatch(message);
  });

  test('independent servers of one workload are no split brain', async () => {
    const views = new Map([0, 1].map((at) => [`uid-${at}`, serverView(at, null)]));
    expect(idsOf(await judged({ ...plain, views }))).toEqual([]);
  });

  test.each([
    ['redis-master', { role: 'master' }, [0], undefined],
    ['redis-master', { role: 'master' }, [1], /leads to 10\.0\.0\.2, the master is redis-0/],
    ['redis-master', { role: 'master' }, [], /leads nowhere/],
    ['writer', { app: 'redis', role: 'master' }, [0, 1], /leads to 10\.0\.0\.1, 10\.0\.0\.2/],
    ['redis-master', { app: 'redis', isMaster: 'true' }, [2], /leads to 10\.0\.0\.3/],
    ['primary-redis-replica', { app: 'redis', role: 'slave' }, [1, 2], undefined],
    ['postgres-master', { app: 'postgres', role: 'master' }, [], undefined],
  ])(
    'Service %s for %j, with these labels on the pods %j',
    async (name, selector, labelled, message) => {
      const pods = [0, 1, 2].map((at) =>
        podOf(at, { labels: { app: 'redis', ...(labelled.includes(at) && selector) } }),
      );
      const spec = { selector, ports: [{ port: 6379 }] };
      const objects = [{ apiVersion: 'v1', kind: 'Service', metadata: { name }, spec }];
      const result = await judged(worldOf(0, { pods }), { objects });
      expect(said(result, 'master-service-wrong-endpoints')).toEqual(
        message && expect.stringMatching(message),
      );
    },
  );
});

test('Sentinels that take every server for down are told of refused logins', async () => {
  const blind = allSay((own) => ({
    replicas: own.replicas.map((one) => ({ ...one, flags: ['s_down'] })),
  }));
  const changes = { 'redis-1': { later: { errorstat_NOAUTH: 'count=15' } } };
  expect(said(await judged(blind, { changes }), 'cannot-fail-over')).toContain('auth-pass');
  expect(said(await judged(blind), 'cannot-fail-over')).not.toContain('auth-pass');
});

test("another row's Sentinel is named, also in the same namespace", async () => {
  const [{ servers }] = namespaceOf(sentinels).redises;
  const workload = statefulSet('queue', 3, 'redis-server');
  const copy = (value) =>
    JSON.parse(
      JSON.stringify(value)
        .replaceAll('10.0.0.', '10.1.0.')
        .replaceAll('redis', 'queue')
        .replaceAll('uid-', 'other-'),
    );
  const others = servers.map((one) => ({
    ...one,
    workload,
    pod: copy(one.pod),
    view: copy(one.view),
  }));
  const beside = (world) =>
    judgedTogether([namespaceOf(world), namespaceWith('jobs', [workload], others)]);
  const merged = withGhosts(2, ['sentinel']);
  expect(idsOf(await beside(sentinels))).not.toContain('sentinels-merged');
  expect(said(await beside(merged), 'sentinels-merged')).toContain(
    'queue-0, which belong to queue in namespace jobs',
  );
  const { objects, redises } = namespaceOf(merged);
  const both = namespaceWith('shop', [...objects, workload], [...redises[0].servers, ...others]);
  expect(said(await judgedTogether([both]), 'sentinels-merged')).toContain(
    'queue in namespace shop',
  );
});

describe('a rollout', () => {
  const revisions = { currentRevision: 'a', updateRevision: 'b', replicas: 3, updatedReplicas: 3 };
  const onDelete = { updateStrategy: { type: 'OnDelete' } };
  test.each([
    ['StatefulSet', {}, revisions, true],
    ['StatefulSet', {}, { ...revisions, currentRevision: 'b', updatedReplicas: 2 }, false],
    ['StatefulSet', onDelete, revisions, false],
    ['StatefulSet', onDelete, { ...revisions, updatedReplicas: 1 }, true],
    ['Deployment', {}, { replicas: 4, updatedReplicas: 1 }, true],
    ['Deployment', {}, { conditions: [{ reason: 'ReplicaSetUpdated' }] }, true],
    ['Deployment', {}, { replicas: 3, updatedReplicas: 3 }, false],
  ])('of a %s with %j and %j: %s', (kind, spec, status, expected) => {
    expect(isRolling({ kind, spec, status })).toBe(expected);
  });

  test('is named in the row and its findings, and excuses nothing', async () => {
    const read = namespaceOf(withGhosts(1));
    const exported = read.objects.map((one) => ({ ...one, status: revisions }));
    const result = await judgedTogether([{ ...read, exported }]);
    expect(rowsText(result)).toMatch(/NO; .*\n +rolling: +yes/);
    expect(said(result, 'cannot-fail-over')).toMatch(/a rollout is under way$/);
    expect((await judgedTogether([read])).redises[0].rolling).toBe(false);
  });
});

test('--state-only counts the advice on design, and gates on the state', async () => {
  const { findings } = await judged(sentinels);
  const stateOf = (world) => judgedTogether([namespaceOf(world)], { stateOnly: true });
  const healthy = await stateOf(sentinels);
  expect(findings).not.toEqual([]);
  expect(lintText(healthy)).toContain(`--state-only for ${findings.length} finding`);
  expect(failsOn('warning', healthy)).toBe(false);
  expect(failsOn('error', await stateOf(withGhosts(1)))).toBe(true);
});

test('a command that a pod prints names nothing that only the pod has', async () => {
  const rehearse = async (auth) =>
    (await judgedTogether([namespaceOf(sentinels)], { isInCluster: true, request: { auth } }))
      .redises[0].rehearse;
  const line = 'redis-k8s-chaos init --live --namespace shop --selector app=redis';
  expect(await rehearse({ kind: 'env', variable: 'PASSWORD' })).toBe(line);
  expect(await rehearse({ kind: 'secret', name: 'a', key: 'b' })).toBe(`${line} --auth secret:a/b`);
});

describe('servers that answer a port-forward', () => {
  const stops = { 'stop-writes-on-bgsave-error': 'yes', save: '60 1' };
  const failedSave = { info: { rdb_last_bgsave_status: 'err' }, settings: stops };
  const full = {
    maxmemory_policy: 'noeviction',
    used_memory: `${101 * mib}`,
    mem_not_counted_for_evict: '0',
  };
  const guarded = {
    settings: { 'protected-mode': 'yes', bind: '*' },
    hasNoPassword: true,
  };
  test.each([
    ['MISCONF', failedSave, { settings: { ...stops, 'stop-writes-on-bgsave-error': 'no' } }],
    ['MISCONF', failedSave, { settings: { ...stops, save: '' } }],
    [
      'MISCONF',
      { info: { aof_enabled: '1', aof_last_write_status: 'err' } },
      { later: { aof_last_write_status: 'ok' } },
    ],
    ['OOM', { info: full }, { info: { ...full, maxmemory_policy: 'allkeys-lru' } }],
    ['OOM', { info: full }, { info: { ...full, mem_not_counted_for_evict: `${2 * mib}` } }],
    ['OOM', { info: full }, { settings: { maxmemory: '0' } }],
    [
      'NOREPLICAS',
      {
        info: { role: 'master', min_slaves_good_slaves: '0' },
        settings: { 'min-replicas-to-write': '1' },
      },
      { later: { min_slaves_good_slaves: '1' } },
    ],
    [
      'bind',
      { settings: { bind: '127.0.0.1 -::1' } },
      { settings: { bind: '127.0.0.1 10.0.0.1' } },
    ],
    ['protected-mode', guarded, { hasNoPassword: false }],
    ['protected-mode', guarded, { server: { connections: { '10.9.9.9': 1 } } }],
  ])('are down with %s (%#)', async (word, broken, cure) => {
    const down = async (change) =>
      said(await judged(lone, { changes: { 'redis-0': change } }), 'redis-down');
    expect(await down(broken)).toContain(word);
    expect(await down({ ...broken, ...cure })).toBeUndefined();
  });

  test('cannot fail over to replicas whose disks fail', async () => {
    const result = await judged(sentinels, {
      changes: { 'redis-1': failedSave, 'redis-2': failedSave },
    });
    expect(said(result, 'cannot-fail-over')).toMatch(/once promoted, redis-1 .*MISCONF/);
  });

  test('announce a name that no Service gives them', async () => {
    const world = allSay(() => ({ ip: 'redis-0.redis.shop.svc.cluster.local' }));
    const result = await judged(world, { service: { selector: { app: 'renamed' } } });
    expect(said(result, 'announced-name-missing')).toContain('no Service redis selects redis-0');
    expect(result.redises[0].failover.answer).toBe('unread');
    expect(idsOf(await judged(world))).toEqual([]);
  });

  test('split the keys behind one Service', async () => {
    const views = new Map([0, 1].map((at) => [`uid-${at}`, serverView(at, null)]));
    const behind = async (spec) =>
      idsOf(await judged({ ...plain, views }, { service: { clusterIP: '10.96.0.9', ...spec } }));
    expect(await behind({})).toEqual(['several-masters']);
    expect(await behind({ internalTrafficPolicy: 'Local' })).toEqual([]);
    expect(await behind({ ports: [{ port: 9121 }] })).toEqual([]);
  });
});
