/** The fields of a workload for which the API server has a default. No other file supplies one. */

import { asMap } from '../json-value.ts';
import type { KubeObject } from './kube-object.ts';

/** core/v1 DefaultTerminationGracePeriodSeconds. */
export const defaultGraceSeconds = 30;

/** How many pods a workload asks for. A kind without the field, such as a DaemonSet, counts as one. */
export function replicasOf({ spec }: Partial<KubeObject>): number {
  return Number(asMap(spec).replicas ?? 1);
}

/** How long a pod's containers may take to stop. After a failed probe, that probe's value counts. */
export function graceSecondsOf(podSpec: unknown, failedProbe?: unknown): number {
  const seconds = Number(
    asMap(failedProbe).terminationGracePeriodSeconds ??
      asMap(podSpec).terminationGracePeriodSeconds ??
      defaultGraceSeconds,
  );
  return Number.isNaN(seconds) ? defaultGraceSeconds : seconds;
}
