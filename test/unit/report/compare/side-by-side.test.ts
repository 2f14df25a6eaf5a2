import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { evaluate } from '../../../../src/checker/evaluate.ts';
import type { ClientResult, Report } from '../../../../src/model/report.ts';
import { buildReport } from '../../../../src/report/build.ts';
import { causesOf } from '../../../../src/report/causes.ts';
import {
  sideBySideMarkdown,
  sideBySideText,
} from '../../../../src/report/compare/comparison-text.ts';
import { setupName, sideBySide } from '../../../../src/report/compare/side-by-side.ts';
import { beyondTheRun } from '../../../../src/report/text/projection-text.ts';
import { compareSetups } from '../../../../src/stored/compare-folders.ts';
import { scriptRun } from '../../checker/script.ts';
import { listOf } from '../../topology/listed-faults.ts';

const evidence = scriptRun({});
const healthy = buildReport({
  toolVersion: '0.1.0',
  run: { id: 'r1', seed: 1, startedAt: '2026-01-01T00:00:00.000Z', wallMs: 101_000 },
  environment: {
    provider: 'embedded',
    kubernetes: 'embedded',
    redis: '7.0.15',
    topology: 'cluster',
    fidelity: [],
    host: { platform: 'linux', cpus: 2, node: 'v24.0.0' },
    clockErrorMs: 0.3,
  },
  plan: evidence.plan,
  events: evidence.events,
  evaluation: evaluate(evidence),
  evidence: [],
});

function chart(
  called: string,
  longestOutageMs: number,
  environment: Partial<Report['environment']> = {},
): Report {
  const [name = '', version = ''] = called.split(' ');
  const charts = [{ name, version, appVersion: '8.0', release: 'r' }];
  return {
    ...healthy,
    plan: { ...healthy.plan, setup: { ...healthy.plan.setup, chart: 'charts/it' } },
    environment: { ...healthy.environment, ...environment, charts },
    operations: { ...healthy.operations, longestOutageMs },
  };
}

const [quick, slow] = [chart('quick 1.2.0', 4000), chart('slow 0.3.1', 40_000)];
const sentinel = chart('slow 0.3.1', 40_000, { topology: 'sentinel' });
const cells = (base: readonly [Report, ...Report[]], head: Report, label: string) =>
  sideBySide(base, head).rows.find((row) => row.label.startsWith(label))?.cells;

test('each side is named by chart and version, and an operator by its steps', () => {
  expect(sideBySide([quick], slow)).toMatchObject({
    names: ['quick 1.2.0', 'slow 0.3.1'],
    caveats: [],
  });
  const setup = { ...healthy.plan.setup, manifests: 'store.yaml', steps: [{ chart: 'charts/op' }] };
  expect(setupName({ ...quick, plan: { ...healthy.plan, setup } })).toBe(
    'quick 1.2.0 + store.yaml',
  );
  expect(setupName({ ...healthy, plan: { ...healthy.plan, setup } })).toBe(
    'charts/op + store.yaml',
  );
});

test('a row has the worst figure of each side', () => {
  expect(cells([quick, chart('quick 1.2.0', 6000)], slow, 'write outage')).toEqual([
    '6.0s',
    '40.0s',
  ]);
  expect(sideBySideText(sideBySide([quick], slow))).toMatch(/write outage \(RTO\) +4\.0s +40\.0s/);
});

test('what else differs is said', () => {
  const other = chart('slow 0.3.1', 1, {
    topology: 'sentinel',
    fidelity: ['stand-in: A runs in place of b:8'],
  });
  expect(
    sideBySide([quick], { ...other, verdict: 'inconclusive', reasons: ['busy'] }).caveats,
  ).toEqual([
    'topology: cluster for quick 1.2.0, sentinel for slow 0.3.1',
    'slow 0.3.1: A runs in place of b:8',
    'slow 0.3.1 was not fully judged (inconclusive): busy',
  ]);
});

test('a name stays text in Markdown', () => {
  expect(sideBySideMarkdown(sideBySide([chart('a|<b> 1', 1)], slow))).toContain(
    '| a\\|&lt;b&gt; 1 |',
  );
});

