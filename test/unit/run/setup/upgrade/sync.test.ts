import { describe, expect, test } from 'vitest';
import { byHooks } from '../../../../../src/kube/helm/chart-hooks.ts';
import { addRunLabels } from '../../../../../src/kube/labels.ts';
import { parseManifests } from '../../../../../src/kube/manifest-text.ts';
import { UsageError } from '../../../../../src/model/errors.ts';
import { asMap } from '../../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import { systemClock } from '../../../../../src/platform/clock.ts';
import { type RunContext, SetupBroken } from '../../../../../src/run/context.ts';
import { hasSettled } from '../../../../../src/run/fault/rollout/await-wave.ts';
import { runPreInstallHooks } from '../../../../../src/run/setup/chart/hooks.ts';
import { labelRecreatable } from '../../../../../src/run/setup/upgrade/recreate.ts';
import { finishSync, startSync } from '../../../../../src/run/setup/upgrade/sync.ts';
import { partLabel } from '../../../../../src/source/parts/part.ts';
import { rolloutBetween } from '../../../../../src/source/upgrade/rollout.ts';

const job = (name: string, metadata = {}, ends = 'Complete'): KubeObject => ({
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { name, ...metadata },
  status: { conditions: [{ type: ends, status: 'True' }] },
});
const hook = (type: string, wave = 0) => ({
  annotations: { 'argocd.argoproj.io/hook': type, 'argocd.argoproj.io/sync-wave': `${wave}` },
});
const healthy = async () => {};
const force = { 'kustomize.toolkit.fluxcd.io/force': 'enabled' };
const options = (list: string) => ({ annotations: { 'argocd.argoproj.io/sync-options': list } });
const always = options('Force=true,Replace=true');
const namesOf = (objects: readonly KubeObject[]) => objects.map(({ metadata }) => metadata.name);

/** A cluster with the objects `before`, which refuses every change to an object that it has. */
function cluster(before: KubeObject[], after: KubeObject[], refusal = 'field is immutable') {
  const run = { runId: 'r1', namespace: 'ns', clusterScoped: 'allow' } as const;
  const labelled = (objects: KubeObject[]) => labelRecreatable(addRunLabels(objects, run), after);
  const live = new Map(labelled(before).map((one) => [one.metadata.name, one]));
  const selected = (selector: string | null) =>
    [...live.values()].filter(({ metadata: { labels = {} } }) =>
      (selector?.split(',') ?? []).every((term) =>
        Object.entries(labels).some((label) => label.join('=') === term),
      ),
    );
  const calls: string[] = [];
  const provider = {
    async apply(objects: readonly KubeObject[]) {
      const taken = namesOf(objects).find((name) => live.has(name));
      if (taken) throw new UsageError(`new.yaml:3:1: Job ${taken}: spec.template: ${refusal}`);
      const lasting = objects.filter(({ spec }) => asMap(spec).ttlSecondsAfterFinished !== 0);
      for (const one of lasting) live.set(one.metadata.name, one);
      calls.push(`apply ${namesOf(objects)}`);
    },
    async remove(selector: string) {
      for (const name of namesOf(selected(selector))) {
        live.delete(name);
        calls.push(`delete ${name}`);
      }
    },
    list: async (kind: string, selector: string | null) =>
      selected(selector).filter((one) => one.kind === kind),
  };
  const context = {
    provider,
    setup: { objects: labelled(before) },
    runId: run.runId,
    clock: systemClock,
    signal: new AbortController().signal,
    redact: String,
    recorder: { nowUs: () => 0, events: [], world: { pods: new Map() } },
    progress: { status() {}, say() {} },
  } as unknown as RunContext;
  return { context, calls, provider, objects: labelled(after) };
}

