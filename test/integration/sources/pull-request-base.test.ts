import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { openActionStep } from '../../support/action-step.ts';
import { takeRunSlot } from '../../support/machine/run-slot.ts';
import { finding, readReport } from '../../support/run-tool.ts';
import { site, sitePassword, withCart, withPassword } from '../../support/site-changes.ts';
import { toolProgram } from '../../support/tool-program.ts';

const plan = `apiVersion: redis-k8s-chaos/v1
setup: {manifests: all.yaml, onlyRedis: true}
workload: {rate: 60}
faults: {crash: false}
probes:
  - {name: home, url: "http://web/"}
`;

/** Runs the Action on a change of the site, which must pass, and returns the upgrade's report. */
async function passedUpgrade(manifests: string, moreProbes = '') {
  using _slot = await takeRunSlot('few');
  await using step = openActionStep({
    main: toolProgram('action'),
    post: toolProgram('post'),
    inputs: { provider: 'embedded', base: 'base', plan: 'plan.yaml', client: 'none' },
  });
  mkdirSync(join(step.dir, 'base'));
  writeFileSync(join(step.dir, 'base/all.yaml'), site);
  writeFileSync(join(step.dir, 'base/plan.yaml'), plan);
  writeFileSync(join(step.dir, 'all.yaml'), manifests);
  writeFileSync(join(step.dir, 'plan.yaml'), plan + moreProbes);
  const { exitCode, output } = await step.startMain().ended;
  expect([exitCode, step.outputs()['upgrade-verdict']], output).toEqual([0, 'pass']);
  return readReport(join(step.dir, 'report', 'upgrade')).report;
}

test('a pull request turns a password on', { tags: 'nightly' }, async () => {
  const report = await passedUpgrade(withPassword);
  expect(finding(report, 'upgrade-accepted').observed).toContain('accepts the new password');
  expect(JSON.stringify(report)).not.toContain(sitePassword);
});

test('a pull request adds a page and its probes', {
  tags: 'nightly',
}, async () => {
  const { probes } = await passedUpgrade(
    withCart,
    '  - {name: page, url: "http://web/cart"}\n  - {name: service, url: "http://cart/cart"}\n',
  );
  expect(probes).toMatchObject([
    { name: 'home', outageMs: expect.any(Number) },
    { name: 'page', reason: expect.stringContaining('in the base: status 404') },
    { name: 'service', reason: expect.stringContaining('succeeds after the upgrade') },
  ]);
});
