import { UsageError } from '../model/errors.ts';
import {
  asMap,
  asText,
  canonicalJson,
  describeValue,
  isMap,
  type JsonMap,
} from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { parseYaml, type YamlDocument, type YamlPath } from '../model/yaml/document.ts';
import {
  formatPosition,
  type ManifestDocument,
  objectError,
  objectName,
  positionOf,
  rememberSource,
} from './manifest-source.ts';
import { withoutNullFields } from './null-fields.ts';
import { generatedHookName } from './sync-annotations.ts';

/** `lenient` puts the error of a malformed object off until `throwParseError`; it may be left out. */
export type Parsing = 'strict' | 'lenient';

const parseErrors = new WeakMap<KubeObject, UsageError>();

export function throwParseError(object: KubeObject): void {
  const error = parseErrors.get(object);
  if (error) throw error;
}

/**
 * The Kubernetes objects in a YAML or JSON text; lists are split into their items.
 * @throws UsageError with the position, for a syntax error and for an object without apiVersion,
 * kind or metadata.name
 */
export function parseManifests(
  text: string,
  file: string,
  parsing: Parsing = 'strict',
): KubeObject[] {
  const read: Reader = parsing === 'strict' ? strictly : leniently;
  return documentsOf(text, file).flatMap((document) => {
    const note = () => templateNote(text, document.positionOf([]).line);
    return read({ ...document, templateNote: note }, [], document.value);
  });
}

function documentsOf(text: string, file: string): YamlDocument[] {
  try {
    return parseYaml(text, file, 'kubernetes');
  } catch (error) {
    if (!(error instanceof UsageError) || error.position === null) throw error;
    const { problem, position, kind } = error;
    const note = templateNote(text, position.line);
    throw new UsageError(note + problem, { position, ...(kind && { kind }) });
  }
}

/** Helm names the template in a comment above each document, or above the template's own `---`. */
function templateNote(text: string, line: number): string {
  if (!text.includes('# Source: ')) return '';
  const above = text.split(/\r\n?|\n/, line);
  const start = above.findLastIndex((own) => own.startsWith('---'));
  const [, template] =
    /^# Source: (.+)/m.exec(above.slice(Math.max(0, start - 1)).join('\n')) ?? [];
  return template === undefined ? '' : `from ${template}: `;
}

type Reader = (document: ManifestDocument, prefix: YamlPath, value: unknown) => KubeObject[];

function strictly(document: ManifestDocument, prefix: YamlPath, value: unknown): KubeObject[] {
  return objectsOf(document, prefix, value, strictly);
}

/** A malformed object gets a kind and a name, by which it can be chosen and listed. */
function leniently(document: ManifestDocument, prefix: YamlPath, value: unknown): KubeObject[] {
  try {
    return objectsOf(document, prefix, value, leniently);
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    const given = asMap(value);
    const metadata = asMap(given.metadata);
    const { file, line } = document.positionOf(prefix);
    const object: KubeObject = {
      ...given,
      apiVersion: asText(given.apiVersion) ?? '',
      kind: asText(given.kind) || 'document',
      metadata: {
        ...metadata,
        name: asText(metadata.name) || asText(metadata.generateName) || `${file}:${line}`,
      },
    };
    rememberSource(object, { document, prefix });
    parseErrors.set(object, error);
    return [object];
  }
}

/**
 * The objects, without repetitions. A folder may contain the same object twice, which kubectl
 * applies twice without harm.
 * @throws UsageError for two different objects with the same group, kind, namespace and name,
 * because the second would silently win
 */
export function eachOnce(objects: readonly KubeObject[]): KubeObject[] {
  const seen = new Map<string, KubeObject>();
  for (const object of objects) {
    const { namespace, name } = object.metadata;
    const group = object.apiVersion.includes('/') ? object.apiVersion.split('/')[0] : '';
    const key = [group, object.kind, namespace ?? '', name].join('|');
    const first = seen.get(key);
    if (first && canonicalJson(first) === canonicalJson(object)) continue;
    if (first) {
      throw objectError(
        object,
        ['metadata', 'name'],
        `defined twice with different content; the first is at ${formatPosition(positionOf(first, ['metadata', 'name']))}`,
      );
    }
    seen.set(key, object);
  }
  return [...seen.values()];
}

