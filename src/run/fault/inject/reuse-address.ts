import { usualHoldMs } from '../../../fault/dose.ts';
import { neighbourOf } from '../../../fault/pods/reused-address.ts';
import { describeError } from '../../../model/errors.ts';
import type { FaultTarget } from '../../../model/fault.ts';
import { livePods } from '../../../topology/state.ts';
import type { TopologyContext } from '../../context.ts';
import { type InjectedFault, recordFault } from '../../injected-fault.ts';
import { awaitAtMost, lastMaster, returnPeersFirst, startTimeoutMs } from './peers-first.ts';

/**
 * Once the peers have given the last master up, starts a server of another shard with its address.
 * The master's replica then gets the time to copy that server and to be elected.
 */
export async function reuseAddress(
  context: TopologyContext,
  injected: InjectedFault,
): Promise<void> {
  const { topology, recorder, progress, signal } = context;
  const { targets, before, step, timing } = injected;
  const miss = (why: string) => recordFault(context, injected, 'missed', why);
  const master = lastMaster(context, injected);
  const neighbour = master && neighbourOf(before, targets, master);
  if (!neighbour) return miss(`no server of another shard shares the node of ${master?.pod}`);
  await returnPeersFirst(context, injected, neighbour);
  const failure = await startAt(context, injected, neighbour, master).catch((error: unknown) => {
    signal.throwIfAborted();
    return describeError(error);
  });
  if (failure !== null) return miss(`${neighbour.pod} did not get ${master.ip}: ${failure}`);
  progress.say(`${neighbour.pod} has ${master.ip}, the old address of ${master.pod}`);

  const views = () => [...recorder.world.views.values()];
  const replication = () =>
    views().find(({ pod, uid }) => pod === neighbour.pod && uid !== neighbour.uid)?.server
      ?.replication;
  const lateMs = usualHoldMs(step, timing);
  await awaitAtMost(context, `${neighbour.pod} to answer`, startTimeoutMs, replication);
  // A replica lets nobody copy it before it is in sync itself.
  const isInSync = () => replication()?.masterLink !== 'down';
  await awaitAtMost(context, `${neighbour.pod} to sync`, 2 * lateMs, isInSync);
  await awaitAtMost(context, `any election in the shard of ${master.pod}`, lateMs, () =>
    views().some((view) => view.uid !== master.uid && topology.claim(view, targets[0] ?? master)),
  );
}

/** @returns why the neighbour's new pod lacks the master's address; null when it has it */
async function startAt(
  context: TopologyContext,
  { targets, holds, before }: InjectedFault,
  neighbour: FaultTarget,
  master: FaultTarget,
): Promise<string | null> {
  const { provider, recorder, signal } = context;
  const node = before.pods.get(master.uid)?.pod.nodeName ?? '';
  await using _offer = await provider.offerAddress?.(
    { ip: master.ip, node, pod: neighbour.pod },
    signal,
  );
  await holds[targets.indexOf(neighbour)]?.release(signal);
  const ip = () => livePods(recorder.world).find(({ name }) => name === neighbour.pod)?.ips[0];
  await awaitAtMost(context, `${neighbour.pod} to get an address`, provider.traits.podStartMs, ip);
  return ip() === master.ip ? null : `it has ${ip() ?? 'no address'}`;
}
