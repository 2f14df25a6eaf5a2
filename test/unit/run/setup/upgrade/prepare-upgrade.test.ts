import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { Choice, Injection } from '../../../../../src/fault/fault.ts';
import { restartAnnotation } from '../../../../../src/fault/pods/rolling-restart.ts';
import { UpgradeRefused, upgrade } from '../../../../../src/fault/pods/upgrade.ts';
import { KubeApiError } from '../../../../../src/kube/client/errors.ts';
import { ForeignObjectError, UsageError } from '../../../../../src/model/errors.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import type { Plan } from '../../../../../src/model/plan.ts';
import { clientsOf } from '../../../../../src/plan/clients.ts';
import { hideChartSecrets } from '../../../../../src/redact/chart-secrets.ts';
import type { TopologyContext } from '../../../../../src/run/context.ts';
import {
  awaitUpgradeEnd,
  injectAndRecordUpgrade,
} from '../../../../../src/run/fault/rollout/upgrade.ts';
import { workloadsBeforeFault } from '../../../../../src/run/fault/rollout/workloads-before.ts';
import { prepareSetup } from '../../../../../src/run/setup/prepare.ts';
import { recoveryTimeoutMs } from '../../../../../src/run/watch/fault-timing.ts';
import { workloadsOf } from '../../../../../src/source/parts/wanted-pods.ts';
import { upgradedPlan } from '../../../../../src/source/upgrade/render-upgrade.ts';
import { clusterTopology } from '../../../../../src/topology/cluster/cluster.ts';
import { sentinelTopology } from '../../../../../src/topology/replication/replication.ts';
import { plan, victim } from '../../../checker/script-plan.ts';
import { worldOf } from '../../../topology/replication-world.ts';

const fixture = (name: string) =>
  readFileSync(join(import.meta.dirname, `../../../../fixtures/upgrade/${name}.yaml`), 'utf8');
const standalone = fixture('standalone');
const replicated = fixture('replicated');
const auth = { kind: 'secret', name: 'store', key: 'password' } as const;
const folder = mkdtempSync(join(tmpdir(), 'rkc-upgrade-'));
afterAll(() => rmSync(folder, { recursive: true }));

function prepare(before: string, after: string, setup: Partial<Plan['setup']> = {}, load = {}) {
  const [manifests, toManifests] = [join(folder, 'before.yaml'), join(folder, 'after.yaml')];
  writeFileSync(manifests, before);
  writeFileSync(toManifests, after);
  return prepareSetup(
    {
      ...plan,
      setup: { ...plan.setup, topology: null, manifests, ...setup },
      load: { ...plan.load, ...load },
      faults: { ...plan.faults, name: 'upgrade', toManifests },
    },
    'r1',
    { namespace: 'default', clusterScoped: 'allow' },
  );
}

test('a changed setting restarts the pods, and none of our objects is applied again', async () => {
  const setup = await prepare(standalone, standalone.replace('appendonly no', 'appendonly yes'));
  expect(setup.upgrade).toMatchObject({
    changes: ['ConfigMap store changes'],
    restarted: ['StatefulSet store'],
  });
  expect(setup.upgrade?.objects.map(({ metadata }) => metadata.name)).toEqual(
    Array(3).fill('store'),
  );
});

test('the places of an upgrade are in the file of the new set-up', async () => {
  const { upgrade } = await prepare(standalone, standalone.replace(':7.0', ':8.0'));
  const workload = upgrade?.places.find(({ anchor }) => anchor === 'server-workload');
  expect(workload?.place.file).toMatch(/after\.yaml$/);
});

const other = `---\n${standalone.split('---\n')[2]?.replace('{name: store}', '{name: other}')}`;

test('a workload whose configuration changed is restarted although another one rolls', async () => {
  const next = standalone.replace('appendonly no', 'appendonly yes').replace(':7.0', ':8.0');
  const { upgrade } = await prepare(standalone + other, next + other);
  expect(upgrade?.rolled.map(({ metadata }) => metadata.name)).toEqual(['store', 'other']);
  expect(upgrade?.restarted).toEqual(['StatefulSet other']);
});

