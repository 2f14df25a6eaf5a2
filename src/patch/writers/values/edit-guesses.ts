/** Values that may make given edits of the rendered objects: those with a field's name or content. */
import { isDeepStrictEqual } from 'node:util';
import { asList, asMap, canonicalJson, fieldAt, isMap } from '../../../model/json-value.ts';
import type { YamlPath } from '../../../model/yaml/document.ts';
import { alignment } from '../../alignment.ts';
import { applyEdits, type Edit, type ObjectEdit } from '../../edits.ts';
import {
  type ChartNames,
  type Guess,
  type Known,
  leaves,
  plain,
  switchedOn,
  typedLike,
  type ValuePath,
  valuesMatching,
} from './names.ts';

/** A field of a container, a pod or an object, before and after the edits. */
export interface FieldChange {
  readonly of: 'container' | 'pod' | 'object';
  readonly field: string;
  readonly before: unknown;
  readonly after: unknown;
}

/** What charts call a field, beside its own name. */
const synonyms: Readonly<Record<string, string>> = {
  replicas: 'replicacount|nodes',
  strategy: '(update|deployment)strategy|strategytype',
  env: 'envs|envvars',
  args: 'flags',
  command: 'args|flags',
  terminationGracePeriodSeconds: '(termination)?graceperiod(seconds)?',
  lifecycle: 'lifecyclehooks',
};

export function fieldChanges(all: readonly ObjectEdit[]): readonly FieldChange[] {
  const edits = all.filter((edit): edit is Edit => edit.kind !== 'create');
  if (edits.length < all.length) return [];
  const changes = edits.map(({ origin: { object, path: whole } }) => {
    const { of, path } = fieldOf(whole);
    const [before, after] = [object, ...applyEdits([object], edits)].map((one) =>
      fieldAt(one, path),
    );
    return [
      `${object.metadata.name} ${path}`,
      { of, field: String(path.at(-1)), before, after },
    ] as const;
  });
  return [...new Map(changes).values()];
}

function fieldOf(path: YamlPath): { readonly of: FieldChange['of']; readonly path: YamlPath } {
  if (path[0] === 'rules') return { of: 'object', path: ['rules'] };
  if (path[1] !== 'template') return { of: 'object', path: path.slice(0, 2) };
  return /containers$/i.test(String(path[3])) && path.length > 5
    ? { of: 'container', path: path.slice(0, 6) }
    : { of: 'pod', path: path.slice(0, 4) };
}

/** The best guess for every field together, then the second best, and so on. */
export function editGuesses(names: ChartNames, edits: readonly ObjectEdit[]): readonly Guess[] {
  const each = fieldChanges(edits).map((change) => fieldGuesses(names, change));
  if (each.some(({ length }) => length === 0)) return [];
  return Array.from({ length: Math.max(0, ...each.map(({ length }) => length)) }, (_, rank) =>
    each.flatMap((guesses) => guesses[rank] ?? guesses[0] ?? []),
  );
}

export function fieldGuesses(names: ChartNames, change: FieldChange): readonly Guess[] {
  const { of, field, before, after } = change;
  const spellings = [plain(field), synonyms[field] ?? []].flat().join('|');
  const key = new RegExp(`^(extra|additional)?(${of}|redis|valkey|sentinel)?(${spellings})$`);
  const score = ({ value, key }: Known) => likeness(value, before) + (key.startsWith(of) ? 2 : 0);
  const byName = valuesMatching(names, key)
    .toSorted((a, b) => score(b) - score(a))
    .map((known) => guessAssignment(names, known, change));
  return [...byName, ...byContent(names, before, after, field)].filter(({ length }) => length > 0);
}

/** 1 for a value that shows in the field, -1 for one that contradicts it. */
function likeness(value: unknown, field: unknown): number {
  if (value === undefined || value === null || field === undefined) return 0;
  if (typeof value !== 'object') return String(value) === String(field) ? 1 : -1;
  return Object.entries(asMap(value)).some(([key, inner]) => likeness(inner, asMap(field)[key]) < 0)
    ? -1
    : 1;
}

/** What makes the change, if the chart copies this value into the field; empty if it cannot. */
export function guessAssignment(
  names: ChartNames,
  { path, value }: Pick<Known, 'path' | 'value'>,
  { field, before, after }: FieldChange,
): Guess {
  if (field === 'env' && isMap(value)) {
    const added = asList(after)
      .filter((one) => !has(asList(before), one))
      .map(asMap);
    return added.flatMap(({ name, ...rest }) =>
      leaves([...path, String(name)], rest.value ?? rest),
    );
  }
  if (isMap(after) && typeof value === 'string')
    return after.type === undefined ? [] : [{ path, value: after.type }];
  if (isMap(value) && !isMap(after)) return [];
  // An empty value stands for a preset, which any content replaces.
  const isPreset = isMap(after) && Object.keys(asMap(value)).length === 0;
  const changed = differing(names, path, isPreset ? undefined : before, after);
  return changed.length === 0 ? [] : [...switchedOn(names, path), ...changed];
}

