import { isReplaced, victimsOf } from '../../fault/together.ts';
import { workloadNameOf } from '../../model/application/workload.ts';
import type { RunEvent } from '../../model/event.ts';
import { masteredShard } from '../../model/fault.ts';
import { type PodState, restartsOf } from '../../model/kube/pod.ts';
import { isLasting, livePods, type WorldState } from '../../topology/state.ts';
import type { Topology } from '../../topology/topology.ts';
import type { InjectedFault } from '../injected-fault.ts';

/** Each function here says what a joint group still waits for; nothing once the state has come. */
type Faults = readonly Pick<InjectedFault, 'id' | 'fault' | 'targets' | 'before'>[];

export function notHit(events: readonly RunEvent[], faults: Faults): readonly string[] {
  const landed = events.flatMap((one) =>
    one.kind === 'fault' && one.stage === 'landed' ? one : [],
  );
  return faults
    .filter(
      ({ id, targets }) => landed.filter(({ faultId }) => faultId === id).length < targets.length,
    )
    .map(({ id }) => `${id} has not hit its target`);
}

export function notReplaced(
  topology: Topology,
  world: WorldState,
  faults: Faults,
): readonly string[] {
  const victims = victimsOf(faults);
  return victims
    .filter((one) => masteredShard(one) !== null && !isReplaced(topology, world, one, victims))
    .map(({ pod }) => `no replica has taken over from ${pod}`);
}

/** Readiness is the set-up's own word that the next pod may go, whatever data the pod has. */
export function notReturned(world: WorldState, faults: Faults): readonly string[] {
  return faults.flatMap(({ fault, targets, before }) =>
    targets.flatMap(({ uid, pod }) => {
      const was = before.pods.get(uid)?.pod;
      const now = world.pods.get(uid)?.pod;
      if (!was) return [];
      // The kubelet reports a killed container late, and its pod as ready until then.
      const isStale = fault.ends !== 'never' && now && restartsOf(now) === restartsOf(was);
      // A Deployment gives the new pod another name.
      const podsIn = ({ pods }: WorldState): readonly PodState[] =>
        [...pods.values()]
          .map((one) => one.pod)
          .filter((one) => isLasting(one) && workloadNameOf(one) === workloadNameOf(was));
      const areReady = podsIn(world).filter(({ ready }) => ready).length >= podsIn(before).length;
      return areReady && !isStale ? [] : `${pod} or a peer is not ready again`;
    }),
  );
}

/** The servers that are still ready although a master is missing. */
export function readySurvivors(
  topology: Topology,
  world: WorldState,
  faults: Faults,
): readonly string[] {
  if (notReplaced(topology, world, faults).length === 0) return [];
  return livePods(world)
    .filter(({ uid, ready }) => ready && victimsOf(faults).every((one) => one.uid !== uid))
    .map(({ name }) => `${name} is ready`);
}
