import type { FaultTarget } from '../../../model/fault.ts';
import type { WorldState } from '../../../topology/state.ts';

/**
 * Identifies the victim's process across restarts: a server's run_id, or the container's restart
 * count for a Sentinel, which keeps its id. Undefined while unknown.
 */
export function incarnationOf(
  { views, pods }: Pick<WorldState, 'views' | 'pods'>,
  { uid, role, container }: Pick<FaultTarget, 'uid' | 'role' | 'container'>,
): string | undefined {
  if (role !== 'sentinel') return views.get(uid)?.server?.runId;
  return pods
    .get(uid)
    ?.pod.containers.find(({ name }) => name === container)
    ?.restarts.toString();
}
