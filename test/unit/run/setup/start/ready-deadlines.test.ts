import { describe, expect, test } from 'vitest';
import { InfrastructureError } from '../../../../../src/model/errors.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import type { PodState } from '../../../../../src/model/kube/pod.ts';
import { providerTraits } from '../../../../../src/model/provider-traits.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import { type RunContext, SetupBroken } from '../../../../../src/run/context.ts';
import { awaitRedisPods } from '../../../../../src/run/setup/start/ready.ts';
import { recoveryTimeoutMs } from '../../../../../src/run/watch/fault-timing.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { partLabel } from '../../../../../src/source/parts/part.ts';
import { clusterTopology } from '../../../../../src/topology/cluster/cluster.ts';
import { plan, victim } from '../../../checker/script-plan.ts';
import { podOf } from '../../../topology/replication-world.ts';

/**
 * Goal: how long the run waits for pods follows from their manifests, and progress extends it. Method: a
 * StatefulSet of three that start in order, and a clock that moves a second with each sleep.
 */
const statefulSet: KubeObject = {
  apiVersion: 'apps/v1',
  kind: 'StatefulSet',
  metadata: { name: 'redis' },
  spec: {
    replicas: 3,
    template: {
      metadata: { labels: { [partLabel]: 'redis' } },
      // 20 s, two periods of 2 s and the timeout of 1 s: 25 s a pod
      spec: { containers: [{ readinessProbe: { initialDelaySeconds: 20, periodSeconds: 2 } }] },
    },
  },
};
const setup = { objects: [statefulSet], selector: null, redisPorts: [6379] };

describe('the first start: 90 s for the program and 25 s for the probe', () => {
  /** `told`: by second, the pod that is told as ready then. */
  async function waited(told: Readonly<Record<number, number>>, change: Partial<PodState> = {}) {
    let second = 0;
    const clock = {
      nowUs: () => second * 1e6,
      wallMs: () => 0,
      sleep: async () => {
        const index = told[++second];
        if (index !== undefined)
          recorder.record({ kind: 'pod', part: 'redis', pod: { ...podOf(index), ...change } });
      },
    };
    const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
    const context = {
      setup,
      recorder,
      clock,
      signal: new AbortController().signal,
      provider: { name: 'embedded', traits: providerTraits.embedded, list: async () => [] },
      progress: { status: () => {} },
    };
    const error = await awaitRedisPods(context as unknown as RunContext).catch(
      (thrown: unknown) => thrown,
    );
    return { second, error };
  }
  const brokenAt = (second: number) => ({ second, error: expect.any(SetupBroken) });

  test('times out without progress', async () => {
    expect(await waited({})).toEqual(brokenAt(115));
  });
  test('restarts the deadline at each milestone', async () => {
    expect(await waited({ 100: 0, 200: 1, 300: 2 })).toEqual({ second: 300, error: undefined });
    expect(await waited({ 100: 0, 200: 1 })).toEqual(brokenAt(315));
  });
  test('blames the cluster for a pod that is neither scheduled nor rejected', async () => {
    const unplaced = { nodeName: null, phase: 'Pending', ready: false, containers: [] } as const;
    const { error } = await waited({ 1: 0 }, unplaced);
    expect(error).toBeInstanceOf(InfrastructureError);
    expect(String(error)).toContain('the scheduler has neither given it a node nor refused it');
  });
  test('does not count a repeated milestone', async () => {
    expect(await waited({ 100: 0, 200: 0 })).toEqual(brokenAt(215));
  });
});

describe('the recovery deadline', () => {
  const deadlineMs = (silenceMs: number, victims: number) =>
    recoveryTimeoutMs({ plan, setup } as unknown as RunContext, {
      timing: clusterTopology.timing({ silenceMs, known: true }),
      targets: Array.from({ length: victims }, () => victim),
    });

  test('is a minute plus the probe time of each pod that starts in order', () => {
    expect([deadlineMs(5000, 1), deadlineMs(5000, 3)]).toEqual([85_000, 135_000]);
  });
  test('a long node timeout lengthens it', () => {
    const { leastHoldMs } = clusterTopology.timing({ silenceMs: 30_000, known: true });
    expect(leastHoldMs).toBeGreaterThan(60_000);
    expect(deadlineMs(30_000, 1)).toBe(leastHoldMs + 25_000);
  });
});
