import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import { formatMs, lengthMs, type Span } from '../../../model/duration.ts';
import { loadEntryText } from '../../../model/operation.ts';
import { isRefusal } from '../../../model/verdict/diagnosis.ts';
import { shortened } from '../../../model/verdict/evidence-lines.ts';
import type { Doubt, Finding } from '../../../model/verdict/finding.ts';
import { clockSlackUs, loadedUntilUs, lostGenerators } from '../../generators.ts';
import { doubtOfMissing } from '../../guards/doubt.ts';
import { stalledMs } from '../../guards/host-stalls.ts';
import { isNumbered } from '../../guards/whole-events.ts';
import { phaseUs } from '../../phases.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { hopelessElections } from '../candidacies.ts';
import { electionsText } from '../elections.ts';
import { budgetScope, wholeBudget, withoutHold } from './allowance.ts';
import { budgetOf } from './budget.ts';
import { admittedPartOfGap, errorsInGap } from './gap-errors.ts';
import { judgeOutages, type Outage, type Overrun } from './judge-outages.ts';
import {
  longestGaps,
  outageSpan,
  refusedBy,
  unaffectedKeys,
  type WriteGap,
} from './longest-gaps.ts';
import { ownHold } from './own-hold.ts';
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
  const hold = ownHold(run, fault);
  const budget = { fault, budgetMs, hold };
  if (span === null) return withoutLoad(budget, 'there was no load');
  const spared = unaffectedKeys(run, fault);
  if (spared?.size === 0) return null;
  const gaps = longestGaps(run, span.fromUs, span.toUs, refusedBy(run, fault, moments), hold)
    .filter(({ key }) => spared === null || (key !== null && spared.has(key)))
    .sort((a, b) => countedMs(budget, b) - countedMs(budget, a));
  const [worst] = gaps;
  if (!worst) return withoutLoad(budget, 'no key was under load');
  // A plan cannot ask for 0; it stands for a stored run that released its victim at the promotion.
  const away = run.plan.faults.awayMs === 0 ? null : victimDowntimeOf(run, fault, moments);
  const outage = { ...budget, run, moments, gaps, worst, away };
  const unwritable = unwritableDuringHold(outage);
  if (unwritable) return unwritable;
  const { overrun } = judgeOutages(
    run,
    { fault, span, allowance: wholeBudget(budgetMs, hold) },
    // The load goes on into the next fault, and `withOpenEnd` covers the end of the last fault.
    gaps.map((gap) => ({ ...gap, atLeast: gap, atMost: gap, recovered: true })),
  );
  return overrun ? overBudget(outage, overrun) : withinBudget(outage);
}

interface Budget {
  readonly fault: IndexedFault;
  readonly budgetMs: number;
  readonly hold: Span | null;
}

function countedMs({ hold }: Budget, gap: Span): number {
  return lengthMs(withoutHold(gap, hold));
}

/** The two parts of a gap that spans the hold, to follow its length in a sentence. */
function partsText(budget: Budget, gap: Span): string {
  const ms = countedMs(budget, gap);
  return ms < lengthMs(gap)
    ? ` (${formatMs(lengthMs(gap) - ms)} held by the run, ${formatMs(ms)} counted)`
    : '';
}

/** The outages of one fault, and what they are judged by. */
interface LoadOutages extends Budget {
  readonly run: RunIndex;
  readonly moments: VictimDowntime;
  /** Each key's longest gap, the longest first. */
  readonly gaps: readonly WriteGap[];
  readonly worst: WriteGap;
  /** When the victim stayed away although its replica had taken over. */
  readonly away: Span | null;
}

function finding(
  { fault, budgetMs, hold }: Budget,
  verdict: Finding['verdict'],
  observed: string,
  evidence: readonly string[] = [],
): Finding {
  return {
    id: 'outage-within-budget',
    verdict,
    expected: `no key without an acknowledged write for more than ${formatMs(budgetMs)}${budgetScope({ hold })}`,
    observed,
    evidence,
    faultId: fault.id,
  };
}

