/** The check `promotion`: whether a replica took over, and in time. */
import { tiltsOf } from '../../expectations/host-stall.ts';
import { tiltAfterHealingMs } from '../../expectations/tilt-allowance.ts';
import { promotionAfter, traitsOf } from '../../fault/catalogue.ts';
import { mayForceElection } from '../../model/default-faults.ts';
import { formatMs, momentText, type Span } from '../../model/duration.ts';
import type { FaultTarget, Prediction } from '../../model/fault.ts';
import { masteredShard } from '../../model/fault.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Doubt, Finding } from '../../model/verdict/finding.ts';
import type { NodeView } from '../../model/view.ts';
import { successorOf } from '../../topology/successor.ts';
import { doubtOfMissing } from '../guards/doubt.ts';
import { stalledMs } from '../guards/host-stalls.ts';
import {
  concurrentFaults,
  during,
  type IndexedFault,
  ofKind,
  type RunIndex,
} from '../run-index.ts';
import { electionsLostByChance } from './elections.ts';
import { restartedAtUs } from './restarted.ts';
import { isHandedOver, isHandoverOf, isMissed, type Moments } from './timeline.ts';
import { toleratedFinding } from './tolerated.ts';
import { unheardSurvivors } from './unheard-survivors.ts';
import { isFailoverImpossible } from './votes.ts';

/**
 * The prediction for a fault, computed from the node timeout if the fault recorded none. Null when
 * the node timeout is a guess.
 */
export function predictionOf(run: RunIndex, fault: IndexedFault): Prediction | null {
  if (!run.timingKnown) return null;
  return fault.predicted ?? promotionAfter(fault, fault.targets, run.timing);
}

/**
 * `promotion` for one victim: a replica took over from a held master while it was down. After a
 * plain delete either outcome is right. Null when the victim was no master, because the check does
 * not apply.
 */
export function promotionFinding(
  run: RunIndex,
  fault: IndexedFault,
  { target, moments }: { readonly target: FaultTarget; readonly moments: Moments },
): Finding | null {
  const shard = masteredShard(target);
  if (shard === null || run.timing.promotion === null) return null;
  if (traitsOf(fault).tolerated)
    return toleratedFinding(run, fault, masterLines(run, fault, target, moments), moments);
  const { held } = fault;
  const prediction = predictionOf(run, fault);
  const againUs = held ? restartedAtUs(run.events, fault, target) : null;
  if (againUs !== null && againUs < (moments.promotedUs ?? Number.POSITIVE_INFINITY)) {
    return {
      id: 'promotion',
      expected: 'a promotion only if it was silent for long enough',
      evidence: masterLines(run, fault, target, moments),
      faultId: fault.id,
      ...startedAgainResult(run, fault, target, againUs),
    };
  }
  const finding = {
    id: 'promotion' as const,
    expected: held
      ? `a replica has taken over from ${target.pod} while it is ${endsNever(fault) ? 'silent' : 'down'}${prediction ? `, predicted ${formatMs(prediction.lowMs)} to ${formatMs(prediction.highMs)} after ${endsNever(fault) ? 'the fault' : 'its exit'}` : ''}`
      : traitsOf(fault).budgetsFromHealing
        ? 'a promotion only if the fault stops the server'
        : 'a promotion only if the pod was away for long enough',
    evidence: masterLines(run, fault, target, moments),
    faultId: fault.id,
  };
  const result = held
    ? heldResult(run, fault, moments, prediction)
    : naturalResult(run, fault, target, moments, prediction);
  return result.verdict === 'pass' && isHandoverOf(run, fault, target)
    ? { ...finding, ...handoverResult(run, target, moments) }
    : { ...finding, ...result };
}

/** A killed process is restarted before a long node timeout runs out, so a pause is the test. */
function detectionHint({ faults }: RunIndex): string {
  return faults.some(({ name }) => traitsOf(name).endsWithRestart)
    ? ''
    : '; --fault process-pause tests a master that stops answering without one';
}

