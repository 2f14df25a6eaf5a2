import { readFileSync } from 'node:fs';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { Evidence } from '../../../../src/checker/run-index.ts';
import { formatMs } from '../../../../src/model/duration.ts';
import type { Report } from '../../../../src/model/report.ts';
import { type Answer, answers, answerText } from '../../../../src/report/answers/answers.ts';
import { appOutages } from '../../../../src/report/answers/app-outage.ts';
import { compareReports } from '../../../../src/report/compare/compare.ts';
import { figuresOf } from '../../../../src/report/compare/figures.ts';
import { failoverLines } from '../../../../src/report/text/statistics-lines.ts';
import { trendRunOf } from '../../../../src/report/trend/trend-run.ts';
import { type App, outFor, probedRun } from '../../checker/applications/probes/probed.ts';
import {
  evidenceOf,
  runOfFiles,
  type StoredRun,
  storedRun,
} from '../../checker/stored/stored-run.ts';
import { releasedFiles } from '../../cli/released-fixture.ts';

const calm = storedRun('cluster');

function reportOf(evidence: Evidence, stored: Report = calm.report): Report {
  const { findings, ...rest } = evaluate(evidence);
  // The times of a starved host are never compared, and some recordings are from one.
  const environment = { ...stored.environment, host: calm.report.environment.host };
  return { ...stored, environment, ...rest, plan: evidence.plan, checks: findings };
}

const judged = (run: StoredRun): Report => reportOf(evidenceOf(run), run.report);

function recorded(name: string): StoredRun {
  const file = new URL(`../../../fixtures/applications/${name}.json.br`, import.meta.url);
  return runOfFiles(JSON.parse(brotliDecompressSync(readFileSync(file)).toString()));
}

function shown(report: Report, topic: Answer['topic']): string {
  const answer = answers(report, null).find((one) => one.topic === topic);
  return answer ? answerText(answer) : '';
}

describe('a marked attempt', () => {
  test('gives the RTO with its mark, and is no regression', () => {
    const run = storedRun('repeated');
    const report = judged(run);
    const [marked, unmarked] = [report.attempts?.marked, report.attempts?.unmarked].map(
      (one) => one?.longestOutageMs ?? 0,
    );
    expect(marked).toBeGreaterThan(Number(unmarked));
    expect(shown(report, 'outage')).toContain(`${formatMs(Number(marked))} (host stalled): budget`);
    expect(
      compareReports([{ ...run.report, environment: report.environment }], report, 0).figures[0],
    ).toMatchObject({
      base: unmarked,
      head: unmarked,
      regressed: false,
    });
    expect(report.statistics && failoverLines(report.statistics)[0]).toBe(
      '0 of 2 faults failed a check (1 needed another attempt)',
    );
  });

  test("gives the app's outage, but no time to compare or trend", () => {
    const report = judged(recorded('repeat-hides-app-outage'));
    expect(report.verdict).toBe('pass');
    expect(shown(report, 'app')).toMatch(
      /^Up to [12]\d\.\ds \(host stalled\): .*a stall of the host/,
    );
    expect(figuresOf(report).find(({ id }) => id === 'probe:page')?.value).toBeLessThan(5000);
    const samples = trendRunOf(report).samples.filter(({ id }) => id === 'outage');
    expect(samples).toMatchObject([{ value: report.trials.outagesMs.at(-1) }]);
  });

  test('is not in a calm run, whose RTO stands with the budget of its check', () => {
    const report = judged(calm);
    const budget = report.checks
      .find(({ id }) => id === 'outage-within-budget')
      ?.expected.split(' ')
      .at(-1);
    expect(report.attempts).toBeUndefined();
    expect(shown(report, 'outage')).toContain(`s: budget ${budget} (`);
  });
});

