import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parseManifests } from '../../../src/kube/manifest-text.ts';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { corrected, correctionFor } from '../../support/remedied.ts';
import { openWorkspace } from '../../support/run-tool.ts';
import { root } from '../../support/tool-program.ts';

const read = (path: string) => readFileSync(join(root, path), 'utf8');

function patched(path: string): string {
  return ['sentinel-identity-changes', 'start-ignores-sentinels']
    .reduce(
      (objects, rule) => corrected(objects, correctionFor(objects, rule)),
      parseManifests(read(path), path),
    )
    .map((object) => JSON.stringify(object))
    .join('\n---\n');
}

// manifests/sentinel.yaml is a control of the known-bad suite.
test.for([
  ['test/fixtures/fix/sentinels-beside.yaml', patched],
  ['manifests/sentinel-claims.yaml', read],
  ['examples/sentinel.yaml', read],
] as const)('%s recovers from two lost pods', { tags: 'nightly' }, async ([path, textOf]) => {
  using workspace = openWorkspace();
  writeFileSync(join(workspace.dir, 'redis.yaml'), textOf(path));
  const { exitCode, stdout, stderr } = await runForVerdict(workspace, [
    ...['run', join(root, 'scripts/known-bad/two-pods.yaml'), '--provider', 'embedded'],
    ...['--manifests', 'redis.yaml', '--only-redis', '--rate', '40'],
  ]);
  expect(exitCode, stderr + stdout).toBe(0);
});
