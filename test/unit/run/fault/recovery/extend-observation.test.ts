import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../../src/checker/evaluate.ts';
import { historyOf } from '../../../../../src/checker/history.ts';
import { worldAt } from '../../../../../src/checker/run-index.ts';
import {
  acknowledgedSince,
  tallyAcknowledged,
} from '../../../../../src/model/acknowledged-tally.ts';
import type { EventBody, RunEvent } from '../../../../../src/model/event.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import {
  awaitBaseline,
  awaitWarmUp,
  extendObservation,
  extendWindow,
} from '../../../../../src/run/fault/recovery/extend-observation.ts';
import { topologyOf } from '../../../../../src/topology/catalogue.ts';
import { check } from '../../../checker/judging.ts';
import { type ScriptOptions, scriptRun } from '../../../checker/script.ts';
import { podState } from '../../../checker/script-cluster.ts';
import { ipOf } from '../../../checker/script-plan.ts';

/**
 * Goal: the run waits exactly while the checker lacks evidence, and waiting hides no failure.
 * Method: a scripted run is replayed on a clock that only sleeping moves, and then judged as far as
 * it got. Its fault begins at 20 s, and it is healthy again from 34 s on.
 */
function replayFrom(startMs: number, options: ScriptOptions = {}) {
  const script = scriptRun({ endMs: 180_000, ...options });
  let nowMs = startMs;
  const nowUs = () => nowMs * 1000;
  const events = () => script.events.filter(({ atUs }) => atUs <= nowUs());
  const notes: EventBody[] = [];
  const context = {
    plan: script.plan,
    state: { extensionLeftMs: 0 },
    topology: topologyOf('cluster'),
    setup: { topology: 'cluster', redisPorts: new Map([['redis', 6379]]) },
    signal: new AbortController().signal,
    clock: {
      nowUs,
      sleep: async (ms: number) => {
        nowMs += ms;
      },
    },
    progress: { say: () => {}, status: () => {} },
    recorder: {
      nowUs,
      record: (note: EventBody) => notes.push(note),
      get events() {
        return events();
      },
      get world() {
        return worldAt(script.events, nowUs());
      },
    },
  } as unknown as TopologyContext;
  /** A load of which this many requests a second are acknowledged. */
  const loadAt = (perSecond: number) => ({
    acknowledged: new Map([['hits', 0]]),
    get acknowledgedByStart() {
      const buckets = Array.from({ length: nowMs / 100 }, (_, bucket) => bucket);
      const upTo = (bucket: number) => Math.floor((bucket * perSecond) / 10);
      return new Map(buckets.map((bucket) => [bucket, upTo(bucket + 1) - upTo(bucket)]));
    },
  });
  const verdict = () => {
    const end: RunEvent = { atUs: nowUs(), kind: 'note', text: 'the end' };
    const evaluation = evaluate({ ...script, events: [...events(), end] });
    return check(evaluation, 'replication-restored').verdict;
  };
  return { context, load: loadAt(40), loadAt, notes, verdict, waitedMs: () => nowMs - startMs };
}

/** A replica has lost its master whenever `isDown` says so; the script looks once a second. */
const linkDown = (isDown: (second: number) => boolean): ScriptOptions => ({
  view: (pod, ms, server) =>
    pod === 'redis-4' && isDown(Math.floor(ms / 1000))
      ? { ...server, replication: { ...server.replication, masterLink: 'down' } }
      : server,
});

const windowMs = topologyOf('cluster').timing({ silenceMs: 5000, known: true }).stableMs;

describe('after a fault', () => {
  test('a healthy run does not wait', async () => {
    const run = replayFrom(34_000 + windowMs);
    await extendObservation(run.context, run.load);
    await awaitBaseline(run.context, run.load);
    expect([run.waitedMs(), run.notes, run.verdict()]).toEqual([0, [], 'pass']);
  });

  test('a short window is watched to its end', async () => {
    const run = replayFrom(31_000 + windowMs);
    expect(run.verdict()).toBe('inconclusive');
    await extendObservation(run.context, run.load);
    expect([run.waitedMs(), run.verdict()]).toEqual([3000, 'pass']);
  });

  test('a brief relapse is followed by a whole clean window', async () => {
    const run = replayFrom(
      71_500,
      linkDown((second) => second === 70),
    );
    expect(run.verdict()).toBe('inconclusive');
    await extendObservation(run.context, run.load);
    expect([run.waitedMs(), run.verdict()]).toEqual([windowMs, 'pass']);
    expect(run.notes).toMatchObject([
      { text: expect.stringContaining('extending the observation') },
    ]);
  });

  test.each([
    ['flaps', (second: number) => second >= 70 && second % 7 === 0],
    ['stays broken', (second: number) => second >= 70],
  ])('a set-up that %s fails, and is then watched no longer', async (_, isDown) => {
    const run = replayFrom(71_500, linkDown(isDown));
    expect(run.verdict()).toBe('inconclusive');
    await extendObservation(run.context, run.load);
    expect(run.verdict()).toBe('fail');
    expect(run.waitedMs()).toBeLessThan(30_000);
  });

  test('a relapse that is too long for skew between polls does not become a pass', async () => {
    const run = replayFrom(
      73_500,
      linkDown((second) => second >= 70 && second < 73),
    );
    await extendObservation(run.context, run.load);
    expect(run.verdict()).toBe('inconclusive');
  });

  test('a relapse after the window postpones the next fault', async () => {
    const run = replayFrom(
      69_500,
      linkDown((second) => second === 70),
    );
    await extendObservation(run.context, run.load);
    await run.context.clock.sleep(2000);
    await awaitBaseline(run.context, run.load);
    expect([run.waitedMs(), run.verdict()]).toEqual([2000 + windowMs, 'pass']);
  });

  test('a slow load is extended until it is sufficient, and one that is not served is not', async () => {
    const waited = async (perSecond: number) => {
      const run = replayFrom(64_000);
      await extendObservation(run.context, run.loadAt(perSecond));
      return run.waitedMs();
    };
    expect([await waited(4), await waited(0)]).toEqual([10_000, 0]); // 160 are needed
  });

  test('all waits share one bound', async () => {
    const run = replayFrom(64_000);
    await extendObservation(run.context, run.loadAt(1));
    await extendWindow(run.context, run.loadAt(1));
    expect(run.waitedMs()).toBe(60_000 + windowMs);
    expect(run.notes).toMatchObject([{ text: expect.stringContaining('at the limit') }]);
  });

  test('a set-up that did not recover is not waited for again', async () => {
    const run = replayFrom(50_000, { backMs: null });
    await extendWindow(run.context, run.load);
    expect(run.waitedMs()).toBe(0);
  });
});

