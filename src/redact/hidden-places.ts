/** Finds the values in manifests that are not shown to be harmless. Pure. */

import { imagesOf } from '../kube/pod-template.ts';
import type { Origin } from '../kube/resolved/origin.ts';
import { isCustomResource } from '../kube/scope.ts';
import { asList, asMap, isMap, type JsonMap, textsIn } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { hideUrlSecrets, redactionMark } from '../model/text/hidden-values.ts';
import type { YamlPath } from '../model/yaml/document.ts';
import { routingOf } from '../source/routes/routing.ts';
import { redisWord } from '../source/server/signs.ts';
import { minLiteralLength } from './matcher.ts';
import { publicIds } from './random-tokens.ts';
import { isToolObject, type RedisParts, redisPartsOf } from './redis-parts.ts';
import { isSecretName, type Known, shownArgument, shownFile, shownValue } from './shown-values.ts';
import { vocabularyOf } from './words.ts';

/** A text of an object that a report hides, whole or in part. */
export interface HiddenPlace extends Origin {
  /** A `file` is a ConfigMap's key, and a `request` a header or the path of an HTTP probe or hook. */
  readonly kind: 'variable' | 'argument' | 'file' | 'request' | 'annotation' | 'field';
  /** The name of the variable, header, key or annotation; for an argument, the preceding argument. */
  readonly name: string;
  readonly value: string;
  /** The redacted text that replaces `value`. */
  readonly shown: string;
}

export interface Judged {
  readonly places: readonly HiddenPlace[];
  readonly known: Known;
  readonly servers: RedisParts['servers'];
  /** The settings and scripts of Redis, which stay readable. */
  readonly redisTexts: readonly string[];
}

/**
 * The places that a report hides because of their value's kind. Secrets, and the passwords in
 * Redis's own settings and scripts, are not among them: `secretsOf` finds those.
 */
export function hiddenPlaces(objects: readonly KubeObject[]): readonly HiddenPlace[] {
  return judgeValues(objects).places;
}

export function judgeValues(objects: readonly KubeObject[]): Judged {
  const parts = redisPartsOf(objects);
  const known = knownIn(objects, parts);
  const candidates = objects
    .filter((object) => !isToolObject(object))
    .flatMap((object) => valuesOf(object, parts, known).map((value) => ({ ...value, object })));
  const readable = candidates.filter(({ isOfRedis, shown, value }) => isOfRedis && shown === value);
  return {
    places: candidates
      .filter(({ value, shown }) => shown !== value)
      .map(({ isOfRedis: _, ...place }) => place),
    known,
    servers: parts.servers,
    redisTexts: readable.map(({ value }) => value),
  };
}

function knownIn(objects: readonly KubeObject[], { servers }: RedisParts): Known {
  const names = objects.flatMap(({ metadata }) => [metadata.name, metadata.namespace ?? []].flat());
  const labels = objects.flatMap(({ metadata }) => textsIn(metadata.labels));
  const ids = publicIds(
    textsIn(objects.filter((one) => one.kind !== 'Secret' && !isToolObject(one))),
  );
  const vocabulary = vocabularyOf([...names, ...labels, ...ids, ...objects.flatMap(imagesOf)]);
  const ofRoutes = routingOf({ objects, servers })
    .clients.flatMap(({ routes }) => routes)
    .flatMap(({ addresses, masterName }) => [
      ...addresses.map(({ host }) => host),
      masterName?.value ?? '',
    ]);
  // A route is found by its setting's name, which may mislead.
  return {
    ...vocabulary,
    names: new Set(['default', ...names, ...ofRoutes.filter(vocabulary.isName)]),
  };
}

type Candidate = Omit<HiddenPlace, 'object'> & { readonly isOfRedis: boolean };

