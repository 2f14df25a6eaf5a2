import { describe, expect, test } from 'vitest';
import { failsOn } from '../../../src/lint/gate.ts';
import { rowsText } from '../../../src/lint/live/text.ts';
import { sarifOf } from '../../../src/lint/sarif.ts';
import { lintText } from '../../../src/lint/text.ts';
import type { WorldState } from '../../../src/topology/state.ts';
import { changed, saying, silenced } from '../topology/cluster-world.ts';
import { sentinelView, serverView, unreachable, worldOf } from '../topology/replication-world.ts';
import { judged, judgedTogether, mib, namespaceOf, type Setup, statefulSet } from './cluster.ts';
import {
  allSay,
  cluster,
  fence,
  lone,
  masterAt,
  ofState,
  owner,
  plain,
  replicaAt,
  sentinels,
  server,
  shards,
  withGhosts,
} from './states.ts';

describe('whether it can fail over', () => {
  test.each<[string, WorldState, string, Setup?]>([
    ['a healthy Sentinel set-up', sentinels, 'yes'],
    ['a healthy cluster', cluster, 'yes'],
    ['one of two replicas barred', worldOf(0, { views: [server(1, { barred: true })] }), 'yes'],
    ['a lone server', lone, 'none'],
    ['plain replicas', plain, 'none'],
    ["an operator's replicas", plain, 'not-judged', { metadata: { ownerReferences: [owner] } }],
  ])('%s has no finding', async (_, world, answer, setup) => {
    const result = await judged(world, setup);
    expect(result.redises).toMatchObject([{ failover: { answer } }]);
    expect(ofState(result)).toEqual([]);
  });

  test.each([
    ['that one remaining replica meets', fence('1')],
    ['that a lag of 0 turns off', fence('2', '0')],
  ])('yes: a fence %s', async (_, setup) => {
    expect((await judged(sentinels, setup)).redises).toMatchObject([
      { failover: { answer: 'yes' } },
    ]);
  });

  const scaledDown = statefulSet(
    'sentinel',
    0,
    'redis-sentinel /s.conf --sentinel monitor mymaster redis-0.redis 6379 2',
  );
  test.each<[string, WorldState, RegExp, Setup?]>([
    [
      'priority 0, which no Sentinel has seen yet',
      worldOf(0, { views: [1, 2].map((at) => server(at, { barred: true })) }),
      /replica-priority 0/,
    ],
    [
      'priority 0 on the only replica in sync',
      worldOf(0, {
        views: [
          server(0, { connectedReplicas: [{ ip: '10.0.0.2', port: 6379, state: 'online' }] }),
          server(1, { barred: true }),
          server(2, { masterLink: 'down' }),
        ],
      }),
      /replica-priority 0/,
    ],
    ['a quorum of 4', allSay(() => ({ quorum: 4 })), /votes of 4 Sentinels/],
    [
      "a quorum that needs the master's own Sentinel",
      allSay(() => ({ quorum: 3 })),
      /2 would be left/,
    ],
    ['a stale Sentinel that raises the majority', withGhosts(1), /votes of 3 Sentinels/],
    [
      'Sentinels that do not reach each other',
      allSay((own) => ({ sentinels: own.sentinels.map((one) => ({ ...one, flags: ['s_down'] })) })),
      /reaches enough others/,
    ],
    [
      "Sentinels that announce their server's port",
      allSay((own) => ({ sentinels: own.sentinels.map((one) => ({ ...one, port: 6379 })) })),
      /reaches enough others/,
    ],
    [
      'a fence that the promoted replica cannot meet',
      sentinels,
      /would refuse writes.* is 2 and it would have 1 replica/,
      fence('2'),
    ],
    [
      'no replica in sync',
      worldOf(0, { views: [server(0, { connectedReplicas: [] })] }),
      /no replica in sync/,
    ],
    [
      'a master that is down already',
      changed(
        replicaAt,
        ({ nodes }) => ({
          nodes: nodes.map((one) =>
            one.id === shards[masterAt]?.server.myId ? { ...one, flags: ['master', 'fail'] } : one,
          ),
        }),
        cluster,
      ),
      /slots \d+-\d+ is down/,
    ],
    ['Sentinels scaled to zero', plain, /scaled to no pods/, { objects: [scaledDown] }],
    [
      'nofailover',
      saying(replicaAt, { flags: ['myself', 'slave', 'nofailover'] }, cluster),
      /cluster-replica-no-failover/,
    ],
  ])('no: %s', async (_, world, reason, setup) => {
    const result = await judged(world, setup);
    expect(result.redises[0]?.failover).toEqual({
      answer: 'no',
      reason: expect.stringMatching(reason),
    });
    expect(result.findings).toContainEqual(
      expect.objectContaining({ id: 'cannot-fail-over', severity: 'error', namespace: 'shop' }),
    );
    expect(failsOn('error', result)).toBe(true);
  });

  test.each<[string, WorldState, RegExp, Setup?]>([
    [
      'a silent replica',
      worldOf(0, { views: [unreachable(serverView(2, 0))] }),
      /redis-2: it did not/,
    ],
    [
      'a silent Sentinel',
      worldOf(0, { sentinels: [unreachable(sentinelView(2, 0))] }),
      /Sentinel in redis-2/,
    ],
    ['a silent cluster node', silenced(replicaAt, cluster), /did not answer/],
    ['a Sentinel elsewhere', withGhosts(1, ['sentinel']), /10\.1\.0\.0.* not found/],
    [
      'only Sentinels elsewhere',
      plain,
      /not found/,
      { changes: { 'redis-0': { isWatched: true } } },
    ],
    [
      'a renamed command',
      sentinels,
      /denies CONFIG/,
      { changes: { 'redis-1': { lacksCommands: ['config'] } } },
    ],
    [
      'unknown commands',
      sentinels,
      /COMMAND INFO/,
      { changes: { 'redis-1': { lacksCommands: null } } },
    ],
    [
      'a password that is newer than the Sentinels',
      sentinels,
      /Secret auth changed after a Sentinel logged in to redis-1/,
      { changes: { 'redis-1': { server: { changedSecret: 'auth' } } } },
    ],
    [
      'a Sentinel that denies votes',
      sentinels,
      /Sentinel in redis-1 denies/,
      { changes: { 'redis-1/sentinel': { server: { givesVote: false } } } },
    ],
    [
      'a Sentinel that hides its users',
      sentinels,
      /refused ACL LIST/,
      { changes: { 'redis-1/sentinel': { server: { givesVote: null } } } },
    ],
  ])('unread: %s', async (_, world, reason, setup) => {
    const result = await judged(world, setup);
    expect(result.redises).toMatchObject([
      { failover: { answer: 'unread', reason: expect.stringMatching(reason) } },
    ]);
    expect(ofState(result)).toContainEqual(
      expect.objectContaining({ id: 'state-unread', severity: 'warning' }),
    );
  });
});

