import { describe, expect, test } from 'vitest';
import type { ClientResult, Report } from '../../../../src/model/report.ts';
import { usualNightGapMs } from '../../../../src/report/trend/series.ts';
import { buildTrend, type Trend } from '../../../../src/report/trend/trend.ts';
import { trendPage } from '../../../../src/report/trend/trend-page.ts';
import { trendRunOf } from '../../../../src/report/trend/trend-run.ts';
import { trendMarkdown } from '../../../../src/report/trend/trend-table.ts';
import { headline } from '../../../../src/report/trend/trend-words.ts';
import { findingOf } from '../../action/report.ts';
import { type NightOptions, nightReport, nightReports } from './nights.ts';

const trendOf = (...reports: (Report | Report[])[]) =>
  buildTrend(
    reports.flat().map((report) => trendRunOf(report)),
    { thresholdPercent: 20, nightGapMs: usualNightGapMs },
  );
const movesOf = ({ series }: Trend) =>
  series.flatMap(({ nights }) =>
    nights.flatMap(({ name, moves }) => moves.map(({ figure }) => `${name} ${figure}`)),
  );
const lengths = ({ series }: Trend) => series.map(({ nights }) => nights.length);
const slow = { promotionsMs: [8000] };
const usual = nightReports(1, 10);

describe('a move', () => {
  test('names what changed with it, and fails only the night that confirms it', () => {
    const version = (n: number): NightOptions => ({
      setup: { chart: `charts/redis-${n}.0.0.tgz` },
      environment: {
        images: ['exporter:1', `redis:8@sha256:${String(n).repeat(64)}`],
        charts: [{ name: 'redis', version: `${n}.0.0`, appVersion: null, release: 'r' }],
        manifests: [
          { object: 'ConfigMap/redis', sha256: `${n}` },
          { object: 'Service/redis', sha256: 'same' },
        ],
      },
    });
    const until = (last: number) =>
      trendOf(nightReports(1, 10, version(1)), nightReports(11, last, { ...version(2), ...slow }));
    expect([12, 13, 14].map((last) => until(last).verdict)).toEqual(['pass', 'fail', 'pass']);
    expect(headline(until(13))).toBe('Worse since 2026-01-11: promotion, write outage');
    expect(trendMarkdown(until(13))).toContain(
      '- 2026-01-11. Worse: promotion 4.0s → 8.0s, write outage 4.5s → 8.5s. Changed with it: chart redis 1.0.0 → redis 2.0.0; image redis:8@<!-- -->sha256:11111111 → redis:8@<!-- -->sha256:22222222; manifests (ConfigMap/redis).',
    );
    expect(trendMarkdown(until(13))).toContain('| **2026-01-11** | ✅ pass | **8.0s ▲** |');
    expect(trendMarkdown(until(12))).toContain(
      'Not confirmed yet: promotion 8.0s, usually 4.0s; write outage 8.5s, usually 4.5s. Changed with it: chart',
    );
  });

  test('on two nights of three fails a night, and is not shaded as usual', () => {
    const until = (last: number) =>
      trendOf(
        usual,
        Array.from({ length: last - 10 }, (_, at) => nightReport(11 + at, at % 3 < 2 ? slow : {})),
      );
    expect([17, 18, 19].map((last) => until(last).verdict)).toEqual(['pass', 'fail', 'pass']);
    expect(trendMarkdown(until(18))).toContain('promotion 4.0s → 8.0s on 6 of 8 nights');
    expect(trendPage(until(30))).toContain('<b>promotion</b>, usually 4.0s before it got worse');
  });

  test('for the better fails nothing', () => {
    const trend = trendOf(nightReports(1, 10, slow), nightReports(11, 13));
    expect([trend.verdict, movesOf(trend).length]).toEqual(['pass', 2]);
  });

  test('of the verdict needs one night, and skips an inconclusive one', () => {
    const trend = trendOf(
      nightReport(1),
      nightReport(2, { verdict: 'inconclusive', environment: { redis: '8.2.0' } }),
      nightReport(3, { verdict: 'fail', environment: { redis: '8.2.0' } }),
    );
    expect(movesOf(trend)).toEqual(['2026-01-03 verdict']);
    expect(trend.series[0]?.nights[2]?.moves[0]?.changes).toEqual([
      { name: 'server version', was: ['8.0.2'], is: ['8.2.0'] },
    ]);
    expect(headline(trend)).toMatch(/^The latest night failed/);
  });

  test('of the loss is one from none to some, but not one within the usual loss', () => {
    expect(movesOf(trendOf(usual, nightReports(11, 13, { lost: 1 })))).toEqual(['2026-01-11 lost']);
    const lossy = [60, 80, 70, 95, 65, 85, 90, 88, 92].map((lost, at) =>
      nightReport(at + 1, { lost }),
    );
    expect(movesOf(trendOf(lossy))).toEqual([]);
  });

  test.each([false, true])('of a client names its version (informational: %s)', (informational) => {
    const clients = (version: string, outageMs: number) => {
      const figures = {
        verdict: 'pass' as const,
        outageMs,
        redisOutageMs: 4500,
        recovered: true,
        healthyShardsStalled: false,
        lost: 0,
        duplicates: 0,
        appliedLate: 0,
      } as const;
      const client: ClientResult = {
        id: 'ioredis',
        name: 'ioredis',
        version,
        preset: 'defaults',
        options: {},
        informational,
        reason: '',
        topError: null,
        symptoms: [],
        ...figures,
        faults: [{ id: 'f1', name: 'master-delete', budgetMs: null, ...figures }],
      };
      return { clients: [client] };
    };
    const trend = trendOf(
      nightReports(1, 10, clients('5.4.1', 5000)),
      nightReports(11, 13, clients('6.0.0', 9000)),
    );
    expect(trend.regressed).toBe(!informational);
    expect(trendMarkdown(trend)).toContain(
      'write outage of ioredis 5.0s → 9.0s. Changed with it: client ioredis 5.4.1 → ioredis 6.0.0',
    );
  });
});

