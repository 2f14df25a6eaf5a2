import type { RunEvent } from '../model/event.ts';

/**
 * When the last Redis pod (or the one with this uid) became ready or restarted, µs since run start.
 */
export function readySinceUs(
  events: readonly RunEvent[],
  untilUs = Number.POSITIVE_INFINITY,
  uid?: string,
): number {
  const last = new Map<string, string>();
  let sinceUs = 0;
  for (const event of events) {
    if (event.atUs > untilUs) break;
    if (event.kind !== 'pod' || event.part !== 'redis') continue;
    if (uid !== undefined && event.pod.uid !== uid) continue;
    const restarts = event.pod.containers.map((container) => container.restarts).join();
    const state = `${event.pod.ready} ${restarts}`;
    if (last.get(event.pod.uid) !== state) sinceUs = event.atUs;
    last.set(event.pod.uid, state);
  }
  return sinceUs;
}
