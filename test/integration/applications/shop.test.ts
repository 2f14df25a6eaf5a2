import { expect, test } from 'vitest';
import { runForVerdict } from '../../support/machine/run-for-verdict.ts';
import { finding, lineCount, readReport, redChecks, runTool } from '../../support/run-tool.ts';
import { openSample, runGit, tutorialArguments, tutorialBlocks } from '../../support/tutorial.ts';

const page = 'fix-a-failure';

test("the tutorial's sample fails with the output and the patch that the tutorial shows", async () => {
  using shop = openSample('shop');
  const init = await runTool(shop, tutorialArguments('test-your-redis', 'redis-k8s-chaos init'));
  expect(init.exitCode, init.stderr).toBe(0);

  const result = await runForVerdict({ ...shop, withDefaultOutput: true }, [
    ...tutorialArguments(page, 'redis-k8s-chaos run'),
    // Naming the manifests keeps a repeat on a busy machine from setting --node-timeout.
    ...['--manifests', 'deploy', '--provider', 'embedded', '--form', 'tool'],
    ...['--rate', '40', '--data', '0', '--away', '1s', '--green-within', '20s'],
  ]);
  const { exitCode, stdout, stderr } = result;
  expect(exitCode, stderr + stdout).toBe(1);
  const { report, file } = readReport(shop.reportDir);
  // Progress and event lines vary with the run's timing, and a host's stall lengthens the heading.
  const { seen } = finding(report, 'ip-rewrite');
  expect(lineCount({ ...result, stderr: '' }) - seen.length, stdout).toBeLessThanOrEqual(47);
  expect(redChecks(report)).toEqual(['ip-rewrite']);
  const [failure = ''] = tutorialBlocks(page, 'text');
  expect(failure).toContain('FAIL');
  for (const line of failure.trimEnd().split('\n')) expect(stdout).toContain(line);
  expect(file('fix.patch')).toContain(tutorialBlocks(page, 'diff')[0]);
  runGit(shop, page, 'git apply');
});
