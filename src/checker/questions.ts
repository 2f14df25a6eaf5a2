/** Answers the questions that a live run asks about its evidence so far. */

import { type AcknowledgedCounts, acknowledgedSince } from '../model/acknowledged-tally.ts';
import type { RunEvent } from '../model/event.ts';
import { masteredShard } from '../model/fault.ts';
import { areTogether } from '../model/fault-step.ts';
import { isFailure } from '../model/verdict/finding.ts';
import { lacksElection } from './availability/eligible.ts';
import { masterReturn } from './availability/master-return.ts';
import { takeovers } from './availability/takeovers.ts';
import { isHandoverOf, momentsOf } from './availability/timeline.ts';
import { stallWindows } from './data/loss-window.ts';
import { destroyedShards } from './data/restore.ts';
import { withClaims } from './expectations.ts';
import { applyEvidenceSteps } from './guards/evidence-steps.ts';
import { failingBaseline } from './guards/failing-baseline.ts';
import { baselineShortfall, observationShortfall } from './guards/shortfall.ts';
import { type History, historyOf } from './history.ts';
import { indexEvidence } from './index-evidence.ts';
import { phaseUs } from './phases.ts';
import { type Evidence, type RunIndex, worldAt } from './run-index.ts';
import { convergenceFindings, recoveryOf } from './structure/convergence.ts';
import { hasMissedDeadline } from './structure/missed-deadline.ts';
import { hasFailedFault, mayBeUndecided, undecidedFaults } from './undecided.ts';

interface EvidenceSoFar extends Evidence {
  readonly nowUs: number;
}

/** Arguments and answers must be plain data, because they pass between threads. */
const questions = {
  mayBeUndecided,
  undecidedFaults,
  hasFailedFault,
  hasFailedForGood,
  stallReplacedMaster,
  wasHandedOver,
  hasMissedReturn,
  lacksElection: (soFar: EvidenceSoFar) => lacksElection(indexSoFar(soFar)),
  destroyedKeys,
  hasMissedDeadline: (soFar: EvidenceSoFar) => hasMissedDeadline(indexSoFar(soFar)),
  baselineShortfall: (soFar: EvidenceSoFar) => baselineShortfall(indexSoFar(soFar)),
  failingBaseline: (soFar: EvidenceSoFar) => failingBaseline(indexSoFar(soFar)),
  observationShortfall: (soFar: EvidenceSoFar, keyCount: number, counts?: AcknowledgedCounts) =>
    observationShortfall(
      indexSoFar(soFar),
      counts ? { keyCount, acknowledgedSince: (us) => acknowledgedSince(counts, us) } : null,
    ),
};

export type Questions = typeof questions;

/** The other questions get no requests. */
export const needsHistory: ReadonlySet<keyof Questions> = new Set([
  'undecidedFaults',
  'hasFailedFault',
  'failingBaseline',
]);

/** A question, with all of the evidence but the events. */
export interface Question extends Pick<EvidenceSoFar, 'plan' | 'topology' | 'nowUs'> {
  readonly name: keyof Questions;
  readonly args: readonly unknown[];
  readonly columns: Omit<History, 'ids'> | null;
}

export function answerOf(
  events: readonly RunEvent[],
  { name, args, columns, ...rest }: Question,
): unknown {
  const soFar: EvidenceSoFar = { ...rest, events, operations: { ...historyOf([]), ...columns } };
  return Reflect.apply(questions[name], null, [soFar, ...args]);
}

/** The checker's view of the evidence, as if the run ended now. */
export function indexSoFar({ nowUs, ...evidence }: EvidenceSoFar): RunIndex {
  const now = { kind: 'note', text: '', atUs: nowUs } as const;
  return indexEvidence({ ...evidence, events: [...evidence.events, now] });
}

/** Whether the set-up is still broken after the last fault, by a failure without doubt or excuse. */
function hasFailedForGood(evidence: Evidence): boolean {
  const run = indexEvidence(evidence);
  const fault = run.faults.at(-1);
  const world = worldAt(run.events, Number.POSITIVE_INFINITY);
  if (!fault || run.topology.violations(world, fault.expectation).length === 0) return false;
  return convergenceFindings(run, fault, recoveryOf(run, fault))
    .map((finding) => withClaims(applyEvidenceSteps(run, finding), fault, run.plan.faults.claims))
    .some(isFailure);
}

/**
 * Whether a healthy master was replaced while the host was stalled. That makes counters repeat too,
 * and the checker does not hold it against the set-up.
 */
function stallReplacedMaster(evidence: Evidence): boolean {
  const run = indexEvidence(evidence);
  const load = { fromUs: phaseUs(run.events, 'load-before', 'begin') ?? 0, toUs: run.endUs };
  return stallWindows({ ...run, takeovers: takeovers({ ...run, load }) }).length > 0;
}

/** Whether the fault stood alone and every master that it hit handed over. */
function wasHandedOver(soFar: EvidenceSoFar, id: string, timing: RunIndex['timing']): boolean {
  const { events, topology, faults, plan } = indexSoFar(soFar);
  const fault = faults.find((one) => one.id === id);
  if (!fault || faults.some((one) => areTogether(plan.faults, id, one.id) && one !== fault))
    return false;
  const masters = fault.targets.filter((target) => masteredShard(target) !== null);
  const run = { events, topology, timing };
  return masters.length > 0 && masters.every((target) => isHandoverOf(run, fault, target));
}

function hasMissedReturn(soFar: EvidenceSoFar, id: string): boolean {
  const run = indexSoFar(soFar);
  const fault = run.faults.find((one) => one.id === id);
  return (fault?.targets ?? []).some(
    (target) =>
      fault &&
      masterReturn(run, fault, target, momentsOf(run, fault, [], target))?.aim === 'missed',
  );
}

/** Those of the keys of which a fault destroyed every copy. */
function destroyedKeys(evidence: Evidence, keys: readonly string[]): readonly string[] {
  const run = indexEvidence(evidence);
  const shards = run.faults.flatMap(destroyedShards);
  return keys.filter((key) => shards.some((shard) => run.covers(shard, key)));
}
