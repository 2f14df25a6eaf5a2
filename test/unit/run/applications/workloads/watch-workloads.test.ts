import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { EventBody } from '../../../../../src/model/event.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { WorkloadContext } from '../../../../../src/run/applications/workloads/await-proof.ts';
import { jobState } from '../../../../../src/run/applications/workloads/job-state.ts';
import { followWorkloads } from '../../../../../src/run/applications/workloads/watch-workloads.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import {
  backingOff,
  ended,
  jobPod,
  runs,
  workerPod,
} from '../../../checker/applications/workload-pods.ts';
import { judgeWorkloads } from './simulated-app.ts';
import { steppedClock } from './stepped-clock.ts';

const jobWith = (...types: readonly string[]): KubeObject =>
  ({
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'test' },
    status: { conditions: types.map((type) => ({ type, status: 'True', reason: 'Why' })) },
  }) as KubeObject;

interface Script {
  readonly before: EventBody;
  /** By the second after the fault. The wait begins at once, and its deadline is at 30 s. */
  readonly after: Readonly<Record<number, EventBody>>;
  readonly jobFailsAtS?: number;
  /** Answers in place of the default cluster. */
  readonly list?: (kind: string, nowS: number) => readonly object[];
  readonly isLastFault?: boolean;
  readonly recovered?: boolean;
}

/** Runs one fault on a clock that jumps, and returns the events and how long the wait took, s. */
async function watched({
  before,
  after,
  jobFailsAtS = Infinity,
  recovered = true,
  isLastFault,
  list,
}: Script) {
  const clock = steppedClock();
  const recorder = openRecorder(clock, -1e6, { write() {} } as unknown as NdjsonWriter);
  const context: WorkloadContext = {
    recorder,
    clock,
    signal: new AbortController().signal,
    progress: { status() {} } as unknown as WorkloadContext['progress'],
    redact: (text) => text.replaceAll('hunter2', '***'),
    countErrors: async () => new Map(),
    provider: {
      list: async (kind) =>
        (list?.(kind, clock.wallMs() / 1000) as KubeObject[] | undefined) ??
        (kind === 'Pod'
          ? [{ ...jobWith(), kind, metadata: { name: 'worker-5d-a', uid: 'worker-5d-a' } }]
          : [clock.wallMs() >= jobFailsAtS * 1000 ? jobWith('Failed') : jobWith()]),
      logs: async () => 'Error: redis://:hunter2@redis refused\n',
    },
  };
  const declarations = ['Deployment/worker', 'Job/test', 'CronJob/tick'].map((name) => ({
    object: jobWith(),
    workload: { name, names: 'Service redis' },
  }));
  recorder.record(before, 0);
  await using watcher = followWorkloads(context, declarations, false);
  await watcher.beforeFault('f1');
  const fault = { kind: 'fault', faultId: 'f1', name: 'master-delete', hold: 'auto' } as const;
  recorder.record({ ...fault, stage: 'inject', targets: [], predicted: null, detail: '' });
  if (recovered) recorder.record({ kind: 'phase', name: 'window', edge: 'begin', faultId: 'f1' });
  if (after[0]) recorder.record(after[0]);
  let waitedS: number | null = null;
  const healed = { faultId: 'f1', injectedUs: 1e6, healedUs: 1e6, deadlineMs: 30_000 };
  const waiting = watcher
    .afterFault(healed)
    .then(() => (isLastFault ? watcher.finish() : undefined))
    .finally(() => {
      waitedS = clock.wallMs() / 1000;
    });
  for (await setImmediate(); waitedS === null; await setImmediate()) {
    clock.advance(500);
    const event = after[clock.wallMs() / 1000];
    if (event) recorder.record(event);
    clock.wake();
  }
  await waiting;
  return { waitedS, events: recorder.events };
}

const crashed = workerPod(backingOff(0));

