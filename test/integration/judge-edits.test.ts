import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { takeRunSlot } from '../support/machine/run-slot.ts';
import { startTool } from '../support/run-tool.ts';
import { commitAsMain, openSample } from '../support/tutorial.ts';

test("the brief's command objects to a cure by removal, and accepts the true one", {
  tags: 'nightly',
}, async () => {
  using _slot = await takeRunSlot('few');
  using sample = openSample('swap');
  const file = join(sample.dir, 'redis.yaml');
  const healthy = readFileSync(file, 'utf8');
  const limitMemory = (size) =>
    writeFileSync(file, healthy.replace('--dir', `--maxmemory, ${size}, --dir`));
  limitMemory('64Mi');
  commitAsMain(sample.dir);
  const tool = (line) => startTool(sample, line.split(' ')).result;
  expect(
    (await tool('run --manifests redis.yaml --provider embedded --rate 60 --client none')).exitCode,
  ).toBe(1);
  const brief = readFileSync(join(sample.dir, 'report/brief.md'), 'utf8');
  expect(brief).toMatch(/^\| +>>> 'maxmemory/m);
  const [, command] = /^redis-k8s-chaos (.*)/m.exec(brief);

  writeFileSync(file, healthy);
  expect(await tool(command)).toMatchObject({
    exitCode: 1,
    stdout: expect.stringContaining('argument:old/maxmemory'),
  });
  limitMemory('64mb');
  expect(await tool(command)).toMatchObject({
    exitCode: 0,
    stdout: expect.stringMatching(/^CURED/),
  });
});
