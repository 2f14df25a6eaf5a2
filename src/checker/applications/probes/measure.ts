import { traitsOf } from '../../../fault/catalogue.ts';
import { isFailure, type ProbeTry } from '../../../model/application/probes/events.ts';
import { type ProbePlan, podPeriodMs } from '../../../model/application/probes/probe.ts';
import type { Span } from '../../../model/duration.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { type Allowance, countedPart } from '../../availability/outage/allowance.ts';
import { concurrentFaults, type RunIndex } from '../../run-index.ts';
import { longest, outagesOf, type ProbeOutage } from './outages.ts';
import { type ProbedPod, probedPods } from './pods.ts';
import { allowanceOf, type RedisOutage, redisOutageOf } from './redis-outage.ts';
import { type Relapses, relapsesOf } from './relapses.ts';
import {
  type Baseline,
  baselineOf,
  errorOfTry,
  isOk,
  isRateLimited,
  recentTries,
  triesOf,
  unsteadyBecause,
  wasTried,
} from './tries.ts';

export interface ProbeEvidence {
  readonly run: RunIndex;
  readonly perFault: readonly FaultAccount[];
}

interface Scope {
  readonly probe: ProbePlan;
  readonly account: FaultAccount;
  /** The pod whose tries are meant; null for all tries together. */
  readonly pod: ProbedPod | null;
}

/** A fault that shows nothing about a probe. */
export interface Unmeasured extends Scope {
  /** Completes "probe NAME …". */
  readonly because: string;
  /** The failed tries that are the reason, if any. */
  readonly failures: readonly ProbeTry[];
}

/** What the tries of one probe, or of one of its pods, show about one fault. */
export interface Measured extends Scope {
  readonly baseline: Baseline;
  /** From the last success before the fault on. */
  readonly tries: readonly ProbeTry[];
  /** How often the tries were due, ms. */
  readonly periodMs: number;
  readonly outages: readonly ProbeOutage[];
  /** The outage with the highest lower bound. */
  readonly worst: ProbeOutage;
  readonly relapses: Relapses | null;
  readonly redis: RedisOutage;
  readonly allowance: Allowance;
  /** What the last unsuccessful try said; null when there was none. */
  readonly lastError: string | null;
}

/** One probe in one fault. */
export interface ProbeMeasures {
  readonly whole: Measured | Unmeasured;
  /** Each pod's own measurement if there are several, since healthy pods hide another's outage. */
  readonly pods: readonly (Measured | Unmeasured)[];
}

export function isMeasured(one: Measured | Unmeasured): one is Measured {
  return !('because' in one);
}

/** The injected faults. Overlapping faults are measured once, from the start of the first. */
function measuredFaults({ run, perFault }: ProbeEvidence): readonly FaultAccount[] {
  return perFault.filter(
    ({ fault }) =>
      fault.injectedUs !== null &&
      concurrentFaults(run, fault).every(({ beginUs }) => beginUs >= fault.beginUs),
  );
}

/** Each fault that a probe went through. */
export function measureProbe(evidence: ProbeEvidence, probe: ProbePlan): readonly ProbeMeasures[] {
  const { run } = evidence;
  const { tries, pods, firstBaseline } = historyOf(evidence, probe);
  return measuredFaults(evidence).map((account) => {
    const { fault, findings } = account;
    const scope = { probe, account, pod: null };
    const wasHitBefore = firstBaseline !== null && fault !== run.faults[0];
    const baseline = firstBaseline ?? baselineOf(tries, fault.beginUs);
    const unsteady = unsteadyBecause(tries, fault.beginUs, wasHitBefore);
    const failuresOf = (some: readonly ProbeTry[]): readonly ProbeTry[] =>
      some
        .filter(({ endUs }) => endUs <= fault.beginUs)
        .slice(-recentTries)
        .filter(isFailure);
    if (unsteady !== null || baseline === null) {
      return {
        whole: { ...scope, because: unsteady ?? 'never succeeded', failures: failuresOf(tries) },
        pods: [],
      };
    }
    if (!findings.some(({ id, verdict }) => id === 'fault-landed' && verdict === 'pass')) {
      const because = 'was not tested: the fault is not known to have hit its target';
      return { whole: { ...scope, because, failures: [] }, pods: [] };
    }
    const common = { ...scope, ...budgetOf(run, account, probe), baseline };
    const untilUs = fault.endUs;
    const ofPod = (pod: ProbedPod): Measured | Unmeasured => {
      const last = pod.tries.filter((one) => wasTried(one) && one.endUs <= fault.beginUs).slice(-2);
      if (last[1] === undefined || last.some(isOk))
        return measure(run, { ...common, pod }, pod.tries, untilUs);
      return {
        ...scope,
        pod,
        because: `was failing before the fault: ${errorOfTry(last[1])}`,
        failures: failuresOf(pod.tries),
      };
    };
    return {
      whole: measure(run, common, tries, untilUs),
      pods: pods.filter(({ fromUs, toUs }) => fromUs < untilUs && toUs > fault.beginUs).map(ofPod),
    };
  });
}

/**
 * The probe and its remaining pods from the last fault to the end of the recording, whatever earlier
 * faults left of them. None for a probe that did not work before the first fault.
 */
