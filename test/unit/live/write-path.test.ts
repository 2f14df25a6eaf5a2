import { describe, expect, test } from 'vitest';
import { LiveMetrics } from '../../../src/lint/live/metrics.ts';
import { rowsText } from '../../../src/lint/live/text.ts';
import { countHeldClients } from '../../../src/live/read/held-clients.ts';
import { changed, saying } from '../topology/cluster-world.ts';
import { podOf, sentinelView, worldOf } from '../topology/replication-world.ts';
import { judged, judgedTogether, mib, namespaceOf, namespaceWith, statefulSet } from './cluster.ts';
import {
  allSay,
  cluster,
  listing,
  lone,
  masterAt,
  ofState,
  replicaAt,
  sentinels,
  server,
  shards,
  voterAt,
} from './states.ts';

const failoverIn = async (world, setup?) => (await judged(world, setup)).redises[0].failover;
const answer = (word, reason) => ({
  answer: word,
  reason: reason && expect.stringMatching(reason),
});
const yes = answer('yes', null);
const yesBut = (step) => ({ ...yes, notJudged: [expect.stringMatching(step)] });
const on = (pods, change) => ({ changes: Object.fromEntries(pods.map((pod) => [pod, change])) });
const written = { later: { rdb_changes_since_last_save: '1' } };

describe('a Service', () => {
  const service = (name, selector, port, more = {}) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name },
    spec: { selector, ports: [{ port, ...more }] },
  });
  const flawOf = async (objects, world = sentinels, sidecar?) => {
    const read = namespaceOf(world, { objects });
    const { containers } = read.objects[0].spec.template.spec;
    if (sidecar) containers.push({ name: 'side', image: 'side:1', ...sidecar });
    const again = namespaceWith('shop', read.objects, read.redises[0].servers);
    const found = ofState(await judgedTogether([again])).find(({ id }) =>
      id.startsWith('service-'),
    );
    return found && `${found.severity}: ${found.message}`;
  };
  const own = { app: 'redis' };
  const working = service('data', own, 6379);
  const client = statefulSet('web', 1, 'web');
  client.spec.template.spec.containers[0] = {
    name: 'web',
    image: 'web:1',
    env: [{ name: 'REDIS_URL', value: 'redis://old:6379' }],
  };

  test.each([
    [
      'for the Sentinels without pods',
      [working, service('s', { app: 'typo' }, 26379)],
      /^error.*s selects no pod, with app=typo/,
    ],
    [
      'that is the only way to the master',
      [service('old', { app: 'typo' }, 6379)],
      /^warning.*old selects no pod/,
    ],
    [
      'that a workload names',
      [working, client, service('old', { app: 'typo' }, 6379)],
      /^error.*old selects no pod/,
    ],
    [
      'to a closed port',
      [service('data', own, 6379, { targetPort: 6380 })],
      /^error.*targetPort 6380/,
    ],
    [
      'to a port name that no pod has',
      [service('data', own, 6379, { targetPort: 'db' })],
      /^error.*targetPort db/,
    ],
  ])('%s is broken', async (_, objects, message) => {
    expect(await flawOf(objects)).toMatch(message);
  });

  test.each([
    ['that works', [working, service('s', own, 26379)]],
    ['that is left over beside one that works', [working, service('old', { app: 'gone' }, 6379)]],
    ['for another port', [service('web', { app: 'gone' }, 80)]],
    [
      'for a workload that is scaled to zero',
      [statefulSet('spare', 0, 'sh'), service('s', { app: 'spare' }, 26379)],
    ],
    ['for a role that nobody has', [service('readers', { ...own, role: 'replica' }, 6379)]],
  ])('%s is not', async (_, objects) => {
    expect(await flawOf(objects)).toBeUndefined();
  });

  test('may lead to a port that a sidecar does not declare', async () => {
    const beside = (sidecar) =>
      flawOf([service('data', own, 6379, { targetPort: 6380 })], sentinels, sidecar);
    expect(await beside({ ports: [{ containerPort: 9121 }] })).toMatch(/^warning/);
    expect(await beside({ ports: [{ containerPort: 6380 }] })).toBeUndefined();
    expect(await beside({})).toBeUndefined();
  });

  test('needs a ready pod, unless it publishes the others', async () => {
    const world = worldOf(0, { pods: [0, 1, 2].map((at) => podOf(at, { ready: false })) });
    expect(await flawOf([working], world)).toMatch(/no pod that is ready/);
    const spec = { ...working.spec, publishNotReadyAddresses: true };
    expect(await flawOf([{ ...working, spec }], world)).toBeUndefined();
  });
});

