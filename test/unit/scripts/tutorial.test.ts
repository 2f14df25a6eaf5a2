import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { parseArguments } from '../../../src/cli/arguments.ts';
import type { FixResult } from '../../../src/fix/result.ts';
import { findOnPath } from '../../../src/platform/find-on-path.ts';
import { runTool, type Workspace } from '../../support/run-tool.ts';
import { root } from '../../support/tool-program.ts';
import {
  commitAsMain,
  openSample,
  runGit,
  tutorialArguments,
  tutorialBlocks,
  tutorialText,
} from '../../support/tutorial.ts';
import { pullRequest } from '../action/pull-request.ts';

const hasHelm = (await findOnPath('helm', process.env)) !== null;

/** Runs the tutorial's `fix` without a cluster, and applies the patch. */
async function patchByLint(workspace: Workspace): Promise<FixResult> {
  const args = tutorialArguments('fix-a-failure', 'redis-k8s-chaos fix').filter(
    (word) => word !== '--write',
  );
  const { exitCode, stdout, stderr } = await runTool(workspace, [...args, '--lint-only', '--json']);
  expect(exitCode, stderr).toBe(0);
  runGit(workspace, 'fix-a-failure', 'git apply');
  return JSON.parse(stdout);
}

/** The tutorial's failing run, and that it writes this patch, is in test/integration/applications/shop.test.ts. */
test("the tutorial's plan deploys only Redis, and its patch removes the mistake that lint finds", async () => {
  using shop = openSample('shop');
  const outputOf = async (command: string, exitCode = 0) => {
    const page = command === 'lint' ? 'fix-a-failure' : 'test-your-redis';
    const result = await runTool(shop, tutorialArguments(page, `redis-k8s-chaos ${command}`));
    expect(result.exitCode, result.stderr).toBe(exitCode);
    return result.stdout + result.stderr;
  };

  const init = await outputOf('init');
  const workflow = readFileSync(join(shop.dir, '.github/workflows/redis-chaos.yml'), 'utf8');
  expect(Object.keys(parse(workflow).jobs)).toContain('redis-chaos');

  const plan = await outputOf('plan');
  expect(plan).toContain('leaves out Deployment web');
  for (const line of tutorialText('test-your-redis', 'text').split('\n')) {
    expect(init + plan).toContain(line);
  }
  expect(await outputOf('lint', 1)).toContain('address-not-announced');

  const { changes, migrations, left, patch } = await patchByLint(shop);
  expect(patch?.diff).toContain(tutorialBlocks('fix-a-failure', 'diff')[0]);
  expect(migrations).toEqual([]);
  const shown = tutorialBlocks('fix-a-failure', 'text')[1];
  expect(shown).toContain(`1. redis: ${changes[0]?.title}`);
  expect(shown).toContain(
    `a cure with ${changes.length} change, verified; ${left.length} warnings left`,
  );
  expect(await outputOf('lint')).not.toContain('address-not-announced');
});

test.skipIf(!hasHelm)("the tutorial's chart gets the patch that it shows", async () => {
  using queue = openSample('queue');
  const init = await runTool(queue, tutorialArguments('fix-a-failure', 'redis-k8s-chaos init'));
  expect(init.exitCode, init.stderr).toBe(0);

  const { migrations, left, patch } = await patchByLint(queue);
  const shown = tutorialBlocks('fix-a-failure', 'diff')[1];
  expect(patch?.diff.replace(/^diff .*\n/, '')).toBe(shown);
  expect(migrations).toHaveLength(1);
  expect(left).toEqual([]);
});

test("the tutorial's nightly workflow runs the same suite as its command", () => {
  const { steps, strategy } = parse(readFileSync(join(root, 'workflows/nightly.yml'), 'utf8')).jobs
    .suite;
  expect(steps[1].with.suite).toBe(true);
  expect(parseArguments(tutorialArguments('nightly', 'redis-k8s-chaos suite'))).toMatchObject({
    command: 'suite',
    planPath: strategy.matrix.include[0].plan,
  });
});

const sample = readFileSync(join(root, 'examples/guide/shop/deploy/redis.yaml'), 'utf8');
const renamed = (metadata = 'metadata:\n'): string =>
  sample.replace('StatefulSet\nmetadata:\n  name: redis', `StatefulSet\n${metadata}  name: cache`);

test('lint reports a renamed StatefulSet as the guide shows', async () => {
  using shop = openSample('shop');
  await runTool(shop, ['init']);
  commitAsMain(shop.dir);
  writeFileSync(join(shop.dir, 'deploy/redis.yaml'), renamed());
  const { stdout, exitCode } = await runTool(
    shop,
    tutorialArguments('pull-requests', 'redis-k8s-chaos lint'),
  );
  expect(stdout).toContain(tutorialBlocks('pull-requests', 'text')[0]);
  expect(exitCode).toBe(1);
});

test("the required check prints the guide's waiver, and accepts both of its annotations", async () => {
  const base = {
    'plan.yaml': 'setup: {manifests: deploy, onlyRedis: true}\n',
    'deploy/redis.yaml': sample,
  };
  const check = (text: string) => pullRequest(base, { 'deploy/redis.yaml': text });
  const advice = tutorialBlocks('pull-requests', 'text')[1] ?? '';

  const blocked = await check(renamed());
  expect(blocked.outcome).toBe('failure');
  expect(blocked.log).toContain(advice.trimEnd().replaceAll('\n', '%0A'));
  expect((await check(renamed(advice.slice(advice.indexOf('metadata:'))))).outcome).toBe('success');

  const ofCheck = await check(sample.replace('metadata:\n', tutorialText('pull-requests', 'yaml')));
  expect(ofCheck.log).toContain('accepts a failure of outage-within-budget');
});
