import type { JobEvent } from '../../../model/application/workload.ts';
import { asList, asMap, asText } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';

/** `FailureTarget` and `SuccessCriteriaMet` are final too, and come before the pods have stopped. */
export function jobState({ metadata, status }: KubeObject): JobEvent {
  const conditions = asList(asMap(status).conditions).map(asMap);
  const find = (...types: readonly string[]) =>
    conditions.find((one) => one.status === 'True' && types.includes(String(one.type)));
  const failed = find('Failed', 'FailureTarget');
  const unfinished = find('Suspended') ? 'suspended' : 'running';
  const cronJob = metadata.ownerReferences?.find(({ kind }) => kind === 'CronJob')?.name;
  return {
    kind: 'job',
    name: metadata.name,
    state: failed ? 'failed' : find('Complete', 'SuccessCriteriaMet') ? 'complete' : unfinished,
    reason: asText(failed?.reason) || null,
    ...(cronJob !== undefined && { cronJob }),
  };
}
