import { describe, expect, test } from 'vitest';
import { InfrastructureError, UsageError } from '../../../../src/model/errors.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import type { DataRequest } from '../../../../src/pod/data/data-protocol.ts';
import { bytesPerBlock } from '../../../../src/pod/data/data-set.ts';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { emptyDataSet, fillDataSet } from '../../../../src/run/data/fill.ts';

const mib = 2 ** 20;

/** What a server reports once so many MiB of the data set are written; sizes in MiB. */
type Server = (writtenMib: number) => {
  readonly used: number;
  readonly max?: number;
  readonly machine?: number;
  readonly evicted?: number;
} | null;

const holding =
  (used: number, limits: { max?: number; machine?: number }): Server =>
  (writtenMib) => ({ used: used + 1.17 * writtenMib, ...limits });

/** Fills one shard, whose first server is the master. */
async function fill(servers: readonly Server[], dataMib: number | undefined, existing = false) {
  let writtenMib = 0;
  const events: { reason?: string }[] = [];
  const views = servers.map((_, at) => ({ pod: `kv-${at}`, uid: `${at}`, address: `${at}` }));
  const context = {
    runId: 'r1',
    plan: { setup: { existing }, load: { dataBytes: dataMib && dataMib * mib } },
    setup: { objects: [], observerPod: null },
    clock: { ...systemClock, nowUs: () => 0 },
    progress: { status() {} },
    recorder: {
      world: { pods: new Map(), views: new Map(views.map((view) => [view.uid, view])) },
      record: (event: object) => events.push(event),
    },
    topology: {
      shards: () => [{ name: 'a', masterId: '0', members: views.map(({ uid }) => uid) }],
      keyFor: (prefix: string) => prefix,
      ownerOf: () => ({ id: '0', view: views[0] }),
      identityOf: ({ uid }: { uid: string }) => uid,
    },
    observer: {
      async ask(address: string) {
        const now = servers[Number(address)]?.(writtenMib);
        if (!now) return { ok: false, error: { message: 'NOPERM' } };
        const { used, max = 0, machine = 0, evicted = 0 } = now;
        const memory = `used_memory:${Math.round(used * mib)}\nmaxmemory:${max * mib}\ntotal_system_memory:${machine * mib}`;
        return { ok: true, reply: `# Memory\n${memory}\n# Stats\nevicted_keys:${evicted}` };
      },
      async data({ blocks }: DataRequest) {
        writtenMib += (blocks.length * bytesPerBlock) / mib;
        return { error: null, replicated: true };
      },
    },
  } as unknown as TopologyContext;
  const keys = { load: [], own: [], probes: [], canaries: [], clients: [], aim: '' };
  const error = await fillDataSet(context, emptyDataSet(context), keys).catch((one: Error) => one);
  return { error, writtenMib, reason: events[0]?.reason };
}

const refused = (text: string) => ({
  error: expect.toSatisfy((one) => one instanceof UsageError && one.message.includes(text)),
  writtenMib: 0,
});

describe('a requested size', () => {
  test('is refused when it leaves no reserve, and the size that is offered fits', async () => {
    const cache = [holding(22, { max: 200 })];
    expect(await fill(cache, 154)).toMatchObject(refused('choose at most 131Mi'));
    expect(await fill(cache, 131)).toMatchObject({ error: undefined, writtenMib: 131 });
  });

  test.each<[string, readonly Server[], string]>([
    ['a larger reserve', [holding(60, { max: 120 })], 'must keep 30 MiB as a reserve'],
    ["a replica's maxmemory", [holding(1, {}), holding(1, { max: 40 })], 'on kv-1'],
    ['room for a fork', [holding(80, { machine: 200 })], 'must keep 100 MiB for a fork'],
    ['a server that reports its memory', [() => null], 'does not report its memory'],
  ])('needs %s only in an existing set-up', async (_, servers, text) => {
    expect(await fill(servers, 32, true)).toMatchObject(refused(text));
    expect(await fill(servers, 32)).toMatchObject({ error: undefined, writtenMib: 32 });
  });

  test('is written into an existing set-up that has room', async () => {
    const server = holding(10, { max: 200, machine: 1000 });
    expect(await fill([server, server], 64, true)).toMatchObject({
      error: undefined,
      writtenMib: 64,
    });
  });

  test('stops as soon as a server evicts, whatever it evicted earlier', async () => {
    const evicting =
      (fromMib: number): Server =>
      (written) => ({ used: 1, max: 200, evicted: written < fromMib ? 7 : 9 });
    const { error, writtenMib } = await fill([evicting(16)], 100);
    expect(error).toBeInstanceOf(InfrastructureError);
    expect(String(error)).toContain('kv-0 evicted 2 keys');
    expect(writtenMib).toBeLessThanOrEqual(20);
    expect((await fill([evicting(1000)], 100)).writtenMib).toBe(100);
  });

  test("stops before any eviction when the user's data grows into the reserve", async () => {
    const growing: Server = (written) => ({ used: 10 + 3 * written, max: 200 });
    const { error, writtenMib } = await fill([growing], 100, true);
    expect(String(error)).toContain('kv-0 has only');
    expect(10 + 3 * writtenMib).toBeLessThan(200);
  });
});

describe('the default set', () => {
  test('is written in full when there is no limit', async () => {
    expect(await fill([holding(1, {})], undefined)).toEqual({ writtenMib: 10 });
  });

  test.each<[string, readonly Server[], number]>([
    ['a small cache', [holding(1, { max: 16 })], 1],
    ['a full cache', [holding(16, { max: 16 })], 0],
    ['a full replica', [holding(1, {}), holding(4, { max: 2 })], 0],
    [
      'a cache that begins to evict',
      [(written) => ({ used: 1, max: 500, evicted: written * 2 })],
      0.5,
    ],
  ])('shrinks on %s, says why, and does not end the run', async (_, servers, writtenMib) => {
    expect(await fill(servers, undefined)).toEqual({
      writtenMib,
      reason: expect.stringMatching(/^kv-/),
    });
  });
});
