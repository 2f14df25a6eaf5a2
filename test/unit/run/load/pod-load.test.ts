import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer, type Server } from 'node:http';
import { type AddressInfo, connect, createServer as createRelay, type Socket } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { startGenerator } from '../../../../src/generator/generator.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import { notReported, type Operation } from '../../../../src/model/operation.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import { tokenHeader } from '../../../../src/pod/token.ts';
import { type PodLoadOptions, startPodLoad } from '../../../../src/run/load/generators/pod-load.ts';
import { startRecordedLoad } from '../../../../src/run/load/recorded-load.ts';
import { hitCounterProtocol, jobProtocol } from '../../../../src/workload/hit-counter.ts';
import { UserPattern } from '../../../../src/workload/http-counter/page/page-pattern.ts';
import { pageProtocol } from '../../../../src/workload/http-counter/page/page-request.ts';
import { slotOfId } from '../../../../src/workload/open-loop.ts';
import { folderOf } from '../../kube/manifest-files.ts';

/**
 * Goal: generator pods give one history without gaps or repeats, whatever happens to them.
 * Method: the real generators and a counting app on loopback, each generator behind a relay that
 * stands for its port-forward.
 */
const token = 'token';
const idPrefix = 't:';
const keys = ['a', 'b', 'c', 'd'];
const patiently = { timeout: 30_000 };
const zeroUs = systemClock.nowUs();
const nowUs = () => systemClock.nowUs() - zeroUs;
const slotOf = ({ id }: Pick<Operation, 'id'>) => slotOfId(idPrefix, id);

