import { expect, test } from 'vitest';
import { formatPlan } from '../../../src/plan/format.ts';
import { parsePlan } from '../../../src/plan/parse.ts';
import { emptySource } from '../../../src/plan/plan-source.ts';
import { resolvePlan } from '../../../src/plan/resolve.ts';
import {
  refuseUnsupportedFault,
  withoutUnsupportedHolds,
} from '../../../src/source/target/fault-fit.ts';
import { sentinelTopology } from '../../../src/topology/replication/replication.ts';
import { listOf } from '../topology/listed-faults.ts';

const defaults = { seed: 1, provider: 'kind', traits: {} };
const resolved = (text) => resolvePlan(parsePlan(text, 'plan.yaml'), emptySource, defaults);
const planOf = (faults) =>
  resolved(
    JSON.stringify({ apiVersion: 'redis-k8s-chaos/v1', setup: { manifests: 'k8s' }, faults }),
  );
const deletion = (when, more = {}) => ({
  steps: [{ fault: 'master-delete', return: when, ...more }],
});

test.each([
  [{}, 'during-election'],
  [{ crash: true }, 'during-election'],
  [deletion('during-election'), 'during-election'],
  [{ name: 'master-delete' }, undefined],
])('%j and its stored plan begin with the return %s', (faults, when) => {
  for (const plan of [planOf(faults), resolved(formatPlan(planOf(faults)))])
    expect(listOf(plan, sentinelTopology).steps[0].return).toBe(when);
});

test.each([
  ['before-election', { hold: 'none', awayMs: null }],
  ['during-election', { hold: 'auto', awayMs: null }],
  ['after-election', { hold: 'auto', awayMs: 9000 }],
])('the return %s decides the hold, on kind too', (when, step) => {
  const plan = planOf({ away: '9s', ...deletion(when) });
  expect(plan.faults.steps).toMatchObject([step]);
  expect(resolved(formatPlan(plan))).toEqual(plan);
  expect(() => refuseUnsupportedFault(plan, 'kind')).not.toThrow();
});

test.each([
  ['hold', deletion('during-election', { hold: 'none' })],
  ['hold', deletion('before-election', { hold: 'auto' })],
  ['away', deletion('during-election', { away: '5s' })],
])('a step is refused if its %s contradicts its return', (key, faults) => {
  expect(() => planOf(faults)).toThrow(`decides how long the pod is kept down; leave out ${key}`);
});

test("a Deployment's pod can only return at once", () => {
  const servers = [{ kind: 'Deployment', metadata: { name: 'redis' } }];
  const adjusted = (faults) => withoutUnsupportedHolds(planOf(faults), servers).plan;
  expect(() => adjusted(deletion('during-election'))).toThrow('leave return: during-election out');
  expect(adjusted(deletion('before-election')).faults.steps).toMatchObject([{ hold: 'none' }]);
  expect(listOf(adjusted({}), sentinelTopology).steps[0].return).toBeUndefined();
});
