/** The values files that a chart has for its sites or environments, and for its own tests. */
import { posix } from 'node:path';
import { archiveFile, foldersAbove, type Repository } from './repository.ts';
import { redisWord, wordsIn } from './signs.ts';
import { stageOf } from './stage.ts';

export interface ValuesFile {
  readonly file: string;
  /** Null for a file that is not deployed alone, such as a sample or a layer of secrets. */
  readonly site: string | null;
  /** Whether its name says that all sites use it. */
  readonly isCommon: boolean;
  /** Whether it is in the chart's `ci/` folder, where chart-testing installs each file alone. */
  readonly isCi?: boolean;
}

/** Each matches a path from the chart's folder, without its suffix, and captures the site. */
const layouts = [
  /^values[._-]([^/]+)$/i,
  /^([^/]+)[._-]values$/i,
  /^(?:values|envs?|environments?|sites?|clusters?|stages?)\/(?:values[._-])?([^/]+?)(?:[/._-]values)?$/i,
  /^(prod|production|staging|dev|development)(?:\/values)?$/i,
];
const noSite = /^(examples?|samples?|template|schema|secrets?|sops|enc|ci|lint)$/;
const common = /^(common|shared|defaults?)$/;
/** chart-testing takes only the names that end with `-values`; other scripts take every file. */
const ciLayout = /^ci\/([^/]+?)(-values)?\.ya?ml$/i;
const helmsOwn = /^(values\.yaml$|templates\/)/;

/**
 * The files that may hold values, under the folder of the nearest chart. Those outside every chart
 * are under null, if they mention Redis.
 */
export function possibleValues(
  repository: Repository,
  charts: ReadonlySet<string>,
): Map<string | null, string[]> {
  const chartOf = (file: string) => foldersAbove(file).find((one) => charts.has(one)) ?? null;
  const files = repository.files.filter((file) => {
    if (!/\.ya?ml$/i.test(file) || stageOf(repository, file) === 'test-data') return false;
    const chart = chartOf(file);
    const text = repository.text(file);
    if (/^apiVersion *:/m.test(text)) return false;
    return chart === null
      ? redisWord.test(`${file} ${text}`)
      : !helmsOwn.test(posix.relative(chart, file));
  });
  return Map.groupBy(files, chartOf);
}

/**
 * A chart's values files, besides its defaults. A name in the chart's folder may tell the site; any
 * other of the `possible` files counts if most of its keys are among the chart's `keys`.
 */
export function valuesFilesOf(
  repository: Repository,
  folder: string,
  possible: readonly string[],
  keys: ReadonlySet<string>,
): ValuesFile[] {
  const hasChartKeys = (file: string): boolean => {
    const own = Object.keys(repository.map(file));
    return own.filter((key) => keys.has(key)).length > own.length / 2;
  };
  if (archiveFile.test(folder)) return filesBeside(repository, folder, hasChartKeys);
  const named = namedFiles(repository, folder);
  const taken = new Set(named.map(({ file }) => file));
  const others = possible.flatMap((file) => {
    if (taken.has(file)) return [];
    const [, site = null, suffix] = ciLayout.exec(posix.relative(folder, file)) ?? [];
    return suffix || hasChartKeys(file) ? { file, site, isCommon: false, isCi: site !== null } : [];
  });
  return [...named, ...others];
}

/** Beside an archive, values.yaml is the user's: the only site, or what all sites share. */
function filesBeside(
  repository: Repository,
  archive: string,
  fits: (file: string) => boolean,
): ValuesFile[] {
  const folder = posix.dirname(archive);
  const named = namedFiles(repository, folder).filter(
    ({ file }) => !file.startsWith(`${archive}/`) && fits(file),
  );
  const isCommon = named.some(({ site }) => site !== null);
  const plain = ['values.yaml', 'values.yml'].map((name) => posix.join(folder, name)).filter(fits);
  return [...named, ...plain.map((file) => ({ file, site: isCommon ? null : '', isCommon }))];
}

function namedFiles(repository: Repository, folder: string): ValuesFile[] {
  return repository.filesBelow(folder).flatMap((file) => {
    const stem = /^(.+)\.ya?ml$/i.exec(posix.relative(folder, file))?.[1] ?? '';
    const name = layouts.map((layout) => layout.exec(stem)?.[1]).find(Boolean);
    if (name === undefined) return [];
    const has = (pattern: RegExp) => wordsIn(name).some((word) => pattern.test(word));
    return {
      file,
      site: has(noSite) || has(common) ? null : name,
      isCommon: has(common) && !has(noSite),
    };
  });
}
