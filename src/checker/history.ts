import { type Operation, outcomes } from '../model/operation.ts';
import { ascendingOrder } from './ascending.ts';
import { collectOpIds, type OpIds } from './op-ids.ts';

/** The position of an operation in its history, which is sorted by start. */
export type OpIndex = number;

/** The codes in the outcome column: the places in `outcomes`. */
export const outcomeCodes = { ok: 0, rejected: 1, indeterminate: 2 } as const;
/** The longest latency that can be stored: 71 minutes. */
const maxLatencyUs = 0xffff_ffff;
const maxNames = 65_536;

/**
 * The requests of a run in columns, sorted by start. Each takes about 60 bytes, so that ten million
 * fit into memory, which objects would not. Times are µs since run start. The interval of a
 * generator pod's request is widened by its clock error at both ends, so it contains the true one.
 */
export interface History {
  readonly size: number;
  readonly startUs: Float64Array;
  readonly endUs: Float64Array;
  /** The counter's value in the answer; NaN when there was none. */
  readonly value: Float64Array;
  /** The time from the scheduled start to the end, in whole µs; at most 71 minutes. */
  readonly latencyUs: Uint32Array;
  /** One of `outcomeCodes`. */
  readonly outcome: Uint8Array;
  /** Index into `keys`. */
  readonly key: Uint16Array;
  readonly keys: readonly string[];
  /** Index into `nodes`. */
  readonly node: Uint16Array;
  /** `NODE_ID@ADDRESS`; null when the answer did not name a server. */
  readonly nodes: readonly (string | null)[];
  /** Index into `errors`. */
  readonly error: Uint16Array;
  readonly errors: readonly (string | null)[];
  readonly ids: OpIds;
  /** Null when the run sent every request itself. */
  readonly generators: GeneratorColumns | null;
}

interface GeneratorColumns {
  /** The index of the generator pod. */
  readonly index: Uint16Array;
  /** By how much each end of the interval was moved outwards, in whole µs. */
  readonly clockErrorUs: Uint32Array;
}

/** Collects operations one by one, in any order. */
export interface HistoryBuilder {
  add(operation: Operation): void;
  finish(): History;
}

/** A history of operations that are already in memory. */
export function historyOf(operations: readonly Operation[]): History {
  const builder = buildHistory(operations.length);
  for (const operation of operations) builder.add(operation);
  return builder.finish();
}

