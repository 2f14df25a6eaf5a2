import { describe, expect, test } from 'vitest';
import { withoutDrawn } from '../../../src/change/compare/drawn-values.ts';
import { ImageGoneError, InfrastructureError } from '../../../src/model/errors.ts';
import { cronJob, externalSecret, ignoring, secret, server } from '../lint/releases.ts';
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
const related = { 'deploy/redis.yaml': redis.replace('appendonly no', 'hz 20') };
const unrelated = { 'README.md': 'Shop\n' };
const onDelete = redis.replace('replicas: 1', 'updateStrategy: {type: OnDelete}');
const object = (apiVersion: string, kind: string, spec: string) => ({
  'deploy/more.yaml': `{apiVersion: ${apiVersion}, kind: ${kind}, metadata: {name: more}, spec: ${spec}}`,
});
const both = ['master-delete', 'upgrade'];

test.each<[string, Files]>([
  ['another file', unrelated],
  ['another workflow', { '.github/workflows/docs.yml': 'name: docs\n' }],
  ['a workload that is left out', { 'deploy/web.yaml': app('web:2') }],
  ['an Ingress', object('networking.k8s.io/v1', 'Ingress', '{rules: [{host: shop.example}]}')],
  ['an ExternalSecret that Redis does not read', { 'deploy/login.yaml': externalSecret }],
])('a change to %s passes without a run', async (_, changes) => {
  const { outcome, faults, outputs, log, comment } = await pullRequest(shop, changes);
  expect(comment).toMatch(/^## ✅ Pass: Not blocked, because Redis is unchanged\.\n/);
  expect([outcome, faults]).toEqual(['success', []]);
  expect(outputs).toEqual({
    verdict: 'pass',
    changed: 'false',
    comparison: 'same',
    'upgrade-verdict': 'skipped',
  });
  expect(log).toMatch(/^::notice .*no run/m);
});

test('a change to Redis is linted, failed over and upgraded from the base', async () => {
  const own = `${plan}faults: {failovers: 2}\nworkload: {rate: 60}\n`;
  const { runs, faults, outputs, log } = await pullRequest({ ...shop, 'plan.yaml': own }, related);
  // A pass has no row for a lint without findings.
  expect(log).not.toContain('0 warnings');
  expect(faults).toEqual(both);
  expect(runs[1]).toMatchObject({
    setup: { manifests: `${base}/deploy`, onlyRedis: true },
    faults: { toManifests: 'deploy', failovers: 1 },
    load: { rate: 60 },
    reportDir: 'report/upgrade',
  });
  expect(outputs).toEqual({
    verdict: 'pass',
    changed: 'true',
    comparison: 'same',
    'upgrade-verdict': 'pass',
  });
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
  ['the base has no set-up', unrelated, shop, /^::notice .*the base has no such set-up/m],
  [
    'the base has only the app',
    { 'deploy/web.yaml': app('web:1') },
    shop,
    /^::notice .*no such set-up/m,
  ],
  [
    'the base is broken',
    { ...shop, 'deploy/redis.yaml': 'a: [' },
    shop,
    /^::warning .*cannot be read/m,
  ],
  [
    'a CronJob newly flushes a further database',
    shop,
    { 'deploy/clear.yaml': cronJob('redis-cli -h store -n 3 flushdb') },
    /^::warning .*CronJob clear: it now sends FLUSHDB/m,
  ],
  ['both checkouts are one commit', shop, {}, /both checkouts are of commit/],
  ['the set-up is broken', shop, { 'deploy/redis.yaml': 'a: [' }, /the set-up cannot be read/],
  [
    'the upgrade is refused',
    shop,
    { 'deploy/redis.yaml': ignoring(redis.replaceAll('store', 'cache'), 'claims-left-behind') },
    /^::warning .*upgrade skipped::.*has no StatefulSet store/m,
  ],
])('no upgrade runs when %s', async (_, before, changes, why) => {
  const { faults, outputs, log } = await pullRequest(before, changes);
  expect(faults.filter((fault) => fault !== 'all-reboot')).toEqual(['master-delete']);
  expect(outputs).toMatchObject({ changed: 'true', 'upgrade-verdict': 'skipped' });
  expect(log).toMatch(/^::(notice|warning) .*upgrade skipped/m);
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

  test('of the fresh install and its repeat ends the step', async () => {
    const reports = [failed('topology-formed')];
    const { outcome, faults } = await pullRequest(shop, related, { reports });
    expect([outcome, faults]).toEqual(['failure', ['master-delete', 'master-delete']]);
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

const withLogin = { ...shop, 'deploy/redis.yaml': server, 'deploy/login.yaml': externalSecret };

test.each<[string, Files]>([
  ['its ExternalSecret', { 'deploy/login.yaml': externalSecret.replace('shop', 'other') }],
  [
    'a policy for its pods',
    object(
      'cilium.io/v2',
      'CiliumNetworkPolicy',
      '{endpointSelector: {matchLabels: {app: store}}}',
    ),
  ],
])('Redis changes with %s, which is left out', async (_, changes) => {
  expect((await pullRequest(withLogin, changes)).outputs.changed).toBe('true');
});

test.each<[string, Files, Files]>([
  ['secret-or-configmap-removed', withLogin, { 'deploy/login.yaml': null }],
  [
    'policy-blocks-client',
    { ...shop, 'deploy/web.yaml': app('web:1').replace('image:', "args: ['redis://store'], $&") },
    object(
      'networking.k8s.io/v1',
      'NetworkPolicy',
      '{podSelector: {matchLabels: {app: web}}, policyTypes: [Egress]}',
    ),
  ],
  ['claims-left-behind', shop, { 'deploy/redis.yaml': redis.replaceAll('store', 'cache') }],
  [
    'appendonly-switched-on',
    { ...shop, 'deploy/redis.yaml': onDelete },
    { 'deploy/redis.yaml': onDelete.replace('appendonly no', 'appendonly yes') },
  ],
])('%s fails the step without fail-on, and before any run', async (id, before, changes) => {
  const { outcome, faults, outputs, log } = await pullRequest(before, changes);
  expect([outcome, faults, outputs.verdict]).toEqual(['failure', [], 'fail']);
  expect(log).toContain(`::error title=${id},`);
  expect(log).toContain(`redis-k8s-chaos/lint-ignore: ${id}`);
});

test('a misspelt annotation does not turn the comparison off', async () => {
  const changes = { 'deploy/redis.yaml': ignoring(redis, 'claims-left') };
  await expect(pullRequest(shop, changes)).rejects.toThrow('there is no rule claims-left');
});

test("lint's annotations follow the runs", async () => {
  const { log } = await pullRequest(shop, {
    ...related,
    'deploy/clear.yaml': cronJob('redis-cli flushdb'),
  });
  expect(log).toMatch(/testing the upgrade.*::warning title=destructive-command-added/s);
});

test.each([
  ["the base's own image is gone", new ImageGoneError('redis:6.2', 'not found'), 'skipped'],
  ['another image is gone', new ImageGoneError('node:26-slim', 'not found'), 'error'],
  ['the machine fails', new InfrastructureError('image redis:6.2 cannot be pulled'), 'error'],
])('the upgrade when %s', async (_, failure, expected) => {
  const before = { ...shop, 'deploy/redis.yaml': redis.replace('redis:7.0', 'redis:6.2') };
  const reports = [reportOf(), reportOf({ verdict: 'error' })];
  const { outputs } = await pullRequest(before, shop, { reports, failure });
  expect(outputs['upgrade-verdict']).toBe(expected);
});

test("the fresh install learns which image the change brings, and the base's", async () => {
  const moved = { 'deploy/redis.yaml': redis.replace('redis:7.0', 'bitnami/redis:7.0') };
  const { newImages } = await pullRequest(shop, moved);
  expect(newImages).toEqual([['bitnami/redis:7.0', ['redis:7.0']]]);
});

test('a drawn password is no change, and hides none on its line', () => {
  const masked = (hz: number, ...drawn: string[]) => {
    const [first, second] = drawn.map((one) => ({ args: [`--requirepass ${one} --hz ${hz}`] }));
    return withoutDrawn(first, second);
  };
  expect(masked(10, 'a', 'b')).toEqual(masked(10, 'c', 'd'));
  expect(masked(10, 'a', 'b')).not.toEqual(masked(20, 'c', 'd'));
  expect(masked(10, 'a', 'a')).not.toEqual(masked(10, 'c', 'c'));
});

test('a move to another namespace is named as the reason to skip the upgrade', async () => {
  const cacheIn = (namespace: string) => ({
    'deploy/redis.yaml': redis
      .replaceAll('metadata: {name: store}', `metadata: {name: store, namespace: ${namespace}}`)
      .replace('appendonly no', 'save ""'),
  });
  const { log } = await pullRequest({ ...shop, ...cacheIn('a') }, cacheIn('b'));
  expect(log).toMatch(/^::warning .*upgrade skipped::Redis moves from namespace a to b/m);
});

test('the embedded provider skips the upgrade from an image that it does not have', async () => {
  const before = { ...shop, 'deploy/redis.yaml': redis.replace('redis:7.0', 'gone.example/kv:1') };
  const { outcome, log } = await pullRequest(before, shop, { inputs: { provider: 'embedded' } });
  expect(outcome).toBe('success');
  expect(log).toMatch(/^::warning .*upgrade skipped::.*gone.example/m);
});

test.each<[string, string, Files]>([
  ['warning', 'failure', { ...shop, 'deploy/redis.yaml': 'a: [' }],
  ['notice', 'success', unrelated],
])('with fail-on warning, an upgrade skipped with a %s is a %s', async (_, expected, before) => {
  const { outcome, faults } = await pullRequest(before, shop, { inputs: { 'fail-on': 'warning' } });
  expect([outcome, faults]).toEqual([expected, ['master-delete']]);
});

test('only a plan that allows more gets a warning', async () => {
  const strict = { ...shop, 'plan.yaml': `${plan}assert: {outageBudget: 20s}\n` };
  const loose = { ...shop, 'plan.yaml': `${plan}assert: {outageBudget: 40s, loss: any}\n` };
  const { outcome, log } = await pullRequest(strict, loose);
  expect(outcome).toBe('success');
  expect(log).toMatch(/^::warning .*file=plan.yaml.*changes assert.outageBudget, assert.loss/m);
  expect((await pullRequest(loose, strict)).log).not.toContain('plan changed');
  const narrow = { ...shop, 'plan.yaml': `${plan}faults: {claims: [all]}\n` };
  expect((await pullRequest(shop, narrow)).log).toContain('because it changes faults.claims');
});

test('an upgrade that changes the password runs without the client libraries', async () => {
  const withPassword = (password: string) => ({
    'deploy/redis.yaml': server,
    'deploy/login.yaml': secret(`password: ${password}`),
  });
  const before = {
    'plan.yaml': `${plan}workload: {clients: [ioredis]}\n`,
    ...withPassword('old-one'),
  };
  const { runs, faults, log } = await pullRequest(before, withPassword('new-one'));
  expect(faults, log).toEqual(both);
  expect(runs.map(({ load }) => load.clients?.length ?? 0)).toEqual([1, 0]);
  const other = await pullRequest(before, {
    'deploy/redis.yaml': server.replace('--requirepass', '--hz, "20", $&'),
  });
  expect(other.runs.map(({ load }) => load.clients?.length)).toEqual([1, 1, 1]);
});

describe('provider.confine', () => {
  const confined = { 'plan.yaml': `${plan}provider: {confine: true}\n` };
  const open = { 'plan.yaml': `${plan}provider: {confine: false}\n` };

  test.each([
    ['the base', confined, open, true],
    ['the change', open, confined, true],
    ['neither', open, open, false],
  ])('in the plan of %s decides for all runs', async (_, old, next, confine) => {
    const { runs, log } = await pullRequest({ ...shop, ...old }, { ...related, ...next });
    expect(runs.map(({ provider }) => provider.confine)).toEqual([confine, confine]);
    expect(log.includes('only turns the field off')).toBe(old === confined);
  });

  test.each([confined, { 'plan.yaml': plan }])(
    'a change that only turns it off passes without a run, and with a warning (%#)',
    async (old) => {
      const { outcome, runs, log } = await pullRequest({ ...shop, ...old }, open);
      expect([outcome, runs]).toEqual(['success', []]);
      expect(log).toMatch(/^::warning .*weakens the plan/m);
    },
  );
});

test('a master outside the cluster ends the check, even if inconclusive runs are tolerated', async () => {
  const reports = [reportOf({ verdict: 'inconclusive', outsideMasters: ['192.0.2.1:6379'] })];
  const inputs = { 'fail-on-inconclusive': 'false' };
  const { outcome, runs, comment } = await pullRequest(shop, related, { reports, inputs });
  expect([outcome, runs.length]).toEqual(['failure', 1]);
  expect(comment.split('\n')[0]).toContain('192.0.2.1');
});

test.each([
  ['changes no Redis passes without a run', { 'README.md': 'Shop' }, []],
  [
    'changes Redis is rolled onto the branch',
    { 'deploy/redis.yaml': redis.replace('appendonly no', 'hz 30') },
    both,
  ],
])('in a merge queue behind a change of Redis, a pull request that %s', async (_, own, faults) => {
  const ahead = { 'deploy/redis.yaml': redis.replace('appendonly no', 'hz 20') };
  const step = await pullRequest(shop, own, { ahead });
  expect([step.outcome, step.faults]).toEqual(['success', faults]);
  if (faults.length > 0) expect(step.runs[1].setup.manifests).toContain(base);
});

test.each([
  ['Redis', related, [1, 2, 3, 4].map((index) => ({ index, count: 4 }))],
  ['another file', unrelated, ''],
])(
  'counting the runs for a change to %s makes none, and gives no verdict',
  async (_, changes, parts) => {
    const step = await pullRequest(shop, changes, { inputs: { 'count-parts': 'true' } });
    expect(step).toMatchObject({ outcome: 'success', faults: [], summary: '' });
    expect(step.outputs).toMatchObject({
      verdict: '',
      parts: parts && JSON.stringify(parts),
      'base-commit': expect.stringMatching(/^[\da-f]{40}$/),
    });
  },
);