describe('a night', () => {
  const host = { platform: 'linux', cpus: 2, node: 'v24', stalledShare: 0.7 };
  test.each<[string, NightOptions]>([
    ['inconclusive', { verdict: 'inconclusive' }],
    ['error', { verdict: 'error' }],
    ['starved host', { environment: { host } }],
  ])('that is left out (%s) is shown, and neither makes nor interrupts a move', (why, options) => {
    const trend = trendOf(usual, nightReports(11, 14, { ...options, ...slow }));
    expect(movesOf(trend)).toEqual([]);
    expect(trend.series[0]?.figures).toEqual(trendOf(usual).series[0]?.figures);
    expect(trendMarkdown(trend)).toContain(`| 8.0s | 8.5s | 0 | Not counted: ${why}`);
    const around = [nightReport(11, slow), nightReport(12, options), nightReports(13, 14, slow)];
    expect(movesOf(trendOf(usual, ...around))).toContain('2026-01-11 promotion');
  });

  test('has the median of all seeds, and shows the loss of a run that is left out', () => {
    const trend = trendOf(
      nightReport(1, { seed: 1, promotionsMs: [3000, 9000] }),
      nightReport(1, { seed: 2, promotionsMs: [4000] }),
      nightReport(1, { seed: 3, promotionsMs: [20_000], lost: 7, verdict: 'inconclusive' }),
    );
    expect(trendMarkdown(trend)).toContain(
      '| ❔ inconclusive (1 of 3) | 4.0s | 4.5s | 7 | 1 of 3 runs not counted',
    );
  });

  test('has the time of its slowest kind of fault', () => {
    const report = nightReport(1, { promotionsMs: [8000, 1000, 1000] });
    const faults = report.faults.map((one, at) =>
      at > 0 ? { ...one, hold: 'none' as const } : one,
    );
    expect(trendOf({ ...report, faults }).series[0]?.nights[0]?.figures.outage?.value).toBe(8500);
  });

  test('may span midnight, and a date may have two', () => {
    const at = (seed: number) => nightReport(1, { seed });
    expect(trendOf(at(20 * 60 + 55), at(21 * 60 + 5)).nights).toEqual(['2026-01-01']);
    expect(trendOf(at(0), at(600)).nights).toEqual(['2026-01-01 03:00', '2026-01-01 13:00']);
  });

  test('that fails although its fault is not claimed fails the night', () => {
    const verdictOf = (verdict: Report['verdict']) =>
      buildTrend([trendRunOf(nightReport(1, { verdict }), false)], {
        thresholdPercent: 20,
        nightGapMs: usualNightGapMs,
      }).verdict;
    expect([verdictOf('fail'), verdictOf('inconclusive')]).toEqual(['fail', 'pass']);
  });

  test('whose failure the claims excuse is shown as failed, and decides nothing', () => {
    const trend = trendOf({ ...nightReport(1), checks: [findingOf({ verdict: 'fail' })] });
    expect(trend.verdict).toBe('pass');
    expect(trendMarkdown(trend)).toContain('1 fail (not required)');
  });
});

