/** Judges whether the servers became healthy after a fault, and stayed so. */
import { recoveredWithinMs, withElection } from '../../expectations/green-within.ts';
import { shortenedToMs } from '../../expectations/handover.ts';
import {
  deadlineAfterStallsUs,
  hostStalls,
  scopeOfDeadline,
} from '../../expectations/host-stall.ts';
import { tiltAllowanceMs } from '../../expectations/tilt-allowance.ts';
import { transferMs } from '../../expectations/transfer.ts';
import { formatMs } from '../../model/duration.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { unpolledBefore } from '../guards/unpolled.ts';
import { phaseUs, phaseWithin } from '../phases.ts';
import { concurrentFaults, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { judgeUntilGivenUp } from './given-up.ts';
import type { Deadlines, Judgement } from './judgement.ts';
import { withLastingErrors } from './lasting-errors.ts';
import { restartAfterReturn } from './returned-restart.ts';
import { operatorRollout, rolloutProgress, withResumedRollout } from './rollout.ts';
import { repairersOf } from './stall-rules.ts';
import { withProofOfPolls } from './structure.ts';
import { runsOf, type ViolationSpan, violationSpans } from './violation-spans.ts';

/** How the recovery from one fault went, judged by the invariants at every instant. */
export interface Recovery {
  /** From the injection to the end of the fault's span. */
  readonly parts: readonly ViolationSpan[];
  /**
   * When the deadline began: at the release, or at the injection when nothing was held; the latest
   * of faults that overlap. Null when the run ended before.
   */
  readonly baseUs: number | null;
  /**
   * The start of the first healthy period that outlasted the stability window; null without one.
   */
  readonly recoveredUs: number | null;
}

/** How long the set-up must stay healthy after this fault. */
export function stabilityWindowMs(
  { events, timing }: Pick<RunIndex, 'events' | 'timing'>,
  { id }: Pick<IndexedFault, 'id'>,
): number {
  return shortenedToMs(events, id, 'window') ?? timing.stableMs;
}

/** Replays the span of one fault. */
export function recoveryOf(run: RunIndex, fault: IndexedFault): Recovery {
  const span = { fromUs: fault.beginUs, toUs: fault.endUs };
  const parts = violationSpans(run, span, fault.before, fault.expectation);
  // A full disk is over only with the server's next start.
  const started = ofKind(run.events, 'disk-recovery').find(({ faultId }) => faultId === fault.id);
  const baseUs = started?.atUs ?? lastEndUs(concurrentFaults(run, fault));
  if (baseUs === null) return { parts, baseUs, recoveredUs: null };
  const neededUs = stabilityWindowMs(run, fault) * 1000;
  const periods = runsOf(
    afterLastTarget(run, fault, parts, baseUs),
    (part) => part.violations.length === 0,
  );
  const lasting = periods.find((one) => one.value && one.toUs - one.fromUs >= neededUs);
  return { parts, baseUs, recoveredUs: lasting?.fromUs ?? null };
}

/** When the last of these faults was over; null when the run ended before. */
function lastEndUs(faults: readonly IndexedFault[]): number | null {
  const ends = faults.map(({ held, releasedUs, injectedUs }) =>
    held ? releasedUs : (releasedUs ?? injectedUs),
  );
  return ends.reduce((last, us) => (last === null || us === null ? null : Math.max(last, us)));
}

/** How long after the release the set-up may take to recover, ms, not counting stalls. */
export function recoveryMs(
  run: Pick<RunIndex, 'plan' | 'timing' | 'allowance' | 'faults' | 'events'>,
  fault: IndexedFault,
): number {
  const { plan, timing, allowance } = run;
  const victims = concurrentFaults(run, fault).flatMap(({ targets }) => targets);
  const withinMs =
    recoveredWithinMs(
      plan.assert,
      fault.traits?.joint ? withElection(timing) : timing,
      allowance,
      victims.length,
    ) +
    tiltAllowanceMs(
      run.events,
      lastEndUs(concurrentFaults(run, fault)) ?? fault.endUs,
      fault.endUs,
    );
  // The default deadline does not count the progress of a sync or a load; the plan's own does.
  if (plan.assert.greenWithinMs != null) return withinMs;
  // While the run follows a rollout, they move the deadline's start instead.
  const waiting =
    rolloutProgress(run, fault) ??
    ofKind(run.events, 'phase').find(
      ({ name, atUs }) => name === 'recover' && atUs >= fault.beginUs,
    );
  return withinMs + (waiting ? transferMs(run.events, waiting.atUs, fault.endUs) : 0);
}

/**
 * The structural checks of one fault. Each passes only if it holds to the end of the span, so when
 * all pass they held at the same time.
 */
export function convergenceFindings(
  run: RunIndex,
  fault: IndexedFault,
  recovery: Recovery,
): readonly Finding[] {
  const neededMs = stabilityWindowMs(run, fault);
  const deadlineMs = recoveryMs(run, fault);
  const { expectation } = fault;
  const checks = run.topology.checks.filter(({ applies }) => applies?.(expectation) ?? true);
  const deadlines = recovery.baseUs === null ? null : deadlinesOf(run, fault, recovery.baseUs);
  const judge = (id: Finding['id'], by: Deadlines): Judgement => {
    const spans = afterLastTarget(run, fault, recovery.parts, by.baseUs);
    const judgement = judgeUntilGivenUp(run, fault, id, spans, by);
    return withLastingErrors(run, fault, id, spans, by, judgement);
  };
  return checks.map((check): Finding => {
    const { id } = check;
    const judged =
      deadlines === null
        ? {
            verdict: 'inconclusive' as const,
            observed: 'the run stopped before the fault was over',
            evidence: [],
          }
        : judge(id, deadlines);
    const ofRollout = withResumedRollout(run, fault, recovery.parts, judged);
    const judgement = requireBaseline(run, fault, withProofOfPolls(run, ofRollout));
    const within = `stable for ${formatMs(neededMs)}, starting within ${formatMs(deadlineMs)}`;
    const isHealthy = judgement.verdict === 'pass';
    const note = isHealthy ? (check.note?.(fault) ?? null) : null;
    return {
      id,
      expected: `${check.expected}; ${within}`,
      ...judgement,
      evidence: isHealthy ? shortened(check.evidence(fault)) : judgement.evidence,
      ...(note === null ? {} : { note }),
      faultId: fault.id,
    };
  });
}

export function deadlinesOf(run: RunIndex, fault: IndexedFault, baseUs: number): Deadlines {
  const withinMs = recoveryMs(run, fault);
  const startUs = deadlineStartUs(run, fault, baseUs);
  const step = ofKind(run.events, 'first-step').find(({ faultId }) => faultId === fault.id);
  const restart = restartAfterReturn(run, fault);
  const delays = delaysOf(run);
  return {
    baseUs,
    deadlineUs: deadlineAfterStallsUs(delays, startUs, withinMs * 1000),
    contentUs: startUs + withinMs * 1000,
    isWatchedOut:
      phaseWithin(run.events, 'window', fault.beginUs, fault.endUs) &&
      phaseUs(run.events, 'audit', 'begin') !== null,
    neededUs: stabilityWindowMs(run, fault) * 1000,
    relapseUs: run.timing.silenceMs * 1000,
    stalls: run.stalls,
    repairers: repairersOf(run, fault.after),
    withinMs,
    ...(step && { secondStepUs: step.atUs }),
    ...(restart && { restart }),
  };
}

/** A long campaign asks for each of its faults. */
const delaysByEvents = new WeakMap<RunIndex['events'], RunIndex['stalls']>();

function delaysOf({ events, plan, stalls }: RunIndex): RunIndex['stalls'] {
  const scope = scopeOfDeadline(plan.assert);
  if (scope === 'votes' || ofKind(events, 'looks').length === 0) return stalls;
  const delays = delaysByEvents.get(events) ?? hostStalls(events, scope);
  delaysByEvents.set(events, delays);
  return delays;
}

/** After a rollout the deadline counts from its last progress, as it does for the run. */
function deadlineStartUs(run: RunIndex, fault: IndexedFault, baseUs: number): number {
  return Math.max(lastVictimGoneUs(run, fault, baseUs), rolloutProgress(run, fault)?.lastUs ?? 0);
}

/**
 * A pod that takes long to stop (a preStop hook, a long grace period) cannot be back before it has
 * gone. So when nothing is held, the deadline counts from when the last victim was gone.
 */
function lastVictimGoneUs({ events }: RunIndex, fault: IndexedFault, baseUs: number): number {
  if (fault.held) return baseUs;
  const landed = ofKind(events, 'fault').findLast(
    ({ faultId, stage }) => faultId === fault.id && stage === 'landed',
  );
  return Math.max(baseUs, landed?.atUs ?? baseUs);
}

/**
 * The periods that count as recovery. A rollout or a drain takes its targets one after the other, so
 * a calm time between two of them is no recovery, and the next one's restart is no relapse. The same
 * holds for the time between the two steps of an upgrade, and before an operator's last step.
 */
export function afterLastTarget(
  run: RunIndex,
  fault: IndexedFault,
  parts: readonly ViolationSpan[],
  baseUs: number,
): readonly ViolationSpan[] {
  const step = ofKind(run.events, 'first-step').find(({ faultId }) => faultId === fault.id);
  if (step) return spansSince(parts, lastVictimGoneUs(run, fault, step.atUs));
  const operator = operatorRollout(run, fault);
  if (operator)
    return spansSince(parts, Math.max(operator.actedUs, lastVictimGoneUs(run, fault, baseUs)));
  return spansSince(
    parts,
    fault.targets.length > 1 ? lastVictimGoneUs(run, fault, baseUs) : baseUs,
  );
}

/**
 * A failure compares with the baseline, so it is inconclusive when the baseline was not observed.
 */
function requireBaseline(run: RunIndex, fault: IndexedFault, judgement: Judgement): Judgement {
  const unknown = judgement.verdict === 'fail' ? unpolledBefore(run, fault) : null;
  if (unknown === null) return judgement;
  const observed = `no poll of ${unknown} right before the fault; ${judgement.observed}`;
  return { verdict: 'inconclusive', doubt: 'unobserved', observed, evidence: judgement.evidence };
}

/** The periods after a moment; the first one is cut to begin there. */
function spansSince(parts: readonly ViolationSpan[], fromUs: number): readonly ViolationSpan[] {
  return parts
    .filter((part) => part.toUs > fromUs || part === parts.at(-1))
    .map((part) => ({ ...part, fromUs: Math.max(part.fromUs, fromUs) }));
}
