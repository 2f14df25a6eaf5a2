import { formatMs } from '../../model/duration.ts';
import { lostMs, starvedIn, starvedText } from '../guards/starved.ts';
import type { RunStory } from '../run-story.ts';
import { type CanaryRead, readText } from './canary-reads.ts';

/** Refusals of servers that miss each other, as they do when they get no CPU. */
const passingErrors = /CLUSTERDOWN|LOADING|MASTERDOWN|TRYAGAIN/;

/**
 * Tells a refused read that a standstill may explain; null for any other. Servers that had the CPU for
 * as long as a set-up must stay green have had the time to find each other again.
 */
export function starvedRead(story: RunStory, read: CanaryRead): string | null {
  const { stableMs } = story.timing;
  const fromUs = read.atUs - stableMs * 1000;
  if (!passingErrors.test(read.error ?? '') || !starvedIn(story, fromUs, read.atUs)) return null;
  const period = `the ${formatMs(stableMs)} before`;
  return `${readText(read)}; ${starvedText(lostMs(story, fromUs, read.atUs), period)}`;
}
