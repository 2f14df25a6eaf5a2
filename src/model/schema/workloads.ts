/** The values of `--workload`. */
export const workloadKinds = ['counter', 'queue', 'bullmq', 'pubsub'] as const;

export type WorkloadKind = (typeof workloadKinds)[number];

/** Whether each request adds a job to a queue. */
export function hasJobs(workload: WorkloadKind | undefined): boolean {
  return workload === 'queue' || workload === 'bullmq';
}
