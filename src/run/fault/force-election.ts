/** Makes sure that the default faults show one election, or say that none was tried. */
import { mayForceElection, needsElection } from '../../model/default-faults.ts';
import { promotionCandidates } from '../../redis/promotion-bars.ts';
import { faultListOf } from '../../topology/fault-list.ts';
import { answersIn } from '../../topology/state.ts';
import type { TopologyContext } from '../context.ts';
import { askChecker } from './judge/judge.ts';
import { hasFailedSoFar } from './repeat.ts';

/** Marks the moment at which the checker judges whether the settings allow an election. */
export function recordElectionDue({ plan, recorder, topology }: TopologyContext): void {
  const list = faultListOf(plan, topology, recorder.events);
  const hasCandidates = promotionCandidates(answersIn(recorder.world)).some(
    ({ barred, eligible }) => barred.length + eligible.length > 0,
  );
  if (hasCandidates && needsElection(plan, list)) recorder.record({ kind: 'election-due' });
}

/** Adds the last default fault, unless the faults so far have shown an election. */
export async function addElection(context: TopologyContext): Promise<void> {
  const { plan, recorder, progress } = context;
  if (!mayForceElection(plan) || !(await askChecker(context, 'lacksElection'))) return;
  if (!plan.faults.keepGoing && (await hasFailedSoFar(context))) return;
  recorder.record({ kind: 'election-forced' });
  progress.say('no fault has needed an election yet, so the master now goes silent');
}
