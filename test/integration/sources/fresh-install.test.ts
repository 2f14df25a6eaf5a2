import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import {
  type ChangedManifests,
  changeOf,
  fixThatNeverArrives,
  openChangeStep,
} from '../../support/changed-manifests.ts';
import { takeRunSlot } from '../../support/machine/run-slot.ts';
import { finding, readReport, redChecks } from '../../support/run-tool.ts';
import { root, toolProgram } from '../../support/tool-program.ts';

const example = readFileSync(join(root, 'examples/sentinel.yaml'), 'utf8').replaceAll(
  'redis:8',
  'redis:7.0',
);
const moreReplicas = {
  ...changeOf('service-of-one-server.yaml', 'replicas: 1', 'replicas: 3'),
  // Nothing promotes a replica, so the outage includes the whole hold.
  outageBudget: '60s',
};
const programs = { main: toolProgram('action'), post: toolProgram('post') };
const options = { tags: 'nightly' } as const;

async function upgradeOf(change: ChangedManifests, verdict: 'pass' | 'fail') {
  using _slot = await takeRunSlot('few');
  await using step = openChangeStep(change, programs);
  const { exitCode, output } = await step.startMain().ended;
  expect(step.outputs()['upgrade-verdict'], output).toBe(verdict);
  expect(exitCode, output).toBe(verdict === 'pass' ? 0 : 1);
  return readReport(join(step.dir, 'report', 'upgrade')).report;
}

test('a setting that never reaches the Sentinels fails the step', options, async () => {
  const report = await upgradeOf(fixThatNeverArrives, 'fail');
  // The base's failover is too slow, so the upgrade of a fresh base decides.
  expect(redChecks(report)).toEqual(['settings-applied']);
  expect(finding(report, 'settings-applied').observed).toMatch(
    /down-after-milliseconds mymaster is still 30000 .* 2000 .*\/data\/sentinel\.conf/,
  );
  expect(new Set(report.faults.map(({ name }) => name))).toEqual(new Set(['upgrade']));
});

test("the example's start script brings that setting to the same Sentinels", options, async () => {
  const { base } = fixThatNeverArrives;
  const head = base.slice(0, base.lastIndexOf('---')) + example.slice(example.lastIndexOf('---'));
  const report = await upgradeOf({ base, head }, 'pass');
  expect(finding(report, 'settings-applied').observed).toContain('6 of 6');
  expect(report.warnings?.map(({ id }) => id)).not.toContain('settings-not-compared');
});

test("replicas behind a left-out app's only Service fail the step", options, async () => {
  using _slot = await takeRunSlot('few');
  await using step = openChangeStep(moreReplicas, programs);
  const { exitCode, output } = await step.startMain().ended;
  expect(exitCode, output).toBe(1);
  expect(output).toMatch(/^::error title=routes-kept.*shop.*Service kv .*kv-1, kv-2/m);
});

test('replicas pass when that Service selects only the master', options, async () => {
  const head = moreReplicas.head.replace(
    'spec:\n  selector: {app: kv',
    '$&, statefulset.kubernetes.io/pod-name: kv-0',
  );
  const report = await upgradeOf({ ...moreReplicas, head }, 'pass');
  expect(finding(report, 'service-keeps-master').verdict).toBe('pass');
});
