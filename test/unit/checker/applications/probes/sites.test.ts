import { describe, expect, test } from 'vitest';
import { finalProbeStates } from '../../../../../src/checker/applications/probes/final-states.ts';
import { triesOf } from '../../../../../src/checker/applications/probes/tries.ts';
import { faultAccounts } from '../../../../../src/checker/availability/fault-account.ts';
import { evaluate, joinEvidence } from '../../../../../src/checker/evaluate.ts';
import { check } from '../../judging.ts';
import type { ScriptedEvidence } from '../../script.ts';
import { type App, outFor, probedRun } from './probed.ts';
import { podsOf, probedSite, type Site, type SiteOptions } from './probed-site.ts';

const id = 'probe-recovers';
const finding = async (site: Site, options?: SiteOptions) =>
  check(evaluate(await probedSite(site, options)), id);
const isAway = (second: number) => second >= 20 && second < 28;
const healthy: Site = (second) => (isAway(second) ? 503 : 200);
const stuckUntil =
  (toS: number): Site =>
  (second, pod) =>
    pod === 'web-1' && second >= 20 && second < toS ? 'hangs' : healthy(second, pod);

function finalState(evidence: ScriptedEvidence) {
  const { run, ...analysis } = joinEvidence(evidence);
  return finalProbeStates(run, faultAccounts(run, analysis, null))[0]?.state;
}

describe('a sweep over an app with one pod that is broken for ever, and over its cure', () => {
  const faults = ['master-delete', 'blackhole'] as const;
  const stalls = [
    [0, 0],
    [22, 23],
    [28, 29],
    [45, 46],
    [98, 99],
  ] as const;
  const cases = [250, 1000]
    .flatMap((everyMs) =>
      [1, 2, 6, 10].flatMap((count) =>
        ([503, 429, '/error', 'hangs'] as const).map((error) => ({ everyMs, count, error })),
      ),
    )
    .map((one, index) => ({
      ...one,
      name: faults[(index + Math.floor(index / 4)) % 2] ?? faults[0],
      stall: stalls[index % stalls.length] ?? stalls[0],
    }));

  test.each(cases)(
    '$error, $count pods, every $everyMs ms, $name, stall $stall',
    async ({ count, error, ...rest }) => {
      const options = { ...rest, pods: podsOf(count) };
      const cure: Site = (second) => (isAway(second) ? error : 200);
      const broken = await probedSite(
        (second, pod) => (second >= 20 && pod === 'web-0' ? error : cure(second, pod)),
        options,
      );
      expect([check(evaluate(broken), id).verdict, finalState(broken)]).toEqual(['fail', 'fails']);
      const cured = await probedSite(cure, options);
      expect([check(evaluate(cured), id).verdict, finalState(cured)]).toEqual(['pass', 'works']);
    },
  );
});

describe('of several pods', () => {
  test('one that waits for the silent master is named', async () => {
    expect(await finding(stuckUntil(45), { name: 'blackhole', pods: podsOf(6) })).toMatchObject({
      verdict: 'fail',
      headline: expect.stringContaining('in pod web-1'),
      cause: { id: 'probe-waited-for-old-master' },
      subjects: [{ kind: 'probe', name: 'web' }],
    });
  });

  test('one that is replaced is not missing, and its successor is judged', async () => {
    const pods = (second: number) => ['web-0', second < 30 ? 'web-1' : 'new'];
    const replaced = await probedSite(stuckUntil(200), { pods });
    expect([evaluate(replaced).verdict, finalState(replaced)]).toEqual(['pass', 'works']);
    const broken: Site = (second, pod) => (pod === 'new' ? 503 : healthy(second, pod));
    expect((await finding(broken, { pods })).headline).toContain('in pod new');
  });

  test('ten are tried, at the rate of one', async () => {
    const [one, many] = [
      await probedSite(healthy),
      await probedSite(healthy, { pods: podsOf(12) }),
    ];
    expect(triesOf(many, 'web')).toHaveLength(triesOf(one, 'web').length);
    expect(check(evaluate(many), id).note).toContain('only 10 of 12 ready pods');
    expect(evaluate(many).notJudged).toMatchObject([{ type: 'unwatched', check: id }]);
    expect(evaluate(one).notJudged).toBeUndefined();
  });
});

test.each<[string, Site, SiteOptions, string, string]>([
  ['only redirects', () => '/login', {}, 'inconclusive', 'a redirect to /login'],
  [
    'only redirects, through a stall',
    () => '/login',
    { stall: [21, 24] },
    'inconclusive',
    'never noticed',
  ],
  ['redirects as the plan expects', () => '/login', { status: 302 }, 'pass', 'succeeded in all'],
  ['redirects, and fails with Redis', (s) => (isAway(s) ? 503 : '/home'), {}, 'pass', 'was out'],
  [
    'redirects elsewhere afterwards',
    (s) => (s < 20 ? '/home' : s < 28 ? 503 : '/error'),
    {},
    'inconclusive',
    '/error',
  ],
  ['never notices', () => 200, {}, 'pass', 'may not use Redis'],
  [
    'limits the rate after it recovered',
    (s) => (s > 35 ? 429 : healthy(s, '')),
    {},
    'inconclusive',
    'every',
  ],
  [
    'limits the rate after it recovered too late',
    (s) => (s > 60 ? 429 : s > 20 && s < 40 ? 503 : 200),
    {},
    'fail',
    '503',
  ],
  [
    'is late because of a stall',
    (s) => (s > 20 && s < 36 ? 503 : 200),
    { stall: [21, 27] },
    'inconclusive',
    'stalled',
  ],
  [
    'goes on failing after that',
    (s) => (s > 20 && (s < 36 || s % 2 < 1) ? 503 : 200),
    { stall: [21, 27] },
    'fail',
    'first succeeded again',
  ],
])('a page that %s', async (_, site, options, verdict, text) => {
  const found = await finding(site, options);
  expect(`${found.observed} ${found.note}`).toContain(text);
  expect(found.verdict).toBe(verdict);
});

test.each<[string, App, string | undefined]>([
  ['one stray failure', outFor(99, 200), 'works'],
  ['a few failures', outFor(95, 200), 'unknown'],
  ['no tries', outFor(50, 200, null), 'unknown'],
  ['a late recovery', outFor(20, 70), 'works'],
  ['no success before the fault', () => 'failed', undefined],
])('the final state after %s', (_, app, state) => {
  expect(finalState(probedRun(app))).toBe(state);
});
