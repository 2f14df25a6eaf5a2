import { describe, expect, test } from 'vitest';
import { recordedEvidence } from '../../../scripts/known-bad/recordings.ts';
import { evaluate } from '../../../src/checker/evaluate.ts';
import type { Evidence } from '../../../src/checker/run-index.ts';
import type { DrillJobEvent } from '../../../src/model/event/data.ts';
import { causeOf, failed } from './causes/build-context.ts';

const hourMs = 3_600_000;
/** Both have a CronJob that is due every 30 minutes. */
const working = recordedEvidence('control-restored-sentinels');
const broken = recordedEvidence('restore-ignored-snapshot');

function allowing(evidence: Evidence, restoreLossMs: number | null): Evidence {
  const { restoreLossMs: _, ...assert } = evidence.plan.assert;
  const loss = restoreLossMs === null ? {} : { restoreLossMs };
  return { ...evidence, plan: { ...evidence.plan, assert: { ...assert, ...loss } } };
}

function withJob(evidence: Evidence, change: Partial<DrillJobEvent>): Evidence {
  const events = evidence.events.map((one) =>
    one.kind === 'drill-job' ? { ...one, ...change } : one,
  );
  return { ...evidence, events };
}

/** The same run as if a sidecar had made the backup. A note keeps the events' numbers whole. */
function bySidecar(evidence: Evidence): Evidence {
  const { backup: _, ...faults } = evidence.plan.faults;
  const events = evidence.events.map((one) =>
    one.kind === 'drill-job' ? { ...one, kind: 'note' as const, text: '' } : one,
  );
  return { ...evidence, events, plan: { ...evidence.plan, faults } };
}

/** The same run with nothing that tells why the data is gone. */
function unexplained(evidence: Evidence): Evidence {
  const events = evidence.events.map((one) => {
    if (one.kind !== 'server-profile') return one;
    const { unloadedSnapshot: _, ...profile } = one;
    return profile;
  });
  return { ...evidence, events };
}

function judged(evidence: Evidence, check: string) {
  const { verdict, findings } = evaluate(evidence);
  const finding = findings.find(({ id }) => id === check);
  return { verdict, check: finding?.verdict, cause: finding?.cause?.id, text: finding?.observed };
}

const backup = working.events.find((one) => one.kind === 'drill-job') ?? expect.fail();
const fault = working.events.find((one) => one.kind === 'fault') ?? expect.fail();
const sinceBackupMs = (fault.atUs - backup.fromUs) / 1000;

describe('with a CronJob', () => {
  test('a working restore passes with its age and the gap of the schedule', () => {
    expect(judged(working, 'backup-restored')).toMatchObject({
      verdict: 'pass',
      text: expect.stringMatching(/newest restored write was .* old; with up to .* between two/),
    });
  });

  test.each([
    ['a gap that leaves no room for the age', allowing(working, hourMs / 2)],
    ['a schedule that never runs', withJob(working, { longestGapMs: null })],
  ])('%s fails', (_, evidence) => {
    const failure = { verdict: 'fail', cause: 'backup-too-rare' };
    expect(judged(evidence, 'backup-restored')).toMatchObject(failure);
  });

  test.each([
    ['without restoreLoss', allowing(working, null)],
    [
      'from before the backup began',
      withJob(allowing(working, 24 * hourMs), { fromUs: fault.atUs }),
    ],
  ])('lost writes %s fail', (_, evidence) => {
    const failure = { verdict: 'fail', cause: 'writes-newer-than-backup' };
    expect(judged(evidence, 'counter-continuity')).toMatchObject(failure);
  });

  test('everything lost fails under 24 hours, although the plan does not claim the class all', () => {
    expect(broken.plan.faults.claims).not.toContain('all');
    const failure = { verdict: 'fail', cause: 'backup-not-restored' };
    expect(judged(allowing(unexplained(broken), 24 * hourMs), 'data-kept')).toMatchObject(failure);
  });

  test.each([
    ['backup', 'failed', 'backup-job-failed'],
    ['backup', 'running', 'backup-never-ends'],
    ['restore', 'failed', 'restore-job-failed'],
  ] as const)('a %s that is %s fails with its log', (task, outcome, cause) => {
    const lines = ['backup: access denied'];
    const evidence = withJob(recordedEvidence('backup-never-ends'), { task, outcome, lines });
    const { verdict, findings } = evaluate(evidence);
    expect(verdict).toBe('fail');
    expect(findings.find(({ id }) => id === 'backup-restored')).toMatchObject({
      cause: { id: cause },
      evidence: lines,
    });
  });
});

