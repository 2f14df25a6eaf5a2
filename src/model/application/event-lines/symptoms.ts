/** What a workload does with Redis, according to its event lines. It may have several roles. */
export const lineRoles = ['worker', 'producer', 'contender'] as const;
export type LineRole = (typeof lineRoles)[number];

/** What the checks of the event lines saw. `workload` is `KIND/NAME`. */
export type LineSymptom =
  | {
      readonly kind: 'work-stood-still';
      readonly workload: string;
      readonly role: LineRole;
      /** It resumed only after the silent master came back. */
      readonly afterRelease?: boolean;
    }
  /**
   * `in-loss-window`: a fault may have cost the job. `started`: a worker began it. `waiting`: no later
   * job of its producer was done either. `passed-over`: later ones were.
   */
  | {
      readonly kind: 'job-not-done';
      readonly how: 'in-loss-window' | 'started' | 'waiting' | 'passed-over';
      /** The worker, where only one did that producer's jobs. */
      readonly workload: string | null;
    }
  /** `inFault`: the first double grant came after a fault had begun. */
  | { readonly kind: 'lock-held-twice'; readonly workload: string; readonly inFault: boolean };
