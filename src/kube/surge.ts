import { asMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { replicasOf } from '../model/kube/workload.ts';

/** Whether a Deployment's rollout stops no old pod before a new one is ready. */
export function startsBeforeStop({ kind, spec }: KubeObject): boolean {
  const { type, rollingUpdate } = asMap(asMap(spec).strategy);
  if (kind !== 'Deployment' || type === 'Recreate') return false;
  const { maxSurge, maxUnavailable } = asMap(rollingUpdate);
  // Of a percentage, maxSurge is rounded up and maxUnavailable down.
  const pods = (value: unknown) =>
    String(value).endsWith('%')
      ? (Number.parseInt(String(value), 10) * replicasOf({ spec })) / 100
      : Number(value);
  return pods(maxSurge ?? '25%') > 0 && pods(maxUnavailable ?? '25%') < 1;
}

/** The object with the further pod without which its rollout cannot begin. */
export function withSurgePod(object: KubeObject): KubeObject {
  if (!startsBeforeStop(object)) return object;
  return { ...object, spec: { ...asMap(object.spec), replicas: replicasOf(object) + 1 } };
}
