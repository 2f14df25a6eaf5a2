import type { FinalState } from '../../../model/verdict/subject.ts';
import type { FaultAccount } from '../../availability/fault-account.ts';
import { spanAt } from '../../guards/gaps.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import { unlessUnrelated } from './doubts.ts';
import { type ExemptClient, exemptClients, exemptState } from './exempt-clients.ts';
import { stalledIn } from './outcome.ts';
import { unfinishedText, withoutProof } from './outcomes.ts';
import { judgeRefusal } from './refusals.ts';
import { type ScopedWorkload, workloadsInRun } from './scope.ts';
import { symptomOf } from './survives.ts';
import { awaitsRestart, isDown, isJob, timelinesOf } from './timeline.ts';

type State = Omit<FinalState, 'subject'>;

const unseen: State = { state: 'unknown', text: 'was not observed at the end of the run' };

/** What became of each judged workload and exempt client. None has to work unless Redis has recovered. */
export function finalWorkloadStates(
  run: RunIndex,
  perFault: readonly FaultAccount[],
): readonly FinalState[] {
  const last = perFault.findLast(({ fault }) => fault.injectedUs !== null);
  const recoveredUs = last?.recovery.recoveredUs ?? null;
  if (recoveredUs === null) return [];
  const states = new Map<string, State | null>(unrecorded(run).map((name) => [name, unseen]));
  const isExisting = run.plan.setup.existing === true;
  for (const workload of workloadsInRun(run.events, isExisting)) {
    states.set(workload.timeline.name, stateOf(run, workload, recoveredUs));
  }
  for (const client of exemptClients(run.events, isExisting)) {
    const { name } = client.timeline;
    if (states.has(name) && states.get(name)?.state !== 'works') continue;
    states.set(name, stateOf(run, client, recoveredUs) ?? states.get(name) ?? null);
  }
  return [...states].flatMap(([name, state]) =>
    state ? { subject: { kind: 'workload', name }, ...state } : [],
  );
}

/** The workloads that the run waited for, although the evidence lacks their manifests or pods. */
function unrecorded({ events }: RunIndex): readonly string[] {
  const names = ofKind(events, 'workloads-watched').flatMap(({ working = [] }) => working);
  if (names.length === 0 || ofKind(events, 'workloads').length === 0) return names;
  const timelines = timelinesOf(events, { fromUs: 0, toUs: Infinity });
  return names.filter((name) => !timelines.some((timeline) => timeline.name === name));
}

function stateOf(
  run: RunIndex,
  workload: ScopedWorkload | ExemptClient,
  recoveredUs: number,
): State | null {
  const { timeline } = workload;
  if (isJob(timeline)) {
    const hasEnded = timeline.job !== null && timeline.job.state !== 'running';
    return hasEnded ? null : { state: 'unknown', text: unfinishedText(timeline.job) };
  }
  const faultId = ofKind(run.events, 'workloads').findLast((one) =>
    run.faults.some(({ id, injectedUs }) => id === one.faultId && injectedUs !== null),
  )?.faultId;
  const waits = ofKind(run.events, 'workloads-watched');
  const last = waits.findLast((one) => one.faultId === faultId);
  if (last === undefined || spanAt(run.gaps?.pods ?? [], last.atUs)) return unseen;
  const refusal = judgeRefusal(run, timeline.name, last.faultId);
  if (refusal) {
    const { verdict, text, evidence = [] } = refusal;
    const symptoms = symptomOf({ ...workload, ...refusal });
    return { state: verdict === 'fail' ? 'fails' : 'unknown', text, evidence, symptoms };
  }
  if ('displacedBy' in workload) return exemptState(run, workload, last, recoveredUs);
  const waitedForProof = last.working !== undefined;
  if (isDown(timeline) && awaitsRestart(timeline, recoveredUs)) {
    const text = 'was still in the back-off of Kubernetes when the run ended; raise --green-within';
    return waitedForProof ? { state: 'unknown', text } : null;
  }
  const healthy = { fromUs: recoveredUs, toUs: run.endUs };
  const outcome = withoutProof(timeline, last, healthy);
  if (outcome === null) {
    const isOver = ofKind(run.events, 'phase').some(({ name }) => name === 'drain');
    return waitedForProof && isOver && !last.final
      ? unseen
      : { state: 'works', text: 'was ready at the end of the run' };
  }
  const failure = (how: 'crashing' | 'not-ready', text: string): State => {
    const weighed = unlessUnrelated(run, timeline, { verdict: 'fail', text, how });
    if (weighed.verdict !== 'fail') return { state: 'unknown', text: weighed.text };
    const symptoms = symptomOf({ ...workload, how });
    return { state: 'fails', text, symptoms, dependsOnHost: stalledIn(healthy) };
  };
  if (outcome.verdict === 'fail') return failure('crashing', outcome.text);
  const downUs = isDown(timeline) ? (timeline.down.at(-1)?.fromUs ?? Infinity) : Infinity;
  if (waits.some(({ deadlineUs, atUs }) => downUs <= deadlineUs && deadlineUs <= atUs)) {
    return failure('not-ready', 'missed its deadline, and was still down at the end of the run');
  }
  return { state: 'unknown', text: outcome.text };
}
