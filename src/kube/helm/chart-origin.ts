import { join } from 'node:path';
import { parse } from 'yaml';
import { isMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import { pathKind, readTextOrNull } from '../../platform/files.ts';
import { positionOf, rememberChartOrigin } from '../manifest-source.ts';
import { chartPath, type FetchedChart } from './chart-source.ts';
import { assignments, type ChartValues, unescaped } from './chart-values.ts';
import { type Helm, privateFolder, runHelm } from './helm-program.ts';
import type { ValuesByName } from './value-match.ts';

interface Rendered {
  /** The chart as the user named it. */
  readonly given: string;
  readonly chart: FetchedChart;
  readonly values: ChartValues;
}

/**
 * Remembers for each object that was parsed from `text` its template, which Helm names in a comment
 * before it, and the chart's values. A template of a local chart gets its path from here.
 */
export async function rememberChartOrigins(
  helm: Helm,
  release: Rendered,
  text: string,
  objects: readonly KubeObject[],
): Promise<void> {
  const values = await valuesOf(helm, release);
  const lines = text.split(/\r\n?|\n/);
  const documents = lines.flatMap((line, index) =>
    (lines[index - 1] ?? '---') === '---' ? { name: /^# Source: (.+)/.exec(line)?.[1], index } : [],
  );
  for (const object of objects) {
    const line = positionOf(object)?.line ?? 0;
    const name = documents.findLast(({ index }) => index < line)?.name;
    if (name === undefined || line > lines.length) continue;
    const local = join(release.given, ...name.split('/').slice(1));
    const isLocal = (await pathKind(local).catch(() => null)) === 'file';
    rememberChartOrigin(object, { template: isLocal ? local : name, values });
  }
}

/** The defaults, then the values files, then the assignments, as Helm merges them. */
async function valuesOf(helm: Helm, { chart, values }: Rendered): Promise<ValuesByName> {
  const byName = new Map<string, unknown>();
  const add = (value: unknown, name: string) => {
    if (name !== '') byName.set(name, value);
    if (!isMap(value)) return;
    for (const [key, inner] of Object.entries(value)) {
      add(inner, `${name}${name === '' ? '' : '.'}${key.replaceAll('.', '\\.')}`);
    }
  };
  await using folder = await privateFolder();
  const defaults = await runHelm(helm, ['show', 'values', await chartPath(chart, folder.path)]);
  const files = await Promise.all((values.values ?? []).map((file) => readTextOrNull(file)));
  add(parsed(defaults.stdout), '');
  add(values.declared, '');
  for (const text of files) add(parsed(text ?? ''), '');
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

/** Helm has accepted the text. If our parser does not, the places have no value. */
function parsed(text: string): unknown {
  try {
    return parse(text, { logLevel: 'error', uniqueKeys: false, merge: true });
  } catch {
    return null;
  }
}
