import type { Choice, Fault } from '../../../fault/fault.ts';
import { majorityRefusal } from '../../../fault/majority.ts';
import { keepsVictimsToItself, overlapRefusal } from '../../../fault/together.ts';
import { InfrastructureError, UnfitTargetError } from '../../../model/errors.ts';
import type { FaultTarget } from '../../../model/fault.ts';
import {
  endsWithCrash,
  type FaultList,
  type FaultStep,
  killsAsCrash,
  stepOfNumber,
} from '../../../model/fault-step.ts';
import type { TargetSpec } from '../../../model/target.ts';
import { companionsOf, proxyOf } from '../../../source/parts/services/proxy.ts';
import type { WorldState } from '../../../topology/state.ts';
import { NoFaultTarget, type TopologyContext } from '../../context.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import { serverIn } from '../../watch/world.ts';

/**
 * The default target. Successive faults rotate through the shards, except when only one key is
 * counted (the user's app), where a fault on another shard would go unnoticed, and when the
 * topology needs several faults in a row (Sentinel). The default crash hits the deleted master's
 * successor, because no other default fault restarts a server from the files of a replica.
 */
export function aimOf(
  { setup, topology }: TopologyContext,
  fault: Fault,
  list: FaultList,
  number: number,
): TargetSpec | null {
  const step = stepOfNumber(list, number);
  if (step.target !== null || fault.aims === 'itself') return step.target;
  if ((endsWithCrash(list) && killsAsCrash(step)) || step.forcesElection) return null;
  const rotate = number > 1 && setup.app.own && topology.failovers === 1;
  return rotate ? { kind: 'each-master' } : null;
}

/**
 * The number that `each-master` counts with. Written faults of one round without a target get the same
 * number and so hit the same shard, so that their effects can be compared.
 */
export function turnOf(
  { steps }: FaultList,
  { target, byDefault }: FaultStep,
  number: number,
): number {
  return target === null && !byDefault ? Math.ceil(number / steps.length) : number;
}

/**
 * Chooses the victims from what the servers say at this moment. `inForce` are the faults that this
 * one overlaps.
 * @throws NoFaultTarget when no target is left after the first fault: that is the set-up's doing
 * and not an error of the tool
 */
export function chooseTargets(
  context: TopologyContext,
  shards: readonly string[],
  fault: Fault,
  choice: Omit<Choice, 'topology' | 'world' | 'proxy' | 'alreadyHit'>,
  inForce: readonly InjectedFault[],
): readonly FaultTarget[] {
  const { topology, recorder, setup } = context;
  const { world } = recorder;
  const before = inForce[0]?.before ?? world;
  let targets: readonly FaultTarget[];
  try {
    const proxy = proxyOf(setup.objects)?.name ?? null;
    const alreadyHit = new Set(
      inForce.filter(keepsVictimsToItself).flatMap((one) => one.targets.map(({ uid }) => uid)),
    );
    const companions = companionsOf(setup);
    const chooseIn = (state: WorldState): readonly FaultTarget[] =>
      fault.choose({ topology, world: state, proxy, companions, alreadyHit, ...choice });
    try {
      targets = chooseIn(world);
    } catch (error) {
      if (before === world || !(error instanceof InfrastructureError)) throw error;
      // A replica is found through its master, which the group may have taken.
      targets = chooseIn(before);
    }
  } catch (error) {
    // A repeat has the number of its first attempt.
    const isFirst =
      choice.number === 1 &&
      !recorder.events.some((event) => event.kind === 'fault' && event.stage === 'injected');
    if (isFirst || !(error instanceof InfrastructureError)) throw error;
    throw new NoFaultTarget(error.message, { cause: error });
  }
  const refused =
    inForce.length > 0
      ? overlapRefusal(topology, world, shards, inForce, { fault, targets }, before)
      : fault.class === 'one-pod'
        ? majorityRefusal(topology, world, shards, targets)
        : null;
  if (refused !== null) throw new NoFaultTarget(`${fault.name}: ${refused}`);
  if (fault.aims === 'any')
    for (const target of targets) refuseSharedSentinel(context, fault, target);
  return targets.map((target) => withServer(context, target));
}

/** A signal hits a whole container, and the checks would not expect the loss of its data server. */
function refuseSharedSentinel(context: TopologyContext, fault: Fault, target: FaultTarget): void {
  if (target.role !== 'sentinel' || context.recorder.world.pods.get(target.uid)?.part !== 'redis')
    return;
  if (serverIn(context, target)?.container !== target.container) return;
  throw new UnfitTargetError(
    `${fault.name}: the Sentinel in ${target.pod} shares container ${target.container} with a data server, so it cannot be hit alone; use --target any-replica, which hits both`,
  );
}

/** Adds the data server's container, which the topology does not know. */
function withServer(context: TopologyContext, target: FaultTarget): FaultTarget {
  const server = target.role === 'sentinel' ? null : serverIn(context, target);
  return server
    ? { ...target, container: server.container, server: `${target.uid}/${server.container}` }
    : target;
}