describe('hooks of Argo CD', () => {
  const hooks = [
    job('post', hook('PostSync')),
    job('during', hook('Sync')),
    job('second', hook('PreSync')),
    job('first', hook('PreSync', -1)),
  ];

  test('are created again, by phase and wave', async () => {
    const { context, calls, objects } = cluster(hooks, [...hooks, job('plain')]);
    await startSync(context, objects, healthy);
    expect(calls.splice(0).join('; ')).toBe(
      'delete first; apply first; delete second; apply second; delete during; apply during,plain',
    );
    await finishSync(context, objects, healthy);
    expect(calls).toEqual(['delete post', 'apply post']);
  });

  test('are left to Helm where it upgrades, except those of PostSync', async () => {
    const { context, calls, objects, provider } = cluster(hooks, hooks);
    await startSync(context, objects, healthy, provider.apply);
    expect(calls.at(-1)).toBe('apply during,second,first');
  });

  test.each(['PreSync', 'Sync', 'PostSync'])('stop the sync when one of %s fails', async (type) => {
    const next = [job('bad', hook(type), 'Failed'), job('later', hook('PostSync', 1))];
    const { context, calls, objects } = cluster([], next);
    await expect(
      startSync(context, objects, healthy).then(() => finishSync(context, objects, healthy)),
    ).rejects.toThrow(
      new SetupBroken(`Argo CD's ${type} hook Job bad failed`, {
        subjects: [{ kind: 'Job', name: 'bad' }],
      }),
    );
    expect(calls).not.toContain('apply later');
  });

  test('of PostSync wait for the servers, and do not run after a stall', async () => {
    const template = { metadata: { labels: { [partLabel]: 'redis' } } };
    const servers = { ...job('store'), kind: 'StatefulSet', spec: { template } };
    const { context, calls, objects } = cluster([], [servers, job('post', hook('PostSync'))]);
    let polls = 0;
    await finishSync(context, objects, healthy, async () => ++polls > 1);
    expect(calls).toEqual([]);
  });

  test.each(['Skip', 'SyncFail', 'PreDelete', 'PostDelete'])('of %s are not applied', (type) => {
    expect(byHooks([job('a', hook(type)), job('b', hook('SyncFail, PostSync'))])).toMatchObject({
      objects: [{ metadata: { name: 'b' } }],
      remarks: [`Job a is a ${type} hook of Argo CD: not applied`],
    });
  });

  test('may have a generateName', () => {
    const text = JSON.stringify({ ...job(''), metadata: { generateName: 'a-', ...hook('Sync') } });
    expect(namesOf(parseManifests(text, 'a.yaml'))).toEqual(['a-sync']);
  });
});

describe('a refused object', () => {
  test.each([{ annotations: force }, { labels: force }, options('Force=true')])(
    'is recreated if the new one has %j',
    async (metadata) => {
      const next = [job('a', metadata), job('b', metadata)];
      const { context, calls, objects } = cluster([job('a'), job('b'), job('c')], next);
      await startSync(context, objects, healthy);
      expect(calls).toEqual(['delete a', 'delete b', 'apply a,b']);
    },
  );

  test.each([
    ['only another object is forced', {}, 'field is immutable'],
    ['it is only replaced', options('Replace=true'), 'field is immutable'],
    [
      'it is applied on the server',
      options('Force=true,ServerSideApply=true'),
      'field is immutable',
    ],
    ['it is invalid', { labels: force }, 'Required value'],
  ])('stays if %s', async (_, metadata, refusal) => {
    const next = [job('a', metadata), job('b', { labels: force })];
    const { context, calls, objects } = cluster([job('a'), job('b')], next, refusal);
    await expect(startSync(context, objects, healthy)).rejects.toThrow(refusal);
    expect(calls).toEqual([]);
  });
});

describe('an object that the API server would accept', () => {
  const spec = { template: { spec: { containers: [] } } };

  test.each([
    [always, 'delete svc; apply svc; delete store; apply store,plain'],
    [options('Force=true'), 'apply store,svc,plain'],
    [options('Replace=true'), 'apply store,svc,plain'],
    [{ annotations: force }, 'apply store,svc,plain'],
  ])('with %j: %s', async (metadata, order) => {
    const same = [
      { ...job('store', metadata), kind: 'StatefulSet', spec },
      { ...job('svc', metadata), kind: 'Service' },
      job('plain'),
    ];
    const { context, calls, objects, provider } = cluster(same, same);
    provider.apply = async (some) => void calls.push(`apply ${namesOf(some)}`);
    await startSync(context, objects, healthy);
    expect(calls.join('; ')).toBe(order);
  });

  test('must succeed again if it is a Job that every sync recreates', async () => {
    const same = [{ ...job('a', always, 'Failed'), spec }];
    const { context, objects } = cluster(same, same);
    await startSync(context, objects, healthy);
    await expect(finishSync(context, objects, healthy)).rejects.toThrow(
      'the recreated Job a failed',
    );
  });
});