function withoutLoad(budget: Budget, observed: string): Finding {
  return { ...finding(budget, 'inconclusive', observed), doubt: 'unobserved' };
}

/** What a result lacks, and why. */
type EvidenceGap = Required<Pick<Finding, 'missingEvidence' | 'doubt'>>;

function lack(doubt: Doubt, missingEvidence: string): EvidenceGap {
  return { doubt, missingEvidence };
}

/**
 * A shard that takes no writes while its victim is away fails whatever the budget, because its
 * outage lasts as long as the victim is away.
 */
function unwritableDuringHold(outage: LoadOutages): Finding | null {
  const { run, fault, moments, gaps, away } = outage;
  const silent = away === null ? [] : unwritableWhileDown(run, fault, moments, away);
  if (away === null || silent.length === 0) return null;
  const lastedMs = lengthMs(away);
  const hadTime = lastedMs - stalledMs(run, away.fromUs, away.toUs) >= budgetSlackMs;
  if (!hadTime && !(lastedMs >= budgetSlackMs && refusesWithoutReplicas(run, silent, away)))
    return null;
  const text = `no write of ${silent.join(', ')} was acknowledged in the ${formatMs(lastedMs)} that the victim stayed away after the promotion, not even the observer's own`;
  const symptoms = [{ kind: 'no-writes-while-degraded' }] as const;
  return {
    ...finding(
      outage,
      'fail',
      text,
      gaps.map((gap) => gapText(run, gap)),
    ),
    symptoms,
  };
}

/** No outage exceeded the budget. */
function withinBudget(outage: LoadOutages): Finding {
  const { run, gaps, worst } = outage;
  return {
    ...finding(
      outage,
      'pass',
      `longest: ${gapText(run, worst)}${partsText(outage, worst)}`,
      shortened(gaps.map((gap) => gapText(run, gap))),
    ),
    ...unprovenBecause(outage),
  };
}

/** Why short outages prove nothing; null when they do. */
function unprovenBecause({ run, fault, away, worst }: LoadOutages): EvidenceGap | null {
  const period = { fromUs: fault.beginUs, toUs: fault.endUs };
  const short = away === null ? null : downtimeTooShort(run, fault, away);
  if (short !== null) return lack(doubtOfMissing(run, period), short);
  const silent = away === null ? [] : unwritableKeys(run, fault, away);
  if (away !== null && silent.length > 0) {
    return lack(
      doubtOfMissing(run, away),
      `no write of ${silent.join(', ')} was acknowledged while the victim stayed away for ${formatMs(lengthMs(away))} after the promotion, so perhaps only its return ended the outage; a longer --away tells`,
    );
  }
  if (run.faults.at(-1) === fault && phaseUs(run.events, 'drain', 'begin') === null) {
    return lack('unobserved', `the load did not run to its end; so far ${gapText(run, worst)}`);
  }
  const refused = [...fault.after.probes.values()].find(({ ok }) => !ok);
  return refused
    ? lack(
        isRefusal(refused.error ?? '') ? 'ambiguous' : doubtOfMissing(run, period),
        `the load was acknowledged again, but the observer's own writes to ${refused.key} were not, up to the end: ${refused.error ?? 'no answer'}`,
      )
    : null;
}

