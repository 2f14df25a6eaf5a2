import { expect, onTestFinished, test } from 'vitest';
import { podTemplatePath } from '../../../../../src/kube/pod-template.ts';
import { textsByKey } from '../../../../../src/kube/resolved/objects.ts';
import { asList, asMap, valueAt } from '../../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import type { ProviderName } from '../../../../../src/model/plan.ts';
import { parsePlan } from '../../../../../src/plan/parse.ts';
import { emptySource } from '../../../../../src/plan/plan-source.ts';
import { resolvePlan } from '../../../../../src/plan/resolve.ts';
import { startObserver } from '../../../../../src/pod/observer/observer.ts';
import { tokenHeader } from '../../../../../src/pod/token.ts';
import { redactor } from '../../../../../src/redact/redact.ts';
import { secretsOf } from '../../../../../src/redact/secrets.ts';
import type { packageClient } from '../../../../../src/run/client-package/package-client.ts';
import { clientObjects } from '../../../../../src/run/clients/client-objects.ts';
import { prepareClients } from '../../../../../src/run/clients/prepare-clients.ts';
import { observerTokenIn } from '../../../../../src/run/setup/harness/access.ts';
import { generatorJob } from '../../../../../src/run/setup/harness/generator-job.ts';
import { prepareSetup } from '../../../../../src/run/setup/prepare.ts';

/** Goal: only the observer's pod has the token that directs it. Method: every pod's variables. */
const planText = `{workload: {clients: [ioredis]}, faults: {name: master-delete},
  probes: ["http://redis-cluster:6379", {image: k6, command: k6 version}]}`;

const pack: typeof packageClient = async () => ({
  image: 'node:26-slim',
  command: ['run'],
  env: {},
  files: {},
  binaryFiles: {},
  load: null,
  version: '1.0.0',
});

/** The set-up, and the variables that each workload's containers get from Secrets. */
async function prepared(provider: ProviderName) {
  const given = parsePlan(planText, 'p.yaml');
  const local = resolvePlan(given, emptySource, { seed: 1, provider: 'kind', traits: {} });
  const plan = { ...local, provider: { ...local.provider, name: provider } };
  const setup = await prepareSetup(plan, 'r1', { namespace: 'shop', clusterScoped: 'refuse' });
  const context = { provider, env: {}, signal: new AbortController().signal, progress() {} };
  const [client] = (await prepareClients(plan, setup, context, pack)).clients;
  const access = setup.clientAccess;
  if (!client || !access) throw new Error('no client');
  const objects = [
    ...setup.applied,
    generatorJob(setup, plan, 1),
    ...clientObjects(client, {}, { plan, runId: 'r1', provider, setup, access }),
  ];
  const workloads = objects.filter((object) => podTemplatePath(object) !== null);
  const variables = new Map(workloads.map((one) => [one.metadata.name, heldBy(one, objects)]));
  return { setup, objects, variables };
}

function heldBy(workload: KubeObject, objects: readonly KubeObject[]): Record<string, string> {
  const path = [...(podTemplatePath(workload) ?? []), 'spec', 'containers'];
  const variables = asList(valueAt(workload, path)).flatMap((one) => asList(asMap(one).env));
  return Object.fromEntries(
    variables.flatMap((variable) => {
      const { name, key } = asMap(valueAt(variable, ['valueFrom', 'secretKeyRef']));
      const secret = objects.find((one) => one.kind === 'Secret' && one.metadata.name === name);
      return secret ? [[asMap(variable).name, textsByKey(secret).get(String(key))]] : [];
    }),
  );
}

test.each<ProviderName>(['kind', 'kubeconfig'])(
  "on %s the load apps have their token, and only the observer has the observer's",
  async (name) => {
    const { setup, variables } = await prepared(name);
    const holdersOf = (token: string) =>
      [...variables].flatMap(([pod, held]) => (Object.values(held).includes(token) ? pod : []));
    expect(holdersOf(observerTokenIn(setup.applied))).toEqual(['rkc-observer']);
    for (const app of ['hit-counter', 'rkc-generator', 'rkc-client-ioredis', 'rkc-probe-urls']) {
      expect(variables.get(app)?.RKC_TOKEN, app).toBe(setup.token);
    }
  },
);

test("the observer's token is random, stored only in a Secret, and redacted", async () => {
  const { setup, objects } = await prepared('kind');
  const token = observerTokenIn(setup.applied);
  expect(token).not.toBe(observerTokenIn((await prepared('kind')).setup.applied));
  const holders = objects.filter((object) => JSON.stringify(object).includes(token));
  expect(holders.map(({ kind }) => kind)).toEqual(['Secret']);
  expect(redactor(secretsOf(setup.objects, []))(`saw ${token}`)).not.toContain(token);
});

test("an observer with its pod's variables refuses the apps' token and accepts its own", async () => {
  const { setup, variables } = await prepared('kubeconfig');
  const service = await startObserver({ ...variables.get('rkc-observer'), PORT: '0' }, '127.0.0.1');
  onTestFinished(() => service.stop(0, 100));
  const statusWith = async (token: string) =>
    (await fetch(`http://127.0.0.1:${service.port}/echo`, { headers: tokenHeader(token) })).status;
  expect(await statusWith(setup.token)).toBe(401);
  expect(await statusWith(observerTokenIn(setup.applied))).toBe(200);
});
