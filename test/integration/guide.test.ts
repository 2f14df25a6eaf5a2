import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { runTool } from '../support/run-tool.ts';
import { commitAsMain, openSample, tutorialText } from '../support/tutorial.ts';

/** Runs a page's first commands as they are printed, and expects one exit code for each. */
async function follow(sample, page, exitCodes) {
  const commands = tutorialText(page, 'sh').match(/(?<=^redis-k8s-chaos ).*/gm);
  for (const [at, expected] of exitCodes.entries()) {
    const words = commands[at].split(' ');
    const isRun = ['run', 'fix', 'suite'].includes(words[0]);
    const { exitCode, stdout, stderr } = await runTool(sample, [
      ...words,
      ...(isRun ? ['--rate', '60'] : []),
    ]);
    expect(exitCode, `${page}: ${commands[at]}\n${stderr}${stdout}`).toBe(expected);
  }
}

test("the guide's commands for the shop work in their order", { tags: 'nightly' }, async () => {
  using shop = openSample('shop');
  await follow(shop, 'test-your-redis', [0, 0]);
  await follow(shop, 'fix-a-failure', [1, 1, 0, 0]);
  await follow(shop, 'choose-faults', [0, 0, 0]);
  writeFileSync(join(shop.dir, '.gitignore'), 'report/\n');
  commitAsMain(shop.dir);
  const file = join(shop.dir, 'deploy/redis.yaml');
  const renamed = readFileSync(file, 'utf8').replace(
    /(StatefulSet\nmetadata:\n {2}name:) redis/,
    '$1 cache',
  );
  writeFileSync(file, renamed);
  await follow(shop, 'pull-requests', [1, 1]);
});