describe('series', () => {
  test.each<[string, NightOptions]>([
    ['partition', { faults: { name: 'partition' } }],
    ['master-delete, not held', { faults: { hold: 'none' } }],
    ['k8s/other', { setup: { manifests: 'k8s/other' } }],
    ['embedded', { environment: { provider: 'embedded' } }],
    ['topology sentinel', { environment: { topology: 'sentinel' } }],
  ])('are not mixed: %s', (label, options) => {
    const trend = trendOf(usual, nightReports(11, 14, { ...options, ...slow }));
    expect(trend.series.find((one) => one.label === label)?.nights).toHaveLength(4);
    expect(movesOf(trend)).toEqual([]);
  });

  const on = (redis: string, seed = 1) => ({ seed, environment: { redis } });
  test('of a version matrix stay apart, also when one version is raised', () => {
    const trend = trendOf(
      nightReports(1, 6, on('8.0.2', 2)),
      nightReports(1, 3, on('7.2.0')),
      nightReports(4, 6, on('7.4.0')),
    );
    expect(trend.series.map(({ label }) => label)).toEqual([
      'server version 7.4.0',
      'server version 8.0.2',
    ]);
    expect(lengths(trend)).toEqual([6, 6]);
  });

  test.each(['selector', 'releaseName'])('of two plans with another %s stay apart', (field) => {
    const plans = ['a', 'b'].map((name, seed) =>
      nightReports(1, 3, { seed, setup: { [field]: name } }),
    );
    expect(lengths(trendOf(...plans))).toEqual([3, 3]);
  });

  test('of a matrix of values all go on when the version of all is raised', () => {
    const matrix = (first: number, redis: string) =>
      ['a', 'b'].flatMap((file, seed) =>
        nightReports(first, first + 2, { ...on(redis, seed), setup: { values: [file] } }),
      );
    const trend = trendOf(matrix(1, '8.0.2'), matrix(4, '8.2.0'));
    expect(trend.series.map(({ label }) => label)).toEqual(['--values a', '--values b']);
    expect(trend.series.map(({ nights }) => nights[3]?.changes.length)).toEqual([1, 1]);
  });

  test('go on over a new version, one that is tried on the same night, and a revert', () => {
    expect(lengths(trendOf(usual, nightReports(10, 12, on('8.2.0', 2))))).toEqual([12]);
    expect(lengths(trendOf(usual, nightReport(11, on('8.2.0')), nightReport(12)))).toEqual([12]);
  });

  test('keep a run that ended before it knew the servers, and see no change in it', () => {
    const environment = { redis: 'unknown', topology: 'unknown' } as const;
    const early = nightReport(10, { seed: 2, verdict: 'error', environment, promotionsMs: [] });
    const trend = trendOf(usual, early, nightReport(11));
    expect(lengths(trend)).toEqual([11]);
    expect(trend.series[0]?.nights.flatMap(({ changes }) => changes)).toEqual([]);
  });

  test('do not depend on how a path is spelled', () => {
    const spelled = ['k8s', './k8s/'].map((manifests, at) =>
      nightReport(at + 1, { setup: { manifests } }),
    );
    expect(lengths(trendOf(spelled))).toEqual([2]);
  });

  test('do not depend on order or repetition', () => {
    const reports = [...usual, ...nightReports(9, 13, { ...slow, ...on('7.2.0', 2) })];
    expect(trendOf(reports.toReversed(), reports)).toEqual(trendOf(reports));
  });

  test('say when they are too short', () => {
    expect(headline(trendOf(nightReports(1, 7)))).toMatch(/^Too few nights/);
    expect(trendPage(trendOf(nightReports(1, 7)))).toContain('7 of the 8 that it takes');
    expect(headline(trendOf(nightReports(1, 8)))).toBe('Nothing moved in 8 nights');
  });
});

test('the text of users stays text', () => {
  const text = '<img src=x>|[a](b)\n# c';
  const trend = trendOf(
    nightReport(1),
    { ...nightReport(2, { verdict: 'fail', setup: { set: [text] } }), reasons: [text] },
    nightReport(2, { seed: 2, setup: { manifests: text } }),
  );
  expect(trendPage(trend)).toContain('&lt;img src=x&gt;');
  expect(trendPage(trend)).not.toContain('<img');
  expect(trendMarkdown(trend)).toContain('&lt;img src=x&gt;\\|\\[a\\](b) # c');
  expect(trendMarkdown(trend)).not.toMatch(/<img|>\||\[a\]|^# c/m);
});

test('the page of a year of ten series is below 2 MB', () => {
  const reports = Array.from({ length: 10 }, (_, seed) =>
    nightReports(1, 365, { seed, promotionsMs: [3000, 5000], setup: { manifests: `k8s/${seed}` } }),
  );
  expect(Buffer.byteLength(trendPage(trendOf(...reports)))).toBeLessThan(2_000_000);
});
