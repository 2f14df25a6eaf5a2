import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import type { RunningContext } from '../../../../src/change/context.ts';
import { withSameNodes } from '../../../../src/change/steps/same-nodes.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { formatPlan } from '../../../../src/plan/format.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import * as embedded from '../../../../src/provider/embedded/probe.ts';
import { checkPlan } from '../../../../src/run/check-plan.ts';
import { selectionRemarks } from '../../../../src/source/select/plan-selection.ts';
import * as obstacles from '../../../../src/source/target/embedded-obstacle.ts';
import { chooseRows } from '../../../../src/trials/suite/choice.ts';
import { readFacts } from '../../../../src/trials/suite/facts.ts';
import { upgradeFromBase } from '../../../../src/trials/upgrade-from-base.ts';
import { folderOf } from '../../kube/manifest-files.ts';
import {
  account,
  namesOf,
  script,
  secretVariable,
  service,
  store,
  textOf,
  workload,
} from '../../source/select/objects.ts';
import { planWith } from './image-cases.ts';

const { signal } = new AbortController();

beforeEach(() => void vi.spyOn(embedded, 'probeEmbedded').mockResolvedValue({ ok: true } as never));
afterEach(() => void vi.restoreAllMocks());

async function fileOf(objects: readonly KubeObject[]): Promise<string> {
  return join(await folderOf({ 'all.yaml': textOf([...objects, service('store')]) }), 'all.yaml');
}

async function planFor(objects: readonly KubeObject[], values: PlanValues = {}) {
  return planWith({ manifests: await fileOf(objects), ...values });
}

async function check(objects: readonly KubeObject[], values: PlanValues = {}) {
  return checkPlan(await planFor(objects, values), signal);
}

function apart(replicas: number, more: object = {}): readonly KubeObject[] {
  const labelSelector = { matchLabels: { app: 'store' } };
  const terms = [{ topologyKey: 'kubernetes.io/hostname', labelSelector }];
  const affinity = { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: terms } };
  return [store({ pod: { affinity, ...more }, spec: { replicas } })];
}

// Here `auto` means embedded, whichever server this machine has.
beforeEach(() => {
  vi.spyOn(obstacles, 'otherMajorVersion').mockResolvedValue(null);
});

describe('the nodes of a plan that names none', () => {
  test('are the fewest that fit on kind, and a remark says so', async () => {
    const { plan, setup, warnings } = await check(apart(3));
    expect([plan.provider.nodes, warnings]).toEqual([4, []]);
    expect(selectionRemarks(setup.remarks)).toEqual([expect.stringContaining('kind gets 4 nodes')]);
  });

  test.each<[string, number, PlanValues]>([
    ['pods that fit', 1, {}],
    ['embedded', 3, { provider: 'embedded' }],
    ['auto that means embedded', 3, { provider: 'auto' }],
    ['a reused cluster', 3, { reuseCluster: 'kept' }],
    ["the user's cluster", 3, { provider: 'kubeconfig', allowContext: 'a' }],
  ])('stay one for %s', async (_, replicas, values) => {
    const { plan, warnings } = await check(apart(replicas), values);
    expect(plan.provider.nodes).toBe(1);
    expect(warnings).toHaveLength(values.reuseCluster ? 1 : 0);
  });

  test('stay open in a printed plan, unlike one node that was asked for', async () => {
    expect(formatPlan(await planWith())).not.toContain('nodes:');
    expect(formatPlan(await planWith({ nodes: 1 }))).toContain('nodes: 1');
  });

  test('get the stand-in labels, also those that exclude each other', async () => {
    const other = workload('Deployment', 'web', { pod: { nodeSelector: { disk: 'hdd' } } });
    const objects = [...apart(1, { nodeSelector: { disk: 'ssd' } }), other];
    const values = { onlyRedis: true, include: ['Deployment/web'] };
    expect((await check(objects, values)).setup.nodeLabels).toEqual([
      { disk: 'ssd' },
      { disk: 'hdd' },
    ]);
    await expect(check(objects, { ...values, nodes: 1 })).rejects.toThrow('pass --nodes 3');
  });

  test('add no row to the suite', async () => {
    const runnable = async (values: PlanValues) => {
      const options = { runId: 'r0', signal } as Parameters<typeof readFacts>[1];
      const facts = await readFacts(await planFor(apart(3), values), options);
      const rows = chooseRows(facts.plan, facts, null);
      return rows.filter(({ obstacle }) => obstacle === null).map(({ fault }) => fault);
    };
    expect(await runnable({ nodes: 4 })).toContain('node-stop');
    expect(await runnable({})).not.toContain('node-stop');
  });

  test.each([
    [2, 3],
    [3, 2],
  ])('suit both sides of a change from %i to %i pods', async (before, after) => {
    const [from, to] = [await planFor(apart(before)), await planFor(apart(after))];
    const settings = { values: {}, origins: {} };
    const upgrade = await upgradeFromBase({ base: '', from, to, settings }, signal);
    expect(upgrade).toMatchObject({ restart: { provider: { nodes: 4 } } });
    const [base, head] = [before, after].map((count) => ({ source: { objects: apart(count) } }));
    const nodesOn = async (name: string) => {
      const plan = { ...to, provider: { ...to.provider, name } };
      const context = { plan, change: { base, head }, signal };
      return (await withSameNodes(context as unknown as RunningContext, () => {})).plan.provider
        .nodes;
    };
    expect([await nodesOn('kind'), await nodesOn('auto')]).toEqual([4, 1]);
  });
});

describe('a password that a Job makes', () => {
  const made = (image: string, text = '', key = 'password'): readonly KubeObject[] => [
    store({ container: { ...secretVariable('login'), args: ['--requirepass', '$(PASSWORD)'] } }),
    workload('Job', 'maker', {
      container: {
        image,
        ...script(`kubectl create secret generic login --from-literal=${key}=$RANDOM; ${text}`),
      },
      pod: { serviceAccountName: 'maker' },
    }),
    ...account('maker', { resources: ['secrets'], verbs: ['create'] }),
  ];

  test.each(['embedded', 'auto'] as const)(
    'gets a stand-in if %s cannot run the Job',
    async (provider) => {
      const { setup } = await check(made('example/maker:1'), { provider, onlyRedis: true });
      expect(setup.standIns?.map(({ text }) => text)).toEqual([
        'Secret login, whose maker Job maker cannot run on embedded and is not tested, has a random password in key password',
      ]);
      expect(namesOf(setup.applied)).toContain('Secret/login');
      expect(namesOf(setup.applied)).not.toContain('Job/maker');
    },
  );

  const images = [{ from: 'example/maker', to: 'alpine/kubectl' }];
  test.each<[string, readonly KubeObject[], PlanValues]>([
    ['on kind', made('example/maker:1'), { provider: 'kind' }],
    ['if embedded runs the Job', made('alpine/kubectl:1.34'), {}],
    ["if the Job's image is mapped", made('example/maker:1'), { images }],
    ['if the Job makes another key', made('example/maker:1', '', 'pass'), {}],
    ['if the Job also forms Redis', made('example/maker:1', 'redis-cli replicaof store 6379'), {}],
  ])('is left to the Job %s', async (_, objects, values) => {
    const { setup } = await check(objects, { provider: 'embedded', onlyRedis: true, ...values });
    expect(setup.standIns).toBeUndefined();
    expect(namesOf(setup.applied)).toContain('Job/maker');
  });
});
