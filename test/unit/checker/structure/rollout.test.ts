import { expect, test } from 'vitest';
import { convergenceFindings, recoveryOf } from '../../../../src/checker/structure/convergence.ts';
import { withResumedRollout } from '../../../../src/checker/structure/rollout.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { victim } from '../script-plan.ts';
import { indexedFault } from '../small-index.ts';
import { bareIndex, podAt, us, violationsFrom } from './bare-index.ts';

/** The checker's deadline for a rollout (30 s) is the run's. The fault begins at 10 s. */
const { pod: next } = podAt(0, 1);
const targets = [victim, { ...victim, pod: next.name, uid: next.uid }];

function judged(events: readonly RunEvent[], endsAt = 100) {
  const run = bareIndex(events);
  const confirmed = new Set([victim.uid]);
  const fault = indexedFault({ name: 'upgrade', targets, confirmed, endUs: us(endsAt) });
  return convergenceFindings(run, fault, recoveryOf(run, fault))[0];
}

const progress = (last: number, at: number, stalled: boolean): RunEvent => ({
  kind: 'rollout-progress',
  atUs: us(at),
  faultId: 'f1',
  lastUs: us(last),
  stalled,
});

test('a slow rollout passes by its last progress, and fails without any', () => {
  const slow = [violationsFrom(10, 'link'), violationsFrom(70)];
  expect(judged([...slow, progress(65, 70, false)])?.verdict).toBe('pass');
  expect(judged(slow)?.verdict).toBe('fail');
});

test('a stalled rollout has failed when the run gives up, although a server had loaded', () => {
  const loaded: RunEvent[] = [
    { kind: 'phase', atUs: us(11), name: 'recover', edge: 'begin' },
    { kind: 'transfer', atUs: us(20), fromUs: us(12), pod: victim.pod, stage: 'load', done: 1 },
  ];
  const events = [violationsFrom(10, 'link'), ...loaded, progress(20, 50, true)];
  expect(judged(events, 50)?.verdict).toBe('fail');
});

test('a rollout that goes on after a long healthy pause has no relapse', () => {
  const paused = [progress(10, 40, true), violationsFrom(45, 'link')];
  const resumed = { ...podAt(45, 1), pod: { ...next, terminating: true } };
  expect(judged([...paused, resumed])).toMatchObject({
    verdict: 'inconclusive',
    observed: expect.stringContaining('--green-within'),
  });
  expect(judged(paused)?.verdict).toBe('fail');
  expect(judged([violationsFrom(10, 'link'), ...paused, resumed])?.verdict).toBe('fail');
});

const stops = (seconds: number, index = 1, terminating = true) => {
  const event = podAt(seconds, index);
  return { ...event, pod: { ...event.pod, terminating } };
};

test.each([
  ['inconclusive', 'the next pod stops', {}],
  ['fail', 'the next pod only changes', { event: stops(45, 1, false) }],
  ['fail', 'the next pod stopped during the wait', { event: stops(39) }],
  ['fail', 'the next pod stops during a later fault', { event: stops(101) }],
  ['fail', 'a pod stops that was already replaced', { event: stops(45, 0) }],
  ['fail', 'the rollout had finished', { wait: { stalled: false } }],
  ['fail', 'the wait was for another rollout', { wait: { faultId: 'f2' } }],
  ['fail', 'there are two masters', { found: { contradiction: 'sure' } }],
  ['pass', 'the check holds', { found: { verdict: 'pass' } }],
])(
  '%s after the wait for a rollout has ended: %s',
  (verdict, _, { event = stops(45), wait, found }) => {
    const events = [{ ...progress(10, 40, true), ...wait }, event];
    const spans = [{ fromUs: 0, violations: [] }];
    const judgement = { verdict: 'fail', ...found };
    expect(
      withResumedRollout({ events }, indexedFault({ targets }), spans, judgement).verdict,
    ).toBe(verdict);
  },
);

test.each([
  ["an upgrade's second step", { kind: 'first-step' }, '5.0s of the second step'],
  ["an operator's last step", { kind: 'rollout', operator: { actedUs: us(30) } }, '25.0s'],
  ['the start after a full disk', { kind: 'disk-recovery' }, '5.0s'],
])('a violation around %s is no relapse, for that fault alone', (_, event, elapsed) => {
  const of = (faultId: string) =>
    judged([violationsFrom(25, 'link'), { ...event, faultId, atUs: us(30) }, violationsFrom(35)]);
  expect(of('f1')).toMatchObject({ verdict: 'pass', observed: `healthy after ${elapsed}` });
  expect(of('f2')).toMatchObject({
    verdict: 'fail',
    observed: expect.stringContaining('healthy after 0ms, then'),
  });
});
