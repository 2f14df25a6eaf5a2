import { expect, test } from 'vitest';
import type { EventBody } from '../../../../../src/model/event.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import { awaitLivenessProbes } from '../../../../../src/run/fault/recovery/liveness-probes.ts';

/** Faults wait for delayed liveness probes to start; a delay that is too long is recorded. */
async function waited(livenessProbe: object | null, failsAt?: string, victims: string[] = []) {
  let nowMs = Date.parse('2026-01-01T00:00:20Z');
  const fromMs = nowMs;
  const told: EventBody[] = [];
  const pod: KubeObject = {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'redis-0', uid: 'a' },
    spec: { containers: [{ name: 'redis', ...(livenessProbe ? { livenessProbe } : {}) }] },
    status: {
      containerStatuses: [
        { name: 'redis', state: { running: { startedAt: '2026-01-01T00:00:00Z' } } },
      ],
    },
  };
  const failure = {
    reason: 'Unhealthy',
    message: 'Liveness probe failed: timeout',
    involvedObject: { uid: 'a' },
    lastTimestamp: failsAt,
  };
  const clock = {
    wallMs: () => nowMs,
    sleep: async (ms: number) => {
      nowMs += ms;
    },
  };
  await awaitLivenessProbes(
    {
      clock,
      provider: {
        list: async (kind: string) => (kind === 'Pod' ? [pod] : failsAt ? [failure] : []),
      },
      recorder: { record: (event: EventBody) => told.push(event) },
      progress: { status: () => {} },
      signal: new AbortController().signal,
    } as unknown as Parameters<typeof awaitLivenessProbes>[0],
    'f1',
    victims,
  );
  return { seconds: (nowMs - fromMs) / 1000, told };
}

test.each([
  null,
  {},
  { periodSeconds: 60 },
  { initialDelaySeconds: 5 },
])('nothing to wait for: %j', async (probe) => {
  expect(await waited(probe)).toEqual({ seconds: 0, told: [] });
});

test('a probe that begins 30 s after the start is waited for', async () => {
  const probe = { initialDelaySeconds: 30, periodSeconds: 5 };
  expect(await waited(probe)).toEqual({ seconds: 15, told: [] });
});

test('records a probe that starts after minutes instead of waiting for it', async () => {
  expect(await waited({ initialDelaySeconds: 300 })).toEqual({
    seconds: 0,
    told: [
      {
        kind: 'unprobed',
        faultId: 'f1',
        probes: [{ pod: 'redis-0', container: 'redis', state: 'delayed', inMs: 290_000 }],
      },
    ],
  });
});

test('waits for the next attempt of a failing probe, except on the fault’s victim', async () => {
  const failed = '2026-01-01T00:00:18Z';
  expect(await waited({}, failed)).toEqual({ seconds: 11, told: [] });
  expect(await waited({}, failed, ['a'])).toEqual({ seconds: 0, told: [] });
});
