import type { KernelClock } from '../../platform/kernel-clock.ts';

/** One echo: its send and receive times on our clock, and the remote clock's reading. */
interface EchoSample {
  readonly sentUs: number;
  readonly receivedUs: number;
  readonly remoteUs: number;
  /** Changes when the other process restarts, because its clock then starts again from zero. */
  readonly boot: string;
  /** Both sides' kernel clocks; null when either is unknown. */
  readonly kernels: { readonly ours: KernelClock; readonly theirs: KernelClock } | null;
}

/** Our time = their time + `offsetUs`, with an error of at most `errorUs`. */
interface OffsetEstimate {
  readonly offsetUs: number;
  readonly errorUs: number;
}

/** The largest drift between two monotonic clocks, µs a second (NTP assumes 500 ppm). */
const driftPerSecondUs = 100;

/**
 * Keeps the best estimate of the offset between two monotonic clocks.
 * - Processes on one kernel read the same clock, so the offset is known, however long an echo
 * waited for a processor.
 * - Between machines it is Cristian's algorithm: half the round trip bounds the error, which grows
 * with age. What fits all echoes is more exact than any one of them.
 * An echo that contradicts the earlier ones replaces them: one of the clocks was
 * stopped, as when a machine is suspended.
 */
export function startClockOffset(): {
  add(sample: EchoSample): void;
  at(nowUs: number): OffsetEstimate;
} {
  let best = { offsetUs: 0, errorUs: Number.POSITIVE_INFINITY, atUs: 0, driftUs: 0 };
  let boot: string | null = null;
  const at = (nowUs: number) => ({
    offsetUs: best.offsetUs,
    errorUs: Math.ceil(best.errorUs + (Math.abs(nowUs - best.atUs) / 1e6) * best.driftUs),
  });
  return {
    add(sample) {
      const atUs = sample.receivedUs;
      const measured = roundTrip(sample);
      const shared = sharedClock(sample);
      const estimate =
        shared && agree(shared, measured)
          ? { ...shared, atUs, driftUs: 0 }
          : { ...measured, atUs, driftUs: driftPerSecondUs };
      const known = at(atUs);
      const isSame = sample.boot === boot && agree(estimate, known);
      boot = sample.boot;
      if (!isSame) best = estimate;
      else if (best.driftUs > 0) best = { ...estimate, ...common(estimate, known) };
    },
    at,
  };
}

function roundTrip({ sentUs, receivedUs, remoteUs }: EchoSample): OffsetEstimate {
  return {
    offsetUs: Math.round((sentUs + receivedUs) / 2 - remoteUs),
    errorUs: Math.ceil((receivedUs - sentUs) / 2),
  };
}

/** A container may have a time namespace with another clock, so the round trip must agree. */
function sharedClock({ kernels }: EchoSample): OffsetEstimate | null {
  if (kernels === null || kernels.ours.kernel !== kernels.theirs.kernel) return null;
  return {
    offsetUs: kernels.theirs.zeroUs - kernels.ours.zeroUs,
    errorUs: kernels.theirs.errorUs + kernels.ours.errorUs,
  };
}

/** Whether some offset fits both estimates. */
export function agree(one: OffsetEstimate, other: OffsetEstimate): boolean {
  return Math.abs(one.offsetUs - other.offsetUs) <= one.errorUs + other.errorUs;
}

/** The offsets that two estimates have in common, if they agree. */
function common(one: OffsetEstimate, other: OffsetEstimate): OffsetEstimate {
  const low = Math.max(one.offsetUs - one.errorUs, other.offsetUs - other.errorUs);
  const high = Math.min(one.offsetUs + one.errorUs, other.offsetUs + other.errorUs);
  return { offsetUs: Math.round((low + high) / 2), errorUs: Math.ceil((high - low) / 2) };
}
