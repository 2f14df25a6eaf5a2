import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { weakenedFields } from '../../../../src/change/compare/weaker-plan.ts';
import { isDrill } from '../../../../src/fault/catalogue.ts';
import { parseManifests } from '../../../../src/kube/manifest-text.ts';
import { longestGapMs } from '../../../../src/kube/validation/cron-schedule.ts';
import { asMap } from '../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { emptySource } from '../../../../src/plan/plan-source.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import { resolvePlan } from '../../../../src/plan/resolve.ts';
import type { Provider } from '../../../../src/provider/provider.ts';
import {
  drillRemarks,
  holdingDrillJobs,
  requireDrillJobs,
} from '../../../../src/run/setup/drill.ts';
import { selectForPlan } from '../../../../src/source/select/plan-selection.ts';
import { planOf as rowPlan } from '../../../../src/trials/suite/choice.ts';
import { upgradeFromBase } from '../../../../src/trials/upgrade-from-base.ts';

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

test.each<[PlanValues, string]>([
  [{ provider: 'kubeconfig', allowContext: 'test' }, 'could reach the backup of production'],
  [{ existing: true }, 'could reach the backup of production'],
  [{ backup: 'other' }, 'the set-up has no CronJob other'],
  [{ restore: 'backup' }, 'the set-up has no Job backup'],
  [{ restoreLossMs: 1000, loss: 'any' }, 'no data has to come back'],
])('a plan with %j is refused', (values, message) => {
  expect(() => requireDrillJobs({ plan: planOf(values), setup: { objects } })).toThrow(message);
});

test('the provider holds the two Jobs back', async () => {
  const seen: string[] = [];
  const provider = {
    apply: async (applied: readonly KubeObject[]) =>
      void seen.push(
        ...applied
          .filter(({ kind }) => kind.endsWith('Job'))
          .map(({ kind, spec }) => `${kind} suspend: ${asMap(spec).suspend}`),
      ),
  } as unknown as Provider;
  await holdingDrillJobs(provider, planOf()).apply(objects, signal);
  expect(seen).toEqual(['CronJob suspend: true']);
  expect(holdingDrillJobs(provider, resolved({}))).toBe(provider);
});

test("a suite's row and an upgrade keep the guards of a drill, and judge no restore", async () => {
  const drill = planOf({ restoreLossMs: 1000 });
  const plain = resolved({ manifests });
  const derived = [
    rowPlan(drill, { id: 'row', fault: 'all-delete', hold: 'none' }, { failovers: 1 }),
  ];
  for (const [from, to, values] of [
    [drill, plain, {}],
    [plain, drill, { backup: 'backup', restoreLossMs: 1000 }],
  ] as const) {
    const settings = { ...emptySource, values };
    const upgrade = await upgradeFromBase({ base: '', from, to, settings }, signal);
    if (typeof upgrade === 'string') expect.fail(upgrade);
    derived.push(upgrade.plan, upgrade.restart);
  }
  for (const plan of derived) {
    expect(plan.provider.confine).toBe(true);
    expect(plan.setup.drill?.held).toEqual(['CronJob/backup', 'Job/restore']);
    expect(isDrill(plan)).toBe(false);
  }
});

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
  const [none, low, high] = [{}, { restoreLossMs: 1 }, { restoreLossMs: 2 }];
  expect(weakenedFields(none, low)).toEqual(['restoreLossMs']);
  expect(weakenedFields(low, high)).toEqual(['restoreLossMs']);
  expect([...weakenedFields(high, low), ...weakenedFields(low, none)]).toEqual([]);
});
