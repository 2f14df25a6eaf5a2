import { stalledUs } from '../../expectations/host-stall.ts';
import { firstFrom } from '../../model/ascending.ts';
import { formatMs, lengthMs, type Span } from '../../model/duration.ts';
import type { ClientFaultResult } from '../../model/report.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { type FaultAccount, faultOutage } from '../availability/fault-account.ts';
import { rescuedByHealing } from '../availability/full-disk.ts';
import { budgetOf } from '../availability/outage/budget.ts';
import { longestGaps, type WriteGap } from '../availability/outage/longest-gaps.ts';
import { openGaps } from '../availability/outage/open-end.ts';
import { victimKeys } from '../availability/outage/victim-downtime.ts';
import { unloadedKeys } from '../generators.ts';
import { applyEvidenceSteps } from '../guards/evidence-steps.ts';
import { stalledMs } from '../guards/host-stalls.ts';
import { requireCoverage } from '../guards/require-coverage.ts';
import { concurrentFaults, during, isOwnApp, ofKind, type RunIndex } from '../run-index.ts';

type Figures = Pick<
  ClientFaultResult,
  'budgetMs' | 'outageMs' | 'redisOutageMs' | 'recovered' | 'healthyShardsStalled'
>;

/** A client's availability in one fault. */
export interface ClientOutage {
  readonly account: FaultAccount;
  readonly finding: Finding;
  readonly figures: Figures;
  /** The client's longest time without an acknowledged write; null when it was not measured. */
  readonly gap: WriteGap | null;
}

/** Each key needs this many acknowledged requests right before a fault. */
const baselineRequests = 5;
/** A key that had no acknowledgement for less than this may only have waited for one, ms. */
const briefMs = 2000;

/**
 * Judges the outage of `client` in one fault by the reference client's check and budget. What
 * `reference` suffered too is an outage of Redis, and never fails the client.
 */
export function clientOutage(
  reference: RunIndex,
  client: RunIndex,
  account: FaultAccount,
): ClientOutage {
  const { fault, victims } = account;
  const finding = (verdict: Finding['verdict'], observed: string): Finding => {
    const id = 'outage-within-budget';
    return { id, verdict, expected: '', observed, evidence: [], faultId: fault.id };
  };
  const watched = watchedSpan(client, account);
  if (typeof watched === 'string') {
    return { account, finding: finding('inconclusive', watched), figures: unmeasured, gap: null };
  }
  // With the load cut to this span, an outage that has not ended counts up to its end.
  const run = { ...client, load: watched };
  const gaps = longestGaps(run, watched.fromUs, watched.toUs);
  const gap = gaps.reduce((most, one) => (roundedMs(one) > roundedMs(most) ? one : most));
  const redis = redisOutage(reference, account, watched);
  const moments = victims[0]?.moments;
  const figures = {
    budgetMs: moments ? budgetOf(run, fault, moments) : null,
    outageMs: roundedMs(gap),
    redisOutageMs: redis.worstMs,
    recovered: restartUs(client, fault) === undefined && openGaps(run).length === 0,
    healthyShardsStalled: healthyShardsStalled(run, account, gaps, redis.healthyMs),
  };
  const found = faultOutage(run, account) ?? finding('pass', 'it wrote again when Redis did');
  // The run frees a full disk and restarts its server without waiting for an informational client.
  const rescue = rescuedByHealing(run, fault, moments, gap);
  const doubt = unprovenBecause(client, account, figures.recovered) ?? rescue;
  const seen = found.verdict === 'pass' && doubt ? finding('inconclusive', doubt) : found;
  const judged = withoutRedisOutage(run, account, figures, applyEvidenceSteps(run, seen));
  return { account, finding: requireCoverage(run, judged), figures, gap };
}

/** Why an outage within the budget proves nothing; null when it does. */
function unprovenBecause(
  { load, historyIncomplete }: RunIndex,
  { fault, recovery }: FaultAccount,
  recovered: boolean,
): string | null {
  const overUs = recovery.recoveredUs ?? fault.releasedUs ?? fault.injectedUs ?? fault.endUs;
  if (load === null || load.toUs < overUs) return 'its load ended before the fault was over';
  return recovered
    ? historyIncomplete
    : 'it had not recovered when the watch ended, so the length of its outage is unknown';
}

const unmeasured: Figures = {
  budgetMs: null,
  outageMs: null,
  redisOutageMs: null,
  recovered: null,
  healthyShardsStalled: null,
};

/**
 * From the client's last writes before the fault until the next fault, its restart or the end of its
 * load. A string says why the fault shows nothing about the client.
 */
