import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { DeadlineError } from '../../../../../src/model/errors.ts';
import { startAnsweringThread } from '../../../../../src/platform/answering-thread.ts';
import { systemClock } from '../../../../../src/platform/clock.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import {
  askChecker,
  type JudgingContext,
  startJudge,
} from '../../../../../src/run/fault/judge/judge.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { plan } from '../../../checker/script-plan.ts';
import { objectOf, watchedPods } from '../../watch/watched-pods.ts';
import { recordedFault, recordedHistory } from '../recorded-fault.ts';

/** Goal: judging holds nothing up, and its answers do not depend on the thread. Method: real threads. */
const dir = mkdtempSync(join(tmpdir(), 'rkc-judge-'));
afterAll(() => rmSync(dir, { recursive: true, force: true }));

function fakeJudge(name: string, onQuestion: string): string {
  const entry = join(dir, `${name}.cjs`);
  const listener = `(message) => { if (message.question) ${onQuestion} }`;
  writeFileSync(entry, `require('node:worker_threads').parentPort.on('message', ${listener});`);
  return entry;
}
const blocking = fakeJudge(
  'blocking',
  'Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0)',
);

/** Asks about a recording, of which the first half was there before the judge started. */
async function answers(name: string, entry?: string) {
  const { report, events } = recordedFault(name);
  const clock = { ...systemClock, nowUs: () => events.at(-1)?.atUs ?? 0 };
  const recorder = openRecorder(clock, 0, { write() {} } as unknown as NdjsonWriter);
  const context = {
    ...{ plan: report.plan, recorder, state: {}, signal: new AbortController().signal },
    setup: { topology: report.environment.topology },
    history: { soFar: () => recordedHistory(name) },
  } as unknown as JudgingContext;
  const half = Math.floor(events.length / 2);
  for (const event of events.slice(0, half)) recorder.record(event, event.atUs);
  using _judge = startJudge(context, entry);
  for (const event of events.slice(half)) recorder.record(event, event.atUs);
  const failed = [
    await askChecker(context, 'hasFailedFault'),
    await askChecker(context, 'hasFailedForGood'),
  ];
  return { failed, notes: recorder.events.slice(events.length) };
}

test.each([
  ['no-rewrite', true],
  ['control-sentinels-restart', false],
])('the thread finds that %s has failed: %s', { timeout: 120_000 }, async (name, hasFailed) => {
  expect(await answers(name)).toEqual({ failed: [hasFailed, hasFailed], notes: [] });
});

test.each([
  ['does not start', join(dir, 'missing.cjs')],
  ['throws', fakeJudge('throwing', 'throw new Error("out of order")')],
  ['exits', fakeJudge('exiting', 'process.exit(0)')],
])('a thread that %s hides no failure, and is noted once', async (_, entry) => {
  expect(await answers('no-rewrite', entry)).toMatchObject({
    failed: [true, true],
    notes: [{ text: expect.stringContaining('its thread failed') }],
  });
});

test('the pods are listed while a judge stays pending, until the run is aborted', async () => {
  await using watched = watchedPods([objectOf('Pod', 'p', '1')]);
  const abort = new AbortController();
  const context = { ...watched.context, plan, signal: abort.signal };
  using _judge = startJudge(context, blocking);
  const pending = askChecker(context, 'baselineShortfall');
  await vi.waitUntil(() => watched.lists().length >= 2, { timeout: 30_000 });
  abort.abort(new Error('aborted'));
  await expect(pending).rejects.toThrow('aborted');
});

test('a thread that misses its deadline is given up', async () => {
  using thread = startAnsweringThread(blocking, 20);
  const { signal } = new AbortController();
  await expect(thread.ask('first', signal)).rejects.toThrow(DeadlineError);
});