function hasOwnElection({ plan, events }: RunIndex): boolean {
  return mayForceElection(plan) && ofKind(events, 'election-due').length > 0;
}

/** The result of a planned handover. The predicted promotion time applies only to unplanned failures. */
function handoverResult(
  run: RunIndex,
  { pod }: FaultTarget,
  { promotedUs, stoppedUs }: Moments,
): Result & Pick<Finding, 'expected'> {
  const afterMs = ((promotedUs ?? 0) - (stoppedUs ?? 0)) / 1000;
  return {
    verdict: 'pass',
    expected: `a replica has taken over from ${pod}`,
    observed: `planned handover: promoted ${afterMs < 0 ? whenText(afterMs, 'the exit') : 'as the master exited'}`,
    // A later default fault shows the election.
    ...(!hasOwnElection(run) && {
      note: `a planned handover leaves failure detection untested${detectionHint(run)}`,
    }),
  };
}

/**
 * The servers that said that they are master of the victim's shard, or of a part of it, and since
 * when.
 */
function masterLines(
  run: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
  moments: Moments,
): readonly string[] {
  const last = new Map<string, string | null>();
  const lines = [
    ...(moments.stoppedUs === null
      ? []
      : [{ atUs: moments.stoppedUs, text: `${target.pod} was gone` }]),
    ...(fault.releasedUs === null ? [] : [{ atUs: fault.releasedUs, text: 'released' }]),
  ];
  const said = (atUs: number, view: NodeView) => {
    if (view.server === null) return;
    const claim = run.topology.claim(view, target);
    if (claim === (last.get(view.uid) ?? null)) return;
    last.set(view.uid, claim);
    lines.push({ atUs, text: `${view.pod} said that it is master of ${claim ?? 'nothing of it'}` });
  };
  for (const view of fault.before.views.values()) said(fault.beginUs, view);
  for (const { atUs, view } of during(ofKind(run.events, 'view'), fault)) said(atUs, view);
  lines.sort((a, b) => a.atUs - b.atUs);
  return shortened(lines.map(({ atUs, text }) => `${momentText(atUs)} ${text}`));
}

/** Why nothing that depends on the node timeout can be decided; null when it is known. */
export function unknownTimeout({ timing: { silenceMs } }: Pick<RunIndex, 'timing'>): string {
  return `the node timeout is not known: no server tells it (CONFIG GET is refused) and the manifests do not set it; ${formatMs(silenceMs)}, Redis's default, was assumed`;
}

type Result = Pick<
  Finding,
  | 'verdict'
  | 'observed'
  | 'headline'
  | 'note'
  | 'symptoms'
  | 'dependsOnHost'
  | 'missingEvidence'
  | 'doubt'
>;

function heldResult(
  run: RunIndex,
  fault: IndexedFault,
  moments: Moments,
  prediction: Prediction | null,
): Result {
  const { promotedUs, stoppedUs } = moments;
  const fromUs = stoppedUs ?? fault.injectedUs;
  const downUntilUs = fault.releaseUs ?? fault.endUs;
  if (promotedUs !== null && promotedUs <= downUntilUs) {
    const afterMs = fromUs === null ? null : (promotedUs - fromUs) / 1000;
    const observed = `promoted${afterMs === null ? '' : ` ${whenText(afterMs, ending(fault))}`}`;
    // The predicted promotion time applies to an unplanned failure, not to a handover before the
    // exit.
    const lost = afterMs !== null && afterMs >= 0;
    const note =
      prediction && lost && (afterMs < prediction.lowMs || afterMs > prediction.highMs)
        ? `${observed}, outside the predicted ${formatMs(prediction.lowMs)} to ${formatMs(prediction.highMs)}`
        : undefined;
    return { verdict: 'pass', observed, ...(note ? { note } : {}) };
  }
  if (fromUs === null)
    return { verdict: 'inconclusive', observed: 'the fault was not injected', doubt: 'unobserved' };
  const downMs = (downUntilUs - fromUs) / 1000;
  const isHopeless = isFailoverImpossible(fault);
  const neededMs =
    blockedMs(run, fault, fromUs) +
    ((isHopeless ? prediction?.highMs : null) ?? run.timing.leastHoldMs);
  const observed = `nothing was promoted in the ${formatMs(downMs)} that the master was down`;
  const down = { fromUs, toUs: downUntilUs };
  if (downMs < neededMs) return tooShort(observed, neededMs, doubtOfShort(run, fault, down));
  const unseen = unheardSurvivors(run, fault, downUntilUs);
  return {
    ...notPromoted(run, observed, down),
    headline: `No replica took over in ${formatMs(downMs)}`,
    ...dependencies(run, down, downMs - neededMs),
    ...(unseen.length > 0
      ? {
          missingEvidence: `${unseen.join(', ')} could not be observed then`,
          doubt: doubtOfMissing(run, down),
        }
      : {}),
  };
}

