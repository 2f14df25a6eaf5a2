import { expect, test } from 'vitest';
import type { TopologyContext } from '../../../../src/run/context.ts';
import { idleGrowth } from '../../../../src/workload/http-counter/page/counter-keys.ts';

/** Goal: what others add to a counter is told from hits of ours that the app writes late. */
async function grown(shown: number, valueAt: (seconds: number) => number) {
  let nowUs = 0;
  const context = {
    clock: {
      nowUs: () => nowUs,
      sleep: (ms: number) => {
        nowUs += ms * 1000;
        return Promise.resolve();
      },
    },
    signal: new AbortController().signal,
    topology: { ownerOf: () => ({ address: 'a' }) },
    recorder: {},
    observer: { ask: () => Promise.resolve({ ok: true, reply: String(valueAt(nowUs / 1e6)) }) },
  } as unknown as TopologyContext;
  return idleGrowth(context, { key: 'hits', shown });
}

test('hits that are written behind are ours', async () => {
  expect(await grown(20, (seconds) => (seconds < 1 ? 17 : 20))).toEqual({ grown: 0, overMs: 5000 });
});

test('what grows beyond the page is others’', async () => {
  const probed = (seconds: number) => 20 + Math.floor(seconds / 4);
  expect(await grown(20, probed)).toEqual({ grown: 2, overMs: 10_000 });
  // a page that shows less than its counter has
  expect(await grown(0, probed)).toEqual({ grown: 2, overMs: 10_000 });
});
