import {
  type DatabaseSample,
  isMostlyGone,
  type KeyspaceEvent,
  minSampleKeys,
  type SampleCounts,
} from '../../model/event/keyspace.ts';
import { quantity, wasOrWere } from '../../model/text/quantity.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Exemption } from '../../model/verdict/exemption.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import { isClaimed } from '../expectations.ts';
import type { RunIndex } from '../run-index.ts';
import { evictedUnseen, evictsAnyKey } from './evictions.ts';
import { dataExemption, evictedKeys, withExemptions } from './exemptions.ts';
import { isEvicting, type KeyspaceChange, keyspaceChanges } from './keyspace-changes.ts';

/**
 * Extends `data-kept` from our canaries to the user's keys. It fails when a master evicted keys
 * that the one before had room for, or when sampled keys without a TTL vanished while no other
 * client wrote. If others did, a sample that has mostly vanished is inconclusive. Any other drop in
 * a shard's key count is a note. Keys that came and went without a fault count only by their number.
 */
export function withUserKeys(canaries: Finding, run: RunIndex): Finding {
  const changes = keyspaceChanges(run);
  if (changes.length === 0) return canaries;
  const expected = `${canaries.expected}; no master evicts keys that the one before had room for; no sampled key without a TTL vanishes while no other client writes`;
  const isToSurvive = ({ before }: KeyspaceChange) => {
    const fault = run.faults.find(({ id }) => id === before.faultId);
    return isClaimed(fault ?? run.plan.faults.name, run.plan.faults.claims);
  };
  const losses = changes.flatMap(
    (change) =>
      forcedEviction(change) ??
      vanished(change) ??
      (isToSurvive(change) ? goneAtRestart(change) : null) ??
      [],
  );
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
      // A server or a canary outlived the fault, so lost storage does not explain it.
      contradiction: 'sure',
    };
  }
  const emptied = changes.filter((change) => mostlyVanished(change) !== null);
  const undecided = emptied.filter(isToSurvive).map(undecidedText);
  if (undecided[0] !== undefined) {
    return {
      id: canaries.id,
      verdict: 'inconclusive',
      expected,
      observed: undecided[0],
      evidence: shortened([...undecided, ...canaries.evidence]),
      dataLoss: 'unexplained',
    };
  }
  const notes = [
    ...emptied.map(
      (change) => `${goneText(change)}; the plan does not require Redis to survive that fault`,
    ),
    ...(canaries.note === undefined ? [] : [canaries.note]),
    ...changes
      .filter((change) => !emptied.includes(change))
      .flatMap((change) => noteOf(change, ownJobKeys(run)) ?? []),
  ];
  const more = notes.length > 1 ? ` (and ${notes.length - 1} more)` : '';
  const read = changes.reduce((sum, { after }) => sum + (after?.sample?.read ?? 0), 0);
  const missing = changes.reduce((sum, { after }) => sum + (after?.sample?.missing ?? 0), 0);
  const sampled = `${read - missing} of ${quantity(read, 'sampled key')} without a TTL ${wasOrWere(read - missing)} kept`;
  const finding: Finding = {
    ...canaries,
    expected,
    evidence: shortened([...notes, ...(read > 0 ? [sampled] : []), ...canaries.evidence]),
    ...(emptied.length > 0 && canaries.verdict === 'pass' && { dataLoss: 'allowed' }),
    ...(notes.length > 0 && canaries.verdict === 'pass' ? { note: `${notes[0]}${more}` } : {}),
  };
  return withExemptions(finding, changes.flatMap(exemptionsOf));
}

/** The keys that are missing or unread in a change that decided nothing. */
function exemptionsOf(change: KeyspaceChange): readonly Exemption[] {
  const { shard, after } = change;
  if (after === null)
    return [
      dataExemption(
        'unread-data',
        `the app's keys in ${shard}`,
        'no master of that shard was read after the fault',
      ),
    ];
  if (!after.sample?.missing) return [];
  const name = "some of the app's keys";
  if (mostlyVanished(change) !== null)
    return [
      dataExemption('unclaimed-loss', name, 'the plan does not require Redis to survive the fault'),
    ];
  if (after.sample.missing <= evictedWithoutTtl(change)) return [evictedKeys];
  const { missing } = lastingKeys(after.sample);
  return [
    ...(missing < after.sample.missing
      ? [
          dataExemption(
            'transient-keys',
            "the app's short-lived keys",
            'they come and go without a fault',
          ),
        ]
      : []),
    ...(missing > 0
      ? [dataExemption('keys-in-use', name, 'they are gone, and a client may have removed them')]
      : []),
  ];
}