test.each<[string, Omit<Script, 'before'>, number]>([
  ['not at all for a workload that is ready', { after: {} }, 0],
  [
    'until a restarted one has outlived its crashed run',
    { after: { 0: crashed, 10: workerPod(runs(1)) } },
    16.5,
  ],
  ['until the deadline for one that stays down', { after: { 0: crashed } }, 30],
  [
    'on for one that is ready only between two crashes',
    { after: { 0: crashed, 10: workerPod(runs(1)), 12: workerPod(backingOff(1)) } },
    30,
  ],
  ['not at all when Redis did not recover', { after: { 0: crashed }, recovered: false }, 0],
])('waits %s', async (_, script, seconds) => {
  const { waitedS, events } = await watched({ before: workerPod(), ...script });
  expect(waitedS).toBe(seconds);
  expect(events.at(-1)).toMatchObject({ kind: 'workloads-watched', deadlineUs: 31e6 });
});

test('waits out the back-off of a client that was down before the fault', async () => {
  const after = { 80: workerPod(runs(1)) };
  const { events } = await watched({ before: crashed, after, isLastFault: true });
  expect(judgeWorkloads(events).states).toEqual(['works']);
});

test("ends the wait when a Job has failed, and keeps its pod's last lines without secrets", async () => {
  const after = { 0: jobPod('test-a', ended(1)) };
  const { waitedS, events } = await watched({ before: jobPod('test-a'), after, jobFailsAtS: 2 });
  expect(waitedS).toBe(2);
  expect(events.filter(({ kind }) => kind === 'job' || kind === 'workload-log')).toMatchObject([
    { state: 'running' },
    { pod: 'test-a', lines: ['Error: redis://:***@redis refused'] },
    { state: 'failed', reason: 'Why' },
  ]);
});

test.each<[string, Partial<Script>, number]>([
  ['not while faults are to come', {}, 0],
  ['until it ends', { isLastFault: true, jobFailsAtS: 12 }, 12],
  ['no longer than the recovery deadline', { isLastFault: true }, 30],
])('waits for a running Job %s', async (_, script, seconds) => {
  const { waitedS } = await watched({ before: jobPod('test-a'), after: {}, ...script });
  expect(waitedS).toBe(seconds);
});

test.each([
  ['FailureTarget', 'failed'],
  ['SuccessCriteriaMet', 'complete'],
  ['Suspended', 'suspended'],
])('a Job with the condition %s is %s', (type, state) => {
  expect(jobState(jobWith(type)).state).toBe(state);
});

const about = (uid: string, reason: string) => ({ involvedObject: { uid }, reason });

test.each<[string, object[] | null, string]>([
  ['its completion', [about('j', 'FailedCreate'), about('j', 'Completed')], 'complete'],
  ['its failure', [about('j', 'BackoffLimitExceeded')], 'failed'],
  ['only an earlier Job of its name', [about('old', 'Completed')], 'running'],
  ['nothing, being forbidden', null, 'running'],
])('a deleted Job whose late Events show %s', async (_, reported, state) => {
  const list = (kind: string, nowS: number) => {
    if (kind === 'Job') return nowS < 3 ? [{ metadata: { name: 'test', uid: 'j' } }] : [];
    if (reported === null) throw new Error('forbidden');
    return nowS < 4 ? [] : reported;
  };
  const { events, waitedS } = await watched({
    before: jobPod('test-a'),
    after: {},
    list,
    isLastFault: true,
  });
  expect(events.findLast(({ kind }) => kind === 'job')).toMatchObject({ state, deleted: true });
  expect(waitedS).toBeLessThan(30);
  expect(judgeWorkloads(events).verdicts).toEqual([state === 'complete' ? 'pass' : 'inconclusive']);
});

test.each([
  ['Completed', 'pass'],
  ['DeadlineExceeded', 'inconclusive'],
  ['SuccessfulCreate', 'inconclusive'],
])(
  "a CronJob's Job that was never listed and has the Event %s gives %s",
  async (reason, verdict) => {
    const owner = { kind: 'Job', name: 'tick-29000000' };
    const pod = workerPod({}, { name: 'tick-a', owner, labels: { 'controller-uid': 'j' } });
    const list = (kind: string, nowS: number) =>
      kind === 'Job' ? [nowS < 20 ? jobWith() : jobWith('Complete')] : [about('j', reason)];
    const { events } = await watched({
      before: jobPod('test-a'),
      after: { 2: pod },
      list,
      isLastFault: true,
    });
    expect(judgeWorkloads(events).verdicts).toEqual([verdict]);
  },
);