/** For how long after `fromUs` an overlapping fault may have kept the Sentinels from voting, ms. */
function blockedMs(run: RunIndex, fault: IndexedFault, fromUs: number): number {
  const times = concurrentFaults(run, fault)
    .filter((one) => traitsOf(one).silencesDns)
    .map(({ releasedUs, endUs }) => ((releasedUs ?? endUs) - fromUs) / 1000 + tiltAfterHealingMs);
  return Math.max(0, ...times);
}

function doubtOfShort(run: RunIndex, fault: IndexedFault, period: Span): Doubt {
  if (!run.timingKnown) return 'unobserved';
  const failed = electionsLostByChance(run, fault, period.toUs, 0);
  return failed > 0 ? 'election' : doubtOfMissing(run, period);
}

function tooShort(observed: string, neededMs: number, doubt: Doubt): Result {
  return {
    doubt,
    verdict: 'inconclusive',
    observed: `${observed}; one failed election alone may take until ${formatMs(neededMs)}`,
  };
}

/** A missing promotion counts only if the replicas had enough time, by a known node timeout. */
function dependencies(
  run: RunIndex,
  period: Span,
  slackMs: number,
): Pick<Result, 'dependsOnHost' | 'missingEvidence'> {
  return {
    dependsOnHost: [{ kind: 'deadline', period, slackMs }],
    ...(run.timingKnown ? {} : { missingEvidence: unknownTimeout(run) }),
  };
}

/** A failure that names the Sentinels which were in TILT through no fault of the host. */
function notPromoted({ events }: RunIndex, observed: string, down: Span): Result {
  const tilted = [...tiltsOf(events, 'sentinel'), ...tiltsOf(events, 'fault')].filter(
    ({ fromUs, toUs }) => fromUs < down.toUs && toUs > down.fromUs,
  );
  const pods = [...new Set(tilted.map(({ pod }) => pod))].sort();
  if (pods.length === 0) return { verdict: 'fail', observed };
  return {
    verdict: 'fail',
    observed: `${observed}; Sentinel was in TILT mode in ${pods.join(', ')}`,
    symptoms: pods.map((sentinel) => ({ kind: 'tilt', sentinel })),
  };
}

/**
 * Judges an unresponsive master whose container was restarted, for example by a liveness probe. A
 * failover is required only if the restart took longer than a promotion. The result is inconclusive
 * until the time for a failed election has also passed.
 */
function startedAgainResult(
  run: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
  againUs: number,
): Result {
  const silentMs = (againUs - (fault.injectedUs ?? fault.beginUs)) / 1000;
  const observed = `nothing was promoted: the container of ${target.pod} was started again ${formatMs(silentMs)} after the fault`;
  const excusedMs = blockedMs(run, fault, fault.beginUs);
  const hadMs = silentMs - excusedMs - stalledMs(run, fault.beginUs, againUs);
  const { promotion } = run.timing;
  const leastHoldMs = excusedMs + run.timing.leastHoldMs;
  if (promotion === null || hadMs <= promotion.highMs) return { verdict: 'pass', observed };
  const period = { fromUs: fault.beginUs, toUs: againUs };
  if (silentMs < leastHoldMs) {
    return run.timingKnown
      ? tooShort(observed, leastHoldMs, doubtOfShort(run, fault, period))
      : {
          verdict: 'inconclusive',
          observed: `${observed}; ${unknownTimeout(run)}`,
          doubt: 'unobserved',
        };
  }
  return { verdict: 'fail', observed, ...dependencies(run, period, silentMs - leastHoldMs) };
}

