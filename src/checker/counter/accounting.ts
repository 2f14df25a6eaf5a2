import { type History, type OpIndex, outcomeCodes } from '../history.ts';
import { ofKind, type RunIndex } from '../run-index.ts';
import { type StaleReads, staleReads } from './stale.ts';

/** The part of a key's ledger that this run wrote, with the counter's value right before it. */
interface Ledger {
  /**
   * The index of the operation that left each entry, or a negative number when none of this key
   * did.
   */
  readonly entries: Int32Array;
  readonly base: number;
  /** The counter or its ledger is shorter than when the load began, so it was started again. */
  readonly reset: boolean;
}

/** The history of one key, joined with its ledger by operation id. */
export interface KeyAccount {
  readonly key: string;
  /** The key's operations, sorted by start. */
  readonly members: Uint32Array;
  readonly counts: {
    readonly ok: number;
    readonly rejected: number;
    readonly indeterminate: number;
  };
  /** Null when the ledger was not read completely; then nothing below is known. */
  readonly ledger: Ledger | null;
  /** The counter's value before the load; null when it was not read. */
  readonly initial: number | null;
  /** The counter's value after the drain; null when it could not be read. */
  readonly final: number | null;
  /** Operations that were acknowledged and are missing from the ledger. */
  readonly lost: readonly OpIndex[];
  /** Operations that were rejected and are in the ledger all the same. */
  readonly phantom: readonly OpIndex[];
  /** Operations that are in the ledger more than once. */
  readonly duplicate: readonly OpIndex[];
  /** How many operations without a known outcome are in the ledger. */
  readonly applied: number;
  /** How many different entries no operation of this run left. */
  readonly foreign: number;
  /** How many different entries the ledger has. */
  readonly distinct: number;
  readonly stale: StaleReads;
}

/**
 * How much higher the counter is than its ledger explains. Our app writes both in one transaction,
 * so these increments are external.
 */
export function aheadOfLedger({ ledger, final }: Pick<KeyAccount, 'ledger' | 'final'>): number {
  if (ledger === null || ledger.reset || final === null) return 0;
  return Math.max(0, final - ledger.base - ledger.entries.length);
}

/** The accounts of all keys of the load. */
export function accountsOf(run: RunIndex): readonly KeyAccount[] {
  const members = membersByKey(run.history);
  // How often each operation is in its key's ledger, counted up to two.
  const times = new Uint8Array(run.history.size);
  return run.keys.map((key) => accountOf(run, key, members.get(key) ?? noMembers, times));
}

const noMembers = new Uint32Array(0);

function membersByKey({ size, key, keys }: History): ReadonlyMap<string, Uint32Array> {
  const counts = new Uint32Array(keys.length);
  for (let index = 0; index < size; index++) {
    const code = key[index] ?? 0;
    counts[code] = (counts[code] ?? 0) + 1;
  }
  const lists = keys.map((_, code) => new Uint32Array(counts[code] ?? 0));
  counts.fill(0);
  for (let index = 0; index < size; index++) {
    const code = key[index] ?? 0;
    const place = counts[code] ?? 0;
    const list = lists[code];
    if (list) list[place] = index;
    counts[code] = place + 1;
  }
  return new Map(keys.map((name, code) => [name, lists[code] ?? noMembers]));
}

/** `times` is how often each operation is in its key's ledger; this fills it in for one key. */
function accountOf(
  run: RunIndex,
  key: string,
  members: Uint32Array,
  times: Uint8Array,
): KeyAccount {
  const { history } = run;
  const start = ofKind(run.events, 'initial').find((event) => event.key === key);
  const read = ofKind(run.events, 'counter-read').findLast(
    (event) => event.key === key && event.stage === 'after',
  );
  const whole = run.ledgers.entriesOf(key);
  const ledger = whole && cutLedger(whole, start ?? { value: 0, ledger: 0 });
  const { own, foreign } = countEntries(ledger?.entries ?? new Int32Array(0), times);
  return {
    key,
    members,
    ledger,
    initial: start?.value ?? null,
    final: read?.value ?? null,
    ...sortRequests(history, members, times, ledger !== null),
    foreign,
    distinct: own + foreign,
    stale: staleReads(history, members),
  };
}

/** Counts the different operations in a ledger: the run's own, and those of others. */
function countEntries(entries: Int32Array, times: Uint8Array) {
  const foreign = new Set<number>();
  let own = 0;
  for (let place = 0; place < entries.length; place++) {
    const entry = entries[place] ?? 0;
    if (entry < 0) foreign.add(entry);
    else {
      if (times[entry] === 0) own++;
      times[entry] = Math.min(2, (times[entry] ?? 0) + 1);
    }
  }
  return { own, foreign: foreign.size };
}

/** Sorts a key's requests by what they were answered and whether the ledger has them. */
function sortRequests(
  { ids, outcome }: History,
  members: Uint32Array,
  times: Uint8Array,
  hasLedger: boolean,
): Pick<KeyAccount, 'counts' | 'lost' | 'phantom' | 'duplicate' | 'applied'> {
  const counts = { ok: 0, rejected: 0, indeterminate: 0 };
  const lost: OpIndex[] = [];
  const phantom: OpIndex[] = [];
  const duplicate: OpIndex[] = [];
  let applied = 0;
  for (let at = 0; at < members.length; at++) {
    const index = members[at] ?? 0;
    // If an id appears twice in the history, it is unknown which of the two operations was
    // applied.
    const found = times[ids.repeated > 0 ? ids.find(ids.idOf(index)) : index] ?? 0;
    if (found > 1) duplicate.push(index);
    switch (outcome[index]) {
      case outcomeCodes.ok:
        counts.ok++;
        if (hasLedger && found === 0) lost.push(index);
        break;
      case outcomeCodes.rejected:
        counts.rejected++;
        if (found > 0) phantom.push(index);
        break;
      default:
        counts.indeterminate++;
        if (found > 0) applied++;
    }
  }
  return { counts, lost, phantom, duplicate, applied };
}

function cutLedger(
  whole: Int32Array,
  start: { readonly value: number; readonly ledger: number },
): Ledger {
  const ours = whole.subarray(0, start.ledger).some((entry) => entry >= 0);
  const reset = ours || whole.length < start.ledger;
  return reset
    ? { entries: whole, base: 0, reset }
    : { entries: whole.subarray(start.ledger), base: start.value, reset };
}
