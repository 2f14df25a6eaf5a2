/** The jobs that the app's consumers processed since it was last asked. */
export interface DeliveriesEvent {
  readonly kind: 'deliveries';
  /** Differs for each process of the app. */
  readonly instance: string;
  /** How many deliveries that process had before these. */
  readonly first: number;
  /** Each delivery's operation id, and how many ms before this event it was. */
  readonly jobs: readonly (readonly [opId: string, ageMs: number])[];
  /** Only in the last event: for how long the run had then waited in vain for a missing job, ms. */
  readonly idleMs?: number;
}