/** A set-up that hands over on purpose does so before its master has gone. */
function whenText(afterMs: number, end: string): string {
  return afterMs < 0 ? `${formatMs(-afterMs)} before ${end}` : `${formatMs(afterMs)} after ${end}`;
}

/** The event from which the promotion is counted. */
function ending(fault: IndexedFault): string {
  return endsNever(fault) ? 'the fault' : 'the exit';
}

function endsNever({ name }: IndexedFault): boolean {
  return traitsOf(name).ends === 'never';
}

/**
 * An early promotion after a plain delete passes with a note. Some set-ups hand over on purpose
 * before they stop, and every broken set-up that promotes early fails another check.
 */
function naturalResult(
  run: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
  moments: Moments,
  prediction: Prediction | null,
): Result {
  const { promotedUs, stoppedUs } = moments;
  const [goneUs, backUs] = endsNever(fault)
    ? [fault.injectedUs, fault.releasedUs]
    : [stoppedUs, answersAgain(run, fault, target, stoppedUs)];
  const awayMs = goneUs !== null && backUs !== null ? (backUs - goneUs) / 1000 : null;
  const away = awayMs === null ? '' : `; the pod was away for ${formatMs(awayMs)}`;
  if (isMissed(fault, target, moments)) {
    return { verdict: 'pass', observed: `${target.pod} was not hit, and stayed master` };
  }
  if (traitsOf(fault).budgetsFromHealing) {
    const { victimWas } = traitsOf(fault);
    const impaired = awayMs === null ? '' : `; the master was ${victimWas} for ${formatMs(awayMs)}`;
    const observed = `${promotedUs === null ? 'nothing' : 'a replica'} was promoted${impaired}`;
    return { verdict: 'pass', observed };
  }
  if (promotedUs === null) {
    // A shard that is left without a master fails the checks of the topology.
    const shard = masteredShard(target);
    const isServed = shard !== null && run.topology.served(fault.after, shard);
    const back = isServed ? ', the master came back' : '';
    return { verdict: 'pass', observed: `nothing was promoted${back}${away}` };
  }
  if (goneUs !== null && isHandedOver(moments)) {
    const observed = `a replica was promoted ${whenText((promotedUs - goneUs) / 1000, ending(fault))}`;
    const note = `the master was replaced before it exited, as in a handover${detectionHint(run)}`;
    return { verdict: 'pass', observed, note };
  }
  const observed = `a replica was promoted${away}`;
  const early = prediction !== null && awayMs !== null && awayMs < prediction.lowMs;
  return {
    verdict: 'pass',
    observed,
    ...(early
      ? {
          note: `${observed}, less than the ${formatMs(prediction.lowMs)} that a failover takes: the set-up hands over when it stops or waits for a failover when it starts, or the pod came back as another node`,
        }
      : {}),
  };
}

/** When a server in a pod with the victim's name answered again. */
function answersAgain(
  run: RunIndex,
  fault: IndexedFault,
  target: FaultTarget,
  stoppedUs: number | null,
): number | null {
  if (stoppedUs === null) return null;
  const names = [
    target.pod,
    successorOf(run.topology, fault.after, target, fault.expectation)?.name,
  ];
  const since = { beginUs: stoppedUs, endUs: fault.endUs };
  const again = during(ofKind(run.events, 'view'), since).find(
    ({ atUs, view }) =>
      atUs > stoppedUs &&
      names.includes(view.pod) &&
      view.kind !== 'sentinel' &&
      view.status === 'ok',
  );
  return again?.atUs ?? null;
}
