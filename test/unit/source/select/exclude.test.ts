import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { lint } from '../../../../src/lint/lint.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { remarksOfKind } from '../../../../src/model/remark.ts';
import { readPlanOptions } from '../../../../src/plan/plan-source.ts';
import { prepareSetup } from '../../../../src/run/setup/prepare.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { prepareSteps } from '../../../../src/source/prepare-steps.ts';
import { objectsOf } from '../../../../src/source/source.ts';
import { embeddedObstacle } from '../../../../src/source/target/embedded-obstacle.ts';
import { folderOf } from '../../kube/manifest-files.ts';
import { account, namesOf, object, service, store, textOf, workload } from './objects.ts';

const where = { namespace: 'default', clusterScoped: 'allow' } as const;
const redis = [store(), service('store')];
const master = service('master', 6379, { app: 'store', role: 'm' });
const labeller = workload('Deployment', 'labeller', {
  pod: { serviceAccountName: 'labeller' },
  container: { env: [{ name: 'REDIS_HOST', value: 'store' }] },
});
const rights = account('labeller', { resources: ['pods'], verbs: ['patch'] });
const shop = [workload('Deployment', 'shop'), service('shop', 80)];
const all = [...redis, master, labeller, ...rights, ...shop];
const exclude = ['Deployment/labeller'];
const notTested = 'not tested: Deployment labeller, which setup.exclude or --exclude leaves out';
const ofMaster = notTested.replace('Deployment', 'Service master, because it may depend on $&');

async function fileOf(objects: readonly unknown[]): Promise<string> {
  return join(await folderOf({ 'all.yaml': textOf(objects) }), 'all.yaml');
}

async function planOf(objects: readonly KubeObject[], setup: object, rest: object = {}) {
  const path = await fileOf([{ setup: { manifests: await fileOf(objects), ...setup }, ...rest }]);
  return planFrom(path, readPlanOptions([]), 'kind');
}

async function sourceOf(objects: readonly KubeObject[], setup: object, rest: object = {}) {
  return objectsOf(await planOf(objects, setup, rest), where, {});
}

test('without only-redis, only the workload and the Service that it steers are left out', async () => {
  const source = await sourceOf(all, { exclude: ['deployment/labeller'] });
  expect(namesOf(source.objects)).toEqual(namesOf([...redis, ...rights, ...shop]));
  expect(remarksOfKind(source.remarks, 'selection')).toEqual([notTested, ofMaster]);
});

test('a workload without rights takes no Service with it', async () => {
  const source = await sourceOf(all, { exclude: ['Deployment/shop'] });
  expect(namesOf(source.leftOut)).toEqual(['Deployment/shop']);
});

test('a labeller is refused if the load goes through its Service', async () => {
  await expect(sourceOf(all, { exclude }, { workload: { through: 'master' } })).rejects.toThrow(
    'the load or a probe goes to Service/master',
  );
});

test('with only-redis, what only the workload needs is left out too', async () => {
  expect(namesOf((await sourceOf(all, { onlyRedis: true })).objects)).toEqual(
    namesOf([...redis, master, labeller, ...rights]),
  );
  const source = await sourceOf(all, { onlyRedis: true, exclude });
  expect(namesOf(source.objects)).toEqual(namesOf(redis));
  expect(remarksOfKind(source.remarks, 'selection')).toEqual([
    expect.stringContaining('leaves out Deployment shop; ServiceAccount labeller'),
    notTested,
    ofMaster,
  ]);
});

test('it applies to the set-up after steps', async () => {
  const steps = [{ manifests: await fileOf([object('ConfigMap', 'first')]) }];
  const prepared = await prepareSteps(await planOf(all, { steps, exclude }), 'r0', where, {});
  expect(namesOf(prepared.steps[1]?.objects)).toEqual(namesOf([...redis, ...rights, ...shop]));
});

describe.each([false, true])('with onlyRedis %s', (onlyRedis) => {
  const sentinel = workload('StatefulSet', 'watch', {
    container: { image: 'redis:8.0', command: ['redis-sentinel', '/conf/sentinel.conf'] },
  });
  test.each([
    ['Deployment/labeler', 'the set-up has no such object; did you mean Deployment/labeller?'],
    ['StatefulSet/store', 'it runs the Redis servers or Sentinels under test'],
    ['StatefulSet/watch', 'it runs the Redis servers or Sentinels under test'],
    ['Service/master', 'only a workload'],
    ['Deployment/shop', 'the load or a probe goes to Service/shop'],
  ])('%s is refused', async (name, why) => {
    const load = { workload: { service: 'shop' } };
    await expect(
      sourceOf([...all, sentinel], { onlyRedis, exclude: [name] }, load),
    ).rejects.toMatchObject({
      name: 'UsageError',
      message: expect.stringContaining(`exclude ${name}: ${why}`),
    });
  });

  test('a Redis that the selector does not choose can be left out', async () => {
    const setup = { onlyRedis, selector: 'app=store', exclude: ['StatefulSet/other'] };
    const source = await sourceOf([...redis, store({}, 'other')], setup);
    expect(namesOf(source.objects)).toEqual(namesOf(redis));
  });

  test('an upgrade accepts a name that either side has, and rolls out nothing of it', async () => {
    const rolledOut = async (from: readonly KubeObject[], to: readonly KubeObject[]) => {
      const faults = { name: 'upgrade', toManifests: await fileOf(to) };
      const plan = await planOf(from, { onlyRedis, exclude }, { faults });
      return namesOf((await prepareSetup(plan, 'r0', where)).upgrade?.objects);
    };
    expect(await rolledOut(redis, [...redis, labeller])).toEqual(namesOf(redis));
    expect(await rolledOut([...redis, labeller], redis)).toEqual(namesOf(redis));
    await expect(rolledOut(redis, redis)).rejects.toThrow('no such object');
  });
});

test.each([
  [{ onlyRedis: true, include: ['deployment/labeller'] }, 'include names Deployment/labeller too'],
  [{ manifests: undefined }, 'it chooses among your own objects'],
])('a plan with %j is refused', async (setup, why) => {
  await expect(planOf(all, { exclude, ...setup })).rejects.toMatchObject({
    name: 'UsageError',
    message: expect.stringContaining(why),
  });
});

test('lint names the workload, and its commands repeat the flag', async () => {
  const values = { manifests: await fileOf(all), exclude };
  const { signal } = new AbortController();
  const { notes, findings } = await lint(null, { values, origins: {} }, signal);
  expect(notes).toContain(notTested);
  expect(findings[0]?.confirm).toContain(' --exclude Deployment/labeller');
});

test('the refusal of an image offers the flag that ends it, unless a server has that image', async () => {
  const obstacle = async (objects: readonly KubeObject[], setup: object) => {
    const plan = await planOf(objects, { onlyRedis: true, ...setup });
    const prepared = await prepareSetup(plan, 'r0', where);
    return embeddedObstacle(plan, prepared.objects, prepared.redisPorts);
  };
  expect(await obstacle(all, {})).toMatch(
    /to test without it, add --exclude Deployment\/labeller$/,
  );
  expect(await obstacle(all, { exclude })).toBeNull();
  const own = store({ container: { image: 'example/store:1', command: ['redis-server'] } });
  expect(await obstacle([own, service('store')], {})).toMatch(/^StatefulSet store(?!.*--exclude)/);
});
