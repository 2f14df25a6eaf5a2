import { type OperationRows, rowFields, rowLength } from '../checker/history.ts';
import { idDigit, maxGeneratorIndex, maxIdDigits, outcomes } from '../model/operation.ts';

/**
 * The fast path for the history: reads lines that are exactly as a run writes them, straight from
 * their bytes. It reports no errors. At the first line that is any different it stops, and leaves the
 * rest of the chunk to JSON.parse.
 */

/** A piece of a history file that may begin and end anywhere, in three consecutive parts. */
export interface ScannedChunk {
  /** Up to and including the first line end, because that line may have begun earlier. */
  readonly head: Uint8Array;
  readonly rows: OperationRows;
  readonly rest: Uint8Array;
}

/** A lower bound for a line that a run writes. */
export const minLineBytes = 110;

const newline = 0x0a;
const quote = 0x22;
const backslash = 0x5c;
const zero = 0x30;
/** The bytes `null` and `}\n`, read as little-endian numbers. */
const nullWord = 0x6c6c756e;
const lineEnd = 0x0a7d;
/** More digits than these may not add up exactly. */
const maxDigits = 15;
/** Each name is tried in turn, so with more in one chunk JSON.parse is as fast. */
const maxNames = 256;

/** Bytes that are compared eight at a time. Equal doubles have equal bits, except for zero. */
class Literal {
  readonly length: number;
  readonly words: Float64Array;

  /** At least eight bytes, none of them zero. */
  constructor(bytes: Buffer) {
    this.length = bytes.length;
    // The last word overlaps the one before it.
    this.words = Float64Array.from({ length: Math.ceil(bytes.length / 8) }, (_, word) =>
      bytes.readDoubleLE(Math.min(word * 8, bytes.length - 8)),
    );
  }

  isAt(view: DataView, at: number, end: number): boolean {
    const { words, length } = this;
    if (at + length > end) return false;
    const last = words.length - 1;
    for (let word = 0; word < last; word++) {
      if (view.getFloat64(at + word * 8, true) !== words[word]) return false;
    }
    return view.getFloat64(at + length - 8, true) === words[last];
  }
}

const literal = (text: string) => new Literal(Buffer.from(text));
const beforeIntended = literal(',"intendedUs":');
const beforeStart = literal(',"startUs":');
const beforeEnd = literal(',"endUs":');
const beforeGenerator = literal(',"generator":');
const beforeClockError = literal(',"clockErrorUs":');

/** The few values that one field has in a chunk, each with the text around it. */
class Names<T> {
  readonly values: T[] = [];
  readonly literals: Literal[] = [];
  /** For each value, the one that followed it last; keys take turns in a fixed order. */
  readonly followers: number[] = [];
  last = 0;
  readonly before: string;
  readonly after: string;
  readonly accepts: (value: unknown) => value is T;

  constructor(before: string, after: string, accepts: (value: unknown) => value is T) {
    this.before = before;
    this.after = after;
    this.accepts = accepts;
  }
}

const isText = (value: unknown) => typeof value === 'string';
const isTextOrNull = (value: unknown) => value === null || typeof value === 'string';
const isOutcome = (value: unknown): value is (typeof outcomes)[number] =>
  outcomes.some((name) => name === value);

/** Each method reads one part of a line at `at` and moves on, or returns false. */
class Scanner {
  readonly keys = new Names('","key":', ',"worker":', isText);
  readonly outcomes = new Names(',"outcome":', ',"value":', isOutcome);
  readonly errors = new Names(',"error":', '', isTextOrNull);
  readonly nodes = new Names(',"node":', '', isTextOrNull);
  readonly numbers: Float64Array<ArrayBuffer>;
  at: number;
  private readonly bytes: Buffer;
  private readonly view: DataView;
  private readonly end: number;
  private readonly opening: Literal;

  /** `bytes` end with a line end, at which every loop over them stops. */
  constructor(bytes: Buffer, at: number, idPrefix: string) {
    this.bytes = bytes;
    this.view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
    this.at = at;
    this.end = bytes.length;
    this.opening = literal(`{"id":"${idPrefix}`);
    this.numbers = new Float64Array(Math.ceil(bytes.length / minLineBytes + 1) * rowLength);
  }

  line(row: number): boolean {
    return (
      this.skip(this.opening) &&
      this.idNumber(row + rowFields.id) &&
      this.name(this.keys, row + rowFields.key) &&
      this.whole(row + rowFields.intendedUs) && // the worker, which no check reads
      this.skip(beforeIntended) &&
      this.whole(row + rowFields.intendedUs) &&
      this.skip(beforeStart) &&
      this.whole(row + rowFields.startUs) &&
      this.skip(beforeEnd) &&
      this.whole(row + rowFields.endUs) &&
      this.name(this.outcomes, row + rowFields.outcome) &&
      (this.whole(row + rowFields.value) || this.noValue(row + rowFields.value)) &&
      this.name(this.errors, row + rowFields.error) &&
      this.name(this.nodes, row + rowFields.node) &&
      this.ending(row)
    );
  }

