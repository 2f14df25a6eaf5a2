/** Which values a chart may be asking for, judged by Helm's message. Only a rendering can confirm it. */

import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { assignments } from '../../kube/helm/chart-values.ts';
import { parseValues } from '../../kube/helm/values-tree.ts';
import { asList, asMap, isMap, valueAt } from '../../model/json-value.ts';
import type { PlanValues } from '../../plan/plan-values.ts';
import { pathKind, readTextOrNull } from '../../platform/files.ts';
import { readYamlOrEmpty } from '../../platform/input-text.ts';

/** Keys of which any one, or all, may satisfy the chart. */
export interface Demand {
  readonly keys: readonly string[];
  readonly needs: 'any' | 'all';
}

/** From `required` and `fail`: the template that was being rendered, and the author's words. */
const templateError = /execution error at \(([^()]+?):\d+:\d+\): +(.*)/s;
/** From a function that wants a text and gets an unset value: the innermost template and its line. */
export const unsetTextError =
  /([^\s:]+):(\d+):\d+:?\s+executing "[^"]*" at <([^>]*)>:\s+(?:invalid value; expected string|wrong type for value; expected string; got interface \{\})/;
const schemaError = /values don't meet the specifications of the schema[^:]*:(.*)/s;
const saysMissing = /required|missing|empty|provide|specify|supply|mandatory|\bset\b/i;
const dottedKey = /[A-Za-z_][\w-]*(?:\.[A-Za-z_][\w-]*)+/g;
/** An API's group looks like a key. */
const apiVersion = /(?<![\w.-])[\w.-]+\/v\d\w*/g;
const maxGuesses = 6;

/** Null for an error that is not about the values. */
export async function demandOf(message: string, source: PlanValues): Promise<Demand | null> {
  const violations = schemaError.exec(message)?.[1];
  if (violations !== undefined) {
    return { keys: schemaKeys(violations, await subchartsOf(source)), needs: 'all' };
  }
  const [, piped, line, expression = ''] = unsetTextError.exec(message) ?? [];
  const [, template = piped, words = ''] = templateError.exec(message) ?? [];
  if (template === undefined) return null;
  const subcharts = subchartsIn(template);
  const folder = join(source.chart ?? '.', ...subcharts.flatMap((name) => ['charts', name]));
  const isReadable = (await pathKind(join(folder, 'Chart.yaml')).catch(() => null)) === 'file';
  const inWords = [...words.replaceAll(apiVersion, '').matchAll(dottedKey)].map(([key]) =>
    key.replace(/^Values\./, ''),
  );
  const own = isReadable
    ? [...(await keysNear(words.trim(), folder)), ...inWords]
    : inWords.filter(() => saysMissing.test(words)); // we cannot see whether they have a value
  if (piped !== undefined) {
    const file = join(source.chart ?? '.', ...piped.split('/').slice(1));
    const text = isReadable ? await readTextOrNull(file) : null;
    own.push(...keysIn(`${expression} ${text?.split('\n')[Number(line) - 1] ?? ''}`));
  }
  const keys = own.flatMap((key) =>
    key.startsWith('global.') || key.startsWith(`${subcharts.join('.')}.`)
      ? [key]
      : [[...subcharts, key].join('.')],
  );
  const hasValue = await valueTest(source, subcharts, isReadable ? folder : null);
  return {
    keys: [...new Set(keys)].filter((key) => !hasValue(key)).slice(0, maxGuesses),
    needs: 'any',
  };
}

/**
 * The value that a template reads from a map which no values file has. It may be a switch, which
 * any placeholder would turn on, so only the user can supply it.
 */
export function keyInMissingMap(message: string): string | null {
  const key = /at <\$?\.Values\.([\w.]+)>: nil pointer/.exec(message)?.[1];
  if (key === undefined) return null;
  const subcharts = subchartsIn(/template: (\S+)/.exec(message)?.[1] ?? '');
  return key.startsWith('global.') ? key : [...subcharts, key].join('.');
}

function subchartsIn(template: string): string[] {
  return [...template.matchAll(/\/charts\/([^/]+)/g)].map(([, name = '']) => name);
}

