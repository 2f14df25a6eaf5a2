import { mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test } from 'vitest';
import { avoidingOldPods } from '../../../src/fix/old-pods.ts';
import { UsageError } from '../../../src/model/errors.ts';
import type { FaultName } from '../../../src/model/fault.ts';
import { faultsText } from '../../../src/model/fault-step.ts';
import type { Plan } from '../../../src/model/plan.ts';
import type { Report } from '../../../src/model/report.ts';
import type { Finding } from '../../../src/model/verdict/finding.ts';
import { marker, writeMarker, writeOwnFile } from '../../../src/platform/own-files.ts';
import { moveAside } from '../../../src/trials/executor.ts';
import type { PlannedUpgrade } from '../../../src/trials/upgrade-from-base.ts';
import { runUpgrade } from '../../../src/trials/upgrade-runs.ts';
import { faultOf, findingOf, reportOf } from '../action/report.ts';
import { listOf } from '../topology/listed-faults.ts';

type Outcome = Report & { readonly failure?: Error };

function failing(...failures: readonly Partial<Finding>[]): Report {
  return {
    ...reportOf(),
    faults: [faultOf({})],
    verdict: failures.length > 0 ? 'fail' : 'pass',
    checks: [
      findingOf({ id: 'fault-landed', faultId: 'f2' }),
      ...failures.map((one) => findingOf({ verdict: 'fail', ...one })),
    ],
  };
}

const passing = failing();
const loss = { id: 'counter-continuity' } as const;
const lateFailover = { id: 'outage-within-budget', faultId: 'f1' } as const;
const lateRollout = { id: 'outage-within-budget', faultId: 'f2' } as const;

/** Expects exactly as many runs as there are outcomes. */
async function decide(outcomes: readonly Outcome[], facts: Partial<PlannedUpgrade> = {}) {
  const root = mkdtempSync(join(tmpdir(), 'upgrade-runs-'));
  onTestFinished(() => rmSync(root, { recursive: true }));
  writeMarker(root);
  const planOf = (name: FaultName, folder: string): Plan => ({
    ...passing.plan,
    faults: { ...passing.plan.faults, name, steps: [] },
    reportDir: join(root, folder),
  });
  const plan = planOf('upgrade', 'upgrade');
  const restart = planOf('rolling-restart', 'base-restart');
  const runs: string[] = [];
  const upgrade = {
    plan,
    restart,
    hidden: undefined,
    expectsElection: true,
    affectsServers: true,
    ...facts,
  };
  const options = {
    fresh: passing,
    controlName: 'base-restart',
    async run({ name, setsAside }, { faults }) {
      const reportDir = join(root, name);
      if (setsAside) moveAside(reportDir, setsAside);
      const report = outcomes[runs.length] ?? expect.unreachable('one run too many');
      runs.push(
        `${faultsText(listOf({ ...plan, faults }))}${faults.skipsOwnRestart ? ' alone' : ''}`,
      );
      mkdirSync(reportDir);
      writeOwnFile(join(reportDir, 'report.json'), '');
      return { name, report, failure: report.failure ?? null, reportDir };
    },
  };
  const first = await runUpgrade(upgrade, options);
  const { report, reportDir, warnings } = await avoidingOldPods(first, upgrade, options);
  expect(runs).toHaveLength(outcomes.length);
  expect(reportDir).toBe(plan.reportDir);
  return {
    report,
    runs,
    warnings: warnings.join(),
    folders: readdirSync(root)
      .filter((name) => name !== marker)
      .sort(),
  };
}

describe('a base that can fail over', () => {
  test.each([
    ['passes', passing],
    ['is refused', failing({ id: 'upgrade-accepted', faultId: 'f2' })],
    ['does not start', { ...failing({ id: 'topology-formed' }), faults: [] }],
    ['ends with an error', { ...failing(loss), failure: new Error('interrupted') }],
  ])('needs one run if that %s', async (_, outcome) => {
    const result = await decide([outcome]);
    expect(result).toMatchObject({ runs: ['master-delete, upgrade'], warnings: '' });
    expect(result.report).toBe(outcome);
  });

  test('does not hide a loss behind its slow restart', async () => {
    const report = failing(loss, lateRollout);
    expect(await decide([report, failing(lateRollout)])).toMatchObject({ report, warnings: '' });
  });

  const survivingGap = { key: null, fromMs: 0, ms: 1, lost: 1, ended: true };
  test.each([
    ['stays broken', failing({ id: 'ip-rewrite', faultId: 'f1' }, lateRollout)],
    ['fails over slowly', failing(lateFailover)],
    ['breaks its app', failing({ id: 'app-survives', faultId: 'f1' })],
    ['loses writes', { ...failing(loss), faults: [{ ...faultOf({}), survivingGap }] }],
    ['never gets to the rollout', { ...passing, checks: [] }],
  ])('is installed again if it %s', async (_, outcome) => {
    expect(await decide([outcome, passing])).toMatchObject({
      report: passing,
      runs: ['master-delete, upgrade', 'upgrade'],
      warnings: expect.stringContaining('does not pass a failover'),
    });
  });

  test.each([passing, failing(loss)])(
    'takes the $verdict of a fresh base if a restart fails alike',
    async (report) => {
      expect(await decide([failing(loss), failing(loss), report])).toEqual({
        report,
        runs: ['master-delete, upgrade', 'master-delete, rolling-restart', 'upgrade'],
        warnings: expect.stringContaining('fails a plain restart (counter-continuity)'),
        folders: ['base-restart', 'upgrade', 'upgrade-after-failover'],
      });
    },
  );

  test.each([
    { ...passing, environment: { ...passing.environment, topology: 'standalone' } },
    { ...passing, checks: [], faults: [], failure: new UsageError('no replica') },
  ] as const)('is upgraded without a warning if that was a wrong guess', async (outcome) => {
    expect((await decide([outcome, passing], { expectsElection: null })).warnings).toBe('');
  });
});

describe('a change that affects no Redis pod', () => {
  const facts = { expectsElection: false, affectsServers: false };

  test.each([passing, failing(loss)])(
    'takes the $verdict without a restart if the run with one fails',
    async (report) => {
      expect(await decide([failing(loss, lateRollout), report], facts)).toEqual({
        report,
        runs: ['upgrade', 'upgrade alone'],
        warnings: report !== passing ? '' : expect.stringContaining('restarts no Redis pod'),
        folders: ['upgrade', 'upgrade-with-restart'],
      });
    },
  );
});

test('a change that restarts a single server answers for that restart', async () => {
  expect((await decide([failing(loss)], { expectsElection: false })).report.verdict).toBe('fail');
});
