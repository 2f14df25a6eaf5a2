import { firstFrom } from '../../../model/ascending.ts';
import type { Span } from '../../../model/duration.ts';
import { notReported, rateLimited } from '../../../model/operation.ts';
import type { History } from '../../history.ts';
import type { RunIndex } from '../../run-index.ts';
import type { WriteGap } from './longest-gaps.ts';

/**
 * What the requests that started in a gap got instead of acknowledgements, the most frequent answer first: `NOREPLICAS
 * 440, timeout 3`. Empty when all were acknowledged.
 */
export function errorsInGap(run: Pick<RunIndex, 'history'>, gap: WriteGap): string {
  const worst = rankedErrors(run, gap).slice(0, 5);
  return worst.map(([name, count]) => `${name} ${count}`).join(', ');
}

/** Each error in a gap with its count, the most frequent first. */
export function rankedErrors(
  { history }: Pick<RunIndex, 'history'>,
  gap: WriteGap,
): [string, number][] {
  const counts = new Map<string, number>();
  for (const { error } of errorsIn(history, gap)) counts.set(error, (counts.get(error) ?? 0) + 1);
  return [...counts].sort(([, a], [, b]) => b - a);
}

/**
 * The part of a gap in which requests were let through to the app and got an error. A rate
 * limit refused the others, so it is unknown how they would have fared. The whole gap where there
 * is no such limit.
 */
export function admittedPartOfGap({ history }: Pick<RunIndex, 'history'>, gap: WriteGap): Span {
  const failed = [...errorsIn(history, gap)];
  const open = failed.filter(({ error }) => error !== rateLimited);
  if (open.length === failed.length) return gap;
  return { fromUs: open[0]?.startUs ?? gap.toUs, toUs: open.at(-1)?.startUs ?? gap.toUs };
}

function* errorsIn(history: History, { key, fromUs, toUs }: WriteGap) {
  const end = firstFrom(history.startUs, toUs);
  for (let index = firstFrom(history.startUs, fromUs); index < end; index++) {
    if (key !== null && history.keys[history.key[index] ?? 0] !== key) continue;
    const error = history.errors[history.error[index] ?? 0];
    if (error && error !== notReported) yield { error, startUs: history.startUs[index] ?? 0 };
  }
}