/** The values that are read where a template spells out these words, the nearest first. */
async function keysNear(words: string, folder: string): Promise<string[]> {
  const templates = join(folder, 'templates');
  const entries = await readdir(templates, { recursive: true, withFileTypes: true }).catch(
    () => [],
  );
  const keys: string[] = [];
  for (const entry of entries.filter((one) => one.isFile())) {
    const text = (await readTextOrNull(join(entry.parentPath, entry.name))) ?? '';
    const lines = text.replaceAll('\\"', '"').split('\n');
    for (const [index, line] of lines.entries()) {
      if (words === '' || !line.includes(words) || !/\b(required|fail)\b/.test(line)) continue;
      // The condition of a `fail` is usually on the line before it.
      const near = [line.replace(words, ''), /\bfail\b/.test(line) ? lines[index - 1] : ''];
      keys.push(...keysIn(near.join('\n')));
    }
  }
  return keys;
}

function keysIn(template: string): string[] {
  return [...template.matchAll(/\.Values\.([\w.]+)/g)].map(([, key = '']) => key);
}

/** Tells whether a key has a value already, which a placeholder must never replace. */
async function valueTest(
  source: PlanValues,
  subcharts: readonly string[],
  folder: string | null,
): Promise<(key: string) => boolean> {
  const defaults = folder === null ? {} : await readValues(join(folder, 'values.yaml'));
  const files = [join(source.chart ?? '.', 'values.yaml'), ...(source.values ?? [])];
  const layers = [
    subcharts.reduceRight<unknown>((inner, name) => ({ [name]: inner }), defaults),
    ...(await Promise.all(files.map(readValues))),
  ];
  const assigned = assignments([...(source.set ?? []), ...(source.setString ?? [])]);
  return (key) => {
    const value = layers
      .map((layer) => (isMap(layer) ? valueAt(layer, key.split('.')) : undefined))
      .findLast((one) => one !== undefined);
    return (value ?? '') !== '' || assigned.some((one) => one.key === key);
  };
}

/** The keys under which a local chart holds the values of its dependencies. */
async function subchartsOf({ chart = '.' }: PlanValues): Promise<string[]> {
  const declared = asList(asMap(await readValues(join(chart, 'Chart.yaml'))).dependencies);
  return [
    ...declared.map(asMap).map(({ alias, name }) => String(alias ?? name)),
    ...(await readdir(join(chart, 'charts')).catch(() => [])),
  ];
}

async function readValues(file: string): Promise<unknown> {
  return parseValues(await readYamlOrEmpty(file)) ?? {}; // Helm reports what is wrong
}

/**
 * The missing and empty values in a list of violations: `CHART: - ONE - ANOTHER SUBCHART: - ONE`.
 * Helm changed their wording in 3.18.
 */
function schemaKeys(violations: string, subcharts: readonly string[]): string[] {
  const keys: string[] = [];
  const charts = violations.split(/(?:^|\s)(?<!- )([\w-]+):\s+(?=- )/).slice(1);
  for (let index = 0; index < charts.length; index += 2) {
    const prefix = subcharts.filter((name) => name === charts[index]).slice(0, 1);
    for (const violation of (charts[index + 1] ?? '').split(/(?:^|\s)- /)) {
      const [, pointer, dotted, what = ''] =
        /^(?:at '([^']*)'|(\S+)): (.*)/s.exec(violation.trim()) ?? [];
      const path = (pointer?.split('/') ?? dotted?.split('.') ?? []).filter(
        (part) => part !== '' && part !== '(root)',
      );
      keys.push(...missingBelow(what).map((last) => [...prefix, ...path, ...last].join('.')));
    }
  }
  return [...new Set(keys)].filter((key) => /^[\w-]+(\.[\w-]+)*$/.test(key));
}

/** The paths, from the place of a violation, that lack a value. */
function missingBelow(what: string): string[][] {
  if (what.startsWith('missing propert')) {
    return [...what.matchAll(/'([^']+)'/g)].map(([, name = '']) => [name]);
  }
  const name = /^(\S+) is required/.exec(what)?.[1];
  if (name !== undefined) return [[name]];
  const isEmpty =
    /^minLength: got 0,|^got null, want string|or equal to 1$|Expected: string, given: null/;
  return isEmpty.test(what) ? [[]] : [];
}
