import { findFault } from '../../../fault/catalogue.ts';
import { firstFrom, type Times } from '../../../model/ascending.ts';
import { lengthMs, type Span } from '../../../model/duration.ts';
import { type FaultRecord, masteredShard } from '../../../model/fault.ts';
import type { OperationTotals, SurvivingGap } from '../../../model/report.ts';
import { cacheOf } from '../../data/evictions.ts';
import { loadedUntilUs } from '../../generators.ts';
import type { OpIndex } from '../../history.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { ownRestart } from '../full-disk.ts';
import { withoutHold } from './allowance.ts';
import { longestGaps, longestOutageMs, outageSpan, type WriteGap } from './longest-gaps.ts';
import { openGaps } from './open-end.ts';
import { ownHold } from './own-hold.ts';

/** The gaps between writes, where one that is acknowledged during a fault and lost is no service. */
interface SurvivingGaps {
  /** The longest of the run; left out without load. `longestOutageMs` only if a fault is left out. */
  readonly totals: Partial<Pick<OperationTotals, 'longestSurvivingGap' | 'longestOutageMs'>>;
  /** The records, each with its fault's longest gap where that has lost writes in it. */
  readonly records: readonly FaultRecord[];
}

/**
 * The totals leave out the faults whose records are `untimed`.
 * @param lost the acknowledged operations that were lost; null when it is not known which
 */
export function survivingGaps(
  run: RunIndex,
  records: readonly FaultRecord[],
  lost: readonly OpIndex[] | null,
  rollbacks: ReadonlySet<IndexedFault> = new Set(),
): SurvivingGaps {
  const byKey = lostTimes(run, lost ?? []);
  const byFaults = [...byKey].filter(([key, lostUs]) => !mayBeEvicted(run, key, lostUs));
  const surviving = withoutLostWrites(run, byFaults);
  const longestIn = (span: Span | null) =>
    span && longestGaps(surviving, span.fromUs, span.toUs).toSorted(longestFirst)[0];
  const untimed = new Set(records.filter((record) => record.untimed).map(({ id }) => id));
  const spans =
    untimed.size === 0
      ? [run.load && { ...run.load, fromUs: run.load.fromUs - 1 }]
      : run.faults.filter(({ id }) => !untimed.has(id)).map((fault) => outageSpan(run, fault));
  const [longest] = spans.flatMap((span) => longestIn(span) ?? []).sort(longestFirst);
  if (!longest) return { totals: {}, records };
  const described = describeGap(run, surviving, longest);
  // A shorter outage that is still open may yet become the longest.
  const ended = described.ended && openGaps(surviving).length === 0;
  const heldMs = ended ? heldMsOf(run, records, longest) : null;
  const byFault = new Map(
    run.faults.map((fault) => {
      const gap = longestIn(outageSpan(run, fault));
      return [fault.id, gap];
    }),
  );
  const losers = byFaults.flatMap(([key, lostUs]) =>
    faultsThatTook(run, key, lostUs, records, rollbacks),
  );
  const lossesKnown = lost !== null && byFaults.length === byKey.size;
  const outages = new Map(
    (records.some(({ handover }) => handover) ? run.faults : []).map((fault) => [
      fault.id,
      longestOutageMs(run, outageSpan(run, fault)),
    ]),
  );
  return {
    totals: {
      ...(untimed.size > 0 && {
        longestOutageMs: Math.max(...spans.map((span) => longestOutageMs(run, span) ?? 0)),
      }),
      longestSurvivingGap: {
        ...described,
        ended,
        lossesKnown,
        ...(heldMs !== null && { heldMs }),
      },
    },
    records: records.map((record) => {
      const gap = byFault.get(record.id);
      const survivingGap = gap && describeGap(run, surviving, gap);
      const heldMs = survivingGap?.ended && gap ? heldMsOf(run, records, gap) : null;
      const lostWrites = lossesKnown ? losers.filter((id) => id === record.id).length : null;
      const outageMs = outages.get(record.id) ?? null;
      return {
        ...record,
        ...(outageMs !== null && { outageMs }),
        ...(survivingGap?.lost && { survivingGap }),
        ...(survivingGap && {
          impact: {
            lostWrites,
            outageMs: survivingGap.ms,
            ...(heldMs !== null && { heldMs }),
            ...(!survivingGap.ended && { isOngoing: true }),
          },
        }),
      };
    }),
  };
}

/** When the lost writes of each key were acknowledged, ascending. */
function lostTimes({ history }: RunIndex, lost: readonly OpIndex[]): ReadonlyMap<string, Times> {
  const { keys, key: codes, endUs } = history;
  const byKey = [...Map.groupBy(lost, (index) => keys[codes[index] ?? 0] ?? '')];
  return new Map(
    byKey.map(([key, all]) => [key, Float64Array.from(all, (index) => endUs[index] ?? 0).sort()]),
  );
}

/**
 * The id of the fault that took each lost write. A rollback takes all writes since some moment, so it
 * took those that came before its recovery, unless a later one survived. Any other went in its own time.
 */
function faultsThatTook(
  run: RunIndex,
  key: string,
  lostUs: Times,
  records: readonly FaultRecord[],
  rollbacks: ReadonlySet<IndexedFault>,
): readonly (string | undefined)[] {
  const kept = without(run.acknowledgedUs(key), lostUs);
  const recoveries = [...rollbacks]
    .toSorted((a, b) => a.beginUs - b.beginUs)
    .map(({ id, beginUs, endUs }) => {
      const ms = records.find((one) => one.id === id)?.timeline.firstAckMs;
      return { id, beginUs, recoveredUs: typeof ms === 'number' ? ms * 1000 : endUs };
    });
  return Array.from(lostUs, (us) => {
    const nextKeptUs = kept[firstFrom(kept, us)] ?? Infinity;
    const taker = recoveries.find((one) => us < one.recoveredUs && one.beginUs < nextKeptUs);
    return (taker ?? run.faults.findLast(({ beginUs }) => beginUs <= us) ?? run.faults[0])?.id;
  });
}