/** Goes by the fields' names, so that it also covers the containers in an operator's resource. */
function valuesOf(object: KubeObject, parts: RedisParts, known: Known): readonly Candidate[] {
  const found: Candidate[] = [];
  const shownVariable = (name: string, value: string, isOfRedis: boolean): string =>
    isOfRedis && !isSecretName(name) && (redisWord.test(name) || known.isWords(value))
      ? value
      : shownValue(name, value, known);

  function visit(node: unknown, path: YamlPath, isInRedis: boolean): void {
    if (Array.isArray(node))
      for (const [index, item] of node.entries()) visit(item, [...path, index], isInRedis);
    if (!isMap(node)) return;
    const isOfRedis = isInRedis || parts.containers.has(node);
    const add = (kind: HiddenPlace['kind'], entry: Entry, shown: string): void => {
      found.push({ ...entry, kind, path: [...path, ...entry.path], shown, isOfRedis });
    };
    for (const entry of entriesOf(node, 'env'))
      add('variable', entry, shownVariable(entry.name, entry.value, isOfRedis));
    for (const entry of entriesOf(node, 'httpHeaders'))
      add('request', entry, shownValue(entry.name, entry.value, known));
    if (path.at(-1) === 'httpGet' && typeof node.path === 'string') {
      const bare = hideUrlSecrets(node.path);
      const entry = { name: '', value: node.path, path: ['path'] };
      add('request', entry, known.isWords(bare) ? bare : redactionMark);
    }
    for (const entry of argumentsOf(node)) {
      const before = { argument: entry.name, isProgram: entry.path.join() === 'command,0' };
      add('argument', entry, isOfRedis ? entry.value : shownArgument(entry.value, before, known));
    }
    // An annotation may repeat a whole manifest, or configure an agent.
    for (const entry of entriesOf(node, 'annotations')) {
      const isPlain = !/[{\n]/.test(entry.value) && known.isWords(entry.value);
      add('annotation', entry, isPlain ? entry.value : redactionMark);
    }
    for (const [key, inner] of Object.entries(node)) visit(inner, [...path, key], isOfRedis);
  }

  visit(object, [], false);
  if (isCustomResource(object)) return [...found, ...drawnFields(object, found, known)];
  if (object.kind !== 'ConfigMap') return found;
  for (const entry of entriesOf(object, 'data')) {
    const { name, value } = entry;
    const [isFile, isVariable] = [parts.isFile(object, name), parts.isVariable(object, name)];
    const isReadable = isFile || (isVariable && shownVariable(name, value, true) === value);
    const shown = isReadable ? value : shownFile(name, value, known);
    found.push({ ...entry, kind: 'file', shown, isOfRedis: isReadable });
  }
  for (const entry of entriesOf(object, 'binaryData'))
    found.push({ ...entry, kind: 'file', shown: redactionMark, isOfRedis: false });
  return found;
}

/** Any field of a custom resource may hold a key. Images stay readable. */
function drawnFields(
  { spec }: KubeObject,
  judged: readonly Candidate[],
  known: Known,
): readonly Candidate[] {
  const paths = new Set(judged.map(({ path }) => path.join()));
  const visit = (value: unknown, path: YamlPath): readonly Candidate[] => {
    const name = String(path.findLast((step) => typeof step === 'string'));
    if (/image$/i.test(name) || paths.has(path.join())) return [];
    if (typeof value === 'string') {
      const shown = shownField(name, value, known);
      return shown === value ? [] : [{ kind: 'field', name, value, path, shown, isOfRedis: false }];
    }
    const inner = Array.isArray(value) ? [...value.entries()] : Object.entries(asMap(value));
    return inner.flatMap(([step, one]) => visit(one, [...path, step]));
  };
  return visit(spec, ['spec']);
}

/** `zremrangebyscore`, `POLY1305`. */
const commandOrCipher = /^(?:[a-z]+|[A-Z]+\d*)$/;

/** An operator may take a directive or an ACL rule without the words by which `secretsOf` knows it. */
function shownField(name: string, value: string, known: Known): string {
  if (!/\s/.test(value.trim())) return known.isWords(value) ? value : redactionMark;
  if (isSecretName(name)) return redactionMark;
  return value
    .replaceAll(/(?<=^|\s)>(?![>&/$=])\S+/g, `>${redactionMark}`)
    .replaceAll(/^([ \t]*auth-pass[ \t]+)[^\s$]\S*$/gm, `$1${redactionMark}`)
    .replaceAll(/[^\s"'=]+/g, (word) =>
      known
        .otherRuns(word)
        .some((run) => run.length >= minLiteralLength && !commandOrCipher.test(run))
        ? redactionMark
        : word,
    );
}

type Entry = Pick<HiddenPlace, 'name' | 'value' | 'path'>;

/** The texts of a field that is a map, or a list of names and values. */
function entriesOf(node: JsonMap, field: string): readonly Entry[] {
  const entries = [
    ...Object.entries(asMap(node[field])).map(([name, value]) => ({ name, value, at: [name] })),
    ...asList(node[field])
      .map(asMap)
      .map(({ name, value }, index) => ({ name: String(name), value, at: [index, 'value'] })),
  ];
  return entries.flatMap(({ name, value, at }) =>
    typeof value === 'string' ? { name, value, path: [field, ...at] } : [],
  );
}

function argumentsOf(node: JsonMap): readonly Entry[] {
  const all = ['command', 'args'].flatMap((field) =>
    asList(node[field]).flatMap((value, index) =>
      typeof value === 'string' ? { value, path: [field, index] } : [],
    ),
  );
  return all.map((argument, index) => ({ ...argument, name: all[index - 1]?.value ?? '' }));
}
