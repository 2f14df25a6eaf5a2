import { traitsOf } from '../fault/catalogue.ts';
import { domainOf } from '../model/kube/placement.ts';
import type { PodState } from '../model/kube/pod.ts';
import { liveServerPods } from '../topology/state.ts';
import type { IndexedFault } from './run-index.ts';

/** Whether the fault powered off the pod's node. Its targets are only the data servers there. */
export function lostPower(
  { name, targets, before }: Pick<IndexedFault, 'name' | 'targets' | 'before'>,
  { nodeName }: Pick<PodState, 'nodeName'>,
): boolean {
  const { ends, takesZone, takesSentinelNodes } = traitsOf(name);
  if (ends !== 'power') return false;
  const placeOf = (node: string | null) =>
    domainOf(before.placement, takesZone ? 'zone' : 'node', node);
  const place = placeOf(nodeName);
  const hit = takesSentinelNodes ? liveServerPods(before) : targets;
  return (
    place !== null &&
    hit.some(({ uid }) => placeOf(before.pods.get(uid)?.pod.nodeName ?? null) === place)
  );
}

/** The zone that the fault powered off with this target; null for other faults, and when unknown. */
export function lostZone(
  { name, before }: Pick<IndexedFault, 'name' | 'before'>,
  uid: string,
): string | null {
  if (!traitsOf(name).takesZone) return null;
  return domainOf(before.placement, 'zone', before.pods.get(uid)?.pod.nodeName ?? null);
}
