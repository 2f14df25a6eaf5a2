import { traitsOf } from '../../../fault/catalogue.ts';
import type { WorkloadResult } from '../../../model/application/workload.ts';
import type { Span } from '../../../model/duration.ts';
import type { CheckExemption, NotJudged } from '../../../model/verdict/exemption.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { includesSubject } from '../../../model/verdict/subject.ts';
import { type IndexedFault, ofKind, type RunIndex } from '../../run-index.ts';
import { connectionOf } from '../connections/rows.ts';
import type { ApplicationEvidence } from '../judge-applications.ts';
import { showsUseOfRedis } from './exempt-clients.ts';
import { type Exempt, exempt } from './outcome.ts';
import { type WorkloadOutcome, workloadOutcomes } from './outcomes.ts';
import { severities } from './survives.ts';
import {
  crashedAgain,
  isDown,
  isJob,
  isUnproven,
  timelinesOf,
  type WorkloadTimeline,
} from './timeline.ts';

interface InFault extends Pick<WorkloadOutcome, 'timeline' | 'declared' | 'verdict' | 'text'> {
  readonly faultId: string;
  readonly longestDownMs: number;
  /** The same without the pods that the run added. */
  readonly outageMs: number;
}

/**
 * The rows of "Your workloads", each with its worst result of all faults.
 * @param findings the run's final findings, with which the rows must agree
 */
