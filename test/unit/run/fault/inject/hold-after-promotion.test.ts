import { expect, test } from 'vitest';
import { predictPromotion } from '../../../../../src/expectations/prediction.ts';
import { holdAfterPromotion } from '../../../../../src/run/fault/inject/hold-after-promotion.ts';
import { clusterTopology } from '../../../../../src/topology/cluster/cluster.ts';
import { plan } from '../../../checker/script-plan.ts';

/**
 * An app that recovers only when the victim returns exceeds the outage budget, whenever the
 * promotion happens. An app that finds the new master does not lengthen the run.
 */
async function awayFor(
  servedAfterMs: number | null,
  awayMs: number | null = null,
  outageBudgetMs: number | null = null,
  libraryServedAfterMs = 0,
) {
  let nowMs = 0;
  const acknowledged = new Map([['hits', 200]]);
  const ofLibrary = new Map([['hits', 10]]);
  const clock = {
    nowUs: () => nowMs * 1000,
    sleep: async (ms: number) => {
      nowMs += ms;
      if (nowMs >= libraryServedAfterMs) ofLibrary.set('hits', 11);
      if (servedAfterMs !== null && nowMs >= servedAfterMs) acknowledged.set('hits', 201);
    },
  };
  const timing = clusterTopology.timing({ silenceMs: 5000, known: true });
  const target = { pod: 'redis-0', role: 'master', shard: '0-5460', slots: ['0-5460'] };
  await holdAfterPromotion(
    {
      clock,
      plan: { ...plan, assert: { ...plan.assert, outageBudgetMs } },
      progress: { status: () => {}, say: () => {} },
      signal: AbortSignal.timeout(60_000),
      topology: clusterTopology,
    } as unknown as Parameters<typeof holdAfterPromotion>[0],
    { timing, step: { awayMs }, targets: [target] } as unknown as Parameters<
      typeof holdAfterPromotion
    >[1],
    { acknowledged, ofClients: () => [ofLibrary] },
  );
  return nowMs;
}

const { lowMs, highMs } = predictPromotion(5000);

test('releases the victim after five seconds when requests succeed', async () => {
  expect(await awayFor(1000)).toBe(5000);
});

test('extends the hold beyond the outage budget when no request succeeds', async () => {
  expect(lowMs + (await awayFor(null))).toBeGreaterThan(highMs + 3000);
});

test('ends the extension when a slow client finds the new master', async () => {
  expect(await awayFor(6000)).toBe(6000);
});

test('extends the hold for a client library that is slower than the app', async () => {
  expect(await awayFor(1000, null, null, 6500)).toBe(6500);
  expect(lowMs + (await awayFor(1000, null, null, 600_000))).toBeGreaterThan(highMs + 3000);
});

test('honours a short --away only when requests succeed', async () => {
  expect(await awayFor(1000, 2000)).toBe(2000);
  expect(lowMs + (await awayFor(null, 2000))).toBeGreaterThan(highMs + 3000);
});

test('extends the hold beyond a custom budget of up to a minute', async () => {
  expect(lowMs + (await awayFor(null, null, 30_000))).toBeGreaterThan(30_000);
  expect(await awayFor(null, null, 600_000)).toBe(60_000);
});