describe("the app's outage", () => {
  test.each<[string, App, RegExp]>([
    ['never notices the fault', () => 'ok', /^Not measured: probe login .*--probe/],
    ['is slow once', outFor(21, 22, ['ok', 0.3]), /^Not measured/],
    ['is slow during the fault', outFor(20, 28, ['ok', 0.3]), /^Up to 1\.3s/],
    [
      'was also slow in its first try',
      (s) => (s < 7 ? ['ok', 0.4] : outFor(20, 28, ['ok', 0.11])(s)),
      /^Up to/,
    ],
    [
      'fails now and then, also in the fault',
      (s) => ([22.5, 60.5].includes(s) ? 'failed' : 'ok'),
      /^Not measured/,
    ],
    ['fails during the fault', outFor(20, 28), /^Up to 9\.0s: .*\(budget 13\.0s\)/],
  ])('by a probe that %s', (_, app, text) => {
    expect(shown(reportOf(probedRun(app)), 'app')).toMatch(text);
  });

  test.each([
    [28, /^Not measured/],
    [100, /^Up to/],
  ])('by a slow probe on a host that is busy until %i s', (untilS, text) => {
    const evidence = probedRun(outFor(20, 28, ['ok', 0.3]), {
      events: (all) =>
        all.map((one) =>
          one.kind === 'host' && one.atUs > 20e6 && one.atUs <= untilS * 1e6
            ? { ...one, loopLagMs: 1000 }
            : one,
        ),
    });
    expect(shown(reportOf(evidence), 'app')).toMatch(text);
  });

  test('is never the start of a pod that the run added', () => {
    const report = judged(recorded('app-outage-is-pod-start'));
    expect(
      report.workloads?.find(({ name }) => name === 'Deployment/shop')?.notReadyMs,
    ).toBeGreaterThan(0);
    expect(shown(report, 'app')).toMatch(/^Not measured: to measure it/);
  });

  test('has no figure to compare in a report that does not tell that pod from the others', () => {
    const report = judged(recorded('app-outage-is-pod-start'));
    const old = { ...report, workloads: report.workloads.map(({ outageMs: _, ...rest }) => rest) };
    const hasFigure = (one) => appOutages(one).some(({ id }) => id === 'not-ready:Deployment/shop');
    expect([report, old].map(hasFigure)).toEqual([true, false]);
  });

  test('is the time for which an old pod was not ready in that fault', () => {
    const run = recorded('app-outage-is-pod-start');
    const faultUs = run.events.find(({ kind }) => kind === 'fault')?.atUs ?? 0;
    const old = run.events
      .filter((one) => one.kind === 'pod')
      .findLast(({ pod, atUs }) => pod.name.startsWith('shop-') && atUs < faultUs);
    if (!old) throw new Error('the recording has no worker');
    const evidence = evidenceOf(run);
    const events = [
      ...evidence.events,
      { ...old, atUs: faultUs + 1e6, pod: { ...old.pod, ready: false } },
      { ...old, atUs: faultUs + 13e6 },
    ];
    expect(shown(reportOf({ ...evidence, events }), 'app')).toMatch(/^12\.0s: /);
  });
});

test('a loss in a partition names the setting that bounds it', () => {
  expect(shown(judged(runOfFiles(releasedFiles('0e00f318'))), 'losses')).toMatch(
    /(min-replicas-max-lag|cluster-node-timeout) \(\d+\.\ds\) bounds/,
  );
  expect(shown(judged(calm), 'losses')).not.toContain('bounds');
});

test.each([
  { failsForS: 30, verdict: 'fail' },
  { failsForS: 3, verdict: 'pass' },
])(
  'a page that fails most tries for $failsForS s of a mild delay: $verdict',
  ({ failsForS, verdict }) => {
    const evidence = evidenceOf(recorded('page-fails-under-delay'));
    const untilUs = evidence.events.find(({ kind }) => kind === 'fault').atUs + failsForS * 1e6;
    const cured = (one) => (one.startUs > untilUs ? { ...one, outcome: 'ok', status: 200 } : one);
    const events = evidence.events.map((one) =>
      one.kind === 'probe-tries' ? { ...one, tries: one.tries.map(cured) } : one,
    );
    const { probes } = evaluate({ ...evidence, events });
    expect(probes.find(({ name }) => name === 't62-hit').verdict).toBe(verdict);
  },
);
