import { expect, test } from 'vitest';
import { InfrastructureError } from '../../../../../src/model/errors.ts';
import type { PodState } from '../../../../../src/model/kube/pod.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { RunContext } from '../../../../../src/run/context.ts';
import { throwIfInfrastructureFailed } from '../../../../../src/run/setup/start/infrastructure-failure.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { podState } from '../../../checker/script-cluster.ts';
import { ipOf } from '../../../checker/script-plan.ts';

/** A pod that Kubernetes keeps from starting is an infrastructure error, not a failed check. */
function asked(change: Partial<PodState>, seconds = 60, list = async () => []) {
  let nowUs = 0;
  const clock = { nowUs: () => nowUs, wallMs: () => 0, sleep: async () => {} };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  recorder.record({
    kind: 'pod',
    part: 'redis',
    pod: { ...podState(0, ipOf(0)), ready: false, ...change },
  });
  nowUs = seconds * 1e6;
  const { signal } = new AbortController();
  const context = { recorder, provider: { name: 'kind', list }, signal, setup: { objects: [] } };
  return throwIfInfrastructureFailed(context as unknown as RunContext);
}
const unplaced = { nodeName: null, phase: 'Pending', containers: [] } as const;
const waiting = (reason: string) => ({
  containers: podState(0, ipOf(0)).containers.map((one) => ({
    ...one,
    state: 'waiting' as const,
    reason,
  })),
});

test('throws for an unscheduled pod, a failed pull, and an unreachable API server', async () => {
  await expect(asked(unplaced, 30)).rejects.toThrow('for 30.0s the scheduler has neither');
  await expect(asked(waiting('ImagePullBackOff'))).rejects.toThrow('cannot be pulled');
  const gone = new InfrastructureError('no answer from the API server');
  await expect(asked({}, 60, () => Promise.reject(gone))).rejects.toBe(gone);
});

test.each<[string, Partial<PodState>, number?]>([
  ['was made just now', unplaced, 29],
  ['has no room while a node is away', { ...unplaced, reason: 'Unschedulable: anti-affinity' }],
  ['crashes', waiting('CrashLoopBackOff')],
  ['is going', { ...unplaced, terminating: true }],
])('a pod that %s is for the checks', async (_, change, seconds) => {
  await expect(asked(change, seconds)).resolves.toBeUndefined();
});
