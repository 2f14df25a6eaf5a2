import { formatMs } from '../../model/duration.ts';
import { stalledDuring, stalledMs, stallText } from '../guards/host-stalls.ts';
import type { RunIndex } from '../run-index.ts';
import { type CanaryRead, readText } from './canary-reads.ts';

/** Refusals of servers that miss each other, as they do when they get no CPU. */
const passingErrors = /CLUSTERDOWN|LOADING|MASTERDOWN|TRYAGAIN/;

/**
 * Describes a refused read that a host stall may explain; null for any other. Servers that had the CPU for
 * as long as a set-up must stay healthy have had the time to find each other again.
 */
export function readDuringStall(run: RunIndex, read: CanaryRead): string | null {
  const { stableMs } = run.timing;
  const fromUs = read.atUs - stableMs * 1000;
  if (!passingErrors.test(read.error ?? '') || !stalledDuring(run, fromUs, read.atUs)) return null;
  const period = `the ${formatMs(stableMs)} before`;
  return `${readText(read)}; ${stallText(stalledMs(run, fromUs, read.atUs), period)}`;
}