describe('the address that a Cluster node announces', () => {
  const announcing = (at, change) =>
    changed(
      at,
      ({ slots, myId }) => ({
        slots: slots.map((range) => ({
          ...range,
          nodes: range.nodes.map((one) => (one.id === myId ? { ...one, ...change } : one)),
        })),
      }),
      saying(at, change, cluster),
    );

  test.each([
    [masterAt, { port: 6380 }, /cannot reach a master.*:6380, but listens at .*:6379/],
    [masterAt, { ip: '10.7.7.7' }, /cannot reach a master.*10\.7\.7\.7/],
    [replicaAt, { port: 6380 }, /once promoted.*:6380/],
  ])('is wrong on node %i with %j', async (at, change, reason) => {
    expect(await failoverIn(announcing(at, change))).toEqual(answer('no', reason));
  });

  test('may have any port on which the server listens', async () => {
    const setup = on([shards[masterAt].pod], { info: { listener1: 'name=tls,bind=*,port=6380' } });
    expect(await failoverIn(announcing(masterAt, { port: 6380 }), setup)).toEqual(yes);
  });

  test("may have another port under an outside name that begins like the pod's", async () => {
    const at = (domain) =>
      failoverIn(
        announcing(masterAt, { ip: `${shards[masterAt].pod}.redis.${domain}`, port: 30001 }),
      );
    expect(await at('example.com')).toEqual(yesBut(/example\.com:30001/));
    expect(await at('shop.svc')).toEqual(answer('no', /:30001, but listens/));
  });

  test('is named as untried where it is a name outside the pods', async () => {
    const result = await judged(announcing(masterAt, { ip: 'shard.example.com' }));
    expect(result.redises[0].failover).toEqual(yesBut(/reach shard\.example\.com:6379/));
    expect(rowsText(result)).toContain('yes, but it is not judged whether clients reach shard.');
    const metrics = new LiveMetrics(null);
    metrics.record(result, 0);
    expect(await metrics.registry.metrics()).toMatch(/^redis_k8s_chaos_unjudged_steps.* 1$/m);
    expect(result.notes.join()).toContain('shard.example.com:6379 outside the pods');
    expect((await judged(cluster)).notes.join()).not.toContain('outside the pods');
  });

  test('is wrong where a master prefers host names and announces none', async () => {
    const { nodes } = shards[masterAt].server;
    const unnamed = announcing(masterAt, { ip: '', lacksHostname: true });
    const world = changed(masterAt, () => ({ nodes }), unnamed);
    expect(await failoverIn(world)).toEqual(answer('no', /no cluster-announce-hostname/));
  });

  test('is not judged where CLUSTER SLOTS has none', async () => {
    const { nodes } = shards[masterAt].server;
    const world = changed(masterAt, () => ({ nodes }), announcing(masterAt, { ip: '' }));
    expect(await failoverIn(world)).toEqual(yesBut(/announces no address/));
  });

  const { pod } = shards[masterAt];
  const missing = answer('unread', /no Service is named/);
  const withPodSpec = (fields) => {
    const client = statefulSet('web', 1, 'web');
    Object.assign(client.spec.template.spec, fields, {
      containers: [{ name: 'web', image: 'web:1' }],
    });
    return client;
  };
  const ownService = (port) => ({
    apiVersion: 'v1',
    kind: 'Service',
    metadata: { name: pod },
    spec: { selector: { name: pod }, ports: [{ port, targetPort: 6379 }] },
  });
  test.each([
    [pod, [], missing],
    [`${pod}.shop`, [], missing],
    [`${pod}.shop.svc.cluster.local`, [], missing],
    [`${pod}.typo`, [], answer('unread', /no Service typo selects/)],
    [`${pod}.redis`, [], yes],
    [`${pod}.redis.shop`, [], yes],
    [`${pod}.redis.shop.svc.corp.example.`, [], yes],
    [`${pod}.redis.other.svc`, [], yesBut(/other\.svc/)],
    ['gateway', [], yesBut(/gateway:6379/)],
    [pod, [ownService(6379)], yes],
    [`${pod}.shop`, [ownService(6379)], yes],
    [pod, [ownService(7000)], yesBut(/reach redis-\d:6379/)],
    [pod, [withPodSpec({ dnsConfig: { searches: ['redis.shop.svc'] } })], yesBut(/reach redis/)],
    [pod, [withPodSpec({ hostAliases: [{ hostnames: [pod] }] })], yesBut(/reach redis/)],
    [pod, [withPodSpec({ hostAliases: [{ hostnames: ['db'] }] })], missing],
  ])('is resolved by the search list: %s (%#)', async (ip, objects, expected) => {
    const read = namespaceOf(announcing(masterAt, { ip }), { objects });
    const servers = read.redises[0].servers.map((one) => ({
      ...one,
      pod: { ...one.pod, labels: { ...one.pod.labels, name: one.pod.name } },
    }));
    const result = await judgedTogether([namespaceWith('shop', read.objects, servers)]);
    expect(result.redises[0].failover).toEqual(expected);
    expect(ofState(result).some(({ id }) => id === 'announced-name-missing')).toBe(
      expected.answer === 'unread',
    );
  });

  test.each([
    ['redis', yes],
    ['nodes', answer('unread', /redis is not the serviceName or subdomain/)],
  ])("needs the Service that is the pod's subdomain, here %s", async (subdomain, expected) => {
    const read = namespaceOf(announcing(masterAt, { ip: `${pod}.redis` }));
    const pods = [{ apiVersion: 'v1', kind: 'Pod', metadata: { name: pod }, spec: { subdomain } }];
    const again = namespaceWith('shop', read.objects, read.redises[0].servers, pods);
    expect((await judgedTogether([again])).redises[0].failover).toEqual(expected);
  });
});

