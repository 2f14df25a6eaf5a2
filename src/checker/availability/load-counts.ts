import { firstFrom } from '../../model/ascending.ts';
import { masteredShards } from '../../model/fault.ts';
import { isUnreported, outcomeCodes } from '../history.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';
import type { Recovery } from '../structure/convergence.ts';

/** How many requests there were around one fault. */
export interface LoadCounts {
  /** Acknowledged requests before the fault, by key. */
  readonly before: ReadonlyMap<string, number>;
  /** Requests from the injection until the recovery; null without load or injection. */
  readonly during: {
    readonly scheduled: number;
    readonly started: number;
    /** Requests that started for keys of the victim's shard; null when it had no key. */
    readonly victims: number | null;
    /** How many the schedule had for these keys. */
    readonly victimsScheduled: number;
  } | null;
  /** Acknowledged requests of all keys after the recovery; null without one. */
  readonly after: number | null;
}

export function loadCounts(run: RunIndex, fault: IndexedFault, recovery: Recovery): LoadCounts {
  return {
    // Both ends of the period are included.
    before: new Map(
      run.keys.map((key) => [key, firstFrom(run.acknowledgedUs(key), fault.beginUs, true)]),
    ),
    during: during(run, fault, recovery),
    after: recovery.recoveredUs === null ? null : after(run, recovery.recoveredUs, fault.endUs),
  };
}

function during(run: RunIndex, fault: IndexedFault, recovery: Recovery): LoadCounts['during'] {
  const { load, history } = run;
  if (load === null || fault.injectedUs === null) return null;
  const fromUs = fault.injectedUs;
  const toUs = Math.min(recovery.recoveredUs ?? fault.endUs, load.toUs);
  const first = firstFrom(history.startUs, fromUs);
  const end = Math.max(first, firstFrom(history.startUs, toUs, true));
  const shards = masteredShards(fault.targets);
  const isVictim = history.keys.map((key) => shards.some((shard) => run.covers(shard, key)));
  let started = 0;
  let victims = 0;
  for (let index = first; index < end; index++) {
    if (isUnreported(history, index)) continue;
    started++;
    if (isVictim[history.key[index] ?? 0]) victims++;
  }
  // The load follows a schedule whatever the servers do, so its rate tells how many requests there
  // should have been.
  const scheduled = ((toUs - fromUs) / 1e6) * run.plan.load.rate;
  const share = isVictim.filter(Boolean).length / Math.max(1, isVictim.length);
  return {
    scheduled,
    started,
    victims: shards.length === 0 ? null : victims,
    victimsScheduled: scheduled * share,
  };
}

function after({ history }: RunIndex, fromUs: number, toUs: number): number {
  const { outcome, startUs, endUs } = history;
  const end = firstFrom(startUs, toUs, true);
  let count = 0;
  for (let index = firstFrom(startUs, fromUs); index < end; index++) {
    if (outcome[index] === outcomeCodes.ok && (endUs[index] ?? 0) <= toUs) count++;
  }
  return count;
}
