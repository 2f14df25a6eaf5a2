import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { weakenedAssertions } from '../../../../src/change/compare/weaker-plan.ts';
import { isDrill } from '../../../../src/fault/catalogue.ts';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import { longestGapMs } from '../../../../src/kube/validation/cron-schedule.ts';
import { asMap } from '../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { emptySource } from '../../../../src/plan/plan-source.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import { resolvePlan } from '../../../../src/plan/resolve.ts';
import type { Provider } from '../../../../src/provider/provider.ts';
import { drillRemarks, forDrill, refuseUnsafeDrill } from '../../../../src/run/setup/drill.ts';
import { runSuite } from '../../../../src/run/suite/suite.ts';
import { upgradeFromBase } from '../../../../src/run/upgrade-from-base.ts';
import { selectForPlan } from '../../../../src/source/select/plan-selection.ts';

const manifests = 'test/fixtures/restore/jobs.yaml';
const objects = parseManifests(readFileSync(manifests, 'utf8'), manifests);
const { signal } = new AbortController();
const resolved = (values: PlanValues) =>
  resolvePlan({ ...emptySource, values }, emptySource, {
    seed: 1,
    provider: 'kind',
    traits: { isDrill },
  });
const planOf = (values: PlanValues = {}) =>
  resolved({
    manifests,
    fault: 'all-delete-with-claims',
    backup: 'backup',
    restore: 'restore',
    ...values,
  });
const object = (kind: string, spec: object): KubeObject => ({
  apiVersion: 'v1',
  kind,
  metadata: { name: 'store' },
  spec,
});

test('a set-up with local volumes is accepted', () => {
  const volume = object('PersistentVolume', { capacity: {}, hostPath: { path: '/backup' } });
  expect(() => refuseUnsafeDrill(planOf(), { objects: [...objects, volume] })).not.toThrow();
});

test.each<[PlanValues, string]>([
  [{ provider: 'kubeconfig', allowContext: 'test' }, 'could reach the backup of production'],
  [{ existing: true }, 'could reach the backup of production'],
  [{ reuseCluster: 'kept' }, 'a reused cluster'],
  [{ setupSteps: [] }, 'steps or an operator'],
  [{ backup: 'other' }, 'the set-up has no CronJob other'],
  [{ restore: 'backup' }, 'the set-up has no Job backup'],
  [{ restoreLossMs: 1000, loss: 'any' }, 'no data has to come back'],
])('a plan with %j is refused', (values, message) => {
  expect(() => refuseUnsafeDrill(planOf(values), { objects })).toThrow(message);
});

test.each([
  [object('Pod', { hostNetwork: true }), 'the network of its node'],
  [object('Pod', { volumes: [{ name: 'backup', nfs: {} }] }), 'a volume outside the cluster'],
  [object('PersistentVolume', { capacity: {}, csi: {} }), 'a volume outside the cluster'],
])('%j is refused in a drill, and only there', (one, message) => {
  const setup = { objects: [...objects, one] };
  expect(() => refuseUnsafeDrill(planOf(), setup)).toThrow(message);
  expect(() => refuseUnsafeDrill(resolved({ manifests }), setup)).not.toThrow();
});

test('the provider is confined first, and holds the two Jobs back', async () => {
  const seen: string[] = [];
  const provider = {
    confine: async () => void seen.push('confined'),
    apply: async (applied: readonly KubeObject[]) =>
      void seen.push(
        ...applied
          .filter(({ kind }) => kind.endsWith('Job'))
          .map(({ kind, spec }) => `${kind} suspend: ${asMap(spec).suspend}`),
      ),
  } as unknown as Provider;
  await (await forDrill(provider, planOf(), signal)).apply(objects, signal);
  expect(seen).toEqual(['confined', 'CronJob suspend: true']);
  expect(await forDrill(provider, resolved({}), signal)).toBe(provider);
  await expect(forDrill({} as Provider, planOf(), signal)).rejects.toThrow('cannot confine');
});

test.each<PlanValues>([{ backup: 'backup' }, { restore: 'restore' }, { restoreLossMs: 1000 }])(
  'a plan with %j is confined whatever its fault',
  async (values) => {
    const plan = resolved({ manifests, fault: 'master-delete', ...values });
    await expect(forDrill({} as Provider, plan, signal)).rejects.toThrow('cannot confine');
  },
);

test.each([planOf(), resolved({ manifests, fault: 'all-delete-with-claims' })])(
  'no suite and no upgrade is derived from a drill (%#)',
  async (drill) => {
    await expect(runSuite(drill, {} as never)).rejects.toThrow('the plan is a restore drill');
    const plain = resolved({ manifests });
    for (const [from, to] of [
      [drill, plain],
      [plain, drill],
    ] as const) {
      const sides = { base: '', from, to, settings: emptySource };
      expect(await upgradeFromBase(sides, signal)).toContain('restore drill');
    }
  },
);

test('a run that starts neither Job says so', () => {
  expect(drillRemarks(planOf({ fault: 'master-delete' })).join()).toContain('tests no backup');
  expect(drillRemarks(planOf())).toEqual([]);
});

test('onlyRedis keeps both Jobs and their store', () => {
  expect(selectForPlan(planOf({ onlyRedis: true }), objects, null, {}).leftOut).toEqual([]);
});

test.each([
  ['*/30 * * * *', 0.5],
  ['@daily', 24],
  ['0 1,5 * * *', 20],
  ['0 9-17 * * mon-fri', 64],
  ['0 0 31 * *', 61 * 24],
  ['@every 1h30m', 1.5],
  ['0 0 30 2 *', null],
])('the longest gap of %s is %s hours', (schedule, hours) => {
  expect(longestGapMs(schedule)).toBe(hours && hours * 3_600_000);
});

test('adding or raising restoreLoss weakens a plan, and lowering or removing it does not', () => {
  const none = planOf().assert;
  const [low, high] = [
    { ...none, restoreLossMs: 1 },
    { ...none, restoreLossMs: 2 },
  ];
  expect(weakenedAssertions(none, low)).toEqual(['assert.restoreLoss is added']);
  expect(weakenedAssertions(low, high)).toEqual(['assert.restoreLoss is raised']);
  expect([...weakenedAssertions(high, low), ...weakenedAssertions(low, none)]).toEqual([]);
});
