import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { SetupPlan } from '../../../../src/model/plan.ts';
import { systemClock } from '../../../../src/platform/clock.ts';
import { type RunContext, SetupBroken } from '../../../../src/run/context.ts';
import { collectLogs } from '../../../../src/run/evidence/collect-logs.ts';
import {
  operatorsElsewhere,
  unwatchedPods,
  withOperatorLog,
} from '../../../../src/run/setup/steps/operator-logs.ts';
import { runSteps } from '../../../../src/run/setup/steps/run-steps.ts';
import { prepareSteps } from '../../../../src/source/prepare-steps.ts';
import { symptomsInMessage } from '../../../../src/stored/migrate.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import { plan as basePlan } from '../../checker/script-plan.ts';

const folder = mkdtempSync(join(tmpdir(), 'rkc-steps-'));
afterAll(() => rmSync(folder, { recursive: true }));
function file(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}
const operatorText = `
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: maker}
rules: [{apiGroups: [apps], resources: [statefulsets], verbs: [create]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: maker}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: maker}
subjects: [{kind: ServiceAccount, name: default, namespace: ops}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: maker}
spec:
  selector: {matchLabels: {app: maker}}
  template:
    metadata: {labels: {app: maker}}
    spec: {containers: [{name: main, image: 'example/maker:1'}]}
`;
const operator = file('operator.yaml', operatorText);
const resource = (metadata = '') =>
  file(
    'resource.yaml',
    `apiVersion: kv.example/v1\nkind: Store\nmetadata: {name: kv${metadata}}\nspec: {image: 'example/kv:8'}\n`,
  );

async function prepare(change: Partial<SetupPlan> = {}) {
  const steps = [{ manifests: operator, namespace: 'ops' }];
  const plan = {
    ...basePlan,
    setup: { ...basePlan.setup, steps, manifests: change.manifests ?? resource(), ...change },
  };
  const where = { namespace: 'default', clusterScoped: 'allow' } as const;
  return { plan, ...(await prepareSteps(plan, 'r1', where, {})) };
}

const log = [
  'INFO starting',
  'ERROR exec failed: pods "kv-0" is forbidden: cannot create resource "pods/exec"',
  '\tat reconcile (error.go:1)',
  'ERROR sentinel restarts',
].join('\n');

/** Carries out the steps on a cluster that stores what is applied and runs a pod for the operator. */
async function installed(hasNamespaces: boolean) {
  const { plan, steps, setup } = await prepare();
  const stored: KubeObject[] = [];
  const said: string[] = [];
  const providerFor = (namespace: string): object => ({
    name: 'embedded',
    ...(hasNamespaces && { inNamespace: providerFor }),
    async apply(objects: readonly KubeObject[]) {
      for (const { metadata } of objects) expect(metadata.namespace ?? namespace).toBe(namespace);
      stored.push(...objects);
    },
    async list(kind: string) {
      const status = { conditions: [{ type: 'Available', status: 'True' }] };
      const here = stored.filter(({ metadata }) => (metadata.namespace ?? namespace) === namespace);
      if (kind !== 'Pod')
        return here.flatMap((one) => (one.kind === kind ? { ...one, status } : []));
      return here.filter((one) => one.kind === 'Deployment').map(() => operatorPod);
    },
    logs: async () => log,
  });
  const context = {
    plan,
    setup,
    runId: 'r1',
    provider: providerFor('default'),
    redact: String,
    clock: systemClock,
    signal: new AbortController().signal,
    recorder: { nowUs: () => 0, events: [], world: emptyWorld, record() {} },
    progress: { status() {}, say: (text: string) => said.push(text) },
  } as unknown as RunContext;
  await runSteps(context, steps);
  return { context, stored, said };
}

const operatorPod = {
  metadata: {
    name: 'maker-5d4f-x',
    uid: 'u1',
    labels: { 'pod-template-hash': '5d4f' },
    ownerReferences: [{ kind: 'ReplicaSet', name: 'maker-5d4f', uid: 'u2', controller: true }],
  },
  spec: { containers: [{ name: 'main' }] },
  status: { containerStatuses: [{ name: 'main', restartCount: 0, state: { running: {} } }] },
};
const placesOf = (objects: readonly KubeObject[]) =>
  objects.map(({ kind, metadata }) => `${kind} ${metadata.namespace ?? metadata.name}`);

test('a step is installed in its own namespace, where its operator is found', async () => {
  const { context, stored } = await installed(true);
  expect(placesOf(stored)).toEqual([
    ...['Namespace ops', 'ClusterRole maker', 'ClusterRoleBinding maker'],
    ...['Deployment ops', 'Store default'],
  ]);
  expect(placesOf(await operatorsElsewhere(context))).toEqual(['Deployment ops']);
});

test('a provider with one namespace moves the step and its role there, and says so', async () => {
  const { stored, said } = await installed(false);
  expect(placesOf(stored)).toContain('Deployment default');
  expect(stored[1]?.subjects).toMatchObject([{ namespace: 'default' }]);
  expect(said).toEqual([expect.stringContaining('runs in namespace default and not in ops')]);
});

test('the manifests of a step may name another namespace than the set-up', async () => {
  const named = operatorText.replace('{name: maker}\nspec', '{name: maker, namespace: ops}\nspec');
  const { steps, setup } = await prepare({
    steps: [{ manifests: file('named.yaml', named) }],
    manifests: resource(', namespace: shop'),
  });
  expect([...steps, setup].map(({ namespace }) => namespace)).toEqual(['ops', 'shop', 'shop']);
});

test('the log of the operator is saved, and its refusal explains a failed start', async () => {
  const { context } = await installed(true);
  const files = new Map<string, string>();
  await collectLogs({
    ...context,
    folder: { write: (name, text) => void files.set(name, String(text)) },
    unwatchedPods: (signal) => unwatchedPods(context, signal),
  });
  expect([...files]).toEqual([['logs/maker-5d4f-x.main.log', log]]);
  const { message } = await withOperatorLog(new SetupBroken('not formed'), context);
  expect(message).toBe(`not formed; operator maker logs: ${log.split('\n')[1]}`);
});

test('the words of an operator do not decide the cause', () => {
  expect(symptomsInMessage('not formed; operator maker logs: ERROR sentinel restarts')).toEqual([
    { kind: 'unformed' },
  ]);
});

test('--image must match in some step or in our own pods, not in each', async () => {
  const images = ['example/maker', 'example/kv', 'node:26-slim'].map((from) => ({
    from,
    to: 'local:1',
  }));
  const { setup } = await prepare({ images });
  expect(JSON.stringify(setup.objects).match(/"image":"[^"]*"/g)).toEqual(
    Array(2).fill('"image":"local:1"'),
  );
  await expect(prepare({ images: [{ from: 'other', to: 'local:1' }] })).rejects.toThrow(
    /matches nothing; the manifests use example\/kv:8, example\/maker:1/,
  );
});
