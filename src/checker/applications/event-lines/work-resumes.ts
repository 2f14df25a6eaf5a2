import { findFault } from '../../../fault/catalogue.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import { firstFrom } from '../../../model/ascending.ts';
import type { WorkResult } from '../../../model/schema/event-line-results.ts';
import { shortened } from '../../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import type { WorldState } from '../../../topology/state.ts';
import { reachableUs } from '../../availability/outage/readiness-delay.ts';
import { applyEvidenceSteps } from '../../guards/evidence-steps.ts';
import { concurrentFaults, type IndexedFault, ofKind, type RunIndex } from '../../run-index.ts';
import { allowanceOf } from '../probes/redis-outage.ts';
import type { LineEvidence } from './line-evidence.ts';
import { activitiesOf } from './progress-gaps.ts';
import { withStuckPart } from './stuck-parts.ts';
import { workerSubjects } from './subjects.ts';
import { busyUs, findingOf } from './work-finding.ts';
import { type FaultWindow, lengthUs, type WorkOutcome, workOutcome } from './work-outcome.ts';

const rank = { fail: 0, inconclusive: 1, pass: 2 } as const;

/** `work-resumes`, once for each fault before which a workload did jobs or got locks. */
export function workResumes(evidence: LineEvidence): {
  readonly findings: readonly Finding[];
  readonly results: readonly WorkResult[];
} {
  const activities = activitiesOf(evidence);
  const { run } = evidence;
  const perFault = faultWindowsOf(evidence).map((faultWindow) => {
    const outcomes = activities.flatMap((one) => workOutcome(evidence, one, faultWindow) ?? []);
    const judged = outcomes
      .filter(({ activity }) => !wasRemoved(run, faultWindow.account.fault, activity.name))
      .map((outcome) => withStuckPart(evidence, faultWindow, outcome))
      .map((outcome, _, all) =>
        withoutWaitForWorker(evidence, faultWindow, outcome, [...outcomes, ...all]),
      )
      .map((outcome, _, all) => withoutIdlePass(evidence, faultWindow, outcome, all))
      .map((outcome) => {
        const finding = findingOf(evidence, faultWindow, outcome);
        const standing = applyEvidenceSteps(run, finding);
        return { outcome, finding, verdict: standing.verdict, order: doubtRank(standing) };
      })
      .sort(
        (a, b) =>
          rank[a.verdict] - rank[b.verdict] ||
          a.order - b.order ||
          rank[a.finding.verdict] - rank[b.finding.verdict] ||
          busyUs(b.outcome) - busyUs(a.outcome),
      );
    const findings = judged.map(({ finding }) => finding);
    const open = judged
      .filter(({ verdict }) => verdict !== 'pass')
      .map(({ outcome }) => outcome.activity);
    const resumed = activities.filter(
      ({ progress: { atUs } }) =>
        (atUs[firstFrom(atUs, faultWindow.backUs, true)] ?? Infinity) <= faultWindow.span.toUs,
    );
    const subjects = workerSubjects((open.length > 0 ? open : resumed).map(({ name }) => name));
    return {
      findings: combined(evidence, faultWindow, findings).map((finding) => ({
        subjects,
        ...finding,
      })),
      results: judged.map(({ outcome, verdict }) => resultOf(faultWindow, outcome, verdict)),
    };
  });
  return {
    findings: perFault.flatMap(({ findings }) => findings),
    results: perFault.flatMap(({ results }) => results),
  };
}

/** The first doubt speaks for all. A stall must hide none but those that follow from another's outage. */
function doubtRank({ starved, unanswered }: Finding): number {
  return unanswered ? 2 : starved ? 1 : 0;
}

export function faultWindowsOf({
  run,
  perFault,
  outages,
  index,
}: LineEvidence): readonly FaultWindow[] {
  return perFault.flatMap((account, at) => {
    const { fault } = account;
    const redis = outages[at];
    if (!redis) return [];
    const fromUs = Math.min(...concurrentFaults(run, fault).map(({ beginUs }) => beginUs));
    const isLast = fault.endUs === run.faults.at(-1)?.endUs;
    const toUs = Math.max(fromUs, Math.min(index.endUs, isLast ? Infinity : fault.endUs));
    const allowance = allowanceOf(run, account, redis, { outageBudgetMs: null });
    const backUs = redis.writableUs === null ? Infinity : reachableUs(run, redis.writableUs);
    return [{ account, redis, allowance, span: { fromUs, toUs }, backUs }];
  });
}

