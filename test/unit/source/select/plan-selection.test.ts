import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { lint } from '../../../../src/lint/lint.ts';
import { lintText } from '../../../../src/lint/text.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { remarksOfKind } from '../../../../src/model/remark.ts';
import { readPlanOptions } from '../../../../src/plan/plan-source.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import type { RunContext } from '../../../../src/run/context.ts';
import { installChart } from '../../../../src/run/setup/chart/install-chart.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { prepareSteps } from '../../../../src/source/prepare-steps.ts';
import { objectsOf } from '../../../../src/source/source.ts';
import { verifyingFix } from '../../../../src/trials/verify-fix.ts';
import { folderOf } from '../../kube/manifest-files.ts';
import {
  namesOf,
  object,
  script,
  service,
  store,
  textOf,
  withMetadata,
  workload,
} from './objects.ts';

const where = { namespace: 'default', clusterScoped: 'allow' } as const;
const redis = [store(), service('store')];
const shop = [workload('Deployment', 'shop'), service('shop', 80)];

async function fileOf(objects: readonly unknown[]): Promise<string> {
  return join(await folderOf({ 'all.yaml': textOf(objects) }), 'all.yaml');
}

async function planOf(setup: object, rest: object = {}): Promise<Plan> {
  const path = await fileOf([{ setup: { onlyRedis: true, ...setup }, ...rest }]);
  return planFrom(path, readPlanOptions([]), 'kind');
}

async function sourceOf(objects: readonly unknown[], setup: object = {}, rest: object = {}) {
  return objectsOf(await planOf({ manifests: await fileOf(objects), ...setup }, rest), where, {});
}

test('what is left out is listed, and by default nothing is', async () => {
  const source = await sourceOf([...redis, ...shop]);
  expect(namesOf(source.objects)).toEqual(namesOf(redis));
  expect(remarksOfKind(source.remarks, 'selection')).toEqual([
    'a test of Redis alone leaves out Deployment shop; Service shop (setup.include or --include brings one back)',
  ]);
  expect((await sourceOf([...redis, ...shop], { onlyRedis: false })).objects).toHaveLength(4);
});

test('the app that the load goes to is kept, and so is the Secret that the plan names', async () => {
  const all = [...redis, ...shop, object('Secret', 'login')];
  const { leftOut } = await sourceOf(
    all,
    { auth: 'secret:login/password' },
    { workload: { service: 'shop' } },
  );
  expect(leftOut).toEqual([]);
});

test.each([
  ['Deployment/shpo', 'did you mean Deployment/shop?'],
  ['deploy/shop', 'did you mean Deployment/shop?'],
  ['Service/unheard-of', 'it has Service/store, Service/shop'],
])('include %s is refused with a suggestion', async (name, hint) => {
  await expect(sourceOf([...redis, ...shop], { include: [name] })).rejects.toMatchObject({
    name: 'UsageError',
    message: `include ${name}: the set-up has no such object; ${hint}`,
  });
});

test("Redis runs in the namespace that its host names have, though only the app's manifest names it", async () => {
  const app = withMetadata(workload('Deployment', 'shop'), { namespace: 'live' });
  const follower = store({
    container: { args: ['--replicaof', 'store-0.store.live.svc', '6379'] },
  });
  const namespaceWith = async (server: KubeObject) =>
    (await sourceOf([server, service('store'), app])).objects[0]?.metadata.namespace;
  expect([await namespaceWith(follower), await namespaceWith(store())]).toEqual([
    'live',
    undefined,
  ]);
});

