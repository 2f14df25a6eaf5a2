import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { takeRunSlot } from '../../support/machine/run-slot.ts';
import { openWorkspace, startTool } from '../../support/run-tool.ts';
import { root } from '../../support/tool-program.ts';
import { commitAsMain } from '../../support/tutorial.ts';

const hardened = readFileSync(join(root, 'manifests/sentinel-hardened.yaml'), 'utf8');
const plan = `setup: {manifests: redis.yaml, onlyRedis: true}
provider: {name: embedded}
workload: {rate: 60, clients: [none]}
faults: {failovers: 1}
`;

test('the check blocks a change that removes the handover and triples the timeout', {
  tags: 'nightly',
}, async () => {
  using _slot = await takeRunSlot('few');
  using workspace = openWorkspace();
  const write = (name, text) => writeFileSync(join(workspace.dir, name), text);
  write('plan.yaml', plan);
  write('redis.yaml', hardened);
  commitAsMain(workspace.dir);
  write(
    'redis.yaml',
    hardened
      .replace(/^ *lifecycle:\n(.*\n)*?.*handover\.sh.*\n/m, '')
      .replace(/(?<=down-after-milliseconds \S+ )5000/, '15000'),
  );
  const args = ['run', 'plan.yaml', '--base', 'main', '--json'];
  const { exitCode, stdout, stderr } = await startTool(workspace, args).result;
  expect(exitCode, stderr).toBe(1);
  expect(JSON.parse(stdout).failover.regressions).toMatchObject([
    { kind: 'handover-gone', blocks: true, place: { file: 'redis.yaml' } },
    { kind: 'outage-longer', blocks: true, place: { file: 'redis.yaml' } },
  ]);
});
