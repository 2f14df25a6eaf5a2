import { expect, test } from 'vitest';
import { circumstancesOf } from '../../../../src/checker/causes/circumstances.ts';
import { crashesSince } from '../../../../src/checker/causes/start.ts';
import { worldAt } from '../../../../src/checker/run-index.ts';
import type { ContainerState } from '../../../../src/model/pod.ts';
import { podState } from '../script-cluster.ts';
import { ipOf } from '../script-plan.ts';
import { at, faultStory } from '../small-story.ts';

/** Redis-0 came back from a fault, and its container is in this state for the fourth time. */
function causeOf(change: Partial<ContainerState>): string | null {
  const well = podState(0, ipOf(0));
  const containers = well.containers.map((each) => ({ ...each, ready: false, ...change }));
  const pod = { ...well, ready: false, containers };
  const after = worldAt([at(0, { kind: 'pod', part: 'redis', pod })], 0);
  const symptoms = circumstancesOf(faultStory({ after }), null, [], {
    ...{ wiped: false, promoted: false, handedOver: false, overlapped: false },
    ...{ killed: null, app: null, crowded: false, writableReplica: false },
  });
  const reason = containers[0]?.reason ?? null;
  const unready = { kind: 'pod-not-ready', pod: pod.name, phase: 'Running', reason } as const;
  return crashesSince([], { ...symptoms, wrong: [unready] });
}
const looping = { reason: 'CrashLoopBackOff', restarts: 3 };

test('a pod that cannot start any more after a fault is told by how it ends', () => {
  const ended = { reason: 'Completed', exitCode: 0 };
  expect(causeOf({ ...looping, lastExit: ended })).toContain('postStart hook');
  const failed = { reason: 'Error', exitCode: 1 };
  expect(causeOf({ ...looping, lastExit: failed })).toContain('last log lines say why');
  expect(causeOf({})).toBeNull();
});