function watchedSpan(client: RunIndex, { fault, findings }: FaultAccount): Span | string {
  const { load, keys } = client;
  if (load === null) return 'it had no load';
  if (!findings.some(({ id, verdict }) => id === 'fault-landed' && verdict === 'pass')) {
    return 'the fault is not known to have hit its target';
  }
  const together = concurrentFaults(client, fault);
  const beginUs = Math.min(...together.map((one) => one.beginUs));
  const toUs = Math.min(fault.endUs, load.toUs, restartUs(client, fault) ?? load.toUs);
  const recentUs = 1000 * (briefMs + baselineRequests * everyMs(client));
  let fromUs = beginUs;
  for (const key of keys) {
    const ends = client.acknowledgedUs(key);
    const count = firstFrom(ends, beginUs, true);
    if ((ends[count - baselineRequests] ?? Number.NEGATIVE_INFINITY) < beginUs - recentUs) {
      return `it was not writing ${key} right before the fault`;
    }
    fromUs = Math.min(fromUs, ends[count - 1] ?? beginUs);
  }
  if (toUs <= fault.beginUs) {
    return 'its load ended before the fault';
  }
  if (fault.targets.some(({ role }) => role === 'master') && !victimKeys(client, fault)[0]) {
    return 'it had no key on the shard that the fault hit';
  }
  return { fromUs, toUs };
}

function restartUs({ events }: RunIndex, fault: FaultAccount['fault']): number | undefined {
  return during(ofKind(events, 'client-restarted'), fault)[0]?.atUs;
}

/**
 * How long Redis took no writes, on any shard and on those that the fault did not hit. A user's app
 * is no reference, nor is a load whose generator was lost or late, so there the observer's own
 * writes tell.
 */
function redisOutage(reference: RunIndex, { fault, victims }: FaultAccount, span: Span) {
  const hasHoles =
    unloadedKeys(reference, span.toUs).length > 0 ||
    stalledUs(reference.generators?.stalls ?? [], span.fromUs, span.toUs) > 0;
  if (!isOwnApp(reference) || reference.load === null || hasHoles) {
    const outages = victims.map(({ moments: { lastAckUs, firstAckUs } }) =>
      lastAckUs === null ? 0 : roundedMs({ fromUs: lastAckUs, toUs: firstAckUs ?? span.toUs }),
    );
    const worstMs = Math.max(0, ...outages);
    return { worstMs, healthyMs: worstMs };
  }
  const gaps = longestGaps({ ...reference, load: span }, span.fromUs, span.toUs);
  const longestMs = (some: readonly WriteGap[]) => Math.max(0, ...some.map(roundedMs));
  return {
    worstMs: longestMs(gaps),
    healthyMs: longestMs(ofHealthyShards(gaps, victimKeys(reference, fault))),
  };
}

function ofHealthyShards(gaps: readonly WriteGap[], hit: readonly string[]): readonly WriteGap[] {
  return gaps.filter(({ key }) => key !== null && !hit.includes(key));
}

function healthyShardsStalled(
  run: RunIndex,
  { fault }: FaultAccount,
  gaps: readonly WriteGap[],
  redisMs: number,
): boolean | null {
  const hit = victimKeys(run, fault);
  const healthy = ofHealthyShards(gaps, hit);
  if (hit.length === 0 || healthy.length === 0) return null;
  const allowedMs = redisMs + briefMs + everyMs(run);
  return healthy.some((gap) => roundedMs(gap) - stalledMs(run, gap.fromUs, gap.toUs) > allowedMs);
}

/**
 * A failure stands only if the client stayed away clearly longer than Redis: by more than its own
 * requests can measure, and by a whole budget where Redis itself exceeded that.
 */
function withoutRedisOutage(
  run: RunIndex,
  { findings }: FaultAccount,
  figures: { budgetMs: number | null; outageMs: number; redisOutageMs: number },
  finding: Finding,
): Finding {
  if (finding.verdict !== 'fail') return finding;
  const { budgetMs, outageMs, redisOutageMs } = figures;
  const redisFailed =
    findings.some(({ id, verdict }) => id === finding.id && verdict === 'fail') ||
    redisOutageMs > (budgetMs ?? Number.POSITIVE_INFINITY);
  const isPartial = finding.symptoms?.some(({ kind }) => kind === 'persistent-errors');
  if (isPartial && !redisFailed) return finding;
  const resolutionMs = run.plan.load.requestTimeoutMs + 2 * everyMs(run);
  const marginMs = Math.max(resolutionMs, redisFailed ? (budgetMs ?? 0) : 0);
  if (outageMs > redisOutageMs + marginMs) return finding;
  const observed = `it took ${formatMs(outageMs)}, but Redis itself took no writes for ${formatMs(redisOutageMs)}`;
  return { ...finding, verdict: 'inconclusive', observed, unanswered: true };
}

/** The time from one request of a key to the next, ms. */
function everyMs({ keys, plan }: RunIndex): number {
  return (1000 * keys.length) / plan.load.rate;
}

function roundedMs(span: Span): number {
  return Math.round(lengthMs(span));
}
