import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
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
    const result = await runTool(shop, tutorialArguments(`redis-k8s-chaos ${command}`));
    expect(result.exitCode, result.stderr).toBe(0);
    return result.stdout + result.stderr;
  };

  expect(await outputOf('init')).toContain('Checked');
  const workflow = readFileSync(join(shop.dir, '.github/workflows/redis-chaos.yml'), 'utf8');
  expect(Object.keys(parse(workflow).jobs)).toEqual(['redis-chaos']);

  const plan = await outputOf('plan');
  expect(plan).toContain('leaves out Deployment web');
  expect(plan).toContain('stand-in: Secret redis');
  expect(await outputOf('lint')).toContain('address-not-announced');

  mkdirSync(shop.reportDir);
  writeFileSync(join(shop.reportDir, 'fix.patch'), tutorialText('diff'));
  runGit(shop, 'git apply');
  expect(await outputOf('lint')).not.toContain('address-not-announced');
});

test("the tutorial's nightly workflow runs the same suite as its command", () => {
  const { steps } = parse(tutorialText('yaml')).jobs.suite;
  const inputs = steps.at(-1).with;
  const action = parse(readFileSync(join(root, 'action.yml'), 'utf8'));
  expect(Object.keys(action.inputs)).toEqual(expect.arrayContaining(Object.keys(inputs)));
  expect(inputs.suite).toBe(true);
  expect(parseArguments(tutorialArguments('redis-k8s-chaos suite'))).toMatchObject({
    command: 'suite',
    planPath: inputs.plan,
  });
});
