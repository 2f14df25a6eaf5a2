import { afterEach, beforeEach, expect, onTestFinished, test, vi } from 'vitest';
import type { ProbeTry } from '../../../../../src/model/application/probes/events.ts';
import type { ProbePlan } from '../../../../../src/model/application/probes/probe.ts';
import { systemClock } from '../../../../../src/platform/clock.ts';
import type { TryResult } from '../../../../../src/run/applications/probes/try-loop.ts';
import { watchTries } from '../../../../../src/run/applications/probes/watch-probes.ts';

beforeEach(() => void vi.useFakeTimers({ now: 0 }));
afterEach(() => void vi.useRealTimers());

const ok: TryResult = { outcome: 'ok' };
const failed: TryResult = { outcome: 'failed', reason: 'exit code 1', output: 'no master' };

/** A probe that is tried each second, and whose result depends on the second. */
function watching(
  resultAt: (second: number, pod?: string) => TryResult,
  own: Partial<ProbePlan> = {},
  pods: string[] = [],
) {
  const target = { kind: 'image', image: 'tests', command: 'true' } as const;
  const probe = { name: 'p', timeoutMs: 1000, everyMs: 1000, outageBudgetMs: null, target, ...own };
  const tries: ProbeTry[] = [];
  const files = new Map<string, string>();
  const said: string[] = [];
  const watcher = watchTries(
    {
      clock: systemClock,
      signal: new AbortController().signal,
      redact: (text) => text.replaceAll('hunter2', '******'),
      folder: { write: (name, text) => void files.set(name, String(text)) },
      podStartMs: 120_000,
      progress: { say: (text) => void said.push(text), status: () => {} },
      recorder: {
        nowUs: () => Date.now() * 1000,
        record: (event) => void (event.kind === 'probe-tries' && tries.push(...event.tries)),
      },
    },
    [
      {
        probe,
        readyPods: async () => pods,
        tryOnce: async (_, pod) => resultAt(Math.floor(Date.now() / 1000), pod),
      },
    ],
  );
  onTestFinished(() => watcher.stop?.());
  const fault = { faultId: 'f1', injectedUs: 5e6, sinceUs: 5e6, budgetMs: 10_000, graceMs: 0 };
  /** The second in which a condition first holds. */
  const until = async (holds: () => boolean): Promise<number> => {
    while (!holds()) await vi.advanceTimersByTimeAsync(50);
    return Math.floor(Date.now() / 1000);
  };
  const ends = (step: Promise<void>): Promise<number> => {
    let hasEnded = false;
    void step.then(() => {
      hasEnded = true;
    });
    return until(() => hasEnded);
  };
  return {
    watcher,
    tries,
    said,
    files,
    ends,
    fault,
    /** The second in which a fault at 5 s no longer waits for it. */
    async released(graceMs = 0): Promise<number> {
      await ends(watcher.beforeFault('f1'));
      await until(() => Date.now() >= 5000);
      return until(() => watcher.pending({ ...fault, graceMs }).length === 0);
    },
  };
}

test('the fault waits for three successes in a row', async () => {
  const { watcher, ends, said } = watching((second) => (second < 4 ? failed : ok));
  expect(await ends(watcher.beforeFault('f1'))).toBe(6);
  expect(said).toEqual([]);
});

test('one that never succeeds is waited for once, with its output, and holds no fault', async () => {
  const { watcher, ends, said, tries, fault } = watching(() => failed);
  expect(await ends(watcher.beforeFault('f1'))).toBe(30);
  expect(watcher.pending({ ...fault, injectedUs: 30e6, sinceUs: 30e6 })).toEqual([]);
  expect(await ends(watcher.beforeFault('f2'))).toBe(30);
  expect(said).toEqual(['probe p does not succeed before the fault: exit code 1: no master']);
  expect(tries.flatMap(({ detail }) => detail ?? [])).toEqual(['exit code 1: no master']);
});

test.each([
  [60, 62],
  [Number.POSITIVE_INFINITY, 150],
])('a pod of ours that starts for %d s is waited for until %d s', async (startsFor, end) => {
  const starting: TryResult = { outcome: 'untried', isStarting: true };
  const { watcher, ends } = watching((second) => (second < startsFor ? starting : ok));
  expect(await ends(watcher.beforeFault('f1'))).toBe(end);
});

