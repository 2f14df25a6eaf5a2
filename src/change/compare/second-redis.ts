import { objectName } from '../../kube/manifest-source.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { separateSetups } from '../../source/parts/declared-setups.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import { indexWhole } from '../../source/select/left-out.ts';
import type { Source } from '../../source/source.ts';

export interface SecondRedis {
  /** Selects the servers that the base has too. */
  readonly selector: string;
  readonly warning: string;
}

/** Null unless the change keeps the base's one set-up together, and adds others beside it. */
export function secondRedis(
  head: readonly KubeObject[],
  base: readonly KubeObject[],
): SecondRedis | null {
  const old = separateSetups(base).flatMap(({ workloads }) => workloads.map(objectName));
  const { kept = [], added = [] } = Object.groupBy(separateSetups(head), ({ workloads }) =>
    workloads.some((one) => old.includes(objectName(one))) ? 'kept' : 'added',
  );
  const selector = kept.length === 1 ? kept[0]?.selector : null;
  if (!selector || added.length === 0) return null;
  const names = added.flatMap(({ workloads }) => workloads.map(objectName)).join(', ');
  return {
    selector,
    warning: `this change adds another Redis (${names}), and only the one that the base has is tested. Later runs need setup.selector: ${selector} in the plan; give the new Redis a plan of its own`,
  };
}

/** One line for each server workload outside the plan's selector that comes or goes. */
export function unselectedChanges(
  head: Source,
  base: Source,
  selector: string | null,
): readonly string[] {
  if (selector === null) return [];
  const serversOf = (source: Source, labels: string | null): readonly string[] =>
    serverWorkloads(indexWhole(source).objects, labels).redis.map(objectName);
  const onlyIn = (source: Source, other: Source, verb: string): readonly string[] => {
    const known = [...serversOf(source, selector), ...serversOf(other, null)];
    return serversOf(source, null)
      .filter((name) => !known.includes(name))
      .map(
        (name) =>
          `this change ${verb} another Redis (${name}), which this plan's setup.selector leaves out`,
      );
  };
  return [...onlyIn(head, base, 'adds'), ...onlyIn(base, head, 'removes')];
}
