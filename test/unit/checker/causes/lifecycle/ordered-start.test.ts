import { expect, test } from 'vitest';
import type { CauseContext } from '../../../../../src/checker/causes/context.ts';
import { worldAt } from '../../../../../src/checker/run-index.ts';
import type { PodState } from '../../../../../src/model/kube/pod.ts';
import { podState } from '../../script-cluster.ts';
import { ipOf } from '../../script-plan.ts';
import { at } from '../../small-index.ts';
import { causeOf, explained, failed } from '../build-context.ts';

const unready = { ...podState(1, ipOf(0)), ready: false };
const linkDown = failed('replication-restored', {
  kind: 'link-down',
  pod: unready.name,
  master: 'redis-2',
  link: 'down',
  astray: true,
});

function waiting(pod: PodState, missing: string): Partial<CauseContext> {
  return {
    world: worldAt([at(0, { kind: 'pod', part: 'redis', pod })], 0),
    violations: [{ kind: 'pod-missing', pod: missing }],
    startsInOrder: true,
  };
}

test('an unready pod that holds back its master is a deadlock of OrderedReady', () => {
  const { cause, explanation, fix } = explained(linkDown, waiting(unready, 'redis-2'));
  expect(cause?.id).toBe('ordered-start-deadlock');
  expect(explanation).toContain('redis-1 is not ready, which holds back redis-2');
  expect(fix?.snippet?.text).toContain('podManagementPolicy: Parallel');
});

const crashing = unready.containers.map((one) => ({ ...one, reason: 'CrashLoopBackOff' }));

test.each([
  ['the pods start in parallel', { ...waiting(unready, 'redis-2'), startsInOrder: false }],
  ['the template is new', { ...waiting(unready, 'redis-2'), isUpgrade: true }],
  ['the missing pod comes first', waiting(unready, 'redis-0')],
  ['the missing pod is of another workload', waiting(unready, 'other-2')],
  ['the pod is ready', waiting({ ...unready, ready: true }, 'redis-2')],
  ['the pod crashes', waiting({ ...unready, containers: crashing }, 'redis-2')],
])('OrderedReady is not blamed when %s', (_, change) => {
  expect(causeOf(linkDown, change)).toBe('replica-follows-missing-master');
});
