import type { WorldState } from '../../../topology/state.ts';
import { isLoginRefusal } from '../../diagnostics/server-log.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';

/**
 * Whether a master refuses a replica's login, by the replica's latest log line, and nothing runs that
 * could still set a password, such as an operator, a Job or a sidecar. More time would not help then.
 */
export function isReplicaRefusedForGood(
  { events }: Pick<RunIndex, 'events'>,
  world: WorldState,
): boolean {
  const mayReconfigure = [...world.pods.values()].some(({ pod, part }) =>
    part === 'redis' ? pod.containers.length > 1 : part === 'other' || part === 'sentinel',
  );
  return (
    !mayReconfigure &&
    ofKind(events, 'log-excerpt').some(
      ({ about, uid, lines }) =>
        about === 'sync' && world.pods.has(uid) && isLoginRefusal(lines.at(-1) ?? ''),
    )
  );
}
