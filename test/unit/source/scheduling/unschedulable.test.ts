import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { UsageError } from '../../../../src/model/errors.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import { zoneLabel } from '../../../../src/model/kube/placement.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import { checkPlan } from '../../../../src/run/check-plan.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { nodesNeeded } from '../../../../src/source/scheduling/unschedulable.ts';
import { folderOf } from '../../kube/manifest-files.ts';

const hostname = 'kubernetes.io/hostname';
const ofRedis = { matchLabels: { app: 'redis' } };

function workload(name: string, replicas: number, spec: object = {}, app = 'redis'): KubeObject {
  const labels = { app, name };
  const containers = [{ name: app, image: app }];
  const template = { metadata: { labels }, spec: { containers, ...spec } };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { replicas, selector: { matchLabels: labels }, template },
  };
}

const service = {
  apiVersion: 'v1',
  kind: 'Service',
  metadata: { name: 'redis' },
  spec: { selector: { app: 'redis' }, ports: [{ port: 6379 }] },
};

function affinity(kind: string, topologyKey: string, more: object = {}): object {
  const terms = [{ topologyKey, labelSelector: ofRedis, ...more }];
  return { affinity: { [kind]: { requiredDuringSchedulingIgnoredDuringExecution: terms } } };
}
const apart = (key: string, more: object = {}) => affinity('podAntiAffinity', key, more);

function spread(topologyKey: string, more: object = {}): object {
  const rule = {
    maxSkew: 1,
    topologyKey,
    labelSelector: ofRedis,
    whenUnsatisfiable: 'DoNotSchedule',
  };
  return { topologySpreadConstraints: [{ ...rule, ...more }] };
}

const hostPort = {
  containers: [{ name: 'redis', image: 'redis', ports: [{ containerPort: 6379, hostPort: 6379 }] }],
};
const onSsd = { nodeSelector: { disk: 'ssd' } };

/** `refused: MESSAGE`, `warned: MESSAGE` or `accepted`; on kind unless the values say otherwise. */
async function outcome(objects: readonly object[], values: PlanValues = {}): Promise<string> {
  const text = [...objects, service].map((object) => JSON.stringify(object)).join('\n---\n');
  const manifests = join(await folderOf({ 'all.yaml': text }), 'all.yaml');
  const plan = await planFrom(null, { values: { manifests, ...values }, origins: {} }, 'kind');
  try {
    const { warnings } = await checkPlan(plan, new AbortController().signal);
    return warnings.length === 0 ? 'accepted' : `warned: ${warnings.join()}`;
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    return `refused: ${error.message}`;
  }
}

describe('pods that no node takes are refused, and the flags that are named do', () => {
  it.each<[string, KubeObject[], PlanValues, { nodes: number; zones?: number }]>([
    ['one for each node', [workload('a', 6, apart(hostname))], {}, { nodes: 7 }],
    [
      'beside a tainted control plane',
      [workload('a', 3, apart(hostname))],
      { nodes: 3 },
      { nodes: 4 },
    ],
    [
      'on several embedded nodes',
      [workload('a', 3, apart(hostname))],
      { provider: 'embedded', nodes: 2 },
      { nodes: 4 },
    ],
    [
      'with a toleration',
      [workload('a', 3, { ...apart(hostname), tolerations: [{ operator: 'Exists' }] })],
      {},
      { nodes: 3 },
    ],
    [
      'in two workloads',
      [workload('a', 1, apart(hostname)), workload('b', 1, apart(hostname))],
      {},
      { nodes: 3 },
    ],
    [
      'in the namespace that the rule names',
      [workload('a', 2, apart(hostname, { namespaces: ['default'] }))],
      {},
      { nodes: 3 },
    ],
    [
      'one for each zone',
      [workload('a', 3, apart(zoneLabel))],
      { zones: 2 },
      { nodes: 4, zones: 3 },
    ],
    ['spread over no zones', [workload('a', 3, spread(zoneLabel))], {}, { nodes: 2, zones: 1 }],
    [
      'spread over too few zones',
      [workload('a', 6, spread(zoneLabel, { minDomains: 3 }))],
      { zones: 2 },
      { nodes: 4, zones: 3 },
    ],
    [
      'spread over an empty control plane too',
      [workload('a', 6, spread(hostname))],
      { nodes: 4 },
      { nodes: 7 },
    ],
    ['with a port of the host', [workload('a', 2, hostPort)], {}, { nodes: 3 }],
    [
      'beside Redis',
      [
        workload('a', 1),
        workload(
          'web',
          2,
          affinity('podAntiAffinity', hostname, { labelSelector: { matchLabels: { app: 'web' } } }),
          'web',
        ),
      ],
      {},
      { nodes: 3 },
    ],
  ])('%s', async (_, objects, values, fit) => {
    const flags = `--nodes ${fit.nodes}${fit.zones ? ` --zones ${fit.zones}` : ''}`;
    const size = values.zones ? {} : { nodes: 1 };
    expect(await outcome(objects, { ...size, ...values })).toMatch(
      new RegExp(`^refused: .*all.yaml:.* will stay Pending .*; use ${flags}$`),
    );
    expect(await outcome(objects, { ...values, ...fit })).toBe('accepted');
  });
});

