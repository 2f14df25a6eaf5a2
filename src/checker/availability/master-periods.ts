/** Which process was a master when, from the servers' own answers. Times are µs since run start. */
import type { RunIndex } from '../run-index.ts';

/** A change of role is seen up to a poll after it happened, µs. */
export const slackUs = 1_000_000;

export interface ServerProcess {
  readonly pod: string;
  readonly uid: string;
  readonly runId: string;
  /** The id under which the server acknowledges writes. In a cluster it outlives the process. */
  readonly node: string;
  readonly startUs: number;
  /** Since when the process has not answered; Infinity if it answered to the end. */
  stopUs: number;
  /** Each time that its link to a master came up. */
  readonly syncsUs: number[];
}

export interface MasterPeriod {
  readonly server: ServerProcess;
  readonly fromUs: number;
  /** Infinity unless the process became a replica. */
  demotedUs: number;
  /** The master that a promoted replica had followed; null for a process that started as a master. */
  readonly followed: Link | null;
}

interface Link {
  readonly host: string;
  readonly sinceUs: number;
}

export function endOf({ server, demotedUs }: MasterPeriod): number {
  return Math.min(server.stopUs, demotedUs);
}

export interface Roles {
  readonly servers: readonly ServerProcess[];
  /** In the order of their beginnings. */
  readonly periods: readonly MasterPeriod[];
}

interface Current {
  readonly server: ServerProcess;
  readonly period: MasterPeriod | null;
  readonly link: Link | null;
  readonly isUp: boolean;
}

export function rolesOf({ events, topology }: Pick<RunIndex, 'events' | 'topology'>): Roles {
  const servers: ServerProcess[] = [];
  const periods: MasterPeriod[] = [];
  const current = new Map<string, Current>();
  for (const event of events) {
    if (event.kind !== 'view' && event.kind !== 'target-gone' && event.kind !== 'pod-gone')
      continue;
    const { atUs } = event;
    const { uid } = event.kind === 'view' ? event.view : event;
    const known = current.get(uid);
    // A further answer of the same process takes this back.
    if (known) known.server.stopUs = Math.min(known.server.stopUs, atUs);
    if (event.kind !== 'view' || !event.view.server) continue;
    const { pod } = event.view;
    const { runId, myId, replication } = event.view.server;
    const last = known?.server.runId === runId ? known : null;
    const node = myId ?? runId;
    const server: ServerProcess = last?.server ?? {
      pod,
      uid,
      runId,
      node,
      startUs: atUs,
      stopUs: 0,
      syncsUs: [],
    };
    if (!last) servers.push(server);
    server.stopUs = Infinity;
    const { masterHost: host, masterLink } = replication;
    const link =
      last?.link && last.link.host === host ? last.link : host ? { host, sinceUs: atUs } : null;
    const isUp = masterLink === 'up';
    if (isUp && (!last?.isUp || link !== last.link)) server.syncsUs.push(atUs);
    const isMaster = replication.role === 'master' && topology.serves(event.view);
    const begun = { server, fromUs: atUs, demotedUs: Infinity, followed: last?.link ?? null };
    const period = isMaster ? (last?.period ?? begun) : null;
    if (period === begun) periods.push(begun);
    if (last?.period && !isMaster) last.period.demotedUs = atUs;
    // A promoted node of a cluster may report its role before its slots.
    current.set(uid, {
      server,
      period,
      link: link ?? (isMaster ? null : (last?.link ?? null)),
      isUp,
    });
  }
  return { servers, periods };
}
