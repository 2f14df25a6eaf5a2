/** Collects the keys' ledgers from their slices. */
import { doubled } from '../../model/columns.ts';
import type { LedgerEvent } from '../../model/event/counter.ts';
import type { History } from '../history.ts';

/**
 * Every key's ledger as its final owner has it. Each entry is stored as the operation's index in
 * the history, which takes four bytes instead of a string. An entry that belongs to no operation of
 * that key is a negative number.
 */
export interface Ledgers {
  /**
   * Adds one slice. Slices come in order, and one with offset 0 begins a new reading that replaces
   * the previous one.
   */
  add(event: LedgerEvent): void;
  /** All entries of the last reading; null when a part of it is missing. */
  entriesOf(key: string): Int32Array | null;
  /** The operation id in an entry, also for entries that no operation left. */
  idOf(entry: number): string;
}

interface Reading {
  readonly owner: string;
  entries: Int32Array<ArrayBuffer>;
  size: number;
  state: 'reading' | 'complete' | 'broken';
}

export function openLedgers(history: History): Ledgers {
  const readings = new Map<string, Reading>();
  // Keys have equal shares of the load.
  const expected = 16 + Math.ceil(history.size / Math.max(1, history.keys.length));
  const foreign: string[] = [];
  const foreignCodes = new Map<string, number>();
  const codeOf = (id: string, keyCode: number): number => {
    const index = history.ids.find(id);
    if (index >= 0 && history.key[index] === keyCode) return index;
    let code = foreignCodes.get(id);
    if (code === undefined) {
      code = -foreign.push(id);
      foreignCodes.set(id, code);
    }
    return code;
  };
  return {
    add({ key, owner, offset, entries, last }) {
      if (offset === 0) {
        readings.set(key, { owner, entries: new Int32Array(expected), size: 0, state: 'reading' });
      }
      const reading = readings.get(key);
      if (reading?.state !== 'reading') return;
      if (offset !== reading.size || owner !== reading.owner) {
        reading.state = 'broken';
        return;
      }
      const keyCode = history.keys.indexOf(key);
      for (const id of entries) {
        if (reading.size === reading.entries.length) reading.entries = doubled(reading.entries);
        reading.entries[reading.size++] = codeOf(id, keyCode);
      }
      if (last) reading.state = 'complete';
    },
    entriesOf(key) {
      const reading = readings.get(key);
      return reading?.state === 'complete' ? reading.entries.subarray(0, reading.size) : null;
    },
    idOf: (entry) => (entry >= 0 ? history.ids.idOf(entry) : (foreign[-entry - 1] ?? '')),
  };
}