describe('a set-up that can run is accepted', () => {
  it.each<[string, KubeObject, PlanValues]>([
    [
      'on one embedded node, which applies no rule',
      workload('a', 6, { ...apart(hostname), ...onSsd }),
      { provider: 'embedded' },
    ],
    [
      'spread over the workers of embedded',
      workload('a', 6, spread(hostname)),
      { provider: 'embedded', nodes: 4 },
    ],
    [
      'spread over untainted nodes',
      workload('a', 6, spread(hostname, { nodeTaintsPolicy: 'Honor' })),
      { nodes: 4 },
    ],
    ['spread over one node', workload('a', 6, spread(hostname)), {}],
    [
      'with a preferred spread',
      workload('a', 6, spread(zoneLabel, { whenUnsatisfiable: 'ScheduleAnyway' })),
      {},
    ],
    ['kept apart by a label that no node has', workload('a', 3, apart(zoneLabel)), {}],
    ['with affinity to itself', workload('a', 3, affinity('podAffinity', hostname)), {}],
    [
      'with a scheduler of its own',
      workload('a', 3, { ...apart(hostname), schedulerName: 'own' }),
      {},
    ],
    [
      "on the user's cluster",
      workload('a', 3, apart(hostname)),
      { provider: 'kubeconfig', allowContext: 'a' },
    ],
  ])('%s', async (_, object, values) => {
    expect(await outcome([object], values)).toBe('accepted');
  });

  it('with affinity to a pod that comes later', async () => {
    const web = workload('web', 1, affinity('podAffinity', hostname), 'web');
    expect(await outcome([web, workload('a', 1)])).toBe('accepted');
  });
});

describe('where the manifests do not decide, there is a warning', () => {
  const nearWeb = affinity('podAffinity', hostname, {
    labelSelector: { matchLabels: { app: 'web' } },
  });
  it.each<[string, KubeObject[], PlanValues]>([
    ['affinity to a pod that something else may create', [workload('a', 1, nearWeb)], {}],
    [
      'a rule about other namespaces',
      [workload('a', 2, apart(hostname, { namespaceSelector: { matchLabels: { a: 'b' } } }))],
      {},
    ],
    [
      'a rule with label keys',
      [workload('a', 2, apart(hostname, { mismatchLabelKeys: ['name'] }))],
      {},
    ],
    ['the order of unlike pods', [workload('a', 1, apart(hostname)), workload('b', 1)], {}],
    [
      'a kept cluster, whose nodes may have been labelled',
      [workload('a', 1, onSsd)],
      { reuseCluster: 'kept' },
    ],
  ])('%s', async (_, objects, values) => {
    expect(await outcome(objects, { nodes: 1, ...values })).toMatch(/^warned: .* may stay Pending/);
  });
});

describe('a required node label', () => {
  it('is refused with the flag that supplies it', async () => {
    expect(await outcome([workload('a', 1, onSsd)])).toMatch(/^refused: .*--only-redis/);
    expect(await outcome([workload('a', 1, onSsd)], { onlyRedis: true })).toBe('accepted');
  });

  it('is on the nodes that are added, too', async () => {
    const objects = [workload('a', 3, { ...onSsd, ...apart(hostname) })];
    expect(await outcome(objects, { onlyRedis: true, nodes: 1 })).toMatch(
      /^refused: .*use --nodes 4$/,
    );
    expect(await outcome(objects, { onlyRedis: true, nodes: 4 })).toBe('accepted');
    expect(await outcome(objects)).toMatch(/^refused: .*use --nodes 4 and --only-redis/);
  });
});

