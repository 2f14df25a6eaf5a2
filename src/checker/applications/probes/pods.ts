import type { ProbeTry } from '../../../model/application/probes/events.ts';
import type { Span } from '../../../model/duration.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';

/** A time in which a pod was ready and so was tried. `toUs` is infinite if it stayed ready. */
export interface ProbedPod extends Span {
  readonly name: string;
  readonly tries: readonly ProbeTry[];
  /** The most pods that were tried together in that time, and that were ready beyond the limit. */
  readonly together: number;
  readonly leftOut: number;
}

/** None for an image, and for a release that did not tell pods apart. */
export function probedPods(
  { events }: Pick<RunIndex, 'events'>,
  probe: string,
  tries: readonly ProbeTry[],
): readonly ProbedPod[] {
  const changes = ofKind(events, 'probe-tries').filter((one) => one.probe === probe && one.pods);
  return changes.flatMap(({ atUs: fromUs, pods = [] }, index) =>
    pods
      .filter((name) => !changes[index - 1]?.pods?.includes(name))
      .map((name) => {
        const later = changes.slice(index);
        const toUs = later.find((one) => !one.pods?.includes(name))?.atUs ?? Infinity;
        const within = later.filter(({ atUs }) => atUs < toUs);
        return {
          name,
          fromUs,
          toUs,
          tries: tries.filter(
            ({ pod, startUs }) => pod === name && startUs >= fromUs && startUs < toUs,
          ),
          together: Math.max(1, ...within.map((one) => one.pods?.length ?? 0)),
          leftOut: Math.max(0, ...within.map((one) => one.podsLeftOut ?? 0)),
        };
      }),
  );
}
