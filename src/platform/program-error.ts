/** Makes another program's error fit to show before the set-up's secrets are known. */

import { existsSync } from 'node:fs';
import { redactionMark } from '../model/text/hidden-values.ts';

/** What the program was given. */
interface Inputs {
  /** Dropped wherever the message repeats one, in any quoting or in base64. */
  readonly values?: readonly string[];
  /** Texts that also have names, so only their long words with a digit are dropped. */
  readonly texts?: readonly string[];
  /** Hides the secrets that the caller knows. */
  readonly redact?: ((text: string) => string) | undefined;
}

const quotedText = /"(?:[^"\\\n]|\\.)*"|`[^`]*`/g;
const byteList = /\[\d{1,3}(?: \d{1,3}){3,}\]/g;
/** Data by its notation, because a program may read more than we know of. The group is dropped. */
const dataNotations: readonly RegExp[] = [
  /\bmap\[([^\s\]]*:.*)\]/dg, // a Go map
  /\binterface \{\}\{(.*)\}/dg, // the same with its type
  /(?:[[,]|(?<!"(?:kind|name|namespace|op|path)"):)"((?:[^"\\\n]|\\.)+)"(?=[,\]}])/dg, // a text in JSON
  /\bliteral sources:? \[(.*)\]/dg, // a generator's list, which may come from a remote base
  /(?:!!\w+ `|\banchor ')(.*?)[`'](?= |$)/dgm, // a token of Go's YAML parser
  /\bnode contents:\s*(.*\S)/dgs, // a node of kustomize's
  /:\/\/?([^\s/]+)@/dg, // a URL's login; kustomize also tries a URL as a path, with one slash
  /^\++ (?:\w+=|\S+ )((?:\\.|'[^']*'|.)+)/dgm, // the arguments that `set -x` prints
  /(?<![\w+])((?=[\w+]*\d)[\w+]{20,})/dg, // a key or a token
];
/** A template's expression, a file with its line, and an absolute path. */
const place = /(?<= at )<.*?>(?=:)|(?<![\w./-])(?:[\w./-]+\.(?:ya?ml|tpl|txt):\d+|\/[\w./-]+)/g;
const escapeCode = /\\+(?:x[\da-f]{2}|u[\da-f]{4}|[0-7]{3}|[nrt])|%[\da-f]{2}|&#?\w{2,8};/gi;
/** A shorter value is inside another word by chance too often. */
const minInnerLength = 8;

/** Keeps the file, the line and the reason, and drops the documents and values that it quotes. */
export function withoutInputs(
  message: string,
  { values = [], texts = [], redact }: Inputs,
): string {
  // Every rule reads the original, because hiding one value could break the match of another.
  const isDropped = new Uint8Array(message.length);
  const words = [...values, ...texts]
    .flatMap((text) => text.match(/[a-z\d]{6,}/gi) ?? [])
    .filter((word) => /\d/.test(word) && !/^v\d+(alpha|beta)\d+$/.test(word));
  const lists = message.match(byteList) ?? [];
  const decoded = lists.map((list) => Buffer.from(list.slice(1, -1).split(' ').map(Number)));
  const encoded = values.map((value) => Buffer.from(value).toString('base64'));
  const all = new Set([...values, ...encoded, ...words, ...lists, ...decoded.map(String)]);
  for (const span of repeats(message, all)) isDropped.fill(1, ...span);
  for (const { 0: found, index } of message.matchAll(place))
    if (!found.startsWith('/') || existsSync(found.replace(/:\d+$/, '')))
      isDropped.fill(0, index, index + found.length);
  for (const { 0: found, index } of message.matchAll(quotedText))
    if (/\n|\\n/.test(found)) isDropped.fill(1, index + 1, index + found.length - 1);
  for (const notation of dataNotations)
    for (const { indices } of message.matchAll(notation))
      isDropped.fill(1, ...(indices?.[1] ?? [0, 0]));
  if (redact) for (const span of marked(message, redact(message))) isDropped.fill(1, ...span);
  return message.replace(/./gs, (unit, at: number) =>
    isDropped[at] ? (isDropped[at - 1] ? '' : redactionMark) : unit,
  );
}

type Span = readonly [start: number, end: number];

/** Quoting changes only punctuation and what is beyond ASCII, so letters and digits are compared. */
function* repeats(message: string, values: Iterable<string>): Generator<Span> {
  const unescaped = (text: string) => text.replace(escapeCode, (code) => ' '.repeat(code.length));
  const lettersOf = (text: string) => unescaped(text).replace(/[^a-z\d]/gi, '');
  const plain = unescaped(message);
  const offsets = Array.from(plain.matchAll(/[a-z\d]/gi), ({ index }) => index);
  const letters = lettersOf(message);
  for (const value of values) {
    const own = lettersOf(value);
    const [text, wanted] = own === '' ? [message, value.trim()] : [letters, own];
    let at = wanted === '' ? -1 : text.indexOf(wanted);
    for (; at >= 0; at = text.indexOf(wanted, at + wanted.length)) {
      const offset = (index: number) => (own === '' ? index : (offsets[index] ?? 0));
      let [start, end] = [offset(at), offset(at + wanted.length - 1) + 1];
      const isInner = /[a-z\d]/i.test(plain.charAt(start - 1) + plain.charAt(end));
      if (isInner && wanted.length < minInnerLength) continue;
      const isOwn = (unit = ' ') => /[^a-z\d\s]/i.test(unit) && value.includes(unit);
      while (isOwn(message[start - 1])) start--;
      while (isOwn(message[end])) end++;
      yield [start, end];
    }
  }
}

/** The parts of a message that its redacted form lacks. */
export function* marked(message: string, redacted: string): Generator<Span> {
  const [first = '', ...pieces] = redacted.split(redactionMark);
  let start = message.startsWith(first) ? first.length : 0;
  for (const [index, piece] of pieces.entries()) {
    const isLast = index === pieces.length - 1;
    const found = isLast ? message.lastIndexOf(piece) : message.indexOf(piece, start + 1);
    const end = found < start ? message.length : found;
    yield [start, end];
    start = end + piece.length;
  }
}
