import { realpath } from 'node:fs/promises';
import { basename, dirname, isAbsolute, join } from 'node:path';
import { asList, asMap, isMap, type JsonMap, valuesAt } from '../../model/json-value.ts';
import { parseYaml } from '../../model/yaml/document.ts';
import { pathKind } from '../../platform/files.ts';
import { readYamlOrEmpty } from '../../platform/input-text.ts';
import { kustomizationNames } from './words.ts';

/** A path that a kustomization makes kustomize read. */
export interface KustomizeReference {
  /** The file that names it. */
  readonly file: string;
  /** A `chart` is the folder that Helm renders, which may have to be downloaded first. */
  readonly kind: 'file' | 'folder' | 'chart';
  readonly path: string;
  /** Whether it is a kustomization whose references are not known. */
  readonly isUnreadable?: boolean;
  /** Whether it is a kustomization that names a remote base or file, or hides what its plugins name. */
  readonly mayDownload?: boolean;
}

const pluginFields = ['generators', 'transformers', 'validators'];
export const pathFields = ['resources', 'bases', 'components', ...pluginFields];
/** The keys of a kustomization or a built-in plugin whose files kustomize also takes from a URL. */
const fileKeys = [
  /^(crds|configurations|patches(StrategicMerge)?|files|envs?|(additional)?values(Files?)?)$/iu,
  /^(paths?|\w+FilePath)$/iu,
];
/** A URL, or one of Git's short addresses. */
const remoteBase = /^([^/\s]*[:@]|github\.com)/i;

/**
 * The bases, components and charts of a kustomization, at any depth. A reference is read only after
 * the caller has taken it, so the caller can stop before a place that must not be read. Mistakes
 * are left for kustomize to report.
 */
