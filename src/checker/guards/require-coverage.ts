/** Makes a pass inconclusive if the run did not observe all that it depends on. */
import { traitsOf } from '../../fault/catalogue.ts';
import { momentText } from '../../model/duration.ts';
import { changesReplicaCount } from '../../model/event/fault.ts';
import { checkTraits, type Observation } from '../../model/verdict/checks.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { livePods, type WorldState } from '../../topology/state.ts';
import { unloadedKeys } from '../generators.ts';
import { type IndexedFault, ofKind, type RunIndex, worldAt } from '../run-index.ts';
import { missingRefusals } from '../structure/auth.ts';
import { missingMetrics } from '../structure/metrics.ts';
import { spanAt } from './gaps.ts';

/**
 * For one check: which of the servers, shards and keys that it covers were not observed, in a few
 * words each. A check of a single fault gets that fault.
 */
type Missing = (run: RunIndex, fault: IndexedFault | null, finding: Finding) => readonly string[];

const missing: Readonly<Record<Observation, Missing>> = {
  nothing: () => [],
  'fault-targets': (run, fault) => (fault ? unconfirmed(run, fault) : []),
  'servers-before': (run, fault) => (fault ? unknownBefore(run, fault) : []),
  addresses: (run, fault) =>
    fault
      ? [
          ...unknownBefore(run, fault),
          ...run.topology.missingEvidence('ip-rewrite', fault, ofKind(run.events, 'snapshot')),
        ]
      : [],
  load: unloaded,
  'load-on-each-shard': shardsWithoutLoad,
  'reads-through-each-pod': unreadKeys,
  'counter-values': uncounted,
  canaries: unplanted,
  refusals: missingRefusals,
  scrapes: missingMetrics,
  subjects: (_run, _fault, { subjects = [] }) =>
    subjects.length > 0 ? [] : ['any part of the application at work'],
};

/**
 * Makes a pass inconclusive when not everything was observed, because the rest might
 * fail.
 */
export function requireCoverage(run: RunIndex, finding: Finding): Finding {
  if (finding.verdict !== 'pass') return finding;
  const fault = run.faults.find(({ id }) => id === finding.faultId) ?? null;
  const gaps = missing[checkTraits[finding.id].passNeeds](run, fault, finding);
  const { note: _, ...rest } = finding;
  if (run.eventsIncomplete !== null) {
    return {
      ...rest,
      verdict: 'inconclusive',
      doubt: 'unobserved',
      observed: run.eventsIncomplete,
    };
  }
  if (gaps.length === 0) return finding;
  return {
    ...rest,
    verdict: 'inconclusive',
    doubt: 'unobserved',
    observed: `no observation of ${gaps[0]}${gaps.length > 1 ? ` (and ${gaps.length - 1} more)` : ''}`,
    evidence: shortened([...gaps.map((gap) => `not observed: ${gap}`), ...finding.evidence]),
  };
}

/**
 * Servers that were not known right before the fault. Nothing about them can then be "as before".
 */
function unknownBefore({ gaps, events }: RunIndex, fault: IndexedFault): readonly string[] {
  // A pod that an upgrade removes is no longer in the expectation, although it was known.
  const rollout = ofKind(events, 'rollout').find(({ faultId }) => faultId === fault.id);
  const known = new Set([...fault.expectation.ids.keys(), ...(rollout?.resize.removed ?? [])]);
  const hidden = livePods(fault.before).filter(
    ({ name, uid }) =>
      !known.has(name) || spanAt(gaps?.servers.get(uid) ?? [], fault.beginUs) !== null,
  );
  const shards = fault.expectation.shards.length === 0 ? ['a shard before the fault'] : [];
  return [...hidden.map(({ name }) => `${name} right before the fault`), ...shards];
}

/** A fault that does something must be confirmed by its targets. */
function unconfirmed({ events, plan }: RunIndex, fault: IndexedFault): readonly string[] {
  if (traitsOf(fault.name).harmless) return [];
  if (fault.targets.length === 0) {
    // An upgrade that only adds pods stops none. The structure's checks require the new ones.
    // Whether an operator had to stop any is for `upgrade-accepted` to say.
    const rollout = ofKind(events, 'rollout').find(({ faultId }) => faultId === fault.id);
    const stopsNone =
      rollout &&
      (rollout.operator || plan.faults.skipsOwnRestart || changesReplicaCount(rollout.resize));
    return stopsNone ? [] : ['a target of the fault'];
  }
  return fault.targets
    .filter(({ uid }) => !fault.confirmed.has(uid))
    .map(({ pod }) => `whether it hit ${pod}`);
}

