import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ImageGoneError, InfrastructureError } from '../../../../../src/model/errors.ts';
import type { PlanValues } from '../../../../../src/plan/plan-values.ts';
import { SetupBroken } from '../../../../../src/run/context.ts';
import { prepareSetup } from '../../../../../src/run/setup/prepare.ts';
import { withBlockingWorkload } from '../../../../../src/run/setup/start/other-workloads.ts';
import { planFrom } from '../../../../../src/source/plan-from.ts';
import { folderOf } from '../../../kube/manifest-files.ts';
import { service, store, textOf, workload } from '../../../source/select/objects.ts';

const objects = [
  store(),
  service('store'),
  workload('Deployment', 'shop'),
  service('shop', 80),
  workload('StatefulSet', 'shop-db'),
  workload('Job', 'migrate'),
];

async function explained(error: Error, values: PlanValues = {}): Promise<unknown> {
  const manifests = join(await folderOf({ 'all.yaml': textOf(objects) }), 'all.yaml');
  const plan = await planFrom(null, { values: { manifests, ...values }, origins: {} }, 'kind');
  const setup = await prepareSetup(plan, 'r0', { namespace: 'default', clusterScoped: 'allow' });
  return withBlockingWorkload(error, plan, setup);
}

const about = (...pods: string[]) => ({ subjects: pods.map((name) => ({ kind: 'Pod', name })) });

test.each([
  ['Pod', 'shop-6d5f7c9b8-x2k4p', 'Deployment shop', 5],
  ['Pod', 'shop-db-0', 'StatefulSet shop-db', 9],
  ['Deployment', 'shop', 'Deployment shop', 5],
  ['Job', 'migrate', 'Job migrate', 11],
])('an error about %s %s is blamed on %s', async (kind, subject, name, line) => {
  const message = 'it waits; store-0 Pending';
  const error = new SetupBroken(message, { kind: 'deadline', subjects: [{ kind, name: subject }] });
  expect(await explained(error)).toMatchObject({
    kind: 'deadline',
    message: `${message}; Redis does not need ${name}: --only-redis leaves it out`,
    workload: { name, isNeeded: false, place: { line } },
  });
});

test('an image that cannot be pulled stays an error of the infrastructure', async () => {
  const error = await explained(
    new InfrastructureError(
      'pod shop-db-0 cannot start: image a cannot be pulled',
      about('shop-db-0'),
    ),
  );
  expect(error).toBeInstanceOf(InfrastructureError);
  expect(String(error)).toContain('StatefulSet shop-db: --only-redis');
});

test('a workload whose image is gone can be excluded, and the error keeps its class', async () => {
  const gone = new ImageGoneError('a', 'image a cannot be pulled', about('shop-db-0'));
  const error = await explained(gone, { onlyRedis: true, include: ['StatefulSet/shop-db'] });
  expect(error).toBeInstanceOf(ImageGoneError);
  expect(String(error)).toContain('add --exclude StatefulSet/shop-db');
});

test('the app under load has the place, but cannot be left out', async () => {
  const message = 'pod shop-6d5f7c9b8-x2k4p: main crashed';
  expect(
    await explained(new SetupBroken(message, about('shop-6d5f7c9b8-x2k4p')), { service: 'shop' }),
  ).toMatchObject({
    message,
    workload: { name: 'Deployment shop', isNeeded: true },
  });
});

test.each([[['store-0']], [['store-0', 'shop-db-0']], [[]]])(
  'an error about %j is not blamed on another workload',
  async (pods) => {
    const error = new SetupBroken('pod shop-db-0: not ready', about(...pods));
    expect(await explained(error)).toBe(error);
  },
);
