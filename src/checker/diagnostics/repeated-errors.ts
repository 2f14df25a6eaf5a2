import { gistOf } from '../../expectations/log-lines.ts';
import type { RunEvent } from '../../model/event.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import type { RepeatedError } from '../../model/verdict/diagnosis.ts';
import type { WorldState } from '../../topology/state.ts';
import { ofKind } from '../run-index.ts';
import { namesText } from './describe.ts';

export function repeatedErrorsIn(
  world: WorldState,
  events: readonly RunEvent[],
): readonly RepeatedError[] {
  return ofKind(events, 'repeated-errors').flatMap(({ uid, errors }) => {
    const entry = world.pods.get(uid);
    if (entry === undefined || entry.part === 'observer') return [];
    const { pod, part } = entry;
    return errors.map((error) => ({ ...error, pod: pod.name, part, workload: workloadOf(pod) }));
  });
}

/** Quotes the line that these pods together repeated most; null without any. */
export function repeatedErrorText(repeats: readonly RepeatedError[]): string | null {
  const [most] = [...Map.groupBy(repeats, ({ text }) => gistOf(text)).values()]
    .map((same) => ({ same, count: same.reduce((sum, { count }) => sum + count, 0) }))
    .sort((a, b) => b.count - a.count);
  if (most === undefined) return null;
  const pods = [...new Set(most.same.map(({ pod }) => pod))].sort();
  return `${namesText(pods)} logged ${most.count} lines like "${most.same.at(-1)?.text}"`;
}
