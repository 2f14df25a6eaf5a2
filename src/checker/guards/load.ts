import { type LoadNeeds, leastRequests, loadNeeds } from '../../expectations/load-needs.ts';
import { firstFrom } from '../../model/ascending.ts';
import { formatMs, momentText } from '../../model/duration.ts';
import { quantity, wasOrWere } from '../../model/text/quantity.ts';
import type { Doubt, Finding } from '../../model/verdict/finding.ts';
import { type LoadCounts, loadCounts } from '../availability/load-counts.ts';
import { failures, refusalIn, requestsIn } from '../availability/outage/failed-requests.ts';
import { errorsInGap, rankedErrors } from '../availability/outage/gap-errors.ts';
import { countedRefusals, countedText } from '../diagnostics/servers.ts';
import { unloadedKeys } from '../generators.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { type Recovery, recoveryMs } from '../structure/convergence.ts';
import { gaveUpOn } from '../structure/given-up.ts';
import { doubtOfFailing, doubtOfMissing } from './doubt.ts';
import { failingBaseline } from './failing-baseline.ts';
import { generatorStallTexts } from './generator-stalls.ts';
import { stalledDuring, stalledMs, stallText } from './host-stalls.ts';
import { maxBlindMs, observerGuards, silences } from './silence.ts';

/** Samples are taken every second; the one taken at the drain describes the time before it, µs. */
const sampleUs = 1_000_000;

/**
 * `load-sufficient`: there was enough load, it was on time, and the observer was watching. This
 * check never fails.
 */
export function loadFinding(run: RunIndex, fault: IndexedFault, recovery: Recovery): Finding {
  const needs = loadNeeds(run.plan, run.keys.length);
  const counts = loadCounts(run, fault, recovery);
  const baseline = run.faults[0] === fault ? failingBaseline(run) : null;
  const missing = (fromUs: number, toUs: number) => () => doubtOfMissing(run, { fromUs, toUs });
  const guards: readonly (readonly [unmet: readonly string[], doubt: () => Doubt])[] = [
    [unloadedGuards(run, fault.endUs), () => 'unobserved'],
    [beforeGuards(counts.before, needs), missing(run.load?.fromUs ?? 0, fault.beginUs)],
    [baseline ? [baseline.text] : [], () => baseline?.doubt ?? 'ambiguous'],
    [duringGuards(counts, needs), missing(fault.beginUs, recovery.recoveredUs ?? fault.endUs)],
    [afterGuards(run, fault, recovery, counts, needs), () => doubtAfter(run, fault, recovery)],
    [generatorGuards(run), () => 'unobserved'],
    [observerGuards(run, fault, recovery.recoveredUs), missing(fault.beginUs, fault.endUs)],
  ];
  const unmet = guards.flatMap(([texts]) => texts);
  const doubts = guards.flatMap(([texts, doubtOf]) => (texts.length > 0 ? doubtOf() : []));
  const doubt = doubts.find((one) => one !== 'stall') ?? doubts[0];
  const acknowledged = run.keys.reduce((sum, key) => sum + run.acknowledgedUs(key).length, 0);
  const untried = untriedText(run);
  return {
    id: 'load-sufficient',
    verdict: unmet.length === 0 ? 'pass' : 'inconclusive',
    expected: `${needs.beforePerKey} acknowledged requests a key before the fault; half of the schedule started during it, with ${needs.duringVictim} for the victim's keys; ${needs.after} acknowledged after it; the observer never silent for more than ${formatMs(maxBlindMs)}`,
    observed: unmet[0] ?? `${acknowledged} acknowledged in all`,
    evidence:
      unmet.length > 0
        ? [...unmet, ...answersBefore(run, fault)]
        : loadEvidence(run, recovery, counts),
    ...(doubt && { doubt }),
    ...beforeSymptoms(counts.before, needs),
    ...(untried === null || unmet.length > 0 ? {} : { note: untried }),
    faultId: fault.id,
  };
}

/** Which apps of the manifests were not tested, because ours took the load; null for none. */
function untriedText({ events }: RunIndex): string | null {
  const untried = ofKind(events, 'app').at(-1)?.untried ?? [];
  if (untried.length === 0) return null;
  return `the load went through the built-in app, so the app behind Service ${untried.join(' or ')} got no requests: --probe http://${untried[0]}/ tests it, or --service ${untried[0]} if it counts in Redis`;
}

/**
 * The same check for a run that broke nothing because there was too little load; null when there
 * was a fault, or never any load. It never fails.
 */