describe('whether new clients get in', () => {
  const changedUsers = new Map([['acl|setuser', 1]]);
  const open = { hasNoPassword: true, calls: changedUsers };
  const rejecting = (received) => ({
    info: { maxclients: '100', connected_clients: '10', rejected_connections: '4' },
    later: { rejected_connections: '6', total_connections_received: received },
  });
  const told = (mode) => ({ ...open, settings: { 'protected-mode': mode } });
  const containers = ['main', 'proxy'].map((name) => ({ name, state: 'running' }));
  const withSidecar = { pod: podOf(0, { labels: { app: 'redis' }, containers }) };
  const refused = answer('no', /refuses the clients of Service redis, with protected-mode/);
  test.each([
    ['a password', { calls: changedUsers }, yes],
    ['no password', open, yesBut(/redis-0: protected-mode was not read/)],
    ['unread users', { ...open, hasNoPassword: null }, yesBut(/protected-mode was not read/)],
    ['replicas that got in under the same settings', { hasNoPassword: true }, yes],
    ['rejections below maxclients', { ...open, ...rejecting('5') }, refused],
    [
      'rejections that maxclients may explain',
      { ...open, ...rejecting('90') },
      yesBut(/protected/),
    ],
    ['rejections despite a password', rejecting('5'), yes],
    ['protected-mode no', told('no'), yes],
    ['an older client', { ...told('yes'), server: { connections: { '10.9.9.9': 1 } } }, refused],
    ['a sidecar', { ...told('yes'), server: withSidecar }, yesBut(/only a proxy/)],
    [
      'a listener on loopback',
      { info: { listener0: 'name=tcp,bind=127.0.0.1,bind=-::1,port=6379' } },
      answer('no', /bind 127\.0\.0\.1 -::1/),
    ],
    [
      'no listener in INFO',
      { calls: changedUsers, info: { listener0: '' } },
      yesBut(/bind was not/),
    ],
  ])('with %s', async (_, change, expected) => {
    expect(await failoverIn(sentinels, on(['redis-0'], change))).toEqual(expected);
  });

  test('counts for the successor too', async () => {
    expect(await failoverIn(cluster, on([shards[replicaAt].pod], told('yes')))).toEqual(
      answer('no', /once promoted.*protected-mode/),
    );
  });
});

