/** What an object's kind, labels and owners say about it. */

import { asMap, type JsonMap, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { podTemplatePath } from './pod-template.ts';

/** Whether its pods end. */
export function isBatch({ kind, metadata }: KubeObject): boolean {
  const isHook = 'helm.sh/hook' in asMap(metadata.annotations);
  return kind === 'Job' || kind === 'CronJob' || (kind === 'Pod' && isHook);
}

export function podLabelsOf(workload: KubeObject): JsonMap {
  return asMap(valueAt(workload, [...(podTemplatePath(workload) ?? []), 'metadata', 'labels']));
}

export function groupOf({ apiVersion }: KubeObject): string {
  return /^(.*)\//.exec(apiVersion)?.[1] ?? '';
}

/** A pod that no controller replaces. */
export function isBarePod({ kind, metadata }: KubeObject): boolean {
  return kind === 'Pod' && !metadata.ownerReferences?.some(({ controller }) => controller);
}
