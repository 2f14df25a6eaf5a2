import { momentText } from '../../../model/duration.ts';
import { during, ofKind, type RunIndex } from '../../run-index.ts';

/**
 * Tells of replicas that replaced a master before the first fault; null when none did. It fails
 * nothing, because some operators change the master while they form a set-up.
 */
export function earlyFailoverNote(
  { events }: Pick<RunIndex, 'events'>,
  untilUs: number,
): string | null {
  // The run_id tells a promoted replica from one that restarted as a master.
  const replicaRunIds = new Map<string, string>();
  const promotions: string[] = [];
  let hadMaster = false;
  for (const { atUs, view } of during(ofKind(events, 'view'), { beginUs: 0, endUs: untilUs })) {
    const { uid, pod, server } = view;
    if (server === null) continue;
    const { role, masterLink } = server.replication;
    if (role === 'slave') {
      replicaRunIds.set(uid, server.runId);
    } else {
      // Where all servers start as replicas, the first master replaces none.
      if (hadMaster && replicaRunIds.get(uid) === server.runId) {
        promotions.push(`${pod} at ${momentText(atUs)}`);
      }
      replicaRunIds.delete(uid);
    }
    hadMaster ||= role === 'master' || masterLink === 'up';
  }
  return promotions.length === 0
    ? null
    : `A replica became master before any fault (${promotions.join(', ')}). Writes that only the old master had, such as a Job's, may be gone`;
}