/** `expected` is roughly how many operations will come; there may be more. */
export function buildHistory(expected: number): HistoryBuilder {
  let capacity = Math.max(16, expected);
  let size = 0;
  let startUs = new Float64Array(capacity);
  let endUs = new Float64Array(capacity);
  let value = new Float64Array(capacity);
  let latencyUs = new Uint32Array(capacity);
  let outcome = new Uint8Array(capacity);
  let key = new Uint16Array(capacity);
  let node = new Uint16Array(capacity);
  let error = new Uint16Array(capacity);
  let generators: { index: Uint16Array<ArrayBuffer>; errorUs: Uint32Array<ArrayBuffer> } | null =
    null;
  const keys = internedNames<string>();
  const nodes = internedNames<string | null>();
  const errors = internedNames<string | null>();
  const ids = collectOpIds(capacity);

  const grow = () => {
    capacity *= 2;
    // `transfer` frees the old memory at once, not only when the garbage collector runs.
    startUs = new Float64Array(startUs.buffer.transfer(capacity * 8));
    endUs = new Float64Array(endUs.buffer.transfer(capacity * 8));
    value = new Float64Array(value.buffer.transfer(capacity * 8));
    latencyUs = new Uint32Array(latencyUs.buffer.transfer(capacity * 4));
    outcome = new Uint8Array(outcome.buffer.transfer(capacity));
    key = new Uint16Array(key.buffer.transfer(capacity * 2));
    node = new Uint16Array(node.buffer.transfer(capacity * 2));
    error = new Uint16Array(error.buffer.transfer(capacity * 2));
    generators &&= {
      index: new Uint16Array(generators.index.buffer.transfer(capacity * 2)),
      errorUs: new Uint32Array(generators.errorUs.buffer.transfer(capacity * 4)),
    };
  };
  return {
    add(operation) {
      if (size === capacity) grow();
      let clockErrorUs = 0;
      if (operation.generator !== undefined) {
        generators ??= { index: new Uint16Array(capacity), errorUs: new Uint32Array(capacity) };
        clockErrorUs = Math.min(maxLatencyUs, Math.ceil(operation.clockErrorUs ?? 0));
        generators.index[size] = operation.generator;
        generators.errorUs[size] = clockErrorUs;
      }
      startUs[size] = operation.startUs - clockErrorUs;
      endUs[size] = operation.endUs + clockErrorUs;
      value[size] = operation.value ?? Number.NaN;
      latencyUs[size] = Math.min(
        maxLatencyUs,
        Math.max(0, Math.round(operation.endUs - operation.intendedUs)),
      );
      outcome[size] = outcomeCodes[operation.outcome];
      key[size] = keys.codeOf(operation.key);
      node[size] = nodes.codeOf(operation.node);
      error[size] = errors.codeOf(operation.error);
      ids.add(operation.id);
      size++;
    },
    finish() {
      const order = ascendingOrder(startUs.subarray(0, size));
      const put = <T extends Column>(column: T): T => inOrder(column, order, size);
      startUs = put(startUs);
      endUs = put(endUs);
      value = put(value);
      latencyUs = put(latencyUs);
      outcome = put(outcome);
      key = put(key);
      node = put(node);
      error = put(error);
      return {
        size,
        startUs,
        endUs,
        value,
        latencyUs,
        outcome,
        key,
        keys: keys.names,
        node,
        nodes: nodes.names,
        error,
        errors: errors.names,
        ids: ids.finish(order),
        generators: generators && {
          index: put(generators.index),
          clockErrorUs: put(generators.errorUs),
        },
      };
    },
  };
}

type Column =
  | Float64Array<ArrayBuffer>
  | Uint32Array<ArrayBuffer>
  | Uint16Array<ArrayBuffer>
  | Uint8Array<ArrayBuffer>;

function inOrder<T extends Column>(column: T, order: Uint32Array | null, size: number): T {
  if (order === null) return column.subarray(0, size) as T;
  const result = emptied(column, size);
  let to = 0;
  for (const index of order) result[to++] = column[index] ?? 0;
  column.buffer.transfer(0); // gives the memory back now
  return result;
}

/** An empty column of the same type; `slice` would first copy data that is overwritten anyway. */
function emptied<T extends Column>(column: T, size: number): T {
  const make = column.constructor as new (length: number) => T;
  return new make(size);
}

/** Numbers the different names, of which there are few. */
function internedNames<T extends string | null>() {
  const names: T[] = [];
  const codes = new Map<T, number>();
  return {
    names,
    codeOf(name: T): number {
      const known = codes.get(name);
      if (known !== undefined) return known;
      if (names.length === maxNames) {
        throw new RangeError(`a history may name at most ${maxNames} keys, nodes or errors`);
      }
      codes.set(name, names.length);
      return names.push(name) - 1;
    },
  };
}

export function isAcknowledged(history: History, index: OpIndex): boolean {
  return history.outcome[index] === outcomeCodes.ok;
}

/** One operation for people: `a1f (12.345-12.350 s) got 17`. */
export function describe(history: History, index: OpIndex): string {
  const from = ((history.startUs[index] ?? 0) / 1e6).toFixed(3);
  const to = ((history.endUs[index] ?? 0) / 1e6).toFixed(3);
  const outcome = outcomes[history.outcome[index] ?? 0] ?? 'ok';
  const error = history.errors[history.error[index] ?? 0];
  const value = history.value[index];
  const acknowledged = Number.isNaN(value) ? 'was acknowledged' : `got ${value}`;
  const end = outcome === 'ok' ? acknowledged : `was ${outcome}${error ? ` (${error})` : ''}`;
  return `${history.ids.idOf(index)} (${from}-${to} s) ${end}`;
}
