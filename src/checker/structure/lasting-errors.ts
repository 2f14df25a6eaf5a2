/** Errors that a server states again and again. It ran each time, so no host stall explains them. */

import { formatMs } from '../../model/duration.ts';
import { isOperatorOwned, type PodState } from '../../model/kube/pod.ts';
import type { CheckId } from '../../model/verdict/finding.ts';
import type { CheckViolation, WorldState } from '../../topology/state.ts';
import { diagnose } from '../diagnostics/diagnose.ts';
import { isConnectFailure, isLoginRefusal } from '../diagnostics/server-log.ts';
import { during, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { type Deadlines, definiteViolations, failed, type Judgement } from './judgement.ts';
import { isKilledForClosedPort, wasStopped } from './pod-trouble.ts';
import type { ViolationSpan } from './violation-spans.ts';

/** Fails a check that a stall left in doubt, if such an error breaks it beyond the plain deadline. */
export function withLastingErrors(
  run: RunIndex,
  fault: IndexedFault,
  id: CheckId,
  spans: readonly ViolationSpan[],
  { baseUs, contentUs, relapseUs }: Deadlines,
  judgement: Judgement,
): Judgement {
  const endUs = spans.at(-1)?.toUs ?? 0;
  if (judgement.doubt !== 'stall' || endUs < contentUs) return judgement;
  const tail = spans.filter(({ toUs }) => toUs > endUs - relapseUs);
  const exiting = tail.some(awaitsFailover) ? [] : exitingPods(run, fault);
  const refused = refusedReplicas(run, fault, fault.after);
  const isStated = ({ violation: one }: CheckViolation) =>
    (one.kind === 'pod-not-ready' && exiting.includes(one.pod)) ||
    (one.kind === 'link-down' && refused.includes(one.pod));
  const stated = tail
    .map((span) => definiteViolations(span, id).filter(isStated))
    .findLast(({ length }) => length > 0);
  if (!stated || tail.some(({ violations }) => violations.length === 0)) return judgement;
  return failed(`not healthy after ${formatMs((endUs - baseUs) / 1000)}`, stated);
}

/** A stall has suspended the Sentinels, and a start script may rightly exit while there is no master. */
function awaitsFailover({ violations }: ViolationSpan): boolean {
  const kinds = violations.map(({ violation }) => violation.kind);
  return kinds.includes('tilt') && kinds.includes('master-flags');
}

/** The servers' and Sentinels' pods with a container that is down after several errors of its own, or for a closed port. */
function exitingPods({ events }: RunIndex, fault: IndexedFault): readonly string[] {
  const states = during(ofKind(events, 'pod'), fault).map(({ pod }) => pod);
  const afterError = ({ containers }: PodState) =>
    containers.filter(({ lastExit }) => lastExit !== null && !wasStopped(lastExit));
  return [...fault.after.pods.values()].flatMap(({ pod, part }) => {
    if (part !== 'redis' && part !== 'sentinel') return [];
    const before = fault.before.pods.get(pod.uid)?.pod.containers ?? [];
    const seen = states.filter(({ uid }) => uid === pod.uid).flatMap(afterError);
    const keepsExiting = afterError(pod).some(({ name, state, ready }) => {
      const earlier = before.find((one) => one.name === name)?.restarts ?? 0;
      const since = seen.filter((one) => one.name === name && one.restarts > earlier);
      return state !== 'running' && !ready && new Set(since.map((one) => one.restarts)).size > 1;
    });
    return keepsExiting || isKilledForClosedPort({ events }, pod) ? pod.name : [];
  });
}

/**
 * The replicas that end without a link, and whose latest attempt met a refused login; a replica
 * tries every second. None while an operator or a Job, which a stall delays, may yet set the password.
 */
export function refusedReplicas(
  run: RunIndex,
  fault: IndexedFault | null,
  world: WorldState,
): readonly string[] {
  const mayBeSet = [...world.pods.values()].some(({ pod: { owner, phase }, part }) =>
    part === 'redis'
      ? isOperatorOwned(owner)
      : owner?.kind === 'Job' && phase !== 'Succeeded' && phase !== 'Failed',
  );
  if (mayBeSet || run.plan.setup.steps) return [];
  const isLoading = (pod: string) =>
    [...world.views.values()].some((view) => view.pod === pod && view.status === 'loading');
  // A stored report may have the lines of several attempts.
  const isRefused = (lines: readonly string[]) =>
    lines.findLastIndex(isLoginRefusal) > lines.findLastIndex(isConnectFailure);
  return diagnose(run, fault).syncs.flatMap(({ pod, role, lines }) =>
    role === 'replica' && !isLoading(pod) && isRefused(lines) ? pod : [],
  );
}