test.each<[string, (second: number) => TryResult, number]>([
  ['three successes', (second) => (second < 9 ? failed : ok), 11],
  ['five after a relapse', (second) => (second === 5 || second === 7 ? failed : ok), 12],
  ['a failure that began after the budget', () => failed, 16],
  ['the same if every other try succeeds', (second) => (second % 2 === 1 ? failed : ok), 17],
  ['a deadline if no try can be made', () => ({ outcome: 'untried' }), 21],
])('a probe is pending until %s', async (_, inFault, second) => {
  const { released } = watching((now) => (now < 5 ? ok : inFault(now)));
  expect(await released()).toBe(second);
});

test('one stuck pod among many keeps a probe pending until its budget is over', async () => {
  const { released } = watching((second, pod) => (second >= 5 && pod === 'c' ? failed : ok), {}, [
    ...'abcdefgh',
  ]);
  expect(await released()).toBe(16);
});

test('its own budget and the grace extend the wait', async () => {
  const { released } = watching((second) => (second < 5 ? ok : failed), { outageBudgetMs: 20_000 });
  expect(await released(3000)).toBe(29);
});

test('after the recovery a failing probe gets 15 s, and delays no further fault', async () => {
  const { watcher, ends, released } = watching((second) => (second < 5 ? ok : failed));
  const healedUs = (await released()) * 1e6;
  const healed = { faultId: 'f1', injectedUs: 5e6, healedUs, deadlineMs: 60_000 };
  expect(await ends(watcher.afterFault(healed))).toBe(32);
  expect(await ends(watcher.beforeFault('f2'))).toBe(32);
});

test('output is redacted, then cut; every try is recorded once, and an error of ours is untried', async () => {
  const { watcher, tries } = watching((second) => {
    if (second === 50) throw new Error('no API');
    return { ...failed, output: `hunter2${String(second).padStart(396, '.')}` };
  });
  await vi.advanceTimersByTimeAsync(50_500);
  await watcher.stop?.();
  expect(tries.map(({ startUs }) => startUs / 1e6)).toEqual([...Array(51).keys()]);
  expect(tries[0]?.detail).toMatch(/^exit code 1: …\*{4}\.+0$/);
  expect(tries.filter(({ detail }) => detail)).toHaveLength(21);
  expect(tries.at(-1)).toMatchObject({ outcome: 'untried', detail: 'no API' });
});

test.each([
  ['not for a probe that works', 0, 20],
  ['until a probe that has just failed works again', 24, 28],
  ['15 s for one that keeps failing', Infinity, 37],
])('the end waits %s, and the tries go on', async (_, backAt, end) => {
  const { watcher, ends, released, tries } = watching((now) =>
    now >= 19 && now < backAt ? failed : ok,
  );
  await released();
  await ends(watcher.afterFault({ faultId: 'f1', injectedUs: 5e6, healedUs: 7e6, deadlineMs: 1 }));
  await vi.advanceTimersByTimeAsync(20_500 - Date.now());
  expect(await ends(watcher.finish())).toBe(end);
  await vi.advanceTimersByTimeAsync(50_500 - Date.now());
  await watcher.stop?.();
  expect(tries.at(-1)?.startUs).toBe(50e6);
});

test('a traceback is reduced to its error, and kept whole in a file without secrets', async () => {
  const output = [
    '    def test_limit(password="hunter2"):',
    '        # retries on READONLY',
    'E   redis.exceptions.NoScriptError: No matching script. Please use EVAL.',
    '=== short test summary info ===',
    '1 failed in 0.31s',
  ].join('\n');
  const { watcher, tries, files, ends } = watching(() => ({ ...failed, output }));
  await ends(watcher.beforeFault('f1'));
  await watcher.stop?.();
  expect(tries[0]?.detail).toBe(
    'exit code 1: E redis.exceptions.NoScriptError: No matching script. Please use EVAL. (more in logs/p.probe.log)',
  );
  expect(files.get('logs/p.probe.log')).toContain(output.trim().replace('hunter2', '******'));
});

test.each([
  [true, "no answer, the probe's default timeout"],
  [false, 'no answer'],
])('with defaultTimeout %s, a timeout reads "%s"', async (defaultTimeout, detail) => {
  const { watcher, ends, tries } = watching(() => ({ outcome: 'timeout', reason: 'no answer' }), {
    defaultTimeout,
  });
  await ends(watcher.beforeFault('f1'));
  expect(tries[0]?.detail).toBe(detail);
});
