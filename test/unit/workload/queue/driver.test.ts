import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import type { EventBody } from '../../../../src/model/event.ts';
import type { Driver, DriverContext, RunServices } from '../../../../src/workload/driver.ts';
import { openBullmq, openQueue } from '../../../../src/workload/queue/driver.ts';

/** The final read of a queue with `count` jobs. Each wait takes 10 s, and each poll shows one job. */
async function readFinal(open: Driver, count: number, shipped = false) {
  let polls = 0;
  const server = createServer((_, response) => {
    response.end(JSON.stringify({ instance: 'a', first: polls, jobs: [[`op${++polls}`, 0]] }));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo;
  const events: EventBody[] = [];
  let nowUs = 0;
  const sleep = async () => {
    nowUs += 10e6;
  };
  const context = {
    runId: 'r',
    setup: { app: { service: 'app' }, shipped, token: 't' },
    provider: { endpoint: async () => ({ host: '127.0.0.1', port }) },
    topology: { shards: () => [{ name: 's' }], keyFor: (prefix: string) => `${prefix}k` },
    recorder: { record: (body: EventBody) => events.push(body) },
    clock: { nowUs: () => nowUs, sleep },
    signal: new AbortController().signal,
  } as unknown as DriverContext;
  const reply = Array.from({ length: count }, (_, at) => at + 1).map((n) => [
    `${n}-0`,
    ['event', 'added', 'jobId', `${n}`, 'name', `op${n}`, 'op', `op${n}`],
  ]);
  const unlinked: string[] = [];
  const services = {
    readDeadlineUs: () => 0,
    readThroughEveryPod: async () => {},
    async askOwner(_: string, [command, ...keys]: readonly string[]) {
      if (command === 'UNLINK') unlinked.push(...keys);
      return { owner: { node: 'n' }, answer: { ok: true, reply } };
    },
  } as unknown as RunServices;
  await (await open(context, services)).readFinal(new Map());
  return { events, unlinked };
}

test("the hashes of BullMQ's jobs are deleted from a user's Redis, and only there", async () => {
  const { unlinked } = await readFinal(openBullmq, 450);
  expect(new Set(unlinked).size).toBe(450);
  expect(unlinked.at(-1)).toBe('{rkc:r:k}:jobs:450');
  expect((await readFinal(openBullmq, 3, true)).unlinked).toEqual([]);
  expect((await readFinal(openQueue, 3)).unlinked).toEqual([]);
});

test('the wait for slow consumers ends, and does not report them as idle', async () => {
  expect((await readFinal(openQueue, 3)).events.at(-1)).toMatchObject({ idleMs: 0 });
  const { events } = await readFinal(openQueue, 450);
  expect(events.filter((event) => 'idleMs' in event)).toEqual([]);
  expect(events.at(-1)).toMatchObject({ text: expect.stringContaining('437 jobs behind') });
});
