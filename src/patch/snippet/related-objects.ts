import { textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Goal } from '../../remedy/goal.ts';
import { objectFor } from '../goals/read-goal.ts';

/** The objects that the goals are about. */
export function targetsOf(goals: readonly Goal[], objects: readonly KubeObject[]): KubeObject[] {
  const refs = new Set(
    goals.map((goal) => ('server' in goal ? goal.server.workload : goal.object)),
  );
  return [...refs].flatMap((ref) => {
    const named = objects.filter(({ metadata }) => metadata.name === ref.name);
    return objectFor(ref, named) ?? objectFor(ref, objects) ?? [];
  });
}

/** What the goals' readers need. With all objects, lint's time would grow with their square. */
export function relatedObjects(
  goals: readonly Goal[],
  objects: readonly KubeObject[],
): readonly KubeObject[] {
  const kinds = new Set(goals.map(({ kind }) => kind));
  if (kinds.has('peers') || kinds.has('stateful-set')) return objects;
  if (kinds.has('budget') && objects.some(({ kind }) => kind === 'PodDisruptionBudget'))
    return objects;
  const services = goals.map((goal) => ('server' in goal ? goal.server.service : null));
  const names = new Set([...textsIn(targetsOf(goals, objects)), ...services]);
  return objects.filter(({ metadata }) => names.has(metadata.name));
}
