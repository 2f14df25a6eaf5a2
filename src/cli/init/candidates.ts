import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { parse } from 'yaml';
import { objectName } from '../../kube/manifest-source.ts';
import { eachOnce, parseManifests } from '../../kube/manifest-text.ts';
import { kustomizationNames } from '../../kube/render/kustomize-words.ts';
import { serversOf } from '../../kube/server/server.ts';
import { UsageError } from '../../model/errors.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import type { PlanValues } from '../../plan/plan-values.ts';
import { encodingOf } from '../../platform/input-text.ts';

/** Something in a repository that deploys Redis. Paths start at the repository's root. */
export interface Candidate extends Found {
  /** Short and unique; fit for a file name. */
  readonly name: string;
  /** The settings of a plan that deploy it. */
  readonly source: PlanValues;
}

export interface SearchResult {
  readonly candidates: readonly Candidate[];
  /** Bases, duplicates and test data, which a flag may still name. */
  readonly others: readonly Candidate[];
  readonly invalid: readonly InvalidFile[];
  readonly unsupported: readonly { readonly file: string; readonly description: string }[];
}

interface Found {
  readonly kind: 'manifests' | 'kustomization' | 'chart' | 'release';
  readonly paths: readonly string[];
  /** The Redis in it, in words. */
  readonly description: string;
  /** The files and folders that it is made from. */
  readonly inputs: readonly string[];
  /** Chart values that switch its Redis on. */
  readonly set?: readonly string[];
  /** What the user has to see to before it can run. */
  readonly advice?: string;
  /** Another candidate builds on it, as an overlay does on its base. */
  readonly isPart?: boolean;
}

/** A file that may be a part of a Redis set-up, but cannot be parsed. */
export interface InvalidFile {
  readonly file: string;
  /** Begins with file, line and column. */
  readonly message: string;
}

type Match = Pick<Candidate, 'description' | 'set' | 'advice'>;

/** A chart or kustomization, and the files and folders that it names. */
interface Package {
  readonly kind: 'kustomization' | 'chart';
  readonly parts: readonly string[];
  readonly found: Match | null;
  /** A library chart or a component cannot be deployed alone. */
  readonly isDeployable: boolean;
}

const redisChart = /^(redis|valkey)(-(ha|cluster|sentinel|replication|stack|stack-server))?$/;
const redisTemplate =
  /\b(redis|valkey)-(server|sentinel)(\s|["',\]])|\b(image|repository): *["']?(\S*\/)?(redis|valkey)(-cluster)?([:@"'\s]|$)/;
