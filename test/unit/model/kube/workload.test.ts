import { expect, test } from 'vitest';
import { graceSecondsOf, replicasOf } from '../../../../src/model/kube/workload.ts';

test.each([
  [undefined, 1],
  [{}, 1],
  [{ replicas: null }, 1],
  [{ replicas: 0 }, 0],
  [{ replicas: 6 }, 6],
])('a workload with the spec %j asks for %i pods', (spec, pods) => {
  expect(replicasOf({ spec })).toBe(pods);
});

const grace = (terminationGracePeriodSeconds: unknown) => ({ terminationGracePeriodSeconds });

test.each([
  [{}, undefined, 30],
  [grace(null), undefined, 30],
  [grace('soon'), undefined, 30],
  [grace(0), undefined, 0],
  [grace(60), {}, 60],
  [grace(60), grace(null), 60],
  [grace(60), grace(5), 5],
])('the pod %j with the failed probe %j has %i s to stop', (pod, probe, seconds) => {
  expect(graceSecondsOf(pod, probe)).toBe(seconds);
});
