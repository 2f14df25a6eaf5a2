import type { Span } from '../../../model/duration.ts';
import type { Sign } from '../../../model/sign.ts';
import { budgetSlackMs } from '../../../rules/outage-budget.ts';
import { lostMs } from '../../guards/starved.ts';
import { type FaultStory, ofKind, type RunStory } from '../../run-story.ts';
import { isGraceful } from '../beside.ts';
import { type AwayMoments, refusesAlone } from './away.ts';
import { mastersStay } from './budget.ts';
import type { Gap } from './longest-gaps.ts';
import { servedAgainMs } from './served-again.ts';

/** The longest outage of a fault, which lasted longer than its budget. */
interface LongOutage {
  readonly story: RunStory;
  readonly fault: FaultStory;
  readonly moments: AwayMoments;
  readonly budgetMs: number;
  readonly worst: Gap;
  /** When the victim stayed away although its replica had taken over. */
  readonly away: Span | null;
}

/** What the outage itself tells about its cause. */
export function signOf(outage: LongOutage): Sign | null {
  const { story, fault, moments, worst } = outage;
  if (isOfHook(outage)) return { kind: 'silent-before-exit' };
  const keys = worst.key ? [worst.key] : story.keys;
  if (waitedForVictim(outage)) return { kind: 'silent-until-return' };
  if (mastersStay(story, fault) && refusesAlone(story, keys, worst))
    return { kind: 'silent-alone' };
  return neverAgain(story, worst, moments) ? { kind: 'silent-after-return' } : null;
}

/**
 * Whether the app served nobody until the victim was back, although it had the time to find the new
 * master. A healthy client learns of it only when the Sentinels name it, a second or so after the
 * promotion, so a victim that was released sooner than that shows nothing about the client.
 */
function waitedForVictim({ story, moments, worst, away }: LongOutage): boolean {
  if (away === null || worst.toUs === story.load?.toUs) return false;
  if (worst.fromUs > away.fromUs || worst.toUs < away.toUs) return false;
  const knownUs = Math.max(away.fromUs, moments.switchedUs ?? away.fromUs);
  return (away.toUs - knownUs) / 1000 - lostMs(story, knownUs, away.toUs) >= budgetSlackMs;
}

/** A server without a hook stops taking writes at most this long before it exits, µs. */
const farewellUs = 2_000_000;

/** Whether the outage began in a preStop hook, and what came after the exit was within the budget. */
function isOfHook({
  story,
  fault,
  moments: { stoppedUs = null },
  worst,
  budgetMs,
}: LongOutage): boolean {
  if (stoppedUs === null || ofKind(story.events, 'pre-stop').length === 0) return false;
  if (!isGraceful(fault)) return false;
  const inHookUs = Math.min(stoppedUs, worst.toUs) - Math.max(worst.fromUs, fault.beginUs);
  return inHookUs > farewellUs && worst.toUs - stoppedUs <= budgetMs * 1000;
}

/**
 * Whether a key was not served again until the load ended, although the observer's own writes had
 * worked for long.
 */
function neverAgain({ load }: RunStory, { toUs }: Gap, { firstAckUs }: AwayMoments): boolean {
  return toUs === load?.toUs && firstAckUs !== null && toUs - firstAckUs >= servedAgainMs * 1000;
}
