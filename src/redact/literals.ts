/** Says where in a text a secret value counts, and hides it there. Pure. */

import { redactionMark } from '../model/text/hidden-values.ts';
import { base64Forms } from '../model/text/secret-encodings.ts';
import {
  between,
  matcher,
  minLiteralLength,
  type Place,
  replaceSpans,
  type Sought,
  type Span,
} from './matcher.ts';
import { vocabularyOf } from './words.ts';

const { isName } = vocabularyOf([]);
/** This much of a token tells whether it reads as a name. */
const maxNameLength = 200;

export const everywhere: Place = () => true;
/** A word may also follow an option, as in `-pWORD`, or a terminal's colour. */
const asWord = between(
  String.raw`(?<![^\W_])|(?<=(?:^|\s)-[a-zA-Z]|\x1b\[[\d;]{0,20}m)`,
  String.raw`(?![^\W_])`,
);
/** Not as part of an address or a name, but also before a full stop or after an underscore. */
export const alone = between(String.raw`(?<![^\W_]|\w[.:/-])`, String.raw`(?![^\W_]|[.:/-]\w)`);

/** A plain word never counts inside another word. */
export function usualPlace(value: string): Place {
  return /^(?:[A-Za-z][a-z]{0,14}|[A-Z]{1,15})$/.test(value) ? asWord : everywhere;
}

/** A value that may be no secret counts only as a word, unless it is long. */
export function carefulPlace(value: string): Place {
  return value.length < minLiteralLength ? asWord : usualPlace(value);
}

/** A message may cut a token off. What is left counts unless it reads as a name. */
const cutOff: Place = (text, start, end) =>
  !/\w/.test(text.charAt(end)) && !isName(text.slice(start, Math.min(end, start + maxNameLength)));

/** The value at its place, its beginning if it is a token, and its base64 anywhere. */
export function inAllForms(value: string, place: Place): readonly Sought[] {
  const isToken = /^[^\s"'=:;,()<>[\]{}]+=*$/.test(value);
  return [
    { value, place, cutPlace: isToken ? cutOff : undefined },
    ...base64Forms(value).map((form) => ({ value: form, place: everywhere })),
  ];
}

/** Finds the values, apart from the places where they may stay. */
export function finder(sought: readonly Sought[]) {
  const find = matcher(sought);
  return (text: string, stays?: Place): readonly Span[] =>
    find(text).filter(({ start, end }) => !stays?.(text, start, end));
}

export function hidingAll(sought: readonly Sought[], stays?: Place): (text: string) => string {
  const find = finder(sought);
  return (text) => replaceSpans(text, find(text, stays), () => redactionMark);
}
