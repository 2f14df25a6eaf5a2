import { readFileSync } from 'node:fs';
import { systemClock } from './clock.ts';

/** The zero of this process's `systemClock.nowUs` on the monotonic clock of its kernel. */
export interface KernelClock {
  /**
   * Identifies the running kernel (Linux: `boot_id`). Processes with the same one read the same
   * clock, even in different containers.
   */
  readonly kernel: string;
  readonly zeroUs: number;
  /** Bound on the error of `zeroUs`. */
  readonly errorUs: number;
}

/**
 * The smallest of several measurements counts, because between two readings of a clock the process
 * may have to wait for a processor.
 */
const tries = 20;

/** Null where the kernel does not say who it is (not Linux, or hidden from the container). */
export function kernelClock(): KernelClock | null {
  const kernel = kernelId();
  if (kernel === null) return null;
  const readings = Array.from({ length: tries }, readBoth);
  const best = readings.reduce((least, one) => (one.errorUs < least.errorUs ? one : least));
  return { kernel, ...best };
}

function readBoth(): { readonly zeroUs: number; readonly errorUs: number } {
  const beforeNs = process.hrtime.bigint();
  const nowUs = systemClock.nowUs();
  const afterNs = process.hrtime.bigint();
  return {
    zeroUs: Math.round(Number((beforeNs + afterNs) / 2n) / 1000) - nowUs,
    // a microsecond for each of the two numbers that were rounded
    errorUs: Math.ceil(Number(afterNs - beforeNs) / 2000) + 2,
  };
}

export function kernelId(): string | null {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim() || null;
  } catch {
    return null;
  }
}
