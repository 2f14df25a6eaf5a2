import { expect, test } from 'vitest';
import type { EventBody, RunEvent } from '../../../../../src/model/event.ts';
import type { Clock } from '../../../../../src/platform/clock.ts';
import type { Target } from '../../../../../src/pod/observer/observer-protocol.ts';
import type { RunContext } from '../../../../../src/run/context.ts';
import { followPods } from '../../../../../src/run/setup/start/deploy.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { podState } from '../../../checker/script-cluster.ts';
import { ipOf } from '../../../checker/script-plan.ts';

/** A clock that advances only in sleeps. */
const clock = (): Clock => {
  let us = 0;
  return {
    nowUs: () => us,
    wallMs: () => us / 1000,
    sleep: async (ms) => {
      us += ms * 1000;
    },
  };
};
const pod = (index: number): EventBody => ({
  kind: 'pod',
  part: 'redis',
  pod: podState(index, ipOf(0)),
});
const settled = () => new Promise((resolve) => setImmediate(resolve));

test('retries the targets until the observer accepts them', async () => {
  const time = clock();
  const written: RunEvent[] = [];
  const recorder = openRecorder(time, 0, {
    write: (event: unknown) => written.push(event as RunEvent),
    close: async () => {},
  } as unknown as Parameters<typeof openRecorder>[2]);
  const context = {
    recorder,
    clock: time,
    signal: new AbortController().signal,
    setup: { redisPorts: new Map([['redis', 6379]]), sentinelPorts: new Map() },
  } as unknown as Pick<RunContext, 'recorder' | 'setup' | 'clock' | 'signal'>;
  const told: (readonly Target[])[] = [];
  let refusals = 3;
  const stop = followPods(context, {
    setTargets: async (targets) => {
      if (targets.length > 0 && refusals-- > 0) throw new Error('lost');
      told.push(targets);
    },
  });
  recorder.record(pod(1));
  await settled();
  expect(told.at(-1)?.map(({ uid }) => uid)).toEqual(['uid-1']);
  expect(time.nowUs()).toBe((100 + 200 + 400) * 1000);
  const times = told.length;
  recorder.record(pod(1));
  await settled();
  expect(told).toHaveLength(times);
  recorder.record(pod(2));
  await settled();
  expect(told.at(-1)?.map(({ uid }) => uid)).toEqual(['uid-1', 'uid-2']);
  stop();
  recorder.record(pod(3));
  await settled();
  expect(told).toHaveLength(times + 1);
});

test.each([
  ['stopped', 'terminated', ipOf(1), ['uid-2']],
  ['stopped, beside a pod with another address,', 'terminated', ipOf(2), ['uid-1', 'uid-2']],
  ['still running', 'running', ipOf(1), ['uid-1', 'uid-2']],
])(
  'a deleted pod that is %s is polled unless another has its address',
  async (_, state, ip, uids) => {
    const time = clock();
    const recorder = openRecorder(time, 0, { write: () => {} });
    const setup = { redisPorts: new Map([['redis', 6379]]), sentinelPorts: new Map() };
    const { signal } = new AbortController();
    const old = { ...pod(1).pod, ips: [ipOf(1)], terminating: true };
    const containers = old.containers.map((one) => ({ ...one, state }));
    recorder.record({ ...pod(1), pod: { ...old, containers } });
    recorder.record({ ...pod(2), pod: { ...pod(2).pod, ips: [ip] } });
    const told = Promise.withResolvers();
    const stop = followPods({ recorder, setup, clock: time, signal }, { setTargets: told.resolve });
    expect((await told.promise).map(({ uid }) => uid)).toEqual(uids);
    stop();
  },
);
