import { applicationBudgetMs } from '../../../expectations/application-budget.ts';
import { servedAgainMs } from '../../../expectations/outage-budget.ts';
import { traitsOf } from '../../../fault/catalogue.ts';
import type { ProbePlan } from '../../../model/application/probes/probe.ts';
import { formatMs, lengthMs, type Span } from '../../../model/duration.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { ownRestart, takenOverUs } from '../../availability/full-disk.ts';
import { type Allowance, wholeBudget, withoutHold } from '../../availability/outage/allowance.ts';
import type { OutageContext } from '../../availability/outage/judge-outages.ts';
import { longestGaps, outageSpan } from '../../availability/outage/longest-gaps.ts';
import { ownHold } from '../../availability/outage/own-hold.ts';
import { reachableUs, readinessDelay } from '../../availability/outage/readiness-delay.ts';
import { victimDowntimeOf } from '../../availability/outage/victim-downtime.ts';
import { predictionOf } from '../../availability/promotion.ts';
import { applies } from '../../expectations.ts';
import { concurrentFaults, during, isOwnApp, ofKind, type RunIndex } from '../../run-index.ts';
import { workloadsServingProbe } from './serving-workloads.ts';

/** What Redis itself did in a fault, by the observer's own writes. */
export interface RedisOutage {
  /** The periods in which a shard took no writes. */
  readonly spans: readonly Span[];
  readonly longestMs: number;
  /** From when on every shard took writes; null when one did not at the end. */
  readonly writableUs: number | null;
  /** From when on the fault explains no failed try; null when that time never came. */
  readonly faultOverUs: number | null;
  /** From a promotion to the release of a master that stayed silent or full until then. */
  readonly silent: Span | null;
  /** How long the fault refused the clients, while it let the observer write; null for any other fault. */
  readonly refusedMs: number | null;
}

/** The context in which `judgeOutages` judges a part of the user's application. */
export function outageContextOf({
  account: { fault, victims, findings },
  redis: { writableUs },
  allowance,
}: {
  readonly account: FaultAccount;
  readonly redis: RedisOutage;
  readonly allowance: Allowance;
}): OutageContext {
  return { fault, allowance, redis: { victims, findings, writableUs } };
}

const blipMs = 5000;

export function redisOutageOf(
  run: RunIndex,
  { fault, victims, recovery }: FaultAccount,
): RedisOutage {
  const spans: Span[] = [];
  const openSinceUs = new Map<string, number>();
  for (const { key, ok, atUs, lastOkUs } of during(ofKind(run.events, 'probe'), fault)) {
    const fromUs = openSinceUs.get(key);
    if (!ok && fromUs === undefined) openSinceUs.set(key, lastOkUs ?? atUs);
    if (ok && fromUs !== undefined) {
      spans.push({ fromUs, toUs: atUs });
      openSinceUs.delete(key);
    }
  }
  for (const fromUs of openSinceUs.values()) spans.push({ fromUs, toUs: fault.endUs });
  // A write that fails in a healthy set-up, as on a busy host, does not move the time of its return.
  const isBlip = (span: Span, index: number): boolean =>
    index > 0 && span.fromUs > (recovery.recoveredUs ?? Infinity) && lengthMs(span) < blipMs;
  const writableUs =
    openSinceUs.size > 0
      ? null
      : spans
          .filter((span, index) => !isBlip(span, index))
          .reduce((us, { toUs }) => Math.max(us, toUs), fault.injectedUs ?? fault.beginUs);
  const [victim] = victims;
  const away = victim ? victimDowntimeOf(run, fault, victim.moments) : null;
  const isSingle =
    victims.length === 1 &&
    concurrentFaults(run, fault).length === 1 &&
    !ofKind(run.events, 'rollout').some(({ faultId }) => faultId === fault.id);
  // Only a promotion takes a victim out of the app's way while the fault lasts.
  const overUs = isSingle && away ? away.fromUs : recovery.recoveredUs;
  const restartUs = ownRestart(run, fault)?.fromUs ?? Infinity;
  const ofFault = spans.filter(({ toUs }) => toUs <= restartUs);
  const replacedUs = takenOverUs(fault, victim?.moments);
  const full =
    replacedUs === null ? null : { fromUs: replacedUs, toUs: fault.releaseUs ?? fault.endUs };
  return {
    spans,
    refusedMs: traitsOf(fault).refusesClients
      ? lengthMs({ fromUs: fault.beginUs, toUs: fault.releaseUs ?? fault.endUs })
      : null,
    longestMs: Math.min(longestMs(ofFault), loadOutageMs(run, fault)),
    writableUs,
    faultOverUs: writableUs === null || overUs === null ? null : Math.max(writableUs, overUs),
    silent: traitsOf(fault.name).ends === 'exit' ? null : (away ?? full),
  };
}

