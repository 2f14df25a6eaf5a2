import { traitsOf } from '../../fault/catalogue.ts';
import type { FaultTarget } from '../../model/fault.ts';
import type { Contradiction, Finding } from '../../model/verdict/finding.ts';
import { wideningUs } from '../generators.ts';
import { isAcknowledged, type OpIndex } from '../history.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';

/**
 * Whether lost storage explains lost data. Data that is gone although its storage survived the
 * fault is a contradiction, which no claim excuses. Null means that the storage is gone too.
 */
export interface Storage {
  /** For one lost write. If an earlier write survived, the storage did too. */
  ofWrite(account: { readonly key: string }, lost: OpIndex): Contradiction | null;
  /** For all data of a key. */
  ofKey(key: string): Contradiction | null;
}

type Survived = 'yes' | 'no' | 'unknown';
type Shard = IndexedFault['expectation']['shards'][number];

/** The most serious of several contradictions, as a field of a finding. */
export function mostSevere(
  found: readonly (Contradiction | null)[],
): Pick<Finding, 'contradiction'> {
  if (found.includes('sure')) return { contradiction: 'sure' };
  return found.includes('possible') ? { contradiction: 'possible' } : {};
}

/**
 * Whether data outlives a joint group is just what the claim `majority` is about. The same holds
 * for `all` where the newest data is not on the disks that return first.
 */
export function leavesLossToClaims(fault: IndexedFault): boolean {
  return Boolean(fault.traits?.joint || traitsOf(fault).returnsOlderFiles);
}

export function storageOf(run: RunIndex): Storage {
  const { history } = run;
  const faults = run.faults.filter(({ injectedUs }) => injectedUs !== null);
  // There may be very many losses, so each shard's answer is computed only once.
  const survivals = new Map<Shard, Survived>();
  // Computed lazily, because only a lost write needs this map.
  let kept: ReadonlyMap<string, number> | null = null;
  const oldestUs = (key: string) => {
    kept ??= oldestOf(run);
    return kept.get(key) ?? Number.POSITIVE_INFINITY;
  };
  const canaries = keptCanaries(run);
  const survivalOf = (fault: IndexedFault, shard: Shard | undefined): Survived => {
    if (!shard) return 'unknown';
    // Surviving data from before the fault proves that the storage survived.
    const survives =
      run.keys.some((key) => run.covers(shard.name, key) && oldestUs(key) < fault.beginUs) ||
      canaries.some((key) => run.covers(shard.name, key));
    const survival =
      survivals.get(shard) ?? (survives ? 'yes' : storageSurvived(run, fault, shard));
    survivals.set(shard, survival);
    return survival;
  };
  const contradictionSince = (
    since: number,
    isOwner: (shard: Shard) => boolean,
  ): Contradiction | null => {
    const results = faults
      .filter(({ endUs }) => endUs >= since)
      .map((fault) => survivalOf(fault, fault.expectation.shards.find(isOwner)));
    if (results.includes('no')) return null;
    return results.includes('unknown') ? 'possible' : 'sure';
  };
  const ownerOf =
    (key: string) =>
    ({ name }: Shard) =>
      run.covers(name, key);
  const claimedUntilUs = faults.findLast(leavesLossToClaims)?.endUs;
  return {
    ofWrite(account, lost) {
      if (claimedUntilUs !== undefined && (history.startUs[lost] ?? 0) < claimedUntilUs)
        return null;
      if (oldestUs(account.key) < (history.startUs[lost] ?? 0)) return 'sure';
      const earliestUs = (history.endUs[lost] ?? 0) - 2 * wideningUs(history, lost);
      return contradictionSince(earliestUs, ownerOf(account.key));
    },
    ofKey: (key) =>
      claimedUntilUs === undefined
        ? contradictionSince(Number.NEGATIVE_INFINITY, ownerOf(key))
        : null,
  };
}

/** The canaries that were written before the first fault and were still there after the last one. */
function keptCanaries({ events }: RunIndex): readonly string[] {
  const reads = ofKind(events, 'canary').filter(
    ({ purpose, value }) => purpose === 'canary' && value !== null,
  );
  const survives = (key: string, was: string | null) =>
    reads.some((read) => read.stage === 'after' && read.key === key && read.value === was);
  const before = reads.filter(
    ({ stage, key, value }) => stage === 'before' && survives(key, value),
  );
  return [...new Set(before.map(({ key }) => key))];
}

/** When each key's first surviving write was acknowledged; without the keys of which none survived. */
function oldestOf({ history, keys, ledgers }: RunIndex): ReadonlyMap<string, number> {
  const oldest = new Map<string, number>();
  for (const key of keys) {
    let firstUs = Number.POSITIVE_INFINITY;
    for (const entry of ledgers.entriesOf(key) ?? []) {
      if (isAcknowledged(history, entry)) firstUs = Math.min(firstUs, history.endUs[entry] ?? 0);
    }
    if (Number.isFinite(firstUs)) oldest.set(key, firstUs);
  }
  return oldest;
}

/**
 * The data of a shard outlives a fault in a member that the fault did not touch, or on the volume
 * of one that came back.
 */
function storageSurvived(
  { topology, events }: RunIndex,
  fault: IndexedFault,
  shard: Shard,
): Survived {
  const idOf = (target: FaultTarget) => {
    const view = fault.before.views.get(target.uid);
    return target.nodeId ?? (view ? topology.identityOf(view) : null);
  };
  const targets = new Map(fault.targets.map((target) => [idOf(target), target]));
  const snapshots = ofKind(events, 'snapshot').filter(
    ({ faultId, stage }) => faultId === fault.id && stage === 'before',
  );
  const survivals = shard.members.map((id): Survived => {
    const target = targets.get(id);
    if (!target) return 'yes';
    const snapshot = snapshots.find(({ uid }) => uid === target.uid) ?? null;
    const survived = topology.storage(fault, target, snapshot);
    return survived === 'unknown' && lostItsFolder(events, fault, target) ? 'no' : survived;
  });
  if (survivals.includes('yes')) return 'yes';
  return survivals.includes('unknown') ? 'unknown' : 'no';
}

/** Whether the pod was replaced, and the server had reported a data folder that is on no claim. */
function lostItsFolder(
  events: RunIndex['events'],
  { id, after }: IndexedFault,
  { pod, uid }: FaultTarget,
): boolean {
  const profile = ofKind(events, 'server-profile').find(
    (one) => one.stage === 'before' && one.faultId === id && one.pod === pod,
  );
  const isKnown = profile?.settings.dir !== undefined;
  return isKnown && profile.container?.dataClaim === null && !after.pods.has(uid);
}

/** Whether one server's data outlives these faults of a joint group, in its process or on its claim. */
export function outlives(
  { events }: Pick<RunIndex, 'events'>,
  faults: readonly IndexedFault[],
  isServer: (target: FaultTarget) => boolean,
): Survived {
  for (const fault of faults) {
    const target = fault.targets.find((one) => one.role !== 'sentinel' && isServer(one));
    if (!target || traitsOf(fault).ends === 'never') continue;
    const { mayForget, persists } =
      ofKind(events, 'snapshot').find(
        ({ faultId, stage, pod }) =>
          faultId === fault.id && stage === 'before' && pod === target.pod,
      ) ?? {};
    if (persists === false) return 'no';
    if (mayForget !== false) return 'unknown';
  }
  return 'yes';
}
