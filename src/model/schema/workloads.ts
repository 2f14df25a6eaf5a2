/** The values of `--workload`. */
export const workloadKinds = ['counter', 'queue', 'bullmq', 'pubsub'] as const;

export type WorkloadKind = (typeof workloadKinds)[number];
