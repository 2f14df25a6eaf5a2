import { expect, test } from 'vitest';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { ObservedContext } from '../../../../../src/run/context.ts';
import { detectTopology } from '../../../../../src/run/setup/start/detect-topology.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { plan } from '../../../checker/script-plan.ts';
import { podOf, serverView } from '../../../topology/replication-world.ts';

/**
 * Standalone masters in one workload are a broken set-up, unless they start replicating in time.
 */
async function found(followsAfterMs: number | null, pods = [0, 1]) {
  let nowUs = 0;
  const clock = {
    nowUs: () => nowUs,
    wallMs: () => nowUs / 1000,
    sleep: async (ms: number) => {
      nowUs += ms * 1000;
      if (followsAfterMs !== null && nowUs >= followsAfterMs * 1000) {
        recorder.record({ kind: 'view', view: serverView(1, 0) });
      }
    },
  };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  for (const index of pods) {
    recorder.record({ kind: 'pod', part: 'redis', pod: podOf(index) });
    recorder.record({ kind: 'view', view: serverView(index, null) });
  }
  const { signal } = new AbortController();
  const setup = { ...plan.setup, topology: null };
  const context = { plan: { ...plan, setup }, recorder, clock, signal };
  return detectTopology(context as unknown as ObservedContext);
}

test('fails for two masters that stay standalone', async () => {
  await expect(found(null)).rejects.toMatchObject({
    name: 'SetupBroken',
    message: expect.stringContaining('redis-0 and redis-1 are masters without replicas'),
    violations: [{ kind: 'too-many-masters', pods: ['redis-0', 'redis-1'], wanted: 1 }],
  });
});
test('refuses a workload with no pods', async () => {
  await expect(found(null, [])).rejects.toThrow('there is no Redis pod');
});
test('detects replication that starts late', async () => {
  expect((await found(5000)).names).toEqual(['standalone']);
});
