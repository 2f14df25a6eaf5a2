/** The load's requests, stored in columns. */
import { ascendingOrder } from '../model/ascending.ts';
import {
  type Column,
  doubled,
  free,
  inOrder,
  type NumberColumn,
  narrowed,
  widened,
} from '../model/columns.ts';
import { notReported, type Operation, type Outcome, outcomes } from '../model/operation.ts';
import { collectOpIds, type OpIds } from './op-ids.ts';

/** The position of an operation in its history, which is sorted by start. */
export type OpIndex = number;

/** The codes in the outcome column: the places in `outcomes`. */
export const outcomeCodes = { ok: 0, rejected: 1, indeterminate: 2 } as const;
/** The longest latency that can be stored: 71 minutes. */
const maxLatencyUs = 0xffff_ffff;
const maxNames = 65_536;

/**
 * The requests of a run in columns, sorted by start. Each takes 24 to 43 bytes, so that ten million
 * fit into memory, which objects would not. Times are µs since run start. The interval of a
 * generator pod's request is widened by its clock error at both ends, so it contains the true one.
 */
export interface History {
  readonly size: number;
  /** The narrower type of a column is used only where it holds every number exactly. */
  readonly startUs: Uint32Array | Float64Array;
  readonly endUs: Uint32Array | Float64Array;
  /** The counter's value in the answer; NaN when there was none. */
  readonly value: Float32Array | Float64Array;
  /** The time from the scheduled start to the end, in whole µs; at most 71 minutes. */
  readonly latencyUs: Uint32Array;
  /** One of `outcomeCodes`. */
  readonly outcome: Uint8Array;
  /** Index into `keys`. */
  readonly key: Uint8Array | Uint16Array;
  readonly keys: readonly string[];
  /** Index into `nodes`. */
  readonly node: Uint8Array | Uint16Array;
  /** `NODE_ID@ADDRESS`; null when the answer did not name a server. */
  readonly nodes: readonly (string | null)[];
  /** Index into `errors`. */
  readonly error: Uint8Array | Uint16Array;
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

/** The fields of an operation that are numbers, by their place in a row. */
export const rowFields = {
  /** The number in the id, after `idPrefix`. */
  id: 0,
  intendedUs: 1,
  startUs: 2,
  endUs: 3,
  /** NaN for null. */
  value: 4,
  /** -1 when it is left out. */
  generator: 5,
  clockErrorUs: 6,
  /** These four are indexes into the lists of `OperationRows`. */
  key: 7,
  outcome: 8,
  error: 9,
  node: 10,
} as const;
export const rowLength = Object.keys(rowFields).length;

/** Operations without an object for each, which one thread can hand to another. */
export interface OperationRows {
  readonly count: number;
  /** `rowLength` numbers for each operation. */
  readonly numbers: Float64Array<ArrayBuffer>;
  readonly idPrefix: string;
  readonly keys: readonly string[];
  readonly outcomes: readonly Outcome[];
  readonly errors: readonly (string | null)[];
  readonly nodes: readonly (string | null)[];
}

/** Collects operations in any order. */
export interface HistoryBuilder {
  add(operation: Operation): void;
  /** The same as `add` for each row. */
  addRows(rows: OperationRows): void;
  /** How many operations were added. */
  readonly size: number;
  /** A copy of what was added until now, without the ids; more may be added afterwards. */
  soFar(): History;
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
  const capacity = Math.max(16, expected);
  let size = 0;
  let startUs: NumberColumn = new Uint32Array(capacity);
  let endUs: NumberColumn = new Uint32Array(capacity);
  let value: Float32Array<ArrayBuffer> | Float64Array<ArrayBuffer> = new Float32Array(capacity);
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
    startUs = doubled(startUs);
    endUs = doubled(endUs);
    value = doubled(value);
    latencyUs = doubled(latencyUs);
    outcome = doubled(outcome);
    key = doubled(key);
    node = doubled(node);
    error = doubled(error);
    generators &&= { index: doubled(generators.index), errorUs: doubled(generators.errorUs) };
  };
  /** Returns by how much the interval is widened. */
  const putGenerator = (index: number, errorUs: number): number => {
    const { length } = outcome;
    generators ??= { index: new Uint16Array(length), errorUs: new Uint32Array(length) };
    const wholeUs = Math.min(maxLatencyUs, Math.ceil(errorUs));
    generators.index[size] = index;
    generators.errorUs[size] = wholeUs;
    return wholeUs;
  };
  /** Writes the times and the value of the row that begins at `at`. */
  const putNumbers = (row: Float64Array, at: number) => {
    if (size === outcome.length) grow();
    const generator = row[at + rowFields.generator] ?? -1;
    const errorUs =
      generator < 0 ? 0 : putGenerator(generator, row[at + rowFields.clockErrorUs] ?? 0);
    const endedUs = row[at + rowFields.endUs] ?? 0;
    const fromUs = (row[at + rowFields.startUs] ?? 0) - errorUs;
    const toUs = endedUs + errorUs;
    const got = row[at + rowFields.value] ?? Number.NaN;
    startUs[size] = fromUs;
    if (startUs[size] !== fromUs) startUs = widened(startUs, size, fromUs);
    endUs[size] = toUs;
    if (endUs[size] !== toUs) endUs = widened(endUs, size, toUs);
    value[size] = got;
    if (value[size] !== got && !Number.isNaN(got)) value = widened(value, size, got);
    const waitedUs = Math.round(endedUs - (row[at + rowFields.intendedUs] ?? 0));
    latencyUs[size] = Math.min(maxLatencyUs, Math.max(0, waitedUs));
  };
  const copied = <T extends Column>(column: T): T => column.slice(0, size) as T;
  /** Uses up the columns that `take` returns. */
  const sorted = (take: typeof copied, idsIn: typeof ids.finish): History => {
    const order = ascendingOrder(startUs.subarray(0, size));
    const codes = (column: Uint16Array<ArrayBuffer>, { length }: readonly unknown[]) =>
      inOrder(length > 256 ? column : narrowed(column, size), order, size);
    const history = {
      size,
      startUs: inOrder(take(startUs), order, size),
      endUs: inOrder(take(endUs), order, size),
      value: inOrder(take(value), order, size),
      latencyUs: inOrder(take(latencyUs), order, size),
      outcome: inOrder(take(outcome), order, size),
      key: codes(take(key), keys.names),
      keys: keys.names,
      node: codes(take(node), nodes.names),
      nodes: nodes.names,
      error: codes(take(error), errors.names),
      errors: errors.names,
      generators: generators && {
        index: inOrder(take(generators.index), order, size),
        clockErrorUs: inOrder(take(generators.errorUs), order, size),
      },
      ids: idsIn(order),
    };
    if (order) free(order);
    return history;
  };
  const single = new Float64Array(rowLength);
  return {
    get size() {
      return size;
    },
    add(operation) {
      single[rowFields.intendedUs] = operation.intendedUs;
      single[rowFields.startUs] = operation.startUs;
      single[rowFields.endUs] = operation.endUs;
      single[rowFields.value] = operation.value ?? Number.NaN;
      single[rowFields.generator] = operation.generator ?? -1;
      single[rowFields.clockErrorUs] = operation.clockErrorUs ?? 0;
      putNumbers(single, 0);
      outcome[size] = outcomeCodes[operation.outcome];
      key[size] = keys.codeOf(operation.key);
      node[size] = nodes.codeOf(operation.node);
      error[size] = errors.codeOf(operation.error);
      ids.add(operation.id);
      size++;
    },
    addRows(rows) {
      const { numbers, idPrefix } = rows;
      const outcomeOf = Uint8Array.from(rows.outcomes, (name) => outcomeCodes[name]);
      const keyOf = keys.codesOf(rows.keys);
      const nodeOf = nodes.codesOf(rows.nodes);
      const errorOf = errors.codesOf(rows.errors);
      for (let at = 0; at < rows.count * rowLength; at += rowLength) {
        putNumbers(numbers, at);
        outcome[size] = outcomeOf[numbers[at + rowFields.outcome] ?? 0] ?? 0;
        key[size] = keyOf(numbers[at + rowFields.key] ?? 0);
        node[size] = nodeOf(numbers[at + rowFields.node] ?? 0);
        error[size] = errorOf(numbers[at + rowFields.error] ?? 0);
        ids.addNumbered(idPrefix, numbers[at + rowFields.id] ?? 0);
        size++;
      }
    },
    soFar: () => sorted(copied, () => collectOpIds(0).finish(null)),
    finish: () => sorted((column) => column, ids.finish),
  };
}

/** Numbers the different names, of which there are few. */
function internedNames<T extends string | null>() {
  const names: T[] = [];
  const codes = new Map<T, number>();
  const codeOf = (name: T): number => {
    const known = codes.get(name);
    if (known !== undefined) return known;
    if (names.length === maxNames) {
      throw new RangeError(`a history may name at most ${maxNames} keys, nodes or errors`);
    }
    codes.set(name, names.length);
    return names.push(name) - 1;
  };
  /** `codeOf` by the index into a list. A name gets its code only when it is asked for. */
  const codesOf = (list: readonly T[]) => {
    const known = new Int32Array(list.length).fill(-1);
    return (index: number): number => {
      if (known[index] === -1) known[index] = codeOf(list[index] as T);
      return known[index] ?? 0;
    };
  };
  return { names, codeOf, codesOf };
}

export function isAcknowledged(history: History, index: OpIndex): boolean {
  return history.outcome[index] === outcomeCodes.ok;
}

/** Whether the line stands for a slot of a lost generator, which is no evidence of an error. */
export function isUnreported(history: History, index: OpIndex): boolean {
  return history.errors[history.error[index] ?? 0] === notReported;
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
