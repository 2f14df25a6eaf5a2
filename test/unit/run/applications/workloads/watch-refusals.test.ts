import { expect, test } from 'vitest';
import { timelinesOf } from '../../../../../src/checker/applications/workloads/timeline.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { WorkloadContext } from '../../../../../src/run/applications/workloads/await-proof.ts';
import { watchRefusals } from '../../../../../src/run/applications/workloads/watch-refusals.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { workerPod } from '../../../checker/applications/workload-pods.ts';
import { steppedClock } from './stepped-clock.ts';

/** Redis recovers at 0 s, the wait begins at 10 s, and its deadline is at 40 s. */
async function watched(
  linesAt: (nowS: number) => number,
  countAt: ((nowS: number) => number) | null = linesAt,
  connectedTo: readonly ('master' | 'replica')[] = [],
  line = "hunter2: You can't write against a read only replica.\n",
) {
  const clock = steppedClock();
  const nowS = () => clock.wallMs() / 1000;
  const recorder = openRecorder(clock, 0, { write() {} } as unknown as NdjsonWriter);
  const context = {
    recorder,
    clock: { ...clock, sleep: async (ms: number) => clock.advance(ms) },
    signal: new AbortController().signal,
    progress: { status() {} },
    redact: (text: string) => text.replaceAll('hunter2', '***'),
    provider: { logs: async () => line.repeat(linesAt(nowS())) },
    countErrors: async () => new Map([['redis-0', countAt && { READONLY: countAt(nowS()) }]]),
  } as unknown as WorkloadContext;
  recorder.record(workerPod());
  const workloads = [{ workload: 'Deployment/worker', pods: 1, connections: 1 }];
  const servers = connectedTo.map((role) => ({
    pod: 'redis-0',
    role,
    workloads,
    unknownAddresses: 0,
  }));
  recorder.record({ kind: 'connections-recovered', servers });
  const watch = await watchRefusals(context, 'f1', () =>
    timelinesOf(recorder.events, { fromUs: 0, toUs: Infinity }),
  );
  clock.advance(10_000);
  await watch.settle(40e6);
  return { endS: nowS(), events: recorder.events.slice(2) };
}

test('does not wait for a client that was refused only in the outage', async () => {
  expect(await watched(() => 50)).toEqual({ endS: 10, events: [] });
});

test('waits through the long back-off of a client, unless it has reached a master', async () => {
  const slow = (nowS: number) => 1 + Math.floor(nowS / 32);
  expect((await watched(slow, slow, ['replica'])).events).toMatchObject([{ error: 'READONLY' }]);
  expect(await watched(() => 1, null, ['master'])).toEqual({ endS: 10, events: [] });
});

test('lets a client get over its refusals until the deadline', async () => {
  expect((await watched((nowS) => Math.min(nowS, 39))).events).toEqual([]);
});

test("does not blame a pod for other clients' refusals", async () => {
  expect(
    (
      await watched(
        () => 0,
        (nowS) => nowS,
      )
    ).events,
  ).toEqual([]);
});

test.each([
  [4, undefined],
  [0, () => 7],
  [null, null],
])('records a lasting refusal, of which the servers counted %s', async (counted, countAt) => {
  const { events } = await watched((nowS) => Math.floor(nowS / 10), countAt);
  const lines = [expect.stringMatching(/^\*\*\*: You/)];
  expect(events).toMatchObject([{ kind: 'workload-refused', error: 'READONLY', counted, lines }]);
});

test('says that a log could not be read', async () => {
  const { events } = await watched(() => {
    throw new Error('forbidden');
  });
  expect(events[0]).toMatchObject({ kind: 'unwatched', subject: { name: 'Deployment/worker' } });
});

test.each([
  ['job failed: Authentication required.', ['master'], [{ error: 'NOAUTH', isBare: true }]],
  ['AUTH <password> called without any password configured', [], [{ error: 'ERR AUTH' }]],
  ["No master found for 'main'", [], [{ error: 'connection errors' }]],
  ['job loop: Connection is closed.', [], [{ error: 'connection errors' }]],
  ['job loop: The client is closed', [], [{ error: 'connection errors' }]],
  ['Error 111 connecting to kv:6380. Connection refused.', [], [{ error: 'connection errors' }]],
  ['Error: connect ECONNREFUSED 10.0.0.4:6379', ['master'], []],
  ['Error: connect ECONNREFUSED 10.0.0.4:5432', [], []],
] as const)('a lasting "%s" with connections to %j', async (line, roles, expected) => {
  expect((await watched((nowS) => nowS, null, roles, `${line}\n`)).events).toMatchObject(expected);
});

test('does not wait for connection errors of the outage', async () => {
  expect((await watched(() => 9, null, ['replica'], 'Redis: connection refused\n')).endS).toBe(10);
});
