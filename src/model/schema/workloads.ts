/** The values of `--workload`. */
export const workloadKinds = ['counter', 'queue', 'bullmq', 'pubsub'] as const;

export type WorkloadKind = (typeof workloadKinds)[number];

/** The loads, each of which has a driver and a checker. */
export type WorkloadName = 'ledger-counter' | 'http-counter' | 'queue' | 'bullmq';

/** Whether each request adds a job to a queue. */
export function hasJobs(workload: WorkloadKind | undefined): boolean {
  return workload === 'queue' || workload === 'bullmq';
}
