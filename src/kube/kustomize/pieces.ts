/**
 * Collects what the user wrote for a built object. kustomize's origin annotations name only the file
 * that declares an object: no line, no patch's field and no file of a generator.
 */
import { readFileSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { asList, asMap, asText, fieldAt, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { parseYaml, type YamlDocument, type YamlPath } from '../../model/yaml/document.ts';
import { goPattern } from '../../platform/go-pattern.ts';
import { isFile } from '../place.ts';
import { kustomizationNames, withoutHash } from './words.ts';

/** A value in a YAML text. */
export interface YamlLocation {
  readonly document: number;
  readonly path: YamlPath;
}

/** A text of the user's that gives an object some of its fields. */
export interface Piece {
  /**
   * `resource` and `generator` declare the object. `merge` is a strategic merge patch, and
   * `operation` one step of a JSON patch. `replicas` and `image` are entries of a kustomization.
   * `file`, `literal` and `env` are the sources of a generator's keys.
   */
  readonly form:
    | 'resource'
    | 'generator'
    | 'merge'
    | 'operation'
    | 'replicas'
    | 'image'
    | 'file'
    | 'literal'
    | 'env';
  readonly file: string;
  /** Absent for `file` and `env`, which are no YAML. */
  readonly spot?: YamlLocation;
  /** For an inline patch: the place within the text at `spot`. */
  readonly inner?: YamlLocation;
  /** The line of an `env`, from 0. */
  readonly line?: number;
  /** Where `value` goes in the object. A JSON patch's `-` stands for the end of a list. */
  readonly at: YamlPath;
  readonly value: unknown;
}

export type ReadText = (file: string) => string;

/** An object on its way from a base to the overlay. */
interface Traced {
  kind: string;
  /** The present name is last. A patch may use any of them. */
  readonly names: string[];
  readonly namespaces: string[];
  pieces: Piece[];
}

interface Tracing {
  readonly read: ReadText;
  /** Files without any of these words are not parsed. */
  readonly kinds: readonly string[];
  /** The folders above the present one, against cycles. */
  readonly above: readonly string[];
}

/** A kustomization that is being applied to the objects so far. */
interface Step extends Tracing {
  readonly file: string;
  readonly fields: JsonMap;
  readonly objects: Traced[];
}

/** Gives the pieces of each object that `folder` built, in the order in which kustomize applies them. */
export function pieceFinder(
  folder: string,
  read: ReadText = textOf,
): (object: KubeObject) => readonly Piece[] {
  const ofKinds = new Map<string, readonly Traced[]>();
  return ({ kind, metadata: { name, namespace } }) => {
    // A patch may have changed the kind.
    const kinds = kind === 'StatefulSet' ? [kind, 'Deployment'] : [kind];
    const traced = ofKinds.get(kind) ?? trace(folder, [], { read, kinds, above: [] });
    ofKinds.set(kind, traced);
    const named = [name, withoutHash(name)].flatMap((wanted) =>
      traced.filter((other) => other.kind === kind && other.names.at(-1) === wanted),
    );
    return (
      (named.find(({ namespaces }) => namespaces.at(-1) === namespace) ?? named[0])?.pieces ?? []
    );
  };
}

export function kustomizationIn(folder: string): string | undefined {
  return kustomizationNames.map((name) => join(folder, name)).find(isFile);
}

export function textOf(file: string): string {
  return isFile(file) ? readFileSync(file, 'utf8') : '';
}

/** None for a text that only kustomize can parse. */
export function parsed(text: string): readonly YamlDocument[] {
  try {
    return parseYaml(text, '', 'kustomize');
  } catch (error) {
    if (error instanceof UsageError) return [];
    throw error;
  }
}

/** @param objects those of the parent, on which a component works */
function trace(folder: string, objects: Traced[], tracing: Tracing): Traced[] {
  const found = kustomizationIn(folder);
  if (found === undefined) return objects;
  const real = realpathSync(folder);
  if (tracing.above.includes(real)) return objects;
  const file = join(real, basename(found));
  const fields = asMap(parsed(tracing.read(file))[0]?.value);
  const step = { ...tracing, above: [...tracing.above, real], file, fields, objects };
  const paths = (...lists: readonly unknown[]) =>
    lists.flatMap(asList).map((entry) => resolve(real, String(entry)));
  for (const path of paths(fields.resources, fields.bases))
    objects.push(...(isFile(path) ? resourcesIn(path, step) : trace(path, [], step)));
  generate(step, 'configMapGenerator', 'ConfigMap');
  generate(step, 'secretGenerator', 'Secret');
  for (const path of paths(fields.components)) trace(path, objects, step);
  patch(step, 'patchesStrategicMerge');
  patch(step, 'patches');
  const [prefix, suffix] = [fields.namePrefix, fields.nameSuffix].map((text) => asText(text) ?? '');
  for (const { names, namespaces } of objects) {
    names.push(`${prefix}${names.at(-1)}${suffix}`);
    if (fields.namespace) namespaces.push(String(fields.namespace));
  }
  patch(step, 'patchesJson6902');
  override(step);
  return objects;
}

function newObject(kind: unknown, metadata: unknown, pieces: Piece[]): Traced {
  const { name, namespace } = asMap(metadata);
  const namespaces = namespace ? [String(namespace)] : [];
  return { kind: String(kind), names: [String(name)], namespaces, pieces };
}

function resourcesIn(file: string, { read, kinds }: Tracing): readonly Traced[] {
  const text = read(file);
  if (!kinds.some((kind) => text.includes(kind))) return [];
  return parsed(text).flatMap((whole, document) => {
    const { items } = asMap(whole.value);
    const paths = Array.isArray(items) ? items.map((_, index) => ['items', index]) : [[]];
    return paths.map((path) => {
      const value = asMap(fieldAt(whole.value, path));
      const piece: Piece = { form: 'resource', file, spot: { document, path }, at: [], value };
      return newObject(value.kind, value.metadata, [piece]);
    });
  });
}

function generate(step: Step, field: string, kind: string): void {
  const { file, fields, objects, kinds } = step;
  for (const [index, entry] of kinds.includes(kind) ? asList(fields[field]).entries() : []) {
    const spot = { document: 0, path: [field, index] };
    const { name, behavior } = asMap(entry);
    const pieces: Piece[] = [
      { form: 'generator', file, spot, at: [], value: { metadata: { name }, data: {} } },
      ...generatedKeys(step, asMap(entry), spot.path),
    ];
    const [old] = ['merge', 'replace'].includes(String(behavior))
      ? selected(objects, { ...asMap(entry), kind })
      : [];
    if (old) old.pieces = behavior === 'merge' ? [...old.pieces, ...pieces] : pieces;
    else objects.push(newObject(kind, entry, pieces));
  }
}

/** The env files of a generator's entry. */
export function envFilesOf(entry: JsonMap): string[] {
  return [...asList(entry.envs), ...(entry.env ? [entry.env] : [])].map(String);
}

/** An item of a generator's `files`: `KEY=PATH`, or a path whose last part is the key. */
export function keyedFile(item: unknown): { readonly key: string; readonly name: string } {
  const [, key, name = ''] = /^(?:([^=]+)=)?(.*)$/s.exec(String(item)) ?? [];
  return { key: key ?? basename(name), name };
}

function generatedKeys({ file, read }: Step, entry: JsonMap, path: YamlPath): readonly Piece[] {
  const pathOf = (name: unknown) => resolve(dirname(file), String(name));
  const ofEnvs = envFilesOf(entry)
    .map(pathOf)
    .flatMap((source) =>
      read(source)
        .split(/\r?\n/)
        .flatMap((text, line): Piece[] => {
          const [, key, value] = /^\s*([^#=\s][^=]*)=(.*)/.exec(text) ?? [];
          return key ? [{ form: 'env', file: source, line, at: ['data', key], value }] : [];
        }),
    );
  const ofLiterals = asList(entry.literals).flatMap((text, index): Piece[] => {
    const [, key, , value] = /^([^=]+)=(["']?)(.*)\2$/s.exec(String(text)) ?? [];
    const spot = { document: 0, path: [...path, 'literals', index] };
    return key ? [{ form: 'literal', file, spot, at: ['data', key], value }] : [];
  });
  const ofFiles = asList(entry.files).map((text): Piece => {
    const { key, name } = keyedFile(text);
    const source = pathOf(name);
    return { form: 'file', file: source, at: ['data', key], value: read(source) };
  });
  return [...ofEnvs, ...ofLiterals, ...ofFiles];
}

/** Selectors of labels and annotations are left to the comparison with the built value. */
function selected(objects: readonly Traced[], { kind, name, namespace }: JsonMap): Traced[] {
  const fits = (pattern: unknown, texts: readonly string[]): boolean =>
    !pattern ||
    texts.length === 0 ||
    texts.some((text) => text === pattern || goPattern(`^(?:${pattern})$`)?.test(text));
  return objects.filter(
    (object) =>
      fits(kind, [object.kind]) && fits(name, object.names) && fits(namespace, object.namespaces),
  );
}

function patch(step: Step, field: string): void {
  for (const [index, entry] of asList(step.fields[field]).entries()) {
    const { target, options, ...source } = asMap(entry);
    const given = String(source.path ?? source.patch ?? entry);
    const path = resolve(dirname(step.file), given);
    const isInline = !isFile(path);
    const outer = { document: 0, path: [field, index, ...(source.patch ? ['patch'] : [])] };
    for (const [document, { value }] of parsed(isInline ? given : step.read(path)).entries()) {
      const placed = (below: YamlPath) => {
        const spot = { document, path: below };
        return isInline ? { file: step.file, spot: outer, inner: spot } : { file: path, spot };
      };
      const { kind, metadata } = asMap(value);
      const wanted = target ? asMap(target) : { ...asMap(metadata), kind };
      const objects = selected(step.objects, wanted);
      // An object of a remote base or a chart first shows in a patch.
      if (objects.length === 0 && wanted.kind && wanted.name) {
        objects.push(newObject(wanted.kind, wanted, []));
        step.objects.push(...objects);
      }
      const pieces: readonly Piece[] = Array.isArray(value)
        ? operationsIn(value, placed)
        : [{ form: 'merge', ...placed([]), at: [], value }];
      const written = (...at: readonly string[]) =>
        asText(pieces.findLast((piece) => piece.at.join() === at.join())?.value);
      const { allowKindChange, allowNameChange } = asMap(options);
      const newName = allowNameChange ? asMap(metadata).name : written('metadata', 'name');
      for (const object of objects) {
        object.pieces.push(...pieces);
        object.kind = asText(allowKindChange ? kind : written('kind')) ?? object.kind;
        if (newName) object.names.push(String(newName));
      }
    }
  }
}

function operationsIn(
  operations: readonly unknown[],
  placed: (below: YamlPath) => Pick<Piece, 'file' | 'spot' | 'inner'>,
): readonly Piece[] {
  return operations.map(asMap).flatMap(({ op, path, value }, index): Piece[] => {
    if (op !== 'add' && op !== 'replace') return [];
    const at = String(path)
      .split('/')
      .slice(1)
      .map((key) =>
        /^\d+$/.test(key) ? Number(key) : key.replaceAll('~1', '/').replaceAll('~0', '~'),
      );
    return [{ form: 'operation', ...placed([index, 'value']), at, value }];
  });
}

/** `replicas` and `images` win over every patch of their kustomization. */
function override({ file, fields, objects }: Step): void {
  for (const [index, { name, count }] of asList(fields.replicas).map(asMap).entries()) {
    const spot = { document: 0, path: ['replicas', index, 'count'] };
    for (const { pieces } of objects.filter(({ names }) => names.includes(String(name))))
      pieces.push({ form: 'replicas', file, spot, at: ['spec', 'replicas'], value: count });
  }
  for (const [index, { name, newName }] of asList(fields.images).map(asMap).entries()) {
    const spot = { document: 0, path: ['images', index] };
    for (const { pieces } of objects)
      pieces.push({ form: 'image', file, spot, at: ['image'], value: newName ?? name });
  }
}
