import { describe, expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import { resolvePlan } from '../../../../src/plan/resolve.ts';
import {
  defaultJobs,
  refuseSharedCluster,
  whyAllAlone,
} from '../../../../src/trials/jobs/capacity.ts';

const gib = 2 ** 30;
const planOf = (values: PlanValues) =>
  resolvePlan(null, { values, origins: {} }, { seed: 7, provider: 'embedded', traits: {} });

function setupOf(volumes: object[] = [], more: object[] = []) {
  const template = {
    metadata: { labels: { app: 'redis' } },
    spec: { containers: [{ name: 'redis' }], volumes },
  };
  const servers = { kind: 'StatefulSet', metadata: { name: 'r' }, spec: { replicas: 6, template } };
  return { objects: [servers, ...more] as KubeObject[], selector: [['app', 'redis']] };
}

describe('the default number of jobs', () => {
  const jobs = (values: PlanValues, cores = 2, freeBytes = 16 * gib, provider = 'embedded') =>
    defaultJobs(planOf(values), { provider, setup: setupOf() }, { cores, freeBytes });

  test('grows with the cores, and falls with the rate, the data and the free memory', () => {
    const usual = jobs({ rate: 60 });
    expect(usual).toBeGreaterThanOrEqual(4);
    expect(jobs({ rate: 60 }, 4)).toBeGreaterThan(usual);
    expect(jobs({ rate: 400 })).toBeLessThan(usual);
    expect(jobs({ rate: 60, dataBytes: gib / 4 })).toBeLessThan(usual);
    expect(jobs({ rate: 60 }, 2, 1.5 * gib)).toBe(2);
    expect(jobs({ rate: 60 }, 2, gib / 4)).toBe(1);
  });

  // biome-ignore format: one case in each line
  test.each([
    ['two cores', {}, { cores: 2 }, 1],
    ['four cores', {}, {}, 3],
    ['little memory', {}, { freeBytes: 7 * gib }, 2],
    ['a low limit of inotify instances', {}, { kindNodes: 4 }, 1],
    ['nodes on another machine', {}, { kindNodes: undefined }, 1],
    ['larger clusters', { nodes: 6 }, {}, 1],
    ['a reused cluster', { reuseCluster: 'mine' }, {}, 1],
  ])('on kind, with %s', (_, values, machine, count) => {
    const plan = planOf({ provider: 'kind', ...values });
    const own = { cores: 4, freeBytes: 16 * gib, kindNodes: 40, ...machine };
    expect(defaultJobs(plan, { provider: 'kind', setup: setupOf() }, own)).toBe(count);
  });

  test("is one on the user's cluster", () => {
    expect(jobs({ rate: 60 }, 64, 256 * gib, 'kubeconfig')).toBe(1);
  });

  test('is one on any machine if a run takes a whole core', () => {
    expect(jobs({ rate: 2000 }, 64, 256 * gib)).toBe(1);
  });
});

test('rows run alone with steps or a host path', () => {
  const plan = planOf({});
  const hostPath = { hostPath: { path: '/data' } };
  const volume = { kind: 'PersistentVolume', metadata: { name: 'v' }, spec: hostPath };
  const service = { kind: 'Service', metadata: { name: 's' }, spec: {} };
  expect(whyAllAlone(plan, setupOf([{ emptyDir: {} }], [service]))).toBeNull();
  expect(whyAllAlone(plan, setupOf([hostPath]))).toMatch(/host path/);
  expect(whyAllAlone(plan, setupOf([], [volume]))).toMatch(/host path/);
  const withSteps = { ...plan, setup: { ...plan.setup, steps: [] } };
  expect(whyAllAlone(withSteps, setupOf())).toMatch(/setup\.steps/);
});

test.each<[PlanValues, RegExp]>([
  [{ provider: 'kubeconfig', allowContext: 'c' }, /your cluster/],
  [{ provider: 'kubeconfig', allowContext: 'c', existing: true }, /the existing set-up/],
  [{ provider: 'kind', reuseCluster: 'mine' }, /the reused cluster/],
])('refuses several jobs with %j, and only those', (values, message) => {
  expect(() => refuseSharedCluster(planOf(values), 2)).toThrow(message);
  for (const jobs of [1, null]) refuseSharedCluster(planOf(values), jobs);
  refuseSharedCluster(planOf({ provider: 'kind' }), 2);
});
