import type { KeyspaceEvent } from '../../model/event/keyspace.ts';
import type { Finding } from '../../model/finding.ts';
import type { Symptom } from '../../model/symptom.ts';
import { shortened } from '../evidence.ts';
import type { RunIndex } from '../run-index.ts';
import {
  isEvicting,
  type KeyspaceChange,
  keyspaceChanges,
  mayEvictAnyKey,
} from './keyspace-changes.ts';

/**
 * Extends `data-kept` from our canaries to the user's keys. It fails when a master evicted keys
 * that the one before had room for, or when sampled keys without a TTL vanished while no other
 * client wrote. Any other drop in a shard's key count is a note.
 */
export function withUserKeys(canaries: Finding, run: Pick<RunIndex, 'events'>): Finding {
  const changes = keyspaceChanges(run);
  if (changes.length === 0) return canaries;
  const expected = `${canaries.expected}; no master evicts keys that the one before had room for; no sampled key without a TTL vanishes while no other client writes`;
  const losses = changes.flatMap((change) => forcedEviction(change) ?? vanished(change) ?? []);
  const [first] = losses;
  if (canaries.verdict === 'fail') {
    // Missing canaries already tell that a shard lost keys; only an eviction adds a cause.
    const evictions = losses.filter(({ symptom }) => symptom.kind === 'evicted');
    return {
      ...canaries,
      expected,
      evidence: shortened([...evictions.map(({ text }) => text), ...canaries.evidence]),
      symptoms: [...evictions.map(({ symptom }) => symptom), ...(canaries.symptoms ?? [])],
    };
  }
  if (first) {
    return {
      id: canaries.id,
      verdict: 'fail',
      expected,
      observed: first.text,
      evidence: shortened(losses.map(({ text }) => text)),
      symptoms: losses.map(({ symptom }) => symptom),
      // The data reached a server that outlived the fault, so lost storage does not explain it.
      contradiction: 'sure',
    };
  }
  const notes = [canaries.note ?? [], ...changes.map((change) => noteOf(change) ?? [])].flat();
  const more = notes.length > 1 ? ` (and ${notes.length - 1} more)` : '';
  const read = changes.reduce((sum, { after }) => sum + (after?.sample?.read ?? 0), 0);
  const missing = changes.reduce((sum, { after }) => sum + (after?.sample?.missing ?? 0), 0);
  const sampled = `${read - missing} of ${read} sampled keys without a TTL were kept`;
  return {
    ...canaries,
    expected,
    evidence: shortened([...notes, ...(read > 0 ? [sampled] : []), ...canaries.evidence]),
    ...(notes.length > 0 && canaries.verdict === 'pass' ? { note: `${notes[0]}${more}` } : {}),
  };
}

interface Loss {
  readonly text: string;
  readonly symptom: Symptom;
}

function forcedEviction({ shard, before, after, evicted, quiet }: KeyspaceChange): Loss | null {
  if (after === null || evicted === 0 || isEvicting(before)) return null;
  const limit = after.maxmemoryBytes;
  const isSmaller = limit > 0 && (before.maxmemoryBytes === 0 || limit < before.maxmemoryBytes);
  // Where the data did fit at first, others' writes might have filled the old master as well.
  if (!isSmaller || !(before.usedMemoryBytes > limit || quiet)) return null;
  return {
    text: `${after.pod} evicted ${keysText(evicted)} as master of ${shard} (${limitText(after)}, ${after.maxmemoryPolicy}); before the fault ${before.pod} had room for them (${mebibytes(before.usedMemoryBytes)} used, ${limitText(before)}); the key count went from ${before.keys} to ${after.keys}`,
    symptom: { kind: 'evicted' },
  };
}

function vanished({ shard, before, after, evicted, quiet }: KeyspaceChange): Loss | null {
  if (!after?.sample || after.sample.missing === 0 || !quiet) return null;
  // An app that makes new keys with INCR looks like our load, and may lose its very last ones.
  if (after.keys >= before.keys) return null;
  // Evictions by the old master after it was last asked are not counted anywhere.
  if (mayEvictAnyKey(before) || (evicted > 0 && mayEvictAnyKey(after))) return null;
  return {
    text: `${missingText(after.sample)} on ${after.pod}, the master of ${shard}, and no other client wrote; the key count went from ${before.keys} to ${after.keys}`,
    symptom: { kind: 'sample-missing' },
  };
}

/** A change that may be the app's own doing, or that of a TTL. */
function noteOf({ shard, before, after, evicted }: KeyspaceChange): string | null {
  if (after === null) {
    return `the keys of ${shard} could not be counted after fault ${before.faultId}`;
  }
  const { sample } = after;
  const seen = [
    ...(after.keys < before.keys
      ? [`the key count went from ${before.keys} to ${after.keys}`]
      : []),
    ...(evicted > 0 ? [`${after.pod} evicted ${keysText(evicted)}`] : []),
    ...(sample && sample.missing > 0 ? [missingText(sample)] : []),
  ];
  if (seen.length === 0) return null;
  const reason = isEvicting(before)
    ? `${before.pod} was evicting before the fault too`
    : 'expiry, eviction or other clients may explain that';
  return `in ${shard} during fault ${before.faultId}, ${seen.join(', ')}; ${reason}`;
}

function missingText({ missing, read }: NonNullable<KeyspaceEvent['sample']>): string {
  return `${missing} of ${read} sampled keys without a TTL ${missing === 1 ? 'is' : 'are'} missing`;
}

function keysText(count: number): string {
  return `${count} ${count === 1 ? 'key' : 'keys'}`;
}

function limitText({ maxmemoryBytes }: KeyspaceEvent): string {
  return maxmemoryBytes === 0 ? 'no maxmemory' : `maxmemory ${mebibytes(maxmemoryBytes)}`;
}

function mebibytes(bytes: number): string {
  return `${(bytes / 2 ** 20).toFixed(1)} MiB`;
}
