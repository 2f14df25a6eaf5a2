import { join } from 'node:path';
import { UsageError } from '../../model/errors.ts';
import { fieldAt, isMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { parseYaml } from '../../model/yaml/document.ts';
import { pathKind, readTextOrNull } from '../../platform/files.ts';
import { readYamlOrEmpty } from '../../platform/input-text.ts';
import {
  type ChartOrigin,
  positionOf,
  rememberChartOrigin,
  type ValueChanges,
} from '../manifest-source.ts';
import { parseManifests } from '../manifest-text.ts';
import { chartContent, defaultsIn } from './chart-content.ts';
import { byHooks } from './chart-hooks.ts';
import { assignments, unescaped } from './chart-values.ts';
import type { Helm } from './helm-program.ts';
import { runOnChart } from './release.ts';
import { templateLineOf } from './template-line.ts';
import { parseValues } from './values-tree.ts';

type Rendered = ChartOrigin['release'];

/**
 * Remembers for each object that was parsed from `text` its template, which Helm names in a comment
 * before it, and the chart's values. A template of a local chart gets its path from here. `flags` are
 * those with which `helm template` renders the same objects.
 */
export async function rememberChartOrigins(
  helm: Helm,
  release: Rendered,
  text: string,
  objects: readonly KubeObject[],
  flags: readonly string[] = [],
): Promise<void> {
  const valuesFile = await valuesFileFinder(release);
  const renderWith = cachedRenderer(helm, release, flags);
  const values = await valuesOf(release);
  const lines = text.split(/\r\n?|\n/);
  const documents = lines.flatMap((line, index) =>
    // A template's own separator may follow Helm's comment.
    (lines[index - 1] ?? '---') === '---'
      ? { name: /^# Source: (.+)/m.exec(`${line}\n${lines[index - 2]}`)?.[1], index }
      : [],
  );
  for (const object of objects) {
    const line = positionOf(object)?.line ?? 0;
    const at = documents.findLastIndex(({ index }) => index < line);
    const { name, index: start = 0 } = documents[at] ?? {};
    if (name === undefined || line > lines.length) continue;
    const local = join(release.given, ...name.split('/').slice(1));
    const isLocal = (await pathKind(local).catch(() => null)) === 'file';
    const templateFile = isLocal ? local : null;
    const template = isLocal ? await readTextOrNull(local) : null;
    const templateLine = (renderedLine: number) =>
      templateLineOf(
        template ?? '',
        lines.slice(start, documents[at + 1]?.index),
        renderedLine - 1 - start,
      );
    rememberChartOrigin(object, {
      release,
      template: name,
      templateFile,
      templateLine,
      output: lines.slice(start, documents[at + 1]?.index),
      values,
      valuesFile,
      renderWith,
    });
  }
}

/** The last of the user's files wins. A local chart's own values.yaml also sets its subcharts'. */
async function valuesFileFinder({ given, values }: Rendered): Promise<ChartOrigin['valuesFile']> {
  const files: { readonly file: string; readonly text: string }[] = [];
  for (const file of [join(given, 'values.yaml'), ...(values.values ?? [])]) {
    if ((await pathKind(file).catch(() => null)) !== 'file') continue;
    files.unshift({ file, text: await readYamlOrEmpty(file) });
  }
  return (name) => {
    const path = name?.split(/(?<!\\)\./).map((key) => key.replaceAll('\\.', '.')) ?? [];
    for (const { file, text } of name === null ? [] : files) {
      const [document] = unlessRefused(() => parseYaml(text, file, 'kubernetes')) ?? [];
      if (!document || fieldAt(document.value, path) === undefined) continue;
      return { file, line: document.positionOfKey(path).line };
    }
    return files[0] ? { file: files[0].file } : null;
  };
}

function cachedRenderer(
  helm: Helm,
  release: Rendered,
  flags: readonly string[],
): ChartOrigin['renderWith'] {
  const cache = new Map<string, Promise<readonly KubeObject[] | null>>();
  return (changes) => {
    const key = JSON.stringify(changes);
    const objects = cache.get(key) ?? renderChanged(helm, release, flags, changes);
    cache.set(key, objects);
    return objects;
  };
}

async function renderChanged(
  helm: Helm,
  { name, chart, values }: Rendered,
  flags: readonly string[],
  changes: ValueChanges,
): Promise<readonly KubeObject[] | null> {
  const pairs = (areTexts: boolean) =>
    Object.entries(changes).flatMap(([key, value]) =>
      (typeof value === 'string') === areTexts ? `${key}=${value}` : [],
    );
  const set = [...(values.set ?? []), ...pairs(false)];
  const setString = [...(values.setString ?? []), ...pairs(true)];
  const changed = { name, chart, values: { ...values, set, setString } };
  const { stdout, error } = await runOnChart(helm, 'template', changed, flags);
  if (error !== null) return null;
  return unlessRefused(() => byHooks(parseManifests(stdout, name, 'lenient')).objects);
}

function unlessRefused<T>(read: () => T): T | null {
  try {
    return read();
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}

/** The defaults, then the values files, then the assignments, as Helm merges them. */
async function valuesOf({ chart, values }: Rendered): Promise<ChartOrigin['values']> {
  const byName = new Map<string, unknown>();
  const add = (value: unknown, name: string) => {
    if (name !== '') byName.set(name, value);
    if (!isMap(value)) return;
    for (const [key, inner] of Object.entries(value)) {
      add(inner, `${name}${name === '' ? '' : '.'}${key.replaceAll('.', '\\.')}`);
    }
  };
  const files = await Promise.all((values.values ?? []).map(readYamlOrEmpty));
  add(defaultsIn(chartContent(chart)), '');
  add(values.declared, '');
  for (const text of files) add(parseValues(text) ?? {}, '');
  for (const { key, value } of assignments(values.set)) {
    const text = unescaped(value);
    add(/^[1-9]\d*$/.test(text) ? Number(text) : text, key);
  }
  for (const { key, value } of assignments(values.setString)) add(unescaped(value), key);
  for (const { key, value } of assignments(values.setFile)) {
    add(await readTextOrNull(unescaped(value)), key);
  }
  return byName;
}