export function workloadResults(
  { run, perFault }: ApplicationEvidence,
  findings: readonly Finding[],
  notJudged: readonly NotJudged[] = [],
): readonly WorkloadResult[] {
  const outcomes = perFault.flatMap((account) => {
    const { id: faultId, endUs } = account.fault;
    const finding = findings.find((one) => one.id === 'app-survives' && one.faultId === faultId);
    const ofOwnPods = withoutAddedPods(run, account.fault);
    return workloadOutcomes(run, account).map((outcome): InFault => {
      const { timeline } = outcome;
      const longestDownMs = longestMs(timeline.down, endUs);
      const own = ofOwnPods.find(({ name }) => name === timeline.name) ?? timeline;
      const outageMs = Math.min(longestDownMs, longestMs(own.down, endUs));
      return { ...outcome, ...afterSteps(outcome, finding), faultId, longestDownMs, outageMs };
    });
  });
  const byName = Map.groupBy(outcomes, ({ timeline }) => timeline.name);
  return [...byName]
    .flatMap(([name, all]) => rowOf(name, all, perFault.length > 1) ?? [])
    .map((row) => ({ ...row, ...atEnd(row, findings), ...connectionOf(run, row.name) }))
    .map((row): WorkloadResult => ({ ...row, usesRedis: showsUseOfRedis(run.events, row.name) }))
    .map((row) => withUnseenWork(row, notJudged))
    .concat(idleCronJobs(run, outcomes))
    .sort((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

function withUnseenWork(row: WorkloadResult, notJudged: readonly NotJudged[]): WorkloadResult {
  const isUnseen = notJudged.some(
    ({ type, subject }) => type === 'work-unseen' && subject.name === row.name,
  );
  return isUnseen ? { ...row, reason: `${row.reason}; whether it works was not judged` } : row;
}

function longestMs(down: readonly Span[], endUs: number): number {
  const lengthsUs = down.map(({ fromUs, toUs }) => Math.min(toUs, endUs) - fromUs);
  return Math.round(Math.max(0, ...lengthsUs) / 1000);
}

/** The timelines of the pods from before a fault that adds pods; none for any other fault. */
function withoutAddedPods({ events }: RunIndex, fault: IndexedFault): readonly WorkloadTimeline[] {
  if (!traitsOf(fault).refusesClients) return [];
  const { beginUs, endUs } = fault;
  const old = new Set(
    ofKind(events, 'pod').flatMap(({ atUs, pod }) => (atUs < beginUs ? pod.uid : [])),
  );
  return timelinesOf(
    events.filter((event) => event.kind !== 'pod' || old.has(event.pod.uid)),
    { fromUs: beginUs, toUs: endUs },
  );
}

/** The result of one that no fault found in trouble, but the end of the run did. */
function atEnd(
  { name, verdict }: WorkloadResult,
  findings: readonly Finding[],
): Partial<WorkloadResult> {
  if (verdict !== null && verdict !== 'pass') return {};
  const finding = findings.findLast(
    (one) =>
      one.id === 'app-survives' &&
      one.verdict !== 'pass' &&
      one.subjects?.length === 1 &&
      includesSubject(one.subjects, { kind: 'workload', name }),
  );
  if (finding === undefined) return {};
  return {
    verdict: finding.verdict,
    reason: `${finding.observed}${finding.expectedRed ? ' (expected)' : ''}`,
  };
}

/** What `app-survives` left out. A Job that had completed before a fault leaves nothing to judge. */
export function workloadExemptions({
  run,
  perFault,
}: ApplicationEvidence): readonly CheckExemption[] {
  const entry = (name: string, { type, text }: Exempt, faultId?: string): CheckExemption => ({
    type,
    check: 'app-survives',
    subject: { kind: 'workload', name },
    reason: text,
    faultId,
  });
  const outcomes = perFault.flatMap((account) =>
    workloadOutcomes(run, account).map((one) => ({ ...one, faultId: account.fault.id })),
  );
  const partly = exempt('displaced', 'the fault hit the node of some of its pods');
  return [
    ...outcomes.flatMap((one) => {
      const { name, jobBefore } = one.timeline;
      if (jobBefore?.state === 'complete') return [];
      if (one.verdict === null) {
        return entry(
          name,
          (one.type === 'unrelated' && inHindsight(run, name)) || one,
          one.faultId,
        );
      }
      return one.isDisplaced ? entry(name, partly, one.faultId) : [];
    }),
    ...idleCronJobs(run, outcomes).map(({ name, reason }) =>
      entry(name, exempt('idle-job', reason)),
    ),
  ];
}

/** What the whole run shows of a workload that nothing tied to Redis at a fault. */
function inHindsight({ events, faults, endUs }: RunIndex, name: string): Exempt | null {
  if (isJob({ name })) return null;
  if (showsUseOfRedis(events, name))
    return exempt('no-baseline', 'it had not been seen to use Redis before the fault');
  const fromUs = faults[0]?.beginUs ?? 0;
  const timeline = timelinesOf(events, { fromUs, toUs: Infinity }).find((one) => one.name === name);
  const isOut =
    timeline &&
    (isDown(timeline) || (crashedAgain(timeline, fromUs) && isUnproven(timeline, endUs)));
  return isOut
    ? exempt('unrelated-down', 'it was down at the end, with no sign that it uses Redis')
    : null;
}

function idleCronJobs(
  { events, plan }: RunIndex,
  outcomes: readonly Pick<InFault, 'declared'>[],
): readonly WorkloadResult[] {
  const reason = 'none of its Jobs ran at a fault or ended after one';
  return (ofKind(events, 'workloads').at(-1)?.workloads ?? [])
    .filter(({ name, supportsRedis }) => name.startsWith('CronJob/') && !supportsRedis)
    .filter(
      ({ name }) => !(plan.setup.drill?.held ?? [`CronJob/${plan.faults.backup}`]).includes(name),
    )
    .filter(({ name }) => !outcomes.some(({ declared }) => declared?.name === name))
    .map(({ name }) => ({ name, verdict: null, reason, exits: 0, notReadyMs: null }));
}

/** What the verdict steps made of a result that was no pass. */
function afterSteps(
  { verdict, text }: WorkloadOutcome,
  finding: Finding | undefined,
): Pick<WorkloadOutcome, 'verdict' | 'text'> {
  if (verdict === null || verdict === 'pass') return { verdict, text };
  if (finding === undefined) return { verdict: null, text: 'another attempt decided this fault' };
  if (finding.expectedRed) return { verdict, text: `${text} (expected)` };
  if (verdict === 'inconclusive' || finding.verdict === 'fail') return { verdict, text };
  const why = finding.starved ? 'the host stalled' : 'app-survives could not decide';
  return { verdict: 'inconclusive', text: `${text}, but ${why}` };
}

function rowOf(name: string, all: readonly InFault[], namesFault: boolean): WorkloadResult | null {
  const [worst] = all.toSorted(
    (a, b) =>
      severities.indexOf(a.verdict) - severities.indexOf(b.verdict) ||
      b.timeline.exits.length - a.timeline.exits.length ||
      b.longestDownMs - a.longestDownMs,
  );
  if (worst === undefined) return null;
  const job = all.at(-1)?.timeline.job?.state;
  const isEventful = worst.timeline.exits.length > 0 || worst.longestDownMs > 0;
  const notReadyMs = isJob({ name }) ? null : Math.max(...all.map((one) => one.longestDownMs));
  return {
    name,
    verdict: worst.verdict,
    reason: namesFault && isEventful ? `${worst.faultId}: ${worst.text}` : worst.text,
    exits: all.reduce((sum, { timeline }) => sum + timeline.exits.length, 0),
    notReadyMs,
    ...(notReadyMs ? { outageMs: Math.max(...all.map((one) => one.outageMs)) } : {}),
    ...(job && { job }),
  };
}
