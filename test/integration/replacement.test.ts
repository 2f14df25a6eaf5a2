import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { config, sentinelSetup, textOf } from '../support/hand-written.ts';
import { takeRunSlot } from '../support/machine/run-slot.ts';
import { openWorkspace, runTool } from '../support/run-tool.ts';

test('fix offers a replacement where no patch cures, and keeps the exit code', {
  tags: 'nightly',
  timeout: 900_000,
}, async () => {
  using workspace = openWorkspace();
  using _slot = await takeRunSlot('many');
  // No remedy can write a program that is missing.
  const text = textOf([
    ...sentinelSetup({
      command: ['redis-server', '--loadmodule', '/none.so', '--requirepass', '$(REDIS_PASSWORD)'],
    }),
    config(),
  ]);
  writeFileSync(join(workspace.dir, 'redis.yaml'), text);
  const flags =
    '--manifests redis.yaml --only-redis --only cure --provider embedded --rate 60 --write --json';
  const { exitCode, stdout, stderr } = await runTool(workspace, ['fix', ...flags.split(' ')]);
  expect(exitCode, stderr).toBe(1);
  const { replacement, notes } = JSON.parse(stdout);
  expect(replacement, notes.join('\n')).toMatchObject({
    path: 'report/replacement.yaml',
    clients: [],
  });
  expect(readFileSync(join(workspace.dir, 'redis.yaml'), 'utf8')).toBe(text);
  expect(readFileSync(join(workspace.reportDir, 'index.html'), 'utf8')).toContain(
    'href="replacement.yaml"',
  );
});
