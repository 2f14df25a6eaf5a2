import { gistOf } from '../../expectations/log-lines.ts';
import type { RunEvent } from '../../model/event.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import type { RepeatedError } from '../../model/verdict/diagnosis.ts';
import type { WorldState } from '../../topology/state.ts';
import { ofKind } from '../run-index.ts';
import { namesText } from './describe.ts';

/** @param known the uid of every pod that the run has watched */
export function repeatedErrorsIn(
  world: WorldState,
  events: readonly RunEvent[],
  known: ReadonlySet<string>,
): readonly RepeatedError[] {
  return ofKind(events, 'repeated-errors').flatMap(({ uid, pod, container, errors }) => {
    const entry = world.pods.get(uid);
    if (entry ? entry.part === 'observer' : known.has(uid)) return [];
    // An operator may run in a namespace that the run does not watch.
    const [part, workload] = entry ? [entry.part, workloadOf(entry.pod)] : ['other' as const, pod];
    return errors.map((error) => ({ ...error, pod, container, part, workload }));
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
