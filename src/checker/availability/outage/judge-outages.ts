/** Decides whether a subject worked again in time. Its source only measures, and words the result. */

import { type HostStall, mergeStalls } from '../../../expectations/host-stall.ts';
import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import { lengthMs, type Span } from '../../../model/duration.ts';
import type { Doubt, Finding } from '../../../model/verdict/finding.ts';
import type { HostDependency } from '../../../model/verdict/host-dependency.ts';
import { doubtOfCheck } from '../../guards/evidence-steps.ts';
import { unexplainedOutageMs } from '../../guards/host-stalls.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { unknownTimeout } from '../promotion.ts';
import { type Allowance, countedPart, withoutHold } from './allowance.ts';
import { isBudgetKnown, setBudgetAdvice } from './budget.ts';
import { withClientStalls } from './client-stalls.ts';
import { rescuedByRelease, type VictimMoments } from './rescued.ts';
import { responsiveSpans } from './responsive.ts';

interface Bound extends Span {
  /** How much of the period may be the subject's usual pace or a clock error, ms. */
  readonly marginMs?: number;
}

/** One period without a success, as a source measured it. */
export interface Outage {
  /** The lower bound; null if nothing shows that the subject was out. */
  readonly atLeast: Bound | null;
  /** The upper bound, up to the end of the watch. */
  readonly atMost: Bound;
  /** False if the subject was still out when the watch ended. */
  readonly recovered: boolean;
  /** Periods in which a success may have gone unseen. */
  readonly unobserved?: readonly Span[];
  /** For a subject that can be idle: how long it had work during a part of the outage, ms. */
  readonly busyMs?: (part: Span) => number;
  /** The wait for Redis that ended with the recovery; null for an ordinary pause. Default: `atMost`. */
  readonly wait?: Span | null;
  /** Redis refused the last try, which no stall explains. */
  readonly refused?: boolean;
}

/** What the outages of one subject in one fault are judged by. */
export interface OutageContext {
  readonly fault: IndexedFault;
  readonly allowance: Allowance;
  /** The period that the source watched. Default: the whole fault. */
  readonly span?: Span;
  /** The budget does not depend on the servers' timeout. */
  readonly hasOwnBudget?: boolean;
  /** How long work may wait before an idle subject must notice it, ms. */
  readonly graceMs?: number;
  /** What Redis did meanwhile. Left out for the run's own load, which is the measure of Redis. */
  readonly redis?: {
    readonly victims: readonly VictimMoments[];
    readonly findings: readonly Finding[];
    readonly writableUs: number | null;
  };
}

/** A failure, unless the verdict steps find that stalls explain it or that its budget is a guess. */
export interface Overrun<O extends Outage = Outage> {
  /** The outages whose lower bound exceeds the budget, the longest first. */
  readonly outages: readonly [O, ...O[]];
  /** The observed part of the longest outage that counts against the budget. */
  readonly proven: Span;
  /** Whether the longest outage lasted until the release. */
  readonly outlastedHold: boolean;
  /** The fields of the finding that the verdict steps read. */
  readonly conditions: {
    readonly dependsOnHost: readonly HostDependency[];
    readonly missingEvidence?: string;
  };
  /** How far a period exceeds the budget without its stalls, ms. */
  excessMs(period: Span): number;
}

/** Why an outage is neither a failure nor a pass. */
export type OutageDoubt<O extends Outage> = { readonly outage: O; readonly doubt: Doubt } & (
  | { readonly kind: 'redis-down' | 'unrecovered' | 'unobserved' | 'imprecise' }
  | { readonly kind: 'released'; readonly why: string }
);

/** The outages pass if there is neither an overrun nor a doubt. */
export interface OutageJudgement<O extends Outage> {
  readonly overrun: Overrun<O> | null;
  /** In the order of docs/verdict.md, and then of the outages. Empty with an overrun. */
  readonly doubts: readonly OutageDoubt<O>[];
}

/** Only a lower bound can fail a subject, and only the upper bounds can pass it. */
export function judgeOutages<O extends Outage>(
  run: RunIndex,
  context: OutageContext,
  outages: readonly O[],
): OutageJudgement<O> {
  const overrun = overrunOf(run, context, outages);
  if (overrun) return { overrun, doubts: [] };
  const doubts: OutageDoubt<O>[] = [
    ...sharedWithRedis(run, context, outages),
    ...outages
      .filter(({ recovered }) => !recovered)
      .map((outage) => ({ kind: 'unrecovered', outage, doubt: 'ambiguous' }) as const),
    ...outages
      .filter((outage) => exceedsBudget(context, outage, outage.atMost))
      .map((outage) => doubtOfBounds(run, context, outage)),
  ];
  for (const outage of outages) {
    const { recovered, atMost, wait = atMost } = outage;
    const why = recovered && wait && releaseText(run, context, wait);
    if (why) doubts.push({ kind: 'released', outage, doubt: 'ambiguous', why });
  }
  return { overrun: null, doubts };
}