export function measureEnd(
  evidence: ProbeEvidence,
  probe: ProbePlan,
): readonly (Measured | Unmeasured)[] {
  const { run } = evidence;
  const { tries, pods, firstBaseline: baseline } = historyOf(evidence, probe);
  const account = measuredFaults(evidence).at(-1);
  const firstUs = run.faults[0]?.beginUs ?? 0;
  if (!account || !baseline || unsteadyBecause(tries, firstUs, false) !== null) return [];
  const common = { probe, account, ...budgetOf(run, account, probe), baseline };
  const remaining = pods.filter((pod) => {
    const before = pod.tries.filter((one) => wasTried(one) && one.endUs <= firstUs).slice(-2);
    return pod.toUs === Infinity && (before.length < 2 || before.some(isOk));
  });
  return [null, ...remaining].map((pod) =>
    measure(run, { ...common, pod }, pod?.tries ?? tries, run.endUs),
  );
}

function budgetOf(
  run: RunIndex,
  account: FaultAccount,
  probe: ProbePlan,
): Pick<Measured, 'redis' | 'allowance'> {
  const redis = redisOutageOf(run, account);
  return { redis, allowance: allowanceOf(run, account, redis, probe) };
}

interface History {
  readonly tries: readonly ProbeTry[];
  readonly pods: readonly ProbedPod[];
  readonly firstBaseline: Baseline | null;
}

function historyOf(evidence: ProbeEvidence, { name }: ProbePlan): History {
  const { run } = evidence;
  const tries = withoutRateLimit(evidence, triesOf(run, name));
  return {
    tries,
    pods: probedPods(run, name, tries).filter(({ together }) => together > 1),
    firstBaseline: baselineOf(tries, run.faults[0]?.beginUs ?? 0),
  };
}

/** Where 429s began after the probe had recovered, they show nothing about Redis and count as untried. */
function withoutRateLimit(
  evidence: ProbeEvidence,
  tries: readonly ProbeTry[],
): readonly ProbeTry[] {
  if (!tries.some(isRateLimited)) return tries;
  const [fromUs = Infinity] = measuredFaults(evidence).flatMap((account) => {
    const { beginUs, endUs } = account.fault;
    const first = tries.find(
      (one) => isRateLimited(one) && one.endUs > beginUs && one.endUs <= endUs,
    );
    const writableUs = redisOutageOf(evidence.run, account).writableUs ?? Infinity;
    const recovery = tries.find((one) => isOk(one) && one.endUs >= writableUs);
    return first && recovery && recovery.startUs < first.startUs ? first.startUs : [];
  });
  return tries.map((one) =>
    one.startUs >= fromUs && isRateLimited(one) ? { ...one, outcome: 'untried' } : one,
  );
}

function measure(
  run: RunIndex,
  given: Scope & Pick<Measured, 'baseline' | 'redis' | 'allowance'>,
  all: readonly ProbeTry[],
  endUs: number,
): Measured | Unmeasured {
  const { probe, account, pod, baseline, redis, allowance } = given;
  const { fault } = account;
  const from = all.findLastIndex((one) => isOk(one) && one.endUs <= fault.beginUs);
  // The time of a new pod runs from when it became ready.
  const readyUs = pod?.fromUs ?? fault.beginUs;
  const start: ProbeTry = all[from] ?? { startUs: readyUs, endUs: readyUs, outcome: 'ok' };
  const later = all.slice(from + 1).filter((one) => one.endUs <= endUs);
  const untilUs = Math.min(endUs, run.load?.toUs ?? endUs, pod?.toUs ?? endUs);
  const periodMs = podPeriodMs(probe, pod?.together ?? 1);
  const everyUs = periodMs * 1000;
  const pace = { ...baseline, everyUs, turnUs: pod ? everyUs : 0 };
  const outages = outagesOf([start, ...later], untilUs, pace);
  const failed = outages.filter(({ proven }) => proven !== null);
  const worst =
    longest(failed, ({ proven }) => proven) ?? longest(outages, ({ between }) => between);
  if (!worst)
    return { probe, account, pod, because: 'was not tried during the fault', failures: [] };
  const { faultOverUs } = redis;
  const firstUs = failed[0]?.proven?.fromUs ?? fault.beginUs;
  const budgetUs = allowance.budgetMs * 1000;
  const dueUs = Math.max(firstUs, allowance.fromUs) + budgetUs;
  const { restart } = allowance;
  // The app must serve through a mild delay, so failures that come and go count while it lasts.
  const { delaysPackets, budgetsFromHealing } = traitsOf(fault);
  const mustServe =
    delaysPackets && !budgetsFromHealing && concurrentFaults(run, fault).length === 1;
  const calmUs = mustServe ? given.redis.writableUs : faultOverUs;
  const calm = later.filter(
    ({ startUs }) => calmUs !== null && startUs >= Math.max(calmUs, allowance.fromUs),
  );
  // The run's own restart would end failures that come and go, so the time before it counts too.
  const freedUs = Math.max(allowance.fromUs, fault.releasedUs ?? 0);
  const beforeRestart = later.filter(
    (one) => restart && one.startUs >= freedUs && one.endUs <= restart.fromUs,
  );
  const early = relapsesOf(beforeRestart, { dueUs, budgetUs }, baseline);
  const late = relapsesOf(
    calm,
    { dueUs: restart ? restart.toUs + budgetUs : dueUs, budgetUs },
    baseline,
  );
  const lastFailure = later.findLast(isFailure);
  return {
    ...given,
    tries: from < 0 ? later : [start, ...later],
    periodMs,
    outages,
    worst,
    relapses: early && early.kind !== 'over' && late?.kind !== 'lasting' ? early : late,
    lastError: lastFailure ? errorOfTry(lastFailure) : null,
  };
}

/** The part of a period that counts against the budget. */
export function spanAgainstBudget(span: Span | null, allowance: Allowance): Span | null {
  return span === null || span.toUs <= allowance.fromUs ? null : countedPart(span, allowance);
}