/** An outage exceeded the budget. That is a failure, unless a failed election explains it. */
function overBudget(outage: LoadOutages, overrun: Overrun<WriteGap & Outage>): Finding {
  const { run, fault, moments, budgetMs, gaps, worst } = outage;
  const lines = overrun.outages.map((gap) => gapText(run, gap));
  const answers = errorsInGap(run, worst);
  const longest = `${gapText(run, worst)}${partsText(outage, worst)}${answers === '' ? '' : ` (answers: ${answers})`}`;
  const excessMs = (gap: Span): number => overrun.excessMs(gap) - clockSlackUs(run) / 1000;
  const election = electionsText(run, fault, moments, (givenMs) =>
    gaps.every(
      (gap) =>
        excessMs(gap) <= samplingErrorMs(run, gap) + (spans(gap, moments.promotedUs) ? givenMs : 0),
    ),
  );
  if (election !== null)
    return {
      ...finding(outage, 'inconclusive', `${longest}, but ${election}`, lines),
      doubt: 'election',
    };
  const hopeless = hopelessElections(run, fault, moments.promotedUs ?? fault.endUs);
  const symptom = outageSymptomOf(outage);
  // The run prolongs the hold while a client waits for the victim, so no budget would accept that.
  const hasEnded =
    symptom?.kind !== 'outage-until-return' &&
    overrun.outages.every(
      ({ key, toUs }) => toUs < Math.min(run.load?.toUs ?? 0, loadedUntilUs(run, key)),
    );
  return {
    ...finding(outage, 'fail', `longest: ${longest}`, [...hopeless, ...lines]),
    headline: `A write outage of ${formatMs(lengthMs(worst))}${partsText(outage, worst)} ${formatMs(lengthMs(worst)) === formatMs(budgetMs) ? 'just ' : ''}exceeded the budget of ${formatMs(budgetMs)}`,
    ...(symptom ? { symptoms: [symptom] } : {}),
    ...(hasEnded && { neededBudgetMs: Math.ceil(countedMs(outage, worst)) }),
    ...overrun.conditions,
    ...unmeasuredBecause(outage, excessMs, overrun.conditions.missingEvidence ?? null),
  };
}

/** Why long gaps in the history do not prove an outage over the budget; null when they do. */
function unmeasuredBecause(
  { run, gaps, worst }: LoadOutages,
  excessMs: (gap: Span) => number,
  guessedBudget: string | null,
): EvidenceGap | null {
  if (isNumbered(run.events) && run.historyIncomplete !== null)
    return lack('unobserved', run.historyIncomplete);
  if (clockSlackUs(run) > 0 && gaps.every((gap) => excessMs(gap) <= 0)) {
    return lack(
      doubtOfMissing(run, worst),
      `the generators' clocks may have added ${formatMs(clockSlackUs(run) / 1000)} to it`,
    );
  }
  if (gaps.every((gap) => excessMs(gap) <= samplingErrorMs(run, gap))) {
    return lack(
      'unobserved',
      `a key had a request only every ${formatMs(everyMs(run, worst))}, and its outage may have been that much shorter at both ends; run again with a higher --rate`,
    );
  }
  if (gaps.every((gap) => excessMs({ ...gap, ...admittedPartOfGap(run, gap) }) <= 0)) {
    return lack('ambiguous', 'requests were rate-limited; run again with a lower --rate');
  }
  return guessedBudget === null ? null : lack('unobserved', guessedBudget);
}

/** Requests that come more often than this measure an outage well enough, ms. */
const negligibleIntervalMs = 500;

/**
 * The interval between requests for the gap's key, or for any key if it has none, ms. Generators
 * take turns, so each lost generator may skip one more request.
 */
function everyMs(run: RunIndex, { key }: WriteGap): number {
  const slots = (key === null ? 1 : run.keys.length) * (1 + lostGenerators(run).length);
  return (1000 * slots) / run.plan.load.rate;
}

/**
 * How much of a gap may only be the time from the last served request to the first that was refused,
 * and from the end of the outage to the next request, ms.
 */
function samplingErrorMs(run: RunIndex, gap: WriteGap): number {
  const ms = everyMs(run, gap);
  return ms < negligibleIntervalMs ? 0 : 2 * ms;
}

/**
 * A wait for the promotion ends with it, or up to this much earlier, because the observer may
 * notice the promotion late, µs.
 */
const noticedUs = 1_000_000;

function spans({ fromUs, toUs }: WriteGap, promotedUs: number | null): boolean {
  return promotedUs !== null && fromUs <= promotedUs && promotedUs <= toUs + noticedUs;
}

function gapText(run: RunIndex, gap: WriteGap): string {
  const where = gap.key === null ? `at ${loadEntryText(run)}` : `of ${gap.key}`;
  const from = (gap.fromUs / 1e6).toFixed(1);
  return `${formatMs(lengthMs(gap))} ${where} from ${from} s on`;
}