function exceedsBudget(context: OutageContext, { busyMs }: Outage, bound: Bound): boolean {
  const { allowance, graceMs = Math.min(budgetSlackMs, allowance.budgetMs) } = context;
  const { marginMs = 0 } = bound;
  const part = countedPart(bound, allowance);
  return (
    lengthMs(part) > allowance.budgetMs + marginMs &&
    (busyMs === undefined || busyMs(part) > graceMs + marginMs)
  );
}

function overrunOf<O extends Outage>(
  run: RunIndex,
  context: OutageContext,
  outages: readonly O[],
): Overrun<O> | null {
  const { fault, allowance, span = { fromUs: fault.beginUs, toUs: fault.endUs } } = context;
  const { budgetMs } = allowance;
  const late = outages
    .flatMap((outage) => {
      const part = observedParts(outage).find((one) => exceedsBudget(context, outage, one));
      return part ? { outage, proven: countedPart(part, allowance) } : [];
    })
    .sort((a, b) => lengthMs(b.outage.atLeast) - lengthMs(a.outage.atLeast));
  const [worst, ...others] = late;
  if (!worst) return null;
  // While the run's own load was served without a gap, a busy host excuses no other subject.
  const host = context.redis ? { ...run, responsive: responsiveSpans(run, run) } : run;
  const stalls = stallsWithoutHold(withClientStalls(host, fault, span), allowance);
  const gaps = late.map(({ proven }) => proven);
  const isRefused = late.some(({ outage }) => outage.refused);
  const isGuessed = !context.hasOwnBudget && !isBudgetKnown(run);
  return {
    outages: [worst.outage, ...others.map(({ outage }) => outage)],
    proven: worst.proven,
    outlastedHold: releaseText(run, context, worst.outage.atMost) !== null,
    conditions: {
      dependsOnHost: isRefused ? [] : [{ kind: 'outage', gaps, budgetMs, stalls }],
      ...(isGuessed && { missingEvidence: `${unknownTimeout(run)}; ${setBudgetAdvice}` }),
    },
    excessMs: (period: Span): number =>
      unexplainedOutageMs(
        { stalls, timing: run.timing },
        withoutHold(period, allowance.hold),
        budgetMs,
      ) - budgetMs,
  };
}

/** Moves the stalls before a hold as `withoutHold` moves the outage, and drops those within the hold. */
function stallsWithoutHold(
  stalls: readonly HostStall[],
  { hold }: Allowance,
): readonly HostStall[] {
  if (!hold) return stalls;
  const byUs = hold.toUs - hold.fromUs;
  const parts = stalls.flatMap(({ fromUs, toUs, share }) => {
    const before = { fromUs, toUs: Math.min(toUs, hold.fromUs), share };
    const moved = { fromUs: fromUs + byUs, toUs: before.toUs + byUs, share };
    return [before, moved, { fromUs: Math.max(fromUs, hold.toUs), toUs, share }];
  });
  return mergeStalls(parts.filter(({ fromUs, toUs }) => fromUs < toUs));
}

/** The lower bound, split wherever the subject may have worked unseen. */
function observedParts({ atLeast, unobserved = [] }: Outage): readonly Bound[] {
  return unobserved.reduce<readonly Bound[]>(
    (parts, hole) =>
      parts
        .flatMap((part) => [
          { ...part, toUs: Math.min(part.toUs, hole.fromUs) },
          { ...part, fromUs: Math.max(part.fromUs, hole.toUs) },
        ])
        .filter((part) => lengthMs(part) > 0),
    atLeast ? [atLeast] : [],
  );
}

/** A long outage shows nothing about a subject if Redis itself was late or never came back. */
function sharedWithRedis<O extends Outage>(
  run: RunIndex,
  { allowance, redis }: OutageContext,
  outages: readonly O[],
): readonly OutageDoubt<O>[] {
  if (!redis || (allowance.kind !== 'redis-late' && redis.writableUs !== null)) return [];
  const outage = outages.find(
    ({ recovered, atMost }) =>
      !recovered || lengthMs(atMost) > allowance.budgetMs + (atMost.marginMs ?? 0),
  );
  const doubt = doubtOfCheck(run, redis.findings, 'outage-within-budget');
  return outage ? [{ kind: 'redis-down', outage, doubt }] : [];
}

/** The doubt about an outage that exceeds the budget only by its upper bound. */
function doubtOfBounds<O extends Outage>(
  run: RunIndex,
  context: OutageContext,
  outage: O,
): OutageDoubt<O> {
  const { allowance } = context;
  const { atLeast, atMost } = outage;
  const restMs = unexplainedOutageMs(run, countedPart(atMost, allowance), allowance.budgetMs);
  return {
    kind: atLeast && exceedsBudget(context, outage, atLeast) ? 'unobserved' : 'imprecise',
    outage,
    doubt: restMs <= allowance.budgetMs + (atMost.marginMs ?? 0) ? 'stall' : 'unobserved',
  };
}

function releaseText(run: RunIndex, { fault, redis }: OutageContext, wait: Span): string | null {
  if (!redis) return null;
  const outage = { fromUs: wait.fromUs, recoveredUs: wait.toUs };
  return rescuedByRelease(run, { fault, victims: redis.victims }, outage);
}
