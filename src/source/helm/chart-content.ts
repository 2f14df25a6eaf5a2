/** The defaults and templates of a chart and its subcharts, from a folder or an archive. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { gunzipSync } from 'node:zlib';
import { parse } from 'yaml';
import type { FetchedChart } from '../../kube/helm/chart-source.ts';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';

/** By their paths from the chart's folder. */
export type ChartFiles = ReadonlyMap<string, () => Buffer>;

/** Helm's own limit for an unpacked chart. */
const maxArchiveBytes = 100 * 2 ** 20;
const tarBlockBytes = 512;
const maxFolderDepth = 16;

/** Only for a chart that Helm has rendered, so that its archives are sound. */
export function chartFiles({ content }: FetchedChart): ChartFiles {
  if (typeof content !== 'string') return unpacked(content);
  if (!statSync(content).isDirectory()) return unpacked(readFileSync(content));
  const below = (path: string): string[] => {
    const kind = statSync(join(content, path), { throwIfNoEntry: false });
    if (kind?.isFile()) return [path];
    if (!kind?.isDirectory() || path.split('/').length > maxFolderDepth) return [];
    return readdirSync(join(content, path)).flatMap((name) => below(`${path}/${name}`));
  };
  const paths = ['Chart.yaml', 'requirements.yaml', 'values.yaml', 'templates', 'charts'];
  return new Map(
    paths.flatMap(below).map((path) => [path, () => readFileSync(join(content, path))]),
  );
}

function unpacked(archive: Buffer): ChartFiles {
  const files = new Map<string, () => Buffer>();
  let rest: Buffer;
  try {
    rest = gunzipSync(archive, { maxOutputLength: maxArchiveBytes });
  } catch {
    return files; // .helmignore may have kept Helm from reading it.
  }
  while (rest.length >= tarBlockBytes) {
    const field = (from: number, to: number) =>
      rest.toString('utf8', from, to).replace(/\0.*/s, '');
    const bytes = Number.parseInt(field(124, 136), 8);
    if (!(bytes >= 0)) break;
    const content = rest.subarray(tarBlockBytes, tarBlockBytes + bytes);
    const path = join(field(345, 500), field(0, 100)).replace(/^[^/]*\//, '');
    if (field(156, 157) === '0') files.set(path, () => content);
    rest = rest.subarray(tarBlockBytes * (1 + Math.ceil(bytes / tarBlockBytes)));
  }
  return files;
}

/** The subchart whose values are below `key`, which is its alias or its name. */
export function subchartFiles(files: ChartFiles, key: string): ChartFiles {
  const aliased = ['Chart.yaml', 'requirements.yaml']
    .flatMap((path) => asList(yamlIn(files, path).dependencies).map(asMap))
    .find(({ alias }) => alias === key);
  for (const [path, read] of files) {
    const [isChart, folder] =
      /^(charts\/[^/]+\/)Chart\.yaml$|^charts\/[^/]+\.tgz$/.exec(path) ?? [];
    if (!isChart) continue;
    const inner = folder ? filesBelow(files, folder) : unpacked(read());
    if (yamlIn(inner, 'Chart.yaml').name === (aliased?.name ?? key)) return inner;
  }
  return new Map();
}

export function filesBelow(files: ChartFiles, folder: string): ChartFiles {
  const inside = [...files].filter(([path]) => path.startsWith(folder));
  return new Map(inside.map(([path, read]) => [path.slice(folder.length), read]));
}

function yamlIn(files: ChartFiles, path: string): JsonMap {
  return lenientValues(files.get(path)?.().toString() ?? '');
}

/** Helm has accepted the text. If our parser does not, it has no values. */
export function lenientValues(text: string): JsonMap {
  try {
    return asMap(parse(text, { logLevel: 'error', uniqueKeys: false, merge: true }));
  } catch {
    return {};
  }
}