export function loadWithoutFault(run: RunIndex): Finding | null {
  if (run.load === null || run.faults.length > 0) return null;
  const needs = loadNeeds(run.plan, run.keys.length);
  const { toUs } = run.load;
  const before = new Map(
    run.keys.map((key) => [key, firstFrom(run.acknowledgedUs(key), toUs, true)]),
  );
  const unmet = beforeGuards(before, needs);
  if (unmet.length === 0) return null;
  const stallMs = stalledMs(run, run.load.fromUs, toUs);
  const answers = answersBefore(run, { beginUs: toUs });
  // An error says more than that the machine was busy, unless it is a timeout.
  const starved =
    answers.length === 0
      ? stallMs >= 1000
      : mostlyLate(run, toUs) && stalledDuring(run, run.load.fromUs, toUs);
  const reason = [
    ...unloadedGuards(run, toUs),
    ...(starved ? [stallText(stallMs)] : generatorStallTexts(run, run.load)),
    ...answers,
    ...countedRefusals(run, { fromUs: run.load.fromUs, toUs: run.endUs }).map(countedText),
  ];
  return {
    id: 'load-sufficient',
    verdict: 'inconclusive',
    expected: `${needs.beforePerKey} acknowledged requests a key before anything is broken`,
    observed: [unmet[0], 'nothing was broken', ...reason].join('; '),
    evidence: [...unmet, ...answers],
    doubt: starved ? 'stall' : answers.length > 0 ? 'ambiguous' : 'unobserved',
    ...(starved ? { starved } : {}),
    ...beforeSymptoms(before, needs),
  };
}

function answersBefore(
  run: Pick<RunIndex, 'history'>,
  { beginUs }: Pick<IndexedFault, 'beginUs'>,
): readonly string[] {
  const answers = answersUntil(run, beginUs);
  return answers === '' ? [] : [`answers before the fault: ${answers}`];
}

function answersUntil(run: Pick<RunIndex, 'history'>, toUs: number): string {
  return errorsInGap(run, { key: null, fromUs: Number.NEGATIVE_INFINITY, toUs });
}

/** Whether the most frequent error is a time-out: `timeout`, `connect-timeout` and the like. */
function mostlyLate(run: Pick<RunIndex, 'history'>, toUs: number): boolean {
  const [most] = rankedErrors(run, { key: null, fromUs: Number.NEGATIVE_INFINITY, toUs });
  return /timeout$/i.test(most?.[0] ?? '');
}

/**
 * The same numbers for the evidence, with the longest delay and the longest time without the
 * observer.
 */
function loadEvidence(run: RunIndex, recovery: Recovery, counts: LoadCounts): readonly string[] {
  const { before, during, after } = counts;
  const samples = ofKind(run.events, 'generator');
  const lagUs = samples.reduce((worst, { maxLagUs }) => Math.max(worst, maxLagUs), 0);
  const inFlight = samples.reduce((most, sample) => Math.max(most, sample.inFlight), 0);
  const blindUs = silences(run).reduce(
    (worst, { fromUs, toUs }) => Math.max(worst, toUs - fromUs),
    0,
  );
  const when = blindUs > maxBlindMs * 1000 ? ', outside this fault and its window' : '';
  return [
    `before: ${[...before].map(([key, count]) => `${key} ${count}`).join(', ')} acknowledged`,
    `during: ${during?.started ?? 0} of ${Math.round(during?.scheduled ?? 0)} scheduled requests started, ${during?.victims ?? 0} for the victim's keys`,
    recovery.recoveredUs === null
      ? 'after: the set-up never recovered'
      : `after recovery at ${momentText(recovery.recoveredUs)}: ${after} acknowledged`,
    `the generator was at most ${formatMs(lagUs / 1000)} late in ${quantity(samples.length, 'sample')}, with at most ${quantity(inFlight, 'request')} at a time`,
    `the observer was silent for at most ${formatMs(blindUs / 1000)}${when}`,
  ];
}

function unloadedGuards(run: RunIndex, toUs: number): string[] {
  return unloadedKeys(run, toUs).map(
    ({ key, last }) =>
      `${key} had no load from ${momentText(last.reportedUntilUs)} on, because generator ${last.index} ${last.lost === null ? 'stopped' : `was lost: ${last.lost}`}`,
  );
}

function beforeSymptoms(before: LoadCounts['before'], needs: LoadNeeds): Pick<Finding, 'symptoms'> {
  const few = [...before.values()].filter((count) => count < needs.beforePerKey);
  if (few.length === 0) return {};
  return { symptoms: few.map((acknowledged) => ({ kind: 'too-few-before', acknowledged })) };
}