describe('the present state', () => {
  const on = (pod: string, change: NonNullable<Setup['changes']>[string]): Setup => ({
    changes: { [pod]: change },
  });
  const refused = (before: number, after: number) =>
    on('redis-1', {
      info: { errorstat_READONLY: `count=${before}` },
      later: { errorstat_READONLY: `count=${after}` },
      server: { connections: { '10.9.9.9': 2 } },
    });
  const sends = (digest: string | null) => on('redis-0', { sends: { user: 'default', digest } });
  const written = (bytes: number) =>
    on('redis-0', { later: { master_repl_offset: String(bytes) } });

  test.each<[string, RegExp, Setup, Setup]>([
    [
      'memory-near-limit',
      /192 MiB of its memory limit of 256 MiB/,
      on('redis-0', { info: { used_memory: String(192 * mib) } }),
      on('redis-0', { info: { used_memory: String(128 * mib) } }),
    ],
    [
      'masterauth-refused',
      /of redis-1, redis-0 would send a wrong password/,
      sends('old'),
      on('redis-0', { sends: null }),
    ],
    ['masterauth-refused', /redis-0 would send no password/, sends(null), sends('present')],
    [
      'writes-being-refused',
      /redis-1 .* 4 with READONLY .*Deployment web\/reports/,
      refused(5, 9),
      refused(5, 5),
    ],
    [
      'last-save-failed',
      /aof_last_bgrewrite_status:err/,
      on('redis-0', { info: { aof_last_bgrewrite_status: 'err' } }),
      on('redis-0', { info: { aof_last_bgrewrite_status: 'ok' } }),
    ],
    [
      'replica-unlike-master',
      /appendonly is yes on redis-1 and no on redis-0/,
      on('redis-0', { settings: { appendonly: 'no' } }),
      {},
    ],
    ['backlog-too-short', /16 KiB/, on('redis-1', { info: { repl_backlog_size: '16384' } }), {}],
    ['backlog-too-short', /holds 1\.0 s/, written(5 * mib), written(mib / 10)],
    [
      'restart-undoes-setting',
      /min-replicas-to-write is 1 on redis-2, and a restart would make it 0/,
      on('redis-2', { settings: { 'min-replicas-to-write': '1' } }),
      {
        ...on('redis-2', { settings: { 'min-replicas-to-write': '1' } }),
        metadata: { ownerReferences: [owner] },
      },
    ],
  ])('%s: %s', async (id, message, broken, healthy) => {
    expect(ofState(await judged(sentinels, broken))).toContainEqual(
      expect.objectContaining({ id, message: expect.stringMatching(message) }),
    );
    expect(ofState(await judged(sentinels, healthy))).toEqual([]);
  });

  test("a replica on its master's node is named", async () => {
    const together = [shards[masterAt]?.pod, shards[replicaAt]?.pod];
    const result = await judged(cluster, { nodeOf: (pod) => (together.includes(pod) ? 'a' : pod) });
    expect(ofState(result)).toMatchObject([
      {
        id: 'servers-placed-together',
        message: expect.stringContaining('node a holds all of shard'),
      },
    ]);
  });

  test('stale Sentinels and a lost link are named', async () => {
    expect(ofState(await judged(withGhosts(1))).map(({ id }) => id)).toContain('stale-sentinels');
    const result = await judged(worldOf(0, { views: [server(2, { masterLink: 'down' })] }));
    expect(ofState(result).map(({ id }) => id)).toEqual(['server-unhealthy']);
  });

  test('a Sentinel that runs is not stale, even if the others cannot reach it', async () => {
    const away = allSay((own) => ({
      sentinels: own.sentinels.map((one) => ({ ...one, ip: 'away', flags: ['s_down'] })),
    }));
    expect(ofState(await judged(away)).map(({ id }) => id)).not.toContain('stale-sentinels');
  });

  test('an annotation suppresses a finding, but not the answer', async () => {
    const annotations = { 'redis-k8s-chaos/lint-ignore': 'cannot-fail-over' };
    const result = await judged(
      allSay(() => ({ quorum: 4 })),
      { metadata: { annotations } },
    );
    expect(result.suppressed.map(({ id }) => id)).toEqual(['cannot-fail-over']);
    expect(result.redises[0]?.failover.answer).toBe('no');
  });
});

