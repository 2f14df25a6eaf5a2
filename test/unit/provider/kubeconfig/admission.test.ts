import { afterEach, expect, test } from 'vitest';
import { connectKube, type KubeConnection } from '../../../../src/kube/client/connection.ts';
import { KubeApiError } from '../../../../src/kube/client/errors.ts';
import { ownPod } from '../../../../src/kube/own-pods/own-pod.ts';
import { parsePodPatch } from '../../../../src/kube/own-pods/read-pod-patch.ts';
import { observerManifests, shippedManifests } from '../../../../src/kube/shipped.ts';
import { InfrastructureError } from '../../../../src/model/errors.ts';
import { asList, fieldAt, type JsonMap, valueAt } from '../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import {
  openAdmission,
  type PodOrigin,
} from '../../../../src/provider/kubeconfig/admission/admission.ts';
import {
  fullQuotaError,
  smallerLimits,
} from '../../../../src/provider/kubeconfig/admission/refusal.ts';
import { refuse, type ScriptedApi, scriptedApi } from '../../kube/client/scripted-api.ts';

const signal = new AbortController().signal;
const deployment = (await observerManifests()).find(({ kind }) => kind === 'Deployment');
const observer = ownPod(deployment as KubeObject, { patch: {}, memoryMib: { observer: 512 } });
const servers = (await shippedManifests('sentinel', { nodeTimeoutMs: 2000 })).find(
  ({ kind }) => kind === 'StatefulSet',
) as KubeObject;

let api: ScriptedApi;
let connection: KubeConnection;
const opened: { close(): Promise<void> }[] = [];
afterEach(async () => {
  for (const one of opened.splice(0)) await one.close();
});

/** Admission's words when it refuses, or else the pod as it would be stored. */
type Policy = (pod: JsonMap) => string | JsonMap;

const specOf = (workload: unknown): unknown => valueAt(workload, ['spec', 'template', 'spec']);
const userOf = (pod: JsonMap): unknown => valueAt(pod, ['spec', 'securityContext', 'runAsUser']);
const limitsOf = (spec: unknown): unknown =>
  fieldAt(spec, ['containers', 0, 'resources', 'limits']);

const quotaOn =
  (resource: string): Policy =>
  (pod) =>
    asList(valueAt(pod, ['spec', 'containers'])).every((one) =>
      valueAt(one, ['resources', 'limits', resource]),
    )
      ? pod
      : `failed quota: all: must specify limits.${resource}`;
const inRange: Policy = (pod) =>
  userOf(pod) === 1000620000 ? pod : 'runAsUser must be in the ranges: [1000620000, 1000629999]';
const range = { 'openshift.io/sa.scc.uid-range': '1000620000/10000' };

/** @param annotations the namespace's; left out when we may not read it */
async function cluster(policy: Policy, annotations?: JsonMap): Promise<void> {
  api = await scriptedApi({
    answer: (request, response, body) => {
      if (request.method === 'GET') {
        if (!annotations) return refuse(response, 403, 'Forbidden', 'cannot get resource');
        return void response.end(JSON.stringify({ metadata: { name: 'ns', annotations } }));
      }
      const answer = policy(JSON.parse(body));
      if (typeof answer !== 'string') return void response.end(JSON.stringify(answer));
      refuse(response, 403, 'Forbidden', `pods "p" is forbidden: ${answer}`);
    },
  });
  connection = await connectKube({ kubeconfig: api.kubeconfig, context: 'scripted' });
  opened.push(connection, api);
}

function applier(origin: PodOrigin | null, patchText: string = '{}') {
  const patch = parsePodPatch(patchText, 'patch.yaml');
  let applied: readonly KubeObject[] = [];
  const admission = openAdmission(connection, 'ns', {
    patch,
    dataBytes: 0,
    originOf: () => origin,
  });
  const provider = admission.around({
    async apply(objects: readonly KubeObject[], _: AbortSignal) {
      applied = objects;
    },
  });
  return async (object: KubeObject): Promise<unknown> => {
    await provider.apply([object], signal);
    return specOf(applied[0]);
  };
}

test('a pod that is admitted stays as it is, after one dry run', async () => {
  await cluster((pod) => pod, range);
  expect(await applier('own')(observer)).toEqual(specOf(observer));
  expect(api.seen).toEqual([expect.stringContaining('dryRun=All')]);
});

