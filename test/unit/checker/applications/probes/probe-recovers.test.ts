import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../../src/checker/evaluate.ts';
import type { Plan } from '../../../../../src/model/plan.ts';
import { check, failedChecks, judge } from '../../judging.ts';
import { type App, outFor, type ProbedOptions, probedRun } from './probed.ts';

const id = 'probe-recovers';
const judged = (app: App, options?: ProbedOptions) => evaluate(probedRun(app, options));
const finding = (app: App, options?: ProbedOptions) => check(judged(app, options), id);
const healthy = outFor(20, 28);
const withAssert = (assert: Partial<Plan['assert']>): ProbedOptions => ({
  plan: (plan) => ({ ...plan, assert: { ...plan.assert, ...assert } }),
});

test('a run without probes has neither a finding nor a result', () => {
  const evaluation = judge();
  expect(evaluation.findings.map((one) => one.id)).not.toContain(id);
  expect(evaluation).not.toHaveProperty('probes');
});

describe('an outage', () => {
  test('within the budget passes, with both bounds', () => {
    const evaluation = judged(healthy);
    expect(evaluation.verdict).toBe('pass');
    expect(check(evaluation, id).observed).toBe(
      'Redis was writable after 7.5s; probe login was out for 7.0s to 9.0s (budget 13.0s)',
    );
    expect(evaluation.probes).toMatchObject([
      { name: 'login', verdict: 'pass', outageMs: 6990, outageAtMostMs: 9010 },
    ]);
  });

  test('over the budget fails, beside that of Redis and with its last error', () => {
    const evaluation = judged(outFor(20, 70));
    expect(failedChecks(evaluation)).toEqual([id]);
    const { headline, observed, why, cause, fix } = check(evaluation, id);
    expect(headline).toBe('Redis was writable after 7.5s; probe login took 49.0s');
    expect(cause?.id).toBe('probe-recovered-late');
    expect(observed).toContain('exit code 1: no connection');
    expect(why).not.toContain('no connection');
    expect(fix).not.toHaveProperty('place');
  });

  test.each([
    [32, 'pass'],
    [34, 'inconclusive'],
    [35, 'fail'],
  ])('that ends at %i s is %s: only the lower bound fails', (toS, verdict) => {
    expect(finding(outFor(20, toS)).verdict).toBe(verdict);
  });

  test('that has not ended is a lower bound', () => {
    const evaluation = judged(outFor(20, 200));
    expect(check(evaluation, id)).toMatchObject({
      headline: expect.stringContaining('took at least 1m19s'),
      cause: { id: 'probe-not-recovered' },
    });
    expect(evaluation.probes?.[0]?.outageAtMostMs).toBeNull();
  });

  test('that is still short when the watch ends is no pass', () => {
    expect(finding(outFor(95, 200))).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining('at least 4.0s: it had not recovered'),
    });
  });

  test.each<[string, App]>([
    ['hang until their timeout', outFor(20, 31, ['timeout', 5])],
    ['hang and then succeed', outFor(20, 21, ['ok', 30])],
    ['hang and then fail', outFor(20, 21, ['failed', 30])],
  ])('includes tries that %s', (_, app) => {
    expect(finding(app).verdict).toBe('fail');
  });

  test('allows for the time that one try takes', () => {
    const suite =
      (toS: number): App =>
      (second) => [second >= 18 && second < toS ? 'failed' : 'ok', 6];
    const options = { releasedMs: 45_000, backMs: 50_000 };
    expect(finding(suite(31), options).observed).toContain('one try takes 6.0s');
    expect([31, 55].map((toS) => finding(suite(toS), options).verdict)).toEqual(['pass', 'fail']);
  });
});

describe('a budget', () => {
  test("of the probe's own may be shorter than the outage of Redis", () => {
    const options = { probe: { outageBudgetMs: 2000 } };
    expect(finding(healthy, options).cause?.id).toBe('probe-needs-redis');
    expect(finding(() => 'ok', options).verdict).toBe('pass');
  });

  test("of the probe's own replaces that of the run", () => {
    const options = { probe: { outageBudgetMs: 60_000 }, releasedMs: 75_000, backMs: 80_000 };
    expect(finding(outFor(20, 70), options).verdict).toBe('pass');
  });

  test('that Redis itself exceeded blames only a probe that is late again after it', () => {
    const options = withAssert({ outageBudgetMs: 5000 });
    expect(finding(healthy, options)).toMatchObject({ verdict: 'inconclusive', unanswered: true });
    expect(finding(outFor(20, 70), options).verdict).toBe('fail');
  });

  test('counts from the return of Redis where no replica can take over', () => {
    const options = { name: 'all-delete', hold: 'none', backMs: 50_000 } as const;
    expect(finding(outFor(20, 55), options).verdict).toBe('pass');
    expect(finding(outFor(20, 80), options).verdict).toBe('fail');
  });
});

