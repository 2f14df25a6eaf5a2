import { advance, type WorldState } from '../../topology/state.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';

/** The master before a fault, the master at the end, and since when; as run_ids. */
export interface MasterTerm {
  readonly before: string;
  readonly now: string;
  readonly pod: string;
  readonly sinceUs: number;
  /** The pods of all servers that were there, by run_id. */
  readonly pods: ReadonlyMap<string, string>;
  /** When each server first said that it is a replica, by run_id. */
  readonly demoted: ReadonlyMap<string, number>;
}

/** Null when there was no master of the key before the fault, or there is none at the end. */
export function masterTermOf(
  { topology, events }: RunIndex,
  fault: IndexedFault,
  key: string,
): MasterTerm | null {
  const masterIn = (world: WorldState) => topology.ownerOf(world, key)?.view ?? null;
  const before = masterIn(fault.before)?.server?.runId;
  const last = masterIn(fault.after);
  const now = last?.server?.runId;
  if (before === undefined || last === null || now === undefined) return null;
  const pods = new Map<string, string>();
  const demoted = new Map<string, number>();
  const recordPods = ({ views }: WorldState) => {
    for (const { pod, server } of views.values()) if (server) pods.set(server.runId, pod);
  };
  let world = fault.before;
  let sinceUs = fault.beginUs;
  let wasCurrent = before === now;
  recordPods(world);
  for (const event of events) {
    if (event.atUs <= fault.beginUs || event.kind === 'probe') continue;
    if (event.atUs > fault.endUs) break;
    const next = advance(world, event);
    if (next === world) continue;
    world = next;
    if (event.kind === 'view') {
      recordPods(world);
      const { runId, replication } = event.view.server ?? {};
      if (runId !== undefined && replication?.role === 'slave' && !demoted.has(runId)) {
        demoted.set(runId, event.atUs);
      }
    }
    const isCurrent = masterIn(world)?.server?.runId === now;
    if (isCurrent && !wasCurrent) sinceUs = event.atUs;
    wasCurrent = isCurrent;
  }
  return { before, now, pod: last.pod, sinceUs, pods, demoted };
}
