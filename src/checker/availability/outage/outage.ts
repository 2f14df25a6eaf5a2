import { formatMs, type Span } from '../../../model/duration.ts';
import type { Finding } from '../../../model/finding.ts';
import { longestStallUs } from '../../../rules/host-stall.ts';
import { budgetSlackMs } from '../../../rules/outage-budget.ts';
import { shortened } from '../../evidence.ts';
import { stalledMs, stallText } from '../../guards/host-stalls.ts';
import { isNumbered } from '../../guards/whole-events.ts';
import { phaseUs } from '../../phases.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { electionsText } from '../elections.ts';
import { unknownTimeout } from '../promotion.ts';
import { budgetOf } from './budget.ts';
import { withClientStalls } from './client-stalls.ts';
import { admittedPartOfGap, errorsInGap } from './gap-errors.ts';
import { type Gap, longestGaps, outageSpan, refusedBy, unaffectedKeys } from './longest-gaps.ts';
import { servedAgain } from './served-again.ts';
import { outageSymptomOf } from './symptoms.ts';
import {
  downtimeTooShort,
  refusesWithoutReplicas,
  unwritableKeys,
  unwritableWhileDown,
  type VictimDowntime,
  victimDowntimeOf,
} from './victim-downtime.ts';

/**
 * `outage-within-budget` for the time from one fault to the next; the time before the first fault
 * belongs to it. When a whole shard is gone, its own keys must wait for as long as we hold it, so
 * only the others are judged, which `cluster-require-full-coverage yes` stops too. Null when there
 * is no key to judge.
 */
export function outageFinding(
  run: RunIndex,
  fault: IndexedFault,
  moments: VictimDowntime,
): Finding | null {
  const budgetMs = budgetOf(run, fault, moments);
  const span = outageSpan(run, fault);
  if (budgetMs === null) {
    const again = servedAgain(run, fault, moments, span?.toUs ?? Number.NEGATIVE_INFINITY);
    return again && { id: 'outage-within-budget', ...again, faultId: fault.id };
  }
  const budget = { fault, budgetMs };
  if (span === null) return finding(budget, 'inconclusive', 'there was no load');
  const spared = unaffectedKeys(run, fault);
  if (spared?.size === 0) return null;
  const gaps = longestGaps(run, span.fromUs, span.toUs, refusedBy(run, fault))
    .filter(({ key }) => spared === null || (key !== null && spared.has(key)))
    .sort((a, b) => lengthMs(b) - lengthMs(a));
  const [worst] = gaps;
  if (!worst) return finding(budget, 'inconclusive', 'no key was under load');
  // A plan cannot ask for 0; it stands for a stored run that released its victim at the promotion.
  const away = run.plan.faults.awayMs === 0 ? null : victimDowntimeOf(run, fault, moments);
  const outage = { ...budget, run, moments, span, gaps, worst, away };
  return (
    silentAllAlong(outage) ??
    (lengthMs(worst) > budgetMs ? overBudget(outage) : withinBudget(outage))
  );
}

interface Budget {
  readonly fault: IndexedFault;
  readonly budgetMs: number;
}

/** The outages of one fault, and what they are judged by. */
interface Outage extends Budget {
  readonly run: RunIndex;
  readonly moments: VictimDowntime;
  readonly span: Span;
  /** The longest of each key, the longest of all first. */
  readonly gaps: readonly Gap[];
  readonly worst: Gap;
  /** When the victim stayed away although its replica had taken over. */
  readonly away: Span | null;
}

function finding(
  { fault, budgetMs }: Budget,
  verdict: Finding['verdict'],
  observed: string,
  evidence: readonly string[] = [],
): Finding {
  return {
    id: 'outage-within-budget',
    verdict,
    expected: `no key without an acknowledged write for more than ${formatMs(budgetMs)}`,
    observed,
    evidence,
    faultId: fault.id,
  };
}

/**
 * A shard that takes no writes while its victim is away fails whatever the budget, because its
 * outage lasts as long as the victim is away.
 */
function silentAllAlong(outage: Outage): Finding | null {
  const { run, fault, moments, gaps, away } = outage;
  const silent = away === null ? [] : unwritableWhileDown(run, fault, moments, away);
  if (away === null || silent.length === 0) return null;
  const lastedMs = lengthMs(away);
  const hadTime = lastedMs - stalledMs(run, away.fromUs, away.toUs) >= budgetSlackMs;
  if (!hadTime && !(lastedMs >= budgetSlackMs && refusesWithoutReplicas(run, silent, away)))
    return null;
  const text = `no write of ${silent.join(', ')} was acknowledged in the ${formatMs(lastedMs)} that the victim stayed away after the promotion, not even the observer's own`;
  const symptoms = [{ kind: 'no-writes-while-degraded' }] as const;
  return { ...finding(outage, 'fail', text, gaps.map(gapText)), symptoms };
}

/**
 * No outage was too long. That is a pass if everything that could have shown a longer one was
 * looked at.
 */
function withinBudget(outage: Outage): Finding {
  const { gaps, worst } = outage;
  const unproven = unprovenBecause(outage);
  return unproven === null
    ? finding(outage, 'pass', `longest: ${gapText(worst)}`, shortened(gaps.map(gapText)))
    : finding(outage, 'inconclusive', unproven, gaps.map(gapText));
}

