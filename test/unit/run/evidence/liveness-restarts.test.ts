import { expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { livenessRestarts } from '../../../../src/run/evidence/liveness-restarts.ts';
import { runs, workerPod } from '../../checker/applications/workload-pods.ts';
import { judge } from '../../checker/judging.ts';

const killed = 'Container main failed liveness probe, will be restarted';

test.each([
  [
    'each restart by the probe',
    [0, 3],
    killed,
    'A liveness probe restarted worker-5d-a/main 2 times',
  ],
  ['no restart from before the run', [2, 2], killed, undefined],
  ['no crash', [0, 2], 'Stopping container main', undefined],
])('the warning names %s', async (_, restarts, message, expected) => {
  const events = restarts.map((count) => ({ ...workerPod(runs(count)), atUs: 0 }));
  const event = { involvedObject: { uid: 'worker-5d-a' }, reason: 'Killing', message, count: 2 };
  const provider = { list: async () => [event as unknown as KubeObject] };
  const found = await livenessRestarts(
    { provider, recorder: { events }, setup: { objects: [], selector: null } },
    new AbortController().signal,
  );
  const readTwice = [19e6, 60e6].flatMap((atUs) => found.map((one) => ({ ...one, atUs })));
  const { warnings } = judge({ events: (all) => [...all, ...readTwice] });
  expect(warnings.find(({ id }) => id === 'restarted-by-liveness')?.message).toBe(expected);
});