describe.each([
  [
    'an unknown field',
    [workload('Deployment', 'web', { container: { prots: [] } })],
    'Deployment/web',
    /prots/,
  ],
  [
    'a label that is no text',
    [withMetadata(object('ConfigMap', 'web'), { labels: { a: 1 } })],
    'ConfigMap/web',
    /must be text/,
  ],
  [
    'a generated name',
    [{ ...workload('Job', 'web'), metadata: { generateName: 'web-' } }],
    'Job/web-',
    /generateName/,
  ],
  ['two definitions', [service('web', 80), service('web', 81)], 'Service/web', /defined twice/],
  ['an encrypted Secret', [object('Secret', 'web', { sops: {} })], 'Secret/web', /SOPS/],
])('%s', (_, objects, name, error) => {
  test('blocks lint only when it is included', async () => {
    const manifests = await fileOf([...redis, ...objects]);
    const linted = (values: object) =>
      lint(null, { values: { manifests, ...values }, origins: {} });
    const text = lintText(await linted({ onlyRedis: true }));
    expect(text).toContain(`note: a test of Redis alone leaves out ${name.replace('/', ' ')} (`);
    await expect(linted({ onlyRedis: true, include: [name] })).rejects.toThrow(error);
    await expect(linted({})).rejects.toThrow(error);
  });
});

test("lint's command to confirm a finding selects the same objects", async () => {
  const manifests = await fileOf([
    store({ container: { args: ['--appendonly', 'yes'] } }),
    ...shop,
  ]);
  const values = { manifests, onlyRedis: true, include: ['Deployment/shop'] };
  const { findings } = await lint(null, { values, origins: {} });
  expect(findings[0]?.confirm).toContain(' --only-redis --include Deployment/shop');
});

test('steps are applied in full, and the set-up keeps what their servers need', async () => {
  const steps = [{ manifests: await fileOf([store(), workload('Deployment', 'tool')]) }];
  const plan = await planOf({ steps, manifests: await fileOf([service('store'), ...shop]) });
  const prepared = await prepareSteps(plan, 'r0', where, {});
  expect(prepared.steps.map(({ objects }) => namesOf(objects))).toEqual([
    ['StatefulSet/store', 'Deployment/tool'],
    ['Service/store'],
  ]);
  const blind = await planOf({ steps: [{ command: 'true' }], manifests: await fileOf(shop) });
  await expect(prepareSteps(blind, 'r0', where, {})).rejects.toThrow('all would be left out');
});

test('the run that verifies a fix is not blocked by what was left out', async () => {
  const rest = workload('Deployment', 'web', { container: { prots: [] } });
  const manifests = await fileOf([...redis, rest]);
  const patched = await fileOf([store({ spec: { replicas: 2 } }), service('store'), rest]);
  const draft = { plan: await planOf({ manifests: patched }) };
  let objects: readonly KubeObject[] = [];
  const report = { verdict: 'pass', reasons: [], checks: [], faults: [] };
  const launch = verifyingFix(async (plan, { read, verifyPatch }) => {
    if (verifyPatch) return verifyPatch({ draft }, report);
    ({ objects } = await objectsOf(plan, { ...where, read }, {}));
    return { report, failure: null };
  });
  const { signal } = new AbortController();
  const { verdict } = await launch(await planOf({ manifests }), { signal });
  expect(verdict).toBe('pass');
  expect(objects).toMatchObject([{ spec: { replicas: 2 } }, { kind: 'Service' }]);
});

describe('an upgrade', () => {
  async function rolledOut(
    from: readonly KubeObject[],
    to: readonly KubeObject[],
    setup: object = {},
  ) {
    const faults = { name: 'upgrade', toManifests: await fileOf(to) };
    const plan = await planOf({ manifests: await fileOf(from), ...setup }, { faults });
    return namesOf((await prepareSetup(plan, 'r0', where)).upgrade?.objects);
  }

  test('rolls out a policy that no longer selects Redis, and nothing of the app', async () => {
    const policy = (app: string): KubeObject =>
      object('NetworkPolicy', 'allow', { spec: { podSelector: { matchLabels: { app } } } });
    expect(
      await rolledOut([...redis, policy('store'), ...shop], [...redis, policy('shop'), ...shop]),
    ).toEqual(namesOf([...redis, policy('')]));
  });

  test('finds a ConfigMap that only the old manifests have and only the new servers read', async () => {
    const next = store({ container: { envFrom: [{ configMapRef: { name: 'shared' } }] } });
    expect(
      await rolledOut([...redis, object('ConfigMap', 'shared')], [next, service('store')]),
    ).toContain('ConfigMap/shared');
  });

  test('accepts an include that either side has', async () => {
    const added = object('ConfigMap', 'added');
    const setup = { include: ['ConfigMap/added'] };
    expect(await rolledOut(redis, [...redis, added], setup)).toContain('ConfigMap/added');
    await expect(rolledOut(redis, redis, setup)).rejects.toThrow('no such object');
  });
});

