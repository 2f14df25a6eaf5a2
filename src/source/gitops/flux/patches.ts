import { posix } from 'node:path';
import { asList, asMap, asText, isMap, type JsonMap } from '../../../model/json-value.ts';
import { parseYaml, type YamlPath } from '../../../model/yaml/document.ts';
import { goPattern } from '../../../platform/go-pattern.ts';
import { type Declaration, nameOf, type Repository } from '../repository.ts';
import { Layout, type Route } from './layout.ts';

export interface Patch {
  /** The kustomization or Flux Kustomization that lists it, and where. */
  readonly owner: Declaration;
  readonly field: YamlPath;
  /** Its file from the root; null when it is inline. */
  readonly file: string | null;
  /** What it merges, or else the operations of a JSON patch. Neither if its target is unreadable. */
  readonly merge: JsonMap | null;
  readonly operations?: readonly JsonMap[];
  /** The merge patch may give the object its own name. */
  readonly renames?: boolean;
  /** The entry of a generator that merges into the object or replaces it. */
  readonly generator?: JsonMap;
  /** What it changes, as JSON pointers. */
  readonly paths: readonly string[];
}

const generatorFields: Readonly<Record<string, string>> = {
  configMapGenerator: 'ConfigMap',
  secretGenerator: 'Secret',
};

/** The kustomizations on a route with their components, in the order in which they patch. */
export function overlaysOn(layout: Layout, { overlays, applier }: Route): Declaration[] {
  const seen = new Set<Declaration>();
  const withComponents = (one: Declaration | null): Declaration[] => {
    if (one === null || seen.has(one)) return [];
    seen.add(one);
    return [...layout.componentsOf(one).flatMap(withComponents), one];
  };
  return [...overlays, ...(applier ? layout.componentsOf(applier) : [])].flatMap(withComponents);
}

/** The patches on a route that aim at the object, in the order in which they are applied. */
export function patchesOf(repository: Repository, route: Route, object: Declaration): Patch[] {
  const layout = Layout.of(repository);
  const overlays = overlaysOn(layout, route);
  const owners = [
    ...overlays.map((owner) => ({ owner, prefix: [] as string[] })),
    ...(route.applier ? [{ owner: route.applier, prefix: ['spec'] }] : []),
  ];
  const own = identityOf(object);
  const applied = route.applier && layout.folderOf(route.applier);
  // A kustomization changes identities after its patches, but before its patchesJson6902. Flux adds
  // its own patches to the kustomization that it applies.
  const identitiesAt = (level: number, field: string) => {
    const before =
      field === 'patchesJson6902'
        ? overlays.slice(0, level + 1)
        : overlays.slice(0, level).filter(({ file }) => posix.dirname(file) !== applied);
    const identities = [own];
    for (const { value } of before) identities.push(transformed(identities.at(-1) ?? own, value));
    return identities;
  };
  const fields = [
    ...Object.keys(generatorFields),
    'patchesStrategicMerge',
    'patches',
    'patchesJson6902',
  ];
  return owners.flatMap(({ owner, prefix }, level) =>
    fields.flatMap((name) => {
      const holder = prefix.length > 0 ? asMap(owner.value.spec) : owner.value;
      return asList(holder[name]).flatMap((entry, index): Patch[] => {
        const place = { owner, field: [...prefix, name, index] };
        const identities = identitiesAt(level, name);
        if (name in generatorFields) {
          const generator = asMap(entry);
          const isChange =
            generatorFields[name] === object.value.kind &&
            ['merge', 'replace'].includes(String(generator.behavior)) &&
            identities.some((one) => one.name === generator.name) &&
            (!generator.namespace ||
              identities.some((one) => one.namespace === generator.namespace));
          return isChange ? [{ ...place, file: null, merge: null, generator, paths: [''] }] : [];
        }
        const { path, patch, target } = asMap(entry);
        const isAimed = !isMap(target) || isTarget(target, object, identities.at(-1) ?? own);
        if (isAimed === false) return [];
        const file = layout.pathIn(owner, path ?? entry);
        const text = (file === null ? asText(patch ?? entry) : repository.text(file)) ?? '';
        const inline = () =>
          isMap(entry) && (entry.kind ?? Array.isArray(patch))
            ? [patch ?? entry]
            : documentsIn(text);
        const merges =
          file === null
            ? inline().filter(isMap)
            : repository.declarations(file).map(({ value }) => value);
        if (merges.length === 0) {
          if (!isMap(target)) return [];
          const operations = asList(inline()[0]).map(asMap);
          const isRead = operations.length > 0;
          const paths = isRead ? operations.map((one) => String(one.path)) : [''];
          return [{ ...place, file, merge: null, paths, ...(isAimed && isRead && { operations }) }];
        }
        const isNamed = (value: JsonMap) =>
          value.kind === object.value.kind &&
          identities.some(({ name }) => name === nameOf({ value })) &&
          identities.some(
            ({ namespace }) => namespace === (asMap(value.metadata).namespace || own.namespace),
          );
        return merges
          .filter((merge) => isMap(target) || isNamed(merge))
          .map((merge) => ({
            ...place,
            file,
            merge: isAimed ? merge : null,
            renames: asMap(asMap(entry).options).allowNameChange === true,
            paths: pathsOf(merge),
          }));
      });
    }),
  );
}

/** The first two levels of a merge patch. Its metadata only finds the object. */
function pathsOf({ metadata, ...rest }: JsonMap): string[] {
  if (rest.$patch) return [''];
  return Object.entries(rest).flatMap(([field, inner]) =>
    isMap(inner) && !inner.$patch
      ? Object.keys(inner).map((key) => `/${field}/${key}`)
      : `/${field}`,
  );
}

