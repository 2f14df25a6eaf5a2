import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { satisfies, valid, validRange } from 'semver';
import { mapTexts, parseValues } from '../../kube/helm/values-tree.ts';
import type { Position } from '../../model/errors.ts';
import { asList, asMap, asText, isMap, type JsonMap } from '../../model/json-value.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import type { DeclaredRelease } from './declared-release.ts';
import type { Reading } from './reading.ts';
import type { Declaration, Repository } from './repository.ts';

/** One entry of `releases`, with the parts of its file. */
export interface HelmfileEntry {
  readonly value: JsonMap;
  /** The file that the user named, and the folder from which the entry's paths start. */
  readonly file: string;
  readonly folder: string;
  readonly parts: readonly Declaration[];
  at(...path: YamlPath): Position;
}

/** What changes the objects after Helm, or how Helm is run. */
const unapplied = [
  'jsonPatches',
  'strategicMergePatches',
  'transformers',
  'dependencies',
  'postRenderer',
  'hooks',
  'forceNamespace',
  'apiVersions',
  'kubeVersion',
];

/** A template is no YAML yet, so the name and the top-level keys decide. */
export function isHelmfile(file: string, text: string): boolean {
  if (/^kind:/m.test(text)) return false;
  const isNamed = /(^|\/)helmfile[^/]*$|(^|\/)helmfile\.d\//i.test(file);
  if (isNamed) return /^(releases|helmfiles|bases):/m.test(text);
  return /^releases:/m.test(text) && /^[ -]+chart:/m.test(text);
}