describe('the first fault', () => {
  /** The script's start, and then nothing but these events. */
  const startWith = (...more: RunEvent[]): ScriptOptions => ({
    events: (events) => [
      ...events.filter(({ atUs }) => atUs < 19e6),
      ...more,
      { atUs: 180e6, kind: 'note', text: 'the end' },
    ],
  });
  const waited = async (options: ScriptOptions) => {
    const run = replayFrom(22_500, options);
    await awaitBaseline(run.context, run.load);
    return run.waitedMs();
  };
  const silentUntil = (toUs: number): RunEvent => ({
    atUs: toUs,
    kind: 'blind',
    fromUs: 19e6,
    toUs,
  });
  const readiness = (atUs: number, ready: boolean): RunEvent => ({
    atUs,
    kind: 'pod',
    part: 'redis',
    pod: { ...podState(1, ipOf(0)), ready },
  });

  test('is not postponed when the baseline is known', async () => {
    expect(await waited(startWith())).toBe(0);
  });

  test('is postponed until a silent observer is back, within a bound', async () => {
    expect(await waited(startWith(silentUntil(23e6)))).toBe(1000);
    expect(await waited(startWith(silentUntil(170e6)))).toBe(60_000);
  });

  test('is postponed until the pods have been ready for 10 s again', async () => {
    expect(await waited(startWith(readiness(22e6, false), readiness(23e6, true)))).toBe(11_000);
  });

  test('does not wait for a lasting violation to go away', async () => {
    expect(await waited(startWith(readiness(19e6, false), readiness(30e6, true)))).toBe(0);
  });
});

describe('the warm-up', () => {
  /** The ms waited from 15 s on, when the requests before 15 s failed with this error. */
  const waited = async (own: boolean, error: string | null) => {
    const run = replayFrom(15_000, {
      events: (events) => events.filter(({ kind }) => kind !== 'fault'),
    });
    const operations = Array.from({ length: 400 }, (_, index) => {
      const startUs = 5e6 + index * 100_000;
      const isFailed = error !== null && startUs < 15e6;
      const outcome = isFailed ? ('rejected' as const) : ('ok' as const);
      const times = { intendedUs: startUs, startUs, endUs: startUs + 1000 };
      const answer = { outcome, error: isFailed ? error : null, value: isFailed ? null : index };
      return { id: `a:${index}`, key: 'hits', node: null, ...times, ...answer };
    });
    const soFar = () =>
      historyOf(operations.filter(({ endUs }) => endUs <= run.context.clock.nowUs()));
    const setup = { ...run.context.setup, app: { own } };
    await awaitWarmUp({ ...run.context, setup, history: { soFar } } as TopologyContext);
    return run.waitedMs();
  };

  test.each([true, false])('lasts until the requests work (built-in app: %s)', async (own) => {
    expect([await waited(own, null), await waited(own, 'timeout')]).toEqual([0, 4000]);
  });

  test("does not wait for Redis's refusal of the built-in app to end", async () => {
    expect([await waited(true, 'OOM'), await waited(false, 'OOM')]).toEqual([0, 4000]);
  });
});

test('the tally counts acknowledged requests, and none that started too early', () => {
  const tally = tallyAcknowledged();
  for (const startUs of [940_000, 1_000_000, 2_000_000]) tally.add({ outcome: 'ok', startUs });
  tally.add({ outcome: 'indeterminate', startUs: 2_000_000 });
  expect([0, 950_000, 3e6].map((us) => acknowledgedSince(tally.counts, us))).toEqual([3, 2, 0]);
});
