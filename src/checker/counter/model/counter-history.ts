import type { History, OpIndex } from '../../history.ts';

/** Writes that one server acknowledged and that the final counter lacks. */
export interface DeadBranch {
  readonly lost: readonly OpIndex[];
  /**
   * The number of ledger entries up to the last one that the same server acknowledged before it
   * went. They belong to the same counter, so nothing before them can be missing. 0 when none
   * survived.
   */
  readonly kept: number;
}

/** The evidence about one key for the counter model. Times are closed intervals on one clock. */
export interface CounterHistory {
  readonly key: string;
  /** The counter's value before the first entry of the ledger. */
  readonly base: number;
  readonly history: History;
  /** The key's operations, sorted by start. */
  readonly members: Uint32Array;
  /**
   * Operation indexes in the order in which the final owner applied them; negative when the entry
   * belongs to no operation of this key.
   */
  readonly ledger: Int32Array;
  /** The operation id in a ledger entry. */
  idOf(entry: number): string;
  /**
   * Acknowledged operations that the ledger lacks, grouped by the promotion or restart that may
   * have dropped them. Each group must fit one dead branch.
   */
  readonly deadBranches: readonly DeadBranch[];
  /**
   * The largest number of increments that others may have made, through the page or directly. They
   * are not in the history.
   */
  readonly externalIncrements?: number;
  /** Requests are missing from the history. They may have got the numbers that no recorded request got. */
  readonly hasHoles?: boolean;
}
