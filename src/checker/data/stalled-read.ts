/** Whether a host stall explains a refused read. */
import { formatMs } from '../../model/duration.ts';
import { stalledDuring, stalledMs, stallText } from '../guards/host-stalls.ts';
import type { RunIndex } from '../run-index.ts';
import { type CanaryRead, readText } from './canary-reads.ts';

/** Refusals of servers that miss each other, as they do when they get no CPU. */
const passingErrors = /CLUSTERDOWN|LOADING|MASTERDOWN|TRYAGAIN/;

export function isPassingRefusal(error: string | null): boolean {
  return passingErrors.test(error ?? '');
}

/** Whether the host stalled for enough of the time before a read to explain its failure. */
export function stalledBeforeRead(run: Pick<RunIndex, 'stalls' | 'timing'>, atUs: number): boolean {
  return stalledDuring(run, atUs - run.timing.stableMs * 1000, atUs);
}

/**
 * Describes a refused read that a host stall may explain; null for any other. Servers that had the CPU for
 * as long as a set-up must stay healthy have had the time to find each other again.
 */
export function readDuringStall(run: RunIndex, read: CanaryRead): string | null {
  if (!isPassingRefusal(read.error) || !stalledBeforeRead(run, read.atUs)) return null;
  const { stableMs } = run.timing;
  const fromUs = read.atUs - stableMs * 1000;
  const period = `the ${formatMs(stableMs)} before`;
  return `${readText(read)}; ${stallText(stalledMs(run, fromUs, read.atUs), period)}`;
}
