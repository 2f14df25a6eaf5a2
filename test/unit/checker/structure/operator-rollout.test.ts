import { describe, expect, test } from 'vitest';
import { afterLastTarget } from '../../../../src/checker/structure/convergence.ts';
import { upgradeFinding } from '../../../../src/checker/structure/upgrade.ts';
import { compareWorkloads } from '../../../../src/expectations/arrival.ts';
import { isAtRest, outdatedPods, ownedWorkloads } from '../../../../src/kube/owned-workloads.ts';
import { podState } from '../../../../src/kube/pod-state.ts';
import { workloadDigests } from '../../../../src/run/evidence/workload-digests.ts';

const owner = { apiVersion: 'cache.example/v1', kind: 'Cache', name: 'cache', controller: true };

function statefulSet({
  container = {},
  annotations = {},
  replicas = 1,
  size = '1Gi',
  name = 'cache',
} = {}) {
  return {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name, generation: 2, ownerReferences: [owner] },
    spec: {
      replicas,
      template: {
        metadata: { annotations },
        spec: { containers: [{ name: 'redis', image: 'redis:7', ...container }] },
      },
      volumeClaimTemplates: [
        { metadata: { name: 'data' }, spec: { resources: { requests: { storage: size } } } },
      ],
    },
    status: { observedGeneration: 2, updateRevision: 'new' },
  };
}

function pod(
  revision = 'new',
  ready = 'True',
  of = { ...owner, apiVersion: 'apps/v1', kind: 'StatefulSet' },
) {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: 'cache-0',
      uid: 'u',
      labels: { 'controller-revision-hash': revision },
      ownerReferences: [of],
    },
    spec: { containers: [{ name: 'redis', image: 'redis:7' }] },
    status: { phase: 'Running', conditions: [{ type: 'Ready', status: ready }] },
  };
}

const owned = (...live) => ownedWorkloads(live, [statefulSet()]);

function digests(live, spec = {}, runId = 'rfirst') {
  const resource = { ...owner, metadata: { name: 'cache' }, spec };
  const redact = (text) => text.replace(/hunter\d/, '***');
  return workloadDigests(owned(...[live].flat()), [resource], { runId, redact });
}

describe("an operator's workloads", () => {
  test("leave out another operator's, and those of the user", () => {
    const ofOwners = (name, ownerReferences) => ({
      ...statefulSet(),
      metadata: { name, ownerReferences },
    });
    const others = [
      ofOwners('db', [{ ...owner, apiVersion: 'db.example/v1' }]),
      ofOwners('app', []),
    ];
    expect(owned(statefulSet(), pod(), ...others)).toMatchObject([
      { name: 'StatefulSet cache', pods: [pod()] },
    ]);
  });

  test('are at rest only with the newest generation and all pods ready', () => {
    const unseen = { ...statefulSet(), status: { observedGeneration: 1 } };
    const states = [
      owned(statefulSet(), pod()),
      owned(unseen, pod()),
      owned(statefulSet(), pod('new', 'False')),
      owned(statefulSet({ replicas: 2 }), pod()),
    ];
    expect(states.flat().map(isAtRest)).toEqual([true, false, false, false]);
  });

  test('have an outdated pod by its revision', () => {
    expect(owned(statefulSet(), pod('old')).flatMap(outdatedPods)).toHaveLength(1);
    expect(owned(statefulSet(), pod()).flatMap(outdatedPods)).toEqual([]);
  });
});

describe('a workload that stays as it was', () => {
  const compared = (old, fresh, spec = {}) =>
    compareWorkloads({
      base: digests(old),
      upgraded: digests(old, spec),
      fresh: digests(fresh, spec, 'rsecond'),
    });
  const noted = (note) => statefulSet({ annotations: { note } });
  const withVariable = (name, value) => statefulSet({ container: { env: [{ name, value }] } });

  test.each([
    ['image', { container: { image: 'redis:8' } }],
    ['limits.memory', { container: { resources: { limits: { memory: '1Gi' } } } }],
    ['replicas', { replicas: 2 }],
    ['storage', { size: '512Mi' }],
  ])('lacks a new %s', (field, change) => {
    expect(compared(statefulSet(), statefulSet(change)).missing).toEqual([
      expect.stringContaining(field),
    ]);
  });

  test('lacks a new selector, which no update can change', () => {
    const old = statefulSet();
    const fresh = { ...old, spec: { ...old.spec, selector: { matchLabels: { role: 'data' } } } };
    expect(compared(old, fresh).missing).toEqual([expect.stringContaining('spec.selector')]);
  });

  test('keeps a field that the fresh install has dropped', () => {
    expect(compared(noted('a'), statefulSet()).missing).toHaveLength(1);
  });

  test('lacks a checksum or a word that the resource spells out', () => {
    for (const [old, note] of [
      ['0123456789abcdef', 'fedcba9876543210'],
      ['blue', 'green'],
    ]) {
      expect(compared(noted(old), noted(note), { note }).missing).toHaveLength(1);
    }
  });

  test.each([
    ['0123456789abcdef', 'fedcba9876543210'],
    ['2026-01-01T10:00:00Z', '2026-01-01T10:05:09Z'],
    ['10.244.0.5:6379', '10.244.0.17:6379'],
    ['rkc-rfirst', 'rkc-rsecond'],
    ['-a hunter1', '-a hunter2'],
    ['1798712345', '1798712999'],
  ])('is not blamed for the generated %s', (old, fresh) => {
    expect(compared(noted(old), noted(fresh)).missing).toEqual([]);
  });

  test.each([
    ['may be generated', noted('cache-xkqzt'), noted('cache-bwmvp')],
    [
      'name may be generated',
      statefulSet({ name: 'cache-xkqzt' }),
      statefulSet({ name: 'cache-bwmvp' }),
    ],
    ['cannot grow', statefulSet(), statefulSet({ size: '2Gi' })],
  ])('is undecided: %s', (why, old, fresh) => {
    const { missing, undecided } = compared(old, fresh);
    expect(missing).toEqual([]);
    expect(undecided[0]).toContain(why);
  });

  test('lacks a workload, or a pod that the operator creates itself', () => {
    const both = [statefulSet(), statefulSet({ name: 'sentinel' })];
    expect(compared(statefulSet(), both).missing).toEqual([
      'only a fresh install has StatefulSet sentinel',
    ]);
    const bare = () => pod('', 'True', owner);
    expect(compared([bare()], [bare(), bare()]).missing).toEqual([
      expect.stringContaining('count of the pods of Cache cache'),
    ]);
  });

  test('has no digest of a password', () => {
    expect(digests(withVariable('REDIS_PASSWORD', 'a'))).toEqual(
      digests(withVariable('REDIS_PASSWORD', 'b')),
    );
    expect(digests(withVariable('REDIS_MODE', 'a'))).not.toEqual(
      digests(withVariable('REDIS_MODE', 'b')),
    );
  });
});

