import { lengthMs, type Span } from '../../../model/duration.ts';
import {
  judgeOutages,
  type Outage,
  type OutageJudgement,
} from '../../availability/outage/judge-outages.ts';
import type { RunIndex } from '../../run-index.ts';
import type { Measured } from './measure.ts';
import type { ProbeOutage } from './outages.ts';
import { outageContextOf } from './redis-outage.ts';
import { wasRefused } from './tries.ts';

export interface TriedOutage extends Outage {
  readonly tried: ProbeOutage;
}

export type Judged = Measured & OutageJudgement<TriedOutage>;

/** Gives the bounds that a probe's tries show to `judgeOutages`. */
export function judgeTries(run: RunIndex, measured: Measured): Judged {
  const { account, pod, probe } = measured;
  const marginMs = usualGapMs(measured);
  const outages = measured.outages
    .map((tried): TriedOutage => {
      const { proven, between, failures, recovered } = tried;
      const fromUs = pod ? Math.max(between.fromUs, account.fault.beginUs) : between.fromUs;
      return {
        tried,
        atLeast: proven,
        atMost: { fromUs, toUs: between.toUs, marginMs },
        recovered: recovered || failures.length === 0 || hasLeft(measured),
        wait: waitOf(measured, tried),
        refused: failures.slice(-1).some(wasRefused),
      };
    })
    .sort((a, b) => lengthMs(b.atMost) - lengthMs(a.atMost));
  const context = { ...outageContextOf(measured), hasOwnBudget: probe.outageBudgetMs !== null };
  return { ...measured, ...judgeOutages(run, context, outages) };
}

/** The time that a healthy try takes, plus a pod's wait for its turn, ms. */
export function usualGapMs({ baseline, periodMs, probe }: Measured): number {
  return baseline.usualUs / 1000 + periodMs - probe.everyMs;
}

/** A pod that is no longer ready gets no requests, so it need not show a recovery. */
export function hasLeft({ pod, account }: Measured): boolean {
  return pod !== null && pod.toUs < account.fault.endUs;
}

function waitOf(
  { account, pod, redis, periodMs, probe }: Measured,
  { proven, between, recovered }: ProbeOutage,
): Span | null {
  // A pod whose turn did not come while the victim was held may have been out all that time.
  const missedHold = pod !== null && between.fromUs <= account.fault.beginUs;
  if (!recovered || (proven === null && !missedHold)) return null;
  const hadRecovered = between.fromUs > (redis.writableUs ?? Infinity);
  const turnUs = hadRecovered ? (periodMs - probe.everyMs) * 1000 : 0;
  return { fromUs: between.fromUs + turnUs, toUs: between.toUs };
}
