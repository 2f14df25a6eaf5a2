/** Whether the candidate of an election had enough living voters to win it. */

import { electionTimeoutMs } from '../../expectations/lost-elections.ts';
import { momentText } from '../../model/duration.ts';
import { majorityOf, votesNeeded } from '../../model/server-facts.ts';
import type { NodeView } from '../../model/view.ts';
import { advance, podUidOf, type WorldState } from '../../topology/state.ts';
import { during, type IndexedFault, type RunIndex } from '../run-index.ts';

export type ElectionRun = Pick<RunIndex, 'events' | 'topology' | 'timing'>;
export type ElectionFault = Pick<IndexedFault, 'before' | 'beginUs' | 'endUs' | 'targets'>;

interface Candidacy {
  readonly who: string;
  readonly known: number;
  readonly needed: number;
  /** The servers that may vote, whether they live or not. */
  voters(world: WorldState): readonly NodeView[];
}

/**
 * Describes each election that ended before `untilUs`, and during which fewer voters lived than its
 * candidate needed. An election whose start was not observed is left out.
 */
export function hopelessElections(
  run: ElectionRun,
  fault: ElectionFault,
  untilUs: number,
): readonly string[] {
  const lengthUs = Math.min(electionTimeoutMs, run.timing.failedElectionMs / 2) * 1000;
  const victims = fault.targets.map(({ uid }) => podUidOf(uid));
  // Any other server that does not answer may only be slow.
  const mayLive = ({ uid, status }: NodeView) =>
    status !== 'unreachable' || !victims.includes(podUidOf(uid));
  const elections: (Candidacy & { readonly atUs: number; living: number })[] = [];
  let world = fault.before;
  for (const event of during(run.events, { beginUs: fault.beginUs, endUs: untilUs })) {
    const begun = event.kind === 'view' && candidacyIn(event.view, world);
    if (begun) elections.push({ ...begun, atUs: event.atUs, living: 0 });
    world = advance(world, event);
    for (const one of elections.filter(({ atUs }) => event.atUs <= atUs + lengthUs)) {
      one.living = Math.max(one.living, one.voters(world).filter(mayLive).length);
    }
  }
  return elections
    .filter(({ atUs, living, needed }) => living < needed && atUs + lengthUs <= untilUs)
    .map(
      ({ atUs, who, known, needed, living }) =>
        `${momentText(atUs)} ${who} could not win its election: it needed ${needed} votes of ${known}, and only ${living} could vote`,
    );
}

/** The election whose start a view shows, against the state before it; null when there is none. */
function candidacyIn(view: NodeView, world: WorldState): Candidacy | null {
  const standing = (one: NodeView | undefined) =>
    one?.sentinel?.masters.find(({ flags }) => flags.includes('failover_in_progress'));
  const master = standing(view);
  if (master) {
    const previous = world.sentinels.get(view.uid);
    if (!previous?.sentinel || standing(previous)) return null;
    const known = 1 + master.sentinels.length;
    return {
      who: `the Sentinel of ${view.pod}`,
      known,
      needed: votesNeeded(known, master.quorum),
      voters: ({ sentinels }) => [...sentinels.values()],
    };
  }
  // In a cluster, a candidate starts a new epoch, and the masters with slots vote.
  const epochs = [...world.views.values()].flatMap(({ server }) => server?.currentEpoch ?? []);
  if (epochs.length === 0 || (view.server?.currentEpoch ?? 0) <= Math.max(...epochs)) return null;
  const masters = (view.server?.nodes ?? []).filter(({ slots }) => slots.length > 0);
  if (masters.length === 0) return null;
  const mayBeMaster = ({ server }: NodeView) => server?.replication.role !== 'slave';
  return {
    who: 'a replica',
    known: masters.length,
    needed: majorityOf(masters.length),
    voters: ({ views }) => [...views.values()].filter(mayBeMaster),
  };
}
