import { formatMs, type Span } from '../../../model/duration.ts';
import type { Finding } from '../../../model/finding.ts';
import { budgetSlackMs } from '../../../rules/outage-budget.ts';
import { longestStillUs } from '../../../rules/standstill.ts';
import { shortened } from '../../evidence.ts';
import { lostMs, starvedText } from '../../guards/starved.ts';
import { isNumbered } from '../../guards/whole-events.ts';
import { phaseUs } from '../../phases.ts';
import type { FaultStory, RunStory } from '../../run-story.ts';
import { electionsText } from '../elections.ts';
import { unknownTimeout } from '../promotion.ts';
import { answersInstead, letThrough } from './answers.ts';
import {
  type AwayMoments,
  awayOf,
  cutShort,
  refusesAlone,
  silentKeys,
  silentWhileAway,
} from './away.ts';
import { budgetOf } from './budget.ts';
import { type Gap, longestGaps, outageSpan, refusedBy, sparedKeys } from './longest-gaps.ts';
import { servedAgain } from './served-again.ts';
import { signOf } from './signs.ts';
import { withStarvedClients } from './starved-clients.ts';

/**
 * `outage-within-budget` for the time from one fault to the next; the time before the first fault
 * belongs to it. When a whole shard is gone, its own keys must wait for as long as we hold it, so
 * only the others are judged, which `cluster-require-full-coverage yes` stops too. Null when there
 * is no key to judge.
 */
export function outageFinding(
  story: RunStory,
  fault: FaultStory,
  moments: AwayMoments,
): Finding | null {
  const budgetMs = budgetOf(story, fault, moments);
  const span = outageSpan(story, fault);
  if (budgetMs === null) {
    const again = servedAgain(story, fault, moments, span?.toUs ?? Number.NEGATIVE_INFINITY);
    return again && { id: 'outage-within-budget', ...again, faultId: fault.id };
  }
  const budget = { fault, budgetMs };
  if (span === null) return finding(budget, 'inconclusive', 'there was no load');
  const spared = sparedKeys(story, fault);
  if (spared?.size === 0) return null;
  const gaps = longestGaps(story, span.fromUs, span.toUs, refusedBy(story, fault))
    .filter(({ key }) => spared === null || (key !== null && spared.has(key)))
    .sort((a, b) => lengthMs(b) - lengthMs(a));
  const [worst] = gaps;
  if (!worst) return finding(budget, 'inconclusive', 'no key was under load');
  // A plan cannot ask for 0; it stands for a stored run that released its victim at the promotion.
  const away = story.plan.faults.awayMs === 0 ? null : awayOf(story, fault, moments);
  const outage = { ...budget, story, moments, span, gaps, worst, away };
  return (
    silentAllAlong(outage) ??
    (lengthMs(worst) > budgetMs ? overBudget(outage) : withinBudget(outage))
  );
}

interface Budget {
  readonly fault: FaultStory;
  readonly budgetMs: number;
}