test("the user's workloads are neither asked about nor changed", async () => {
  await cluster(quotaOn('cpu'));
  expect(await applier(null)(servers)).toEqual(specOf(servers));
  expect(api.seen).toEqual([]);
});

test.each([
  ['memory', { memory: '512Mi' }],
  ['cpu', { memory: '512Mi', cpu: '500m' }],
])('a quota on %s gives the shipped servers only the limits that it needs', async (on, limits) => {
  await cluster(quotaOn(on), range);
  const spec = await applier('shipped')(servers);
  expect(limitsOf(spec)).toEqual(limits);
  expect(valueAt(spec, ['securityContext', 'runAsUser'])).toBe(999);
});

test("a refused user id is replaced by the first of the namespace's range", async () => {
  await cluster((pod) => (typeof inRange(pod) === 'string' ? inRange : quotaOn('cpu'))(pod), range);
  expect(await applier('shipped')(servers)).toMatchObject({
    securityContext: { runAsUser: 1000620000, fsGroup: 1000620000, runAsNonRoot: true },
  });
});

test('the user id is left out where admission fills it in', async () => {
  await cluster((pod) =>
    userOf(pod) === undefined ? { spec: { securityContext: { runAsUser: 5000 } } } : 'not that id',
  );
  const spec = await applier('own')(observer);
  expect(valueAt(spec, ['securityContext'])).not.toHaveProperty('runAsUser');
});

test('the user id is not left out where the pod would then be root', async () => {
  await cluster((pod) => (userOf(pod) === undefined ? pod : 'not that id'));
  await expect(applier('own')(observer)).rejects.toThrow(
    /rkc-observer: not that id; .*--pod-patch/,
  );
});

test("a workload does not rely on an OpenShift administrator's own constraint", async () => {
  await cluster(() => ({ metadata: { annotations: { 'openshift.io/scc': 'anyuid' } } }), range);
  const spec = await applier('own')(observer);
  expect(valueAt(spec, ['securityContext', 'runAsUser'])).toBe(1000620000);
});

test('without the right to ask, the pod is applied as it is', async () => {
  await cluster(() => 'User "ci" cannot create resource "pods"');
  expect(await applier('own')(observer)).toEqual(specOf(observer));
});

test('a later apply gets the same template, whatever admission says by then', async () => {
  let policy = quotaOn('cpu');
  await cluster((pod) => policy(pod));
  const apply = applier('shipped');
  const first = await apply(servers);
  policy = (pod) => pod;
  expect(await apply(servers)).toEqual(first);
});

test('a full quota gets smaller limits of the resource that it lacks', () => {
  const full = (name: string) =>
    `exceeded quota: all, requested: ${name}=1, used: ${name}=4, limited: ${name}=4`;
  expect(smallerLimits(full('limits.cpu'))).toBe(
    '{"spec":{"containers":[{"resources":{"limits":{"cpu":"250m"}}}]}}',
  );
  expect(smallerLimits(full('pods'))).toBeNull();
});

test("a quota that our pods fill only together gets a remedy, and the user's pod does not", () => {
  const refusalOf = (pod: string) =>
    new KubeApiError(
      `apply Pod ${pod}`,
      403,
      'Forbidden',
      `pods "${pod}" is forbidden: exceeded quota: team, requested: limits.memory=512Mi, used: limits.memory=256Mi, limited: limits.memory=700Mi`,
    );
  expect(fullQuotaError(refusalOf(observer.metadata.name), [observer])?.message).toMatch(
    /exceeded quota: team.*--pod-patch FILE: .*"memory":"256Mi"/,
  );
  expect(fullQuotaError(refusalOf('web'), [observer])).toBeNull();
});

const atMost300Mi: Policy = (pod) =>
  valueAt(limitsOf(pod.spec), ['memory']) === '300Mi'
    ? pod
    : 'maximum memory usage per Pod is 300Mi, but limit is 536870912';

test.each([
  ['must be in the ranges', inRange],
  ['maximum memory usage', atMost300Mi],
])('the refusal "%s" comes with a patch that works when pasted', async (words, policy) => {
  await cluster(policy);
  const error = await applier('own')(observer).catch((thrown: unknown) => thrown);
  expect(error).toBeInstanceOf(InfrastructureError);
  const { message } = error as Error;
  expect(message).toContain(words);
  const spec = await applier('own', message.split('--pod-patch FILE: ')[1])(observer);
  expect(policy({ spec })).toEqual({ spec });
});
