import { expect, test } from 'vitest';
import { aimedHoldMs, podStartMs } from '../../../../src/expectations/pod-start.ts';
import { at } from '../../checker/small-index.ts';
import { podOf, serverView, unreachable } from '../../topology/replication-world.ts';

const pod = (ms, index, change) => at(ms, { kind: 'pod', pod: podOf(index, change) });
const answer = (ms, index) => at(ms, { kind: 'view', view: serverView(index, null) });
const silence = (ms, index) => at(ms, { kind: 'view', view: unreachable(serverView(index, null)) });
/** The pod waits 5 s for its claim, and the observer comes late. */
const start = (index, tookMs) => [
  pod(0, index, { phase: 'Pending', nodeName: null }),
  pod(5000, index, { phase: 'Pending' }),
  pod(5000 + tookMs, index),
  answer(60_000, index),
];

test('is the median from the node to the running pod, which one slow pull does not move', () => {
  expect(podStartMs([...start(0, 30_000), ...start(1, 1000), ...start(2, 1200)])).toBe(1200);
});

test('includes the time in which a running pod was seen not to answer', () => {
  const events = [pod(1000, 0), silence(1500, 0), answer(4000, 0)];
  expect([podStartMs(events), podStartMs(events, 500)]).toEqual([3000, 3500]);
});

test('is that of a replaced pod once there is one', () => {
  const replaced = [at(70_000, { kind: 'fault' }), pod(71_000, 2), answer(73_500, 2)];
  expect(podStartMs([...start(0, 1000), ...start(1, 1000), ...replaced])).toBe(2500);
});

test("is a kubelet's shortest for pods that ran before the watch", () => {
  expect(podStartMs([pod(1000, 0), answer(2000, 0)])).toBe(600);
});

test.each([600, 3000])(
  'a pod that starts in %d ms answers just after the first suspicion',
  (startMs) => {
    const answersAfterMs = (timing) => aimedHoldMs(timing, startMs) + startMs;
    expect(answersAfterMs({ silenceMs: 5000 })).toBe(5250);
    expect(answersAfterMs({ silenceMs: 5500, spreadMs: 500 })).toBe(5250);
  },
);
