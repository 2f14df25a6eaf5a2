import type { WorkloadSymptom } from '../../../model/application/workload.ts';
import type { Span } from '../../../model/duration.ts';
import type { ExemptionType } from '../../../model/verdict/exemption-bounds.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import type { EventOf, RunIndex } from '../../run-index.ts';

/** Without a verdict it is not judged, which takes an exemption. */
export type Outcome = Details &
  (
    | { readonly verdict: Finding['verdict'] }
    | { readonly verdict: null; readonly type: ExemptionType }
  );

export type Exempt = Extract<Outcome, { verdict: null }>;

export function exempt(type: ExemptionType, text: string): Exempt {
  return { verdict: null, type, text };
}

interface Details
  extends Partial<Pick<Finding, 'dependsOnHost' | 'doubt' | 'evidence'>>,
    Pick<WorkloadSymptom, 'error'> {
  /** Follows the workload's name in a sentence; for one that is not judged, the reason. */
  readonly text: string;
  readonly how?: WorkloadSymptom['how'];
}

export interface Setting {
  readonly run: RunIndex;
  readonly account: FaultAccount;
  readonly recoveredUs: number;
  readonly waits: readonly EventOf<'workloads-watched'>[];
  /** `outage-within-budget`, after host stalls; undefined where no budget applies. */
  readonly outage: Finding | undefined;
}

/** Stalls for this share of the time that a workload had may explain why it was not back. */
export const stalledShare = 0.5;

export function stalledIn(period: Span): NonNullable<Finding['dependsOnHost']> {
  return [{ kind: 'share', period, share: stalledShare, name: 'that time' }];
}