test('a new label on a ConfigMap restarts nothing beside the workload that rolls', async () => {
  const next = standalone
    .replace('ConfigMap\nmetadata: {name: store', '$&, labels: {chart: v2}')
    .replace(':7.0', ':8.0');
  const { upgrade } = await prepare(standalone + other, next + other);
  expect(upgrade?.changes).toContain('ConfigMap store changes');
  expect(upgrade?.rolled.map(({ metadata }) => metadata.name)).toEqual(['store']);
});

test.each([1, 4])('a replica count of %i alone restarts nothing', async (count) => {
  const next = replicated.replace('replicas: 2', `replicas: ${count}`);
  expect((await prepare(replicated, next, { auth })).upgrade?.rolled).toEqual([]);
  const rotated = await prepare(replicated, next.replace('first-Pw', 'second-Pw'), { auth });
  expect(rotated.upgrade?.restarted).toEqual(['StatefulSet store']);
});

test('a client that would be judged is refused only when the password changes', async () => {
  const rotated = replicated.replace('first-Pw', 'second-Pw');
  const withClient = (next: string, more = {}) =>
    prepare(replicated, next, { auth }, { clients: [{ name: 'ioredis', tuned: true, ...more }] });
  await expect(withClient(rotated)).rejects.toThrow('client ioredis would keep the old one');
  await expect(withClient(replicated)).resolves.toHaveProperty('upgrade');
  await expect(withClient(rotated, { informational: true })).resolves.toHaveProperty('upgrade');
});

test('an upgrade has no default client', () => {
  expect(clientsOf({ fault: 'upgrade' }, false)).toEqual([]);
});

const policy = (spec: string) =>
  `---\napiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: guard}\nspec: ${spec}\n`;
const ingressPolicy = policy('{podSelector: {matchLabels: {app: store}}}');
const egressPolicy = policy('{podSelector: {}, policyTypes: [Egress], egress: [{}]}');
const policiesIn = (objects: readonly KubeObject[] = []) =>
  Object.fromEntries(
    objects.flatMap(({ kind, metadata, spec }) =>
      kind === 'NetworkPolicy' ? [[metadata.name, spec]] : [],
    ),
  );

test('no policy of ours selects the servers after an upgrade has opened them', async () => {
  const { applied, upgrade } = await prepare(standalone + ingressPolicy, standalone + egressPolicy);
  expect(Object.keys(policiesIn(applied))).toEqual(['guard', 'rkc-own']);
  expect(policiesIn(applied).guard).toHaveProperty('ingress.length', 1);
  expect(policiesIn(upgrade?.objects)).toEqual({
    guard: { podSelector: {}, policyTypes: ['Egress'], egress: [{}] },
  });
});

test('a policy that an upgrade adds admits our pods, which are exempt from the start', async () => {
  const { applied, upgrade } = await prepare(standalone, standalone + ingressPolicy);
  expect(Object.keys(policiesIn(applied))).toEqual(['rkc-own']);
  expect(policiesIn(upgrade?.objects).guard).toHaveProperty('ingress.length', 1);
  expect(upgrade?.changes).toEqual(['NetworkPolicy guard is new']);
});

const userApp = `---
apiVersion: v1
kind: Service
metadata: {name: hit-counter-lb}
spec: {type: LoadBalancer, selector: {app: shop}, ports: [{port: 80}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: shop}
spec:
  selector: {matchLabels: {app: shop}}
  template:
    metadata: {labels: {app: shop}}
    spec: {containers: [{name: shop, image: 'shop:1', envFrom: [{configMapRef: {name: store}}]}]}
`;

test('a workload without a server is restarted when its configuration changes', async () => {
  const next = standalone.replace('appendonly no', 'appendonly yes');
  const { upgrade } = await prepare(standalone + userApp, next + userApp);
  expect(upgrade?.restarted).toEqual(['StatefulSet store', 'Deployment shop']);
  expect(upgrade?.rolledOthers.map(({ metadata }) => metadata.name)).toEqual(['shop']);
  const same = await prepare(standalone + userApp, standalone + userApp);
  expect(same.upgrade?.rolledOthers).toEqual([]);
});

