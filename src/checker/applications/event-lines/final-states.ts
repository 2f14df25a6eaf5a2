import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import type { EventLines } from '../../../model/application/event-lines/event-lines.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import { firstFrom } from '../../../model/ascending.ts';
import { momentText } from '../../../model/duration.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import type { FinalState } from '../../../model/verdict/subject.ts';
import { isLasting } from '../../../topology/state.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { type RunIndex, worldAt } from '../../run-index.ts';
import { leastJobs, peersOf } from './idle-pods.ts';
import { type LineEvidence, lineEvidence } from './line-evidence.ts';
import { podOf } from './line-index.ts';
import { type Activity, activitiesOf, progressOf, usualPause } from './progress-gaps.ts';
import { findingOf, idleText } from './work-finding.ts';
import { canEnd, type FaultWindow, type WorkOutcome, workOutcome } from './work-outcome.ts';
import { faultWindowsOf, wasRemoved, withoutWaitForWorker } from './work-resumes.ts';

type State = Omit<FinalState, 'subject'>;

const rank = { fails: 0, unknown: 1, works: 2 } as const;

/** Whether each workload that made progress before the first fault still does at the last read. */
export function finalWorkerStates(
  run: RunIndex,
  perFault: readonly FaultAccount[],
  eventLines: EventLines | undefined,
): readonly FinalState[] {
  if (!eventLines) return [];
  const evidence = lineEvidence(run, perFault, eventLines);
  const faultWindow = wholeWindow(evidence);
  if (!faultWindow) return [];
  const pods = [...worldAt(run.events, faultWindow.span.toUs).pods.values()].map(({ pod }) => pod);
  const live = Map.groupBy(pods.filter(isLasting), workloadNameOf);
  const activities = activitiesOf(evidence).filter(
    ({ name, progress }) =>
      (progress.atUs[0] ?? Infinity) < faultWindow.span.fromUs &&
      (live.has(name) || !canEnd(name)) &&
      !wasRemoved(run, faultWindow.account.fault, name),
  );
  const outcomes = activities
    .flatMap((one) => workOutcome(evidence, one, faultWindow, ({ isOpen }) => isOpen) ?? [])
    .map((outcome, _, all) => withoutWaitForWorker(evidence, faultWindow, outcome, all));
  const states = activities.map((activity): FinalState => {
    const outcome = outcomes.find((one) => one.activity === activity);
    const state = stateOf(evidence, faultWindow, activity, outcome);
    const silent =
      state.state === 'works' &&
      silentPod(evidence, faultWindow, activity, live.get(activity.name));
    return { subject: { kind: 'worker', name: activity.name }, ...(silent || state) };
  });
  return [...Map.groupBy(states, ({ subject }) => subject.name).values()].flatMap((ofRoles) =>
    ofRoles.sort((a, b) => rank[a.state] - rank[b.state]).slice(0, 1),
  );
}

/** From the first fault to the last read, with the budget of the last fault. */
function wholeWindow(evidence: LineEvidence): FaultWindow | null {
  const faultWindows = faultWindowsOf(evidence);
  const [first, last] = [faultWindows[0], faultWindows.at(-1)];
  if (!first || !last) return null;
  return {
    ...last,
    span: { fromUs: first.span.fromUs, toUs: Math.max(last.span.toUs, evidence.index.endUs) },
    allowance: { ...last.allowance, fromUs: Math.max(last.allowance.fromUs, last.span.fromUs) },
  };
}

function stateOf(
  evidence: LineEvidence,
  faultWindow: FaultWindow,
  { role, progress, usual, waiting }: Activity,
  outcome: WorkOutcome | undefined,
): State {
  const last = momentText(progress.atUs.at(-1) ?? 0);
  const text = `${idleText[role]} after ${last}`;
  const unknown = (why: string): State => ({ state: 'unknown', text: `${text}; ${why}` });
  if (!outcome) return unknown('let it work throughout, or run work that ends as a Job');
  if (outcome.doubt !== undefined) return unknown(outcome.doubt);
  if (outcome.verdict === 'fail') {
    const {
      missingEvidence,
      symptoms = [],
      dependsOnHost = [],
    } = findingOf(evidence, faultWindow, outcome);
    return missingEvidence
      ? unknown(missingEvidence)
      : { state: 'fails', text, symptoms, dependsOnHost };
  }
  const tail = { fromUs: progress.atUs.at(-1) ?? 0, toUs: faultWindow.span.toUs };
  const stillUs = tail.toUs - (waiting(progress.atUs.length, tail).sinceUs ?? tail.toUs);
  if (stillUs > 2 * usual.longestUs + budgetSlackMs * 1000) {
    return unknown(
      'that is longer than its usual pauses, and it had not resumed when the run ended',
    );
  }
  return { state: 'works', text: `last printed ${progressOf[role]} at ${last}` };
}

/** The work of its peers says nothing about a pod that worked before the first fault and stopped. */
function silentPod(
  evidence: LineEvidence,
  faultWindow: FaultWindow,
  activity: Activity,
  live: readonly PodState[] | undefined,
): State | null {
  const { run, index, jobs } = evidence;
  const { role, progress, workload } = activity;
  const byPod = Map.groupBy(progress.line, (line) => podOf(index.lines, line));
  const peers = role === 'worker' ? [...peersOf(jobs, workload)] : [...index.workloads.keys()];
  const silent = [...byPod].flatMap(([pod, own]) => {
    const atUs = Float64Array.from(own, (line) => index.lines.atUs[line] ?? 0);
    const [firstUs = 0, lastUs = 0] = [atUs[0], atUs.at(-1)];
    const isReplaced = live?.every(({ name }) => name !== pod);
    if (firstUs >= faultWindow.span.fromUs || isReplaced) return [];
    const byOthers = peers.reduce((sum, peer) => {
      const times = index.linesOf(peer, progressOf[role]).atUs;
      return sum + times.length - firstFrom(times, lastUs, true);
    }, 0);
    const allowedUs = faultWindow.allowance.budgetMs * 1000 + 2 * usualPause(run, atUs).longestUs;
    const hasStopped =
      faultWindow.span.toUs - lastUs > allowedUs && byOthers >= leastJobs * byPod.size;
    if ((lastUs > faultWindow.backUs && !hasStopped) || isStandby(evidence, faultWindow, pod))
      return [];
    return [`${pod} after ${momentText(lastUs)}`];
  });
  if (silent.length === 0) return null;
  const text = `${idleText[role]} in ${silent.join(', ')}, while other pods worked; if it is not stuck, give it more work or run fewer pods; if it is a standby, let the leader print acquired for its lock at each renewal`;
  return { state: 'unknown', text };
}

/** Whether another pod has kept this pod's lock since the recovery, so that it rightly does nothing. */
function isStandby({ index, holds }: LineEvidence, faultWindow: FaultWindow, pod: string): boolean {
  const { lines } = index;
  const own = holds.line.findLast((line) => podOf(lines, line) === pod);
  if (own === undefined) return false;
  const sinceUs = faultWindow.account.recovery.recoveredUs ?? faultWindow.backUs;
  const ofLock = [...holds.line.keys()].filter(
    (hold) => lines.id[holds.line[hold] ?? 0] === lines.id[own],
  );
  const last = ofLock.at(-1) ?? 0;
  return (
    holds.line[last] !== own &&
    (holds.toUs[last] ?? 0) >= (lines.end?.cutOffUs ?? index.endUs) &&
    ofLock.filter((hold) => (holds.fromUs[hold] ?? 0) > sinceUs).length <= 1
  );
}
