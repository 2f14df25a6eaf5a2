import { keepingClasses } from '../expectations/line-classes.ts';
import type { EventBody } from '../model/event.ts';
import { hideSecretsOfUrls, redactionMark } from '../model/text/hidden-values.ts';
import { redactByPattern } from '../model/text/secret-patterns.ts';
import type { Filter } from '../platform/outlet.ts';
import { hideRequestSecrets } from './command-secrets.ts';
import { mapFields, sentenceFields } from './event-fields.ts';
import { hideRefusedLines, shownDirective } from './invalid-directives.ts';
import { alone, carefulPlace, finder, inAllForms, usualPlace } from './literals.ts';
import { matcher, replaceSpans } from './matcher.ts';
import { exceptOwnWords, inOwnPhrase, isOwnWord } from './own-words.ts';
import type { Secrets } from './secrets.ts';
import { redactWeak } from './weak-passwords.ts';

export type Redact = (text: string) => string;

/** A pattern would end a value at this punctuation or escape, and leave a rest that is not known. */
const endsValue = /[\s"',;)}\]%\\+]/;

/**
 * Redacts secrets in human-readable text, by pattern and by value in each encoding. Never use it on
 * what is judged (ids, addresses, roles, keys, op ids): a verdict must not depend on a password.
 */
export function redactor(secrets: Secrets): Redact {
  return filterFor(secrets).foreign;
}

export function filterFor(secrets: Secrets): Filter {
  const { anywhere, asWords, weak = [], unknown = [], invalid = [] } = secrets;
  const certain = new Set(anywhere);
  const find = finder([
    ...anywhere.flatMap((value) => inAllForms(value, usualPlace(value))),
    ...asWords.flatMap((value) => inAllForms(value, alone)),
    ...unknown.flatMap((value) =>
      certain.has(value) ? [] : inAllForms(value, carefulPlace(value)),
    ),
  ]);
  const mark = () => redactionMark;
  const isOwnPhrase = inOwnPhrase(anywhere);
  const [hideWeak, hideWeakInOwn] = [redactWeak(weak), redactWeak(weak, inOwnPhrase())];
  const findLines = matcher(invalid.map((value) => ({ value, place: alone })));
  const hideLines: Redact = (text) =>
    replaceSpans(text, findLines(text), ({ value }) => shownDirective(value));
  const hideValues: Redact = (given) => {
    // The other values come after the patterns, because one may be a part of a password.
    const spans = find(given, isOwnPhrase);
    const early = spans.filter(({ start, end }) => endsValue.test(given.slice(start, end)));
    const whole = replaceSpans(given, early, mark);
    const text = hideRequestSecrets(hideWeak(redactByPattern(whole)));
    return text === whole
      ? replaceSpans(given, spans, mark)
      : replaceSpans(text, find(text, isOwnPhrase), mark);
  };
  const hideInOwn: Redact = (text) =>
    hideWeakInOwn(replaceSpans(text, find(text, isOwnWord), mark));
  return {
    foreign: (text) => hideRefusedLines(hideValues(hideLines(text))),
    own: (text) => hideInOwn(hideLines(text)),
  };
}

/** Redacts the event's sentences. Its other fields are evidence and stay as they are. */
export function redactEvent<E extends EventBody>(event: E, ofLogs: Redact): E {
  const redact = event.kind === 'note' ? exceptOwnWords(ofLogs) : ofLogs;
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
