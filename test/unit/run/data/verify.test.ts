import { expect, test } from 'vitest';
import type { EventBody } from '../../../../src/model/event.ts';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { RewriteLog } from '../../../../src/run/data/churn.ts';
import { verifyDataSet } from '../../../../src/run/data/verify.ts';

/**
 * Goal: a master that did not answer is read again, and damage is never read away.
 * Method: the master gives these answers in turn: an error class, or the number of missing keys.
 */
async function verified(
  answers: readonly (string | number)[],
  { recovered = true, relapsed = false, splitAtMs = Number.POSITIVE_INFINITY, names = ['b'] } = {},
) {
  let nowMs = 0;
  let reads = 0;
  const events: EventBody[] = [];
  const info = '# Replication\nrole:master\nmaster_replid:a\nmaster_repl_offset:1';
  const context = {
    plan: { seed: 1 },
    clock: {
      nowUs: () => nowMs * 1000,
      sleep: async (ms: number) => {
        nowMs += ms;
      },
    },
    progress: { status: () => {} },
    recorder: { world: { views: new Map() }, record: (event: EventBody) => events.push(event) },
    topology: {
      // After the split, each block has a shard and a master of its own name.
      ownerOf: (_: unknown, key: string) => ({
        id: 'a',
        view: { pod: nowMs < splitAtMs ? 'redis-0' : key, address: 'a:6379' },
      }),
      shards: () => (nowMs < splitAtMs ? ['s'] : names).map((name) => ({ name })),
      covers: (shard: string, key: string) => shard === key,
      identityOf: () => null,
      expect: () => ({}),
      violations: () =>
        relapsed ? [{ check: 'single-master', violation: { kind: 'too-many-masters' } }] : [],
    },
    observer: {
      ask: async () => ({ ok: true, reply: info }),
      data: async () => {
        const answer = answers[reads++] ?? answers.at(-1);
        return typeof answer === 'string'
          ? { error: { class: answer, message: answer } }
          : { error: null, blocks: [{ missing: answer, changed: 0, versions: [] }] };
      },
    },
  } as unknown as TopologyContext;
  const shard = {
    shard: 's',
    key: 'k',
    blocks: names.map((name, number) => ({ name, number })),
    touched: [],
  };
  await verifyDataSet(context, [shard], new RewriteLog(), { faultId: 'f1', recovered });
  return { events, waitedMs: nowMs };
}

test('a master that did not answer is read again', async () => {
  const { events } = await verified(['timeout', 'CLUSTERDOWN', 0]);
  expect(events).toMatchObject([{ error: null, missing: 0 }]);
});

test('missing keys and a lasting refusal are not read again', async () => {
  expect(await verified([3, 0])).toMatchObject({ events: [{ missing: 3 }], waitedMs: 0 });
  expect(await verified(['NOPERM', 0])).toMatchObject({
    events: [{ error: 'NOPERM' }],
    waitedMs: 0,
  });
});

test('reading ends after 60 s', async () => {
  expect(await verified(['timeout'])).toMatchObject({
    events: [{ error: 'timeout' }],
    waitedMs: 60_000,
  });
});

test.each([{ recovered: false }, { relapsed: true }])(
  'an unhealthy set-up is not read again: %j',
  async (state) => {
    expect((await verified(['timeout', 3], state)).events).toMatchObject([{ error: 'timeout' }]);
  },
);

test.each([
  ['before the reading', 0, [0, 128]],
  ['during the reading', 1500, ['ASK', 'MOVED', 0, 128]],
])('reads each block from its owner when slots moved %s', async (_, splitAtMs, answers) => {
  const { events } = await verified(answers, { splitAtMs, names: ['b', 'c'] });
  expect(events).toMatchObject([
    { shard: 's', movedTo: 'b', pod: 'b', keys: 128, missing: 0, error: null },
    { shard: 's', movedTo: 'c', pod: 'c', keys: 128, missing: 128, error: null },
  ]);
});