type Sample = NonNullable<KeyspaceEvent['sample']>;

/** A sample without the keys that come and go, unless their number fell by more than half. */
function lastingKeys(sample: Sample): Sample {
  if (!sample.databases) return sample;
  const lasting = ({ read, missing, transient }: DatabaseSample): SampleCounts =>
    transient && !hasCollapsed(transient)
      ? { read: read - transient.read, missing: missing - transient.missing }
      : { read, missing };
  const all = Object.entries(sample.databases).map(([name, one]) => [name, lasting(one)] as const);
  const total = (name: keyof SampleCounts) => all.reduce((sum, [, one]) => sum + one[name], 0);
  return { read: total('read'), missing: total('missing'), databases: Object.fromEntries(all) };
}

function hasCollapsed({
  keysBefore,
  keysAfter,
}: NonNullable<DatabaseSample['transient']>): boolean {
  return keysBefore >= minSampleKeys && 2 * keysAfter < keysBefore;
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

function vanished(change: KeyspaceChange): Loss | null {
  const { shard, before, after, quiet } = change;
  if (!after?.sample || after.sample.missing === 0 || !quiet) return null;
  // An app that makes new keys with INCR looks like our load, and may lose its very last ones.
  if (after.keys >= before.keys) return null;
  if (after.sample.missing <= evictedWithoutTtl(change)) return null;
  return {
    text: `${missingText(after.sample)} on ${after.pod}, the master of ${shard}, and no other client wrote; the key count went from ${before.keys} to ${after.keys}`,
    symptom: { kind: 'sample-missing' },
  };
}

/** A restarted server lacks most of the sample, and no other client has written to it since. */
function goneAtRestart(change: KeyspaceChange): Loss | null {
  const { before, after, survived } = change;
  if (survived || after?.otherWrites !== 0 || after.keys >= before.keys) return null;
  if (mostlyVanished(change) === null) return null;
  return {
    text: `${goneText(change)}; no other client wrote since it started`,
    symptom: { kind: 'sample-missing' },
  };
}

/** The sample of a database, in words, if more than half is gone and eviction does not explain it. */
function mostlyVanished(change: KeyspaceChange): string | null {
  const { before, after } = change;
  if (!after?.sample) return null;
  const sample = lastingKeys(after.sample);
  const database = Object.entries(sample.databases ?? {}).find(([, one]) => isMostlyGone(one));
  if (!database && !isMostlyGone(sample)) return null;
  // The sample stands for more keys than its own; the fall of the count shows for how many.
  if (Math.max(sample.missing, before.keys - after.keys) <= evictedWithoutTtl(change)) return null;
  return database
    ? `${missingText(database[1])} from database ${database[0]}`
    : missingText(sample);
}

function goneText(change: KeyspaceChange): string {
  const { shard, before, after } = change;
  return `after fault ${before.faultId}, ${mostlyVanished(change)} on ${after?.pod}, the master of ${shard}; the key count went from ${before.keys} to ${after?.keys}`;
}

function undecidedText(change: KeyspaceChange): string {
  const writers = change.after?.otherWrites === null ? 'may have written' : 'wrote';
  const others = change.quiet ? 'the app' : `a client or script that ${writers} meanwhile`;
  return `${goneText(change)}; either the fault lost them or ${others} removed them; if they are jobs, a run without their worker shows whether they are kept`;
}

/** How many keys without a TTL the shard's masters evicted during a fault, at most. */
function evictedWithoutTtl(change: KeyspaceChange): number {
  const { before, after, evicted } = change;
  const byNew = after !== null && evictsAnyKey(after) ? evicted : 0;
  return byNew + (evictsAnyKey(before) ? evictedUnseen(change) : 0);
}

/** How many keys may have gone because our own jobs finished. BullMQ has a hash and a lock for each. */
function ownJobKeys({ plan, history }: RunIndex): number {
  return plan.load.workload === 'bullmq' ? 2 * history.size : 0;
}

/** A change that may be the app's own doing, or that of a TTL. */
function noteOf({ shard, before, after, evicted }: KeyspaceChange, ownKeys: number): string | null {
  if (after === null) {
    return `the keys of ${shard} could not be counted after fault ${before.faultId}`;
  }
  const sample = after.sample && lastingKeys(after.sample);
  const seen = [
    // Keys leave a shard with their slots.
    ...(after.keys + ownKeys < before.keys && after.formerly === undefined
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

function missingText({ missing, read }: SampleCounts): string {
  return `${missing} of ${quantity(read, 'sampled key')} without a TTL ${missing === 1 ? 'is' : 'are'} missing`;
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
