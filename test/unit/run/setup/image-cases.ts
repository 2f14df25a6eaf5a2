import type { KubeObject } from '../../../../src/model/kube/kube-object.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { PlanValues } from '../../../../src/plan/plan-values.ts';
import { planFrom } from '../../../../src/source/plan-from.ts';

export function planWith(values: PlanValues = {}): Promise<Plan> {
  return planFrom(null, { values, origins: {} }, 'kind');
}

/** A StatefulSet whose first container has this image and these fields. */
export function workload(
  image: string,
  name = 'kv',
  fields = {},
  pod = {},
  sidecars: readonly object[] = [],
): KubeObject {
  const labels = { app: name };
  const server = { name: 'redis', image, ports: [{ containerPort: 6379 }], ...fields };
  const template = { metadata: { labels }, spec: { containers: [server, ...sidecars], ...pod } };
  const spec = { serviceName: name, selector: { matchLabels: labels }, template };
  return { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name }, spec };
}

export function pullSecret(host: string): KubeObject {
  const auths = { [host]: { username: 'user', password: 'secret' } };
  return {
    apiVersion: 'v1',
    kind: 'Secret',
    metadata: { name: 'login' },
    type: 'kubernetes.io/dockerconfigjson',
    stringData: { '.dockerconfigjson': JSON.stringify({ auths }) },
  };
}