/** The first thing in the file that only `helmfile` can evaluate; null for a plain one. */
export function needsProgram(
  repository: Repository,
  file: string,
): { readonly position: Position; readonly why: string } | null {
  const lines = (repository.text(file) ?? '').split('\n');
  const isTemplate = file.endsWith('.gotmpl');
  const index = lines.findIndex(
    (line) => line.includes('{{') && (isTemplate || !/^\s*#/.test(line)),
  );
  if (index >= 0) {
    const position = { file: repository.shown(file), line: index + 1, column: 1 };
    return { position, why: 'it is a template' };
  }
  for (const { value, at } of repository.declarations(file)) {
    const field = ['bases', 'helmfiles'].find((name) => asList(value[name]).length > 0);
    if (field) return { position: at([field]), why: `it has ${field}` };
  }
  for (const { value, at } of helmfileEntries(repository.declarations(file), file)) {
    const field = Object.keys(value).find((key) => /^(inherit|condition|\w+Template)$/.test(key));
    if (field) return { position: at(field), why: `a release has ${field}` };
    const template = asList(value.values).findIndex((one) => String(one).endsWith('.gotmpl'));
    if (template >= 0)
      return { position: at('values', template), why: 'a values file is a template' };
  }
  return null;
}

/** The releases that are installed. */
export function helmfileEntries(parts: readonly Declaration[], file: string): HelmfileEntry[] {
  return parts.flatMap((part) =>
    asList(part.value.releases).flatMap((value, index) => {
      if (!isMap(value) || value.installed === false || !asText(value.name)) return [];
      const at = (...path: YamlPath) => part.at(['releases', index, ...path]);
      return { value, file, folder: posix.dirname(part.file), parts, at };
    }),
  );
}

/** `values` in their order, then `secrets`, then `set` and `setString`. */
export function readHelmfileRelease(reading: Reading, entry: HelmfileEntry): DeclaredRelease {
  const { value: release, folder, at } = entry;
  const { repository } = reading;
  readChart(reading, entry);
  const settings = [release, ...entry.parts.map(({ value }) => asMap(value.helmDefaults))];
  reading.skipsSchema = settings.some((one) => one.skipSchemaValidation === true);
  const handler = release.missingFileHandler ?? topLevel(entry, 'missingFileHandler');
  const isOptional = /^(Warn|Info|Debug)$/.test(String(handler));
  // References to a secret store, which helmfile would call.
  const withoutReferences = (value: unknown, position: Position) =>
    mapTexts(value, (text) =>
      /(secret)?ref\+\w+:\/\//.test(text)
        ? reading.unknown(position, 'it is a reference to a secret store')
        : text,
    );
  for (const field of ['values', 'secrets']) {
    for (const [index, item] of asList(release[field]).entries()) {
      const position = at(field, index);
      if (typeof item !== 'string') {
        reading.addInlineValues(
          reading.withoutEncrypted(asMap(item), () => position),
          field,
          position,
        );
      } else if (item.endsWith('.gotmpl')) {
        const message = `${item} is not rendered, because the release's values files refer to a secret store or lead outside the repository`;
        reading.problem(position, message, 'values');
      } else if (/:\/\/|::/.test(item)) {
        reading.problem(position, 'a remote values file is not fetched', 'values');
      } else {
        const path = repository.inside(folder, `${release.valuesPathPrefix ?? ''}${item}`);
        const isGlob = path !== null && /[*?[]/.test(item) && !/[{(]/.test(item);
        const matches = isGlob
          ? repository.matching(path).map((one) => repository.inside('.', one))
          : [];
        for (const one of matches.length > 0 ? matches : [path]) {
          reading.addValuesFile(one, item, position, isOptional);
        }
      }
      reading.values = asMap(withoutReferences(reading.values, position));
    }
  }
  for (const field of ['set', 'setString']) {
    for (const [index, { name, value, values, file }] of asList(release[field])
      .map(asMap)
      .entries()) {
      const position = at(field, index);
      const escaped = (one: unknown) =>
        String(withoutReferences(one, position)).replaceAll(/[,{}]/g, '\\$&');
      const key = String(name).replaceAll(/[,{}]/g, '\\$&');
      if (value !== undefined && value !== null && value !== '') {
        reading.assign(key, escaped(value), field === 'set', position);
      } else if (typeof file === 'string') {
        const text = reading.fileText(repository.inside(folder, file), file, position);
        if (text !== null) reading.put(key, text, position);
      } else if (asList(values).length > 0) {
        reading.assign(
          key,
          `{${asList(values).map(escaped).join(',')}}`,
          field === 'set',
          position,
        );
      }
    }
  }
  const isSet = (value: unknown) => (Array.isArray(value) ? value.length > 0 : Boolean(value));
  const file = entry.parts[0]?.file ?? entry.file;
  const own: Declaration = { file, value: release, at: (path) => at(...path) };
  for (const field of unapplied) {
    if (isSet(release[field])) reading.notApplied(own, [field], field);
  }
  for (const part of entry.parts) {
    if (isSet(part.value.hooks)) reading.notApplied(part, ['hooks'], 'hooks');
    for (const field of ['postRenderer', 'args']) {
      if (!isSet(asMap(part.value.helmDefaults)[field])) continue;
      reading.notApplied(part, ['helmDefaults', field], `helmDefaults.${field}`);
    }
  }
  return reading.finish({
    kind: 'Helmfile',
    file: entry.file,
    position: at(),
    name: String(release.name),
    releaseName: String(release.name),
    namespace: topLevel(entry, 'namespace') ?? asText(release.namespace),
  });
}

function topLevel({ parts }: HelmfileEntry, field: string): string | null {
  return asText(parts.findLast(({ value }) => value[field])?.value[field]);
}

/** The lock file of `helmfile deps` decides which version of a range is deployed. */
function readLock(reading: Reading, entry: HelmfileEntry, chart: string, isOci: boolean): void {
  const { repository } = reading;
  if (/^v?\d+\.\d+\.\d+([-+]\S+)?$/.test(String(entry.value.version))) return;
  const own = posix.basename(entry.parts[0]?.file ?? entry.file);
  const named = topLevel(entry, 'lockFilePath') ?? own.replace(/(\.ya?ml)?(\.gotmpl)?$/i, '.lock');
  const position = entry.at('version');
  const path = repository.inside(entry.folder, named);
  if (path !== null && !repository.has(path)) return;
  const text = reading.fileText(path, named, position);
  if (text === null) return;
  // Newer releases of helmfile lock an OCI chart without its path.
  const locked = asList(parseValues(text)?.dependencies)
    .map(asMap)
    .filter(({ name }) => name === chart || (isOci && name === posix.basename(chart)));
  const all = [...new Set(locked.map(({ version }) => String(version)))];
  const range = typeof entry.value.version === 'string' ? entry.value.version : '*';
  const versions = all.filter((version) => mayBeInRange(version, range));
  if (versions.length === 1) {
    reading.setVersion(versions[0]);
    reading.remark(position, `${named} locks chart ${chart} at ${versions[0]}`);
  } else if (versions.length === 0 && all.length > 0) {
    const message = `${named} locks chart ${chart} at ${all.join(', ')}, outside the range ${range}, so it needs helmfile deps`;
    reading.problem(position, message, 'chartVersion');
  } else {
    const found = versions.length === 0 ? 'no version' : `the versions ${versions.join(', ')}`;
    reading.problem(position, `${named} has ${found} of chart ${chart}`, 'chartVersion');
  }
}

/** Helm's ranges also have commas and `!=`. A range that npm's syntax lacks excludes nothing. */
function mayBeInRange(version: string, helmRange: string): boolean {
  const range = helmRange.replaceAll(',', ' ');
  if (valid(version) === null || validRange(range) === null) return true;
  return satisfies(version, range, { includePrerelease: true });
}

function readChart(reading: Reading, entry: HelmfileEntry): void {
  const { value: release, folder, parts, at } = entry;
  const { repository } = reading;
  const chart = String(release.chart ?? '');
  const position = at('chart');
  const [alias, ...rest] = chart.split('/');
  const declared = parts
    .flatMap(({ value }) => asList(value.repositories).map(asMap))
    .findLast(({ name }) => name === alias);
  const path = repository.inside(folder, chart);
  reading.setVersion(release.version);
  if (chart.startsWith('oci://')) {
    const end = chart.lastIndexOf('/');
    const [, name = '', tag] = /^([^:@]*)(?::([^@]+)$)?/.exec(chart.slice(end + 1)) ?? [];
    reading.setRemoteChart(chart.slice(0, end), tag ? name : chart.slice(end + 1), position);
    if (tag) reading.setVersion(tag);
  } else if (/^https?:\/\/.*\.tgz$/.test(chart)) reading.setChartReference(chart);
  else if (/:\/\/|::/.test(chart)) {
    reading.chartName = posix.basename(chart.replace(/\?.*/s, ''));
    reading.problem(position, 'a chart by this kind of URL is not fetched', 'repo');
  } else if (declared && rest.length > 0) {
    const url = String(declared.url);
    const hasScheme = url.includes('://');
    reading.setRemoteChart(
      declared.oci && !hasScheme ? `oci://${url}` : url,
      rest.join('/'),
      position,
    );
    readLock(reading, entry, rest.join('/'), Boolean(declared.oci) || url.startsWith('oci://'));
  } else if (
    /^\w[\w.-]*\/\w[\w.-]*$/.test(chart) &&
    path !== null &&
    !repository.has(path) &&
    !existsSync(chart)
  ) {
    // Helm would take a folder of that name in the working folder, wherever it leads.
    reading.setChartReference(chart);
  } else reading.setLocalChart(path, chart, position);
}

/**
 * The environments that a Helmfile and its bases name, in their order. It runs nothing, so a name
 * that a template computes is missing.
 */
export function helmfileEnvironments(repository: Repository, file: string): string[] {
  const bases = entriesOf(repository.text(file) ?? '', 'bases').flatMap(
    (base) => repository.inside(posix.dirname(file), base) ?? [],
  );
  const texts = [...bases, file].map((one) => repository.text(one) ?? '');
  return [...new Set(texts.flatMap((text) => entriesOf(text, 'environments')))];
}

/** The keys or items of a top-level field. A template is no YAML yet, so the indentation decides. */
function entriesOf(text: string, field: string): string[] {
  const blocks = text.split(/^(?=\w|---)/m).filter((block) => block.startsWith(`${field}:`));
  return blocks.flatMap((block) => {
    const value = parseValues(block)?.[field];
    if (Array.isArray(value)) return value.map(String);
    if (value && typeof value === 'object') return Object.keys(value);
    const lines = [...block.matchAll(/^( *- +| +)["']?([\w./-]+)["']?(?::|$| +#)/gm)];
    const outermost = /^( *- +| +)(?=["'\w.]|\{\{[^{}\n]*\}\}:)/m.exec(block)?.[1];
    return lines.flatMap(([, indent, name = '']) => (indent === outermost ? name : []));
  });
}
