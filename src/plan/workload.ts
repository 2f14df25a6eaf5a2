import { hasJobs } from '../model/schema/workloads.ts';
import type { PlanFieldId, PlanValues } from './plan-values.ts';

/** Refuses settings that the chosen workload would ignore. */
export function checkWorkload(
  values: PlanValues,
  refuse: (id: PlanFieldId, message: string) => void,
): void {
  const { workload = 'counter' } = values;
  if (workload === 'counter') return;
  if (values.assertOnly) refuse('workload', 'assert-only changes nothing, so it has no load');
  for (const id of ['service', 'pattern', 'port', 'path', 'key'] as const) {
    if (values[id] === undefined) continue;
    refuse(
      id,
      `it describes your app's counter, and the ${workload} workload uses the built-in app`,
    );
  }
  if (values.waitReplicas !== undefined && workload === 'bullmq') {
    refuse('waitReplicas', 'BullMQ does not wait for replicas; use --workload queue');
  }
  if ((values.loadPods ?? 1) > 1 && hasJobs(workload)) {
    refuse('loadPods', `the ${workload} workload runs in one pod`);
  }
}