describe('the note about a supplied label', () => {
  async function notes(objects: readonly object[], nodes: number) {
    const text = [...objects, service].map((object) => JSON.stringify(object)).join('\n---\n');
    const manifests = join(await folderOf({ 'all.yaml': text }), 'all.yaml');
    const values = { manifests, onlyRedis: true, nodes };
    const plan = await planFrom(null, { values, origins: {} }, 'kind');
    const { setup } = await checkPlan(plan, new AbortController().signal);
    return setup.standIns?.map((one) => one.text);
  }

  it('counts the nodes that the pods need, and not those of the plan', async () => {
    expect(await notes([workload('a', 3, { ...onSsd, ...apart(hostname) })], 6)).toEqual([
      'label disk=ssd is on every worker; production needs at least 3 nodes for the pods that require this label',
    ]);
  });

  it('counts each pool apart', async () => {
    const ofA = { labelSelector: { matchLabels: { name: 'a' } } };
    const objects = [
      workload('a', 2, { ...onSsd, ...apart(hostname, ofA) }),
      workload('b', 4, { nodeSelector: { disk: 'hdd' } }),
    ];
    expect(await notes(objects, 5)).toEqual([
      expect.stringMatching(/disk=ssd .* at least 2 nodes /),
      expect.stringMatching(/disk=hdd .* at least 1 node /),
    ]);
  });
});

describe('a Job with the label that the servers repel', () => {
  const servers = workload('redis', 3, apart(hostname));
  function job(script: string, annotations: object = {}, more: object = {}): KubeObject {
    const containers = [{ name: 'job', image: 'redis', command: ['sh', '-c', script] }];
    const spec = { containers, restartPolicy: 'Never', ...more };
    return {
      apiVersion: 'batch/v1',
      kind: 'Job',
      metadata: { name: 'once', annotations },
      spec: { template: { metadata: { labels: { app: 'redis' } }, spec } },
    };
  }
  const create = 'redis-cli --cluster create redis-0:6379 redis-1:6379 redis-2:6379';

  it.each<[string, KubeObject, number]>([
    ['forms the cluster', job(create), 5],
    ['forms it after the install', job(create, { 'helm.sh/hook': 'post-install' }), 5],
    ['ends before the servers start', job(create, { 'helm.sh/hook': 'pre-install' }), 4],
    ['has nothing to do with forming', job('echo hello'), 4],
  ])('and that %s', (_, object, nodes) => {
    expect(nodesNeeded([servers, object])).toEqual({ nodes });
  });

  it('gets a warning with the right number of nodes, and never a refusal', async () => {
    expect(await outcome([servers, job(create)], { nodes: 4 })).toMatch(
      /^warned: 1 pod of Job once may stay Pending .* use --nodes 5$/,
    );
    expect(await outcome([servers, job(create)], { nodes: 5 })).toBe('accepted');
    expect(await outcome([servers, job(create, {}, onSsd)], { nodes: 5 })).toMatch(/^warned: /);
  });
});

describe('nodesNeeded', () => {
  it.each<[string, KubeObject[], ReturnType<typeof nodesNeeded>]>([
    ['no rule', [workload('a', 6)], { nodes: 1 }],
    ['a node each, in a pool', [workload('a', 3, { ...apart(hostname), ...onSsd })], { nodes: 4 }],
    [
      'two pools',
      [workload('a', 1, onSsd), workload('b', 1, { nodeSelector: { disk: 'hdd' } })],
      { nodes: 3 },
    ],
    [
      'a node each, in zones',
      [workload('a', 6, { ...apart(hostname), ...spread(zoneLabel, { minDomains: 3 }) })],
      { nodes: 7, zones: 3 },
    ],
    ['more pods than we have nodes', [workload('a', 60, apart(hostname))], null],
  ])('%s', (_, objects, expected) => {
    expect(nodesNeeded(objects)).toEqual(expected);
  });
});
