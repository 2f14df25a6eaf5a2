/**
 * `npm run bench -- pull-request`: the wall time of the Action's step for a change to Sentinel's settings,
 * relative to the last release. Both go side by side. Needs an otherwise idle machine; exits with 1 above the limit.
 */
import { dirname, join } from 'node:path';
import { fixThatNeverArrives, openChangeStep } from '../test/support/changed-manifests.ts';
import { readReport, redChecks } from '../test/support/run-tool.ts';
import { lastRelease, ownCli } from './beside-release.ts';
import { unpackRelease } from './release.ts';

const maxRatio = 0.6;
const stepTimeoutMs = 15 * 60_000;

/** @throws Error unless the upgrade ran and failed just `failedCheck`, since a step that ends early is quick too */
async function secondsOf(cli: string, failedCheck: string | null): Promise<number> {
  const dist = dirname(cli);
  await using step = openChangeStep(fixThatNeverArrives, {
    main: join(dist, 'action.cjs'),
    post: join(dist, 'post.cjs'),
  });
  const startMs = performance.now();
  const main = step.startMain();
  const limit = setTimeout(() => main.signal('SIGTERM'), stepTimeoutMs);
  const { output } = await main.ended.finally(() => clearTimeout(limit));
  const seconds = (performance.now() - startMs) / 1000;
  const isExpected =
    step.outputs()['upgrade-verdict'] === (failedCheck === null ? 'pass' : 'fail') &&
    redChecks(readReport(join(step.dir, 'report', 'upgrade')).report).join() ===
      (failedCheck ?? '');
  if (!isExpected) throw new Error(`${dist}: unexpected result:\n${output.slice(-4000)}`);
  return seconds;
}

using release = unpackRelease(lastRelease);
const steps = [secondsOf(ownCli, 'settings-applied'), secondsOf(release.cli, null)] as const;
// Each step must clean up, even if the other fails.
await Promise.allSettled(steps);
const [own, released] = await Promise.all(steps);
const ratio = own / released;
console.log(
  `${own.toFixed(1)} s, ${lastRelease} ${released.toFixed(1)} s: ${ratio.toFixed(2)} times as long`,
);
process.exitCode = ratio > maxRatio ? 1 : 0;
