/** Collects the findings and figures of one fault. */
import { traitsOf } from '../../fault/catalogue.ts';
import { type FaultRecord, type FaultTarget, masteredShard } from '../../model/fault.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { successorOf } from '../../topology/successor.ts';
import { applies } from '../expectations.ts';
import { spanAt } from '../guards/gaps.ts';
import { withGeneratorStalls } from '../guards/generator-stalls.ts';
import { landedFinding } from '../guards/landed.ts';
import { loadFinding } from '../guards/load.ts';
import type { DataEffects } from '../load-analysis.ts';
import { lostZone } from '../lost-power.ts';
import {
  concurrentFaults,
  type IndexedFault,
  isFirstOfGroup,
  ofKind,
  type RunIndex,
} from '../run-index.ts';
import { withBystanders } from '../structure/bystanders.ts';
import { convergenceFindings, type Recovery, recoveryOf } from '../structure/convergence.ts';
import { mergeResult } from '../structure/endpoint-result.ts';
import { withFirstStep } from '../structure/first-step.ts';
import { withForeignCopy } from '../structure/foreign-copy.ts';
import { withPlainClients } from '../structure/plain-clients.ts';
import { servicesThatRefuseWrites } from '../structure/refused-clients.ts';
import { upgradeFinding } from '../structure/upgrade.ts';
import { appConsumersFinding } from './app-consumers.ts';
import { doseFigures } from './dose-figures.ts';
import { ownRestart } from './full-disk.ts';
import { missedHandover } from './graceful-stop.ts';
import { masterReturn, wasRaceSeen } from './master-return.ts';
import { withBudgetFor } from './outage/budget.ts';
import { withOpenEnd } from './outage/open-end.ts';
import { outageFinding } from './outage/outage.ts';
import { withPersistentErrors } from './outage/persistent-errors.ts';
import { neverServedAgain } from './outage/served-again.ts';
import { predictionOf, promotionFinding } from './promotion.ts';
import { modeOf } from './recovery-mode.ts';
import { deletionsInRollout } from './rollout-deletions.ts';
import { withStaleReplicas } from './stale-replicas.ts';
import { isHandoverOf, isMissed, type Moments, momentsOf, timelineOf } from './timeline.ts';
import { withEarlyRestart } from './tolerated.ts';

/** Everything that the report says about one fault. */
export interface FaultAccount {
  readonly fault: IndexedFault;
  readonly recovery: Recovery;
  readonly victims: readonly Victim[];
  readonly findings: readonly Finding[];
}

/** One victim of a fault, with its own moments and its own record in the report. */
interface Victim {
  readonly target: FaultTarget;
  readonly moments: Moments;
  readonly record: FaultRecord;
}

export function faultAccounts(
  run: RunIndex,
  effects: DataEffects,
  dataKept: Finding | null,
): readonly FaultAccount[] {
  // Canaries are read only at the end, and the counters tell which fault took the data.
  const isGone = dataKept?.verdict === 'fail';
  const guilty = isGone ? effects.rollbacks : null;
  const took = (fault: IndexedFault) =>
    guilty !== null && (guilty.size > 0 ? guilty.has(fault) : fault === run.faults.at(-1));
  return run.faults.map((fault) => {
    const recovery = recoveryOf(run, fault);
    const victims = fault.targets.map((target): Victim => {
      const moments = momentsOf(run, fault, recovery.parts, target);
      const of = { target, moments, recovery };
      return { target, moments, record: recordOf(run, fault, of, effects, took(fault)) };
    });
    const found = findingsOf(run, fault, recovery, victims);
    return {
      fault,
      recovery,
      victims,
      findings: withStaleReplicas(run, fault, victims, withForeignCopy(run, fault, found)),
    };
  });
}

/** When the last of the masters that were hit took writes again; null while one of them does not. */
function lastTakingWrites(victims: readonly Victim[]): number | null {
  const masters = victims.filter(({ target }) => masteredShard(target) !== null);
  const moments = masters.map(({ moments }) => moments.firstAckUs ?? Number.POSITIVE_INFINITY);
  const lastUs = Math.max(...moments);
  return Number.isFinite(lastUs) ? lastUs : null;
}

/** `outage-within-budget` for the run's load; null where it does not apply. */
export function faultOutage(
  whole: RunIndex,
  { fault, recovery, victims }: Omit<FaultAccount, 'findings'>,
): Finding | null {
  const run = withBudgetFor(whole, fault);
  const budgeted =
    run.plan.assert.outageBudgetMs !== null || applies('outage-within-budget', fault);
  const isJoint = fault.traits?.joint;
  if (isJoint && !isFirstOfGroup(run, fault)) return null;
  if (isJoint && !budgeted) {
    // A master that took writes between the faults may have gone before the app found it.
    const targets = concurrentFaults(run, fault).flatMap((one) => one.targets);
    return neverServedAgain(run, { ...fault, targets }, recovery.recoveredUs);
  }
  if (!budgeted) return neverServedAgain(run, fault, lastTakingWrites(victims));
  const ofGaps = outageFinding(run, fault, (isJoint ? null : victims[0]?.moments) ?? nobodyAway);
  // The run's own restart replaces the connections, which ends errors that would have lasted.
  const restart = ownRestart(run, fault);
  const beforeRestart = withPersistentErrors(
    run,
    { ...fault, endUs: restart?.fromUs ?? fault.endUs },
    { recoveredUs: restart?.watchedFromUs ?? null },
    ofGaps,
  );
  const last = (isJoint && concurrentFaults(run, fault).at(-1)) || fault;
  return withOpenEnd(run, last, withPersistentErrors(run, fault, recovery, beforeRestart));
}