describe('a chart that Helm renders again on the cluster', () => {
  const hook = (event: string, one: KubeObject): KubeObject =>
    withMetadata(one, { annotations: { 'helm.sh/hook': event } });
  const resize = workload('Job', 'resize', {
    container: script('redis-cli --cluster rebalance store:6379'),
  });
  const rendering = (replicas: number): string =>
    textOf([
      store({ spec: { replicas } }),
      service('store'),
      ...shop,
      hook('pre-install,pre-upgrade', workload('Job', 'migrate')),
      hook('pre-delete', workload('Job', 'goodbye')),
      hook('post-upgrade', resize),
    ]);
  const definition = `# Source: c/crds/a.yaml\n${textOf([object('CustomResourceDefinition', 'carts.example.com')])}`;
  const helm = `#!/bin/sh
cd "$(dirname "$0")"
case "$*" in
  version*) echo v3.19.0 ;;
  template*--dry-run=server*) cat live ;;
  template*) cat offline ;;
  *--dry-run*) [ -s refusal ] && { cat refusal >&2; exit 1; }; cat release ;;
  install*) cat > installed ;;
esac
`;

  test.each([
    ['accepts', '', {}, []],
    [
      'refuses',
      'Error: unable to build kubernetes objects from release manifest: no matches for kind "Cart"',
      {},
      [],
    ],
    [
      'is spared, by exclude,',
      '',
      { onlyRedis: false, exclude: ['Deployment/shop', 'Job/migrate', 'Job/goodbye'] },
      ['Service/shop'],
    ],
  ])(
    "installs only Redis and its hooks when the cluster %s the app's objects",
    async (_, refusal, setup, more) => {
      const dir = await folderOf({
        helm,
        refusal,
        // Without only-redis, the run would wait for the definition.
        offline: 'exclude' in setup ? rendering(1) : `${rendering(1)}\n---\n${definition}`,
        live: rendering(2),
        release: JSON.stringify({ manifest: rendering(2) }),
        'c/Chart.yaml': '',
      });
      chmodSync(join(dir, 'helm'), 0o755);
      writeFileSync(join(dir, 'installed'), '');
      vi.stubEnv('PATH', `${dir}${delimiter}${process.env.PATH}`);
      const plan = await planOf({ chart: join(dir, 'c'), ...setup });
      const apply = vi.fn(async () => {});
      const target = { kubeconfig: null, context: 'unused' };
      const given = {
        plan,
        runId: 'r0',
        setup: await prepareSetup(plan, 'r0', where),
        provider: {
          releases: { target, missingRights: async () => [], admit: async () => {} },
          apply,
          list: async () => [],
        },
        signal: new AbortController().signal,
        clock: systemClock,
        redact: String,
        progress: { status() {}, say() {} },
      } as unknown as RunContext;
      await using installation = (await installChart(given, where)).installation;
      await installation?.finished();
      const { objects } = JSON.parse(readFileSync(join(dir, 'installed'), 'utf8')) as {
        objects: string[];
      };
      const installed = objects.map((text) => JSON.parse(text) as KubeObject);
      expect(namesOf(installed)).toEqual([
        'StatefulSet/store',
        'Service/store',
        ...more,
        'Job/resize',
      ]);
      expect(installed[0]?.spec).toMatchObject({ replicas: 2 });
      expect(apply).not.toHaveBeenCalled();
    },
  );
});
