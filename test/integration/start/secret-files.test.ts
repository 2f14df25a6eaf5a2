import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { takeRunSlot } from '../../support/machine/run-slot.ts';
import { leaksIn, plantedSecrets, serverWith } from '../../support/planted-secrets.ts';
import { openWorkspace, startTool } from '../../support/run-tool.ts';

/** Goal: a server that prints its Secret's files and exits shows its cause and none of the values. */

const script = `cat /secret/*
set -x
for file in /secret/*.env; do . $file; done
exec redis-server /secret/rename.conf`;

test('no output of a failed run has a value from a file of a Secret', async () => {
  using _slot = await takeRunSlot('few');
  using workspace = openWorkspace();
  const [planted = []] = await fc.sample(plantedSecrets, { seed: 2, numRuns: 1 });
  // A file of one line would be hidden as a whole.
  const files = planted.map((one) => ({ ...one, text: `${one.text}# end\n` }));
  const manifests = serverWith(files, ['sh', '-c', script]).map((one) =>
    stringify(one, { aliasDuplicateObjects: false }),
  );
  writeFileSync(join(workspace.dir, 'redis.yaml'), manifests.join('---\n'));

  const args = 'run --manifests redis.yaml --provider embedded --rate 60'.split(' ');
  const { exitCode, stdout, stderr } = await startTool(workspace, args).result;
  expect(exitCode, stdout + stderr).toBe(1);
  const outputs = new Map([['terminal', stdout + stderr]]);
  for (const entry of readdirSync(workspace.reportDir, { recursive: true, withFileTypes: true })) {
    const path = join(entry.parentPath, entry.name);
    if (entry.isFile())
      outputs.set(relative(workspace.reportDir, path), readFileSync(path, 'utf8'));
  }
  for (const [name, text] of outputs) expect(leaksIn(text, planted), name).toEqual([]);
  for (const name of [
    'terminal',
    'report.json',
    'report.html',
    'brief.md',
    'comment.md',
    'summary.md',
    'junit.xml',
  ])
    expect(outputs.get(name), name).toContain('rename-command KEYZ');
  const logs = [...outputs].filter(([name]) => name.startsWith('logs/'));
  expect(logs.join()).toContain('export UPLOAD_ID=******');
  expect(outputs.get('manifests.yaml')).toContain('kind: Secret');
});