test('a paused workload is not restarted, and the changes say so', async () => {
  const next = standalone.replace('appendonly no', 'appendonly yes');
  const paused = userApp.replace('spec:\n  selector', 'spec:\n  paused: true\n  selector');
  const { upgrade } = await prepare(standalone + paused, next + paused);
  expect(upgrade?.restarted).toEqual(['StatefulSet store']);
  expect(upgrade?.changes.at(-1)).toMatch(/^Deployment shop reads a changed .* is not restarted/);
  expect(upgrade?.notRestarted).toEqual(['Deployment shop']);
});

test('the changes say that running clients lose a port of a Service', async () => {
  const next = standalone.replace('port: 6379}', 'port: 7000, targetPort: 6379}');
  expect((await prepare(standalone, next)).upgrade?.changes).toEqual([
    expect.stringContaining('Service store changes and no longer lists port 6379'),
  ]);
});

/** What an upgrade does to our policies for the load, in order with the rollout itself. */
async function loadPolicySteps(before: string, after: string, refusal?: Error) {
  const setup = await prepare(standalone + userApp + before, standalone + userApp + after);
  const steps: string[] = [];
  const provider = {
    async apply(objects: readonly KubeObject[]) {
      const [first] = objects;
      if (!first?.metadata.name.startsWith('rkc-load-')) {
        steps.push('rollout');
        if (refusal) throw refusal;
      } else steps.push(JSON.stringify(first.spec).includes('"ingress":[{}]') ? 'open' : 'narrow');
    },
    remove: async (selector: string) =>
      void steps.push(selector.replace(/.* in \(rkc-load-\w+\)$/, 'remove')),
  };
  const events: unknown[] = [];
  const recorder = { events, record: (event: unknown) => events.push(event) };
  const context = {
    setup,
    provider,
    recorder,
    progress: { say() {} },
  } as unknown as TopologyContext;
  const injection = { provider, rollout: setup.upgrade, workloads: [], faultId: 'f1' };
  await injectAndRecordUpgrade(context, upgrade, injection as unknown as Injection).catch(() => {});
  await awaitUpgradeEnd(context, 'f1');
  return steps;
}

test("our policy for the load isolates the app only while the user's does", async () => {
  const denyAll = policy('{podSelector: {}}');
  expect(await loadPolicySteps(denyAll, egressPolicy)).toEqual(['open', 'rollout', 'remove']);
  expect(await loadPolicySteps('', denyAll)).toEqual(['open', 'rollout', 'narrow']);
  const refusal = new UsageError('spec: Forbidden');
  expect(await loadPolicySteps('', denyAll, refusal)).toEqual(['open', 'rollout', 'remove']);
  // Without Helm, a policy that the new set-up lacks stays in place.
  expect(await loadPolicySteps(denyAll, '')).toEqual(['rollout']);
});

test('a later fault starts from the new workloads', async () => {
  const setup = await prepare(standalone, standalone.replace(':7.0', ':8.0'));
  const faults = { ...plan.faults, name: 'upgrade' } as const;
  const imageBefore = (earlierIds: string[]) =>
    JSON.stringify(workloadsBeforeFault(earlierIds, faults, workloadsOf(setup), setup.upgrade));
  expect(imageBefore([])).toContain('redis:7.0');
  expect(imageBefore(['f1'])).toContain('redis:8.0');
});

test('our pods get a new password beside the old one', async () => {
  const setup = await prepare(replicated, replicated.replace('first-Pw', 'second-Pw'), { auth });
  expect([setup.password, setup.upgrade?.password]).toEqual(['first-Pw-81723', 'second-Pw-81723']);
  const holding = (text: string) =>
    setup.applied
      .filter((object) => JSON.stringify(object).includes(text))
      .filter(({ kind }) => kind !== 'ConfigMap') // our program
      .map(({ metadata }) => metadata.name);
  expect(holding('second-Pw')).toEqual(['rkc-redis-auth-next']);
  expect(holding('REDIS_NEXT_PASSWORD')).toEqual(['hit-counter', 'rkc-observer']);
});

