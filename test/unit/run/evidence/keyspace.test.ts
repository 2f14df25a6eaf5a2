import { expect, test } from 'vitest';
import type { KeyspaceEvent } from '../../../../src/model/event/keyspace.ts';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { patternOf } from '../../../../src/run/evidence/key-sample.ts';
import { recordKeyspaces, takeControlSamples } from '../../../../src/run/evidence/keyspace.ts';

interface Master {
  readonly id: string;
  shard: string;
  runId: string;
  keys: readonly string[];
  /** The keys that it answers with MOVED. */
  moved?: readonly string[];
}

const named = (prefix: string, from: number, count: number): string[] =>
  Array.from({ length: count }, (_, index) => `${prefix}:${from + index}`);

function runOn(masters: readonly Master[], whileWaiting = () => {}) {
  let nowUs = 0;
  const events: KeyspaceEvent[] = [];
  const answer = (address: string, [command = '', key = '']: readonly string[]) => {
    const { keys, runId, moved } = masters.find(({ id }) => id === address) as Master;
    if (moved?.includes(key)) return { ok: false, error: { class: 'MOVED' } };
    const replies: Record<string, unknown> = {
      INFO: `# Server\nrun_id:${runId}\n# Stats\nevicted_keys:0\n# Memory\nused_memory:1\nmaxmemory:0\n# Keyspace\ndb0:keys=${keys.length}`,
      SCAN: ['0', keys],
      PTTL: -1,
      EXISTS: Number(keys.includes(key)),
    };
    return { ok: true, reply: replies[command] };
  };
  const views = new Map(masters.map(({ id }) => [id, { pod: id, address: id }]));
  const context = {
    plan: { assert: {} },
    progress: { status: () => {} },
    clock: {
      nowUs: () => nowUs,
      async sleep(ms: number) {
        nowUs += ms * 1000;
        whileWaiting();
      },
    },
    state: { keySamples: new Map() },
    signal: new AbortController().signal,
    recorder: { events, world: { views }, record: (one: KeyspaceEvent) => events.push(one) },
    topology: {
      shards: () => masters.map(({ id, shard }) => ({ name: shard, masterId: id, members: [id] })),
      identityOf: ({ pod }: { pod: string }) => pod,
    },
    observer: {
      ask: async (address: string, argv: string[]) => answer(address, argv),
      askAll: async (address: string, all: string[][]) => all.map((one) => answer(address, one)),
    },
  } as unknown as TopologyContext;
  return { context, after: () => events.find((one) => one.stage === 'after' && one.pod === 'a') };
}

/** A master has these keys at the control sample, and changes so before and during the fault. */
async function sampled(
  keys: readonly string[],
  before: Partial<Master>,
  during: Partial<Master>,
  later: Partial<Master> = {},
) {
  const master = { id: 'a', shard: 's', runId: '1', keys };
  const { context, after } = runOn([master], () => void Object.assign(master, later));
  await takeControlSamples(context);
  Object.assign(master, before);
  await recordKeyspaces(context, 'before', 'f1');
  Object.assign(master, during);
  await recordKeyspaces(context, 'after', 'f1');
  return after()?.sample?.databases?.[0];
}

test('counts apart the keys that are named like one that went before the fault', async () => {
  const users = named('user', 0, 30);
  const counts = await sampled(
    [...users, ...named('job', 0, 40)],
    { keys: [...users, ...named('job', 3, 40)] },
    { keys: named('job', 100, 38) },
  );
  const transient = { read: 40, missing: 40, keysBefore: 40, keysAfter: 38 };
  expect(counts).toEqual({ read: 70, missing: 70, transient });
});

test.each<[string, Partial<Master>]>([
  ['none went before the fault', {}],
  ['they went with a restart', { runId: '2', keys: named('job', 40, 40) }],
])('takes no key for transient when %s', async (_, before) => {
  expect(await sampled(named('job', 0, 40), before, { keys: [] })).toEqual({
    read: 40,
    missing: 40,
  });
});

test.each<[string, Partial<Master>, number | undefined]>([
  ['go too', { keys: named('job', 130, 40) }, 40],
  ['stay', {}, undefined],
  ['lose only a few', { keys: named('job', 103, 40) }, undefined],
  ['go with a restart', { runId: '2', keys: named('job', 200, 40) }, undefined],
])(
  'keys that outlive the baseline are judged by their successors, which %s',
  async (_, later, missing) => {
    const counts = await sampled(named('job', 0, 40), {}, { keys: named('job', 100, 40) }, later);
    expect([counts?.missing, counts?.transient?.missing]).toEqual([40, missing]);
  },
);

test('estimates the count of more keys than a sample holds', async () => {
  const counts = await sampled(
    named('job', 0, 5000),
    { keys: named('job', 1, 5000) },
    { keys: named('job', 9000, 600) },
  );
  expect(counts?.transient).toMatchObject({ read: 500, keysBefore: 5000, keysAfter: 600 });
});

test.each([0, 4])('follows MOVED to a master that lacks %i of the keys', async (missing) => {
  const keys = named('user', 0, 30);
  const a: Master = { id: 'a', shard: '0-9', runId: '1', keys };
  const b: Master = { id: 'b', shard: '10-19', runId: '2', keys: [] };
  const { context, after } = runOn([a, b]);
  await recordKeyspaces(context, 'before', 'f1');
  Object.assign(a, { shard: '0-4', keys: keys.slice(10), moved: keys.slice(0, 10) });
  Object.assign(b, { shard: '5-19', keys: keys.slice(missing, 10) });
  await recordKeyspaces(context, 'after', 'f1');
  expect(after()).toMatchObject({ shard: '0-4', formerly: '0-9', sample: { read: 30, missing } });
});

test.each([
  ['bull:mail:17', 'bull:mail:*'],
  ['rq:job:fe81c2aa-beef-4c1d', 'rq:job:*'],
  ['shop2:user:7:cart', '*:user:*:cart'],
  ['job:id', 'job:id'],
])('the pattern of %s is %s', (key, pattern) => {
  expect(patternOf('3', key)).toBe(`3 ${pattern}`);
});
