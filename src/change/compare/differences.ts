/** What a change does to the deployed objects, for a reader. No verdict depends on it. */

import { Document, stringify } from 'yaml';
import { leavesOf } from '../../kube/helm/values-tree.ts';
import { ignoreAnnotation } from '../../kube/ignore-annotation.ts';
import { chartOriginOf, objectName, type ValueChanges } from '../../kube/manifest-source.ts';
import { placeOf } from '../../kube/place.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { isWorkload } from '../../kube/resolved/objects.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { isComparison } from '../../lint/catalogue.ts';
import { asMap, asText, fieldAt, isMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { hideSecretsOfUrls, redactionMark } from '../../model/text/hidden-values.ts';
import { secretSetting } from '../../model/text/password-names.ts';
import type { Place } from '../../model/verdict/fix.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import { alignment } from '../../patch/alignment.ts';
import { showsSecret } from '../../patch/diff.ts';
import { differences } from '../../patch/side-effects.ts';
import { hiding } from '../../redact/filter.ts';
import { secretNodes } from '../../redact/secret-lines.ts';
import { isCommonDirective, isDirective } from '../../redis/directive-names.ts';
import { allObjects } from '../../source/select/left-out.ts';
import type { Source } from '../../source/source.ts';
import type { ChangeFinding, Difference } from '../result.ts';

type Objects = readonly KubeObject[];

/** One changed field, or one changed line of a text. */
interface Row {
  readonly object: KubeObject;
  readonly path: YamlPath;
  readonly line?: number;
  readonly before: unknown;
  readonly after: unknown;
  /** An item of a list has only changed its place. */
  readonly isMoved?: true;
}

const maxValueLength = 100;
/** Each try is a run of Helm. */
const maxTries = 6;

/** @param renderings two of the head, which differ in what a chart draws anew */
export async function differencesOf(
  base: Source,
  head: Source,
  renderings: readonly [Objects, Objects],
): Promise<readonly Difference[]> {
  const found = (compare: typeof rowsOf): readonly Row[] => {
    const drawn = new Set(compare(...renderings).map(keyOf));
    return compare(base.objects, head.objects).filter(
      (row) => !drawn.has(keyOf(row)) && !row.path.includes(ignoreAnnotation),
    );
  };
  const plain = found(rowsOf);
  // A checksum that covers a label restarts the pods, which no other row would explain.
  const checksums = plain.every(({ path }) => path[0] === 'metadata')
    ? found(podAnnotationRows)
    : [];
  const rows = [...plain, ...checksums].toSorted((a, b) => rank(a) - rank(b));
  const places = await placesInValues(rows, base, head);
  const isSecret = secretTest([base, head]);
  // A masked line gets a row of its own, unless its script has other changed lines.
  const textOf = (row: Row) => `${objectName(row.object)} ${fieldText(row)}`;
  const scripts = new Set(rows.filter((row) => isOfScript(row) && !isSecret(row)).map(textOf));
  return rows.map((row) => {
    const { object, path, line } = row;
    const isWhole = path.length === 0;
    const display = isWhole ? () => 'present' : isSecret(row) ? hiddenValue : displayValue;
    const shown = (value: unknown) => (value === undefined ? null : display(value, row));
    const isGone = isWhole && row.after === undefined;
    return {
      field: fieldText(row),
      before: shown(row.before),
      after: row.isMoved ? `moved to position ${Number(path.at(-1)) + 1}` : shown(row.after),
      place: isGone
        ? { object: objectName(object) }
        : (places.get(keyOf(row)) ?? placeOf(object, path, line)),
      ...(isOfScript(row) && scripts.has(textOf(row)) && { isOfScript: true }),
    };
  });
}

/** Workloads and Services that come or go are first, and labels, annotations and definitions last. */
function rank({ object, path }: Row): number {
  if (object.kind === 'CustomResourceDefinition') return 7;
  if (path[0] === 'metadata') return path[1] === 'labels' ? 6 : 5;
  if (path.length > 0) return path.includes('metadata') ? 4 : 3;
  return isWorkload(object) ? 0 : object.kind === 'Service' ? 1 : 2;
}

/** Moves a finding from a chart's template to the changed value, if only one can be its cause. */
export function atChangedValue(finding: ChangeFinding, all: readonly Difference[]): ChangeFinding {
  const { fix, message } = finding;
  const ofObject = all.filter(({ place }) => place.object === fix.place.object);
  const quoted = ofObject.filter(({ before, after }) =>
    [before, after].every((text) => text !== null && message.includes(` ${text}`)),
  );
  const [first, ...others] = (quoted.length > 0 ? quoted : all).map(({ place }) => place);
  const isSure = first?.value !== undefined && others.every(({ value }) => value === first.value);
  if (!isSure || !isComparison(finding) || ofObject.length === 0) return finding;
  return { ...finding, fix: { ...fix, place: { ...first, object: fix.place.object } } };
}

function rowsOf(before: Objects, after: Objects): readonly Row[] {
  const rows: readonly Row[] = differences({ objects: before }, { objects: after });
  const isMove = (gone: Row, come: Row): boolean =>
    gone.after === undefined &&
    come.before === undefined &&
    gone.before === come.after &&
    typeof come.path.at(-1) === 'number' &&
    keyOf({ ...gone, path: gone.path.with(-1, come.path.at(-1) ?? 0) }) === keyOf(come);
  return rows.flatMap((row) => {
    if (rows.some((gone) => isMove(gone, row))) return { ...row, before: row.after, isMoved: true };
    return rows.some((come) => isMove(row, come)) ? [] : split(row);
  });
}

function podAnnotationRows(old: Objects, now: Objects): readonly Row[] {
  return now.filter(isWorkload).flatMap((object) => {
    const path = [...(podTemplatePath(object) ?? []), 'metadata', 'annotations'];
    const was = asMap(
      fieldAt(
        old.find((one) => objectName(one) === objectName(object)),
        path,
      ),
    );
    return Object.entries(asMap(fieldAt(object, path)))
      .filter(([key, after]) => after !== was[key])
      .map(([key, after]) => ({ object, path: [...path, key], before: was[key], after }));
  });
}

/** A text is compared by its lines, and a map that comes or goes by its keys. */
function split(row: Row): readonly Row[] {
  const { path, before, after } = row;
  const only = before === undefined ? after : after === undefined ? before : null;
  if (isMap(only) && typeof path.at(-1) === 'string') {
    return Object.keys(only).flatMap((key) =>
      split({ ...row, path: [...path, key], before: asMap(before)[key], after: asMap(after)[key] }),
    );
  }
  if (
    typeof before !== 'string' ||
    typeof after !== 'string' ||
    !`${before}${after}`.includes('\n')
  )
    return [row];
  const [old, now] = [before.split('\n'), after.split('\n')];
  return alignment(old, now).flatMap(({ start, removed, newStart, added }) =>
    Array.from({ length: Math.max(removed, added) }, (_, at) => ({
      ...row,
      line: newStart + Math.min(at, added),
      before: at < removed ? old[start + at] : undefined,
      after: at < added ? now[newStart + at] : undefined,
    })).filter((one) => [one.before, one.after].some((text) => /^\s*[^#\s]/.test(text ?? ''))),
  );
}

function keyOf({ object, path, line }: Row): string {
  return JSON.stringify([objectName(object), path, line]);
}

/** The end of the path, with an item of a list under its name or after its option. */
function fieldText({ object, path, after }: Row): string {
  const words = path.flatMap((key, depth) => {
    if (typeof key === 'string') return key === 'spec' ? [] : key;
    // The index of a removed item belongs to the base.
    if (after === undefined && depth === path.length - 1) return [];
    const item = (index: number) => fieldAt(object, [...path.slice(0, depth), index]);
    return asText(asMap(item(key)).name) || (/^--[a-z-]+$/.exec(String(item(key - 1))) ?? []);
  });
  return words.slice(-4).join('.').replace('.--', ' --');
}

/** The fields in which a user may write anything, and so a secret of a form that we do not know. */
const freeTexts: readonly unknown[] = [
  'value',
  'command',
  'args',
  'data',
  'binaryData',
  'annotations',
];
/** A bare option, or numbers and switches after a name. */
const plainSetting =
  /^--[a-z-]+$|^([a-z-]+ ){0,3}((\d{1,10}[a-zA-Z]{0,2}|yes|no|true|false|"")( |$))+$/;
/** A Sentinel's quorum or one of its timeouts, which a script often writes. */
const sentinelSetting =
  /\bsentinel (monitor \S+ \S+|down-after-milliseconds|failover-timeout|parallel-syncs) \S+ \d+\b/i;

/** A line of a text, or a command's own script, unless it sets something of Redis. */
function isOfScript(row: Row): boolean {
  const { line, path, before, after } = row;
  const shown = [before, after].flatMap((one) => (one === undefined ? [] : displayValue(one, row)));
  const isSetting = (text: string) =>
    isDirective(text.replace(/^--| .*/g, '').toLowerCase()) || sentinelSetting.test(text);
  if (line !== undefined) return !shown.some(isSetting);
  const isCommand = path.includes('command') || path.includes('args');
  return isCommand && shown.length === 2 && shown.every((text) => text === unquoted);
}

const unquoted = '(text)';

function displayValue(value: unknown, row: Row): string {
  if (typeof value === 'object') return asText(asMap(value).name) ?? '(several values)';
  const line = hideSecretsOfUrls(String(value)).trim().replaceAll(/\s+/g, ' ') || '""';
  const names = [line.replace(/^--| .*/g, ''), fieldText(row).split(' --')[1] ?? ''];
  const isSetting = plainSetting.test(line) || names.some(isCommonDirective);
  const isPhrase = isCustomResource(row.object) && line.includes(' ');
  const isFree = !isSetting && (isPhrase || row.path.some((key) => freeTexts.includes(key)));
  const settingIn = (text: unknown) => sentinelSetting.exec(String(text))?.[0];
  const changed = settingIn(row.before) === settingIn(row.after) ? undefined : settingIn(line);
  const shown = isFree ? (changed ?? unquoted) : line;
  return shown.length > maxValueLength ? `${shown.slice(0, maxValueLength)}…` : shown;
}

/** A directive keeps its name. Only a line of a file starts with one; a password might as well. */
function hiddenValue(value: unknown, { line }: Row): string {
  const words =
    typeof value === 'string' ? (value.toLowerCase().match(/\w\S*(?=\s+\S)/g) ?? []) : [];
  const name = words
    .map((word, at) => (word === 'sentinel' ? `${word} ${words[at + 1]}` : word))
    .find(
      (one, at) =>
        isDirective(one) && (secretSetting.test(one) || (at === 0 && line !== undefined)),
    );
  return name ? `${name} ${redactionMark}` : redactionMark;
}

/** A value is secret by the rules that keep a line out of a patch. */
function secretTest(sides: readonly Source[]): (row: Row) => boolean {
  const passwords = sides.flatMap(({ chart }) => chart?.release.passwords ?? []);
  const redact = hiding(sides.flatMap(allObjects), passwords);
  const linesIn = (value: unknown): readonly string[] =>
    leavesOf(value ?? []).flatMap(([, leaf]) => String(leaf).split('\n').filter(Boolean));
  const others = sides.flatMap(({ objects }) => objects).filter(({ kind }) => kind !== 'Secret');
  const root = new Document().createNode(others, { aliasDuplicateObjects: false });
  const byPlace = new Set(secretNodes(root).flatMap((node) => linesIn(node.toJSON())));
  return ({ object, path, before, after }) =>
    (object.kind.endsWith('Secret') && path[1] !== 'labels') ||
    [before, after].some(
      (value) =>
        linesIn(value).some((text) => byPlace.has(text) || showsSecret(text, redact)) ||
        showsSecret(stringify({ [String(path.at(-1))]: value }, { lineWidth: 0 }), redact),
    );
}

/** The changed value behind each row, shown by rendering the chart with the base's value. */
async function placesInValues(
  rows: readonly Row[],
  base: Source,
  head: Source,
): Promise<ReadonlyMap<string, Place>> {
  const places = new Map<string, Place>();
  const [old, chart] = [base, head].map(({ objects }) => objects.map(chartOriginOf).find(Boolean));
  const fields = rows.filter(({ path }) => path.length > 0);
  if (!old || !chart || fields.length === 0) return places;
  const texts = JSON.stringify(fields.map(({ after }) => after));
  const isQuoted = (value: unknown): number => Number(texts.includes(String(value)));
  const changed = [...chart.values]
    .map(([name, value]) => ({ name, value, was: old.values.get(name) }))
    .filter(({ value, was }) => value !== was && [value, was].every((v) => typeof v !== 'object'))
    .toSorted((a, b) => isQuoted(b.value) - isQuoted(a.value));
  for (const { name, was } of changed.slice(0, maxTries)) {
    const file = chart.valuesFile(name);
    if (file?.line === undefined) continue;
    const reverted = await chart.renderWith({ [name]: was ?? null } as ValueChanges);
    const current = await chart.renderWith({});
    for (const row of reverted && current ? rowsOf(reverted, current) : [])
      places.set(keyOf(row), { object: objectName(row.object), ...file, value: name });
  }
  return places;
}
