import { posix } from 'node:path';
import {
  asList,
  asMap,
  canonicalJson,
  isMap,
  type JsonMap,
  valueAt,
} from '../../model/json-value.ts';
import type { FoundSetup } from './found.ts';
import { addTo, foldersAbove, pathFrom, type Repository } from './repository.ts';
import {
  imagesIn,
  isOperatorResource,
  isServerImage,
  redisChart,
  redisWord,
  switchesAbove,
} from './signs.ts';
import { possibleValues, valuesFilesOf } from './sites.ts';
import { countsFor, stageOf, stageOfSite } from './stage.ts';
import { type Switch, switchesAt } from './template-conditions.ts';

/** A Redis in a chart, and the values to change so that it is deployed. */
export interface ChartRedis {
  readonly description: string;
  /** What shows it: the name of a chart, a container in a template, or only an image's value. */
  readonly shownBy: 'chart' | 'template' | 'values';
  readonly switches: readonly Switch[];
}

interface Dependency {
  /** Its entry in Chart.yaml. */
  readonly entry: JsonMap;
  /** Null when it is not in the repository. */
  readonly folder: string | null;
}

const { basename, dirname, join } = posix;
/** Ends the walk through charts that depend on each other. */
const maxDepth = 4;
const serverProgram =
  /\b(redis|valkey|redis-stack)-(server|sentinel)(?=[\s"',\]])(?!["']? +(-v|--version))/;

/** The charts of a repository, read as text. */
export class Charts {
  readonly folders: ReadonlySet<string>;
  readonly #repository: Repository;
  readonly #subcharts = new Map<string, string[]>();
  readonly #mentions = new Map<string, boolean>();
  #possibleValues: ReadonlyMap<string | null, readonly string[]> | undefined;

  constructor(repository: Repository) {
    this.#repository = repository;
    this.folders = new Set(
      repository.files.filter((file) => basename(file) === 'Chart.yaml').map(dirname),
    );
    for (const folder of this.folders) {
      if (basename(dirname(folder)) !== 'charts') continue;
      addTo(this.#subcharts, dirname(dirname(folder)), folder);
    }
  }

  /** Whether a file is a chart's own, and no manifest. */
  owns(file: string): boolean {
    const isTemplates = (folder: string) =>
      ['templates', 'ci', 'crds'].includes(basename(folder)) && this.folders.has(dirname(folder));
    return this.folders.has(dirname(file)) || foldersAbove(file).some(isTemplates);
  }

  /** @param users the releases and kustomizations, which stand for the charts that they install */
  find(users: readonly FoundSetup[]): FoundSetup[] {
    const found = [...this.folders].flatMap((folder) => this.#candidates(folder));
    const stage = (path: string) => stageOf(this.#repository, path);
    const parts = new Set(
      [...users, ...found].flatMap(({ kind, inputs: [folder = '.', ...rest] }) =>
        rest
          // What a kustomization reads from a chart's folder was rendered from that chart.
          .map((path) =>
            kind === 'kustomization' && this.#repository.has(path) ? dirname(path) : path,
          )
          .filter((part) => countsFor(stage(folder), stage(part))),
      ),
    );
    return found.map((one) => ({
      ...one,
      isPart: one.isPart || one.paths.some((path) => parts.has(path)),
    }));
  }

  /** The chart and those in the repository that it depends on. */
  inputsOf(folder: string): string[] {
    const inputs = new Set([folder]);
    for (const one of inputs) {
      for (const { folder: part } of this.dependenciesOf(one)) if (part !== null) inputs.add(part);
    }
    return [...inputs];
  }

  /** The Redis that needs the fewest changes to the given values; null for a chart without one. */
  redisOf(folder: string, given: JsonMap, depth = 0): ChartRedis | null {
    if (depth > maxDepth || !this.inputsOf(folder).some((one) => this.#mentionsRedis(one))) {
      return null;
    }
    const values = merged(this.#repository.map(join(folder, 'values.yaml')), given);
    const { name } = this.#repository.map(join(folder, 'Chart.yaml'));
    const dependencies = this.dependenciesOf(folder).flatMap(
      (one) => this.#inDependency(one, values, depth) ?? [],
    );
    const isNamed = dependencies.length === 0 && redisChart.test(String(name));
    if (isNamed) return { description: `chart ${name}`, shownBy: 'chart', switches: [] };
    const all = [...dependencies, ...this.#inTemplates(folder, values)];
    return all.toSorted((a, b) => a.switches.length - b.switches.length)[0] ?? null;
  }

  dependenciesOf(folder: string): Dependency[] {
    const vendored = this.#subcharts.get(folder) ?? [];
    const declared = ['Chart.yaml', 'requirements.yaml']
      .map((name) => join(folder, name))
      .filter((file) => this.#repository.text(file).includes('dependencies'))
      .flatMap((file) => asList(this.#repository.map(file).dependencies).map(asMap))
      .map((entry) => {
        const local = /^file:\/\/(.+)/.exec(String(entry.repository))?.[1];
        const path = pathFrom(folder, local ?? `charts/${entry.name}`);
        return { entry, folder: path !== null && this.folders.has(path) ? path : null };
      });
    const named = new Set(declared.map((one) => one.folder));
    const undeclared = vendored.filter((one) => !named.has(one));
    return [
      ...declared,
      ...undeclared.map((one) => ({ entry: { name: basename(one) }, folder: one })),
    ];
  }

  /** The chart with its defaults, and with each site's or test's values that deploy its Redis. */
  #candidates(folder: string): FoundSetup[] {
    const plain = this.redisOf(folder, {});
    if (plain === null) return [];
    const { type, name } = this.#repository.map(join(folder, 'Chart.yaml'));
    if (type === 'library') return [];
    const files = this.#valuesFiles(folder);
    const found = {
      kind: 'chart',
      paths: [folder],
      inputs: this.inputsOf(folder),
      needsRendering: plain.shownBy !== 'chart',
      isBundled: !redisChart.test(String(name)),
      commonValues: files.filter(({ isCommon }) => isCommon).map(({ file }) => file),
    } as const;
    const unusedValues = files
      .filter(({ site, isCi }) => site === null || isCi)
      .map(({ file }) => file);
    const withValues = files.flatMap(({ file, site, isCi = false }) => {
      const values = this.#repository.map(file);
      const redis = this.redisOf(folder, values);
      // A site may use a managed Redis instead.
      if (site === null || redis === null || redis.switches.length > 0) return [];
      const own = {
        description: redis.description,
        fingerprint: this.#fingerprint(folder, values),
      };
      return { ...found, ...own, site, isCi, settings: { values: [file] } };
    });
    const sites = withValues.filter(({ isCi }) => !isCi).map((one) => ({ ...one, unusedValues }));
    const set = [...new Set(plain.switches.map(assignment))];
    const defaults = {
      ...found,
      description: plain.description,
      fingerprint: this.#fingerprint(folder, {}),
      unusedValues: files.map(({ file }) => file),
      // Where no file is for production, production may run the defaults.
      isPart: sites.some(({ site }) => set.length > 0 || stageOfSite(site) === 'production'),
      ...(set.length > 0 && {
        description: `${plain.description}; off by default, on with ${set.join(' and ')}`,
        settings: { set },
      }),
    };
    // A repository that deploys the chart has its own values to test.
    const tests = withValues
      .filter(({ isCi }) => isCi)
      .map((one) => ({ ...one, commonValues: [], isPart: defaults.isPart }));
    return [defaults, ...sites, ...tests];
  }

  #valuesFiles(folder: string) {
    this.#possibleValues ??= possibleValues(this.#repository, this.folders);
    const possible = [folder, null].flatMap((one) => this.#possibleValues?.get(one) ?? []);
    const keys = new Set([
      'global',
      ...Object.keys(this.#repository.map(join(folder, 'values.yaml'))),
      ...this.dependenciesOf(folder).map(({ entry }) => String(entry.alias ?? entry.name)),
    ]);
    return valuesFilesOf(this.#repository, folder, possible, keys);
  }

  /** The values that reach Redis. A subchart sees only its own and the global ones. */
  #fingerprint(folder: string, given: JsonMap): string {
    const values = merged(this.#repository.map(join(folder, 'values.yaml')), given);
    const keys = this.dependenciesOf(folder)
      .filter((one) => this.#inDependency(one, values, 0)?.switches.length === 0)
      .map(({ entry }) => String(entry.alias ?? entry.name));
    const isOwn =
      keys.length === 0 ||
      this.#inTemplates(folder, values).some(({ shownBy }) => shownBy === 'template');
    const reaching = Object.entries(values).filter(
      ([key]) => isOwn || key === 'global' || keys.includes(key) || redisWord.test(key),
    );
    return canonicalJson([folder, keys, Object.fromEntries(reaching)]);
  }

  #mentionsRedis(folder: string): boolean {
    let mentions = this.#mentions.get(folder);
    if (mentions === undefined) {
      const own = ['Chart.yaml', 'requirements.yaml', 'values.yaml'].map((one) =>
        join(folder, one),
      );
      mentions = [...own, ...this.#repository.filesBelow(join(folder, 'templates'))].some((file) =>
        redisWord.test(this.#repository.text(file)),
      );
      this.#mentions.set(folder, mentions);
    }
    return mentions;
  }

  #inDependency({ entry, folder }: Dependency, values: JsonMap, depth: number): ChartRedis | null {
    const key = String(entry.alias ?? entry.name);
    const own = folder === null ? {} : this.#repository.map(join(folder, 'values.yaml'));
    const switches = dependencySwitches(entry, merged({ [key]: own }, values));
    if (redisChart.test(String(entry.name))) {
      return { description: `depends on the chart ${entry.name}`, shownBy: 'chart', switches };
    }
    const inner = folder === null ? null : this.redisOf(folder, asMap(values[key]), depth + 1);
    if (inner === null) return null;
    const below = inner.switches.map(({ path, value }) => ({ path: [key, ...path], value }));
    return { ...inner, switches: [...switches, ...below] };
  }

  /** The servers that the chart's templates start, or whose image its values name. */
  #inTemplates(folder: string, values: JsonMap): ChartRedis[] {
    const templates = this.#repository
      .filesBelow(join(folder, 'templates'))
      .filter((file) => !/\/templates\/tests?\//.test(`/${file}`))
      .map((file) => ({ file, text: this.#repository.text(file).replaceAll(/^[ \t]*#.*/gm, '') }));
    const at = (place: { file: string; text: string; offset: number }): ChartRedis => ({
      description: `a Redis server in ${place.file}`,
      shownBy: 'template',
      switches: switchesAt(place.text, place.offset, values),
    });
    const written = templates.flatMap(({ file, text }) =>
      serverPlaces(text).map((offset) => at({ file, text, offset })),
    );
    const named = imagesIn(values)
      .filter(({ image }) => isServerImage(image))
      .flatMap(({ path }): ChartRedis[] => {
        const reference = `.Values.${path.join('.')}`;
        const uses = templates.flatMap(({ file, text }) =>
          imageLines(text)
            .filter(({ image }) => path.length > 0 && image.includes(reference))
            .map(({ offset }) => ({ file, text, offset })),
        );
        if (uses.length === 0) {
          // A helper or a library chart makes the workload.
          const mayRead = templates.some(({ text }) =>
            /containers|image[^\n]{0,200}\}\}|\b(include|template) "|toYaml/i.test(text),
          );
          if (!mayRead && this.dependenciesOf(folder).length === 0) return [];
          const switches = switchesAbove(values, path).map((one) => ({ path: one, value: true }));
          const description = `a Redis image in ${join(folder, 'values.yaml')}`;
          return [{ description, shownBy: 'values', switches }];
        }
        return uses.filter(({ text, offset }) => mayServe(text, offset)).map(at);
      });
    // The conditions around a container say more than the values do.
    const containers = named.filter(({ shownBy }) => shownBy === 'template');
    return containers.length > 0 ? containers : written.length > 0 ? written : named;
  }
}

function imageLines(text: string): { readonly image: string; readonly offset: number }[] {
  return [...text.matchAll(/\bimage: *(.+)/g)].map((match) => ({
    image: match[1] ?? '',
    offset: match.index,
  }));
}

/** Where a template names a server's program or an operator's resource, or spells out a server's image. */
function serverPlaces(text: string): number[] {
  const images = imageLines(text).filter(({ image }) =>
    isServerImage(image.replaceAll(/\{\{[^{}]*\}\}|["'\s]/g, '')),
  );
  const program = text.search(serverProgram);
  // The rendering shows the API group.
  const resources = [...text.matchAll(/^kind: *["']?(\w+)/gm)].flatMap(({ 1: kind = '', index }) =>
    isOperatorResource({ kind, apiVersion: '' }) ? index : [],
  );
  return [...resources, ...images.map(({ offset }) => offset), ...(program < 0 ? [] : [program])]
    .slice(0, 20)
    .filter((offset) => mayServe(text, offset));
}

/** False in an init container and in a Job, which use the image for its client. */
function mayServe(text: string, offset: number): boolean {
  const document = text.slice(text.lastIndexOf('\n---', offset) + 1, offset);
  const isInit = document.lastIndexOf('initContainers:') > document.lastIndexOf(' containers:');
  return !isInit && !/^kind: *(Job|CronJob|PrometheusRule)\b/m.test(document);
}

/** Helm goes by the first path of the condition that has a value, and without one by the tags. */
function dependencySwitches({ condition, tags }: JsonMap, values: JsonMap): Switch[] {
  const withValue = (paths: readonly string[][]) =>
    paths.filter((path) => typeof valueAt(values, path) === 'boolean');
  const conditions = String(condition ?? '')
    .split(',')
    .map((path) => path.trim().split('.'));
  const [first] = withValue(conditions);
  const deciding = first ? [first] : withValue(asList(tags).map((tag) => ['tags', String(tag)]));
  if (deciding.some((path) => valueAt(values, path))) return [];
  // A tag may switch on other charts too, so a condition is the smaller change.
  const path = first ?? (condition ? conditions[0] : deciding[0]);
  return deciding.length > 0 && path ? [{ path, value: true }] : [];
}

function assignment({ path, value }: Switch): string {
  return `${path.map((key) => key.replaceAll(/[\\.,=[\]]/g, '\\$&')).join('.')}=${value}`;
}

function merged(base: JsonMap, over: JsonMap, depth = 0): JsonMap {
  const entries = Object.entries(over).map(([key, value]) => {
    const isMerged = depth < 20 && isMap(value) && isMap(base[key]);
    return [key, isMerged ? merged(asMap(base[key]), value, depth + 1) : value];
  });
  return { ...base, ...Object.fromEntries(entries) };
}
