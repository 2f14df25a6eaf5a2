/** A container's variables, as the kubelet builds them (pkg/kubelet, makeEnvironmentVariables). */

import { cachedByObject } from '../../model/collections.ts';
import { asList, asMap } from '../../model/json-value.ts';
import { positionOf } from '../manifest-source.ts';
import type { DeclaredContainer } from './containers.ts';
import type { DeclaredSecret } from './declared-secrets.ts';
import { declarationsFor, declaredSecrets, isUnfilledSecret } from './declared-secrets.ts';
import { type Entry, entriesOf, isEncrypted, type SourceIndex } from './objects.ts';
import { below, type Origin } from './origin.ts';
import {
  type KeyReference,
  keyReferenceAt,
  type WholeReference,
  wholeReferences,
} from './references.ts';
import type { HiddenReason, Part, Value } from './value.ts';

export interface Variable {
  readonly name: string;
  readonly value: Value;
  /** Where the value is written, or else where the container asks for it. */
  readonly origin: Origin;
  /** The entry of `env`; null for a variable that `envFrom` brings. */
  readonly entry: Origin | null;
  /** The key that supplies the value. */
  readonly from: Pick<KeyReference, 'kind' | 'name' | 'key' | 'optional'> | null;
}

export interface Environment {
  /** In the order of their last definitions. */
  readonly variables: ReadonlyMap<string, Variable>;
  /** The entries of `envFrom` that may bring variables which the manifests do not show. */
  readonly unknownSources: readonly WholeReference[];
}

export function environmentOf(index: SourceIndex, container: DeclaredContainer): Environment {
  const { spec, origin } = container;
  const variables = new Map<string, Variable>();
  const unknownSources: WholeReference[] = [];
  const environment = { variables, unknownSources };
  const define = (variable: Variable): void => {
    variables.delete(variable.name);
    variables.set(variable.name, variable);
  };
  for (const reference of wholeReferences(container)) {
    const object = index.find(origin.object, reference.kind, reference.name);
    // A Secret that no file declares is a stand-in, which has only the keys that a run needs.
    if (
      !object ||
      (object.kind === 'Secret' && !positionOf(object)) ||
      isUnfilledSecret(object, declaredIn(index))
    ) {
      const declared = declarationsOf(index, reference);
      if (declared.length === 0 || declared.some(({ isOpen }) => isOpen))
        unknownSources.push(reference);
      for (const key of declared.flatMap(({ entries }) => [...entries.keys()])) {
        const [name, from] = [reference.prefix + key, { ...reference, key }];
        const value = [hidden(name, 'missing-object', from)];
        define({ name, value, origin: reference.origin, entry: null, from });
      }
    }
    for (const entry of [...entriesOf(object).values()].filter(isForVariables)) {
      const [name, from] = [reference.prefix + entry.key, { ...reference, key: entry.key }];
      define({
        name,
        value: [partOf(index, entry, name, from)],
        origin: entry.origin,
        entry: null,
        from,
      });
    }
  }
  for (const [at, given] of asList(spec.env).map(asMap).entries()) {
    const [name, entry] = [String(given.name), below(origin, 'env', at)];
    const from = given.value ? null : keyReferenceAt(container, at);
    const { fieldRef, resourceFieldRef } = asMap(given.value ? {} : given.valueFrom);
    const fieldPath = asMap(fieldRef).fieldPath ?? asMap(resourceFieldRef).resource;
    const own = { name, origin: entry, entry, from };
    if (from) {
      const found = keyOf(index, from);
      if (found) define({ ...own, ...found });
    } else if (fieldPath) {
      define({ ...own, value: [{ kind: 'field', variable: name, fieldPath: String(fieldPath) }] });
    } else {
      define({ ...own, value: expand(environment, String(given.value ?? ''), entry) });
    }
  }
  return environment;
}

const declaredIn = cachedByObject((index: SourceIndex) => declaredSecrets(index.objects));

/** An ExternalSecret or the like may list the keys of a Secret that the source lacks. */
function declarationsOf(
  index: SourceIndex,
  { kind, name, origin }: WholeReference,
): readonly DeclaredSecret[] {
  if (kind !== 'Secret') return [];
  return declarationsFor(declaredIn(index), name, origin.object);
}

/** A ConfigMap's binaryData only becomes files. */
function isForVariables({ origin }: Entry): boolean {
  return origin.path[0] !== 'binaryData';
}

interface Source {
  readonly kind: string;
  readonly name: string;
}

function hidden(variable: string, reason: HiddenReason, { kind, name }: Source): Part {
  return { kind: 'hidden', variable, reason, object: `${kind} ${name}` };
}

function partOf(
  index: SourceIndex,
  { text, origin }: Entry,
  variable: string,
  source: Source,
): Part {
  if (isEncrypted(origin.object)) return hidden(variable, 'encrypted', source);
  if (text === '' && isUnfilledSecret(origin.object, declaredIn(index)))
    return hidden(variable, 'missing-key', source);
  return source.kind === 'Secret'
    ? { kind: 'secret', variable, reveal: () => text, origin }
    : { kind: 'text', text, origin };
}

/** Null when the entry sets no variable. */
function keyOf(
  index: SourceIndex,
  from: KeyReference,
): { readonly value: Value; readonly origin?: Origin } | null {
  const object = index.find(from.origin.object, from.kind, from.name);
  const entry = entriesOf(object).get(from.key);
  if (entry && isForVariables(entry))
    return { value: [partOf(index, entry, from.variable, from)], origin: entry.origin };
  // A Secret in a repository is often a sample, so the real one may have the key.
  if (object && from.optional && from.kind === 'ConfigMap') return null;
  return { value: [hidden(from.variable, object ? 'missing-key' : 'missing-object', from)] };
}

/** The field that has a variable's whole value as plain text; null for any other value. */
export function writtenAt({ value: [only, another] }: Variable): Origin | null {
  if (only?.kind !== 'text' || another !== undefined) return null;
  const { object, path } = only.origin;
  return { object, path: object.kind === 'ConfigMap' ? path : [...path, 'value'] };
}

/** Any Service of the namespace defines such names, also one that the manifests lack. */
const serviceVariable = /_SERVICE_(HOST|PORT)|_PORT_\d+_(TCP|UDP|SCTP)/;

/** Replaces `$(NAME)` and `$$` (third_party/forked/golang/expansion). */
export function expand(environment: Environment, text: string, origin: Origin): Value {
  return text.split(/(\$\$|\$\([^)]*\))/).flatMap((piece, at): Value => {
    const name = piece.slice(2, -1);
    if (at % 2 === 1 && /^[\w.-]+$/.test(name)) return valueNamed(environment, name);
    return piece === '' ? [] : [{ kind: 'text', text: piece === '$$' ? '$' : piece, origin }];
  });
}

/** What `$(NAME)` becomes. */
export function valueNamed({ variables, unknownSources }: Environment, variable: string): Value {
  const known = variables.get(variable);
  if (known && known.value.length > maxParts)
    return [hidden(variable, 'too-long', { kind: 'variable', name: variable })];
  if (known) return known.value;
  if (serviceVariable.test(variable)) return [{ kind: 'service', variable }];
  const source = unknownSources.findLast(({ prefix }) => variable.startsWith(prefix));
  return [source ? hidden(variable, 'missing-object', source) : { kind: 'unexpanded', variable }];
}

/** Bounds variables that double each other again and again. */
const maxParts = 256;