/** Why short outages prove nothing; null when they do. */
function unprovenBecause({ run, fault, away, worst }: Outage): string | null {
  const short = away === null ? null : downtimeTooShort(run, fault, away);
  if (short !== null) return short;
  const silent = away === null ? [] : unwritableKeys(run, fault, away);
  if (away !== null && silent.length > 0) {
    return `no write of ${silent.join(', ')} was acknowledged while the victim stayed away for ${formatMs(lengthMs(away))} after the promotion, so perhaps only its return ended the outage; a longer --away tells`;
  }
  if (run.faults.at(-1) === fault && phaseUs(run.events, 'drain', 'begin') === null) {
    return `the load did not run to its end; so far ${gapText(worst)}`;
  }
  const refused = [...fault.after.probes.values()].find(({ ok }) => !ok);
  return refused
    ? `the load was acknowledged again, but the observer's own writes to ${refused.key} were not, up to the end: ${refused.error ?? 'no answer'}`
    : null;
}

/**
 * An outage was too long: a failure, unless a failed election, a machine that stood still or a
 * missing event may explain it.
 */
function overBudget(outage: Outage): Finding {
  const { run, fault, moments, budgetMs, gaps, worst } = outage;
  const lines = gaps.filter((gap) => lengthMs(gap) > budgetMs).map(gapText);
  // People ask first who refused the requests or did not answer.
  const answers = errorsInGap(run, worst);
  const longest = `${gapText(worst)}${answers === '' ? '' : ` (answers: ${answers})`}`;
  const inconclusive = (reason: string) =>
    finding(outage, 'inconclusive', `${longest}, but ${reason}`, lines);

  const starving = { ...run, stalls: withClientStalls(run, fault, outage.span) };
  const stalledInGapMs = (gap: Gap) => stalledMs(starving, gap.fromUs, gap.toUs);
  const unexcusedMs = (gap: Gap) =>
    lengthMs(gap) - stalledInGapMs(gap) - (stoodStillLikeDead(starving, gap) ? budgetMs : 0);
  const election = electionsText(run, fault, moments, (givenMs) =>
    gaps.every((gap) => {
      const given = spans(gap, moments.promotedUs) ? givenMs : 0;
      return unexcusedMs(gap) - seldomMs(run, gap) - given <= budgetMs;
    }),
  );
  if (election !== null) return inconclusive(election);
  if (gaps.every((gap) => unexcusedMs(gap) <= budgetMs)) {
    return { ...inconclusive(stallText(stalledInGapMs(worst))), starved: true };
  }
  if (isNumbered(run.events) && run.historyIncomplete !== null)
    return inconclusive(run.historyIncomplete);
  if (gaps.every((gap) => unexcusedMs(gap) - seldomMs(run, gap) <= budgetMs)) {
    return inconclusive(
      `a key had a request only every ${formatMs(everyMs(run, worst))}, and its outage may have been that much shorter at both ends; a higher --rate tells`,
    );
  }
  if (gaps.every((gap) => unexcusedMs({ ...gap, ...admittedPartOfGap(run, gap) }) <= budgetMs)) {
    return inconclusive('a limit refused the visitors for their number; a lower --rate tells');
  }
  if (run.plan.assert.outageBudgetMs === null && !run.timingKnown) {
    return inconclusive(`${unknownTimeout(run)}; --outage-budget says how long it may be`);
  }
  const symptom = outageSymptomOf(outage);
  return {
    ...finding(outage, 'fail', `longest: ${longest}`, lines),
    ...(symptom ? { symptoms: [symptom] } : {}),
  };
}

/** Requests that come more often than this measure an outage well enough, ms. */
const oftenMs = 500;

/** The time from one request of a key to the next, or from any to the next, ms. */
function everyMs({ keys, plan }: RunIndex, { key }: Gap): number {
  return (1000 * (key === null ? 1 : keys.length)) / plan.load.rate;
}

/**
 * How much of a gap may only be the time from the last served request to the first that was refused,
 * and from the end of the outage to the next request, ms.
 */
function seldomMs(run: RunIndex, gap: Gap): number {
  const ms = everyMs(run, gap);
  return ms < oftenMs ? 0 : 2 * ms;
}

/**
 * When our own machine stood still, that explains as much of the outage as it lasted. It explains
 * all of it when the standstill was as long as the silence after which a server counts as failed.
 * Then it was a fault of its own, after which replicas stand for election and clients connect
 * again.
 */
function stoodStillLikeDead(
  { stalls, timing }: Pick<RunIndex, 'stalls' | 'timing'>,
  { fromUs, toUs }: Gap,
): boolean {
  return longestStallUs(stalls, fromUs, toUs) >= timing.silenceMs * 1000;
}

/**
 * A wait for the promotion ends with it, or up to this much earlier, because the observer may
 * notice the promotion late, µs.
 */
const noticedUs = 1_000_000;

function spans({ fromUs, toUs }: Gap, promotedUs: number | null): boolean {
  return promotedUs !== null && fromUs <= promotedUs && promotedUs <= toUs + noticedUs;
}

function gapText(gap: Gap): string {
  const where = gap.key === null ? 'at the LoadBalancer' : `of ${gap.key}`;
  const from = (gap.fromUs / 1e6).toFixed(1);
  return `${formatMs(lengthMs(gap))} ${where} from ${from} s on`;
}

function lengthMs({ fromUs, toUs }: Span): number {
  return (toUs - fromUs) / 1000;
}
