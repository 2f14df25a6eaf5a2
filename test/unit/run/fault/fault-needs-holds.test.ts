import { expect, test } from 'vitest';
import { stepsOf } from '../../../../src/model/fault-step.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import { withoutUnsupportedHolds } from '../../../../src/source/target/fault-fit.ts';
import { plan } from '../../checker/script-plan.ts';

const workload = (kind: string) =>
  ({ apiVersion: 'apps/v1', kind, metadata: { name: 'kv-0' }, spec: {} }) as KubeObject;
const fitted = (change: Partial<Plan['faults']>, ...kinds: string[]) =>
  withoutUnsupportedHolds(
    { ...plan, faults: { ...plan.faults, awayMs: null, ...change } },
    kinds.map(workload),
  );
const step = { ...stepsOf(plan.faults)[0], awayMs: null, hold: 'auto' } as const;

test('falls back to plain deletes for pods that cannot be held, with a remark', () => {
  const alone = fitted({ hold: 'auto' }, 'Deployment');
  expect(alone.plan.faults.hold).toBe('none');
  expect(alone.remark).toMatch(/Deployment kv-0 are replaced .* plain deletes instead/);
  const several = fitted({ steps: [step, { ...step, fault: 'process-kill' }] }, 'Deployment');
  expect(several.plan.faults.steps?.map(({ hold }) => hold)).toEqual(['none', 'auto']);
});

test.each<[string, Partial<Plan['faults']>, string]>([
  ['a StatefulSet keeps them', { hold: 'auto' }, 'StatefulSet'],
  ['nothing is held anyway', { hold: 'none' }, 'Deployment'],
  ['a process is no pod', { hold: 'auto', name: 'process-kill' }, 'Deployment'],
  ['nothing is broken', { hold: 'auto', name: 'noop' }, 'Deployment'],
])('%s: the plan stays as it is', (_, change, kind) => {
  const { plan: same, remark } = fitted(change, kind);
  expect(remark).toBeNull();
  expect(same.faults).toMatchObject(change);
});

test('falls back to plain deletes for an operator’s pods, and suggests operator-away', () => {
  const owner = { apiVersion: 'cache.example/v1', kind: 'RedisCluster', name: 'cache', uid: 'u' };
  const metadata = { name: 'cache-x', ownerReferences: [{ ...owner, controller: true }] };
  const faults = { ...plan.faults, awayMs: null, hold: 'auto' } as const;
  const fits = (name: Plan['faults']['name']) =>
    withoutUnsupportedHolds({ ...plan, faults: { ...faults, name } }, [
      { ...workload('Pod'), metadata },
    ]);
  const { plan: plain, remark } = fits('master-delete');
  expect(plain.faults.hold).toBe('none');
  expect(remark).toMatch(
    /RedisCluster cache are recreated at once by its operator.*--fault operator-away/,
  );
  expect(fits('operator-away').plan.faults.hold).toBe('auto');
});

test('refuses pods without a controller', () => {
  expect(() => fitted({ hold: 'auto' }, 'Pod', 'Pod')).toThrow(
    /Pod kv-0 and 1 more have no controller that replaces them/,
  );
});

test('refuses --away for pods that cannot be held', () => {
  expect(() => fitted({ hold: 'auto', awayMs: 5000 }, 'Deployment')).toThrow(/leave --away out/);
});

test('refuses to overlap a pod that is replaced at once', () => {
  const steps = [step, { ...step, fault: 'process-kill', overlap: true }] as const;
  expect(() => fitted({ steps }, 'Deployment')).toThrow(/no other one can overlap it/);
  expect(() => fitted({ steps }, 'StatefulSet')).not.toThrow();
});
