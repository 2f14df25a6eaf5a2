/** The defaults and templates of a chart and its subcharts, from a folder or an archive. */
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import { readChartArchive } from './chart-archive.ts';
import type { FetchedChart } from './chart-source.ts';
import { parseValues } from './values-tree.ts';

/** By their paths from the chart's folder. */
export type ChartContent = ReadonlyMap<string, () => Buffer>;

const maxFolderDepth = 16;

/** Only for a chart that Helm has rendered, so that its archives are sound. */
export function chartContent({ content }: FetchedChart): ChartContent {
  if (typeof content !== 'string') return unpacked(content);
  if (statSync(content, { throwIfNoEntry: false })?.isFile())
    return unpacked(readFileSync(content));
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

function unpacked(archive: Buffer): ChartContent {
  try {
    const { files } = readChartArchive(archive);
    return new Map(files.map(([path, content]) => [path.replace(/^[^/]*\//, ''), () => content]));
  } catch {
    return new Map(); // .helmignore may have kept Helm from reading it.
  }
}

/** A patch renders one chart many times, and large defaults take longer to parse than Helm to run. */
const parsedDefaults = new Map<string, JsonMap>();
const maxParsedDefaults = 8;

export function defaultsIn(files: ChartContent): JsonMap {
  const text = files.get('values.yaml')?.().toString() ?? '';
  const values = parsedDefaults.get(text) ?? parseValues(text) ?? {};
  if (parsedDefaults.size === maxParsedDefaults) parsedDefaults.clear();
  parsedDefaults.set(text, values);
  return values;
}

/** The subchart whose values are below `key`, which is its alias or its name. */
export function subchartFiles(files: ChartContent, key: string): ChartContent {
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

export function filesBelow(files: ChartContent, folder: string): ChartContent {
  const inside = [...files].filter(([path]) => path.startsWith(folder));
  return new Map(inside.map(([path, read]) => [path.slice(folder.length), read]));
}

function yamlIn(files: ChartContent, path: string): JsonMap {
  return parseValues(files.get(path)?.().toString() ?? '') ?? {};
}
