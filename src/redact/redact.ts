import { keepingClasses } from '../expectations/line-classes.ts';
import type { EventBody } from '../model/event.ts';
import { hideSecretsOfUrls, redactionMark } from '../model/text/hidden-values.ts';
import { encodingsOf, escapesPattern } from '../model/text/secret-encodings.ts';
import { escaped, redactByPattern } from '../model/text/secret-patterns.ts';
import { hideRequestSecrets } from './command-secrets.ts';
import { mapFields, sentenceFields } from './event-fields.ts';
import { hidingCutTokens, hidingLiterals, hidingWords } from './literals.ts';
import type { Secrets } from './secrets.ts';
import { redactWeak } from './weak-passwords.ts';

export type Redact = (text: string) => string;

/** V8 refuses a literal of 32,768 characters, and quotes it. An encoding has up to 15 for one. */
const maxPatternLength = 2000;
/** A pattern would end a value at this punctuation or escape, and leave a rest that is not known. */
const endsValue = /[\s"',;)}\]%\\+]/;

/**
 * Redacts secrets in human-readable text, by pattern and by value in each encoding. Never use it on
 * what is judged (ids, addresses, roles, keys, op ids): a verdict must not depend on a password.
 */
export function redactor({ anywhere: all, asWords, weak = [], unknown = [] }: Secrets): Redact {
  const anywhere = all.filter(({ length }) => length <= maxPatternLength);
  const files = all.filter(({ length }) => length > maxPatternLength);
  // The other unknown values come last, because one may be a part of a password.
  const hideFirst = hidingLiterals(
    [...files, ...unknown.filter((value) => endsValue.test(value))].flatMap(encodingsOf),
  );
  const hideLast = hidingWords(unknown.flatMap(encodingsOf));
  const hideCut = hidingCutTokens([...anywhere, ...unknown]);
  const pattern = alternatives([
    ...anywhere.flatMap((value) => encodingsOf(value).map(escaped)),
    ...asWords.flatMap((value) => [
      // Not as part of an address or a name, but also before a full stop or after an underscore.
      `(?<![^\\W_]|\\w[.:/-])${escaped(value)}(?![^\\W_]|[.:/-]\\w)`,
      ...encodingsOf(value).flatMap((form) => (form === value ? [] : escaped(form))),
    ]),
  ]);
  const punctuated = alternatives(
    anywhere.filter((value) => /[^a-z\d]/i.test(value)).map(escapesPattern),
  );
  const hideEarly: Redact = (found) => (endsValue.test(found) ? redactionMark : found);
  const hideWeak = redactWeak(weak);
  return (given) => {
    const text = hideFirst(given);
    const whole = punctuated === null ? text : text.replace(punctuated, hideEarly);
    const byPattern = hideWeak(redactByPattern(whole));
    const byValue = pattern === null ? byPattern : byPattern.replace(pattern, redactionMark);
    return hideCut(hideLast(hideRequestSecrets(byValue)));
  };
}

/** Redacts the event's sentences. Its other fields are evidence and stay as they are. */
export function redactEvent<E extends EventBody>(event: E, redact: Redact): E {
  const hideWords: Redact =
    event.kind === 'probe-tries' ? (text) => hideSecretsOfUrls(redact(text)) : redact;
  const hide: Redact = (text) => keepingClasses(text, hideWords);
  const visit = (value: unknown, name: string, isOfPod: boolean): unknown => {
    // The reasons of a pod and its containers are Kubernetes' codes, which are judged.
    const isSentence = sentenceFields.has(name) && !(isOfPod && name === 'reason');
    if (typeof value === 'string') return isSentence ? hide(value) : value;
    if (typeof value !== 'object' || value === null || mapFields.has(name)) return value;
    if (Array.isArray(value)) {
      if (typeof value[0] !== 'string') return value.map((item) => visit(item, name, isOfPod));
      return isSentence ? hide(value.join('\n')).split('\n') : value;
    }
    const isInPod = isOfPod || name === 'pod' || name === 'pods';
    return Object.fromEntries(
      Object.entries(value).map(([key, field]) => [key, visit(field, key, isInPod)]),
    );
  };
  return visit(event, '', false) as E;
}

/** The longest first, because one value may be part of another. */
function alternatives(patterns: readonly string[]): RegExp | null {
  const ordered = [...new Set(patterns)].toSorted((a, b) => b.length - a.length);
  return ordered.length === 0 ? null : new RegExp(ordered.join('|'), 'gu');
}