const redisWord = /redis|valkey/i;
const manifestStart = /^(apiVersion *:| {0,4}\{? *"apiVersion" *:)/m;
/** An action of a Go template where YAML expects a key or a value. */
const templateAction = /(^|[:-] )[ \t]*\{\{/m;
const { basename, dirname } = posix;

/** Reads the files as text: nothing is rendered, run or downloaded. */
export function findCandidates(
  root: string,
  files: readonly string[],
  signal?: AbortSignal,
): SearchResult {
  signal?.throwIfAborted();
  const read = (file: string) => {
    const bytes = readFileSync(join(root, file));
    return new TextDecoder(encodingOf(bytes)).decode(bytes);
  };
  const errors = new Map<string, string>();
  const load: Load = (file) => {
    const text = read(file);
    if (!text.includes('apiVersion')) return null;
    return unlessInvalid(
      () => parseManifests(text, file),
      ({ message }) => {
        const isManifest = manifestStart.test(text) && text.includes('metadata');
        if (isManifest && !templateAction.test(text)) errors.set(file, message);
      },
    );
  };
  const packages = new Map<string, Package>();
  for (const file of files) {
    if (basename(file) === 'Chart.yaml') packages.set(dirname(file), chartOf(file, files, read));
    else if (kustomizationNames.includes(basename(file))) {
      packages.set(dirname(file), kustomizationOf(file, files, read, load));
    }
  }
  const inputsOf = (folder: string) => {
    const inputs = new Set([folder]);
    for (const path of inputs) for (const part of packages.get(path)?.parts ?? []) inputs.add(part);
    return [...inputs];
  };
  const deployable = [...packages].filter(([, { isDeployable }]) => isDeployable);
  const parts = new Set(deployable.flatMap(([folder]) => inputsOf(folder).slice(1)));
  const packaged = deployable.flatMap(([folder, { kind }]): Found[] => {
    const inputs = inputsOf(folder);
    const found = inputs.map((path) => packages.get(path)?.found).find(Boolean);
    return found ? [{ kind, paths: [folder], inputs, isPart: parts.has(folder), ...found }] : [];
  });
  const charts = [...packages].filter(([, { kind }]) => kind === 'chart').map(([folder]) => folder);
  const plain = files.filter(
    (file) =>
      /\.(ya?ml|json)$/.test(file) &&
      !packages.has(dirname(file)) &&
      !parts.has(file) &&
      !charts.some((folder) => isBelow(file, posix.join(folder, 'templates'))),
  );
  const folders = [...Map.groupBy(plain, (file) => dirname(file))];
  const candidates = [
    ...packaged,
    ...folders
      .filter(([, own]) => own.some((file) => redisWord.test(read(file))))
      .flatMap(([folder, own]) => manifestsIn(folder, own, load)),
  ];
  const used = candidates.flatMap(({ inputs }) => inputs.filter((path) => files.includes(path)));
  const isBesideRedis = (file: string) => used.some((one) => dirname(one) === dirname(file));
  const invalid = [...errors]
    .filter(([file]) => redisWord.test(read(file)) || isBesideRedis(file))
    .map(([file, message]) => ({ file, message }));
  const all = candidates.map((one, index): Candidate => {
    const text = one.paths.join('\n');
    const source = one.kind === 'chart' ? { chart: text } : { manifests: text };
    return {
      ...one,
      name: `redis-${index + 1}`,
      source: { ...source, ...(one.set && { set: one.set }) },
    };
  });
  return {
    candidates: all.filter(({ isPart }) => !isPart),
    others: all.filter(({ isPart }) => isPart),
    invalid,
    unsupported: [],
  };
}

type Read = (file: string) => string;
/** Null for a file that is not a valid manifest. */
type Load = (file: string) => KubeObject[] | null;

function chartOf(file: string, files: readonly string[], read: Read): Package {
  const folder = dirname(file);
  const at = (name: string) => posix.join(folder, name);
  const mapAt = (name: string) => (files.includes(at(name)) ? mapOf(read(at(name))) : {});
  const chart = mapAt('Chart.yaml');
  const dependencies = [chart, mapAt('requirements.yaml')]
    .flatMap((one) => asList(one.dependencies))
    .map(asMap);
  const parts = [
    ...dependencies.flatMap(({ repository }) => {
      const path = /^file:\/\/([^/].*)/.exec(String(repository))?.[1];
      return path === undefined ? [] : pathFrom(folder, path);
    }),
    ...files
      .filter((one) => basename(one) === 'Chart.yaml' && dirname(dirname(one)) === at('charts'))
      .map((one) => dirname(one)),
  ];
  const dependency = dependencies.find(({ name }) => redisChart.test(String(name)));
  const templates = files.filter((one) => isBelow(one, at('templates')));
  const mention = [...templates, ...files.filter((one) => one === at('values.yaml'))].find((one) =>
    redisTemplate.test(read(one).replaceAll(/^\s*#.*/gm, '')),
  );
  const found = dependency
    ? dependencyMatch(dependency, mapAt('values.yaml'))
    : redisChart.test(String(chart.name))
      ? { description: `chart ${chart.name}` }
      : mention === undefined
        ? null
        : { description: `a Redis server or image in ${mention}` };
  return { kind: 'chart', parts, found, isDeployable: chart.type !== 'library' };
}

function dependencyMatch({ name, condition }: JsonMap, values: JsonMap): Match {
  // Helm goes by the first path of the condition that has a value.
  const [switchPath] = String(condition ?? '')
    .split(',')
    .map((path) => path.trim())
    .filter((path) => typeof valueAt(values, path.split('.')) === 'boolean');
  const isOff = switchPath !== undefined && valueAt(values, switchPath.split('.')) === false;
  return {
    description: `depends on the chart ${name}`,
    advice:
      'The run installs the whole chart. In the plan, switch off what Redis does not need (setup.set), or name the images that the job builds (provider.loadImages).',
    ...(isOff && { set: [`${switchPath}=true`] }),
  };
}

function kustomizationOf(file: string, files: readonly string[], read: Read, load: Load): Package {
  const content = mapOf(read(file));
  const named = ['resources', 'bases', 'components'].flatMap((key) =>
    asList(content[key]).map(String),
  );
  const isRemote = (name: string) => /:\/\/|^git@|^github\.com\//.test(name);
  const parts = named.flatMap((name) => (isRemote(name) ? [] : pathFrom(dirname(file), name)));
  const outside = [
    ...asList(content.helmCharts)
      .map((chart) => String(asMap(chart).name))
      .filter((name) => redisChart.test(name))
      .map((name) => `the chart ${name}`),
    // A URL may hold a login, so it is not repeated.
    ...named
      .filter((name) => isRemote(name) && /redis|valkey/.test(name))
      .map(() => 'a remote base'),
  ];
  const objects = parts.flatMap((part) => (files.includes(part) && load(part)) || []);
  const found =
    redisIn(objects) ?? (outside[0] ? { description: `Redis from ${outside[0]}` } : null);
  return { kind: 'kustomization', parts, found, isDeployable: content.kind !== 'Component' };
}

/** The folder as a whole if `run` can load it; otherwise its manifests, or each variant alone. */
function manifestsIn(folder: string, files: readonly string[], load: Load): Found[] {
  const loaded = files.flatMap((file) => {
    const objects = load(file);
    return objects === null ? [] : { file, objects };
  });
  const candidate = (paths: readonly string[], objects: readonly KubeObject[]): Found[] => {
    const found = redisIn(objects);
    return found ? [{ kind: 'manifests', paths, inputs: paths, ...found }] : [];
  };
  const together = unlessInvalid(() => eachOnce(loaded.flatMap(({ objects }) => objects)));
  if (together === null) return loaded.flatMap(({ file, objects }) => candidate([file], objects));
  const isWhole = loaded.length === files.length && folder !== '.';
  return candidate(isWhole ? [folder] : loaded.map(({ file }) => file), together);
}

function redisIn(objects: readonly KubeObject[]): Match | null {
  const workloads = new Set(serversOf(objects).map(({ workload }) => objectName(workload)));
  if (workloads.size > 0) return { description: [...workloads].join(', ') };
  const custom = objects.find(({ kind }) => /^(Distributed)?(Redis|Valkey)/.test(kind));
  if (custom === undefined) return null;
  return {
    description: objectName(custom),
    advice: `Install the operator of ${custom.kind} in the plan's setup.steps.`,
  };
}

function unlessInvalid<T>(load: () => T, onInvalid?: (error: UsageError) => void): T | null {
  try {
    return load();
  } catch (error) {
    if (!(error instanceof UsageError)) throw error;
    onInvalid?.(error);
    return null;
  }
}

/** Helm and kustomize report a syntax error themselves. */
function mapOf(text: string): JsonMap {
  try {
    return asMap(parse(text, { logLevel: 'error' }));
  } catch {
    return {};
  }
}

function pathFrom(folder: string, path: string): string {
  return posix.join(folder, path).replace(/\/$/, '');
}

export function isBelow(path: string, folder: string): boolean {
  return folder === '.' || path.startsWith(`${folder}/`);
}
