import { describe, expect, test } from 'vitest';
import { modeOfPlain } from '../support/run-tool.ts';
import { testKnownBad } from './support/known-bad-runs.ts';

/**
 * The set-ups that need the run itself to do something particular, besides the two of
 * known-bad-smoke.test.ts. All are judged from their recordings (test/unit/scripts/known-bad-recordings.test.ts).
 */
const live = [
  'empty-dir', // reads nodes.conf from the pods
  'unknown-directive', // gives up on a crash loop
  'literal-announced-address', // gives up on forming
  'no-persistence', // deletes without a hold
  'full-coverage', // deletes a shard
  'all-pods', // deletes every pod
  'password-once', // connects without the password
  'sentinel-labels-one-alone', // follows the master's Service
  'sentinel-no-fence', // pauses a master and keeps a client connected to it
  'sentinel-exporter-without-password', // scrapes the exporters
];

describe('the known-bad suite', () => {
  const rowOf = testKnownBad(live);

  /** The report of a set-up's control, whose fault must have landed. */
  const controlOf = async (name: string) => {
    const control = (await rowOf(name)).control;
    if (!control.report) throw new Error(`the control of ${name} has no report: ${control.output}`);
    const { report, output } = control;
    const landed = report.checks.filter(({ id }) => id === 'fault-landed');
    expect(landed.map(({ verdict }) => verdict)).toEqual(['pass']);
    const hit = report.faults.map(({ target: { pod, role } }) => `${pod} ${role}`);
    return {
      report,
      output,
      hit,
      failed: report.checks.filter(({ verdict }) => verdict === 'fail'),
    };
  };

  test('a master is deleted plainly: usually back before anybody misses it', async () => {
    const { report, hit, failed } = await controlOf('no-persistence');
    expect(hit).toEqual([expect.stringMatching(/ master$/)]);
    expect(failed).toEqual([]);
    expect(report.faults.map(({ mode }) => mode)).toEqual(report.faults.map(modeOfPlain));
  });

  test('a shard is deleted: its replica may be left behind, which is expected and not hidden', async () => {
    const { report, output, hit, failed } = await controlOf('full-coverage');
    expect(hit).toEqual(['redis-cluster-0 master', expect.stringMatching(/ slave$/)]);
    expect(
      failed.filter((check) => check.id !== 'replication-restored' || !check.expectedRed),
    ).toEqual([]);
    expect(report.verdict, output).toBe('pass');
    expect(report.faults.map(({ timeline }) => timeline.promotedMs)).toEqual([null, null]);
    expect(report.operations.lost).toBe(0);
  });

  test('all pods of cluster-dns are deleted: they find each other again, and that is claimed', async () => {
    const { report, output, hit, failed } = await controlOf('all-pods');
    expect(hit).toHaveLength(6);
    expect(failed, output).toEqual([]);
    expect(report.plan.faults.claims).toContain('all');
    expect(report.checks.some(({ expectedRed }) => expectedRed)).toBe(false);
    for (const { oldIp, newIp } of report.faults) expect(newIp).not.toBe(oldIp);
  });
});