function findingsOf(
  run: RunIndex,
  fault: IndexedFault,
  recovery: Recovery,
  victims: readonly Victim[],
): readonly Finding[] {
  const landed = landedFinding(run, fault);
  const upgrade = upgradeFinding(run, fault);
  const injection = upgrade ? [landed, withFirstStep(run, fault, upgrade)] : [landed];
  // If a fault was never injected, there is nothing else to check.
  if (fault.injectedUs === null) return injection;
  // What holds again after faults that overlap is judged once, from the first of them on.
  const isFirst = isFirstOfGroup(run, fault);
  if (fault.traits?.joint && !isFirst) return injection;
  const snapshots = ofKind(run.events, 'snapshot');
  const refined = (finding: Finding) => run.topology.refine(finding, fault, snapshots);
  const promotions =
    applies('promotion', fault) || traitsOf(fault).tolerated
      ? victims.flatMap((victim) => promotionFinding(run, fault, victim) ?? [])
      : [];
  const outage = withGeneratorStalls(run, fault, (one) =>
    faultOutage(one, { fault, recovery, victims }),
  );
  const converged = isFirst ? convergenceFindings(run, fault, recovery) : [];
  const structural = converged.map((finding) => {
    // If nobody knows the addresses at the end, there is nothing to compare with.
    if (finding.id === 'ip-rewrite' && spanAt(run.gaps?.pods ?? [], fault.endUs) === null) {
      return refined(finding);
    }
    if (finding.id === 'topology-converged') {
      return withEarlyRestart(
        run,
        fault,
        withBystanders(run, fault, finding, recovery.recoveredUs),
      );
    }
    const drifted =
      finding.id === 'replication-restored' &&
      victims.some(({ record }) => record.mode === 'drifted');
    return drifted && finding.verdict === 'pass' ? { ...finding, note: driftNote } : finding;
  });
  const consumers = withGeneratorStalls(run, fault, (one) =>
    appConsumersFinding(one, fault, recovery.recoveredUs),
  );
  const withClients = isFirst ? withPlainClients(run, fault, recovery.recoveredUs, structural) : [];
  return [
    ...injection,
    loadFinding(run, fault, recovery),
    ...promotions,
    ...servicesThatRefuseWrites(run, fault).reduce(mergeResult, withClients),
    ...(outage ? [outage] : []),
    ...(consumers ? [consumers] : []),
  ];
}

const nobodyAway = { promotedUs: null, lastAckUs: null, firstAckUs: null };
const driftNote =
  'a replica moved to another master, so the shards consist of other servers than before';

function recordOf(
  run: RunIndex,
  fault: IndexedFault,
  of: Pick<Victim, 'target' | 'moments'> & { readonly recovery: Recovery },
  effects: DataEffects,
  tookCanaries: boolean,
): FaultRecord {
  const { target, moments } = of;
  const successor = successorOf(run.topology, fault.after, target, fault.expectation);
  const zone = lostZone(fault, target.uid);
  const mode = modeOf(run, fault, of, effects, tookCanaries);
  const returned = masterReturn(run, fault, target, moments);
  const upgrades = ofKind(run.events, 'rollout').filter(({ faultId }) => faultId === fault.id);
  const isRemoved =
    upgrades[0]?.refusal === null && upgrades[0].resize.removed.includes(target.pod);
  const deletion = deletionsInRollout(fault, run.events).find(({ pod }) => pod.uid === target.uid);
  return {
    id: fault.id,
    name: fault.name,
    hold: fault.hold,
    target,
    ...(zone !== null && { zone }),
    mode,
    ...(mode === 'restarted' && isMissed(fault, target, moments) && { missed: true }),
    ...(deletion && { podsDown: deletion.podsDown }),
    ...(isRemoved && { removed: true }),
    ...(isHandoverOf(run, fault, target) ? { handover: true } : {}),
    ...(missedHandover(run, fault, target) && { missedHandover: true }),
    ...(fault.traits?.joint && { joint: true }),
    ...(returned && { return: returned }),
    ...(wasRaceSeen(run, fault, target, moments) && { isRaceOpen: true }),
    timeline: timelineOf(moments),
    ...(target === fault.targets[0] && doseFigures(run, fault)),
    predictedMs: target.role === 'master' ? predictionOf(run, fault) : null,
    oldIp: target.ip || null,
    newIp: successor?.ips[0] ?? null,
    ...(fault.draws.length > 0 ? { draws: fault.draws } : {}),
  };
}
