import { join } from 'node:path';
import { expect, test } from 'vitest';
import { InfrastructureError } from '../../../../../src/model/errors.ts';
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

test.each([
  ['pod shop-6d5f7c9b8-x2k4p: main crashed: Error, exit code 1, 2 restarts', 'Deployment shop', 5],
  ['pod shop-db-0: main: CreateContainerConfigError', 'StatefulSet shop-db', 9],
  ['Deployment shop cannot create its pods: serviceaccount "a" not found', 'Deployment shop', 5],
  [
    'waited 2m for 4 app pods to be ready; last seen: 3 of 4 ready; shop-db-0 Running: main running',
    'StatefulSet shop-db',
    9,
  ],
  [
    'pre-install hook Job migrate failed; log of migrate-x2k4p: waits; store-0 Pending',
    'Job migrate',
    11,
  ],
])('"%s" is blamed on %s', async (message, name, line) => {
  expect(await explained(new SetupBroken(message))).toMatchObject({
    message: `${message}; Redis does not need ${name}: --only-redis leaves it out`,
    workload: { name, isNeeded: false, place: { line } },
  });
});

test('an image that cannot be pulled stays an error of the infrastructure', async () => {
  const error = await explained(
    new InfrastructureError('pod shop-db-0 cannot start: image a cannot be pulled'),
  );
  expect(error).toBeInstanceOf(InfrastructureError);
  expect(String(error)).toContain('StatefulSet shop-db: --only-redis');
});

test('the app under load has the place, but cannot be left out', async () => {
  const message = 'pod shop-6d5f7c9b8-x2k4p: main crashed';
  expect(await explained(new SetupBroken(message), { service: 'shop' })).toMatchObject({
    message,
    workload: { name: 'Deployment shop', isNeeded: true },
  });
});

test.each([
  'pod store-0: main crashed',
  'waited 2m; 0 of 2 ready; store-0 Pending; shop-db-0 Pending',
  'the cluster did not form',
])('"%s" is not blamed on another workload', async (message) => {
  const error = new SetupBroken(message);
  expect(await explained(error)).toBe(error);
});
