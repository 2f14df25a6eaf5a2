/** The one way out: what a command prints, stores or throws passes this filter. */
import { AsyncLocalStorage } from 'node:async_hooks';
import { describeError, UsageError } from '../model/errors.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { printable } from '../model/text/printable.ts';
import { redactByPattern } from '../model/text/secret-patterns.ts';

type Hide = (text: string) => string;

/** `own` hides only known values, because a pattern takes the word after `requirepass` in our advice. */
export type Filter = Readonly<Record<'own' | 'foreign', Hide>>;
export type FilterOf = (objects: readonly KubeObject[], passwords: readonly string[]) => Filter;

interface Scope {
  readonly filterOf: FilterOf;
  /** By their content, because a command may read a set-up many times. */
  readonly objects: Map<string, KubeObject>;
  readonly passwords: Set<string>;
  filter: Filter;
}

export const filterFailure =
  'this text is withheld, because hiding its secrets failed; please report this bug';
const byPosition: Filter = { own: (text) => text, foreign: redactByPattern };
const scopes = new AsyncLocalStorage<Scope>();

/** Does one command. The secrets that it reads are hidden in its output, and in no other's. */
export function withOutlet<T>(filterOf: FilterOf, work: () => T): T {
  const scope: Scope = { filterOf, objects: new Map(), passwords: new Set(), filter: byPosition };
  return scopes.run(scope, work);
}

/** Hides these passwords and the secrets of these objects for the rest of the command. */
export function learnSecrets(objects: readonly KubeObject[], passwords: readonly string[] = []) {
  const scope = scopes.getStore();
  if (!scope) return;
  const known = scope.objects.size + scope.passwords.size;
  for (const object of objects) scope.objects.set(JSON.stringify(object), object);
  for (const password of passwords) scope.passwords.add(password);
  if (scope.objects.size + scope.passwords.size > known)
    scope.filter = scope.filterOf([...scope.objects.values()], [...scope.passwords]);
}

/** The filter's own error may quote the text or the secrets, so a fixed sentence replaces both. */
export function orWithheld(hide: Hide): Hide {
  return (text) => {
    try {
      return hide(text);
    } catch {
      return text.endsWith('\n') ? `${filterFailure}\n` : filterFailure;
    }
  };
}

const filter = (): Filter => scopes.getStore()?.filter ?? byPosition;

/** A message of ours, without the known secrets. */
export const shown = orWithheld((text) => filter().own(text));

/** Another program's text, also without what stands in a password's position. */
export const shownForeign = orWithheld((text) => filter().foreign(text));

const quotation = /"(?:[^"\\\n]|\\.)*"/g;

/** A usage error is our message, and only what it quotes is foreign. Any other may hold anything. */
function filterFor(error: unknown): Hide {
  if (!(error instanceof UsageError)) return shownForeign;
  return (text) =>
    shown(text).replaceAll(quotation, (one) => `"${shownForeign(one.slice(1, -1))}"`);
}

export function shownError(error: unknown): string {
  return filterFor(error)(describeError(error));
}

/** Programs read these, or users paste them. Their builders leave secrets out, or refuse. */
const keptFields: ReadonlySet<string> = new Set(
  `plan environment place position object workload workloads subject subjects id name selector
   client probe file files path root reportDir page diff snippet confirm rehearse command steps`.split(
    /\s+/,
  ),
);

/**
 * A result without secrets in its sentences, to be formatted: escaping and wrapping would split them.
 * A text without a blank is an id, a verdict, an address or a digest, and stays.
 */
export function shownIn<T>(value: T): T {
  if (typeof value === 'string') return /\s/.test(value) ? (shown(value) as T) : value;
  if (Array.isArray(value)) return value.map(shownIn) as T;
  if (!value || Object.getPrototypeOf(value) !== Object.prototype) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, one]) => [key, keptFields.has(key) ? one : shownIn(one)]),
  ) as T;
}

/** Filters the texts of an error and of its causes in place, so that it keeps its class. */
export function hideInError(
  error: unknown,
  hide = filterFor(error),
  seen = new Set<unknown>(),
): void {
  if (!(error instanceof Error || Array.isArray(error)) || seen.has(error)) return;
  seen.add(error);
  for (const key of Object.getOwnPropertyNames(error)) {
    const given: unknown = Reflect.get(error, key);
    if (typeof given !== 'string') hideInError(given, hide, seen);
    else if (!['name', 'kind', 'code'].includes(key)) Reflect.set(error, key, hide(given));
  }
}

/** Does a command whose result or error goes to a caller that outlives it. */
export function shownCall<T>(filterOf: FilterOf, work: () => Promise<T>): Promise<T> {
  return withOutlet(filterOf, () =>
    work().then(shownIn, (error: unknown) => {
      hideInError(error);
      throw error;
    }),
  );
}

/** The door for text that is static or filtered already. The layer test lists who uses it. */
export const verbatim: Pick<NodeJS.Process, 'stdout' | 'stderr'> = process;

export function print(text: string, stream: keyof typeof verbatim = 'stdout'): void {
  verbatim[stream].write(printable(shown(text)));
}

/** Passes on what another program wrote to its standard error. */
export function printForeign(text: string): void {
  verbatim.stderr.write(printable(shownForeign(text)));
}

export function printError(error: unknown, context = ''): void {
  verbatim.stderr.write(printable(`redis-k8s-chaos: ${context}${shownError(error)}\n`));
}

/**
 * Waits until the reader of standard output has taken all of it. Writes to a pipe are asynchronous, so
 * an exit would cut off what exceeds the pipe's 64 KiB. `signal` ends the wait.
 */
export async function flushOutput(signal: AbortSignal): Promise<void> {
  if (verbatim.stdout.writableLength === 0) return;
  await new Promise<unknown>((resolve) => {
    verbatim.stdout.write('', resolve);
    signal.addEventListener('abort', resolve);
    // Long enough for a person with a pager; after an interrupt nobody wants to wait.
    setTimeout(resolve, signal.aborted ? 2000 : 600_000);
  });
}
