import { isOrAre, quantity } from '../../model/text/quantity.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { mostSevere, storageOf } from '../structure/storage.ts';
import { agreedText, nodeOf, readText } from './canary-reads.ts';
import { cacheOf } from './evictions.ts';
import { evictedKeys } from './exemptions.ts';

/** `data-kept`: the canaries, which are never written again, are still there and unchanged. */
export function dataKeptFinding(run: RunIndex): Finding {
  const reads = ofKind(run.events, 'canary').filter(({ purpose }) => purpose === 'canary');
  const result = (
    verdict: Finding['verdict'],
    observed: string,
    evidence: readonly string[] = [],
  ) => ({
    id: 'data-kept' as const,
    verdict,
    expected: 'every canary key still has the value that was written before the faults',
    observed,
    evidence: evidence.slice(0, 12),
  });
  const planted = reads.filter(
    ({ stage, value, expected }) => stage === 'before' && value !== null && value === expected,
  );
  const keys = [...new Set(planted.map(({ key }) => key))];
  if (keys.length === 0) return result('inconclusive', 'no canary was written before the fault');
  const after = reads.filter(({ stage, key }) => stage === 'after' && keys.includes(key));
  const answered = after.filter(({ error }) => error === null);
  // Compares with what was read before the fault, because what a later read claims to have expected
  // proves nothing.
  const was = new Map(planted.map(({ key, value }) => [key, value]));
  const changed = answered.filter(
    ({ key, value, expected }) => value !== expected || value !== was.get(key),
  );
  // A canary is never used, so it is among the first keys that a cache evicts.
  const evicted = changed.filter(
    ({ key, value }) => value === null && cacheOf(run, key)?.wasEmptied === false,
  );
  // A changed value comes first, because it is worse than a missing one.
  const lost = changed
    .filter((read) => !evicted.includes(read))
    .sort((a, b) => Number(a.value === null) - Number(b.value === null));
  if (lost.length > 0) {
    const storage = storageOf(run);
    const severities = lost.map(({ key, value }) => (value === null ? storage.ofKey(key) : 'sure'));
    const symptoms = lost.flatMap(({ key, value, owner }): Symptom[] => {
      if (value !== null) return [];
      const node = nodeOf(owner);
      const had = nodeOf(planted.find((read) => read.key === key)?.owner ?? null);
      const moved = areOfTwoShards(run, had, node) ? ({ moved: true } as const) : {};
      return [{ kind: 'key-missing', owner: node || null, ...moved }];
    });
    return {
      ...result('fail', readText(lost[0]), lost.map(readText)),
      symptoms,
      ...mostSevere(severities),
    };
  }
  const unread = keys.filter((key) => !answered.some((read) => read.key === key));
  if (unread.length > 0) {
    const lines = after.filter(({ key }) => unread.includes(key)).map(readText);
    const asked = unread.every((key) => after.some((read) => read.key === key));
    const inconclusive = result('inconclusive', `${unread.join(', ')} could not be read`, lines);
    return asked ? { ...inconclusive, unanswered: true } : inconclusive;
  }
  if (evicted.length > 0) {
    const gone = [...new Set(evicted.map(({ key }) => key))];
    const text = `${gone.length} of ${quantity(keys.length, 'canary key')} ${isOrAre(gone.length)} missing from a full cache that evicts any key, with or without a fault`;
    const lines = evicted.map(readText);
    const caches = gone.flatMap((key) => cacheOf(run, key) ?? []);
    // A server that restarted may have lost its data and been filled again.
    const doubt = caches.some(({ survived }) => !survived)
      ? 'and its master restarted'
      : caches.some(({ hasEvicted }) => !hasEvicted) && 'but no eviction was counted';
    if (doubt === false) {
      const explained = result('pass', 'no key is missing that eviction does not explain', lines);
      return { ...explained, note: text, exemptions: [evictedKeys] };
    }
    const undecided = result('inconclusive', `${text}, ${doubt}`, lines);
    return { ...undecided, dataLoss: 'unexplained' };
  }
  const lines = keys.map((key) => agreedText(answered.filter((read) => read.key === key)));
  const kept =
    keys.length === 1
      ? 'the canary key was kept'
      : `all ${keys.length} canary keys, one for each shard, were kept`;
  return result('pass', kept, shortened(lines));
}

/** Whether two servers belonged to different shards right before one of the faults. */
function areOfTwoShards({ faults }: RunIndex, one: string, other: string): boolean {
  return faults.some(({ expectation: { shards } }) => {
    const [a, b] = [one, other].map((id) => shards.find(({ members }) => members.includes(id)));
    return a !== undefined && b !== undefined && a !== b;
  });
}
