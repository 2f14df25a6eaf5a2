/** What a change takes from the cluster: pods, storage and limits. */

import { kubeQuantity } from '../model/size.ts';
import type { Goal } from '../remedy/goal.ts';
import type { Correction } from '../remedy/remedy.ts';
import { claimBytes, type ServerChange, type Side } from './migration/servers.ts';

const setsReplicas = (goal: Goal): boolean => 'path' in goal && goal.path.at(-1) === 'replicas';

export function changesPodCount({ goals = [] }: Correction): boolean {
  return goals.some(setsReplicas);
}

/** Undefined for a correction that asks for no more than the set-up has. */
export function costQuestion({ goals = [] }: Correction): string | undefined {
  const [cost] = goals.flatMap((goal) => {
    if (goal.kind !== 'field' && goal.kind !== 'value') return [];
    const { path, value } = goal;
    if (setsReplicas(goal)) return `${value} pods`;
    if (path.at(-1) === 'storage') return `a claim of ${value}`;
    return path.at(-2) === 'limits' ? `a ${path.at(-1)} limit of ${value}` : [];
  });
  return cost && `Do your cluster and your budget allow ${cost}?`;
}

/** One line for each thing that grows. The rendered objects decide, so a chart's defaults count. */
export function costsOf(servers: readonly ServerChange[]): readonly string[] {
  const lines = servers.flatMap(({ name, before, after }) => {
    const growth = (what: string, of: (side: Side) => number, text = kubeQuantity): string[] =>
      of(after) > of(before)
        ? [
            `${name} gets ${text(of(after))} ${what} in place of ${of(before) ? text(of(before)) : 'none'}`,
          ]
        : [];
    const needsClass = [...after.claims].some(
      ([volume, spec]) => !before.claims.has(volume) && spec.storageClassName == null,
    );
    return [
      ...growth('pods', ({ facts }) => facts.replicas ?? 0, String),
      ...growth('of claims', claimBytes).map((line) =>
        needsClass
          ? `${line}, from a default StorageClass that every installation then needs`
          : line,
      ),
      ...growth('as its memory limit', ({ facts }) => facts.memoryLimitBytes ?? 0),
    ];
  });
  return [...new Set(lines)];
}