test('a forced Job must succeed if it was recreated, and only then', async () => {
  const old = job('a', { labels: force }, 'Failed');
  const same = cluster([old], [old]);
  await finishSync(same.context, same.objects, healthy);
  const spec = { template: { spec: { restartPolicy: 'Never' } } };
  const { context, objects } = cluster([old], [{ ...old, spec }]);
  await startSync(context, objects, healthy);
  await expect(finishSync(context, objects, healthy)).rejects.toThrow('the recreated Job a failed');
});

test.each([
  ['a PreSync hook', hook('PreSync')],
  ['a Sync hook', hook('Sync')],
  ['a Sync hook of a later wave', hook('Sync', 1)],
  ['a PostSync hook', hook('PostSync')],
  ['a forced Job', { labels: force }],
  ['a hook of Helm', { annotations: { 'helm.sh/hook': 'pre-install' } }],
])('a TTL does not hide the result of %s', async (what, metadata) => {
  const run = async (ends: string) => {
    const brief = {
      ...job('a', metadata, ends),
      spec: { ttlSecondsAfterFinished: 0, template: {} },
    };
    if (what.endsWith('Helm')) return runPreInstallHooks(cluster([], []).context, [brief]);
    const { context, objects } = cluster([job('a')], [brief]);
    await startSync(context, objects, healthy);
    return finishSync(context, objects, healthy);
  };
  await run('Complete');
  await expect(run('Failed')).rejects.toThrow('Job a failed');
});

describe('sync waves', () => {
  const inWave = (wave: number) => ({ annotations: { 'argocd.argoproj.io/sync-wave': `${wave}` } });
  const spec = { replicas: 0, template: { metadata: { labels: { [partLabel]: 'redis' } } } };
  const store = { ...job('store', inWave(2)), kind: 'StatefulSet', spec };
  const byWeight = {
    annotations: { 'argocd.argoproj.io/hook': 'Sync', 'helm.sh/hook-weight': '3' },
  };

  test.each([
    [hook('Sync', 1), 'apply db; await db; apply h; apply store,app; rolled'],
    [hook('Sync', 2), 'apply db; await db; apply store,app,h; rolled'],
    [hook('Sync', 3), 'apply db,store,app; rolled; await db; await store; apply h'],
    [byWeight, 'apply db,store,app; rolled; await db; await store; apply h'],
    [hook('PostSync'), 'apply db,store,app; rolled; await db; await store; await app; apply h'],
    [inWave(2), 'apply db,store,app,h; rolled'],
  ])('make a Job with %j wait only for what precedes it', async (metadata, order) => {
    const next = [
      { ...job('db'), kind: 'DaemonSet' },
      store,
      job('app', inWave(3)),
      job('h', metadata),
    ];
    const { context, calls, objects } = cluster([], next);
    const awaitWave = async (wave: readonly KubeObject[]) => {
      if (wave.length > 0) calls.push(`await ${namesOf(wave)}`);
    };
    await startSync(context, objects, awaitWave);
    calls.push('rolled');
    await finishSync(context, objects, awaitWave);
    expect(calls.join('; ')).toBe(order);
  });

  describe('with an app in wave 4', () => {
    const pods = { template: { spec: { containers: [] } } };
    const app = { ...job('app', inWave(4)), kind: 'Deployment', spec: pods };
    const service = { ...job('svc', inWave(4)), kind: 'Service' };
    const secret = { ...job('secret', inWave(4)), kind: 'Secret' };

    test.each([
      [hook('Sync', 2), 'apply store,secret,h; rolled; await store; apply app,svc; await app,svc'],
      [
        hook('Sync', 3),
        'apply store,secret; rolled; await store; apply h; apply app,svc; await app,svc',
      ],
      [
        inWave(3),
        'apply store,secret,h; rolled; await store; await h; apply app,svc; await app,svc',
      ],
      [inWave(1), 'apply h; await h; apply store,app,svc,secret; rolled'],
      [inWave(4), 'apply store,app,svc,secret,h; rolled'],
      [hook('Sync', 4), 'apply store,app,svc,secret; rolled; await store; apply h'],
    ])('and a Job with %j: %s', async (metadata, order) => {
      const { context, calls, objects } = cluster(
        [],
        [store, app, service, secret, job('h', metadata)],
      );
      const awaitWave = async (wave: readonly KubeObject[]) => {
        if (wave.length > 0) calls.push(`await ${namesOf(wave)}`);
      };
      await startSync(context, objects, awaitWave);
      calls.push('rolled');
      await finishSync(context, objects, awaitWave);
      expect(calls.join('; ')).toBe(order);
    });

    test('apply it with the servers if the Sentinels come as late', async () => {
      const template = { ...pods.template, metadata: { labels: { [partLabel]: 'sentinel' } } };
      const sentinels = { ...job('sentinels', inWave(4)), kind: 'StatefulSet', spec: { template } };
      const next = [store, sentinels, app, job('h', hook('Sync', 3))];
      const { context, calls, objects } = cluster([], next);
      await startSync(context, objects, healthy);
      expect(calls).toEqual(['apply store,sentinels,app']);
    });

    test('do not apply it after a hook that failed', async () => {
      const { context, calls, objects } = cluster(
        [],
        [store, app, job('h', hook('Sync', 3), 'Failed')],
      );
      await startSync(context, objects, healthy);
      await expect(finishSync(context, objects, healthy)).rejects.toThrow('Job h failed');
      expect(calls).toEqual(['apply store', 'apply h']);
    });

    test('apply it without the hook after a stall', async () => {
      const { context, calls, objects } = cluster([], [store, app, job('h', hook('Sync', 3))]);
      await startSync(context, objects, healthy);
      await finishSync(context, objects, healthy, async () => true);
      expect(calls).toEqual(['apply store', 'apply app']);
    });
  });

  test('keep a later hook from Helm, and end at one that fails', async () => {
    const next = [store, job('bad', hook('Sync', 3), 'Failed'), job('h', hook('Sync', 4))];
    const { context, calls, objects, provider } = cluster([], next);
    await startSync(context, objects, healthy, provider.apply);
    await expect(finishSync(context, objects, healthy)).rejects.toThrow('Sync hook Job bad failed');
    expect(calls).toEqual(['apply store', 'apply bad']);
  });

  test.each([
    [{}, true],
    [{ observedGeneration: 1 }, false],
    [{ replicas: 2 }, false],
    [{ updatedReplicas: 0 }, false],
    [{ availableReplicas: 0 }, false],
  ])('take a Deployment with %j for healthy: %s', (change, isHealthy) => {
    const done = { observedGeneration: 2, replicas: 1, updatedReplicas: 1, availableReplicas: 1 };
    const app = { ...job('app', { generation: 2 }), kind: 'Deployment' };
    expect(hasSettled({ ...app, status: { ...done, ...change } })).toBe(isHealthy);
  });
});

