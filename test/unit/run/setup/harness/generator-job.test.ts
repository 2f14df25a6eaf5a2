import { expect, test } from 'vitest';
import { generatorPort } from '../../../../../src/generator/generator-protocol.ts';
import { asMap, valueAt } from '../../../../../src/model/json-value.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import type { Plan, ProviderName } from '../../../../../src/model/plan.ts';
import { validateObject } from '../../../../../src/provider/embedded/agent/store/validate.ts';
import { generatorJob } from '../../../../../src/run/setup/harness/generator-job.ts';
import {
  admittingOurPods,
  ownPodsPolicies,
} from '../../../../../src/run/setup/harness/network-policies.ts';
import { prepareSetup } from '../../../../../src/run/setup/prepare.ts';
import { podChanges } from '../../../../../src/run/watch/pod-changes.ts';
import { partLabel } from '../../../../../src/source/parts/part.ts';
import { plan } from '../../../checker/script-plan.ts';

const images = [{ from: 'node', to: 'mirror.example/node' }];
const setupOn = (name: ProviderName) =>
  prepareSetup(
    {
      ...plan,
      provider: { ...plan.provider, name },
      setup: { ...plan.setup, topology: 'cluster-auth', images },
    },
    'r1',
    { namespace: 'shop', clusterScoped: 'refuse' },
  );
const podOf = (job: KubeObject) => valueAt(job, ['spec', 'template']) as KubeObject;

test.each<ProviderName>(['kind', 'kubeconfig'])(
  'on %s a generator is built like the observer, without the Redis password',
  async (name) => {
    const job = generatorJob(await setupOn(name), plan, 4);
    const labels = { app: 'rkc-generator', 'redis-k8s-chaos/run': 'r1' };
    expect(job).toMatchObject({
      metadata: { name: 'rkc-generator', namespace: 'shop', labels },
      spec: { completionMode: 'Indexed', completions: 4, parallelism: 4 },
    });
    expect(podOf(job)).toMatchObject({
      metadata: { labels: { ...labels, 'sidecar.istio.io/inject': 'false' } },
      spec: {
        restartPolicy: 'Never',
        automountServiceAccountToken: false,
        securityContext: { runAsNonRoot: true },
        containers: [
          {
            image: 'mirror.example/node:26-slim',
            command: ['node', '/app/pod.cjs', 'generator'],
            env: [{ name: 'PORT' }, { name: 'RKC_TOKEN' }, { name: 'RKC_RUN_ID' }],
          },
        ],
      },
    });
    expect(() => validateObject(job, new Set())).not.toThrow();
  },
);

test('a failed index is not retried where the API server knows the field, and never ends the others', async () => {
  const setup = await setupOn('kubeconfig');
  const specOn = (version: string) => generatorJob(setup, plan, 2, version).spec;
  const backoffLimit = 2 ** 31 - 1;
  for (const version of ['v1.29.0', 'v1.34.1-eks-1', 'embedded (imitates 1.34)']) {
    expect(specOn(version)).toMatchObject({ backoffLimit, backoffLimitPerIndex: 0 });
  }
  expect(specOn('v1.28.9')).toMatchObject({ backoffLimit });
  expect(specOn('v1.28.9')).not.toHaveProperty('backoffLimitPerIndex');
});

test('generators run on the control plane when the plan stops nodes', async () => {
  const stopping: Plan = { ...plan, faults: { ...plan.faults, name: 'node-stop' } };
  const pod = podOf(generatorJob(await setupOn('kind'), stopping, 2));
  expect(asMap(pod.spec).nodeSelector).toEqual({ 'node-role.kubernetes.io/control-plane': '' });
});

test('our NetworkPolicies admit generators, and their pods are in no event', async () => {
  const setup = await setupOn('kind');
  const pod = podOf(generatorJob(setup, plan, 1));
  const denyAll = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'none' },
    spec: {},
  };
  const values = expect.arrayContaining([pod.metadata.labels?.[partLabel]]);
  const podSelector = { matchExpressions: [{ key: partLabel, values }] };
  const openings = {
    ports: [6379],
    nodePorts: false,
    mayJoinMesh: false,
    isUsersCluster: false,
    imageProbes: [],
  };
  expect([
    admittingOurPods(denyAll, openings),
    ...ownPodsPolicies([denyAll], openings),
  ]).toMatchObject([
    { spec: { ingress: [{ from: [{ podSelector }] }] } },
    {
      spec: {
        podSelector,
        ingress: [{ ports: expect.arrayContaining([{ protocol: 'TCP', port: generatorPort }]) }],
      },
    },
  ]);
  const events: unknown[] = [];
  const recorder = { record: (event: unknown) => events.push(event) } as never;
  podChanges({ recorder, setup }).record([pod]);
  expect(events).toEqual([]);
});