/** A cache evicts a ledger as a whole, and then nothing tells which of its writes a fault lost. */
function mayBeEvicted(run: RunIndex, key: string, lostUs: Times): boolean {
  return lostUs[0] === run.acknowledgedUs(key)[0] && cacheOf(run, key)?.wasEmptied === false;
}

function withoutLostWrites(run: RunIndex, lost: readonly (readonly [string, Times])[]): RunIndex {
  const served = new Map(
    lost.map(([key, lostUs]) => [key, servedTimes(run.faults, run.acknowledgedUs(key), lostUs)]),
  );
  return { ...run, acknowledgedUs: (key) => served.get(key) ?? run.acknowledgedUs(key) };
}

const longestFirst = (a: WriteGap, b: WriteGap) => b.toUs - b.fromUs - (a.toUs - a.fromUs);

/**
 * A key's acknowledgements without those that were given during a fault and lost by it. What a
 * fault takes from the time before it was service when it was written: a restart that loses
 * everything is data loss, and no outage as long as the run. So lost writes stay before the first
 * fault, and after the last surviving write before any later one.
 */
function servedTimes(faults: readonly IndexedFault[], acknowledged: Times, lost: Times): Times {
  const kept = without(acknowledged, lost);
  const lastEndUs = faults.at(-1)?.endUs;
  const spans = faults.map(({ beginUs, endUs }) => ({
    fromUs: beginUs,
    toUs: endUs === lastEndUs ? Infinity : (kept[firstFrom(kept, endUs) - 1] ?? -Infinity),
  }));
  return without(
    acknowledged,
    lost.filter((us) => spans.some(({ fromUs, toUs }) => fromUs <= us && us <= toUs)),
  );
}

/** Both are ascending, and `removed` is a part of `all`. */
function without(all: Times, removed: Times): Times {
  let next = 0;
  return all.filter((us) => {
    if (us !== removed[next]) return true;
    next++;
    return false;
  });
}

function describeGap(run: RunIndex, surviving: RunIndex, gap: WriteGap): SurvivingGap {
  const { key, fromUs, toUs } = gap;
  const within = ({ acknowledgedUs }: RunIndex) =>
    (key === null ? run.keys : [key]).reduce((count, name) => {
      const times = acknowledgedUs(name);
      return count + firstFrom(times, toUs, true) - firstFrom(times, fromUs);
    }, 0);
  return {
    key,
    fromMs: Math.round(fromUs / 1000),
    ms: Math.round((toUs - fromUs) / 1000),
    lost: within(run) - within(surviving),
    ended: toUs < Math.min(run.load?.toUs ?? 0, loadedUntilUs(run, key)),
  };
}

/** A shorter overlap of a gap and a hold is chance, ms. */
const minHeldMs = 500;
/** Writes may need this long to follow a promotion, so a release that soon did not end the gap, ms. */
const afterPromotionMs = 2000;

/** For how much of a gap the run kept a fault in force whose release ended it; null when none did. */
function heldMsOf(run: RunIndex, records: readonly FaultRecord[], gap: WriteGap): number | null {
  const spans = run.faults.flatMap((fault) => {
    const { id, name, traits, held, beginUs, releaseUs } = fault;
    // Beside a budget, the figure is the part that the budget leaves out.
    const hold = ownHold(run, fault);
    if (hold) return Math.round(lengthMs(gap) - lengthMs(withoutHold(gap, hold)));
    // A mild fault keeps nobody from writing, so its outage is not the run's doing.
    if (traits?.tolerated && !traits.refusesWrites) return [];
    if (!held && findFault(name).lastsMs === null) return [];
    if (releaseUs === null || releaseUs > gap.toUs) return [];
    const releaseMs = releaseUs / 1000;
    const masters = records.filter((one) => one.id === id && masteredShard(one.target) !== null);
    const waited = ({ timeline: { lastAckMs, firstAckMs, promotedMs } }: FaultRecord) =>
      (lastAckMs === null || firstAckMs === null || firstAckMs >= Math.floor(releaseMs)) &&
      (promotedMs === null || (lastAckMs !== null && releaseMs - promotedMs > afterPromotionMs));
    // The hold of a joint group, or of all pods, may be what put off the promotion.
    const holdsSuccessors = traits?.joint || findFault(name).class === 'all';
    const wasPutOff = ({ timeline }: FaultRecord): boolean =>
      (timeline.promotedMs ?? 0) > releaseMs;
    const isByHold = masters.some(waited) || (holdsSuccessors && masters.some(wasPutOff));
    if (masters.length > 0 && !isByHold) return [];
    return Math.round(releaseMs - Math.max(gap.fromUs, beginUs) / 1000);
  });
  // The restart after a full disk is the run's doing too.
  const restarts = run.faults
    .flatMap((fault) => ownRestart(run, fault) ?? [])
    .map(({ fromUs, toUs }) =>
      Math.round((Math.min(toUs, gap.toUs) - Math.max(fromUs, gap.fromUs)) / 1000),
    );
  const heldMs = Math.max(0, ...spans, ...restarts);
  return heldMs < minHeldMs ? null : heldMs;
}
