import { expect, test } from 'vitest';
import { parseArguments } from '../../../../src/cli/arguments.ts';
import { lint } from '../../../../src/lint/lint.ts';
import { UsageError } from '../../../../src/model/errors.ts';
import { checkPlan } from '../../../../src/run/check-plan.ts';
import { serversIn } from '../../../../src/source/parts/redis-service.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';
import { chooseRows } from '../../../../src/trials/suite/choice.ts';
import { folderWith, object, service, workload } from '../../cli/searched-repository.ts';

const { signal } = new AbortController();
const store = (spec = '', container = 'image: redis:8.0', pod = '') =>
  service('store') + workload('store', container, pod).replace('spec:\n', `spec:\n  ${spec}\n`);
const folderOf = (text: string) => folderWith({ 'all.yaml': text });

async function checked(flags: string, text?: string) {
  const source = text === undefined ? [] : ['--manifests', folderOf(text)];
  const invocation = parseArguments(['plan', ...flags.split(' '), ...source]);
  if (invocation.command !== 'plan') throw new Error('not plan');
  const plan = await planFrom(null, invocation.flags, 'kind');
  return { plan, ...(await checkPlan(plan, signal)) };
}

const pair = store('replicas: 2');
const scaler = object(
  'ScaledObject',
  'store',
  'spec: {scaleTargetRef: {name: store}}',
  'keda.sh/v1alpha1',
);

test.each([
  ['--topology sentinel --fault bus-partition', 'needs a Redis Cluster', undefined],
  ['--fault power-loss', 'needs a worker node', undefined],
  ['--topology standalone --fault node-stop', 'needs a worker node', undefined],
  ['--fault node-stop --nodes 2', 'only one worker; --nodes 7', undefined],
  ['--topology sentinel --fault node-drain --nodes 2', 'only one worker', undefined],
  ['--fault zone-outage', 'add --zones 3', undefined],
  ['--topology standalone --fault partition', 'has no peer', undefined],
  ['--fault replica-delete', 'needs a replica', store()],
  ['--fault failover', 'needs a replica', store()],
  ['--fault stall --target sentinel', 'the set-up has none', pair],
  ['--fault reshard', 'no server has cluster-enabled yes', pair],
  ['--fault proxy-delete', 'needs a proxy', pair],
  ['--target pod:store-2', 'are store-0, store-1', pair],
  ['--fault pod-zero', 'only a StatefulSet', pair.replace('StatefulSet', 'Deployment')],
  ['--fault noop', 'replicas: 0', store('replicas: 0')],
])('plan refuses %s: %s', async (flags, message, text) => {
  const error = await checked(flags, text).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(UsageError);
  expect(String(error)).toContain(message);
});

test.each([
  ['--fault bus-partition', undefined],
  ['--fault node-stop --nodes 7', undefined],
  ['--topology sentinel --fault node-stop --nodes 3', undefined],
  ['--topology standalone --fault node-stop --nodes 2', undefined],
  ['--topology standalone --fault power-loss', undefined],
  ['--fault zone-outage --zones 3', undefined],
  ['--topology sentinel-proxy --fault proxy-delete', undefined],
  ['--topology sentinel --fault stall --target sentinel', undefined],
  ['--fault loss', store()],
  ['--fault partition', pair],
  ['--fault replica-delete', store() + scaler],
  ['--fault reshard', store('replicas: 6', 'image: vendor/redis:8.0')],
  ['--target pod:store-2', store('ordinals: {start: 2}')],
])('plan accepts %s where it may have a target', async (flags, text) => {
  await expect(checked(flags, text)).resolves.toHaveProperty('setup');
});

test.each([
  ['kind', 'manual', expect.stringContaining('PersistentVolumes of the manifests')],
  ['kind', 'standard', null],
  ['embedded', 'manual', null],
] as const)(
  'disk-full in a suite on %s, with a claim of class %s',
  async (provider, name, obstacle) => {
    const modes = 'accessModes: [ReadWriteOnce]';
    const volume = `spec: {storageClassName: manual, ${modes}, capacity: {storage: 1Gi}, hostPath: {path: /mnt/a}}`;
    const claims = `volumeClaimTemplates: [{metadata: {name: data}, spec: {storageClassName: ${name}, ${modes}, resources: {requests: {storage: 1Gi}}}}]`;
    const {
      plan,
      setup: { objects },
    } = await checked('--fault noop', store(claims) + object('PersistentVolume', 'a', volume));
    const facts = { provider, objects, servers: serversIn(objects), failovers: 1 };
    expect(chooseRows(plan, facts, ['disk-full'])).toMatchObject([{ obstacle }]);
  },
);

async function confirmations(text: string): Promise<Record<string, string>> {
  const { findings } = await lint(null, { values: { manifests: folderOf(text) }, origins: {} });
  return Object.fromEntries(findings.map(({ id, confirm }) => [id, confirm]));
}

test("plan accepts each of lint's commands for a large cluster with a node for each pod", async () => {
  const commands = await confirmations(
    store(
      'replicas: 6',
      "image: redis:8.0\nargs: [--cluster-enabled, 'yes', --maxmemory, 20gb]\nresources: {limits: {memory: 22Gi}}",
      'affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app: store}}}]}}',
    ),
  );
  expect(commands['no-disruption-budget']).toContain('--nodes 7 --fault node-drain');
  expect(commands['no-room-for-fork']).toContain('--data 256Mi --project-to 42Gi');
  for (const command of new Set(Object.values(commands))) {
    await checked(command.replace('redis-k8s-chaos run ', ''));
  }
});

test('lint gives the reason in place of a command that a run would refuse', async () => {
  const container =
    "image: ghcr.io/valkey-io/valkey:8.1\nargs: [--save, '']\nresources: {limits: {memory: 1Gi}}";
  const confirmFor = async (replicas: number) =>
    (await confirmations(store(`replicas: ${replicas}`, container)))['limit-without-maxmemory'];
  expect(await confirmFor(0)).toMatch(/^# no run .*replicas: 0/);
  expect(await confirmFor(1)).toMatch(/^redis-k8s-chaos run /);
});

test.each([
  ['sentinel', '{}, {when: promoted}', null],
  ['sentinel', '{}, {fault: replica-delete, overlap: true}', null],
  ['sentinel', '{hold: none}, {when: returned}, {when: returned}', null],
  ['sentinel', '{}, {target: any-master, overlap: true}', 'add when: promoted'],
  [
    'sentinel',
    '{}, {when: promoted}, {fault: replica-delete, when: gone}',
    "step 3 (replica-delete) cannot overlap those before it: none of the shard's 3",
  ],
  ['sentinel', '{fault: replica-delete}, {when: promoted}', 'a step before it that hits a master'],
  ['cluster', '{}, {when: promoted}', "none of the shard's 2"],
  ['cluster', '{}, {target: any-master, overlap: true}', 'only 1 of 3 masters'],
  ['cluster', '{}, {target: any-master, when: promoted}', null],
])('plan on %s with the steps %s is refused for: %s', async (topology, steps, reason) => {
  const folder = folderWith({
    'plan.yaml': `setup: {topology: ${topology}}\nfaults: {steps: [${steps}]}`,
  });
  const refusal = await planFrom(`${folder}/plan.yaml`, { values: {}, origins: {} }, 'kind')
    .then((plan) => checkPlan(plan, signal))
    .then(() => null, String);
  expect(refusal).toEqual(reason && expect.stringContaining(reason));
});