describe('before the fault', () => {
  test.each<[string, App, string]>([
    ['never succeeded', () => 'failed', 'never succeeded before the fault: exit code 1'],
    ['could not be tried', () => 'untried', 'could not be tried before the fault'],
    ['was not tried', () => null, 'finished no try'],
    ['was tried only later', outFor(0, 20, null), 'finished no try before the fault'],
    ['was not steady', (second) => (Math.floor(second) % 2 ? 'ok' : 'failed'), 'was not steady'],
    ['had stopped working', outFor(18, 200), 'was not steady'],
    ['worked only once', (second) => (second === 19.5 ? 'ok' : 'failed'), 'only once'],
  ])('a probe that %s is inconclusive', (_, app, text) => {
    const evaluation = judged(app);
    expect([evaluation.verdict, evaluation.probes?.[0]?.verdict]).toEqual([
      'inconclusive',
      'inconclusive',
    ]);
    expect(check(evaluation, id).observed).toContain(text);
  });

  test('a slow start does not count', () => {
    expect(finding((second) => (second < 16 ? 'failed' : healthy(second))).verdict).toBe('pass');
  });
});

describe('missing tries', () => {
  const around =
    (middle: ReturnType<App>): App =>
    (second) =>
      second > 25 && second < 60 ? middle : outFor(20, 63)(second);

  test.each<[string, App, ProbedOptions?]>([
    ['an untried stretch between failures', around('untried')],
    ['a gap between failures', around(null)],
    ['an untried stretch between successes', outFor(20, 60, 'untried')],
    ['an early end of the tries', (second) => (second > 40 ? null : healthy(second))],
    ['tries that are further apart than the budget', healthy, { probe: { everyMs: 30_000 } }],
  ])('%s neither fails nor passes', (_, app, options) => {
    expect(finding(app, options).verdict).toBe('inconclusive');
  });

  test('decide nothing when the outage is certainly short, or certainly long', () => {
    const skipping =
      (app: App): App =>
      (second) =>
        second === 22.5 ? 'untried' : app(second);
    expect(finding(skipping(healthy)).verdict).toBe('pass');
    expect(finding(skipping(outFor(20, 70))).verdict).toBe('fail');
  });
});

describe('failures between successes', () => {
  const everyNth =
    (n: number, fromS: number, toS = 200): App =>
    (second) =>
      second > fromS && second < toS && Math.floor(second) % n === 0 ? 'failed' : healthy(second);

  test.each([2, 3, 6])('fail when one try in %i goes on failing', (n) => {
    const evaluation = judged(everyNth(n, 20));
    expect(check(evaluation, id)).toMatchObject({
      verdict: 'fail',
      cause: { id: 'probe-fails-intermittently' },
    });
    expect(evaluation.probes?.[0]?.intermittent).toBe(true);
  });

  test('fail when they begin late and outlast the budget', () => {
    expect(finding(everyNth(2, 60, 80)).verdict).toBe('fail');
  });

  test.each<[string, App]>([
    ['end within the budget', everyNth(2, 20, 33)],
    ['are a short burst long after the recovery', everyNth(2, 60, 70)],
    ['are one dropped connection', everyNth(50, 20)],
    ['are as frequent as before the fault', everyNth(6, 7)],
  ])('pass when they %s', (_, app) => {
    expect(finding(app).verdict).toBe('pass');
  });

  test.each<[string, App]>([
    ['are too rare for the baseline to rule them out', everyNth(15, 20)],
    ['come right before the watch ends', everyNth(97, 20)],
  ])('are inconclusive when they %s', (_, app) => {
    expect(finding(app).verdict).toBe('inconclusive');
  });
});

describe('a silent master', () => {
  const silent = { name: 'blackhole', releasedMs: 45_000, backMs: 50_000 } as const;

  test('whose release ended the outage is named', () => {
    expect(finding(outFor(20, 46), silent)).toMatchObject({
      verdict: 'fail',
      observed: expect.stringMatching(
        /only when the silent master came back.*before the fault ended/,
      ),
      cause: { id: 'probe-waited-for-old-master' },
    });
  });

  test('is named for a slow command whose last failure ended just before the release', () => {
    const slow: App = (second) => [second >= 20 && second < 44 ? 'failed' : 'ok', 2];
    const { cause, fix } = finding(slow, silent);
    expect(cause?.id).toBe('probe-waited-for-old-master');
    expect(fix?.summary).not.toContain('budget');
  });

  test('is not blamed for a recovery long before or after its release', () => {
    for (const toS of [40, 80]) {
      expect(finding(outFor(20, toS), silent).cause?.id).toBe('probe-recovered-late');
    }
  });

  test('that was released within the budget leaves such a recovery undecided', () => {
    const options = { ...silent, probe: { outageBudgetMs: 60_000 } };
    expect(finding(outFor(20, 46), options).verdict).toBe('inconclusive');
    expect(finding(healthy, options).verdict).toBe('pass');
  });
});

