/** The values that the chart of one object has, ranked by how likely they are to reach that object. */

import {
  chartContent,
  defaultsIn,
  filesBelow,
  subchartFiles,
} from '../../../kube/helm/chart-content.ts';
import { merged } from '../../../kube/helm/values-tree.ts';
import type { ChartOrigin } from '../../../kube/manifest-source.ts';
import { asMap, fieldAt, isMap, type JsonMap } from '../../../model/json-value.ts';

export type ValuePath = readonly string[];

export interface Assignment {
  readonly path: ValuePath;
  readonly value: unknown;
}

/** Values that are tried together. */
export type Guess = readonly Assignment[];

/** A value as it is now; undefined if only a template names it. */
export interface Known extends Assignment {
  /** The path's last key, as `plain` spells it. */
  readonly key: string;
  /** All the path's keys in that spelling, with dots. */
  readonly name: string;
}

export interface ChartNames {
  /** The likeliest first. */
  readonly all: readonly Known[];
  at(...path: ValuePath): unknown;
}

/** The chart or subchart that a template belongs to. */
export interface OwningChart {
  /** Where this chart's values are among those of the release. */
  readonly prefix: ValuePath;
  /** Includes what the parent charts set. */
  readonly defaults: JsonMap;
  /** The values that the template names, those that only other pods' templates do, and the rest. */
  readonly references: Readonly<Record<'own' | 'foreign' | 'shared', ReadonlySet<string>>>;
}

/** Helm names a subchart's template by the keys of its values: `shop/charts/cache/templates/server.yaml` */
export function owningChart({ release, template }: ChartOrigin): OwningChart {
  const [, charts = '', own] = /^[^/]+((?:\/charts\/[^/]+)*)\/templates\/(.*)/.exec(template) ?? [];
  const prefix = charts.split('/charts/').slice(1);
  let files = chartContent(release.chart);
  let defaults = defaultsIn(files);
  for (const key of prefix) {
    files = subchartFiles(files, key);
    defaults = merged(defaultsIn(files), asMap(defaults[key]));
  }
  const references = {
    own: new Set<string>(),
    foreign: new Set<string>(),
    shared: new Set<string>(),
  };
  for (const [path, read] of filesBelow(files, 'templates/')) {
    const text = read().toString();
    const isForeign =
      path === 'NOTES.txt' || (!/(^|\/)_/.test(path) && /^ +containers:/m.test(text));
    const found = references[path === own ? 'own' : isForeign ? 'foreign' : 'shared'];
    for (const [, name = ''] of text.matchAll(/\.Values\.(\w+(?:\.\w+)*)/g)) found.add(name);
  }
  return { prefix, defaults, references };
}

/** `down-after-milliseconds` and `downAfterMilliseconds` are the same name. */
export function plain(name: string): string {
  return name
    .toLowerCase()
    .replaceAll(/[^a-z0-9]/g, '')
    .replaceAll('slave', 'replica');
}

/** A template that names this many values of one map takes its pods' settings from there. */
const componentUses = 10;
const sidecars = /metrics|exporter|proxy|sysctl|volumepermissions|initcontainer|backup|test/;

/** @param role the names of the object and its container, and the kind of its server */
export function chartNames(
  { references }: OwningChart,
  values: JsonMap,
  role: readonly string[],
): ChartNames {
  const at = (...path: ValuePath) => fieldAt(values, path);
  const { own, shared, foreign } = references;
  const unset = [...new Set([...own, ...shared])]
    .map((name) => name.split('.'))
    .filter((path) => at(...path) === undefined);
  const [inOwn, inShared, inForeign] = [usedBy(own), usedBy(shared), usedBy(foreign)];
  const [ownParts, foreignParts] = [own, foreign].map((names) =>
    Map.groupBy(names, (name) => name.split('.')[0]),
  );
  const words = plain(role.join());
  const ranked = [...pathsIn(values), ...unset].flatMap((path) => {
    const keys = path.map(plain);
    const above = keys.slice(0, -1);
    const isOff = above
      .slice(1)
      .some((_, end) => at(...path.slice(0, end + 1), 'enabled') === false);
    const [ownUses = 0, foreignUses = 0] = [ownParts, foreignParts].map(
      (parts) => parts?.get(path[0])?.length,
    );
    const isOthers =
      (inForeign(path) && !inOwn(path) && !inShared(path)) ||
      (own.size > 0 && ownUses === 0 && foreignUses >= componentUses) ||
      (role.includes('data') && /^sentinel./.test(keys[0] ?? ''));
    if (isOff || isOthers || above.some((key) => sidecars.test(key) && !words.includes(key)))
      return [];
    const score =
      (inOwn(path) ? 4 : inShared(path) ? 3 : 0) +
      (ownUses >= componentUses ? 0.5 : 0) +
      (above.some((key) => words.includes(key) || /redis|valkey/.test(key)) ? 2 : 0) +
      (above.includes('sentinel') ? (role.includes('sentinel') ? 1 : -2) : 0) -
      path.length / 10;
    return { path, value: at(...path), key: keys.at(-1) ?? '', name: keys.join('.'), score };
  });
  return { all: ranked.sort((a, b) => b.score - a.score), at };
}

function pathsIn(value: unknown, path: ValuePath = []): ValuePath[] {
  return Object.entries(asMap(value)).flatMap(([key, inner]) => [
    [...path, key],
    ...pathsIn(inner, [...path, key]),
  ]);
}

/** Whether the references name a value, a part of it, or a map above it. */
function usedBy(references: ReadonlySet<string>): (path: ValuePath) => boolean {
  const starts = (path: ValuePath) => path.map((_, end) => path.slice(0, end + 1).join('.'));
  const holders = new Set([...references].flatMap((name) => starts(name.split('.'))));
  return (path) => holders.has(path.join('.')) || starts(path).some((one) => references.has(one));
}

export function valuesMatching({ all }: ChartNames, key: RegExp): readonly Known[] {
  return all.filter((one) => key.test(one.key));
}

/** Turns on the feature whose map is at `path`, if it has a switch that is off. */
export function switchedOn({ at }: ChartNames, path: ValuePath): Guess {
  return ['enabled', 'enable', 'create'].flatMap((key) =>
    at(...path, key) === false ? { path: [...path, key], value: true } : [],
  );
}

/** One assignment for each value that is no map, so that the maps keep their other keys. */
export function leaves(path: ValuePath, value: unknown): Guess {
  if (!isMap(value) || Object.keys(value).length === 0) return [{ path, value }];
  return Object.entries(value).flatMap(([key, inner]) => leaves([...path, key], inner));
}

/** A word in the type that the value has now. Helm prints a number from a million on as `1e+06`. */
export function typedLike(old: unknown, word: string): unknown {
  if (typeof old === 'boolean' && /^(yes|no)$/.test(word)) return word === 'yes';
  return typeof old === 'number' && /^(0|[1-9]\d{0,5})$/.test(word) ? Number(word) : word;
}
