import { cpSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { parseArguments } from '../../../src/cli/arguments.ts';
import { runTool } from '../../support/run-tool.ts';
import { root } from '../../support/tool-program.ts';
import { openShop, runGit, tutorialArguments, tutorialText } from '../../support/tutorial.ts';

/** The tutorial's failing run, and that it writes this patch, is in test/integration/applications/shop.test.ts. */
test("the tutorial's plan deploys only Redis, and its patch removes the mistake that lint finds", async () => {
  using shop = openShop();
  const outputOf = async (command: string) => {
    const page = command === 'lint' ? 'fix-a-failure' : 'test-your-redis';
    const result = await runTool(shop, tutorialArguments(page, `redis-k8s-chaos ${command}`));
    expect(result.exitCode, result.stderr).toBe(0);
    return result.stdout + result.stderr;
  };

  const init = await outputOf('init');
  const workflow = readFileSync(join(shop.dir, '.github/workflows/redis-chaos.yml'), 'utf8');
  expect(Object.keys(parse(workflow).jobs)).toEqual(['redis-chaos']);

  const plan = await outputOf('plan');
  expect(plan).toContain('leaves out Deployment web');
  for (const line of tutorialText('test-your-redis', 'text').split('\n')) {
    expect(init + plan).toContain(line);
  }
  expect(await outputOf('lint')).toContain('address-not-announced');

  mkdirSync(shop.reportDir);
  writeFileSync(join(shop.reportDir, 'fix.patch'), tutorialText('fix-a-failure', 'diff'));
  runGit(shop, 'fix-a-failure', 'git apply');
  expect(await outputOf('lint')).not.toContain('address-not-announced');
});

test("the tutorial's nightly workflow runs the same suite as its command", () => {
  const { steps } = parse(tutorialText('nightly', 'yaml')).jobs.suite;
  const inputs = steps.at(-1).with;
  const action = parse(readFileSync(join(root, 'action.yml'), 'utf8'));
  expect(Object.keys(action.inputs)).toEqual(expect.arrayContaining(Object.keys(inputs)));
  expect(inputs.suite).toBe(true);
  expect(parseArguments(tutorialArguments('nightly', 'redis-k8s-chaos suite'))).toMatchObject({
    command: 'suite',
    planPath: inputs.plan,
    flags: { values: { zones: inputs.zones } },
  });
});

test('lint reports a renamed StatefulSet as the guide shows, until its annotation is added', async () => {
  using shop = openShop();
  cpSync(join(shop.dir, 'deploy'), join(shop.dir, 'base/deploy'), { recursive: true });
  const file = join(shop.dir, 'deploy/redis.yaml');
  const original = readFileSync(file, 'utf8');
  const args = tutorialArguments('pull-requests', 'redis-k8s-chaos lint').map((word) =>
    word.replace('../', ''),
  );
  const lintRenamed = async (metadata: string) => {
    const renamed = `StatefulSet\n${metadata}  name: cache`;
    writeFileSync(file, original.replace('StatefulSet\nmetadata:\n  name: redis', renamed));
    return (await runTool(shop, args)).stdout;
  };

  expect(await lintRenamed('metadata:\n')).toContain(tutorialText('pull-requests', 'text'));
  const annotated = await lintRenamed(tutorialText('pull-requests', 'yaml'));
  expect(annotated).toContain('1 suppressed');
  expect(annotated).not.toContain('claims-left-behind');
});
