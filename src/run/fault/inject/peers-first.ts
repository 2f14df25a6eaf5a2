import { usualHoldMs } from '../../../fault/dose.ts';
import { formatMs } from '../../../model/duration.ts';
import { DeadlineError } from '../../../model/errors.ts';
import type { FaultTarget } from '../../../model/fault.ts';
import type { TopologyContext } from '../../context.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';

/** A peer may wait for the master before it starts, as the later pods of an ordered StatefulSet do. */
export const startTimeoutMs = 60_000;

/** Releases every stopped target but the last master and `kept`, and outwaits the others' failure timeout. */
export async function returnPeersFirst(
  context: TopologyContext,
  injected: InjectedFault,
  kept?: FaultTarget,
): Promise<void> {
  const { recorder, progress, clock, signal } = context;
  const { targets, holds, step, timing } = injected;
  const last = lastMaster(context, injected);
  const staysDown = (one?: FaultTarget): boolean => one === last || one === kept;
  await Promise.all(
    holds.flatMap((hold, at) => (staysDown(targets[at]) ? [] : hold.release(signal))),
  );
  const isBack = ({ pod, uid }: FaultTarget): boolean =>
    [...recorder.world.views.values()].some(
      (view) => view.pod === pod && view.uid !== uid && view.server,
    );
  const absent = (): string =>
    targets.flatMap((one) => (staysDown(one) || isBack(one) ? [] : one.pod)).join(', ');
  await awaitAtMost(context, `the peers of ${last?.pod} to start`, startTimeoutMs, () => !absent());
  const lateMs = usualHoldMs(step, timing);
  const peers = absent() ? `${absent()} did not start without it` : 'its peers are back';
  const text = `holding the last master ${last?.pod} for ${formatMs(lateMs)} more; ${peers}`;
  recorder.record({ kind: 'note', text });
  progress.say(text);
  await clock.sleep(lateMs, signal);
}

/** Waits for something that a set-up need not do, so the deadline is no error. */
export async function awaitAtMost(
  context: TopologyContext,
  what: string,
  timeoutMs: number,
  isDone: () => unknown,
): Promise<void> {
  await waitExcludingStalls(context, { what, timeoutMs, everyMs: 200 }, () =>
    isDone() ? { done: true, value: null } : { done: false, seen: 'not yet' },
  ).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
  });
}

/** A hook may have handed the shard over while the pods stopped. */
export function lastMaster(
  { topology, recorder }: Pick<TopologyContext, 'topology' | 'recorder'>,
  { targets, injectedUs }: Pick<InjectedFault, 'targets' | 'injectedUs'>,
): FaultTarget | undefined {
  const [first] = targets;
  const masters = new Set(first ? [first] : []);
  for (const event of recorder.events) {
    if (!first || event.kind !== 'view' || event.atUs < injectedUs || !event.view.server) continue;
    const target = targets.find(({ uid }) => uid === event.view.uid);
    if (target && topology.claim(event.view, first) !== null) masters.add(target);
    else if (target) masters.delete(target);
  }
  return [...masters].at(-1) ?? first;
}
