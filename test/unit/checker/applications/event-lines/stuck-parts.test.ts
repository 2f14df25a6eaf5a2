import { describe, expect, it } from 'vitest';
import { evaluate } from '../../../../../src/checker/evaluate.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { podOf } from '../../../run/applications/event-lines/printing-pods.ts';
import { check } from '../../judging.ts';
import { scriptRun } from '../../script.ts';
import { judgeLines, linesOf, type Printed, queue, redis, ticks, turns } from './printed.ts';

const held = { releasedMs: 50_000, backMs: 56_000 };
const resumes = (...printed: (readonly Printed[])[]) =>
  check(judgeLines(printed.flat(), held), 'work-resumes');
const jobs = (
  timesMs: readonly number[],
  pod: (ms: number) => string,
  doneMs = (ms: number) => ms + 10,
) =>
  timesMs.flatMap((ms): Printed[] => [
    [ms, pod(ms), 'enqueued', `other-${ms}`],
    [doneMs(ms), 'worker-1', 'done', `other-${ms}`],
  ]);

describe('a producer beside a working one', () => {
  it('fails if it hangs until the release', () => {
    expect(
      resumes(
        queue(),
        jobs(ticks(51_000), () => 'web-2'),
      ).headline,
    ).toContain('enqueued no job in web-2');
    expect(
      resumes(
        queue(),
        jobs(ticks(), () => 'web-2'),
      ).verdict,
    ).toBe('pass');
  });

  it.each([
    ['inconclusive', 'falls silent', jobs(ticks(Infinity), () => 'web-2')],
    ['pass', 'is short-lived', jobs(ticks(), (ms) => `web-${Math.floor(ms / 3000)}`)],
    ['pass', 'hands its work over', jobs(ticks(), (ms) => (ms < redis.downMs ? 'web-2' : 'web-1'))],
  ])('is %s as a process that %s', (verdict, _, other) => {
    const lines = linesOf([...queue(), ...other]);
    const sources = lines.sources.map((one) => ({ ...one, name: one.pod, pod: one.workload }));
    expect(evaluate({ ...scriptRun(held), eventLines: { ...lines, sources } }).verdict).toBe(
      verdict,
    );
  });
});

it.each([
  ['inconclusive', 'is never taken again', Infinity, () => 'billing'],
  ['fail', 'is taken only after the release', 51_000, () => 'billing'],
  ['pass', 'is taken again', redis.backMs, () => 'billing'],
  ['pass', 'is taken once', redis.backMs, (ms: number) => `order-${ms}`],
  ['pass', 'is short-lived', redis.backMs, (ms: number) => `order-${Math.floor(ms / 3000)}`],
])('the result is %s if a second lock %s', (verdict, _, backMs, name) => {
  const grants = ticks(backMs).map((ms): Printed => [ms, 'locker-0', 'acquired', name(ms), 100]);
  expect(resumes(turns(), grants).verdict).toBe(verdict);
});

it.each<[string, string, (ms: number) => number]>([
  ['fail', 'stands until the release', (ms) => (ms < redis.downMs ? ms : Math.max(ms, 51_000))],
  ['inconclusive', 'resumes late', (ms) => (ms < redis.downMs ? ms : Math.max(ms, 45_000))],
  ['pass', 'resumes in time', (ms) => (ms < redis.downMs ? ms : Math.max(ms, 32_000))],
  ['pass', 'is scheduled', (ms) => ms + 24_000],
  ['pass', 'is done in batches', (ms) => Math.ceil((ms + 10_000) / 31_000) * 31_000 - 10_000],
])('the result is %s if a second queue %s', (verdict, _, doneMs) => {
  expect(
    resumes(
      queue(),
      jobs(ticks(), () => 'web-1', doneMs),
    ).verdict,
  ).toBe(verdict);
});

it.each([true, false])('an idle pod gets a warning unless it was deleted: %s', (terminating) => {
  const event: RunEvent = {
    atUs: 21e6,
    kind: 'pod',
    part: 'other',
    pod: { ...podOf('worker-2'), terminating },
  };
  const { warnings } = judgeLines(
    queue({ worker: (ms) => (ms < redis.downMs ? 'worker-2' : 'worker-1') }),
    {
      events: (all) => [...all, event].sort((a, b) => a.atUs - b.atUs),
    },
  );
  expect(warnings.some(({ id }) => id === 'worker-pod-idle')).toBe(!terminating);
});

it.each([
  { verdict: 'inconclusive', what: 'kept running', atS: 2, change: { nodeName: 'node-2' } },
  { verdict: 'pass', what: 'was deleted', atS: 21, change: { terminating: true } },
  { verdict: 'pass', what: 'lost power', atS: 2, change: { nodeName: 'node-1' } },
])('a fault is $verdict if the pod of a silent producer $what', ({ verdict, atS, change }) => {
  const pod = { ...podOf('web-2'), ...change };
  const event: RunEvent = { atUs: atS * 1e6, kind: 'pod', part: 'other', pod };
  const evaluation = judgeLines([...queue(), ...jobs(ticks(Infinity), () => 'web-2')], {
    name: 'node-stop',
    events: (all) => [...all, event].sort((a, b) => a.atUs - b.atUs),
  });
  expect(check(evaluation, 'work-resumes').verdict).toBe(verdict);
});