function differing(names: ChartNames, path: ValuePath, before: unknown, after: unknown): Guess {
  if (isDeepStrictEqual(before, after)) return [];
  if (isMap(after))
    return Object.keys({ ...after, ...asMap(before) }).flatMap((key) =>
      differing(names, [...path, key], asMap(before)[key], after[key]),
    );
  if (!Array.isArray(after)) return [{ path, value: after ?? null }];
  const own = names.at(...path) || [];
  const value = Array.isArray(own) && changedList(own, asList(before), after, path.at(-1) ?? '');
  return value ? [{ path, value }] : [];
}

const has = (list: readonly unknown[], item: unknown) =>
  list.some((one) => isDeepStrictEqual(one, item));

/** A value may hold only a run of the field's items. Null if the change is outside it. */
function changedList(
  own: readonly unknown[],
  before: readonly unknown[],
  after: readonly unknown[],
  key: string,
): readonly unknown[] | null {
  // New args or a new command would replace the chart's own.
  if (own.length === 0 && before.length > 0 && /^(args|command)$/.test(key)) return null;
  if (isDeepStrictEqual(before, after.slice(0, before.length)))
    return [...own, ...after.slice(before.length)];
  const texts = (list: readonly unknown[]) => list.map((item) => canonicalJson(item));
  return spliced(own, texts(own), texts(before), texts(after), (at) => after[at]);
}

/** Makes the changes from `before` to `after` in `own`, finding each by the items at and around it. */
function spliced<T>(
  own: readonly T[],
  keys: readonly string[],
  before: readonly string[],
  after: readonly string[],
  itemAt: (index: number) => T,
): readonly T[] | null {
  let result = own;
  for (const { start, removed, newStart, added } of alignment(before, after).toReversed()) {
    const fits = (at: number, from: number, to: number) =>
      start + from >= 0 &&
      start + to <= before.length &&
      before.slice(start + from, start + to).every((key, index) => keys[at + from + index] === key);
    const [at] =
      [
        [-1, removed],
        [0, removed],
        [0, removed + 1],
      ]
        .filter(([from = 0, to = 0]) => before.slice(start + from, start + to).some(Boolean))
        .map(([from = 0, to = 0]) =>
          [...keys.keys(), keys.length].filter((one) => fits(one, from, to)),
        )
        .find(({ length }) => length === 1) ?? [];
    if (at === undefined) return null;
    result = result.toSpliced(
      at,
      removed,
      ...Array.from({ length: added }, (_, index) => itemAt(newStart + index)),
    );
  }
  return result;
}

/** For a change of one scalar anywhere in the field: the values that hold it, or a part of it. */
function byContent(
  names: ChartNames,
  before: unknown,
  after: unknown,
  trail: string,
): readonly Guess[] {
  if (typeof after === 'object' && after !== null) {
    const [only, ...more] = Object.entries(after)
      .map(([key, now]) => ({
        key,
        now,
        old: fieldAt(before, [Array.isArray(after) ? Number(key) : key]),
      }))
      .filter(({ old, now }) => !isDeepStrictEqual(old ?? null, now));
    if (!only || more.length > 0) return [];
    const label = Array.isArray(after)
      ? (asMap(only.now).name ?? after[Number(only.key) - 1])
      : only.key;
    return byContent(names, only.old, only.now, `${trail} ${label}`);
  }
  const [old, now] = [String(before ?? ''), String(after ?? '')];
  const [from = [], to = []] = [old, now].map((text) => text.split(/[\s"'=]+/));
  const [at = -1, ...others] = [...to.keys()].filter((index) => from[index] !== to[index]);
  const context = plain(`${trail} ${from.slice(Math.max(0, at - 4), at)}`).replace(
    'monitor',
    'quorum',
  );
  const isNamed = ({ path }: Known) =>
    String(path.at(-1))
      .split(/(?=[A-Z][a-z])|[_-]/)
      .map(plain)
      .some((word) => word.length > 2 && context.includes(word));
  const words = names.all.filter((one) =>
    before === undefined
      ? !one.value && one.key === plain(trail.split(' ').at(-1) ?? '') && one.path.length < 3
      : others.length === 0 && one.value === typedLike(one.value, from[at] ?? '') && isNamed(one),
  );
  return [
    ...words.map(({ path, value }) => [
      { path, value: typeof after === 'string' ? typedLike(value, to[at] ?? '') : (after ?? null) },
    ]),
    ...(/\s/.test(old) ? names.all.map((one) => changedText(one, old, now)) : []),
  ];
}

function changedText({ path, value }: Known, before: string, after: string): Guess {
  if (typeof value !== 'string' || !/\s/.test(value)) return [];
  const [own = [], old = [], now = []] = [value, before, after].map((text) => text.split('\n'));
  const bare = (lines: readonly string[]) => lines.map((line) => line.trimStart());
  if (!bare(own).some((line) => line !== '' && before.includes(line))) return [];
  const lines = spliced(own, bare(own), bare(old), bare(now), (at) => now[at] ?? '');
  return lines ? [{ path, value: lines.join('\n') }] : [];
}
