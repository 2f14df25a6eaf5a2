import { describe, expect, test } from 'vitest';
import { base, type Files, pullRequest, redis, workflow } from './pull-request.ts';
import { findingOf, reportOf } from './report.ts';

/** Goal: a pull request is skipped only if Redis is unchanged. Method: Git repositories of two commits. */

const plan = 'setup: {manifests: deploy, onlyRedis: true}\n';
const app = (image: string) => `apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {containers: [{name: web, image: '${image}'}]}
`;
const shop = { 'plan.yaml': plan, 'deploy/redis.yaml': redis, 'deploy/web.yaml': app('web:1') };
const related = { 'deploy/redis.yaml': redis.replace('appendonly no', 'appendonly yes') };
const unrelated = { 'README.md': 'Shop\n' };
const both = ['master-delete', 'upgrade'];

test.each<[string, Files]>([
  ['another file', unrelated],
  ['another workflow', { '.github/workflows/docs.yml': 'name: docs\n' }],
  ['a workload that is left out', { 'deploy/web.yaml': app('web:2') }],
])('a change to %s passes without a run', async (_, changes) => {
  const { outcome, faults, outputs, log } = await pullRequest(shop, changes);
  expect([outcome, faults]).toEqual(['success', []]);
  expect(outputs).toEqual({ verdict: 'pass', changed: 'false', 'upgrade-verdict': 'skipped' });
  expect(log).toMatch(/^::notice .*no run/m);
});

test('a change to Redis is linted, failed over and upgraded from the base', async () => {
  const own = `${plan}faults: {failovers: 2}\nworkload: {rate: 60}\n`;
  const { runs, faults, outputs, log } = await pullRequest({ ...shop, 'plan.yaml': own }, related);
  expect(log).toMatch(/^0 warnings in 1 server$/m);
  expect(faults).toEqual(both);
  expect(runs[1]).toMatchObject({
    setup: { manifests: `${base}/deploy`, onlyRedis: true },
    faults: { toManifests: 'deploy', failovers: null },
    load: { rate: 60 },
    reportDir: 'report/upgrade',
  });
  expect(outputs).toEqual({ verdict: 'pass', changed: 'true', 'upgrade-verdict': 'pass' });
});

test('a set-up that moves is upgraded from where the base has it', async () => {
  const { runs } = await pullRequest(shop, {
    'plan.yaml': plan.replace('deploy', 'k8s'),
    'deploy/redis.yaml': null,
    'k8s/redis.yaml': related['deploy/redis.yaml'],
  });
  expect(runs[1]).toMatchObject({
    setup: { manifests: `${base}/deploy` },
    faults: { toManifests: 'k8s' },
  });
});

test.each<[string, Files, Files, RegExp]>([
  ['the plan changes', shop, { 'plan.yaml': `${plan}workload: {rate: 9}\n` }, /plan\.yaml changes/],
  ['the workflow changes', shop, { [workflow]: 'plan.yaml, newer\n' }, /redis-chaos\.yml changes/],
  ['the base has no set-up', unrelated, shop, /the base has no such set-up/],
  ['both checkouts are one commit', shop, {}, /both checkouts are of commit/],
  ['the set-up is broken', shop, { 'deploy/redis.yaml': 'a: [' }, /the set-up cannot be read/],
  [
    'the upgrade is refused',
    shop,
    { 'deploy/redis.yaml': redis.replaceAll('store', 'cache') },
    /upgrade skipped::.*has no StatefulSet store/,
  ],
])('only the failover runs when %s', async (_, before, changes, why) => {
  const { faults, outputs, log } = await pullRequest(before, changes);
  expect(faults).toEqual(['master-delete']);
  expect(outputs).toMatchObject({ changed: 'true', 'upgrade-verdict': 'skipped' });
  expect(log).toMatch(/^::notice .*upgrade skipped/m);
  expect(log).toMatch(why);
});

test.each([
  [{ 'load-images': 'web:1' }, /a local image/],
  [{ images: 'redis:7.0=registry.example/redis:0a1b2c' }, /input images is not spelled out/],
  [{ manifests: '../workspace/deploy' }, /no relative path within the repository/],
])('an unrelated change runs when %j may hide a related one', async (inputs, why) => {
  const { faults, log } = await pullRequest(shop, unrelated, { inputs });
  expect(faults).toEqual(['master-delete']);
  expect(log).toMatch(why);
});

test.each(['.', 'missing'])('%s is refused as the base', async (folder) => {
  await expect(pullRequest(shop, related, { inputs: { base: folder } })).rejects.toThrow(
    /^input base: .*check the base branch out/,
  );
});

describe('a failure', () => {
  const failed = (id: 'topology-formed' | 'upgrade-accepted') =>
    reportOf({ verdict: 'fail', checks: [findingOf({ id, verdict: 'fail' })] });

  test('of the first run ends the step', async () => {
    const reports = [failed('topology-formed')];
    const { outcome, faults } = await pullRequest(shop, related, { reports });
    expect([outcome, faults]).toEqual(['failure', ['master-delete']]);
  });

  test.each([
    ['upgrade-accepted', 'failure', 'fail', 'fail'],
    ['topology-formed', 'success', 'pass', 'skipped'],
  ] as const)('of %s in the upgrade is a %s', async (id, expected, verdict, ofUpgrade) => {
    const reports = [reportOf(), failed(id)];
    const { outcome, outputs } = await pullRequest(shop, related, { reports });
    expect(outcome).toBe(expected);
    expect(outputs).toMatchObject({ verdict, 'upgrade-verdict': ofUpgrade });
  });
});