describe('upgrade-accepted with an operator', () => {
  const [old, next] = [statefulSet(), statefulSet({ container: { image: 'redis:8' } })].map((one) =>
    digests(one),
  );
  const idle = {
    end: 'ended',
    actions: [],
    idleMs: 75_000,
    spared: ['u'],
    outdated: [],
    unready: [],
    undecided: [],
    error: null,
  };
  const rolled = { actions: ['changed StatefulSet cache'], spared: [] };
  const unready = [{ workload: 'StatefulSet cache', pods: [podState(pod('new', 'False'))] }];
  const silent = [{ pod: 'cache-0', role: 'master', unread: { answer: 'ERR', isRefused: true } }];

  test.each([
    ['fail', []],
    ['pass', ['extra']],
  ])('%s: a Service no longer answers, and the resource has removed %j', (verdict, removed) => {
    const dialled = {
      kind: 'service',
      faultId: 'f1',
      service: 'extra',
      port: 6379,
      portBefore: 6379,
    };
    const events = [
      { ...dialled, stage: 'before', reached: true },
      {
        kind: 'rollout',
        faultId: 'f1',
        refusal: null,
        changes: [],
        restarted: [],
        operator: { ...idle, ...rolled, removed },
      },
      { ...dialled, stage: 'after', reached: false },
    ];
    expect(upgradeFinding({ events }, { id: 'f1' })?.verdict).toBe(verdict);
  });

  test.each([
    ['pass', 'changed StatefulSet cache', rolled, next, null],
    ['pass', 'as on a fresh install', rolled, next, { digests: next }],
    ['pass', 'changed nothing', {}, old, { digests: old }],
    ['inconclusive', 'changed no workload', {}, old, null],
    ['inconclusive', 'were not compared', rolled, next, {}],
    ['inconclusive', 'does not tell its settings', {}, old, { digests: old, servers: silent }],
    [
      'inconclusive',
      'nothing shows whether',
      { undecided: ['whether a line is in force'] },
      old,
      { digests: old },
    ],
    [
      'inconclusive',
      'leaves it to you',
      { end: 'left-to-owner', outdated: ['cache-0'] },
      next,
      { digests: next },
    ],
    ['inconclusive', 'did not become healthy', { end: 'stalled' }, next, null],
    ['fail', 'image of StatefulSet cache is not', {}, old, { digests: next }],
    ['fail', 'still runs in cache-0', { end: 'abandoned', outdated: ['cache-0'] }, next, null],
    ['fail', 'does not become ready', { end: 'stalled', unready }, next, null],
  ])('%s: %s', (verdict, text, operator, upgraded, fresh) => {
    const events = [
      ...(fresh ? [{ kind: 'fresh-install', servers: [], ...fresh }] : []),
      { kind: 'server-settings', stage: 'installed', servers: [], digests: old },
      {
        kind: 'rollout',
        faultId: 'f1',
        refusal: null,
        changes: ['Cache cache changes'],
        restarted: [],
        operator: { ...idle, ...operator },
      },
      { kind: 'server-settings', stage: 'upgraded', servers: [], digests: upgraded },
    ];
    expect(upgradeFinding({ events }, { id: 'f1' })).toMatchObject({
      verdict,
      observed: expect.stringContaining(text),
    });
  });
});

test.each([
  ['part of the rollout', 30, []],
  ['a relapse', 5, ['disagreement']],
])(
  "a violation between 20 and 30 is %s if the operator's last step is at %d",
  (_, actedUs, counted) => {
    const spans = [
      { fromUs: 0, toUs: 20, violations: [] },
      { fromUs: 20, toUs: 30, violations: ['disagreement'] },
      { fromUs: 30, toUs: 90, violations: [] },
    ];
    const events = [{ kind: 'rollout', faultId: 'f1', operator: { actedUs } }];
    const left = afterLastTarget({ events }, { id: 'f1', targets: [] }, spans, 0);
    expect(left.flatMap(({ violations }) => violations)).toEqual(counted);
  },
);