test.each([true, false])(
  'torn values are blamed on a restore Job if one ran: %s',
  (hasRestoreJob) => {
    const restore = { hasBackup: true, hasRestoreJob, ignoredSnapshot: null, wrongShardPod: null };
    const cause = causeOf(failed('counter-continuity', { kind: 'inconsistent-values' }), {
      restore,
    });
    expect(cause === 'restore-overlaps-writes').toBe(hasRestoreJob);
  },
);

describe('the restart at the end', () => {
  test.each([
    ['recovered', 'kept', true, 'all', 'pass', undefined],
    ['recovered', 'reverted', true, 'one-pod', 'fail', 'restore-replaces-newer-data'],
    ['unrecovered', 'reverted', true, 'one-pod', 'fail', 'restore-replaces-newer-data'],
    ['recovered', 'reverted', false, 'one-pod', 'pass', undefined],
    ['recovered', 'reverted', false, 'all', 'fail', 'restart-not-survived'],
    ['recovered', 'reverted', null, 'one-pod', 'inconclusive', undefined],
    ['recovered', 'lost', true, 'one-pod', 'pass', undefined],
    ['recovered', 'lost', true, 'all', 'fail', 'restart-not-survived'],
    ['recovered', 'unread', true, 'one-pod', 'inconclusive', undefined],
    ['unrecovered', 'unread', null, 'one-pod', 'pass', undefined],
    ['unrecovered', 'kept', true, 'all', 'fail', 'restart-not-survived'],
    ['skipped', 'unread', null, 'one-pod', 'inconclusive', undefined],
  ] as const)(
    '%s, %s, on a claim: %s, claims %s: %s',
    (outcome, value, wasOnClaim, claim, verdict, cause) => {
      const { plan, events } = working;
      const { atUs, seq = 0 } = events.at(-1) ?? expect.fail();
      const canaries = [{ pod: 'redis-0', value, wasOnClaim }];
      const result = evaluate({
        ...working,
        plan: { ...plan, faults: { ...plan.faults, claims: [claim] } },
        events: [
          ...events.map((one) =>
            one.kind === 'drill-restart' ? { ...one, kind: 'note' as const, text: '' } : one,
          ),
          { kind: 'drill-restart', outcome, canaries, atUs, seq: seq + 1 },
        ],
      });
      const finding = result.findings.findLast(({ id }) => id === 'backup-restored');
      expect([result.verdict, finding?.verdict, finding?.cause?.id]).toEqual([
        verdict,
        verdict,
        cause,
      ]);
      const isExempt = result.notJudged?.some(({ type }) => type === 'unclaimed-loss') ?? false;
      expect(isExempt).toBe(verdict === 'pass' && value !== 'kept');
    },
  );
});

describe('with a sidecar', () => {
  test('a backup that is newer than the allowed loss passes', () => {
    const evidence = allowing(bySidecar(working), sinceBackupMs + 100);
    expect(judged(evidence, 'backup-restored')).toMatchObject({
      verdict: 'pass',
      check: 'pass',
      text: expect.stringContaining('not judged'),
    });
  });

  test('a backup that has even the last writes before the fault proves nothing', () => {
    const evidence = allowing(bySidecar(working), 1000);
    const events = evidence.events.map((one) =>
      one.seq === fault.seq ? { ...one, atUs: backup.fromUs } : one,
    );
    expect(judged({ ...evidence, events }, 'backup-restored')).toMatchObject({
      check: 'inconclusive',
      text: expect.stringContaining('while the pods stopped'),
    });
  });

  test('a backup that is older fails', () => {
    const failure = { verdict: 'fail', cause: 'writes-newer-than-backup' };
    expect(judged(allowing(bySidecar(working), 1), 'counter-continuity')).toMatchObject(failure);
  });

  test('the run is inconclusive if no write was old enough', () => {
    expect(judged(bySidecar(working), 'backup-restored')).toMatchObject({
      verdict: 'inconclusive',
      text: expect.stringContaining('no write was older than'),
    });
  });

  test.each([null, 24 * hourMs])(
    'everything lost fails under %s ms, and blames no restore',
    (ms) => {
      const evidence = allowing(bySidecar(unexplained(broken)), ms);
      expect(judged(evidence, 'data-kept')).toMatchObject({
        verdict: 'fail',
        cause: 'no-backup-seen',
      });
    },
  );
});

test("a hook that fails in the drill's own freeze gives no warning", () => {
  const { atUs } = working.events.at(-1);
  const failed = {
    kind: 'hook-failed',
    atUs,
    faultId: 'f1',
    pod: 'redis-0',
    container: null,
    lines: [],
  };
  const { warnings } = evaluate({ ...working, events: [...working.events, failed] });
  expect(warnings.map(({ id }) => id)).not.toContain('prestop-hook-failed');
});