test('the password of an installation hook stays, because its Secret is not applied again', async () => {
  const hook = '{name: store, annotations: {helm.sh/hook: pre-install}}';
  const hooked = replicated.replace('{name: store}', hook);
  const setup = await prepare(hooked, hooked.replace('first-Pw', 'second-Pw'), { auth });
  expect(setup.upgrade?.objects.map(({ kind }) => kind)).not.toContain('Secret');
  expect(setup.upgrade?.password).toBe('first-Pw-81723');
});

test.each([
  [4, { addedServers: ['store-2', 'store-3'], removed: [] }],
  [1, { addedServers: [], removed: ['store-1'] }],
])('names the pods that a replica count of %i adds or removes', async (count, resize) => {
  const next = replicated.replace('replicas: 2', `replicas: ${count}`);
  expect((await prepare(replicated, next, { auth })).upgrade?.resize).toMatchObject(resize);
});

test('--image must match in one of the two set-ups', async () => {
  const mapping = (from: string) =>
    prepare(standalone, standalone.replace(':7.0', ':8.0'), { images: [{ from, to: 'mirror:1' }] });
  expect(JSON.stringify((await mapping('redis:8.0')).upgrade?.rolled)).toContain('mirror:1');
  await expect(mapping('redis:6.2')).rejects.toThrow('matches nothing in either set-up');
});

test.each([
  ['replicas: 1', 'replicas: many', /after\.yaml:\d+:\d+: .*to upgrade to/],
  ['replicas: 1', 'updateStrategy: {type: OnDelete}', /OnDelete/],
  [
    'StatefulSet\nmetadata: {name: store}',
    'StatefulSet\nmetadata: {name: b}',
    /no StatefulSet store/,
  ],
  ['dir /data', 'port 7000', /from 6379 to 7000/],
])('refuses %j changed to %j before anything starts', async (from, to, message) => {
  const changed = standalone.replace(from, to);
  const next = to.startsWith('port') ? changed.replaceAll('6379', '7000') : changed;
  const error = await prepare(standalone, next).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect(String(error)).toMatch(message);
});

test('another chart keeps the release name and the values, with --to-set on top', () => {
  const setup = { ...plan.setup, chart: 'base/cache', values: ['a.yaml'], set: ['x=1'] };
  const faults = { ...plan.faults, toChart: 'head/next', toSet: ['x=2'] };
  expect(upgradedPlan({ ...plan, setup, faults }, 'ns').setup).toMatchObject({
    chart: 'head/next',
    releaseName: 'cache',
    values: ['a.yaml'],
    set: ['x=1', 'x=2'],
  });
});

test('a password in --to-set is hidden in the stored plan', () => {
  const faults = { ...plan.faults, toSet: ['auth.password=hunter22,tag=8'] };
  const shown = hideChartSecrets({ ...plan, faults }, (text) => text);
  expect(shown.faults.toSet).toEqual(['auth.password=******,tag=8']);
});

test.each([
  [new UsageError('spec: Forbidden: updates to statefulset spec'), true],
  [new ForeignObjectError('ConfigMap c exists already'), false],
  [new KubeApiError('apply', 400, '', 'admission webhook "p" denied the request: no'), true],
  [new KubeApiError('apply', 403, 'Forbidden', 'User "u" cannot patch resource'), false],
  [new KubeApiError('apply', 500, '', 'failed calling webhook "p"'), false],
])('%s is the set-up’s failure: %s', async (error, isRefusal) => {
  const rollout = (await prepare(standalone, standalone)).upgrade;
  const provider = { apply: () => Promise.reject(error) };
  const injection = { provider, rollout, workloads: [], faultId: 'f1' } as unknown as Injection;
  const thrown = await upgrade.inject(injection).catch((reason: unknown) => reason);
  expect(thrown instanceof UpgradeRefused).toBe(isRefusal);
  expect(thrown).toHaveProperty('message', error.message);
});

test('the recovery deadline allows for the probes of the new set-up', async () => {
  const timing = clusterTopology.timing(clusterTopology.defaults);
  const deadlineMs = async (next: string) => {
    const setup = await prepare(replicated, next, { auth });
    return recoveryTimeoutMs({ plan, setup }, { timing, targets: [victim] });
  };
  const slow = replicated.replace('periodSeconds: 1', '$&\n            initialDelaySeconds: 90');
  expect((await deadlineMs(slow)) - (await deadlineMs(replicated))).toBe(90_000);
});