describe("a master's answer, without CONFIG GET", () => {
  const paused = new Map([['client|pause', 1]]);
  const overLimit = {
    info: {
      current_eviction_exceeded_time: '9000',
      evicted_keys: '3',
      used_memory: `${101 * mib}`,
      mem_not_counted_for_evict: '0',
    },
  };
  // As Redis 6.2 answers: without the time over maxmemory, and without counts of subcommands.
  const { current_eviction_exceeded_time: _, ...mayBeFull } = overLimit.info;
  const anyClientCall = new Map([['client', 3]]);
  test.each([
    [{ info: mayBeFull }, answer('unread', /whether it can still evict/)],
    [{ info: { ...mayBeFull, maxmemory_policy: 'noeviction' } }, answer('no', /OOM/)],
    [{ info: mayBeFull, ...written }, yes],
    [{ info: mayBeFull, later: { evicted_keys: '4' } }, yes],
    [{ info: { ...mayBeFull, used_memory: `${mib}` } }, yes],
    [{ calls: anyClientCall }, answer('unread', /whether it has had a CLIENT PAUSE/)],
    [{ calls: anyClientCall, ...written }, yes],
    [{ calls: anyClientCall, isWatched: true }, yes],
    [{ calls: new Map([['client', 0]]) }, yes],
    [{ later: { errorstat_MISCONF: 'count=1' } }, answer('no', /MISCONF/)],
    [{ later: { errorstat_OOM: 'count=1' } }, answer('no', /OOM/)],
    [{ later: { errorstat_NOREPLICAS: 'count=1' } }, answer('no', /NOREPLICAS/)],
    [{ info: { errorstat_OOM: 'count=9' } }, yes],
    [overLimit, answer('no', /OOM/)],
    [{ ...overLimit, settings: { maxmemory: '0' } }, yes],
    [{ ...overLimit, later: { evicted_keys: '4' } }, yes],
    [{ info: { role: 'master', min_slaves_good_slaves: '0' } }, answer('no', /NOREPLICAS/)],
    [{ info: { paused_actions: 'write' } }, answer('no', /paused/)],
    [{ info: { paused_actions: 'none' }, calls: paused }, yes],
    [{ heldClients: [1, 1] }, answer('no', /paused/)],
    [{ heldClients: [1, 1], ...written }, yes],
    [{ heldClients: [1, 0] }, yes],
    [{ heldClients: [0, 1] }, answer('unread', /CLIENT PAUSE/)],
    [{ calls: paused }, answer('unread', /CLIENT PAUSE/)],
    [{ calls: paused, ...written }, yes],
    [{ calls: paused, isWatched: true }, yes],
    [{ calls: new Map([...paused, ['client|unpause', 1]]) }, yes],
  ])('follows from %j (%#)', async (change, expected) => {
    expect(await failoverIn(sentinels, on(['redis-0'], change))).toEqual(expected);
  });

  const fenced = (declaredFence, more = {}) => ({
    info: { min_slaves_good_slaves: '2' },
    server: { declaredFence },
    ...more,
  });
  const calls = new Map([['config|set', 1]]);
  test.each([
    ['redis-0', fenced(1), yes],
    ['redis-0', fenced(3), answer('unread', /min-replicas-to-write was not read/)],
    ['redis-0', fenced(undefined), answer('unread', /min-replicas-to-write was not read/)],
    ['redis-0', fenced(1, { calls }), answer('unread', /min-replicas-to-write was not read/)],
    ['redis-0', fenced(1, { calls, ...written }), yes],
    ['redis-0', fenced(1, { calls: new Map([['config', 1]]) }), answer('unread', /was not read/)],
    ['redis-1', fenced(1), yes],
    ['redis-1', fenced(2), answer('unread', /once promoted.*declared as 2/)],
    ['redis-1', fenced(undefined), answer('unread', /once promoted.*in no manifest/)],
  ])('with a fence on %s (%#)', async (pod, change, expected) => {
    expect(await failoverIn(sentinels, on([pod], change))).toEqual(expected);
  });

  test('any fence stops the successor of a master with one replica', async () => {
    const [online] = sentinels.views.get('uid-0').server.replication.connectedReplicas;
    const views = [server(0, { connectedReplicas: [online] }), server(2, { masterLink: 'down' })];
    expect(await failoverIn(worldOf(0, { views }), on(['redis-1'], fenced(1)))).toEqual(
      answer('no', /min-replicas-to-write is set/),
    );
  });

  test('a Cluster master that reports cluster_state fail is down', async () => {
    const world = changed(masterAt, () => ({ clusterState: 'fail' }), cluster);
    expect(await failoverIn(world)).toEqual(answer('no', /CLUSTERDOWN/));
  });

  test('a note says that the settings were not read', async () => {
    const notesOf = async (change) =>
      (await judged(lone, on(['redis-0'], change))).notes?.join() ?? '';
    expect(await notesOf({})).toContain('most settings of redis-0 were not read');
    expect(await notesOf({ settings: { dir: '/data' } })).not.toContain('were not read');
  });

  test('a note gives the doubt about a server without elections', async () => {
    const notesOf = async (change) => (await judged(lone, on(['redis-0'], change))).notes.join();
    expect(await notesOf({ info: mayBeFull })).toMatch(/not judged: redis-0 .*over maxmemory/);
    expect(await notesOf({ info: mayBeFull, ...written })).not.toContain('not judged');
    expect(await notesOf(overLimit)).not.toContain('not judged');
  });

  test('a cache that has never forked may fill more of its memory limit', async () => {
    const idsWith = async (forks) => {
      const info = { used_memory: `${200 * mib}`, total_forks: forks };
      const result = await judged(lone, on(['redis-0'], { info, settings: { appendonly: 'no' } }));
      return ofState(result).map(({ id }) => id);
    };
    expect(await idsWith('0')).not.toContain('memory-near-limit');
    expect(await idsWith('1')).toContain('memory-near-limit');
  });
});

