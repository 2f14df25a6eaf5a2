import { connectedPods, type ServerConnections } from '../../model/application/connections.ts';
import type { RunEvent } from '../../model/event.ts';

/** The workloads, as `KIND/NAME`, seen connected to a server or Sentinel before this fault or an earlier one. */
export function connectedWorkloads(
  events: readonly RunEvent[],
  faultId: string,
): ReadonlySet<string> {
  const names = new Set<string>();
  for (const event of events) {
    if (event.kind === 'connections-before') {
      for (const { workloads } of event.servers) {
        for (const { workload } of workloads) names.add(workload);
      }
      if (event.faultId === faultId) break;
    }
    if (event.kind === 'fault' && event.faultId === faultId && event.stage !== 'inject') break;
  }
  return names;
}

/** The servers whose connections an event lists. */
export function serversIn(event: RunEvent): readonly ServerConnections[] {
  if (event.kind === 'connections-after') return [event.server];
  return event.kind === 'connections-before' || event.kind === 'connections-recovered'
    ? event.servers
    : [];
}

export function wasEverConnected(events: readonly RunEvent[], workload: string): boolean {
  return events.some((event) => serversIn(event).some((one) => connectedPods(one, workload) > 0));
}