  private ending(row: number): boolean {
    this.numbers[row + rowFields.generator] = -1;
    if (this.bytes[this.at] === 0x2c) {
      const isGenerator =
        this.skip(beforeGenerator) &&
        this.whole(row + rowFields.generator) &&
        (this.numbers[row + rowFields.generator] ?? 0) <= maxGeneratorIndex &&
        this.skip(beforeClockError) &&
        this.whole(row + rowFields.clockErrorUs);
      if (!isGenerator) return false;
    }
    this.at += 2;
    return this.at <= this.end && this.view.getUint16(this.at - 2, true) === lineEnd;
  }

  private skip(text: Literal): boolean {
    if (!text.isAt(this.view, this.at, this.end)) return false;
    this.at += text.length;
    return true;
  }

  private whole(into: number): boolean {
    const { bytes, at: from } = this;
    let at = from;
    let number = 0;
    for (let digit = (bytes[at] ?? 0) - zero; digit >= 0 && digit <= 9;) {
      number = number * 10 + digit;
      digit = (bytes[++at] ?? 0) - zero;
    }
    return this.took(number, at, maxDigits, into);
  }

  private idNumber(into: number): boolean {
    const { bytes, at: from } = this;
    let at = from;
    let number = 0;
    for (let digit = idDigit(bytes[at] ?? 0); digit >= 0; digit = idDigit(bytes[++at] ?? 0)) {
      number = number * 36 + digit;
    }
    return this.took(number, at, maxIdDigits, into);
  }

  /** Accepts the digits up to `to`, unless they are none, too many or begin with a needless zero. */
  private took(number: number, to: number, most: number, into: number): boolean {
    const digits = to - this.at;
    if (digits === 0 || digits > most || (digits > 1 && this.bytes[this.at] === zero)) return false;
    this.numbers[into] = number;
    this.at = to;
    return true;
  }

  private noValue(into: number): boolean {
    if (this.at + 4 > this.end || this.view.getUint32(this.at, true) !== nullWord) return false;
    this.numbers[into] = Number.NaN;
    this.at += 4;
    return true;
  }

  private name(names: Names<unknown>, into: number): boolean {
    const { literals, followers, last } = names;
    let index = followers[last] ?? 0;
    const guess = literals[index];
    if (guess === undefined || !this.skip(guess)) {
      index = this.search(names);
      if (index < 0) return false;
      followers[last] = index;
    }
    names.last = index;
    this.numbers[into] = index;
    return true;
  }

  private search(names: Names<unknown>): number {
    const { literals } = names;
    for (let index = 0; index < literals.length; index++) {
      if (this.skip(literals[index] as Literal)) return index;
    }
    return literals.length < maxNames ? this.learn(names) : -1;
  }

  /** Has JSON.parse read a new value, so that escapes and UTF-8 mean what they mean there. */
  private learn(names: Names<unknown>): number {
    const { bytes, at, end } = this;
    const from = at + names.before.length;
    let to = from + 'null'.length;
    if (bytes[from] === quote) {
      to = from + 1;
      while (to < end && bytes[to] !== quote) to += bytes[to] === backslash ? 2 : 1;
      to++;
    }
    const token = bytes.subarray(from, to);
    const value = parsedOrUndefined(token.toString('utf8'));
    if (!names.accepts(value) || (value !== null && bytes[from] !== quote)) return -1;
    const text = new Literal(
      Buffer.concat([Buffer.from(names.before), token, Buffer.from(names.after)]),
    );
    if (!this.skip(text)) return -1;
    names.literals.push(text);
    names.followers.push(0);
    return names.values.push(value) - 1;
  }
}

function parsedOrUndefined(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

/** The result shares no memory with `chunk`. */
export function scanChunk(chunk: Uint8Array): ScannedChunk {
  const bytes = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.length);
  const first = bytes.indexOf(newline) + 1;
  const opening = /^\{"id":"([\w.-]*:)/.exec(bytes.toString('latin1', first, first + 32));
  const idPrefix = opening?.[1] ?? ':';
  const scanner = new Scanner(bytes.subarray(0, bytes.lastIndexOf(newline) + 1), first, idPrefix);
  let count = 0;
  let done = first;
  while (scanner.line(count * rowLength)) {
    count++;
    done = scanner.at;
  }
  return {
    head: new Uint8Array(bytes.subarray(0, first)),
    rows: {
      count,
      numbers: scanner.numbers,
      idPrefix,
      keys: scanner.keys.values,
      outcomes: scanner.outcomes.values,
      errors: scanner.errors.values,
      nodes: scanner.nodes.values,
    },
    rest: new Uint8Array(bytes.subarray(done)),
  };
}