const deployment = standalone
  .replace('kind: StatefulSet', 'kind: Deployment')
  .replace('  serviceName: store\n', '')
  .replace(/ {2}volumeClaimTemplates:[\s\S]*/, '        - {name: data, emptyDir: {}}\n');

test("an upgrade rolls a Deployment's server, and aims at its pod", async () => {
  const setup = await prepare(deployment, deployment.replace('appendonly no', 'appendonly yes'));
  expect(setup.upgrade?.restarted).toEqual(['Deployment store']);
  const applied: KubeObject[] = [];
  const provider = { apply: async (objects: KubeObject[]) => applied.push(...objects) };
  const injection = { provider, rollout: setup.upgrade, workloads: workloadsOf(setup) };
  await upgrade.inject({ ...injection, faultId: 'f1' } as unknown as Injection);
  expect(applied.find(({ kind }) => kind === 'Deployment')?.spec).toMatchObject({
    template: { metadata: { annotations: { [restartAnnotation]: 'f1' } } },
  });

  const world = worldOf();
  const pods = [...world.pods].map(([uid, entry], index) => {
    const owner = { kind: 'ReplicaSet', name: index === 0 ? 'store-5d4f' : 'other-5d4f' };
    const pod = { ...entry.pod, owner, labels: { 'pod-template-hash': '5d4f' } };
    return [uid, { ...entry, pod }] as const;
  });
  const choice = { topology: sentinelTopology, world: { ...world, pods: new Map(pods) } };
  const targets = upgrade.choose({ ...choice, rollout: setup.upgrade } as unknown as Choice);
  expect(targets.map(({ uid }) => uid)).toEqual([pods[0]?.[0]]);
});

test.each([
  ['is paused', 'replicas: 1\n  paused: true', /Deployment store to roll, which is paused/],
  ['has another replica count', 'replicas: 2', /that of Deployment store changes/],
])('an upgrade to a Deployment that %s is refused', async (_, spec, message) => {
  const next = deployment.replace('replicas: 1', spec).replace(':7.0', ':8.0');
  await expect(prepare(deployment, next)).rejects.toThrow(message);
});

test('new ciphertext is recorded as undecided, and test Secrets decide it', async () => {
  const sealed = (text: string) =>
    `${standalone.replace('command:', 'env: [{name: REDIS_PASSWORD, valueFrom: {secretKeyRef: {name: store, key: password}}}]\n          command:')}---\n{apiVersion: bitnami.com/v1alpha1, kind: SealedSecret, metadata: {name: store}, spec: {encryptedData: {password: ${text}}}}\n`;
  const eventOf = async (beside: string) => {
    const setup = await prepare(sealed('a') + beside, sealed('b') + beside, {
      onlyRedis: true,
      auth,
    });
    const events: unknown[] = [];
    const recorder = { events, record: (event: unknown) => events.push(event) };
    const context = { setup, recorder, progress: { say() {} } } as unknown as TopologyContext;
    await injectAndRecordUpgrade(context, { ...upgrade, inject: async () => [] }, {} as Injection);
    return events[0];
  };
  expect(await eventOf('')).toMatchObject({
    hidden: { undecided: [expect.stringContaining('key password of Secret store')] },
  });
  const plain =
    '---\n{apiVersion: v1, kind: Secret, metadata: {name: store}, stringData: {password: for-tests}}';
  expect(await eventOf(plain)).not.toHaveProperty('hidden');
});

test('a new image that --image hides is named', async () => {
  const hiddenBy = async (to: string) => {
    const images = [{ from: 'redis:8.0', to }];
    return (await prepare(standalone, standalone.replace(':7.0', ':8.0'), { images })).upgrade
      ?.hidden;
  };
  expect((await hiddenBy('redis:7.0'))?.assumed).toEqual([
    expect.stringContaining('--image runs the same for both'),
  ]);
  expect(await hiddenBy('redis:8.2')).toBeUndefined();
});
