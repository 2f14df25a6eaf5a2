import { livePods } from '../../topology/state.ts';
import type { IndexedFault, RunIndex } from '../run-index.ts';
import { spanAt } from './gaps.ts';

/** Names what was not being polled when a fault began; null when everything was. */
export function unpolledBefore(
  { gaps }: Pick<RunIndex, 'gaps'>,
  { before, beginUs }: Pick<IndexedFault, 'before' | 'beginUs'>,
): string | null {
  if (gaps === null) return null;
  if (spanAt(gaps.pods, beginUs)) return 'the pods';
  const unobserved = livePods(before).find(
    ({ uid }) =>
      before.views.get(uid)?.status === 'ok' && spanAt(gaps.servers.get(uid) ?? [], beginUs),
  );
  return unobserved?.name ?? null;
}