export async function* referencesOf(
  folder: string,
  isPlugin = false,
  seen: Set<string> = new Set(),
): AsyncGenerator<KustomizeReference> {
  // Paths start at the real folder, as they do for kustomize.
  const real = await realpath(folder).catch(() => null);
  if (real === null || seen.has(`${isPlugin} ${real}`)) return;
  seen.add(`${isPlugin} ${real}`);
  for (const name of kustomizationNames) {
    const file = join(real, name);
    if ((await kindOf(file)) !== 'file') continue;
    yield { file, kind: 'file', path: file };
    const documents = await documentsIn(file);
    if (documents === null) yield { file, kind: 'file', path: file, isUnreadable: true };
    const [fields = {}] = documents ?? [];
    const download = { file, kind: 'file', path: file, mayDownload: true } as const;
    if (namesUrl(fields)) yield download;
    const charts = [fields.helmcharts, fields.helmchartinflationgenerator]
      .flatMap(asList)
      .map(fieldsOf);
    // In the legacy syntax, the `chartHome` of any chart applies to all charts.
    const homes = [fieldsOf(fields.helmglobals), ...charts].map(({ charthome }) => charthome);
    for (const charthome of new Set(homes)) {
      for (const chart of charts) yield* chartsOf(file, { ...chart, charthome });
    }
    for (const field of pathFields) {
      const configures = isPlugin || pluginFields.includes(field);
      for (const entry of asList(fields[field]).map(String)) {
        const path = pathFrom(real, entry.replace(/^(git::)?file:\/\//i, ''));
        const kind = await kindOf(path);
        if (kind !== 'missing' || /^(git::)?file:/i.test(entry))
          yield { file, kind: kind === 'file' ? kind : 'folder', path };
        const isInline = configures && documentsOf(entry)?.some((one) => one.kind);
        // A folder of plugins can rewrite their settings.
        if ((remoteBase.test(entry) && !isInline) || (configures && kind === 'folder'))
          yield download;
        if (kind === 'folder') yield* referencesOf(path, configures, seen);
        else if (configures) {
          const plugins = kind === 'file' ? await documentsIn(path) : documentsOf(entry);
          if (plugins?.some(namesUrl) ?? true) yield download;
          const listed = (plugins ?? []).flatMap((one) => [
            one,
            ...asList(one.items).map(fieldsOf),
          ]);
          for (const plugin of listed.filter((one) => one.kind === 'HelmChartInflationGenerator'))
            yield* chartsOf(file, plugin);
          for (const name of listed.filter(isKsops).flatMap(encryptedFiles))
            yield { file, kind: 'file', path: pathFrom(real, name) };
        }
      }
    }
  }
}

function namesUrl(fields: JsonMap): boolean {
  return fileKeys.some((key) =>
    valuesAt(fields, key).some((one) => /^([^=\n]*=)?https?:/i.test(one)),
  );
}

/** The plugin that decrypts files with SOPS (github.com/viaduct-ai/kustomize-sops). */
export function isKsops({ apiVersion, apiversion = apiVersion, kind }: JsonMap): boolean {
  return kind === 'ksops' && String(apiversion).startsWith('viaduct.ai/');
}

function encryptedFiles({ files, secretfrom }: JsonMap): string[] {
  const parts = asList(secretfrom)
    .map(fieldsOf)
    .flatMap((secret) => [secret.files, secret.binaryfiles, secret.envs].flatMap(asList));
  return [...asList(files), ...parts.map((name) => String(name).replace(/^[^=]+=/, ''))].map(
    String,
  );
}

/** Where kustomize looks for a chart: with a version it has a folder of its own. */
function* chartsOf(file: string, chart: JsonMap): Generator<KustomizeReference> {
  const home = pathFrom(dirname(file), String(chart.charthome || 'charts'));
  const name = String(chart.name ?? chart.chartname ?? '');
  const version = chart.version ?? chart.chartversion;
  yield { file, kind: 'chart', path: join(home, name) };
  if (version) yield { file, kind: 'chart', path: join(home, `${name}-${version}`, name) };
}

/** Whether one of these paths, one on each line, is a kustomization that renders a Helm chart. */
export async function rendersCharts(paths: string): Promise<boolean> {
  for (const path of paths.split('\n').filter(Boolean)) {
    const folder = kustomizationNames.includes(basename(path)) ? dirname(path) : path;
    for await (const { kind } of referencesOf(folder)) if (kind === 'chart') return true;
  }
  return false;
}

/** The real folders of a kustomization and its bases that render a Helm chart. */
export async function chartUsers(folder: string): Promise<string[]> {
  const folders = new Set<string>();
  for await (const { file, kind } of referencesOf(folder))
    if (kind === 'chart') folders.add(dirname(file));
  return [...folders];
}

function pathFrom(folder: string, path: string): string {
  return isAbsolute(path) ? path : join(folder, path);
}

/** An entry may be a URL or inline YAML, which the file system refuses as a name. */
function kindOf(path: string): ReturnType<typeof pathKind> {
  return pathKind(path).catch(() => 'missing');
}

/** The documents of a file as a Go program reads them; null when it may find more than we do. */
export async function documentsIn(file: string): Promise<JsonMap[] | null> {
  return documentsOf(await readYamlOrEmpty(file));
}

function documentsOf(text: string): JsonMap[] | null {
  // Go's parser has more line breaks, which end a comment. And it reads a byte order mark and
  // `---#` as text, where only kubectl begins a new document.
  if (/[\u0085\u2028\u2029]|^(\ufeff|---#)/m.test(text)) return null;
  try {
    const values = parseYaml(text, '', 'kubernetes').map(({ value }) => value);
    return values.some(hasMergedLists) ? null : values.map(fieldsOf);
  } catch {
    return null;
  }
}

/** Go merges two spellings of a list item by item. */
function hasMergedLists(value: unknown): boolean {
  const lists = Object.entries(asMap(value)).filter(([, inner]) => Array.isArray(inner));
  return Object.keys(fieldsOf(Object.fromEntries(lists))).length < lists.length;
}

/**
 * With lower-case keys, because Go's JSON decoder accepts a field's name in any case. It reads
 * several spellings in sorted order, and merges maps.
 */
export function fieldsOf(value: unknown): JsonMap {
  const fields = new Map<string, unknown>();
  for (const key of Object.keys(asMap(value)).sort()) {
    const name = key.toUpperCase().toLowerCase();
    const inner = asMap(value)[key];
    fields.set(
      name,
      isMap(inner) ? { ...asMap(fields.get(name)), ...inner } : (inner ?? fields.get(name)),
    );
  }
  return Object.fromEntries(fields);
}
