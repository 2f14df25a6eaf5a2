/** Hides any number of texts of any length in one pass. A regular expression has limits on both. */

import { redactionMark } from '../model/text/hidden-values.ts';
import { escaped } from '../model/text/secret-patterns.ts';
import { vocabularyOf } from './words.ts';

/** A shorter text is in a log by chance too often. */
export const minLiteralLength = 8;

/** After eight more characters, a character has left the 32 bits. */
function rolled(hash: number, code: number): number {
  return (hash << 4) ^ code;
}

/** How many characters from `start` on to hide, where a literal may begin. */
type Match = (text: string, start: number, literal: string) => number;

const whole: Match = (text, start, literal) =>
  text.startsWith(literal, start) ? literal.length : 0;

/** Texts that overlap get one mark, so that no rest of either stays. */
export function hidingLiterals(
  literals: readonly string[],
  match: Match = whole,
): (text: string) => string {
  const byStart = Map.groupBy(
    new Set(literals.filter(({ length }) => length >= minLiteralLength)),
    (literal) => {
      let hash = 0;
      for (let at = 0; at < minLiteralLength; at++) hash = rolled(hash, literal.charCodeAt(at));
      return hash;
    },
  );
  if (byStart.size === 0) return (text) => text;
  return (text) => {
    let [shown, doneTo, hash] = ['', 0, 0];
    for (let at = 0; at < text.length; at++) {
      hash = rolled(hash, text.charCodeAt(at));
      const start = at + 1 - minLiteralLength;
      const candidates = start < 0 ? undefined : byStart.get(hash);
      if (candidates === undefined) continue;
      for (const literal of candidates) {
        const length = match(text, start, literal);
        if (length === 0) continue;
        if (start >= doneTo) shown += `${text.slice(doneTo, start)}${redactionMark}`;
        doneTo = Math.max(doneTo, start + length);
      }
    }
    return shown + text.slice(doneTo);
  };
}

/** As `hidingLiterals`, and a shorter text is hidden where it is a word of its own. */
export function hidingWords(words: readonly string[]): (text: string) => string {
  const hideLong = hidingLiterals(words);
  const short = [...new Set(words.filter(({ length }) => length < minLiteralLength))];
  if (short.length === 0) return hideLong;
  const any = short.sort((a, b) => b.length - a.length).map(escaped);
  // An escape such as \n or %3D ends with a letter or digit too.
  const start = String.raw`(?:(?<![^\W_])|(?<=\\[nrt]|%[\dA-Fa-f]{2}))`;
  const pattern = new RegExp(`${start}(?:${any.join('|')})(?![^\\W_])`, 'g');
  return (text) => hideLong(text).replace(pattern, redactionMark);
}

/** Hides the beginning of a token that a message has cut off, unless that part reads as a name. */
export function hidingCutTokens(values: readonly string[]): (text: string) => string {
  const { isName } = vocabularyOf([]);
  const tokens = values.filter((value) => /^[^\s"'=:;,()<>[\]{}]+=*$/.test(value));
  return hidingLiterals(tokens, (text, start, token) => {
    let length = 0;
    while (length < token.length && text[start + length] === token[length]) length++;
    const isCut = length >= minLiteralLength && !/\w/.test(text[start + length] ?? '');
    return isCut && !isName(token.slice(0, length)) ? length : 0;
  });
}
