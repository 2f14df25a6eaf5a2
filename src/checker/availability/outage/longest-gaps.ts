import { traitsOf } from '../../../fault/catalogue.ts';
import { firstFrom, type Times } from '../../../model/ascending.ts';
import type { Span } from '../../../model/duration.ts';
import { masteredShards } from '../../../model/fault.ts';
import { loadedUntilUs } from '../../generators.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { ofKind } from '../../run-index.ts';
import { ownRestart, takenOverUs } from '../full-disk.ts';
import { withoutHold } from './allowance.ts';
import { eachGap } from './gaps.ts';
import type { VictimDowntime } from './victim-downtime.ts';

/** A time without an acknowledged write; µs since run start. `key` null: at the LoadBalancer. */
export interface WriteGap {
  readonly key: string | null;
  readonly fromUs: number;
  readonly toUs: number;
}

/**
 * For each key, the longest time without an acknowledged write that ends within (fromUs, toUs].
 * @param hold is left out when gaps are compared, but stays in the gap that is returned
 */
export function longestGaps(
  run: RunIndex,
  fromUs: number,
  toUs: number,
  refused: Refused | null = null,
  hold: Span | null = null,
): readonly WriteGap[] {
  const { load } = run;
  if (load === null) return [];
  return [...run.keys, null].map((key) => {
    const keys = key === null ? run.keys : [key];
    let longest: WriteGap = { key, fromUs, toUs: fromUs };
    let longestUs = 0;
    const visit = (previousUs: number, endUs: number) => {
      for (const part of counted({ key, fromUs: previousUs, toUs: endUs }, refused)) {
        const { fromUs: beginUs, toUs: overUs } = withoutHold(part, hold);
        if (overUs - beginUs > longestUs) [longest, longestUs] = [part, overUs - beginUs];
      }
      return longestUs;
    };
    const ends = keys.map((name) => run.acknowledgedUs(name));
    // Requests that are acknowledged during the drain end no outage; the end of the load does.
    const loadedUs = Math.min(load.toUs, loadedUntilUs(run, key));
    const span = { fromUs, toUs: Math.min(toUs, loadedUs - 1), startUs: load.fromUs };
    const lastUs = eachGap(ends, span, visit) ?? load.fromUs;
    if (loadedUs > fromUs && loadedUs <= toUs)
      visit(Math.max(lastUs, before(ends, fromUs)), loadedUs);
    return longest;
  });
}

/** Shards that refuse writes because the fault makes them, and when. */
interface Refused extends Pick<WriteGap, 'fromUs' | 'toUs'> {
  /** When the run restarted their server afterwards. */
  readonly restart: Span | null;
  covers(key: string): boolean;
}

/**
 * The parts of a gap that count as an outage, without the time in which the fault itself makes the
 * server refuse writes.
 */
function counted(gap: WriteGap, refused: Refused | null): readonly WriteGap[] {
  if (refused === null) return [gap];
  const { restart } = refused;
  const parts = gap.key === null || refused.covers(gap.key) ? outside(gap, refused) : [gap];
  // A cluster may stop all its shards while one master restarts.
  return parts.flatMap((part) => (restart ? outside(part, restart) : part));
}

function outside(gap: WriteGap, refused: Span): readonly WriteGap[] {
  if (gap.toUs <= refused.fromUs || gap.fromUs >= refused.toUs) return [gap];
  return [
    { ...gap, toUs: Math.max(gap.fromUs, refused.fromUs) },
    { ...gap, fromUs: Math.min(gap.toUs, refused.toUs) },
  ];
}

/** Which writes a fault refuses by design, and from when to when; null for most faults. */
export function refusedBy(
  { covers, events }: RunIndex,
  fault: IndexedFault,
  moments?: VictimDowntime,
): Refused | null {
  if (!traitsOf(fault).refusesWrites) return null;
  const shards = masteredShards(fault.targets);
  const waited = ofKind(events, 'disk-recovery').find(({ faultId }) => faultId === fault.id);
  return {
    restart: ownRestart({ events }, fault),
    fromUs: fault.beginUs,
    toUs:
      takenOverUs(fault, moments) ??
      (waited?.wait === 'back-off' ? waited.atUs : fault.releasedUs) ??
      fault.endUs,
    covers: (key) => shards.some((shard) => covers(shard, key)),
  };
}

/** The last end time up to a moment; -Infinity when there is none. */
function before(ends: readonly Times[], us: number): number {
  return ends.reduce(
    (latest, times) => Math.max(latest, times[firstFrom(times, us, true) - 1] ?? latest),
    Number.NEGATIVE_INFINITY,
  );
}

/** The longest outage of any key that ends in `span`, or during the whole load, ms; null without load. */
export function longestOutageMs(run: RunIndex, span: Span | null = null): number | null {
  if (run.load === null) return null;
  const { fromUs, toUs } = span ?? { ...run.load, fromUs: run.load.fromUs - 1 };
  const gaps = longestGaps(run, fromUs, toUs);
  return Math.round(Math.max(0, ...gaps.map((gap) => gap.toUs - gap.fromUs)) / 1000);
}

/**
 * The period whose outages belong to a fault: until the next one; the first fault's begins with the
 * load.
 */
export function outageSpan({ load, faults }: RunIndex, fault: IndexedFault): Span | null {
  if (load === null) return null;
  return {
    fromUs: faults[0] === fault ? load.fromUs - 1 : fault.beginUs,
    toUs: faults.at(-1) === fault ? load.toUs : fault.endUs,
  };
}

/**
 * The keys of the shards that a lost shard does not affect; null for all other classes of faults.
 */
export function unaffectedKeys(run: RunIndex, fault: IndexedFault): ReadonlySet<string> | null {
  if (traitsOf(fault.name).class !== 'shard') return null;
  const gone = masteredShards(fault.targets);
  return new Set(
    run.keys.filter((key) => run.slotOf.has(key) && !gone.some((shard) => run.covers(shard, key))),
  );
}
