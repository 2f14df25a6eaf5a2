/** Tells a word that we wrote from a secret that is spelt alike, by the words around it. */
import { stripVTControlCharacters } from 'node:util';
import { cachedByObject } from '../model/collections.ts';
import { redactionMark } from '../model/text/hidden-values.ts';
import { redactByPattern, valuesByPattern } from '../model/text/secret-patterns.ts';
import { cachedByText } from '../model/text/text-cache.ts';
import { marked } from '../platform/program-error.ts';
import type { Place } from './matcher.ts';
import { ownTexts } from './own-texts.ts';

/** Enough for two words, and for the indentation of a wrapped line. */
const reach = 120;
const plain = (text: string) =>
  stripVTControlCharacters(text).toLowerCase().replaceAll(/\s+/g, ' ');
const wordsIn = (text: string): readonly string[] => text.toLowerCase().match(/\p{L}+/gu) ?? [];

/** Up to two words before and after each use of `part` in our texts. */
const usesOf = cachedByText(2 ** 16, (part) =>
  ownTexts(part).flatMap((text) =>
    text
      .split(part)
      .map((_, at, pieces) => [pieces.slice(0, at), pieces.slice(at)].map((one) => one.join(part)))
      .slice(1)
      .map(([before = '', after = '']) => ({
        before: /(?:\p{L}+\P{L}+){0,2}\p{L}*$/u.exec(before.slice(-reach))?.[0] ?? '',
        after: /^\p{L}*(?:\P{L}+\p{L}+){0,2}/u.exec(after)?.[0] ?? '',
      })),
  ),
);

/** The words of each of our phrases that the text repeats around this place. */
function phrasesAt(text: string, start: number, end: number): readonly (readonly string[])[] {
  const part = plain(text.slice(start, end));
  if (part.length > reach || /\d/.test(part)) return [];
  const left = plain(text.slice(Math.max(0, start - reach), start));
  const right = plain(text.slice(end, end + reach));
  // The `s` of a plural is added to a text.
  const fits = (before: string, after: string): boolean =>
    left.endsWith(before) &&
    right.startsWith(after) &&
    !/\p{L}/u.test(left.charAt(left.length - before.length - 1)) &&
    /^s?(?!\p{L})/u.test(right.slice(after.length));
  return [part, ...(part.endsWith('s') ? [part.slice(0, -1)] : [])].flatMap((form, isStem) =>
    usesOf(form)
      .filter(({ before, after }) => !(isStem && after) && fits(before, after))
      .map(({ before, after }) => wordsIn(before + part + after)),
  );
}

/** For a text of any origin. Only a phrase with a word that its password lacks is surely ours. */
export function inOwnPhrase(passwords: readonly string[] = []): Place {
  const phrases = passwords.filter((one) => !one.includes('\n')).map(wordsIn);
  return (text, start, end) => {
    const found = phrasesAt(text, start, end);
    if (found.length === 0) return false;
    const own = wordsIn(text.slice(start, end));
    const secret = [
      own,
      ...phrases.filter((one) => own.every((word) => one.includes(word))),
    ].flat();
    return found.some((words) => words.some((word) => !secret.includes(word)));
  };
}

/** For a text that we composed. A single word counts too, unless it is in a password's position. */
export const isOwnWord: Place = (text, start, end) => {
  const found = phrasesAt(text, start, end);
  if (found.length === 0 || found.some(({ length }) => length > 1)) return found.length > 0;
  const line = text.slice(Math.max(0, start - reach), end + 1);
  return !valuesByPattern(line).includes(text.slice(start, end));
};

/** A filter for the lines that we composed, such as those that a patch adds. */
export const exceptOwnWords = cachedByObject(
  (redact: (text: string) => string) =>
    (text: string): string => {
      const hidden = redact(text);
      if (hidden === text) return text;
      const spans = [...marked(text, hidden)];
      // Otherwise a mark stands for a password's position, or was traced to the wrong words.
      if (spans.some((span) => redact(text.slice(...span)) !== redactionMark)) return hidden;
      const restored = spans.map((span) =>
        isOwnWord(text, ...span) ? text.slice(...span) : redactionMark,
      );
      return redactByPattern(hidden.replaceAll(redactionMark, (mark) => restored.shift() ?? mark));
    },
);
