import { expect, test } from 'vitest';
import { runForVerdict } from './machine/run-for-verdict.ts';
import { openWorkspace, readReport } from './run-tool.ts';

const secret = ['--auth', 'secret:redis-sentinel-auth/password'];
const knownBad = `${import.meta.dirname}/../../manifests/known-bad/sentinel-unready-without-master.yaml`;

/** The rollouts that Kubernetes 1.37 makes dangerous, on the provider that these flags choose. */
export function testRollouts(provider: readonly string[], hardened: readonly string[] = []): void {
  async function rolled(...setup: string[]) {
    using workspace = openWorkspace();
    const fault = ['--fault', 'rolling-restart', '--failovers', '1', '--rate', '60'];
    const ran = await runForVerdict(workspace, ['run', ...provider, ...setup, ...fault]);
    const { report } = readReport(workspace.reportDir);
    const targets = report.faults.filter(({ name }) => name === 'rolling-restart');
    const master = targets.find(({ target }) => target.role === 'master')?.target.pod;
    const podsDown = Math.max(...targets.map((one) => one.podsDown));
    return { report, output: ran.stderr + ran.stdout, master, podsDown };
  }

  test.each([
    ['sentinel', []],
    ['sentinel-hardened', hardened],
  ])('%s survives one that begins with its master', async (name, flags) => {
    const { report, output, master, podsDown } = await rolled('--topology', name, ...flags);
    expect([report.verdict, master, podsDown], output).toEqual(['pass', 'redis-2', 1]);
  });

  test('cluster-hardened survives one', async () => {
    const { report, output, podsDown } = await rolled(
      '--topology',
      'cluster-hardened',
      ...hardened,
    );
    expect([report.verdict, podsDown], output).toEqual(['pass', 1]);
  });

  test('replicas that need their link go down with the master', async () => {
    const { report, output, podsDown } = await rolled('--manifests', knownBad, ...secret);
    const { verdict, cause } = report.checks.find(({ id }) => id === 'counter-continuity');
    expect([verdict, cause?.id, podsDown], output).toEqual([
      'fail',
      'rollout-deleted-unready-replicas',
      3,
    ]);
  });
}
