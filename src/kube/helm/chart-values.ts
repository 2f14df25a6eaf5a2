import { stat, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describeError, UsageError } from '../../model/errors.ts';
import { inputLimits } from '../../model/input-limits.ts';
import type { JsonMap } from '../../model/json-value.ts';
import { cautiousPasswordWord, surePasswordWord } from '../../model/text/password-names.ts';
import { parseYaml } from '../../model/yaml/document.ts';
import { refusePasted } from '../../model/yaml/tokens.ts';
import { pathKind } from '../../platform/files.ts';
import { readIfPipe, readYamlOrEmpty, tooLarge } from '../../platform/input-text.ts';

/** A chart's values, as Helm's flags of the same names take them. */
export interface ChartValues {
  /** The values that a GitOps release declares; all others override them. */
  readonly declared?: JsonMap | undefined;
  readonly values?: readonly string[] | undefined;
  readonly set?: readonly string[] | undefined;
  readonly setString?: readonly string[] | undefined;
  readonly setFile?: readonly string[] | undefined;
  /** Whether a GitOps release turns the chart's schema off. */
  readonly skipsSchema?: boolean | undefined;
}

/** One `KEY=VALUE` of Helm's `--set`. A comma ends it, unless it is escaped or in a `{list}`. */
export const assignmentPattern = /((?:\\.|[^\\,=])+)=((?:\\.|\{[^{}]*\}|[^,])*)|(?:\\.|[^,])+/gs;
/** A short word counts only at the end: `auth.username` is no secret. */
const secretKey = new RegExp(`${cautiousPasswordWord}($|(?<!pass|pwd?|auth))`, 'i');
/** Keys such as `auth.existingSecret` and `passwordFile` only say where a secret is. */
const referenceKey = /(^|\.)existing[^.]*$|(name|ref|file|path)$/i;
/** Keys that hold the secret itself, unlike `tokenSeconds` or `existingSecretPasswordKey`. */
const passwordKey = new RegExp(
  String.raw`(${surePasswordWord}|passwords|passphrase|token)(\[\d+\])?$`,
  'i',
);

export function suggestsSecret(key: string): boolean {
  return secretKey.test(key) && !referenceKey.test(key);
}

export function isPasswordKey(key: string): boolean {
  return passwordKey.test(key) && suggestsSecret(key);
}

export function unescaped(value: string): string {
  return value.replaceAll(/\\(.)/gs, '$1');
}

interface Assignment {
  readonly key: string;
  /** Still escaped. */
  readonly value: string;
}

export function assignments(texts: readonly string[] = [], flag = 'set'): readonly Assignment[] {
  return texts.flatMap((text) =>
    [...text.matchAll(assignmentPattern)].map(([, key, value = '']) => {
      if (key !== undefined) return { key, value };
      // What was given may be the rest of a password, so it is not repeated.
      throw new UsageError(`${flag}: expected KEY=VALUE; write a comma in a value as \\,`);
    }),
  );
}

/** Whether setting `later` replaces what is at `key`. */
export function replaces(later: string, key: string): boolean {
  return key === later || key.startsWith(`${later}.`) || key.startsWith(`${later}[`);
}

/** The assignments of `texts` that none of `later` replaces. */
export function withoutReplaced(texts: readonly string[], later: readonly string[]): string[] {
  const keys = assignments(later).map(({ key }) => key);
  return assignments(texts)
    .filter(({ key }) => !keys.some((other) => replaces(other, key)))
    .map(({ key, value }) => `${key}=${value}`);
}