test('only clients that ran on both sides get rows', () => {
  const client = (name: string, outageMs: number, lost: number): ClientResult => {
    const figures = {
      outageMs,
      redisOutageMs: 1,
      recovered: true,
      healthyShardsStalled: null,
      lost,
      duplicates: 0,
      appliedLate: null,
    };
    return {
      ...{
        id: name,
        name,
        version: '1.0.0',
        preset: 'defaults',
        options: {},
        informational: false,
      },
      verdict: 'pass',
      reason: '',
      topError: null,
      symptoms: [],
      ...figures,
      faults: [{ id: 'f1', name: 'master-delete', verdict: 'pass', budgetMs: null, ...figures }],
    };
  };
  const base = { ...quick, clients: [client('ioredis', 5000, 0)] };
  const head = { ...slow, clients: [client('ioredis', 9000, 3), client('jedis', 1, 0)] };
  expect(cells([base], head, 'ioredis 1.0.0: write outage')).toEqual(['5.0s', '9.0s, 3 lost']);
  expect(cells([base], head, 'ioredis 1.0.0: lost')).toEqual(['0, 0, –', '3, 0, –']);
  expect(cells([base], head, 'jedis')).toBeUndefined();
  expect(sideBySide([base], head).caveats).toEqual([expect.stringMatching(/^clients: .*jedis/)]);
});

describe('compare', () => {
  const root = mkdtempSync(join(tmpdir(), 'rkc-sides-'));
  afterAll(() => rmSync(root, { recursive: true, force: true }));
  const folderOf = (...reports: Report[]) => {
    const folder = mkdtempSync(join(root, 'runs-'));
    for (const [at, report] of reports.entries()) {
      mkdirSync(join(folder, `${at}`));
      writeFileSync(join(folder, `${at}`, 'report.json'), JSON.stringify(report));
    }
    return folder;
  };
  const compare = (base: Report[], head: Report, sideBySide = false) =>
    compareSetups({
      base: folderOf(...base),
      head: join(folderOf(head), '0'),
      thresholdPercent: 20,
      sideBySide,
    });

  test('keeps its regression verdict for two charts of one topology, unless told not to', () => {
    expect(compare([quick], slow)).toMatchObject({
      comparison: { regressed: true },
      sides: { verdicts: ['pass', 'pass'] },
    });
    expect(compare([quick], slow, true).comparison).toBeNull();
  });

  test('puts charts of two topologies side by side, without a verdict', () => {
    expect(compare([quick], sentinel)).toMatchObject({
      comparison: null,
      sides: { names: ['quick 1.2.0', 'slow 0.3.1'] },
    });
  });

  test('treats two versions of one chart as one set-up', () => {
    expect(compare([quick], chart('quick 1.3.0', 4000)).sides).toBeNull();
    const changed = chart('quick 1.3.0', 4000, { topology: 'sentinel' });
    expect(() => compare([quick], changed)).toThrow(/tested different things.*--side-by-side/);
  });

  test('refuses different faults, and a base of several set-ups', () => {
    const plan = { ...slow.plan, faults: { ...slow.plan.faults, name: 'stall' as const } };
    expect(() => compare([quick], { ...slow, plan, faultList: listOf(plan) }, true)).toThrow(
      /under the same faults/,
    );
    expect(() => compare([quick, slow], slow, true)).toThrow(/several set-ups/);
  });
});

test('a stand-in is named beside a failure but not as its cause, and not beside a pass', () => {
  const report = chart('quick 1.2.0', 1, { fidelity: ['stand-in: A runs in place of b:8'] });
  const said = (verdict: Report['verdict']) =>
    beyondTheRun({ ...report, verdict })
      .flatMap(({ lines }) => lines)
      .join('\n');
  expect(said('fail')).toMatch(/A runs in place of b:8\. .*--provider kind/);
  expect(JSON.stringify(causesOf({ ...report, verdict: 'fail' }))).not.toContain('in place of');
  expect(said('pass')).not.toContain('in place of');
});
