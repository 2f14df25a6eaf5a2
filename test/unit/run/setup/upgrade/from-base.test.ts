import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Plan, SetupPlan } from '../../../../../src/model/plan.ts';
import { loginsOf } from '../../../../../src/pod/logins.ts';
import { prepareSetup } from '../../../../../src/run/setup/prepare.ts';
import { asUpgradeFromBase } from '../../../../../src/run/setup/upgrade/from-base.ts';
import { nextLoginVariables } from '../../../../../src/source/login/credentials.ts';
import { dataEndsWithPod } from '../../../../../src/source/parts/restart-data-loss.ts';
import { site, sitePassword, withServerPassword } from '../../../../support/site-changes.ts';
import { plan } from '../../../checker/script-plan.ts';

const folder = mkdtempSync(join(tmpdir(), 'rkc-from-base-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** @param setup of the pull request's plan, as its own run carried it out */
function prepare(base: string, head: string, setup: Partial<SetupPlan> = {}) {
  const [manifests, toManifests] = [join(folder, 'base.yaml'), join(folder, 'head.yaml')];
  writeFileSync(manifests, base);
  writeFileSync(toManifests, head);
  const to: Plan = {
    ...plan,
    reportDir: folder,
    setup: { ...plan.setup, topology: null, manifests, ...setup },
  };
  const report = { schemaVersion: 1, plan: to, environment: {}, run: {} };
  writeFileSync(join(folder, 'report.json'), JSON.stringify(report));
  const upgrade: Plan = { ...to, faults: { ...to.faults, name: 'upgrade', toManifests } };
  return prepareSetup(asUpgradeFromBase(upgrade, { from: plan, to }), 'r1', {
    namespace: 'default',
    clusterScoped: 'allow',
  });
}

const foundIn = (place: string): Partial<SetupPlan> => ({
  foundLogin: { user: null, servers: { place, index: 0 }, sentinels: null },
});

test.each<[string, Partial<SetupPlan>]>([
  ['the fresh servers accepted', foundIn('Secret kv-login, key password')],
  ['the plan names', { auth: { kind: 'secret', name: 'kv-login', key: 'password' } }],
])('the upgrade adds the password that %s', async (_, given) => {
  const { password, upgrade, applied } = await prepare(site, withServerPassword, given);
  expect([password, upgrade?.password]).toEqual([null, sitePassword]);
  const textOf = (name: string) =>
    JSON.stringify(applied.filter(({ metadata }) => metadata.name === name));
  expect(textOf('rkc-observer')).toContain('rkc-redis-auth-next');
  expect(textOf('web')).not.toContain('rkc-redis-auth');
});

test('a new Secret is no password where the fresh servers needed none', async () => {
  expect((await prepare(site, withServerPassword)).upgrade?.password).toBeNull();
});

test('a password that only the running set-up has is refused', async () => {
  await expect(prepare(site, withServerPassword, foundIn('Secret made, key a'))).rejects.toThrow(
    'cannot follow the new password from Secret made',
  );
});

test('our pods try a new user, and a new password of the Sentinels, on servers that lack them', () => {
  const none = { user: null, password: null, sentinelPassword: null };
  const next = { user: 'app', password: 'one', sentinelPassword: 'two' };
  expect(loginsOf(nextLoginVariables(none, next))).toMatchObject({
    data: { username: 'app', password: 'one', borrowed: true },
    sentinel: { username: null, password: 'two', borrowed: true },
  });
});

const savingHook = site.replace(
  'image: redis:7.0',
  '$&\n          lifecycle: {preStop: {exec: {command: [redis-cli, save]}}}',
);

test.each([
  ['saves to its claim', false, site, true, '/data'],
  ['saves beside its claim', true, site, true, '/tmp'],
  ['saves nothing', true, site, false, '/data'],
  ['saves in a hook', false, savingHook, false, '/data'],
  ['does not answer', false, site, null, null],
])(
  'the data of a server that %s ends with its pod: %s',
  async (_, ends, base, saves, dataFolder) => {
    const { objects } = await prepare(base, base);
    const workload = objects.find(({ kind }) => kind === 'StatefulSet');
    expect(dataEndsWithPod({ saves, dataFolder }, objects, workload)).toBe(ends);
  },
);