function documentsIn(text: string): unknown[] {
  try {
    return parseYaml(text, '', 'kubernetes').map(({ value }) => value);
  } catch {
    return [];
  }
}

/** The object after a patch; null for one that deletes it, or that cannot be applied here. */
export function afterPatch(object: JsonMap, { merge, operations, renames }: Patch): JsonMap | null {
  if (merge === null) return operations?.reduce<JsonMap | null>(afterOperation, object) ?? null;
  // The patch's own identity only finds the object.
  const { apiVersion, kind, metadata, ...rest } = merge;
  const { name, namespace, ...marks } = asMap(metadata);
  return rest.$patch
    ? null
    : patched(object, { ...rest, metadata: { ...marks, ...(renames && name ? { name } : {}) } });
}

/** Null for `move`, `copy` and `test`, and for a path that the object lacks. */
function afterOperation(object: JsonMap | null, { op, path, value }: JsonMap): JsonMap | null {
  if (object === null || !['add', 'replace', 'remove'].includes(String(op))) return null;
  const [, ...keys] = String(path)
    .split('/')
    .map((key) => key.replaceAll('~1', '/').replaceAll('~0', '~'));
  const added = op === 'remove' ? [] : [value];
  const change = (parent: unknown, [key = '', ...rest]: readonly string[]): unknown => {
    const isList = Array.isArray(parent);
    if (!isList && !isMap(parent)) return undefined;
    const inner = rest.length > 0 ? [change(Reflect.get(parent, key), rest)] : added;
    if (inner.includes(undefined)) return undefined;
    if (!isList) {
      const { [key]: _, ...others } = parent;
      return inner.length > 0 ? { ...parent, [key]: inner[0] } : others;
    }
    const index = key === '-' ? parent.length : Number(key);
    const removed = op === 'add' && rest.length === 0 ? 0 : 1;
    return index + removed <= parent.length
      ? parent.toSpliced(index, removed, ...inner)
      : undefined;
  };
  const result = keys.length > 0 && change(object, keys);
  return isMap(result) ? result : null;
}

/** What a target selects an object by, and a kustomization can change. */
interface Identity {
  readonly name: string;
  readonly namespace: string;
  readonly labels: JsonMap;
  readonly annotations: JsonMap;
}

function identityOf(object: Declaration): Identity {
  const { namespace, labels, annotations } = asMap(object.value.metadata);
  return {
    name: nameOf(object),
    namespace: asText(namespace) || 'default',
    labels: asMap(labels),
    annotations: asMap(annotations),
  };
}

function transformed(before: Identity, kustomization: JsonMap): Identity {
  const { namePrefix, nameSuffix, namespace, labels, commonLabels, commonAnnotations } =
    kustomization;
  const added = [...asList(labels).map((one) => asMap(one).pairs), commonLabels].map(asMap);
  return {
    name: `${namePrefix ?? ''}${before.name}${nameSuffix ?? ''}`,
    namespace: asText(namespace) || before.namespace,
    labels: Object.fromEntries([before.labels, ...added].flatMap(Object.entries)),
    annotations: { ...before.annotations, ...asMap(commonAnnotations) },
  };
}

/** As kustomize patches a custom resource: maps are merged, lists replaced, and null deletes. */
function patched(base: JsonMap, patch: JsonMap): JsonMap {
  const { $patch: directive, ...rest } = patch;
  const result = new Map(Object.entries(directive === 'replace' ? {} : base));
  for (const [key, value] of Object.entries(rest)) {
    if (value === null || asMap(value).$patch === 'delete') result.delete(key);
    else result.set(key, isMap(value) ? patched(asMap(result.get(key)), value) : value);
  }
  return Object.fromEntries(result);
}

/**
 * Null when that depends on an expression that cannot be evaluated.
 * kustomize accepts the original name and namespace as well as the current ones.
 */
function isTarget(target: JsonMap, object: Declaration, current: Identity): boolean | null {
  const original = identityOf(object);
  const [version = '', group = ''] = String(object.value.apiVersion).split('/').reverse();
  const results = [
    isMatch(target.kind, String(object.value.kind)),
    isMatch(target.group, group),
    isMatch(target.version, version),
    isMatch(target.name, original.name, current.name),
    isMatch(target.namespace, original.namespace, current.namespace),
    isSelected(target.labelSelector, current.labels),
    isSelected(target.annotationSelector, current.annotations),
  ];
  if (results.includes(false)) return false;
  return results.includes(null) ? null : true;
}

/** A target is a regular expression. Null for one that cannot be evaluated. */
function isMatch(pattern: unknown, ...names: readonly string[]): boolean | null {
  if (typeof pattern !== 'string' || pattern === '') return true;
  if (/^[\w-]+$/.test(pattern)) return names.includes(pattern);
  const expression = goPattern(`^(?:${pattern})$`);
  return expression && names.some((name) => expression.test(name));
}

function isSelected(selector: unknown, labels: JsonMap): boolean {
  const terms = asText(selector)?.match(/(?:\([^()]*\)|[^,])+/g) ?? [];
  return terms.every((term) => {
    const [, not, key = '', operator, list = ''] =
      /^(!?)\s*([\w./-]+)\s*(!=|==?|notin\b|in\b)?(.*)$/s.exec(term.trim()) ?? [];
    if (operator === undefined) return Object.hasOwn(labels, key) === (not === '');
    const isIn = (list.match(/[\w.-]+/g) ?? ['']).some((value) => value === labels[key]);
    return isIn === (operator !== '!=' && operator !== 'notin');
  });
}