/** Whether an upgrade, this one or an earlier one, has left a workload without pods. */
export function wasRemoved(run: RunIndex, fault: IndexedFault, name: string): boolean {
  const hasPods = ({ pods }: WorldState): boolean =>
    [...pods.values()].some(({ pod }) => !pod.terminating && workloadNameOf(pod) === name);
  const isUpgraded = ofKind(run.events, 'workloads').some(({ workloads }) =>
    workloads.some((one) => one.name === name && one.upgraded),
  );
  const isAfterUpgrade = run.faults.some(
    (one) => one.beginUs <= fault.beginUs && findFault(one.name).rollsTo === 'to-setup',
  );
  return isUpgraded && isAfterUpgrade && !hasPods(fault.after);
}

/** One finding for the fault: that of the worst workload, with a line for each of the others. */
function combined(
  { index }: LineEvidence,
  { account, span }: FaultWindow,
  findings: readonly Finding[],
): readonly Finding[] {
  const [worst, ...others] = findings;
  // A workload whose lines could not be read or understood may be one that stood still.
  const unseen = index.lines.flaws.find(({ workload, fromUs, kind }) => {
    const isKnown = workload !== null && index.workloads.includes(workload);
    return (!isKnown || kind === 'malformed') && (fromUs ?? 0) < span.fromUs;
  });
  if (unseen && (worst?.verdict ?? 'pass') === 'pass') {
    const evidence = shortened(findings.map(({ observed }) => observed));
    const faultId = account.fault.id;
    const expected = worst?.expected ?? 'each workload that prints event lines works again';
    const observed = `not every workload's work is known: ${unseen.message}`;
    const subjects = workerSubjects(unseen.workload === null ? index.workloads : [unseen.workload]);
    const open = { verdict: 'inconclusive', doubt: 'unobserved', subjects } as const;
    return [{ id: 'work-resumes', ...open, expected, observed, evidence, faultId }];
  }
  if (!worst) return [];
  const notes = findings.flatMap(({ note }) => note ?? []);
  return [
    {
      ...worst,
      evidence: shortened([...worst.evidence, ...others.map(({ observed }) => observed)]),
      risks: findings.flatMap(({ risks = [] }) => risks),
      ...(worst.verdict === 'pass' && notes.length > 0 && { note: notes.join('; ') }),
    },
  ];
}

/**
 * A producer may wait for each job's result, so the time in which its worker stood still with a job
 * waiting is not held against it.
 */
export function withoutWaitForWorker(
  { index, jobs }: LineEvidence,
  { allowance }: FaultWindow,
  outcome: WorkOutcome,
  all: readonly WorkOutcome[],
): WorkOutcome {
  const { activity, overrun } = outcome;
  const proven = overrun?.proven;
  if (activity.role !== 'producer' || proven === undefined) return outcome;
  const behind = all.find(({ activity: other, verdict, pause }) => {
    const sinceUs = pause.waiting.sinceUs ?? Infinity;
    return (
      other.role === 'worker' &&
      verdict !== 'pass' &&
      jobs.workersOf[activity.workload]?.has(other.workload) &&
      Math.max(sinceUs - proven.fromUs, proven.toUs - pause.toUs) <= allowance.budgetMs * 1000
    );
  });
  if (!behind) return outcome;
  const doubt = `it may have waited for ${index.workloads[behind.activity.workload]}`;
  return { ...outcome, verdict: 'inconclusive', doubt, unanswered: true };
}

/** A worker that got no job because its producer stood still may have been stuck just the same. */
function withoutIdlePass(
  { jobs }: LineEvidence,
  { allowance }: FaultWindow,
  outcome: WorkOutcome,
  all: readonly WorkOutcome[],
): WorkOutcome {
  const { activity, verdict, pause } = outcome;
  const isLong = lengthUs(pause) > allowance.budgetMs * 1000;
  if (activity.role !== 'worker' || verdict !== 'pass' || !isLong) return outcome;
  const stuck = all.find(
    (other) =>
      other.activity.role === 'producer' &&
      other.verdict === 'fail' &&
      jobs.workersOf[other.activity.workload]?.has(activity.workload),
  );
  if (!stuck) return outcome;
  const doubt = `it was not tested while ${stuck.activity.name} stood still`;
  return { ...outcome, verdict: 'inconclusive', doubt, unanswered: true };
}

function resultOf(
  { account, redis, allowance }: FaultWindow,
  outcome: WorkOutcome,
  verdict: Finding['verdict'],
): WorkResult {
  const { activity, pause, resumed } = outcome;
  const isKnown = activity.role !== 'producer' && pause.waiting.unknown === undefined;
  return {
    workload: activity.name,
    role: activity.role,
    faultId: account.fault.id,
    verdict,
    outageMs: Math.round(lengthUs(pause) / 1000),
    waitedMs: isKnown ? Math.round(busyUs(outcome) / 1000) : null,
    resumed: resumed && !(pause.isOpen && verdict !== 'pass'),
    redisOutageMs: Math.round(redis.longestMs),
    budgetMs: allowance.kind === 'whole' ? allowance.budgetMs : null,
  };
}
