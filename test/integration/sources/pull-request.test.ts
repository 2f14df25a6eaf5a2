import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openActionStep } from '../../support/action-step.ts';
import { takeRunSlot } from '../../support/machine/run-slot.ts';
import { finding, readReport } from '../../support/run-tool.ts';
import { root, toolProgram } from '../../support/tool-program.ts';

const hasHelm = spawnSync('helm', ['version', '--short'], { stdio: 'ignore' }).status === 0;
if (!hasHelm) console.log('skipped: helm is not on PATH');

/** Writes a repository with the chart of one server, and a Flux release of it. */
function writeCheckout(dir: string, persistence: boolean): void {
  mkdirSync(join(dir, '.git'), { recursive: true });
  cpSync(join(root, 'test/fixtures/chart/single'), join(dir, 'single'), { recursive: true });
  // The embedded provider applies no upgrade hook, so the settings become an ordinary object.
  const settings = join(dir, 'single/templates/settings.yaml');
  writeFileSync(settings, readFileSync(settings, 'utf8').replace(/.*helm\.sh\/hook:.*\n/, ''));
  writeFileSync(join(dir, 'pods.yaml'), 'metadata: {labels: {team: cache}}\n');
  writeFileSync(
    join(dir, 'release.yaml'),
    `apiVersion: helm.toolkit.fluxcd.io/v2
kind: HelmRelease
metadata: {name: store}
spec:
  chart: {spec: {chart: ./single, sourceRef: {kind: GitRepository, name: flux-system}}}
  values: {image: 'redis:7.0', persistence: ${persistence}}
`,
  );
}

test.skipIf(!hasHelm)(
  'a Flux release that gains persistence survives a container restart, and is only warned of the loss of its base',
  async () => {
    using _slot = await takeRunSlot('few');
    await using step = openActionStep({
      main: toolProgram('action'),
      post: toolProgram('post'),
      inputs: {
        provider: 'embedded',
        base: 'base',
        chart: 'release.yaml',
        fault: 'container-restart',
        'pod-patch': 'pods.yaml',
        client: 'none',
        rate: '40',
      },
    });
    writeCheckout(step.dir, true);
    writeCheckout(join(step.dir, 'base'), false);
    const { exitCode, output } = await step.startMain().ended;
    expect(step.outputs(), output).toMatchObject({
      changed: 'true',
      verdict: 'pass',
      'upgrade-verdict': 'pass',
    });
    expect(exitCode, output).toBe(0);

    const { report, file } = readReport(join(step.dir, 'report'));
    expect(report.verdict, output).toBe('pass');
    expect(report.environment.charts).toMatchObject([{ name: 'single', release: 'store' }]);
    expect(report.faults[0]).toMatchObject({ name: 'container-restart', mode: 'restarted' });
    expect(finding(report, 'fault-landed').verdict).toBe('pass');
    expect(file('manifests.yaml')).toContain('team: cache');

    const upgrade = readReport(join(step.dir, 'report', 'upgrade')).report;
    expect(upgrade.warnings?.map(({ id }) => id)).toContain('base-loses-data');
  },
);