function shardsOf(run: RunIndex): readonly string[] {
  return run.faults[0]?.expectation.shards.map(({ name }) => name) ?? [];
}

/**
 * The shards without load. A user's app counts under a single key, wherever that is; our own app
 * has one for each shard.
 */
function shardsWithoutLoad(run: RunIndex): readonly string[] {
  if (!ownApp(run)) return run.keys.length > 0 ? [] : ['a key under load'];
  const keys = run.keys.filter((key) => run.slotOf.has(key));
  return shardsOf(run)
    .filter((shard) => !keys.some((key) => run.covers(shard, key)))
    .map((shard) => `a key of ${shard} under load`);
}

function ownApp(run: RunIndex): boolean {
  return ofKind(run.events, 'app').every(({ own }) => own);
}

/** The pods that must be asked at the end; null when they are unknown. */
function podsAtTheEnd(run: RunIndex): readonly string[] | null {
  if (run.gaps && spanAt(run.gaps.pods, run.endUs) !== null) return null;
  const world: WorldState = worldAt(run.events, run.endUs);
  return run.topology.seeds(world).map(({ name }) => name);
}

/** Keys that were not read through every pod after the load. */
function unreadThroughPods(run: RunIndex, keys: readonly string[]): readonly string[] {
  const pods = podsAtTheEnd(run);
  if (pods === null) return ['the pods at the end'];
  const answered = new Set(
    ofKind(run.events, 'canary')
      .filter(({ stage, error }) => stage === 'after' && error === null)
      .map(({ key, seed }) => `${key} ${seed}`),
  );
  return keys.flatMap((key) =>
    pods.filter((pod) => !answered.has(`${key} ${pod}`)).map((pod) => `${key} through ${pod}`),
  );
}

function unreadKeys(run: RunIndex): readonly string[] {
  const canaries = canaryKeys(run);
  if (canaries.length === 0) return ['a canary'];
  return unreadThroughPods(run, [...run.keys, ...canaries]);
}

function canaryKeys(run: RunIndex): readonly string[] {
  const reads = ofKind(run.events, 'canary').filter(({ purpose }) => purpose === 'canary');
  return [...new Set(reads.map(({ key }) => key))];
}

/** Canaries that were not read before the fault, and shards without one. */
function unplanted(run: RunIndex): readonly string[] {
  const keys = canaryKeys(run);
  const planted = new Set(
    ofKind(run.events, 'canary')
      .filter(({ purpose, stage }) => purpose === 'canary' && stage === 'before')
      .filter(({ value, expected }) => value !== null && value === expected)
      .map(({ key }) => key),
  );
  const bare = shardsOf(run).filter((shard) => ![...planted].some((key) => run.covers(shard, key)));
  return [
    ...keys.filter((key) => !planted.has(key)).map((key) => `${key} before the fault`),
    ...bare.map((shard) => `a canary of ${shard}`),
  ];
}

/** Keys of the load for which the first value, the last value or the ledger was not read. */
function uncounted(run: RunIndex): readonly string[] {
  const begun = new Set(ofKind(run.events, 'initial').map(({ key }) => key));
  const read = new Set(
    ofKind(run.events, 'counter-read')
      .filter(({ stage, value }) => stage === 'after' && value !== null)
      .map(({ key }) => key),
  );
  const ours = ownApp(run);
  const unread = run.keys.flatMap((key) => [
    ...(begun.has(key) ? [] : [`${key} before the load`]),
    ...(read.has(key) ? [] : [`${key} after the load`]),
    ...(ours && run.ledgers.entriesOf(key) === null ? [`the whole ledger of ${key}`] : []),
  ]);
  return [...unread, ...unloaded(run, null)];
}

/** Keys whose generators were all gone before the end of the fault's span, or of the load. */
function unloaded(run: RunIndex, fault: IndexedFault | null): readonly string[] {
  return unloadedKeys(run, fault?.endUs).map(
    ({ key, last }) =>
      `${key} under load after ${momentText(last.reportedUntilUs)}, when generator ${last.index} stopped reporting`,
  );
}
