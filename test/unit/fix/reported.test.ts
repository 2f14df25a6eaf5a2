import { expect, test } from 'vitest';
import { runRounds } from '../../../src/fix/rounds.ts';
import { findingOf, reportOf } from '../action/report.ts';
import { objectsWith } from '../lint/build.ts';

/** Goal: what the servers reported reaches the patch, also when the report has no warning. */

const objects = objectsWith({ conf: ['include /etc/of-the-image.conf'] });
const server = { workload: 'redis', container: 'redis' };
const failure = findingOf({
  verdict: 'fail',
  cause: { id: 'only-copy-not-persisted' },
  fix: { summary: '', remedy: { id: 'data-claim', servers: [server] } },
});

async function proposed(dir: string, loss = 'strict') {
  const { plan } = reportOf();
  const report = reportOf({
    checks: [failure],
    plan: { ...plan, assert: { ...plan.assert, loss } },
  });
  const settings = { dir: [dir], appendonly: ['yes'], appendfsync: ['no'] };
  const reported = [{ ...server, pod: 'redis-0', role: 'master', settings }];
  const titles: Record<string, string | undefined> = {};
  const extend = async ({ propose }) => {
    for (const { id, correction } of propose(objects)) titles[id] = correction.title;
    return false;
  };
  const run = async () => ({ name: 'before', report, reported });
  await runRounds({ original: plan, patched: plan }, { changes: [], extend }, run);
  return titles;
}

test("a cause's remedy moves the claim to the reported folder, unless it is there", async () => {
  const cause = 'only-copy-not-persisted';
  expect(await proposed('/var/tmp')).toHaveProperty(cause, 'Mount the claim data at /var/tmp');
  expect((await proposed('/data'))[cause]).toBeUndefined();
});

test('a reported setting is corrected without a warning, unless the plan accepts the loss', async () => {
  expect(await proposed('/data')).toHaveProperty('aof-never-synced');
  expect(await proposed('/data', 'any')).not.toHaveProperty('aof-never-synced');
});