/** Why the key of an assignment is refused; null when it is within the limit. */
export function keyExcess(key: string): string | null {
  if (key.split(/(?<!\\)[.[]/).length <= inputLimits.depth) return null;
  return `the name ${key.slice(0, 40)}… has more than the limit of ${inputLimits.depth} levels`;
}

/** @throws UsageError for a missing file, a malformed assignment, and either beyond `inputLimits` */
export async function checkValues(chart: ChartValues): Promise<void> {
  const byFlag = { set: chart.set, 'set-string': chart.setString, 'set-file': chart.setFile };
  for (const [flag, texts] of Object.entries(byFlag)) {
    const [excess] = assignments(texts, flag).flatMap(({ key }) => keyExcess(key) ?? []);
    if (excess) throw new UsageError(`${flag}: ${excess}`);
  }
  const files = [
    ...(chart.values ?? []).map((file) => [`values ${file}`, file]),
    // The path is not repeated: it may be the value itself, given by mistake.
    ...assignments(chart.setFile, 'set-file').map(({ key, value }) => [
      `set-file ${key}`,
      unescaped(value),
    ]),
  ];
  for (const [what, file = ''] of files) {
    if ((await pathKind(file)) !== 'file') throw new UsageError(`${what}: there is no such file`);
    if ((await stat(file)).size > inputLimits.fileBytes)
      throw new UsageError(`${what}: ${tooLarge}`);
    await readIfPipe(file).catch((cause: unknown) => {
      throw new UsageError(`${what}: ${describeError(cause)}`);
    });
  }
  for (const file of chart.values ?? []) await checkValuesText(file);
}

/** Helm takes a no-break space for a part of a key, and then ignores the value or fails elsewhere. */
export async function checkValuesText(file: string): Promise<void> {
  refusePasted(await readYamlOrEmpty(file), file);
}

/**
 * Helm's arguments for the values, with every text in a file in `folder`, because other users can
 * read an argument list. Texts go by `--set-file`: in a values file, `a[0].b` would replace the
 * list instead of changing it. Only booleans, null and whole numbers stay with `--set`, which keeps
 * their type.
 */
export async function valueArguments(chart: ChartValues, folder: string): Promise<string[]> {
  const given = [
    ...assignments(chart.set).map((one) => ({ ...one, typed: true })),
    ...assignments(chart.setString).map((one) => ({ ...one, typed: false })),
  ];
  let copies = 0;
  // Helm would find a pipe empty, and silently take the chart's defaults.
  const rereadable = async (path: string): Promise<string> => {
    // Helm reports a file that is missing.
    const content = await readIfPipe(path).catch(() => null);
    if (content === null) return path;
    const copy = join(folder, `piped-${copies++}`);
    await writeFile(copy, content, { mode: 0o600 });
    return copy;
  };
  const files = await Promise.all((chart.values ?? []).map(rereadable));
  if (chart.declared !== undefined) {
    const file = join(folder, 'declared-values.json');
    await writeFile(file, JSON.stringify(chart.declared), { mode: 0o600 });
    files.unshift(file);
  }
  const args = files.flatMap((file) => ['--values', csvField(file)]);
  if (chart.skipsSchema) args.push('--skip-schema-validation');
  for (const [index, { key, value, typed }] of given.entries()) {
    // Helm reads --set-file last, so an earlier text would win over a later number.
    if (given.slice(index + 1).some((later) => replaces(later.key, key))) continue;
    const isPlain = (item: string) =>
      item === '' ||
      (typed && /^(true|false|null)$/i.test(item)) ||
      (typed && /^(0|[-+]\d+|[1-9]\d*)$/.test(item) && !passwordKey.test(key));
    const byFile = async (path: string, text: string) => {
      const file = join(folder, `value-${args.length}`);
      await writeFile(file, unescaped(text), { mode: 0o600 });
      args.push('--set-file', `${path}=${escapedValue(file)}`);
    };
    const items = listItems(value);
    if (items === null) {
      if (isPlain(value)) args.push('--set', `${key}=${value}`);
      else await byFile(key, value);
      continue;
    }
    args.push('--set', `${key}={${items.map((item) => (isPlain(item) ? item : '')).join(',')}}`);
    for (const [at, item] of items.entries()) {
      if (!isPlain(item)) await byFile(`${key}[${at}]`, item);
    }
  }
  for (const { key, value } of assignments(chart.setFile, 'set-file')) {
    args.push('--set-file', `${key}=${escapedValue(await rereadable(unescaped(value)))}`);
  }
  return args;
}

/** A brace would begin a list of other paths. */
function escapedValue(text: string): string {
  return text.replaceAll(/[\\,{]/g, '\\$&');
}

/** Helm reads `--values` as CSV, where a comma in a path would start another path. */
function csvField(text: string): string {
  return /[,"\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** The items of `{a,b}`; null for another value. */
export function listItems(value: string): readonly string[] | null {
  const inner = /^\{(.*)\}$/s.exec(value)?.[1];
  if (inner === undefined) return null;
  return [...`${inner},`.matchAll(/((?:\\.|[^,])*),/gs)].map(([, item = '']) => item);
}

/** Every value that is given, with its key. A file that does not parse is one value. */
export async function givenValues(chart: ChartValues): Promise<readonly Assignment[]> {
  const single = assignments([...(chart.set ?? []), ...(chart.setString ?? [])]).flatMap(
    ({ key, value }) =>
      (listItems(value) ?? [value]).map((one) => ({ key, value: unescaped(one) })),
  );
  const inFiles = assignments(chart.setFile).map(async ({ key, value }) => ({
    key,
    value: await readYamlOrEmpty(unescaped(value)),
  }));
  const leaves = (value: unknown, key: string): Assignment[] =>
    typeof value === 'object' && value !== null
      ? Object.entries(value).flatMap(([name, inner]) =>
          leaves(inner, Array.isArray(value) ? key : `${key}.${name}`),
        )
      : [{ key, value: String(value ?? '') }];
  const inValues = (chart.values ?? []).map(async (file) => {
    const text = await readYamlOrEmpty(file);
    try {
      return parseYaml(text, file, 'kubernetes').flatMap(({ value }) => leaves(value, ''));
    } catch {
      return { key: '', value: text }; // Helm reports the syntax error
    }
  });
  const read = await Promise.all([...inFiles, ...inValues]);
  return [...single, ...leaves(chart.declared ?? {}, ''), ...read.flat()];
}

/** The values whose keys say that they are passwords, wherever the chart may put them. */
export async function passwordsIn(chart: ChartValues): Promise<readonly string[]> {
  return (await givenValues(chart))
    .filter(({ key }) => isPasswordKey(key))
    .map(({ value }) => value.trim())
    .filter((value) => !/^(|true|false|null)$/i.test(value));
}

/** The files of `--set-file KEY=FILE,KEY=FILE`. */
export function filesSet(setFile: readonly string[] = []): readonly string[] {
  return setFile
    .flatMap((text) => [...text.matchAll(assignmentPattern)])
    .map(([, , file = '']) => unescaped(file));
}
