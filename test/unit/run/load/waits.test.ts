import { expect, test } from 'vitest';
import type { EventBody } from '../../../../src/model/event.ts';
import { InsufficientLoad, type TopologyContext } from '../../../../src/run/context.ts';
import { readServices } from '../../../../src/run/evidence/audit.ts';
import { awaitBaselineLoad } from '../../../../src/run/load/load.ts';
import type { Load } from '../../../../src/run/load/recorded-load.ts';
import { pageSession } from '../../../../src/workload/http-counter/driver.ts';
import type { CountingPage } from '../../../../src/workload/http-counter/page/try-page.ts';
import { plan } from '../../checker/script-plan.ts';

/**
 * Goal: nothing is broken before there is load, and nothing is read while it still lands.
 * Method: a counter that grows by one a millisecond up to `most`, on a clock that only sleeping moves.
 */
function countingTo(most: number) {
  let nowMs = 0;
  const nowUs = () => nowMs * 1000;
  const acknowledged = new Map([['hits', 0]]);
  const sleep = async (ms: number) => {
    nowMs += ms;
    acknowledged.set('hits', Math.min(most, nowMs));
  };
  const events: EventBody[] = [];
  const context = {
    plan: { ...plan, load: { ...plan.load, rate: 50 } },
    signal: new AbortController().signal,
    clock: { nowUs, sleep },
    state: { isUnrecovered: false },
    progress: { status: () => {} },
    recorder: { nowUs, events, record: (event: EventBody) => events.push(event) },
    topology: { ownerOf: () => ({ node: 'a', address: 'a:6379' }), seeds: () => [] },
    observer: { ask: async () => ({ ok: true, reply: String(acknowledged.get('hits')) }) },
  } as unknown as TopologyContext;
  return { stage: context, events, load: { acknowledged } as unknown as Load };
}

const readFinal = (context: TopologyContext, acknowledged: number) =>
  pageSession(context, { ...readServices(context), restartApp: null }, {
    key: 'hits',
    pattern: /(\d+)/,
  } as CountingPage).readFinal(new Map([['hits', acknowledged]]));

test('the fault waits for 200 acknowledged requests', async () => {
  const { stage: context, load } = countingTo(200);
  await awaitBaselineLoad(context, load);
  expect(load.acknowledged.get('hits')).toBe(200);
});

test('with one less there is no fault', async () => {
  const { stage: context, load } = countingTo(199);
  await expect(awaitBaselineLoad(context, load)).rejects.toThrow(InsufficientLoad);
});

test('a key whose generator is lost counts as too little load, and is not waited for', async () => {
  const { stage: context, load } = countingTo(2000);
  (load.acknowledged as Map<string, number>).set('other', 0);
  const withLoss = { ...load, starved: new Set(['other']) };
  await expect(awaitBaselineLoad(context, withLoss)).rejects.toThrow(InsufficientLoad);
  expect(load.acknowledged.get('hits')).toBe(100); // what each of two keys needs
});

test('the audit reads a counter once late increments have landed', async () => {
  const { stage: context, events } = countingTo(2000);
  await readFinal(context, 2000);
  expect(events).toMatchObject([{ kind: 'counter-read', value: 2000 }]);
});

test.each([
  [1000, [{ kind: 'idle-growth', key: 'hits', grown: 0, overMs: 5000 }]],
  [2000, []],
])('after %i acknowledged of 2000 increments the audit measures others: %j', async (ok, idle) => {
  const { stage: context, events } = countingTo(2000);
  events.push({ kind: 'initial', key: 'hits', slot: 0, value: 0, ledger: 0 });
  await readFinal(context, ok);
  expect(events.filter(({ kind }) => kind === 'idle-growth')).toEqual(idle);
});
