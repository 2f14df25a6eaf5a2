import { expect, test } from 'vitest';
import { worldAt } from '../../../../src/checker/run-index.ts';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import { podState } from '../script-cluster.ts';
import { ipOf } from '../script-plan.ts';
import { at } from '../small-index.ts';
import { causeOf, failed } from './build-context.ts';

/** Redis-0 came back from a fault, and its container is in this state for the fourth time. */
function causeWith(change: Partial<ContainerState>): string | null {
  const well = podState(0, ipOf(0));
  const containers = well.containers.map((each) => ({ ...each, ready: false, ...change }));
  const pod = { ...well, ready: false, containers };
  const after = worldAt([at(0, { kind: 'pod', part: 'redis', pod })], 0);
  const reason = containers[0]?.reason ?? null;
  const unready = { kind: 'pod-not-ready', pod: pod.name, phase: 'Running', reason } as const;
  return causeOf(failed('topology-converged'), { world: after, violations: [unready] });
}
const looping = { reason: 'CrashLoopBackOff', restarts: 3 };

test('the exit code decides the cause of a restart loop after a fault', () => {
  const ended = { reason: 'Completed', exitCode: 0 };
  expect(causeWith({ ...looping, lastExit: ended })).toBe('container-exits-cleanly');
  expect(causeWith({ restarts: 3, lastExit: ended })).toBe('container-exits-cleanly');
  const crashed = { reason: 'Error', exitCode: 1 };
  expect(causeWith({ ...looping, lastExit: crashed })).toBe('container-crashes');
  expect(causeWith({})).toBeNull();
});
