import { findFault, traitsOf } from '../../fault/catalogue.ts';
import type { FaultRecord, FaultTarget, RecoveryMode } from '../../model/fault.ts';
import { masteredShard } from '../../model/fault.ts';
import type { Report } from '../../model/report.ts';
import { plural } from './plural.ts';

/** The outcome of a fault, in a word or two. */
const outcomes: Readonly<Record<RecoveryMode, string>> = {
  promoted: 'replica took over',
  restarted: 'came back in its old role',
  wiped: 'came back empty',
  drifted: 'roles changed',
  unrecovered: 'not recovered',
};

type Outcome = Pick<FaultRecord, 'mode' | 'handover' | 'missed'>;

/** Whether a planned handover is how the fault ended. */
export function endedByHandover({ mode, handover }: Outcome): boolean {
  return handover === true && mode === 'promoted';
}

export function outcomeName(fault: Outcome): string {
  if (fault.missed) return 'not hit';
  return endedByHandover(fault) ? 'planned handover' : outcomes[fault.mode];
}

/** The recovery mode for a heading. A fault that ends no process restarts nothing. */
export function modeName(fault: Outcome & Pick<FaultRecord, 'name'>): string {
  if (fault.missed) return outcomeName(fault);
  if (fault.mode === 'restarted' && traitsOf(fault.name).ends === 'never') return 'kept its role';
  return endedByHandover(fault) ? 'handover' : fault.mode;
}

/** The predicted promotion, which is for a master that is lost and not for one that hands over. */
export function shownPrediction({
  handover,
  missed,
  predictedMs,
}: FaultRecord): FaultRecord['predictedMs'] {
  return handover || missed ? null : predictedMs;
}

const roles = {
  master: 'Master',
  slave: 'Replica',
  sentinel: 'Sentinel',
  proxy: 'Proxy',
} as const;

/** A headline names at most this many pods. */
const fewPods = 2;
/** With more kinds of faults a headline only counts them. */
const fewKinds = 2;

/** `Master redis-0 deleted`, `6 pods restarted one by one`: one fault with all its targets. */
function faultText(targets: readonly FaultRecord[]): string {
  const [first] = targets;
  if (!first) return '';
  const partly = partlyHitText(targets);
  if (partly !== null) return `${targets.length} pods: ${partly}`;
  const pods = [...new Set(targets.map(({ target }) => target.pod))];
  const who =
    pods.length === 1
      ? `${roles[first.target.role]} ${first.target.pod}`
      : pods.length <= fewPods
        ? pods.join(' and ')
        : `${pods.length} pods`;
  const zone = zonesText(targets);
  return `${who} ${zone === null ? victimsWere(first.name, targets) : `lost with ${zone}`}`;
}

/** What happened to the targets of the faults of this name: `deleted`, `upgraded or removed`. */
export function victimsWere(name: FaultRecord['name'], records: readonly FaultRecord[]): string {
  const targets = records.filter((record) => record.name === name);
  if (findFault(name).rollsTo && targets.every(({ missed }) => missed)) {
    return 'not replaced by the rollout';
  }
  if (!targets.some(({ removed }) => removed)) return traitsOf(name).victimWas + paceText(targets);
  return targets.every(({ removed }) => removed) ? 'removed by a scale-in' : 'upgraded or removed';
}

/** How a rollout was seen to take its pods; empty for any other fault. */
function paceText(targets: readonly FaultRecord[]): string {
  const seen = targets.flatMap(({ podsDown }) => podsDown ?? []);
  if (seen.length < 2) return '';
  const most = Math.max(...seen);
  return most > 1 ? `, ${most} at once` : ' one by one';
}

/** `upgrade hit only redis-5`, for one fault's targets; null unless it hit some and missed others. */
export function partlyHitText(targets: readonly FaultRecord[]): string | null {
  const hit = targets.filter(({ missed }) => !missed);
  const [first] = hit;
  if (!first || hit.length === targets.length) return null;
  const pods = hit.map(({ target }) => target.pod);
  const who = pods.length <= fewPods ? pods.join(' and ') : `${pods.length} of them`;
  return `${first.name} hit only ${who}`;
}

/** `zone eu-1a`, `zones eu-1a and eu-1b`: what these faults powered off; null when no zone. */
export function zonesText(faults: readonly Pick<FaultRecord, 'zone'>[]): string | null {
  const zones = [...new Set(faults.flatMap(({ zone }) => zone ?? []))];
  return zones.length === 0
    ? null
    : `${zones.length === 1 ? 'zone' : 'zones'} ${zones.join(' and ')}`;
}

/** `master-delete`, `zone-outage (eu-1a)`. */
export function faultName({ name, zone }: Pick<FaultRecord, 'name' | 'zone'>): string {
  return zone === undefined ? name : `${name} (${zone})`;
}

