import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest';
import { checkData, type DataRequest } from '../../../src/pod/data/data-protocol.ts';
import { DataWorker } from '../../../src/pod/data/data-worker.ts';
import { RedisProcess } from '../support/redis-process.ts';

const blocks = [0, 1].map((number) => ({ name: `rkc:run:data:${number}`, number }));
const key = (index: number) => `{rkc:run:data:0}:${index}`;
const intact = { missing: 0, changed: 0, versions: [[0, 112]] };

let redis: RedisProcess;
let worker: DataWorker;
const ask = (action: DataRequest['action'], more: Partial<DataRequest> = {}) =>
  worker.handle(checkData({ action, address: redis.address, seed: 7, blocks, ...more }));

beforeAll(async () => {
  redis = await RedisProcess.start();
});
afterAll(() => redis.dispose());
beforeEach(async () => {
  worker = new DataWorker({ password: null });
  await redis.call('FLUSHALL');
});

test('verifies what it wrote, also after writing it again, but not with another seed', async () => {
  await ask('fill');
  await ask('refill');
  expect(await redis.call('INFO', 'keyspace')).toContain('keys=256,expires=56');
  expect((await ask('verify')).blocks).toEqual([intact, intact]);
  expect((await ask('verify', { seed: 8 })).blocks?.[0]?.changed).toBe(128);
});

test('counts missing and changed keys of every type', async () => {
  await ask('fill');
  await redis.call('DEL', ...[0, 112, 113, 114, 115].map(key));
  await redis.call('APPEND', key(1), 'x');
  await redis.call('HDEL', key(116), 'a');
  await redis.call('RPUSH', key(117), 'x');
  await redis.call('SPOP', key(118));
  await redis.call('SET', key(119), 'another type');
  expect((await ask('verify')).blocks).toEqual([
    { missing: 5, changed: 5, versions: [[0, 110]] },
    intact,
  ]);
});

test('churn gives the strings a version and does not bring back a lost key', async () => {
  await ask('fill');
  await redis.call('DEL', key(0));
  await ask('churn', { version: 4 });
  const { blocks: [first] = [] } = await ask('verify');
  expect(first).toEqual({ missing: 1, changed: 0, versions: [[4, 111]] });
});

test('reports a refused read as an error and not as a loss', async () => {
  await ask('fill');
  await redis.call('ACL', 'SETUSER', 'default', '-hmget');
  const reply = await ask('verify');
  await redis.call('ACL', 'SETUSER', 'default', '+hmget');
  expect(reply).toEqual({ error: { class: 'NOPERM', message: expect.any(String) } });
});

test('removes only its own keys, on request and when it stops', async () => {
  await redis.call('SET', 'user', '1');
  await ask('fill', { removeOnStop: true });
  await ask('remove', { blocks: blocks.slice(1) });
  expect(await redis.call('DBSIZE')).toBe(129);
  await worker.stop([redis.address]);
  expect(await redis.call('KEYS', '*')).toEqual(['user']);
});

test("refuses a block that is not a run's", () => {
  expect(() => ask('remove', { blocks: [{ name: 'user', number: 0 }] })).toThrow('rkc:RUN:data:');
});
