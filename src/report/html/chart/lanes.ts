import type { Span } from '../../../model/duration.ts';
import type { RunEvent } from '../../../model/event.ts';
import type { LaneState, LaneStretch } from '../../../model/lane.ts';
import type { NodeView } from '../../../model/view.ts';

/**
 * The role and address of every server over time, as each reported it to the observer. There is one
 * lane for each pod name, and one for each container in a pod with several servers. A server that
 * is no longer observed counts as gone until its successor answers.
 */
export function lanesOf(
  events: readonly RunEvent[],
  span: Span,
): ReadonlyMap<string, readonly LaneStretch[]> {
  const lanes = new Map<string, LaneStretch[]>();
  const open = new Map<string, Omit<LaneStretch, 'toUs'> & { readonly uid: string }>();
  const close = (lane: string, toUs: number) => {
    const last = open.get(lane);
    if (!last) return;
    const fromUs = Math.max(last.fromUs, span.fromUs);
    const until = Math.min(toUs, span.toUs);
    if (until <= fromUs) return;
    const { state, address } = last;
    lanes.set(lane, [...(lanes.get(lane) ?? []), { lane, fromUs, toUs: until, state, address }]);
  };
  const turn = (uid: string, lane: string, fromUs: number, state: LaneState, address: string) => {
    const last = open.get(lane);
    if (last?.state === state && last.address === address && last.uid === uid) return;
    close(lane, fromUs);
    open.set(lane, { lane, uid, fromUs, state, address });
  };
  for (const event of events) {
    if (event.atUs > span.toUs) break;
    if (event.kind === 'view') {
      const { pod, uid, address } = event.view;
      turn(uid, laneOf(pod, uid), event.atUs, stateOf(event.view), address);
    } else if (event.kind === 'target-gone') {
      const last = open.get(laneOf(event.pod, event.uid));
      if (last?.uid === event.uid) turn(event.uid, last.lane, event.atUs, 'gone', last.address);
    }
  }
  for (const lane of open.keys()) close(lane, span.toUs);
  // Servers that share a pod with another come last, so that Sentinels are below the servers that
  // they watch.
  const beside = (lane: string) => Number(lane.includes(' '));
  return new Map(
    [...lanes].sort(
      ([a], [b]) => beside(a) - beside(b) || a.localeCompare(b, 'en', { numeric: true }),
    ),
  );
}

/** The id of a server in a pod with several is `PODUID/CONTAINER`. */
function laneOf(pod: string, uid: string): string {
  const container = uid.split('/')[1];
  return container === undefined ? pod : `${pod} ${container}`;
}

function stateOf({ status, server, sentinel }: NodeView): LaneState {
  if (server) return server.replication.role === 'master' ? 'master' : 'replica';
  if (sentinel)
    return sentinel.masters.some(({ flags }) => isDown(flags)) ? 'suspects' : 'sentinel';
  if (status === 'unreadable') return 'refused';
  return status === 'ok' || status === 'unproven' ? 'unreachable' : status;
}

function isDown(flags: readonly string[]): boolean {
  return flags.includes('s_down') || flags.includes('o_down');
}