function beforeGuards(before: LoadCounts['before'], needs: LoadNeeds): string[] {
  if (before.size === 0) return ['there was no load'];
  return [...before]
    .filter(([, count]) => count < needs.beforePerKey)
    .map(
      ([key, count]) =>
        `before the fault only ${quantity(count, 'request')} for ${key} ${wasOrWere(count)} acknowledged, ${needs.beforePerKey} are needed`,
    );
}

function duringGuards({ during }: LoadCounts, needs: LoadNeeds): string[] {
  if (during === null) return [];
  const { started, scheduled, victims, victimsScheduled } = during;
  const unmet: string[] = [];
  if (started < scheduled / 2) {
    unmet.push(
      `during the fault ${started} of ${Math.round(scheduled)} scheduled requests were started`,
    );
  }
  // A short fault cannot meet more requests than the schedule has in that time.
  const needed = Math.min(needs.duringVictim, Math.max(1, Math.round(victimsScheduled / 2)));
  if (victims !== null && victims < needed) {
    unmet.push(
      `during the fault only ${quantity(victims, 'request')} for the victim's keys ${wasOrWere(victims)} started, ${needed} are needed`,
    );
  }
  return unmet;
}

function afterGuards(
  run: RunIndex,
  fault: IndexedFault,
  recovery: Recovery,
  { after }: LoadCounts,
  needs: LoadNeeds,
): string[] {
  if (after === null) {
    // If it never recovered, another check fails, and there is no time after it that could have
    // load.
    const deadlineUs = recoveryMs(run, fault) * 1000;
    const watched = recovery.baseUs !== null && fault.endUs - recovery.baseUs >= deadlineUs;
    return watched || gaveUpOn(run, fault) ? [] : ['the run ended before the set-up had recovered'];
  }
  if (after >= needs.after) return [];
  const few = `after recovery only ${quantity(after, 'request')} ${wasOrWere(after)} acknowledged, ${needs.after} are needed`;
  const span = { fromUs: recovery.recoveredUs ?? fault.endUs, toUs: run.load?.toUs ?? fault.endUs };
  const answers = errorsInGap(run, { key: null, ...span });
  const refusal = refusalIn(run, fault, span);
  if (refusal) return [`${few}; the others got ${answers}; ${refusal.text}`];
  const isStarved = stalledDuring(run, span.fromUs, span.toUs);
  return [
    [
      few,
      ...(answers === '' ? [] : [`the others got ${answers}`]),
      ...(isStarved
        ? [stallText(stalledMs(run, span.fromUs, span.toUs))]
        : generatorStallTexts(run, span)),
    ].join('; '),
  ];
}

/** Too few requests were acknowledged after the recovery, because most failed or too few were sent. */
function doubtAfter(run: RunIndex, fault: IndexedFault, { recoveredUs }: Recovery): Doubt {
  const period = { fromUs: recoveredUs ?? fault.endUs, toUs: fault.endUs };
  if (refusalIn(run, fault, period)) return 'ambiguous';
  const requests = requestsIn(run.history, period.fromUs, period.toUs);
  return failures(requests, () => true) > Math.max(leastRequests, requests.asked / 2)
    ? doubtOfFailing(run, period)
    : doubtOfMissing(run, { fromUs: fault.beginUs, toUs: fault.endUs });
}

/**
 * A late generator proves nothing on its own. An outage is measured from one acknowledged write to
 * the next, so late requests can only make it look longer (outage.ts allows for that), and there is
 * a separate guard against too few requests. But a generator that waits for free connections no
 * longer keeps to its schedule.
 */
function generatorGuards(run: RunIndex): string[] {
  const { load } = run;
  if (load === null) return [];
  const samples = ofKind(run.events, 'generator');
  const { maxInFlight } = ofKind(run.events, 'generators')[0] ?? run.plan.load;
  const errorMs = (run.generators?.clockErrorUs ?? 0) / 1000;
  const full = samples.find(
    ({ inFlight, atUs }) => inFlight >= maxInFlight && atUs <= load.toUs + sampleUs,
  );
  return [
    ...(samples.length === 0 ? ['the generator did not report how late it was'] : []),
    ...(run.historyIncomplete === null ? [] : [run.historyIncomplete]),
    ...(errorMs > maxBlindMs
      ? [
          `a generator's clock and ours may differ by ${formatMs(errorMs)}, so the times of the requests are not known`,
        ]
      : []),
    ...(full
      ? [
          `the generator had ${maxInFlight} requests open at ${momentText(full.atUs)} and had to wait, so it is not known whether the others would have been acknowledged`,
        ]
      : []),
  ];
}
