import type { AssertPlan } from '../model/plan.ts';
import { restartMs, type StartAllowance } from './start-allowance.ts';

/**
 * How long a set-up may take to form once its pods run, and then again until all replicas are in
 * sync, ms.
 */
const formMs = 60_000;

/** The plan's setting; plans of older versions lack it. */
type Asked = Pick<AssertPlan, 'greenWithinMs'>;

/**
 * How long a set-up may take to form, and then to be whole, before the first fault; ms, not
 * counting stalls.
 */
export function formedWithinMs({ greenWithinMs }: Asked, { podMs }: { podMs: number }): number {
  return greenWithinMs ?? formMs + podMs;
}

/**
 * How long after the release everything may take to be green again; ms, not counting stalls.
 * The plan decides, or else the topology's own deadline plus the time that so many pods may take to
 * start by their probes.
 */
export function recoveredWithinMs(
  { greenWithinMs }: Asked,
  timing: { readonly recoveryMs: number },
  allowance: StartAllowance,
  pods: number,
): number {
  return greenWithinMs ?? timing.recoveryMs + restartMs(allowance, pods);
}