/** Several faults: `Master deleted 5 times`, `Pods frozen twice and killed`; two of two kinds each with its targets. */
export function faultsText(faults: readonly (readonly FaultRecord[])[]): string {
  const kinds = Map.groupBy(
    faults.flatMap(([first]) => first?.name ?? []),
    (name) => name,
  );
  const zones = zonesText(faults.flat());
  const where = zones === null ? '' : ` (${zones})`;
  if (kinds.size > fewKinds) return `${faults.length} faults injected${where}`;
  if (kinds.size === faults.length) return faults.map(faultText).join('; ');
  const [role, ...more] = new Set(faults.flat().map(({ target }) => target.role));
  const who = role !== undefined && more.length === 0 ? roles[role] : 'Pods';
  const verbs = Map.groupBy([...kinds.values()].flat(), (name) => victimsWere(name, faults.flat()));
  const actions = [...verbs].map(([verb, { length }]) => `${verb}${timesText(length)}`);
  return `${who} ${actions.join(' and ')}${where}`;
}

function timesText(count: number): string {
  return count === 1 ? '' : count === 2 ? ' twice' : ` ${count} times`;
}

function outcomeClause(fault: FaultRecord): string {
  if (fault.missed) return 'were not hit';
  if (endedByHandover(fault)) return 'handed over to a replica';
  return {
    promoted: 'were replaced by a promoted replica',
    restarted: 'came back in the same role',
    wiped: 'came back empty',
    drifted: 'left the roles changed',
    unrecovered: fault.removed ? 'were removed' : 'left the set-up unhealthy',
  }[fault.mode];
}

/** `of 3 targets, 1 was replaced by a promoted replica and 2 came back in the same role`. */
export function countedOutcomes(faults: readonly FaultRecord[]): string {
  const clauses = [...Map.groupBy(faults, outcomeClause)].map(
    ([clause, { length }]) => `${length} ${length === 1 ? clause.replace('were', 'was') : clause}`,
  );
  return `of ${plural(faults.length, 'target')}, ${clauses.join(clauses.length > 2 ? ', ' : ' and ')}`;
}

/** `master of slots 0-5460`, `a replica`: the role of a target. */
export function targetText(target: FaultTarget): string {
  const shard = masteredShard(target);
  if (target.role === 'proxy') return 'a proxy';
  if (target.role === 'sentinel') return 'a Sentinel';
  if (target.role !== 'master') return 'a replica';
  if (shard === null) return 'a master';
  return /^\d/.test(shard) ? `master of slots ${shard}` : `master of ${shard}`;
}

/**
 * What was done, in a line that needs no other: `Master redis-0 deleted`, `Master deleted 5 times`.
 */
export function doneText(report: Report): string {
  const { faults } = withoutRefusedUpgrade(report);
  const isRefused = refusalOf(report) !== undefined;
  const [alone, after] =
    refusalOf(report)?.cause?.id === 'upgrade-hook-failed'
      ? ['A hook failed and stopped the upgrade', 'upgrade stopped by a failed hook']
      : ['The API server refused the upgrade', 'upgrade refused'];
  const done = [...Map.groupBy(faults, ({ id }) => id).values()];
  const [first] = done;
  if (!first) return isRefused ? alone : withoutFault(report);
  const text = done.length === 1 ? faultText(first) : faultsText(done);
  return isRefused ? `${text}; ${after}` : text;
}

function refusalOf({ checks }: Report) {
  return checks.find(
    ({ cause }) => cause?.id === 'change-refused' || cause?.id === 'upgrade-hook-failed',
  );
}

/** A refused upgrade has records for the pods that it would have replaced, but hit none of them. */
export function withoutRefusedUpgrade(report: Report): Report {
  const refused = refusalOf(report);
  return { ...report, faults: report.faults.filter(({ id }) => id !== refused?.faultId) };
}

function withoutFault({ verdict, checks }: Report): string {
  if (checks.some((check) => check.id === 'upgrade-accepted')) {
    return 'New set-up applied without stopping a pod';
  }
  if (verdict === 'inconclusive') return 'No fault injected';
  return checks.some(({ id, verdict: found }) => id === 'topology-formed' && found !== 'pass')
    ? 'The set-up was unhealthy before any fault'
    : 'Checked without injecting a fault';
}

/** Each fault with all its targets: `two-masters of redis-0 and redis-1`. */
export function injectedFaults({
  faults,
}: Report): readonly { readonly id: string; readonly name: string; readonly text: string }[] {
  return [...new Set(faults.map(({ id }) => id))].map((id) => {
    const targets = faults.filter((record) => record.id === id);
    const pods = targets.map(({ target }) => target.pod);
    const listed = [pods.slice(0, -1).join(', '), ...pods.slice(-1)].filter((some) => some !== '');
    const name = targets[0]?.name ?? '';
    return { id, name, text: `${name} of ${listed.join(' and ')}` };
  });
}
