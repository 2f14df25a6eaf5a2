import type { Span } from '../../../model/duration.ts';
import { masteredShards } from '../../../model/fault.ts';
import { merged, type Standstill } from '../../../rules/standstill.ts';
import { usesLedger } from '../../counter/bounds.ts';
import { isPressed } from '../../guards/starved.ts';
import { type FaultStory, ofKind, type RunStory } from '../../run-story.ts';
import { eachGap } from './gaps.ts';

/** A shorter time without an acknowledgement may be a coincidence, µs. */
const leastSilentUs = 1_000_000;
/** So is one in which a key had fewer requests than this, as where the load is slow. */
const leastRequests = 10;

/**
 * Adds to the run's standstills the times in which only its own app stood still. On a busy host
 * even keys of unaffected shards were not acknowledged, while the observer's own writes to all
 * these shards were. So the app's pods got no CPU, which no sample shows. A user's app may itself
 * be at fault, so for that nothing is excused.
 */
export function withStarvedClients(
  story: RunStory,
  { targets }: FaultStory,
  { fromUs, toUs }: Span,
): readonly Standstill[] {
  if (!usesLedger(story) || story.load === null) return story.standstills;
  const hit = masteredShards(targets);
  const starved: Standstill[] = [];
  const everyUs = (1e6 * story.keys.length) / story.plan.load.rate;
  const silentUs = Math.max(leastSilentUs, leastRequests * everyUs);
  for (const key of story.keys) {
    if (!story.slotOf.has(key) || hit.some((shard) => story.covers(shard, key))) continue;
    const span = { fromUs, toUs, startUs: story.load.fromUs };
    // The end of the span closes the last gap.
    eachGap([story.acknowledgedUs(key), Float64Array.of(toUs)], span, (previousUs, endUs) => {
      const gap = { fromUs: previousUs, toUs: endUs };
      if (endUs - previousUs < silentUs) return;
      if (isPressed(story, gap) && takesWrites(story, hit, gap)) starved.push({ ...gap, share: 1 });
    });
  }
  return starved.length === 0 ? story.standstills : merged([...story.standstills, ...starved]);
}

/**
 * Whether each shard that the fault did not affect acknowledged the observer's writes all the time.
 */
function takesWrites(
  { events, topology }: RunStory,
  hit: readonly string[],
  { fromUs, toUs }: Pick<Standstill, 'fromUs' | 'toUs'>,
): boolean {
  const before = new Map<string, boolean>();
  let refused = false;
  for (const { atUs, key, slot, ok } of ofKind(events, 'probe')) {
    if (atUs > toUs || hit.some((shard) => topology.covers(shard, key, slot))) continue;
    if (atUs <= fromUs) before.set(key, ok);
    else refused ||= !ok;
  }
  return !refused && before.size > 0 && [...before.values()].every((ok) => ok);
}
