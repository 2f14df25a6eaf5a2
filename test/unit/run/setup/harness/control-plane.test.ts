import { expect, test } from 'vitest';
import { hitCounterManifests } from '../../../../../src/kube/shipped.ts';
import type { FaultName } from '../../../../../src/model/fault.ts';
import type { Plan } from '../../../../../src/model/plan.ts';
import { awayFromLostNodes } from '../../../../../src/run/setup/harness/control-plane.ts';

const planOf = (name: FaultName) => ({ faults: { name, hold: 'auto' } }) as Plan;
const key = 'node-role.kubernetes.io/control-plane';

test.each(['node-stop', 'zone-outage'] as const)('%s spares our app', async (name) => {
  const moved = awayFromLostNodes(await hitCounterManifests(), planOf(name));
  expect(moved.find(({ kind }) => kind === 'Deployment')).toMatchObject({
    spec: { template: { spec: { nodeSelector: { [key]: '' }, tolerations: [{ key }] } } },
  });
});

test('other faults leave it as shipped', async () => {
  const app = await hitCounterManifests();
  expect(awayFromLostNodes(app, planOf('master-delete'))).toBe(app);
});
