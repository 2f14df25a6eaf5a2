import { expect, test } from 'vitest';
import { awaitProbes } from '../../../../../src/run/fault/rollout/await-probes.ts';

/** Goal: the probes of old pods get their whole time (120 s), unless each has passed an attempt (15 s). */

const labels = { app: 'kv' };
const workload = {
  kind: 'StatefulSet',
  metadata: { name: 'kv' },
  spec: { selector: { matchLabels: labels }, template: { metadata: { labels } } },
};
const pod = {
  kind: 'Pod',
  metadata: {
    name: 'kv-0',
    uid: 'a',
    labels,
    ownerReferences: [{ ...workload.metadata, kind: 'StatefulSet', controller: true }],
  },
  spec: { nodeName: 'worker', containers: [] },
};

async function waited(providerAt) {
  let seconds = 0;
  const context = {
    clock: {
      nowUs: () => seconds * 1e6,
      sleep: async (ms) => {
        seconds += ms / 1000;
      },
    },
    setup: {},
    signal: new AbortController().signal,
    recorder: { events: [], nowUs: () => seconds * 1e6 },
    provider: providerAt(() => seconds),
  };
  await awaitProbes(context, [workload], 15_000, 120_000);
  return seconds;
}

test.each([
  ['no probe fails', Infinity, 15],
  ['a probe fails', 9, 120],
])('on embedded, %s', async (_, failsAt, seconds) => {
  const providerAt = (now) => ({
    traits: { imitatesKubernetes: true },
    list: async () => [{ reason: 'Unhealthy', count: now() < failsAt ? 4 : 5 }],
  });
  expect(await waited(providerAt)).toBe(seconds);
});

const count = (probe, passed, other = 2, uid = 'a') => ({
  uid,
  container: 'redis',
  probe,
  passed,
  other,
});

// biome-ignore format: one case in each line
test.each([
  ['each probe passes', (s) => [count('Liveness', s), count('Readiness', s), count('Startup', 1)], 15],
  ["another pod's probe fails", (s) => [count('Liveness', s), count('Liveness', 0, s, 'b')], 15],
  ['one fails once', (s) => [count('Liveness', s), count('Readiness', s, s < 9 ? 2 : 3)], 120],
  ['one makes no attempt', (s) => [count('Liveness', s), count('Readiness', 7)], 120],
  ['one has only just begun', (s) => [count('Liveness', s), ...(s > 0 ? [count('Readiness', 0)] : [])], 120],
  ['the kubelet has no counters', () => [], 120],
  ['the kubelet refuses', () => Promise.reject(new Error('forbidden')), 120],
])('on a real cluster, %s', async (_, countsAt, seconds) => {
  const providerAt = (now) => ({ traits: {}, list: async () => [pod], probeCounts: async () => countsAt(now()) });
  expect(await waited(providerAt)).toBe(seconds);
});
