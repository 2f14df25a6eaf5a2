import { quantity } from '../../model/text/quantity.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import { loadCheckerOf } from '../loads/catalogue.ts';
import { ofKind, type RunIndex, worldAt } from '../run-index.ts';
import { mostSevere } from '../structure/storage.ts';
import { agreedText, nodeOf, type CanaryRead as Read, readText } from './canary-reads.ts';
import { cacheOf } from './evictions.ts';
import { readDuringStall } from './stalled-read.ts';

/** The symptom of values or owners that depend on which server is asked. */
const splitSigns: readonly Symptom[] = [{ kind: 'split-brain' }];

/** Errors that Redis itself returns, which prove that a server was there and refused. */
const redisErrors = /CLUSTERDOWN|MOVED|ASK|READONLY|LOADING|MASTERDOWN|TRYAGAIN|NOAUTH|WRONGPASS/;

/** The reads after the load, by key. */
type ReadsByKey = ReadonlyMap<string, readonly Read[]>;

/**
 * `one-owner`: new clients that start at any pod read the same canary, and after the drain the same
 * counter, from the same owner.
 */
export function oneOwnerFinding(run: RunIndex): Finding {
  const reads = ofKind(run.events, 'canary').filter(({ stage }) => stage === 'after');
  const byKey: ReadsByKey = Map.groupBy(reads, ({ key }) => key);
  if (byKey.size === 0) return finding('inconclusive', 'no key was read through every pod');
  return (
    contradiction(run, byKey) ??
    refusal(reads.filter((read) => readDuringStall(run, read) === null)) ??
    deadEnd(reads, byKey) ??
    starvedRefusal(run, reads) ??
    silence(reads) ??
    restlessness(run, byKey) ??
    nameless(byKey) ??
    unaskedPods(run, reads) ??
    agreement(byKey)
  );
}

function finding(
  verdict: Finding['verdict'],
  observed: string,
  evidence: readonly string[] = [],
): Finding {
  return {
    id: 'one-owner',
    verdict,
    expected: 'every pod leads a new client to the same value at the same owner',
    observed,
    evidence: evidence.slice(0, 12),
  };
}

/** Pods lead to different values or owners, or to a value that is older than the counter. */
function contradiction(run: RunIndex, byKey: ReadsByKey): Finding | null {
  const kept = [...byKey].map(([key, reads]) => [key, withoutEvicted(run, key, reads)] as const);
  const still = kept.filter(([, reads]) => !isMoving(reads));
  const split = still.flatMap(([key, reads]) => disagreements(key, reads));
  const otherwise = kept.flatMap(([key, reads]) => [
    ...fewer(reads),
    ...countedElsewhere(run, key, reads),
  ]);
  const texts = [...split, ...otherwise];
  if (texts.length === 0) return null;
  const symptoms = split.length > 0 ? splitSigns : [];
  const found = { ...finding('fail', texts[0] ?? '', texts), symptoms };
  if (otherwise.length > 0) return { ...found, contradiction: 'sure' };
  return { ...found, ...mostSevere(still.map(([, reads]) => (contradict(reads) ? 'sure' : null))) };
}

/** A cache may evict a key between two reads. Reads from two owners are always compared. */
function withoutEvicted(run: RunIndex, key: string, reads: readonly Read[]): readonly Read[] {
  const answered = reads.filter(({ error }) => error === null);
  const owners = new Set(answered.map(({ owner }) => nodeOf(owner)));
  if (owners.size !== 1 || owners.has('') || cacheOf(run, key) === null) return reads;
  // One read stays in any case, because it names the owner.
  const found = answered.filter(({ value }) => value !== null);
  return found.length > 0 ? found : answered.map((read) => ({ ...read, expected: null }));
}

/** A server was there and refused to answer a new client. */
function refusal(reads: readonly Read[]): Finding | null {
  const refused = reads.filter(({ error }) => error !== null && redisErrors.test(error));
  return failed(refused);
}

/** Servers refused, but the machine may be why. */
function starvedRefusal(run: RunIndex, reads: readonly Read[]): Finding | null {
  const lines = reads.flatMap((read) => readDuringStall(run, read) ?? []);
  if (lines.length === 0) return null;
  return { ...finding('inconclusive', lines[0] ?? '', lines), unanswered: true, starved: true };
}

/** A pod sends its clients to an address without a server. */
function deadEnd(reads: readonly Read[], byKey: ReadsByKey): Finding | null {
  return failed(reads.filter((read) => leadsNowhere(read, byKey.get(read.key) ?? [])));
}

function failed(reads: readonly Read[]): Finding | null {
  const lines = reads.map(readText);
  if (!reads[0]) return null;
  const headline = `A key could not be read through ${reads[0].seed}`;
  return { ...finding('fail', lines[0] ?? '', lines), headline };
}

/** Some reads got no answer. A server that could not be reached did not contradict anybody. */
function silence(reads: readonly Read[]): Finding | null {
  const lines = reads.filter(({ error }) => error !== null).map(readText);
  if (lines.length === 0) return null;
  if (lines.length === reads.length) {
    const none = finding('inconclusive', `no read was answered: ${lines[0]}`, lines);
    return { ...none, unanswered: true };
  }
  const text = `${lines.length} of ${reads.length} reads were not answered: ${lines[0]}`;
  return finding('inconclusive', text, lines);
}

