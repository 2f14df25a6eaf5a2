/**
 * Finds any number of values in a text, however either is escaped. It is Aho and Corasick's
 * automaton, whose states are made only when a text reaches them. The libraries make all states at
 * once, which takes seconds and half a gigabyte for a Secret of 1 MB in all its forms. Pure.
 */

import { firstIndex, mayHaveEscapes, readingsOf } from '../model/text/secret-encodings.ts';

export interface Span {
  readonly start: number;
  readonly end: number;
  readonly value: string;
}

/** Whether an occurrence counts at this place of a text. */
export type Place = (text: string, start: number, end: number) => boolean;

export interface Sought {
  readonly value: string;
  readonly place: Place;
  /** Where a beginning of the value counts too. */
  readonly cutPlace?: Place | undefined;
}

/** A shorter text is in a log by chance too often. */
export const minLiteralLength = 8;

/** The sorted literals from `from` up to `to`, which share their first `length` characters. */
interface State {
  readonly from: number;
  readonly to: number;
  readonly length: number;
  /** The state of the longest proper suffix of those characters. */
  readonly fallback: State | undefined;
  /** The first state among this and its fallbacks at which a literal ends. */
  whole: State | undefined;
  /** The same for a beginning that may count, with the value that it begins. */
  cut: readonly [length: number, sought: Sought] | undefined;
  /** Most states are only ever left by one character, and need no table. */
  firstCode: number;
  first: State | undefined;
  others: (State | undefined)[] | undefined;
}

function transition(state: State, code: number): State | undefined {
  return state.firstCode === code ? state.first : state.others?.[code];
}

function remember(state: State, code: number, next: State): State {
  if (state.first === undefined) [state.firstCode, state.first] = [code, next];
  else if (state.firstCode !== code) {
    state.others ??= new Array(128).fill(undefined);
    state.others[code] = next;
  }
  return next;
}

const [plus, space, doubleQuote, quote] = [43, 32, 34, 39];

/** A form writes a space as `+`, and Valkey's logfmt writes `"` as `'`. */
function folded(code: number): number {
  return code === plus ? space : code === doubleQuote ? quote : code;
}

/** The spans are in the order of the text. Those that overlap are joined, so that no rest stays. */
export function matcher(sought: readonly Sought[]): (text: string) => readonly Span[] {
  const byLiteral = new Map<string, Sought[]>();
  const add = (text: string, one: Sought): void => {
    const literal = text.replaceAll('+', ' ').replaceAll('"', "'");
    if (literal !== '' && !byLiteral.get(literal)?.push(one)) byLiteral.set(literal, [one]);
  };
  for (const one of sought) {
    if (!mayHaveEscapes(one.value)) add(one.value, one);
    else for (const { text } of readingsOf(one.value)) add(text, one);
  }
  const literals = [...byLiteral.keys()].sort();
  const soughtAt = (index: number) => byLiteral.get(literals[index] ?? '') ?? [];
  const stateOf = (from: number, to: number, length: number, fallback?: State): State => {
    const { whole, cut } = fallback ?? {};
    const state: State = {
      from,
      to,
      length,
      fallback,
      whole,
      cut,
      firstCode: -1,
      first: undefined,
      others: undefined,
    };
    if (literals[from]?.length === length) state.whole = state;
    for (let index = from; index < to && length >= minLiteralLength; index++) {
      const token = soughtAt(index).find(({ cutPlace }) => cutPlace);
      if (token) return Object.assign(state, { cut: [length, token] });
    }
    return state;
  };
  const root = stateOf(0, literals.length, 0);

  function step(given: State, code: number): State {
    for (let state: State | undefined = given; state; state = state.fallback) {
      const known = transition(state, code);
      if (known) return known;
      const { from, to, length, fallback } = state;
      const codeAt = (index: number) => literals[index]?.charCodeAt(length) ?? 0;
      const first = firstIndex(from, to, (index) => codeAt(index) >= code);
      const last = firstIndex(first, to, (index) => codeAt(index) > code);
      if (first === last) continue;
      const next = stateOf(first, last, length + 1, fallback ? step(fallback, code) : root);
      return remember(state, code, next);
    }
    return root;
  }

  function longestAt(found: State | undefined, text: string, end: number): readonly Span[] {
    if (found === undefined) return [];
    const start = end - found.length;
    const value = soughtAt(found.from).find(({ place }) => place(text, start, end))?.value;
    return value ? [{ start, end, value }] : longestAt(found.fallback?.whole, text, end);
  }

  function spansIn(text: string): Span[] {
    const spans: Span[] = [];
    let state = root;
    for (let end = 1; end <= text.length; end++) {
      const code = folded(text.charCodeAt(end - 1));
      state = transition(state, code) ?? remember(state, code, step(state, code));
      if (state.whole) spans.push(...longestAt(state.whole, text, end));
      if (state.cut?.[1].cutPlace?.(text, end - state.cut[0], end))
        spans.push({ start: end - state.cut[0], end, value: state.cut[1].value });
    }
    return spans;
  }

  return (given) => {
    const spans = (literals.length === 0 ? [] : readingsOf(given)).flatMap(({ text, origin }) =>
      spansIn(text).map((span) => ({ ...span, start: origin(span.start), end: origin(span.end) })),
    );
    const joined: Span[] = [];
    for (const span of spans.sort((a, b) => a.start - b.start || b.end - a.end)) {
      const last = joined.at(-1);
      if (last === undefined || span.start >= last.end) joined.push(span);
      else if (span.end > last.end) joined[joined.length - 1] = { ...last, end: span.end };
    }
    return joined;
  };
}

export function replaceSpans(
  text: string,
  spans: readonly Span[],
  replacement: (span: Span) => string,
): string {
  const parts = spans.map(
    (span, at) => text.slice(spans[at - 1]?.end ?? 0, span.start) + replacement(span),
  );
  return parts.join('') + text.slice(spans.at(-1)?.end);
}

/** A place by what stands before and after it, as the sources of two expressions. */
export function between(before: string, after: string, flags = ''): Place {
  const [opens, closes] = [new RegExp(before, `y${flags}`), new RegExp(after, `y${flags}`)];
  return (text, start, end) => {
    opens.lastIndex = start;
    closes.lastIndex = end;
    return closes.test(text) && opens.test(text);
  };
}