test.each([
  ['flags=b db=0 cmd=set', 1],
  ['flags=xb db=0 cmd=exec', 1],
  ['flags=N db=0 cmd=set', 0],
  ['flags=b db=0 cmd=blpop', 0],
  ['flags=b db=0 cmd=wait', 0],
  ['flags=b db=0 cmd=ft.search', 0],
])('a client with %s counts as %i held', async (fields, count) => {
  const described = (name) => [
    name,
    1,
    [name.includes('.') ? 'module' : 'write'],
    0,
    0,
    0,
    [name === 'blpop' ? '@blocking' : '@slow'],
  ];
  const session = { pipeline: async ([[, , ...names]]) => [names.map(described)] };
  const info = new Map([['blocked_clients', '1']]);
  expect(await countHeldClients(session, info, `id=1 name= ${fields} user=bob\n`)).toBe(count);
});

describe('a voter', () => {
  test.each([
    ['has forgotten the candidate', () => []],
    ["lists the candidate as another master's replica", (line) => ({ ...line, masterId: 'other' })],
  ])('of a Cluster that %s does not count', async (_, change) => {
    expect(await failoverIn(listing([voterAt], change))).toEqual(
      answer('no', /needs 2 votes, but only 1 of the other masters list it/),
    );
    expect((await failoverIn(listing([masterAt], change))).answer).not.toBe('no');
  });

  const tilted = (at) => {
    const view = sentinelView(at, 0);
    return worldOf(0, { sentinels: [{ ...view, sentinel: { ...view.sentinel, tilt: true } }] });
  };

  test('in TILT mode does not count', async () => {
    expect(await failoverIn(tilted(1))).toEqual(answer('no', /redis-1: it is in TILT/));
    expect(await failoverIn(tilted(0))).toEqual(yes);
  });

  test("at an address that is not its own counts only if the others' links arrive", async () => {
    const at = (ip) =>
      allSay((own) => ({ sentinels: own.sentinels.map((one) => ({ ...one, ip })) }));
    const linked = (linkedIds) =>
      on(
        [0, 1, 2].map((n) => `redis-${n}/sentinel`),
        { server: { linkedIds } },
      );
    const ids = [0, 1, 2].map((n) => sentinelView(n, 0).sentinel.myId);
    expect(await failoverIn(at('0.0.0.0'), linked([]))).toEqual(
      answer('no', /announce 0\.0\.0\.0:26379/),
    );
    expect(await failoverIn(at('10.96.0.7'), linked(ids))).toEqual(yes);
    const named = allSay((own) => ({
      sentinels: own.sentinels.map((one) => ({ ...one, ip: one.ip.replace('.ns.', '.shop.') })),
    }));
    expect(await failoverIn(named, linked([]))).toEqual(yes);
  });

  test('that lists itself does not count twice', async () => {
    const sentinels = [0, 1, 2].map((at) => {
      const view = sentinelView(at, 0);
      const masters = view.sentinel.masters.map((own) => ({
        ...own,
        sentinels: [{ ...own.sentinels[0], runId: view.sentinel.myId }],
      }));
      return { ...view, sentinel: { ...view.sentinel, masters } };
    });
    expect(await failoverIn(worldOf(0, { sentinels }))).toEqual(
      answer('no', /no Sentinel of redis-0 reaches enough others/),
    );
  });
});

test('a master without a replica in sync tells of disconnections at the buffer limit', async () => {
  const world = worldOf(0, { views: [server(0, { connectedReplicas: [] })] });
  const after = (drops) =>
    failoverIn(
      world,
      on(['redis-0'], {
        info: { sync_full: '80', client_output_buffer_limit_disconnections: drops },
      }),
    );
  expect(await after('77')).toEqual(answer('no', /80 full syncs and 77 disconnections/));
  expect(await after('0')).toEqual(answer('no', /no replica in sync$/));
});

test.each([
  ['old', '1', answer('no', /min-replicas-to-write is 1 and it would have 0 replicas/)],
  ['old', '0', yes],
  ['present', '1', yes],
])('replicas with the %s password and a fence of %s', async (digest, count, expected) => {
  const settings = { 'min-replicas-to-write': count };
  const setup = on(['redis-1', 'redis-2'], { settings, sends: { user: 'default', digest } });
  expect(await failoverIn(sentinels, setup)).toEqual(expected);
});
