import { posix } from 'node:path';
import type { Position } from '../../../model/errors.ts';
import { asList, asMap, asText, isMap, type JsonMap } from '../../../model/json-value.ts';
import { type Declaration, nameOf, type Repository } from '../repository.ts';
import { parseValues } from '../values.ts';
import { Layout, type Route } from './layout.ts';

export interface Patch {
  readonly position: Position;
  /** Its file from the root; null when it is inline. */
  readonly file: string | null;
  /** What it merges; null for a JSON patch, whose `paths` say what it changes. */
  readonly merge: JsonMap | null;
  readonly paths: readonly string[];
}

/** The patches on a route that aim at the object, in the order in which they are applied. */
export function patchesOf(repository: Repository, route: Route, object: Declaration): Patch[] {
  const layout = Layout.of(repository);
  const components = (overlay: Declaration) =>
    asList(overlay.value.components)
      .map((entry) => layout.pathIn(overlay, entry))
      .flatMap((folder) => layout.overlays.filter(({ file }) => posix.dirname(file) === folder));
  const overlays = new Set(route.overlays.flatMap((one) => [...components(one), one]));
  const owners = [
    ...[...overlays].map((owner) => ({ owner, prefix: [] as string[] })),
    ...(route.applier ? [{ owner: route.applier, prefix: ['spec'] }] : []),
  ];
  return owners.flatMap(({ owner, prefix }) =>
    ['patchesStrategicMerge', 'patches', 'patchesJson6902'].flatMap((field) => {
      const holder = prefix.length > 0 ? asMap(owner.value.spec) : owner.value;
      return asList(holder[field]).flatMap((entry, index): Patch[] => {
        const { path, patch, target } = asMap(entry);
        const file = layout.pathIn(owner, path ?? entry);
        const text = (file === null ? asText(patch ?? entry) : repository.text(file)) ?? '';
        const inline = isMap(entry) && entry.kind !== undefined ? entry : parseValues(text);
        const merges =
          file === null
            ? inline
              ? [inline]
              : []
            : repository.declarations(file).map(({ value }) => value);
        const position = owner.at([...prefix, field, index]);
        if (isMap(target) && !isTarget(target, object)) return [];
        if (merges.length === 0) {
          const paths = [...text.matchAll(/\bpath"?\s*:\s*["']?([^\s"',}]*)/g)].map(
            (one) => one[1] ?? '',
          );
          return isMap(target) ? [{ position, file, merge: null, paths }] : [];
        }
        const isNamed = (value: JsonMap) =>
          value.kind === object.value.kind && nameOf({ value }) === nameOf(object);
        return merges
          .filter((merge) => isMap(target) || isNamed(merge))
          .map((merge) => ({
            position,
            file,
            merge,
            paths: Object.keys(asMap(merge.spec)).map((key) => `/spec/${key}`),
          }));
      });
    }),
  );
}

/** As kustomize patches a custom resource: maps are merged, lists replaced, and null deletes. */
export function patched(base: JsonMap, patch: JsonMap): JsonMap {
  const { $patch: directive, ...rest } = patch;
  const result = new Map(Object.entries(directive === 'replace' ? {} : base));
  for (const [key, value] of Object.entries(rest)) {
    if (value === null || asMap(value).$patch === 'delete') result.delete(key);
    else result.set(key, isMap(value) ? patched(asMap(result.get(key)), value) : value);
  }
  return Object.fromEntries(result);
}

function isTarget(target: JsonMap, object: Declaration): boolean {
  const { labels, annotations } = asMap(object.value.metadata);
  const group = String(object.value.apiVersion).split('/')[0] ?? '';
  return (
    isMatch(target.kind, String(object.value.kind)) &&
    isMatch(target.group, group) &&
    isMatch(target.name, nameOf(object)) &&
    isSelected(target.labelSelector, asMap(labels)) &&
    isSelected(target.annotationSelector, asMap(annotations))
  );
}

/**
 * A target is a regular expression. Alternatives and `.*` are compared as text, because an
 * expression from a repository could take any time; any other one is taken to match.
 */
function isMatch(pattern: unknown, name: string): boolean {
  if (typeof pattern !== 'string' || pattern === '') return true;
  const bare = pattern.replace(/^\^?\(?(.*?)\)?\$?$/s, '$1');
  return bare.split('|').some((alternative) => {
    const [start = '', ...rest] = alternative.split('.*');
    if (![start, ...rest].every((part) => /^[\w.-]*$/.test(part))) return true;
    if (rest.length === 0) return name === start;
    const hasAll = rest.every((part) => name.includes(part));
    return hasAll && name.startsWith(start) && name.endsWith(rest.at(-1) ?? '');
  });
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