function objectsOf(
  document: ManifestDocument,
  prefix: YamlPath,
  value: unknown,
  readItem: Reader,
): KubeObject[] {
  const note = () => document.templateNote?.() ?? '';
  const fail = (path: YamlPath, message: string) =>
    new UsageError(note() + message, {
      position: document.positionOf([...prefix, ...path]),
    });
  if (!isMap(value)) {
    throw fail([], `expected a Kubernetes object (a map), got ${describeValue(value)}`);
  }
  if (prefix.length === 0 && value.kind === undefined && value.metadata === undefined) {
    throw new UsageError(
      `${note()}not a Kubernetes object: it has no kind. If the file is no manifest (Helm values, a plan), move it out of the folder, or name only the manifests: --manifests FILE --manifests 'GLOB'`,
      { position: document.positionOf([]), kind: 'not-a-manifest' },
    );
  }
  const kind = requireText(value, 'kind', fail);
  requireText(value, 'apiVersion', fail);
  if (kind.endsWith('List') && value.items !== undefined) {
    const items = value.items ?? [];
    if (!Array.isArray(items)) {
      throw fail(['items'], `${kind}: items must be a list, got ${describeValue(items)}`);
    }
    return items.flatMap((item, index) => readItem(document, [...prefix, 'items', index], item));
  }
  const metadata = value.metadata;
  if (!isMap(metadata)) {
    throw fail(['metadata'], `${kind} without a name: metadata must be a map with a name`);
  }
  const name = metadata.name ?? generatedHookName(value);
  if (typeof name !== 'string' || name === '') {
    throw fail(
      ['metadata', 'name'],
      metadata.generateName === undefined
        ? `${kind} without a name: metadata.name must be text, got ${describeValue(name)}`
        : `${kind} with generateName: give it a fixed metadata.name, so that it can be found again`,
    );
  }
  const given = withoutNullFields(value);
  const object: KubeObject = {
    ...given,
    apiVersion: value.apiVersion as string,
    kind,
    metadata: { ...asMap(given.metadata), name, ...textsOf(metadata) },
  };
  rememberSource(object, { document, prefix });
  checkMetadata(object);
  return [object];
}

/** `app:` without a value is an empty text, as for the API server. */
function textsOf(metadata: JsonMap): JsonMap {
  const given = ['labels', 'annotations'].filter((field) => isMap(metadata[field]));
  return Object.fromEntries(
    given.map((field) => {
      const texts = Object.entries(asMap(metadata[field])).map(([key, value]) => [
        key,
        value ?? '',
      ]);
      return [field, Object.fromEntries(texts)];
    }),
  );
}

function requireText(
  value: JsonMap,
  field: 'kind' | 'apiVersion',
  fail: (path: YamlPath, message: string) => UsageError,
): string {
  const text = value[field];
  if (typeof text === 'string' && text !== '') return text;
  throw fail([field], `not a Kubernetes object: ${field} must be text, got ${describeValue(text)}`);
}

/** Labels and annotations must be text; `app: 1` and `cluster: yes` are common mistakes. */
function checkMetadata(object: KubeObject): void {
  for (const field of ['labels', 'annotations'] as const) {
    const entries: unknown = object.metadata[field];
    if (entries === undefined) continue;
    if (!isMap(entries)) {
      throw objectError(
        object,
        ['metadata', field],
        `metadata.${field} must be a map, got ${describeValue(entries)}`,
      );
    }
    for (const [key, value] of Object.entries(entries)) {
      if (typeof value === 'string') continue;
      throw objectError(
        object,
        ['metadata', field, key],
        `metadata.${field}: ${key} must be text, got ${describeValue(value)}; put it in quotes`,
      );
    }
  }
  const { namespace } = object.metadata;
  if (namespace !== undefined && typeof namespace !== 'string') {
    throw objectError(
      object,
      ['metadata', 'namespace'],
      `metadata.namespace must be text, got ${describeValue(namespace)}`,
    );
  }
  if (object.kind === 'Kustomization' && object.apiVersion.startsWith('kustomize.config.k8s.io')) {
    throw objectError(
      object,
      ['kind'],
      `${objectName(object)} is not an object of a cluster; give its folder instead of the file`,
    );
  }
}
