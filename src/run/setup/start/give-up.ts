import { neverStarts, neverStartsText } from '../../../expectations/never-starts.ts';
import type { RefusedStartEvent } from '../../../model/event/lifecycle.ts';
import type { RunEvent } from '../../../model/event.ts';
import { wantsFailure } from '../../../model/fault-step.ts';
import { type CheckViolation, liveServerPods } from '../../../topology/state.ts';
import type { TopologyContext } from '../../context.ts';
import { timingOf } from '../../watch/fault-timing.ts';
import { stallExtension, transferExtension } from '../../watch/stall-aware-wait.ts';

/**
 * Returns a poll that tells whether the wait for a recovery can end before its deadline, and records
 * why: a server can never start, and the other pods have not changed for a stability window. That
 * window lets a failover finish, so that the other checks judge a final state.
 */
export function watchForGivingUp(
  context: TopologyContext,
): (violations: readonly CheckViolation[]) => boolean {
  const { recorder, progress } = context;
  let steady: { readonly state: string; isOver(): boolean } | null = null;
  // A container that runs for a moment between two exits does not restart the window.
  const refused = new Set<string | null>();
  // A search of all events at each poll would take a fifth of a core in a long wait.
  const refusals: RunEvent[] = [];
  let scanned = 0;
  return (violations) => {
    refusals.push(...recorder.events.slice(scanned).filter(({ kind }) => kind === 'refused-start'));
    scanned = recorder.events.length;
    const pods = liveServerPods(recorder.world);
    const proofs = pods.flatMap((pod) => neverStarts(refusals, pod) ?? []);
    for (const { pod } of proofs) refused.add(pod);
    if (refused.size === 0) return false;
    const others = violations.filter(({ pod }) => !refused.has(pod));
    const state = others.map(({ check, code, pod }) => `${check} ${code} ${pod}`).join();
    if (steady?.state !== state) steady = { state, isOver: startWindow(context) };
    const proof = proofs.find(({ pod }) => violations.some((one) => one.pod === pod));
    // Another pod that is still starting may yet change what the checks find.
    const isStarting = pods.some(({ name, ready }) => !ready && !refused.has(name));
    if (!proof || isStarting || !steady.isOver() || !mayGiveUp(context)) return false;
    record(context, proof);
    progress.say(`not waiting for the deadline: ${neverStartsText(proof)}`, 'bad');
    return true;
  };
}

/** Neither a stall of the host nor a sync that advances counts as time without a change. */
function startWindow(context: TopologyContext): () => boolean {
  const { recorder } = context;
  const { stableMs } = timingOf(context);
  const startUs = recorder.nowUs();
  const stalledMs = stallExtension(context, stableMs);
  const syncingMs = transferExtension(context);
  return () => {
    const passedMs = (recorder.nowUs() - startUs) / 1000;
    return passedMs >= stableMs && passedMs >= stableMs + stalledMs() + syncingMs();
  };
}

/** A failure that the plan expects may need the whole deadline to show. */
function mayGiveUp({ plan, recorder }: TopologyContext): boolean {
  return !wantsFailure(plan) && recorder.events.some(({ kind }) => kind === 'fault');
}

function record(
  { recorder }: TopologyContext,
  { pod, container, reason }: RefusedStartEvent,
): void {
  recorder.record({ kind: 'gave-up', pod, container, reason });
}