test("a late failed write of the observer's does not move the return of Redis", () => {
  const write = { kind: 'probe', key: 'p0', slot: 300, node: null, lastOkUs: 98.9e6 } as const;
  const options: ProbedOptions = {
    events: (all) => [
      ...all,
      { ...write, atUs: 99e6, ok: false, error: 'timeout' },
      { ...write, atUs: 99.8e6, ok: true, error: null },
    ],
  };
  expect(finding(healthy, options).verdict).toBe('pass');
});

test('--must-fail and the claims excuse a failure', () => {
  const unclaimed: ProbedOptions = {
    plan: (plan) => ({ ...plan, faults: { ...plan.faults, claims: [] } }),
  };
  for (const options of [withAssert({ mustFail: [id] }), unclaimed]) {
    const { verdict, probes } = judged(outFor(20, 70), options);
    expect([verdict, probes?.[0]]).toMatchObject(['pass', { verdict: 'fail', excused: true }]);
  }
});

test('a stall of the host explains an outage only while the reference client was not served, and no refusal', () => {
  const stalled = (fromS: number, toS: number): ProbedOptions => ({
    events: (all) =>
      all.map((event) =>
        event.kind === 'host' && event.atUs > fromS * 1e6 && event.atUs <= toS * 1e6
          ? { ...event, loopLagMs: 1000 }
          : event,
      ),
  });
  expect(finding(outFor(20, 36), stalled(21, 27))).toMatchObject({ starved: true });
  expect(finding(outFor(20, 36), stalled(30, 36)).verdict).toBe('fail');
  const detail = "exit code 1: READONLY You can't write against a read only replica.";
  expect(finding(outFor(20, 36), { ...stalled(21, 27), detail }).verdict).toBe('fail');
});

test.each<[string, App, string, string | undefined]>([
  ['WRONGPASS invalid password', outFor(0, 100), 'fail', 'app-login-refused'],
  [
    "You can't write against a read only replica.",
    (s) => (s % 2 < 1 ? 'ok' : 'failed'),
    'fail',
    'app-writes-to-replica',
  ],
  ['NoScriptError: No matching script', outFor(20, 100), 'fail', 'script-cache-lost'],
  ['WRONGPASS, only while the app starts', outFor(0, 15), 'pass', undefined],
  ['status 404', outFor(0, 100), 'inconclusive', undefined],
])('a probe that says "%s" is judged by that reply', (detail, app, verdict, cause) => {
  const evaluation = judged(app, { detail });
  expect([evaluation.verdict, check(evaluation, id).cause?.id]).toEqual([verdict, cause]);
});

test('a probe that timed out during a stall is not said to have missed the fault', () => {
  const events: ProbedOptions['events'] = (all) =>
    all.map((one) =>
      one.kind === 'host' && one.atUs > 21e6 && one.atUs <= 24e6
        ? { ...one, loopLagMs: 1000 }
        : one,
    );
  const timedOut = finding(outFor(20, 22, ['timeout', 5]), { events });
  expect(timedOut.observed).toContain('was out for');
  expect(timedOut).not.toHaveProperty('note');
  expect(finding(() => 'ok', { events }).note).toContain('never noticed');
});

test('an unclaimed fault excuses a refusal after it, but none before it', () => {
  const options: ProbedOptions = {
    detail: 'WRONGPASS',
    plan: (plan) => ({ ...plan, faults: { ...plan.faults, claims: [] } }),
  };
  expect(finding(outFor(20, 100), options).expectedRed).toBe(true);
  expect(judged(outFor(0, 100), options).verdict).toBe('fail');
});

test.each<[string, string[], string, string]>([
  ['WRONGPASS', ['login'], 'inconclusive', 'the stand-in for Secret login'],
  ['WRONGPASS', [], 'fail', 'WRONGPASS'],
  ['READONLY', ['login'], 'fail', 'READONLY'],
])('%s before the fault, with stand-ins for %j, is %s', (detail, names, verdict, text) => {
  const found = finding(outFor(0, 100), {
    detail,
    plan: (plan) => ({ ...plan, setup: { ...plan.setup, onlyRedis: true } }),
    events: (all) => [{ atUs: 0, kind: 'stand-in-secrets', names }, ...all],
  });
  expect(found).toMatchObject({ verdict, observed: expect.stringContaining(text) });
});
