import type { AssertPlan } from '../model/plan.ts';
import { restartMs, type StartAllowance } from './start-allowance.ts';

/**
 * How long a set-up may take to form once its pods run, and then again until all replicas are in
 * sync, ms.
 */
const formMs = 60_000;

/** The plan's setting; plans of older versions lack it. */
type DeadlineSetting = Pick<AssertPlan, 'greenWithinMs'>;

/**
 * How long a set-up may take to form, and then to become healthy, before the first fault; ms, not
 * counting stalls.
 */
export function formedWithinMs(
  { greenWithinMs }: DeadlineSetting,
  { podMs }: { podMs: number },
): number {
  return greenWithinMs ?? formMs + podMs;
}

/**
 * The recovery deadline after the release, ms, not counting stalls: the plan's, or else the
 * topology's plus the start time that the probes of `pods` pods allow.
 */
export function recoveredWithinMs(
  { greenWithinMs }: DeadlineSetting,
  timing: { readonly recoveryMs: number },
  allowance: StartAllowance,
  pods: number,
): number {
  return greenWithinMs ?? timing.recoveryMs + restartMs(allowance, pods);
}

/** After a joint group the failover may only begin with the release, and its first election may fail. */
export function withElection(
  timing: Readonly<Record<'recoveryMs' | 'silenceMs' | 'failedElectionMs', number>>,
): { readonly recoveryMs: number } {
  return { recoveryMs: timing.recoveryMs + timing.silenceMs + timing.failedElectionMs };
}

/** How long an operator may pause between two steps. Those that were measured requeue within 60 s. */
export const operatorCycleMs = 75_000;