async function listen(server: Server | ReturnType<typeof createRelay>): Promise<string> {
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function startApp() {
  const arrivals: {
    readonly id: string;
    readonly atUs: number;
    readonly host?: string | undefined;
  }[] = [];
  const origin = await listen(
    createServer((request, response) => {
      const { host, 'x-op-id': id } = request.headers;
      arrivals.push({ id: String(id), atUs: nowUs(), host });
      response.setHeader('x-node', 'n@1');
      response.end(`I have been hit ${arrivals.length} times since deployment.`);
    }),
  );
  return { origin, arrivals };
}

async function startPod(index: number, clock = systemClock.nowUs) {
  const start = async () => {
    const service = await startGenerator({ RKC_TOKEN: token, PORT: '0' }, '127.0.0.1', clock);
    onTestFinished(() => service.stop(0, 0));
    return service;
  };
  const sockets = new Set<Socket>();
  const pod = {
    index,
    name: `generator-${index}`,
    origin: '',
    service: await start(),
    /** `answers`: polls arrive, and their answers are lost. */
    drops: 'nothing' as 'nothing' | 'answers' | 'everything',
    dropped: 0,
    async restart() {
      pod.service = await start();
      for (const socket of sockets) socket.destroy();
    },
  };
  pod.origin = await listen(
    createRelay((near) => {
      const far = connect(pod.service.port, '127.0.0.1');
      const relay = (from: Socket, to: Socket, droppedBy: string) => {
        sockets.add(from);
        from.on('error', () => {}).on('close', () => to.destroy());
        from.on('data', (data) => {
          if (pod.drops !== droppedBy) return void to.write(data);
          pod.dropped++;
          from.destroy();
        });
      };
      relay(near, far, 'everything');
      relay(far, near, 'answers');
    }),
  );
  return pod;
}

const startPods = (count: number) =>
  Promise.all(Array.from({ length: count }, (_, index) => startPod(index)));

/** Starts the load in `pods`, or in this process when there are none. */
async function startOn(pods: PodLoadOptions['pods'], more: Partial<PodLoadOptions> = {}) {
  const app = await startApp();
  const historyPath = `${await folderOf({})}/history.ndjson`;
  const live: Operation[] = [];
  const events: EventBody[] = [];
  const said: string[] = [];
  const options = {
    pods,
    token,
    keys,
    idPrefix,
    historyPath,
    nowUs,
    origin: app.origin,
    appOrigin: app.origin,
    protocol: hitCounterProtocol(),
    load: { rate: 300, requestTimeoutMs: 20_000, maxInFlight: 1000 },
    signal: new AbortController().signal,
    record: (event: EventBody) => void events.push(event),
    say: (text: string) => void said.push(text),
    onOperation: (operation: Operation) => void live.push(operation),
    onUnreported: () => {},
    onSample: () => {},
    onWriteFailure: () => {},
    ...more,
  };
  const load = await (pods.length > 0 ? startPodLoad(options) : startRecordedLoad(options));
  onTestFinished(load.drain);
  const awaitMore = (count: number) => {
    const wanted = live.length + count;
    return expect.poll(() => live.length, patiently).toBeGreaterThanOrEqual(wanted);
  };
  /** Drains, and returns the history by slot after checking what holds for every one. */
  const finish = async () => {
    await load.drain();
    const lines = (await readFile(historyPath, 'utf8')).trim().split('\n');
    const history = lines.map((line) => JSON.parse(line) as Operation);
    history.sort((a, b) => slotOf(a) - slotOf(b));
    expect(history.map(slotOf)).toEqual(history.map((_, slot) => slot));
    expect(new Set(app.arrivals.map(({ id }) => id)).size).toBe(app.arrivals.length);
    const unexplained = app.arrivals.filter(
      (arrival) => (history[slotOf(arrival)]?.outcome ?? 'rejected') === 'rejected',
    );
    expect(unexplained).toEqual([]);
    return history;
  };
  const lost = () => events.filter((event) => event.kind === 'generator-lost');
  return { ...app, load, events, said, awaitMore, finish, lost };
}

const quickLoss = {
  limits: { leaseMs: 1000, silenceMs: 500 },
  load: { rate: 300, requestTimeoutMs: 300, maxInFlight: 1000 },
};
const untilLost = (run: Awaited<ReturnType<typeof startOn>>) =>
  expect.poll(run.lost, patiently).not.toEqual([]);

test('the run itself, one generator and four send the same ids and keys at the same times', async () => {
  const schedules = await Promise.all(
    [0, 1, 4].map(async (count) => {
      const run = await startOn(await startPods(count));
      await run.awaitMore(120);
      const history = await run.finish();
      expect(history.filter(({ outcome }) => outcome !== 'ok')).toEqual([]);
      expect(history.map(({ generator }) => generator)).toEqual(
        history.map((_, slot) => (count === 0 ? undefined : slot % count)),
      );
      expect(run.load.acknowledged.get('a')).toBe(Math.ceil(history.length / 4));
      return history.slice(0, 120);
    }),
  );
  const [own = [], ...others] = schedules;
  const sinceFirstUs = (history: readonly Operation[], slot: number) =>
    (history[slot]?.intendedUs ?? 0) - (history[0]?.intendedUs ?? 0);
  for (const history of others) {
    expect(history.map(({ id, key }) => [id, key])).toEqual(own.map(({ id, key }) => [id, key]));
    const errorUs = Math.max(...history.map(({ clockErrorUs = 0 }) => clockErrorUs));
    for (const slot of own.keys()) {
      const apartUs = Math.abs(sinceFirstUs(history, slot) - sinceFirstUs(own, slot));
      expect(apartUs).toBeLessThanOrEqual(process.platform === 'linux' ? 0 : 4 * errorUs);
    }
  }
});

test('the limit in flight is shared, and every generator reports its clock and samples', async () => {
  const run = await startOn(await startPods(3));
  await run.awaitMore(10);
  const history = await run.finish();
  expect(run.events[0]).toEqual({ kind: 'generators', count: 3, maxInFlight: 333 });
  for (const generator of [0, 1, 2]) {
    const own = run.events.filter((event) => 'generator' in event && event.generator === generator);
    expect([own[0]?.kind, own.at(-1)?.kind]).toEqual(['generator-clock', 'generator-clock']);
    const started = own.reduce((sum, one) => sum + (one.kind === 'generator' ? one.started : 0), 0);
    expect(started).toBe(history.filter((one) => one.generator === generator).length);
  }
});

test('on clocks that are far apart or step, each widened interval contains the true time', async () => {
  let stepUs = 0;
  const run = await startOn([
    await startPod(0, () => systemClock.nowUs() + 3_600_000_000),
    await startPod(1, () => systemClock.nowUs() - 7_000_000 + stepUs),
  ]);
  await run.awaitMore(60);
  stepUs = 400_000;
  await run.awaitMore(200);
  const history = await run.finish();
  const outside = run.arrivals.filter((arrival) => {
    const { startUs = 0, endUs = 0, clockErrorUs = 0 } = history[slotOf(arrival)] ?? {};
    return arrival.atUs < startUs - clockErrorUs || arrival.atUs > endUs + clockErrorUs;
  });
  expect(outside).toEqual([]);
});

test('answers that are lost on their way cost no operation and repeat none', async () => {
  const pod = await startPod(0);
  const run = await startOn([pod]);
  await run.awaitMore(20);
  pod.drops = 'answers';
  await expect.poll(() => pod.dropped, patiently).toBeGreaterThan(2);
  pod.drops = 'nothing';
  await run.awaitMore(20);
  expect((await run.finish()).filter(({ outcome }) => outcome !== 'ok')).toEqual([]);
  expect(run.lost()).toEqual([]);
});

test('a terminated pod hands over what it sent; its other slots are indeterminate', async () => {
  const pods = await startPods(4);
  const run = await startOn(pods);
  await run.awaitMore(40);
  await pods[2]?.service.stop(0, 1000);
  await untilLost(run);
  await run.awaitMore(60);
  const history = await run.finish();
  expect(run.lost()).toMatchObject([{ generator: 2, reason: 'its pod was terminated' }]);
  expect(run.said).toEqual([expect.stringMatching(/^generator 2 of 4 is lost: .* left for c$/)]);
  expect(run.load.starved).toEqual(new Set(['c']));
  const failed = history.filter(({ outcome }) => outcome !== 'ok');
  expect(failed.length).toBeGreaterThan(10);
  for (const one of failed) {
    expect(one).toMatchObject({ generator: 2, outcome: 'indeterminate', error: notReported });
  }
  expect(history.length - failed.length).toBe(run.arrivals.length);
});

test('a generator that is cut off stops at its lease, and the history has all that it sent', async () => {
  const pods = await startPods(3);
  const run = await startOn(pods, quickLoss);
  await run.awaitMore(30);
  for (const pod of pods.slice(1, 2)) pod.drops = 'answers';
  // Drained at once, so that the end comes before the slots that the lease still allows.
  await expect.poll(() => pods[1]?.dropped, patiently).toBeGreaterThan(0);
  for (const pod of pods.slice(1, 2)) pod.drops = 'everything';
  const history = await run.finish();
  expect(run.lost()).toMatchObject([
    { generator: 1, reason: expect.stringContaining('did not answer') },
  ]);
  expect(run.load.starved).toEqual(new Set()); // three generators take turns on four keys
  const unreported = run.arrivals.filter((one) => history[slotOf(one)]?.error === notReported);
  expect(unreported.length).toBeGreaterThan(0);

  // The generator still lives. Another load shows that time passes without a request from it.
  const arrived = run.arrivals.length;
  await (await startOn([])).awaitMore(60);
  expect(run.arrivals.length).toBe(arrived);
});

test('a restarted generator is lost, and is never started again', async () => {
  const pods = await startPods(2);
  const run = await startOn(pods, { ...quickLoss, limits: { leaseMs: 1000, silenceMs: 30_000 } });
  await run.awaitMore(20);
  await pods[0]?.restart();
  await untilLost(run);
  await run.finish();
  expect(run.lost()).toMatchObject([{ generator: 0, reason: 'its process was restarted' }]);
});

test('a generator needs the token, and starts once', async () => {
  const pod = await startPod(0);
  await expect(startOn([pod], { token: 'other' })).rejects.toThrow(/generator-0: .*HTTP 401/);
  const start = await fetch(`${pod.origin}/start`, {
    method: 'POST',
    headers: tokenHeader(token),
    body: JSON.stringify({ boot: 'of the pod before it' }),
  });
  expect([start.status, await start.text()]).toEqual([403, 'this start is for another process\n']);
  await (await startOn([pod])).awaitMore(1);
  await expect(startOn([pod])).rejects.toThrow(/starts only once/);
});

test('a generator names the host under which the run found the app', async () => {
  const run = await startOn(await startPods(1), { origin: 'http://localhost:8000' });
  await run.awaitMore(1);
  expect(run.arrivals[0]?.host).toBe('localhost:8000');
});

const page = { origin: '', path: '/', headers: {}, pattern: new UserPattern('hit (\\d+)') };
test.each([
  ['a job', jobProtocol({}), { outcome: 'ok', value: null, node: 'n@1' }],
  ['a page', pageProtocol(page), { outcome: 'ok', value: expect.any(Number), node: 'n@1' }],
  ['a page whose x-node is no server', pageProtocol(page, false), { outcome: 'ok', node: null }],
])('a generator reads the answer to %s as the run does', async (_, protocol, expected) => {
  const run = await startOn(await startPods(1), { protocol });
  await run.awaitMore(1);
  expect((await run.finish())[0]).toMatchObject(expected);
  expect(run.load.invalid?.()).toBeNull();
});

test('a --pattern that is too slow in a generator makes the history invalid', async () => {
  const pattern = new UserPattern(String.raw`(?:.*)*(\d+) visits`);
  const run = await startOn(await startPods(1), { protocol: pageProtocol({ ...page, pattern }) });
  await run.awaitMore(1);
  await run.load.drain();
  expect(run.load.invalid?.()?.message).toContain('takes too long');
});