test('a namespace that cannot be read or linted is named, and the rows remain', async () => {
  const result = await judged(sentinels, {
    unread: [{ namespace: 'vault', reason: 'forbidden' }],
    metadata: { annotations: { 'redis-k8s-chaos/lint-ignore': 'no-such-rule' } },
  });
  expect(result.findings.map(({ id, namespace }) => `${id} ${namespace}`)).toEqual([
    'state-unread vault',
    'state-unread shop',
  ]);
  expect(result.redises[0]?.failover.answer).toBe('yes');
});

test('text and SARIF name the namespace, and a row ends with its rehearsal', async () => {
  const result = await judged(allSay(() => ({ quorum: 4 })));
  expect(rowsText(result)).toMatch(
    /data: +9 MiB of 100 MiB\n.*\n.*NO; .*\n.*init --live --context prod --namespace shop --selector app=redis\n/,
  );
  expect(lintText(result, 'quiet')).toContain(
    'StatefulSet redis in namespace shop: cannot-fail-over (error)',
  );
  expect(JSON.stringify(sarifOf(result, '/'))).toContain('no-file/shop/StatefulSet/redis');
});

test.each([
  ['stays while the servers run an earlier release', '8.10.0', true],
  ['ends when a server answers with that release', '8.12.0', false],
])('the finding that a default stops the server %s', async (_, version, stays) => {
  const views = new Map(
    [...cluster.views].map(([uid, view]) => [
      uid,
      { ...view, server: { ...view.server, version } },
    ]),
  );
  const namespace = namespaceOf({ ...cluster, views });
  Object.assign(namespace.objects[0].spec.template.spec.containers[0], {
    image: 'redis:8',
    command: ['redis-server', '--cluster-enabled', 'yes'],
  });
  const { findings } = await judgedTogether([namespace]);
  expect(findings.some(({ id }) => id === 'default-stops-server')).toBe(stays);
});