describe('a Job whose template changes', () => {
  const upgrade = (spec: object, ends = 'Complete') => {
    const old = { ...job('seed'), spec: { ...spec, template: { spec: { image: 'a' } } } };
    const next = {
      ...job('seed', {}, ends),
      spec: { ...spec, template: { spec: { image: 'b' } } },
    };
    return cluster([old], [...rolloutBetween([old], [next]).objects]);
  };
  const expiring = { ttlSecondsAfterFinished: 0 };

  test.each([false, true])('is created again if it has a TTL (by Helm: %s)', async (byHelm) => {
    const { context, calls, objects, provider } = upgrade(expiring);
    await startSync(context, objects, healthy, byHelm ? provider.apply : undefined);
    await finishSync(context, objects, healthy);
    expect(calls).toEqual(['delete seed', 'apply seed']);
  });

  test('must then succeed', async () => {
    const { context, objects } = upgrade(expiring, 'Failed');
    await startSync(context, objects, healthy);
    await expect(finishSync(context, objects, healthy)).rejects.toThrow('Job seed failed');
  });

  test('is refused without a TTL', async () => {
    const { context, objects } = upgrade({});
    await expect(startSync(context, objects, healthy)).rejects.toThrow('field is immutable');
  });
});

test('servers that a forced change recreates are not restarted again', () => {
  const servers = (serviceName: string): KubeObject => ({
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'kv', annotations: force },
    spec: {
      serviceName,
      template: { metadata: { labels: { [partLabel]: 'redis' } }, spec: { containers: [] } },
    },
  });
  const forced = rolloutBetween([servers('old')], [servers('new')]);
  expect([namesOf(forced.rolled), forced.restarted]).toEqual([['kv'], []]);
  expect(rolloutBetween([servers('old')], [servers('old')]).restarted).toEqual(['StatefulSet kv']);
});