/** The outages of one fault, and what they are judged by. */
interface Outage extends Budget {
  readonly story: RunStory;
  readonly moments: AwayMoments;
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
  const { story, fault, moments, gaps, away } = outage;
  const silent = away === null ? [] : silentWhileAway(story, fault, moments, away);
  if (away === null || silent.length === 0) return null;
  const lastedMs = lengthMs(away);
  const hadTime = lastedMs - lostMs(story, away.fromUs, away.toUs) >= budgetSlackMs;
  if (!hadTime && !(lastedMs >= budgetSlackMs && refusesAlone(story, silent, away))) return null;
  const text = `no write of ${silent.join(', ')} was acknowledged in the ${formatMs(lastedMs)} that the victim stayed away after the promotion, not even the observer's own`;
  const signs = [{ kind: 'silent-while-away' }] as const;
  return { ...finding(outage, 'fail', text, gaps.map(gapText)), signs };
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
function unprovenBecause({ story, fault, away, worst }: Outage): string | null {
  const short = away === null ? null : cutShort(story, fault, away);
  if (short !== null) return short;
  const silent = away === null ? [] : silentKeys(story, fault, away);
  if (away !== null && silent.length > 0) {
    return `no write of ${silent.join(', ')} was acknowledged while the victim stayed away for ${formatMs(lengthMs(away))} after the promotion, so perhaps only its return ended the outage; a longer --away tells`;
  }
  if (story.faults.at(-1) === fault && phaseUs(story.events, 'drain', 'begin') === null) {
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
  const { story, fault, moments, budgetMs, gaps, worst } = outage;
  const lines = gaps.filter((gap) => lengthMs(gap) > budgetMs).map(gapText);
  // People ask first who refused the requests or did not answer.
  const answers = answersInstead(story, worst);
  const longest = `${gapText(worst)}${answers === '' ? '' : ` (answers: ${answers})`}`;
  const inconclusive = (reason: string) =>
    finding(outage, 'inconclusive', `${longest}, but ${reason}`, lines);

  const starving = { ...story, standstills: withStarvedClients(story, fault, outage.span) };
  const stalledMs = (gap: Gap) => lostMs(starving, gap.fromUs, gap.toUs);
  const unexcusedMs = (gap: Gap) =>
    lengthMs(gap) - stalledMs(gap) - (stoodStillLikeDead(starving, gap) ? budgetMs : 0);
  const election = electionsText(story, fault, moments, (givenMs) =>
    gaps.every((gap) => {
      const given = spans(gap, moments.promotedUs) ? givenMs : 0;
      return unexcusedMs(gap) - seldomMs(story, gap) - given <= budgetMs;
    }),
  );
  if (election !== null) return inconclusive(election);
  if (gaps.every((gap) => unexcusedMs(gap) <= budgetMs)) {
    return { ...inconclusive(starvedText(stalledMs(worst))), starved: true };
  }
  if (isNumbered(story.events) && story.missing !== null) return inconclusive(story.missing);
  if (gaps.every((gap) => unexcusedMs(gap) - seldomMs(story, gap) <= budgetMs)) {
    return inconclusive(
      `a key had a request only every ${formatMs(everyMs(story, worst))}, and its outage may have been that much shorter at both ends; a higher --rate tells`,
    );
  }
  if (gaps.every((gap) => unexcusedMs({ ...gap, ...letThrough(story, gap) }) <= budgetMs)) {
    return inconclusive('a limit refused the visitors for their number; a lower --rate tells');
  }
  if (story.plan.assert.outageBudgetMs === null && !story.timingKnown) {
    return inconclusive(`${unknownTimeout(story)}; --outage-budget says how long it may be`);
  }
  const sign = signOf(outage);
  return {
    ...finding(outage, 'fail', `longest: ${longest}`, lines),
    ...(sign ? { signs: [sign] } : {}),
  };
}

/** Requests that come more often than this measure an outage well enough, ms. */
const oftenMs = 500;

/** The time from one request of a key to the next, or from any to the next, ms. */
function everyMs({ keys, plan }: RunStory, { key }: Gap): number {
  return (1000 * (key === null ? 1 : keys.length)) / plan.load.rate;
}

/**
 * How much of a gap may only be the time from the last served request to the first that was refused,
 * and from the end of the outage to the next request, ms.
 */
function seldomMs(story: RunStory, gap: Gap): number {
  const ms = everyMs(story, gap);
  return ms < oftenMs ? 0 : 2 * ms;
}

/**
 * When our own machine stood still, that explains as much of the outage as it lasted. It explains
 * all of it when the standstill was as long as the silence after which a server counts as failed.
 * Then it was a fault of its own, after which replicas stand for election and clients connect
 * again.
 */
function stoodStillLikeDead(
  { standstills, timing }: Pick<RunStory, 'standstills' | 'timing'>,
  { fromUs, toUs }: Gap,
): boolean {
  return longestStillUs(standstills, fromUs, toUs) >= timing.silenceMs * 1000;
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
