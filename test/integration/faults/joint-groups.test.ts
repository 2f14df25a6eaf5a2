import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { finding, openWorkspace, readReport } from '../../support/run-tool.ts';

const fixture = join(import.meta.dirname, '../../fixtures/joint-groups/hidden-survivor.yaml');

test.concurrent.each([
  [false, 'fail'],
  [true, 'pass'],
])(
  'the master and its successor go, with publishNotReadyAddresses %s: %s',
  { tags: 'nightly' },
  async (isPublished, verdict) => {
    using workspace = openWorkspace();
    const manifests = join(workspace.dir, 'redis.yaml');
    const plan = join(workspace.dir, 'plan.yaml');
    writeFileSync(
      manifests,
      readFileSync(fixture, 'utf8').replace('Addresses: false', `Addresses: ${isPublished}`),
    );
    writeFileSync(plan, 'faults: {claims: [majority], steps: [{}, {when: promoted}]}');
    const { stderr } = await runForVerdict(workspace, [
      ...['run', plan, '--provider', 'embedded', '--manifests', manifests],
      ...['--rate', '60', '--client', 'none'],
    ]);
    const { report } = readReport(workspace.reportDir);
    expect([report.verdict, finding(report, 'counter-continuity').verdict], stderr).toEqual([
      verdict,
      verdict,
    ]);
  },
);
