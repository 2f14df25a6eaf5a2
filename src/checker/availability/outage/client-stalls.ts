import { type HostStall, mergeStalls } from '../../../expectations/host-stall.ts';
import type { Span } from '../../../model/duration.ts';
import { masteredShards } from '../../../model/fault.ts';
import { loadedUntilUs } from '../../generators.ts';
import { isUnderCpuPressure } from '../../guards/host-stalls.ts';
import { type IndexedFault, isOwnApp, ofKind, type RunIndex } from '../../run-index.ts';
import { eachGap } from './gaps.ts';

/** A shorter time without an acknowledgement may be a coincidence, µs. */
const leastSilentUs = 1_000_000;
/** A silence in which a key had fewer requests may also be a coincidence, as at a low request rate. */
const leastRequests = 10;

/**
 * Adds to the run's stalls the times in which only its own app stalled. On a busy host
 * even keys of unaffected shards were not acknowledged, while the observer's own writes to all
 * these shards were. So the app's pods got no CPU, which no sample shows. A user's app may itself
 * be at fault, so for that nothing is excused. Nor is the time in which a client library is known to
 * have had the CPU.
 */
export function withClientStalls(
  run: RunIndex,
  { targets }: IndexedFault,
  { fromUs, toUs }: Span,
): readonly HostStall[] {
  if (!isOwnApp(run) || run.load === null) return run.stalls;
  const hit = masteredShards(targets);
  const starved: HostStall[] = [];
  const everyUs = (1e6 * run.keys.length) / run.plan.load.rate;
  const silentUs = Math.max(leastSilentUs, leastRequests * everyUs);
  for (const key of run.keys) {
    if (!run.slotOf.has(key) || hit.some((shard) => run.covers(shard, key))) continue;
    const span = {
      fromUs,
      toUs: Math.min(toUs, loadedUntilUs(run, key)),
      startUs: run.load.fromUs,
    };
    // The end of the span closes the last gap.
    eachGap([run.acknowledgedUs(key), Float64Array.of(span.toUs)], span, (previousUs, endUs) => {
      const gap = { fromUs: previousUs, toUs: endUs };
      if (
        endUs - previousUs >= silentUs &&
        isUnderCpuPressure(run, gap) &&
        takesWrites(run, hit, gap)
      )
        starved.push({ ...gap, share: 1 });
      return silentUs - 1;
    });
  }
  const stalls = starved.length === 0 ? run.stalls : mergeStalls([...run.stalls, ...starved]);
  return (run.responsive ?? []).reduce(without, stalls);
}

function without(stalls: readonly HostStall[], { fromUs, toUs }: Span): readonly HostStall[] {
  return stalls
    .flatMap((stall) => [
      { ...stall, toUs: Math.min(stall.toUs, fromUs) },
      { ...stall, fromUs: Math.max(stall.fromUs, toUs) },
    ])
    .filter((part) => part.toUs > part.fromUs);
}

/**
 * Whether each shard that the fault did not affect acknowledged the observer's writes all the time.
 */
function takesWrites(
  { events, topology }: RunIndex,
  hit: readonly string[],
  { fromUs, toUs }: Pick<HostStall, 'fromUs' | 'toUs'>,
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
