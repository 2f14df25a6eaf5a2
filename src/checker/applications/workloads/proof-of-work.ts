/** A ready pod is no proof that a client works. A login at the master, a probe or event lines are. */
import { hasLostConnections, wasBackAtMasters } from '../../../expectations/workloads/at-work.ts';
import type { EventLines } from '../../../model/application/event-lines/event-lines.ts';
import type { CheckExemption } from '../../../model/verdict/exemption.ts';
import type { FinalState } from '../../../model/verdict/subject.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import { finalWorkerStates } from '../event-lines/final-states.ts';
import { finalProbeStates } from '../probes/final-states.ts';
import { workloadsServingProbe } from '../probes/serving-workloads.ts';
import { finalWorkloadStates } from './final-states.ts';
import { timelinesOf, type WorkloadTimeline } from './timeline.ts';

const whatDecides = 'a --probe or event lines would decide';

/**
 * Doubts a ready client that lost its connections and repeats a new line. No server confirms what
 * such a line means, so it is never a failure.
 * @param ofWork the final states of the probes and the event lines
 */
export function unlessStuck(
  run: RunIndex,
  final: FinalState,
  ofWork: readonly FinalState[],
): FinalState {
  const { subject, state } = final;
  const repeated = state === 'works' && repeatedLineOf(run, subject.name);
  const working = ofWork.filter((one) => one.state === 'works');
  if (!repeated || workloadsOf(run, working).includes(subject.name)) return final;
  const { pod, lines } = repeated;
  return {
    subject,
    state: 'unknown',
    text: `did not get its connections to Redis back, and ${pod} kept logging a line that began after the fault (${lines.at(-1)}); check that it reconnects; if it is only idle, ${whatDecides}`,
    evidence: lines.map((line) => `${pod}: ${line}`),
  };
}

/** The clients that are ready at the end, while nothing shows whether they work. */
export function unprovenClients(
  run: RunIndex,
  perFault: readonly FaultAccount[],
  eventLines: EventLines | undefined,
): readonly CheckExemption[] {
  if (!ofKind(run.events, 'workloads').some(({ needsProof }) => needsProof)) return [];
  const lastLineOf = (name: string): string | undefined =>
    ofKind(run.events, 'workload-repeats')
      .find((one) => one.isBrief && one.workload === name)
      ?.lines.at(-1);
  const unseen = timelines(run).filter(
    (one) =>
      (!wasBackAtMasters(run.events, one) || lastLineOf(one.name)) &&
      !repeatedLineOf(run, one.name),
  );
  const ready = finalWorkloadStates(run, perFault).filter(
    ({ state, subject }) => state === 'works' && unseen.some(({ name }) => name === subject.name),
  );
  if (ready.length === 0) return [];
  // Where these do not work, their own checks say so.
  const judged = workloadsOf(run, [
    ...finalProbeStates(run, perFault),
    ...finalWorkerStates(run, perFault, eventLines),
  ]);
  return ready
    .filter(({ subject }) => !judged.includes(subject.name))
    .map(({ subject }) => {
      const line = lastLineOf(subject.name);
      const doubt = line ? `it keeps logging "${line}"` : 'not shown at work after the last fault';
      const reason = `ready, but ${doubt}; ${whatDecides}`;
      return { type: 'work-unseen', check: 'app-survives', subject, reason };
    });
}

/** A client may still connect after the run has recorded its line. */
function repeatedLineOf(run: RunIndex, name: string) {
  const repeated = ofKind(run.events, 'workload-repeats').find(
    (one) => !one.isBrief && one.workload === name,
  );
  const timeline = repeated && timelines(run).find((one) => one.name === name);
  return timeline && hasLostConnections(run.events, timeline) ? repeated : undefined;
}

function timelines({ events }: RunIndex): readonly WorkloadTimeline[] {
  return timelinesOf(events, { fromUs: 0, toUs: Infinity });
}

/** The workloads that serve these probes or print these event lines. */
function workloadsOf({ plan, faults }: RunIndex, states: readonly FinalState[]): readonly string[] {
  return states.flatMap(({ subject }) => {
    if (subject.kind === 'worker') return subject.name;
    const probe = plan.probes?.find(({ name }) => name === subject.name);
    return probe ? faults.flatMap((fault) => workloadsServingProbe(fault, probe.target)) : [];
  });
}