/**
 * A counter still grew while it was read. One that external clients increment never stops
 * growing, so for it the check can only ask for one owner.
 */
function restlessness(run: RunIndex, byKey: ReadsByKey): Finding | null {
  const restless = [...byKey].filter(
    ([key, reads]) =>
      isMoving(withoutEvicted(run, key, reads)) && !loadCheckerOf(run).mayBeShared(run, key),
  );
  if (restless.length === 0) return null;
  const text = `${restless.map(([key]) => key).join(', ')} still grew while it was read`;
  return finding(
    'inconclusive',
    text,
    restless.flatMap(([, reads]) => reads.map(readText)),
  );
}

/** Servers that do not tell their id may be one at two addresses, or two. */
function nameless(byKey: ReadsByKey): Finding | null {
  for (const [key, reads] of byKey) {
    const owners = new Set(reads.map(({ owner }) => owner).filter((owner) => nodeOf(owner) === ''));
    if (owners.size < 2) continue;
    const text = `${key} was read at ${owners.size} addresses from servers that do not tell their id`;
    return finding('inconclusive', text, reads.map(readText));
  }
  return null;
}

/** A server through which new clients may come was not tried. */
function unaskedPods(run: RunIndex, reads: readonly Read[]): Finding | null {
  const unasked = run.topology
    .seeds(worldAt(run.events, run.endUs))
    .filter(({ name }) => !reads.some(({ seed }) => seed === name))
    .map(({ name }) => `${name} was not asked`);
  return unasked.length === 0 ? null : finding('inconclusive', unasked[0] ?? '', unasked);
}

function agreement(byKey: ReadsByKey): Finding {
  const lines = [...byKey.values()].map(agreedText);
  const text = `${quantity(byKey.size, 'key')}, ${byKey.size === 1 ? '' : 'each '}with one value at one owner`;
  return finding('pass', text, shortened(lines));
}

/**
 * Several values from the same owner mean that the counter changed between the reads, and not that
 * servers disagree.
 */
function isMoving(reads: readonly Read[]): boolean {
  const answered = reads.filter(({ error }) => error === null);
  const owners = new Set(answered.map(({ owner }) => owner?.split('@')[0] ?? null));
  const values = new Set(answered.map(({ value }) => value));
  return (
    reads[0]?.purpose === 'counter' && owners.size === 1 && !owners.has(null) && values.size > 1
  );
}

/**
 * A pod that answered and sent its client to an address without a server, while others found the
 * owner elsewhere. A pod that did not answer, or whose owner was unreachable, does not count.
 */
function leadsNowhere({ error, hops }: Read, reads: readonly Read[]): boolean {
  const last = hops !== undefined && hops.length > 1 ? hops.at(-1) : undefined;
  if (error === null || last === undefined) return false;
  // The others may have been led there by its name.
  const found = reads.flatMap(({ owner, hops: led = [] }) =>
    owner === null ? [] : [addressOf(owner), ...led.slice(-1)],
  );
  return found.length > 0 && !found.includes(last);
}

function addressOf(owner: string): string {
  return owner.slice(owner.indexOf('@') + 1);
}

/**
 * Reads that returned no number, or less than the owner had said right before, although counters
 * only grow.
 */
function fewer(reads: readonly Read[]): readonly string[] {
  return reads
    .filter(({ purpose, error }) => purpose === 'counter' && error === null)
    .filter(({ value, expected }) => !(Number(value ?? 0) >= Number(expected ?? 0)))
    .map(readText);
}

/** The node from which a counter and its ledger were read, if clients are led to another one. */
function countedElsewhere(run: RunIndex, key: string, reads: readonly Read[]): readonly string[] {
  // The id is empty when the server would not tell it.
  const led = reads.filter(({ error, owner }) => error === null && nodeOf(owner) !== '');
  const counted = [
    ...ofKind(run.events, 'counter-read')
      .filter((read) => read.key === key && read.stage === 'after' && read.error === null)
      .slice(-1),
    ...ofKind(run.events, 'ledger')
      .filter((read) => read.key === key && read.last)
      .slice(-1),
  ];
  return counted.flatMap(({ kind, owner }) => {
    const other =
      nodeOf(owner) === '' ? [] : led.filter((read) => nodeOf(read.owner) !== nodeOf(owner));
    const what = kind === 'ledger' ? `the ledger of ${key}` : key;
    return other.slice(0, 1).map((read) => `${what} was read from ${owner}; ${readText(read)}`);
  });
}

/** Two values, or two known owners, at the same time are a contradiction. */
function contradict(reads: readonly Read[]): boolean {
  const answered = reads.filter(({ error }) => error === null);
  const owners = new Set(answered.flatMap(({ owner }) => owner?.split('@')[0] ?? []));
  return owners.size > 1 || new Set(answered.map(({ value }) => value)).size > 1;
}

function disagreements(key: string, reads: readonly Read[]): readonly string[] {
  const answered = reads.filter(({ error }) => error === null);
  const values = new Set(answered.map(({ value }) => value));
  const owners = new Set(answered.map(({ owner }) => owner?.split('@')[0] ?? null));
  if (values.size <= 1 && owners.size <= 1) return [];
  const what = values.size > 1 ? `${values.size} values` : `${owners.size} owners`;
  return [`${key} has ${what}, depending on the pod that is asked`, ...answered.map(readText)];
}
