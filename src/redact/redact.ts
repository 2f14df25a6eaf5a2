import type { ProbeTry } from '../model/application/probes/events.ts';
import type { EventBody } from '../model/event.ts';
import { hideSecretsOfUrls, redactionMark } from '../model/text/hidden-values.ts';
import { escaped, redactByPattern } from '../model/text/secret-patterns.ts';
import type { Violation } from '../model/verdict/violation.ts';
import { encodingsOf } from './secret-encodings.ts';
import type { Secrets } from './secrets.ts';
import { redactWeak } from './weak-passwords.ts';

export type Redact = (text: string) => string;

/**
 * Redacts secrets in human-readable text, by pattern and by value in each encoding. Never use it on
 * what is judged (ids, addresses, roles, keys, op ids): a verdict must not depend on a password.
 */
export function redactor({ anywhere, asWords, weak = [] }: Secrets): Redact {
  const pattern = alternatives([
    ...anywhere.flatMap((value) => encodingsOf(value).map(escaped)),
    ...asWords.flatMap((value) => [
      // Not as part of an address or a name, but also before a full stop or after an underscore.
      `(?<![^\\W_]|\\w[.:/-])${escaped(value)}(?![^\\W_]|[.:/-]\\w)`,
      ...encodingsOf(value).flatMap((form) => (form === value ? [] : escaped(form))),
    ]),
  ]);
  // A pattern would end these at the punctuation, and leave a rest that is no known value.
  const punctuated = alternatives(
    anywhere.filter((value) => /[\s"',;)}\]]/.test(value)).map(escaped),
  );
  const hideWeak = redactWeak(weak);
  return (text) => {
    const whole = punctuated === null ? text : text.replace(punctuated, redactionMark);
    const byPattern = hideWeak(redactByPattern(whole));
    return pattern === null ? byPattern : byPattern.replace(pattern, redactionMark);
  };
}

/** Redacts the event's sentences. Its other fields are evidence and stay as they are. */
export function redactEvent<E extends EventBody>(event: E, redact: Redact): E {
  switch (event.kind) {
    case 'view':
      return event.view.error === null
        ? event
        : { ...event, view: { ...event.view, error: redact(event.view.error) } };
    case 'pod': {
      const containers = event.pod.containers.map((container) =>
        container.message === null
          ? container
          : { ...container, message: redact(container.message) },
      );
      return { ...event, pod: { ...event.pod, containers } };
    }
    case 'broken': {
      const violations = event.wrong?.map((one) => redactFields(one, redact));
      return { ...redactFields(event, redact), ...(violations && { wrong: violations }) };
    }
    case 'probe-tries': {
      const hide: Redact = (text) => hideSecretsOfUrls(redact(text));
      return { ...event, tries: event.tries.map((one) => redactTry(one, hide)) };
    }
    default:
      return redactFields(event, redact);
  }
}

/** The texts of a try that are judged. Any other may come from the user's app. */
const judgedTryFields: ReadonlySet<string> = new Set(['outcome', 'pod']);

function redactTry(one: ProbeTry, redact: Redact): ProbeTry {
  const texts = Object.entries(one).flatMap(([name, value]: [string, unknown]) =>
    typeof value === 'string' && !judgedTryFields.has(name) ? [[name, redact(value)] as const] : [],
  );
  return { ...one, ...Object.fromEntries(texts) };
}

/** The fields of any event that hold sentences. */
const textFields: ReadonlySet<string> = new Set([
  'text',
  'message',
  'detail',
  'answer',
  'error',
  'lines',
  'reason',
  'refusal',
]);

function redactFields<E extends EventBody | Violation>(event: E, redact: Redact): E {
  const entries = Object.entries(event).map(([name, value]: [string, unknown]) => {
    if (!textFields.has(name)) return [name, value] as const;
    if (typeof value === 'string') return [name, redact(value)] as const;
    const isList =
      Array.isArray(value) && value.length > 0 && value.every((line) => typeof line === 'string');
    return [name, isList ? redact(value.join('\n')).split('\n') : value] as const;
  });
  return { ...event, ...Object.fromEntries(entries) };
}

/**
 * Hides secrets in the messages of an error and of its causes, in place. The error keeps its class.
 */
export function redactError(error: unknown, redact: Redact): void {
  const seen = new Set<Error>();
  const visit = (one: unknown) => {
    if (!(one instanceof Error) || seen.has(one)) return;
    seen.add(one);
    const { message, stack } = one;
    if (redact(message) !== message) {
      one.message = redact(message);
      if (stack !== undefined) one.stack = redact(stack);
    }
    visit(one.cause);
    if (one instanceof AggregateError) for (const inner of one.errors) visit(inner);
  };
  visit(error);
}

/** The longest first, because one value may be part of another. */
function alternatives(patterns: readonly string[]): RegExp | null {
  const ordered = [...new Set(patterns)].toSorted((a, b) => b.length - a.length);
  return ordered.length === 0 ? null : new RegExp(ordered.join('|'), 'gu');
}
