/** Undoes the escapes in which programs print a value, and gives a value's forms in base64. Pure. */

import { decodeHTMLStrict } from 'entities/decode';

/** A text with some of its escapes decoded. */
export interface Reading {
  readonly text: string;
  /** The place in the original text of a place in this one. */
  origin(at: number): number;
}

/** JSON in a string of JSON in a URL. */
const maxNesting = 3;
const controls: Readonly<Record<string, string>> = {
  a: '\x07',
  b: '\b',
  e: '\x1b',
  E: '\x1b',
  f: '\f',
  n: '\n',
  r: '\r',
  t: '\t',
  v: '\v',
};
const hex = String.raw`[\da-fA-F]`;
/** One escaped character, which may be several bytes of UTF-8. */
const escapes = new RegExp(
  [
    ...['%', String.raw`\\x`].map(
      (mark) => `${mark}(?:[c-fC-F]${hex}(?:${mark}[89abAB]${hex}){1,3}|${hex}{2})`,
    ),
    String.raw`\\(?:3[0-7]{2}(?:\\2[0-7]{2}){1,3}|[0-3][0-7]{2}|u${hex}{4}|U000${hex}{5}|.)`,
    String.raw`&#?\w{1,10};`,
    // A quote within single quotes, as a shell, BusyBox and YAML write it.
    String.raw`'(?:\\'|"'{1,9}")?'`,
  ].join('|'),
  'g',
);

function decoded(found: string): string {
  if (found.startsWith('&')) return decodeHTMLStrict(found);
  if (found.startsWith("'")) return found.includes('"') ? found.slice(2, -2) : "'";
  if (found.length === 2) return controls[found.charAt(1)] ?? found.charAt(1);
  if (/^\\u/i.test(found)) return String.fromCodePoint(Number.parseInt(found.slice(2), 16));
  const radix = /^\\\d/.test(found) ? 8 : 16;
  const codes = found.split(/%|\\x?/).slice(1);
  const bytes = Buffer.from(codes.map((code) => Number.parseInt(code, radix)));
  return bytes.toString(bytes.length === 1 ? 'latin1' : 'utf8');
}

export function mayHaveEscapes(text: string): boolean {
  return /[%&\\']/.test(text);
}

/** The text, and what each round of decoding makes of it. Any of them may be what was meant. */
export function readingsOf(text: string): readonly Reading[] {
  let last: Reading = { text, origin: (at) => at };
  const readings = [last];
  while (readings.length <= maxNesting && mayHaveEscapes(last.text)) {
    const outer = last;
    // Where each escape ends in the decoded text, and how much shorter that text is up to there.
    const [ends, shifts] = [[0], [0]];
    const inner = outer.text.replace(escapes, (found: string, at: number) => {
      const character = decoded(found);
      const shift = (shifts.at(-1) ?? 0) + found.length - character.length;
      ends.push(at + found.length - shift);
      shifts.push(shift);
      return character;
    });
    if (inner === outer.text) break;
    const shiftAt = (at: number) =>
      shifts[firstIndex(0, ends.length, (index) => (ends[index] ?? 0) > at) - 1] ?? 0;
    last = { text: inner, origin: (at) => outer.origin(at + shiftAt(at)) };
    readings.push(last);
  }
  return readings;
}

/** A binary search for the index from which on `holds` is true; `to` if there is none. */
export function firstIndex(from: number, to: number, holds: (index: number) => boolean): number {
  let [low, high] = [from, to];
  while (low < high) {
    const middle = (low + high) >>> 1;
    if (holds(middle)) high = middle;
    else low = middle + 1;
  }
  return low;
}

/** Shorter parts of a base64 text could belong to anything. */
const minBase64Length = 6;

/**
 * Base64 with or without padding, URL-safe or not, and inside a longer text, where the value may
 * start at any of three byte offsets.
 */
export function base64Forms(value: string): readonly string[] {
  const encoded = (text: string) => Buffer.from(text).toString('base64');
  const inside = [0, 1, 2].map((offset) =>
    encoded(' '.repeat(offset) + value).slice(
      Math.ceil((offset * 8) / 6),
      Math.floor(((offset + Buffer.byteLength(value)) * 8) / 6),
    ),
  );
  const whole = encoded(value);
  const withNewline = encoded(`${value}\n`); // `echo | base64`
  const all = [whole, whole.replace(/==?$/, ''), withNewline, ...inside];
  const urlSafe = all
    .filter((text) => /[+/]/.test(text))
    .map((text) => text.replaceAll('+', '-').replaceAll('/', '_'));
  return [...new Set([...all, ...urlSafe])].filter(({ length }) => length >= minBase64Length);
}
