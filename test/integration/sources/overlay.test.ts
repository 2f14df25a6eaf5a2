import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { openWorkspace, readReport, redChecks } from '../../support/run-tool.ts';
import { hasKustomize } from '../support/kustomize.ts';

/** Goal: an overlay with patches, components, replacements and generated names runs as it is. */
const overlay = join(import.meta.dirname, '..', '..', 'fixtures', 'overlay', 'production');

test.skipIf(!hasKustomize())('an overlay passes', { tags: 'nightly' }, async () => {
  using workspace = openWorkspace();
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', '--provider', 'embedded', '--manifests', overlay, '--hold', 'none'],
    ...['--auth', 'secret:shop-redis-password/password', '--rate', '40'],
  ]);
  expect(exitCode, stderr + stdout).toBe(0);
  const stored = readReport(workspace.reportDir);
  expect(redChecks(stored.report)).toEqual([]);
  expect(stored.file('manifests.yaml')).toMatch(/name: shop-[\w-]+-[a-z0-9]{10}\n/);
});