/** What a finding says of a Redis whose writes never failed. */
export function undisturbedText({ refusedMs }: RedisOutage): string {
  return refusedMs === null
    ? 'Redis stayed writable'
    : `Redis refused its clients for ${formatMs(refusedMs)}`;
}

function longestMs(spans: readonly Span[]): number {
  return spans.reduce((ms, span) => Math.max(ms, lengthMs(span)), 0);
}

/** The built-in app writes more often than the observer, so it may show an earlier end. */
function loadOutageMs(run: RunIndex, fault: FaultAccount['fault']): number {
  const span = isOwnApp(run) ? outageSpan(run, fault) : null;
  const gaps = span ? longestGaps(run, span.fromUs, span.toUs) : [];
  return gaps.length === 0 ? Number.POSITIVE_INFINITY : longestMs(gaps);
}

export function allowanceOf(
  run: RunIndex,
  { fault, findings, victims }: FaultAccount,
  redis: RedisOutage,
  { outageBudgetMs: ownMs, target }: Pick<ProbePlan, 'outageBudgetMs'> & Partial<ProbePlan>,
): Allowance {
  const plannedMs = run.plan.assert.outageBudgetMs;
  const faults = concurrentFaults(run, fault);
  const budgets = faults.flatMap((one) => {
    const promotion = predictionOf(run, one) ?? run.timing.promotion;
    return applicationBudgetMs({ plannedMs, promotion }) ?? [];
  });
  const runMs = budgets.length === 0 ? null : Math.max(...budgets) + (fault.keptDownMs ?? 0);
  const clients = target ? workloadsServingProbe(fault, target) : [];
  const delay = readinessDelay(run, redis.writableUs, target?.kind === 'image' ? 'load' : clients);
  const backUs = delay?.toUs ?? redis.writableUs ?? fault.endUs;
  const ofRedis = findings.find(({ id }) => id === 'outage-within-budget');
  // A probe's own budget may ask for service without Redis, so that budget covers the hold too.
  const hold = ownMs === null ? ownHold(run, fault) : null;
  const countedMs = longestMs(redis.spans.map((span) => withoutHold(span, hold)));
  const isRedisLong = runMs !== null && Math.min(redis.longestMs, countedMs) > runMs;
  // A user's app is no measure of Redis: it may fail for the same reason as the probe.
  const isRedisLate =
    (isRedisLong && ofRedis !== undefined && ofRedis.verdict !== 'pass') ||
    (isOwnApp(run) && ofRedis?.verdict === 'fail');
  // A single server predicts no failover, but its apps must serve through a mild fault too.
  const isMild = faults.every((one) => traitsOf(one).tolerated && !traitsOf(one).refusesWrites);
  const budgetMs = ownMs ?? runMs ?? (isMild ? servedAgainMs : null);
  if (isRedisLate) {
    const servedUs = ofRedis?.verdict === 'fail' && !isRedisLong ? fault.endUs : backUs;
    return { kind: 'redis-late', budgetMs: budgetMs ?? servedAgainMs, fromUs: servedUs };
  }
  if (traitsOf(fault).budgetsFromHealing) {
    const moments = victims[0]?.moments;
    const restart = ownRestart(run, fault);
    const replacedUs = takenOverUs(fault, moments);
    if (replacedUs !== null && budgetMs !== null && !isRedisLong) {
      return { ...wholeBudget(budgetMs), ...(restart && { restart }) };
    }
    // The run decides how long the fault lasts, so not even a probe's own budget covers that.
    const servedUs = restart ? reachableUs(run, moments?.firstAckUs ?? 0, clients) : backUs;
    return {
      kind: 'suspended',
      budgetMs: ownMs ?? Math.max(servedAgainMs, runMs ?? 0),
      fromUs: replacedUs ?? Math.max(servedUs, ...faults.map(({ releasedUs }) => releasedUs ?? 0)),
      ...(restart && { restart }),
    };
  }
  const hasDeadline = plannedMs !== null || faults.every((one) => applies('probe-recovers', one));
  if (budgetMs !== null && (ownMs !== null || (hasDeadline && !isRedisLong))) {
    const whole = wholeBudget(budgetMs, hold);
    if (delay === null) return whole;
    return (ownMs ?? plannedMs) === null
      ? { ...whole, budgetMs: budgetMs + lengthMs(delay) }
      : { ...whole, countedDelay: delay };
  }
  return {
    kind: 'suspended',
    budgetMs: Math.max(servedAgainMs, budgetMs ?? 0),
    fromUs: Math.max(backUs, ...faults.map(({ releasedUs }) => releasedUs ?? 0)),
  };
}
