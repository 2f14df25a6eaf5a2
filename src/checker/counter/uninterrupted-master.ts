import { acknowledgedBy } from '../data/loss-window.ts';
import { spansWithin } from '../guards/coverage.ts';
import { type RunIndex, worldAt } from '../run-index.ts';
import type { Stale } from './stale.ts';

/** By then the observer has seen who answers, because one look may take 2 s, µs. */
const seenUs = 2_500_000;

/**
 * The pod whose server took a key's writes before and after its number went back, without a restart
 * between. A running Redis forgets nothing, so somebody removed or overwrote the key. Null when
 * another process answered, or when nothing proves that anybody looked.
 */
export function uninterruptedMaster(
  run: RunIndex,
  key: string,
  { earlier, operation }: Stale,
): string | null {
  const { history, topology, events, coverage } = run;
  // A server that is still ending takes writes while its successor owns the key already.
  const was = acknowledgedBy(history, earlier);
  const is = acknowledgedBy(history, operation);
  if (was && is && was !== is) return null;
  const fromUs = history.startUs[earlier] ?? 0;
  const toUs = (history.endUs[operation] ?? 0) + seenUs;
  const before = topology.ownerOf(worldAt(events, fromUs), key);
  const after = topology.ownerOf(worldAt(events, toUs), key);
  const runId = before?.view.server?.runId;
  if (!before || runId === undefined || after?.view.server?.runId !== runId) return null;
  const unseen = spansWithin(coverage?.servers.get(before.view.uid) ?? [], fromUs, toUs);
  return unseen.length > 0 ? null : before.pod.name;
}
