import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { waitFor } from '../../../src/platform/wait.ts';
import { startHitCounter } from '../../../src/pod/hit-counter/hit-counter.ts';
import type { DeliveryReport } from '../../../src/pod/hit-counter/queue.ts';
import { tokenHeader } from '../../../src/pod/token.ts';
import { streamKey } from '../../../src/redis/queue-keys.ts';
import { RedisProcess } from '../support/redis-process.ts';

/** Goal: every app's producers and consumers keep the protocol that the queue's driver relies on. */
const clients = join(import.meta.dirname, '../../../clients');
const signal = new AbortController().signal;
let redis: RedisProcess;
beforeAll(async () => {
  redis = await RedisProcess.start();
});
afterAll(() => redis.dispose());

async function startApp(name: string): Promise<number> {
  const env = {
    PORT: '0',
    RKC_TOKEN: 'token',
    RKC_RUN_ID: 'r1',
    RKC_WORKLOAD: name === 'bullmq' ? name : 'queue',
    REDIS_MODE: name === 'bullmq' ? 'auto' : 'single',
    REDIS_HOST: '127.0.0.1',
    REDIS_PORT: String(redis.port),
  };
  if (name === 'built-in') {
    const app = await startHitCounter({ ...env, COMMAND_TIMEOUT_MS: '20000' }, '127.0.0.1');
    onTestFinished(() => app.stop(0, 1000));
    return app.port;
  }
  const folder = join(clients, name === 'bullmq' ? 'ioredis' : name);
  const child = spawn(process.execPath, [join(clients, 'server.cjs'), folder], {
    env: { ...env, LISTEN_HOST: '127.0.0.1' },
    stdio: ['ignore', 'pipe', 'ignore'],
  });
  onTestFinished(() => void child.kill());
  const [line] = await once(child.stdout, 'data');
  return Number(/\d+/.exec(String(line))?.[0]);
}

async function open(name: string, key: string) {
  const port = await startApp(name);
  const get = (path: string, headers: Record<string, string> = tokenHeader('token')) =>
    fetch(`http://127.0.0.1:${port}${path}`, { headers });
  const report = async (after: number) =>
    (await (await get(`/deliveries?after=${after}&key=${key}`)).json()) as DeliveryReport;
  return {
    get,
    report,
    add: (opId: string) =>
      waitFor({ what: 'a job', timeoutMs: 30_000, everyMs: 50, signal }, async () => {
        const { headers } = await get(`/?key=${key}`, { ...tokenHeader('token'), 'x-op-id': opId });
        return headers.get('x-outcome') === 'ok'
          ? { done: true, value: undefined }
          : { done: false, seen: `${headers.get('x-error')}` };
      }),
    processed: (count: number) =>
      waitFor({ what: 'deliveries', timeoutMs: 30_000, everyMs: 50, signal }, async () => {
        const ids = (await report(0)).jobs.map(([opId]) => opId);
        return ids.length >= count
          ? { done: true, value: ids.sort() }
          : { done: false, seen: ids.join() };
      }),
  };
}

const streamApps = ['built-in', 'ioredis', 'node-redis'];

test.each([...streamApps, 'bullmq'])(
  '%s reports each delivery until it is confirmed',
  async (name) => {
    const app = await open(name, `rkc:r1:${name}`);
    await app.add('r1:1');
    await app.add('r1:2');
    expect(await app.processed(2)).toEqual(['r1:1', 'r1:2']);
    expect(await app.report(2)).toMatchObject({ first: 2, jobs: [] });
    expect((await app.get('/deliveries?key=theirs')).status).toBe(403);
    expect((await app.get('/deliveries', {})).status).toBe(401);
  },
);

test.each(streamApps)('%s processes a job whose delivery was lost', async (name) => {
  const key = `rkc:r1:pending-${name}`;
  const app = await open(name, key);
  await app.add('r1:1');
  await redis.call('XGROUP', 'CREATE', streamKey(key), 'jobs', '0');
  await redis.call('XREADGROUP', 'GROUP', 'jobs', 'c0', 'STREAMS', streamKey(key), '>');
  expect(await app.processed(1)).toEqual(['r1:1']);
});
