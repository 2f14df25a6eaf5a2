import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { brotliDecompressSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { Evidence } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { headline } from '../../../../src/report/answers/headline.ts';
import { lossOfPass } from '../../../../src/report/answers/losses.ts';
import { writesLost } from '../../../../src/report/answers/rpo-answer.ts';
import { buildReport } from '../../../../src/report/build.ts';
import { summaryText } from '../../../../src/report/summary-text.ts';
import { findingOf, reportOf } from '../../action/report.ts';
import { linesOf, queue, turns } from '../../checker/applications/event-lines/printed.ts';
import { type ScriptOptions, scriptRun } from '../../checker/script.ts';
import { withOffsets } from '../../checker/script-offsets.ts';
import { checked, runOfFiles, storedRun } from '../../checker/stored/stored-run.ts';

function recorded(name: string) {
  const path = join(import.meta.dirname, '..', '..', '..', 'fixtures', `${name}.json.br`);
  const files = JSON.parse(brotliDecompressSync(readFileSync(path)).toString('utf8'));
  return checked(runOfFiles(files));
}

function built(evidence: Evidence) {
  const { run, environment } = reportOf({});
  const { plan, events } = evidence;
  return buildReport({
    toolVersion: '0.1.0',
    run,
    environment,
    plan,
    events,
    evaluation: evaluate(evidence),
    evidence: [],
  });
}

test.each([
  ['known-bad/no-rewrite', 'redis-cluster-0 came back with its old address'],
  [
    'known-bad/three-octets',
    'redis-cluster-0 announced 10.244.0.14.5:6379, which is not its address',
  ],
  ['known-bad/empty-dir', /^redis-cluster-0 came back as a new node\. A key could not be read/],
  [
    'known-bad/no-persistence',
    /^redis-cluster-0 came back empty\. \d+ acknowledged writes were lost/,
  ],
  ['known-bad/missing-file', 'Container redis of redis-cluster-0 exited with code 2'],
  ['known-bad/not-executable', 'did not start (StartError)'],
  ['known-bad/masterauth-missing', 'had no link to its master before any fault'],
  ['known-bad/sentinel-slow-hook', /^A write outage of 1\d\.\ds exceeded the budget of 7\.0s/],
  ['stored-runs/clients', 'ioredis 6.2.0 stayed away beyond the budget (and 1 more client)'],
  ['stored-runs/starved-kind', /^No acknowledged write was lost.*, but the host was too busy/],
  [
    'stored-reports/error-image',
    /completed: pod .* image nosuch:1 cannot be pulled \(sample set-up\)$/,
  ],
  ['known-bad/control-held', /^Master redis-cluster-0 deleted \(sample set-up\)$/],
])('the headline of %s says %s', (name, words) => {
  expect(headline(recorded(name))).toMatch(words);
});

test.each([{ expectedRed: true }, { asPlanned: true }] as const)(
  'a failure that decides nothing (%o) is not in the headline',
  (excuse) => {
    const checks = [
      findingOf({ id: 'promotion', verdict: 'fail', headline: 'Excused', ...excuse }),
      findingOf({ id: 'metrics', verdict: 'fail', headline: 'Decisive' }),
    ];
    expect(headline(reportOf({ verdict: 'fail', checks }))).toBe('Decisive (sample set-up)');
  },
);

test('a failure that a stalled host explains loses its headline', () => {
  const { checks } = checked(storedRun('starved-kind'));
  const outage = checks.find(({ id }) => id === 'outage-within-budget');
  expect(outage?.adjustments).toMatchObject([{ from: 'fail', to: 'inconclusive' }]);
  expect(outage).not.toHaveProperty('headline');
});

describe('with the victim on a node of zone eu-1b', () => {
  const placed = (options: ScriptOptions) =>
    built(
      scriptRun({
        pod: (pod) => ({ ...pod, nodeName: pod.name === 'redis-0' ? 'b' : 'a' }),
        events: (events): RunEvent[] => [
          {
            atUs: 1,
            kind: 'placement',
            pairedBy: 'set-up',
            available: { node: 2, zone: 2 },
            nodes: ['a', 'b'].map((name) => ({ name, zone: `eu-1${name}` })),
          },
          ...events,
        ],
        ...options,
      }),
    );

  test('a zone outage names the zone', () => {
    const report = placed({ name: 'zone-outage' });
    expect(headline(report)).toContain('Master redis-0 lost with zone eu-1b');
    expect(summaryText(report, 'out')).toContain('f1: zone-outage (eu-1b) of redis-0');
  });
  test('so does its failure', () => {
    const report = placed({
      name: 'zone-outage',
      promotedMs: 45_000,
      releasedMs: 50_000,
      backMs: null,
    });
    expect(report.verdict).toBe('fail');
    expect(headline(report)).toContain('(outage of zone eu-1b)');
  });
  test('the loss of its node does not', () => {
    expect(summaryText(placed({ name: 'node-stop' }), 'out')).not.toContain('lost with zone');
  });
});

test('a stall says that nothing was promoted, and that the prediction did not apply', () => {
  expect(summaryText(checked(storedRun('clients')), 'out')).toMatch(
    /stall of .*\n {2}promoted +no \(predicted had it stayed down: /,
  );
});

describe('with event lines', () => {
  test('names every workload that stood still', () => {
    const eventLines = linesOf([...queue({ workerBackMs: 69_000 }), ...turns(50_000)]);
    expect(headline(built({ ...scriptRun(), eventLines }))).toBe(
      'Deployment/worker did no job for 49.0s; Deployment/locker also stood still (sample set-up)',
    );
  });

  test('a pass names the jobs that it let go', () => {
    const run = scriptRun({ name: 'process-kill', events: withOffsets({ copiedMs: 18_000 }) });
    const lossy = built({
      ...run,
      eventLines: linesOf(queue({ isDropped: (ms) => ms === 20_000 })),
    });
    expect([lossOfPass(lossy), writesLost(lossy).answer]).toEqual(['1 job lost', '1 job lost']);
    expect(lossOfPass(built({ ...run, eventLines: linesOf(queue()) }))).toBeNull();
  });
});

test('the report names the supplied settings that were not judged', () => {
  const evidence = scriptRun();
  const server = { pod: 'redis-0', workload: 'redis', role: 'master', settings: {} };
  const textWith = (undecided) => {
    const event = {
      kind: 'server-settings',
      stage: 'installed',
      servers: [{ ...server, undecided }],
    };
    return summaryText(
      built({ ...evidence, events: [...evidence.events, { ...evidence.events.at(-1), ...event }] }),
      'r',
    );
  };
  expect(textWith(['the variable TUNING'])).toContain('the variable TUNING was not judged');
  expect(textWith(undefined)).not.toContain('got the settings');
});

test('only a run of the shipped manifests says that it tested the sample', () => {
  const report = reportOf({});
  const of = (manifests: string | null) =>
    headline({ ...report, plan: { ...report.plan, setup: { ...report.plan.setup, manifests } } });
  expect(of(null)).toBe(`${of('k8s')} (sample set-up)`);
  expect(of('k8s')).not.toContain('sample');
});

test('two failures with the same headline say it once', () => {
  const checks = ['replication-restored', 'data-kept'].map((id) =>
    findingOf({ id, verdict: 'fail', headline: 'A replica copied another shard' }),
  );
  expect(headline(reportOf({ verdict: 'fail', checks }))).toBe(
    'A replica copied another shard (sample set-up)',
  );
});
