import { traitsOf } from '../../fault/catalogue.ts';
import { momentText } from '../../model/duration.ts';
import type { NodeView, ServerView } from '../../model/view.ts';
import { successorOf } from '../../topology/successor.ts';
import { type IndexedFault, ofKind, type RunIndex, type Takeover } from '../run-index.ts';

/**
 * Failovers that no fault explains: one was started manually, or the others declared a silent server
 * failed.
 */
export function takeovers({
  events,
  faults,
  topology,
  load,
}: Pick<RunIndex, 'events' | 'faults' | 'topology' | 'load'>): readonly Takeover[] {
  // While a cluster forms, all of its replicas are still masters.
  const sinceUs = load?.fromUs ?? Number.POSITIVE_INFINITY;
  const masters = new Map<string, string>();
  const replicas = new Set<string>();
  // By node id; outside cluster mode all follow one master, under ''.
  const promoted = new Map<string, { readonly uid: string; readonly atUs: number }>();
  const explaining = faults.filter((fault) => !traitsOf(fault).tolerated);
  // A victim that comes back believes to be the master until it learns otherwise.
  const aimedAt = (view: NodeView, atUs: number, among: readonly IndexedFault[]) =>
    among.some(
      ({ targets, beginUs, endUs, after, expectation }: IndexedFault) =>
        beginUs <= atUs &&
        atUs <= endUs &&
        targets.some(
          (target) =>
            target.pod === view.pod ||
            topology.isTarget(view, target) ||
            successorOf(topology, after, target, expectation)?.uid === view.uid,
        ),
    );
  const views = ofKind(events, 'view');
  const isUnmarked = (fromUs: number, toUs: number): boolean =>
    views.some(({ view }) => view.sentinel || view.server?.nodes.length) &&
    !views.some(({ atUs, view }) => atUs >= fromUs - markedUs && atUs <= toUs && marksDown(view));
  return views.flatMap(({ atUs, view }) => {
    const { uid, pod, server } = view;
    if (server === null) return [];
    if (server.replication.role === 'master') {
      if (replicas.delete(uid)) promoted.set(server.myId ?? '', { uid, atUs });
      if (topology.serves(view)) masters.set(uid, server.runId);
      return [];
    }
    replicas.add(uid);
    const was = masters.get(uid);
    masters.delete(uid);
    if (was !== server.runId || atUs < sinceUs || aimedAt(view, atUs, explaining)) return [];
    // The old master may say so before its successor does, and others may have been promoted before.
    const next = promoted.get(masterIdOf(server) ?? '');
    const fromUs = next && next.uid !== uid ? next.atUs : atUs;
    const which = aimedAt(view, atUs, faults) ? 'leaves running' : 'did not target';
    const text = `${pod}, which the fault ${which}, was replaced as master at ${momentText(fromUs)} while it was running`;
    const takeover = { pod, node: server.myId ?? server.runId, fromUs, toUs: atUs, text };
    return [isUnmarked(fromUs, atUs) ? { ...takeover, isUnmarked: true as const } : takeover];
  });
}

/** How long before a promotion the mark may have been set, µs. An election takes seconds. */
const markedUs = 15_000_000;

function marksDown({ sentinel, server }: NodeView): boolean {
  const watched = (sentinel?.masters ?? []).flatMap((master) => [master, ...master.replicas]);
  return [...watched, ...(server?.nodes ?? [])].some(({ flags }) =>
    flags.some((flag) => ['s_down', 'fail?', 'fail'].includes(flag)),
  );
}

/** The node that a replica in a cluster follows; null elsewhere. */
function masterIdOf({ nodes }: ServerView): string | null {
  return nodes.find(({ flags }) => flags.includes('myself'))?.masterId ?? null;
}
