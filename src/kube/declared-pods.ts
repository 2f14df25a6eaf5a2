/** A workload's pods and claims, where the manifests decide them. */

import { valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { replicasOf } from '../model/kube/workload.ts';
import { claimTemplateNames } from './claims.ts';

/** How many pods the workloads have; null where the nodes, an autoscaler or an operator decide. */
export function declaredPodCount(
  objects: readonly KubeObject[],
  workloads: readonly KubeObject[],
): number | null {
  const names: readonly unknown[] = workloads.map(({ metadata }) => metadata.name);
  const mayAddPods = (object: KubeObject): boolean =>
    /Redis|Valkey/.test(object.kind) ||
    names.includes(valueAt(object, ['spec', 'scaleTargetRef', 'name']));
  if (workloads.some(({ kind }) => kind === 'DaemonSet') || objects.some(mayAddPods)) return null;
  return workloads.reduce((sum, workload) => sum + replicasOf(workload), 0);
}

/** The most that a cluster is meant to have; `replicas` may be any number in a manifest. */
const maxPods = 1000;

/** The names that a workload's pods will have. A Deployment's are random, so it has none. */
export function declaredPodNames(workload: KubeObject, atLeast = 0): readonly string[] {
  const { kind, metadata, spec } = workload;
  if (kind !== 'StatefulSet') return kind === 'Pod' ? [metadata.name] : [];
  const start = Number(valueAt(spec, ['ordinals', 'start']) ?? 0);
  const length = Math.min(Math.max(replicasOf(workload), atLeast), maxPods);
  return Array.from({ length }, (_, at) => `${metadata.name}-${start + at}`);
}

/** The claims that an object declares. A template has one for each pod. */
export function createdClaims(object: KubeObject, minPods = 0): readonly string[] {
  if (object.kind === 'PersistentVolumeClaim') return [object.metadata.name];
  return claimTemplateNames(object).flatMap((template) =>
    declaredPodNames(object, minPods).map((pod) => `${template}-${pod}`),
  );
}
