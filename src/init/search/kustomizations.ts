import { posix } from 'node:path';
import { kustomizationNames } from '../../kube/kustomize/words.ts';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Charts } from './charts.ts';
import type { FoundSetup } from './found.ts';
import type { Renderer } from './renderer.ts';
import { addTo, pathFrom, type Repository } from './repository.ts';
import { redisChart, redisIn, redisInValues, redisWord } from './signs.ts';
import { countsFor, stageOf, stageRank } from './stage.ts';

interface Kustomization {
  readonly content: JsonMap;
  /** Its resources, bases and components in the repository. */
  readonly parts: readonly string[];
  /** Its patches and the other files that it reads. */
  readonly otherFiles: readonly string[];
  /** Whether it builds from the repository alone, without a plugin or a chart. */
  readonly isSelfContained: boolean;
}

interface PossibleDefiner {
  readonly folder: string;
  readonly content: JsonMap;
  readonly inputs: readonly string[];
}

const partFields = ['resources', 'bases', 'components'];
const pluginFields = ['generators', 'transformers', 'validators'];
/** Fields that name files and nothing to run, or that name nothing. */
const plainFields = new Set([
  ...partFields,
  ...`apiVersion kind metadata namespace namePrefix nameSuffix labels commonLabels commonAnnotations
  images replicas patches patchesStrategicMerge patchesJson6902 configMapGenerator secretGenerator
  generatorOptions replacements vars configurations crds sortOptions buildMetadata`.split(/\s+/),
]);
/** Those of kustomize's own transformers whose settings name no file. */
const plainTransformer =
  /^(Label|Annotations|Namespace|Prefix|Suffix|PrefixSuffix|ImageTag|ReplicaCount)Transformer$/;
const remote = /:\/\/|^[\w.-]+@|^github\.com[/:]|^git::/i;

/** The kustomizations of a repository. */
export class Kustomizations {
  readonly #repository: Repository;
  readonly #charts: Charts;
  readonly #byFolder = new Map<string, Kustomization>();
  /** For a file or a folder, the kustomizations that list it as a part. */
  readonly #users = new Map<string, string[]>();
  readonly #otherFiles = new Set<string>();

  constructor(repository: Repository, charts: Charts) {
    this.#repository = repository;
    this.#charts = charts;
    for (const file of repository.files) {
      if (!kustomizationNames.includes(posix.basename(file))) continue;
      const folder = posix.dirname(file);
      const kustomization = kustomizationOf(repository, folder, repository.map(file));
      this.#byFolder.set(folder, kustomization);
      for (const part of kustomization.parts) addTo(this.#users, part, folder);
      for (const other of kustomization.otherFiles) this.#otherFiles.add(other);
    }
  }

  isResource(file: string): boolean {
    return this.#users.has(file);
  }

  /** Whether a file is for kustomize, and not applied as it is. */
  owns(file: string): boolean {
    return (
      this.isResource(file) || this.#otherFiles.has(file) || this.#byFolder.has(posix.dirname(file))
    );
  }

  /**
   * Finds the kustomizations that deploy Redis. An overlay that removes Redis is skipped, and does
   * not hide its base.
   */
  async find(renderer: Renderer): Promise<FoundSetup[]> {
    const reaching = new Set([...this.#byFolder.keys()].filter((one) => this.#listsRedis(one)));
    for (const folder of reaching)
      for (const user of this.#users.get(folder) ?? []) reaching.add(user);
    const stage = (folder: string) => stageOf(this.#repository, folder);
    // An overlay has more inputs than its base, so it is looked at first.
    const ordered = [...reaching]
      .filter((folder) => this.#byFolder.get(folder)?.content.kind !== 'Component')
      .map((folder) => ({ folder, paths: this.#closure(folder), rank: stageRank(stage(folder)) }))
      .sort((a, b) => b.paths.length - a.paths.length || a.rank - b.rank);
    const covered = new Set<string>();
    const found: FoundSetup[] = [];
    for (const { folder, paths } of ordered) {
      const isPart = covered.has(folder);
      const isListed = !isPart && stage(folder) !== 'test-data';
      const one = await this.#candidate(folder, paths, isListed ? renderer : null);
      if (one === null) continue;
      found.push({ ...one, isPart });
      for (const path of paths) if (countsFor(stage(folder), stage(path))) covered.add(path);
    }
    return found;
  }

  /**
   * The kustomizations that may define a custom kind: they include a chart, a remote base or a CRD
   * at any depth.
   */
  possibleDefiners(isWanted: (names: string) => boolean): PossibleDefiner[] {
    const mayDefine = (path: string): boolean =>
      outsideNames(this.#byFolder.get(path)?.content ?? {}).length > 0 ||
      this.#repository.text(path).includes('CustomResourceDefinition');
    return [...this.#byFolder].flatMap(([folder, { content, otherFiles }]) => {
      if (content.kind === 'Component' || !isWanted(`${folder} ${outsideNames(content)}`))
        return [];
      const paths = this.#closure(folder);
      return paths.some(mayDefine) ? { folder, content, inputs: [...paths, ...otherFiles] } : [];
    });
  }

  /** The folder, and all parts at any depth. */
  #closure(folder: string): string[] {
    const paths = new Set([folder]);
    for (const path of paths) {
      for (const part of this.#byFolder.get(path)?.parts ?? []) paths.add(part);
    }
    return [...paths];
  }

  #listsRedis(folder: string): boolean {
    const files = this.#byFolder.get(folder)?.parts ?? [];
    if (this.#redisFromOutside(folder) !== null) return true;
    if (!files.some((file) => redisWord.test(this.#repository.text(file)))) return false;
    return redisIn(this.#objectsIn(files)) !== null;
  }

  #objectsIn(paths: readonly string[]): KubeObject[] {
    return paths.flatMap((path) => this.#repository.objects(path) ?? []);
  }

  async #candidate(
    folder: string,
    paths: readonly string[],
    renderer: Renderer | null,
  ): Promise<FoundSetup | null> {
    const all = paths.flatMap((path) => this.#byFolder.get(path) ?? []);
    const inputs = [...new Set([...paths, ...all.flatMap(({ otherFiles }) => otherFiles)])];
    const found = { kind: 'kustomization', paths: [folder], inputs } as const;
    const isLocal =
      all.every(({ isSelfContained }) => isSelfContained) &&
      paths.every((path) => this.#byFolder.has(path) || this.#repository.has(path));
    const changesNothing = all.every(({ content }) =>
      Object.keys(content).every((key) => ['apiVersion', 'kind', ...partFields].includes(key)),
    );
    const exact = !isLocal
      ? null
      : changesNothing
        ? this.#objectsIn(paths)
        : await renderer?.kustomization(folder);
    if (exact) {
      const redis = redisIn(exact);
      return redis && { ...found, ...redis, objects: exact };
    }
    const deleted = new Set(all.flatMap((one) => this.#deletedBy(one)));
    const left = this.#objectsIn(paths).filter(
      ({ kind, metadata }) => !deleted.has(`${kind}/${metadata.name}`),
    );
    const outside = paths.map((path) => this.#redisFromOutside(path)).find(Boolean);
    const redis = redisIn(left) ?? (outside ? { description: `Redis from ${outside}` } : null);
    return redis && { ...found, ...redis };
  }

  /** The objects that its patches delete, as KIND/NAME. */
  #deletedBy({ content, otherFiles }: Kustomization): string[] {
    const patches = [...asList(content.patches), ...asList(content.patchesStrategicMerge)];
    const texts = [
      ...patches.map((one) => ({
        text: String(asMap(one).patch ?? one),
        target: asMap(asMap(one).target),
      })),
      ...otherFiles.map((file) => ({ text: this.#repository.text(file), target: asMap({}) })),
    ];
    return texts.flatMap(({ text, target }) =>
      text
        .split(/^---/m)
        .filter((document) => /^\$patch: *["']?delete/m.test(document))
        .map((document) => {
          const kind = target.kind ?? /^kind: *["']?(\w+)/m.exec(document)?.[1];
          return `${kind}/${target.name ?? /\bname: *["']?([\w.-]+)/.exec(document)?.[1]}`;
        }),
    );
  }

  /** The chart or remote base with Redis that it names, in words. */
  #redisFromOutside(folder: string): string | null {
    const content = this.#byFolder.get(folder)?.content ?? {};
    for (const chart of asList(content.helmCharts).map(asMap)) {
      const file = this.#repository.map(pathFrom(folder, String(chart.valuesFile)) ?? '');
      const values = { ...file, ...asMap(chart.valuesInline) };
      const local = pathFrom(folder, `${chartHome(content)}/${chart.name}`) ?? '';
      const hasRedis = this.#charts.folders.has(local)
        ? this.#charts.redisOf(local, values)?.switches.length === 0
        : redisChart.test(String(chart.name)) || redisInValues(values) !== null;
      if (hasRedis) return `the chart ${chart.name}`;
    }
    const isRedisBase = (name: string) =>
      remote.test(name) && /redis|valkey/.test(name) && !/operator|exporter|crd/.test(name);
    // A URL may hold a login, so it is not repeated.
    return namesIn(content, partFields).some(isRedisBase) ? 'a remote base' : null;
  }
}

/** Its charts and remote bases. */
function outsideNames(content: JsonMap): string[] {
  const bases = namesIn(content, partFields).filter((name) => remote.test(name));
  return [...namesIn(content, ['helmCharts'], 'name'), ...bases];
}

function chartHome({ helmGlobals }: JsonMap): string {
  return String(asMap(helmGlobals).chartHome ?? 'charts');
}

function namesIn(content: JsonMap, fields: readonly string[], key?: string): string[] {
  return fields
    .flatMap((field) => asList(content[field]))
    .flatMap((entry) => (key === undefined ? entry : asMap(entry)[key]))
    .filter((name) => typeof name === 'string');
}

function kustomizationOf(repository: Repository, folder: string, content: JsonMap): Kustomization {
  const generators = ['configMapGenerator', 'secretGenerator'];
  const parts = namesIn(content, partFields);
  const others = [
    ...namesIn(content, ['patchesStrategicMerge', 'configurations', 'crds', ...pluginFields]),
    ...namesIn(content, ['patches', 'patchesJson6902', 'replacements'], 'path'),
    ...namesIn(content, ['patches']),
    ...namesIn(content, generators, 'files').map((name) => name.replace(/^[\w.-]+=/, '')),
    ...namesIn(content, generators, 'envs'),
    ...namesIn(content, generators, 'env'),
    ...namesIn(content, ['helmCharts'], 'name').map((name) => `${chartHome(content)}/${name}`),
    ...namesIn(content, ['helmCharts'], 'valuesFile'),
    ...namesIn(content, ['helmCharts'], 'additionalValuesFiles'),
  ].filter((name) => !name.includes('\n') || remote.test(name.split('\n')[0] ?? ''));
  const local = (name: string) => (remote.test(name) ? null : pathFrom(folder, name));
  // Kustomize reads field names in any case, and so would find a path where we see none.
  const isOddlySpelt = (entry: unknown) =>
    Object.keys(asMap(entry)).some(
      (key) => /^(path|files|envs?)$/iu.test(key) && /[^a-z]/.test(key),
    );
  const isPlainTransformer = (name: unknown) => {
    const documents = repository.documents(local(String(name)) ?? '');
    return (
      documents.length > 0 &&
      documents.every(
        ({ apiVersion, kind }) => apiVersion === 'builtin' && plainTransformer.test(String(kind)),
      )
    );
  };
  const isPlain = (field: string) =>
    plainFields.has(field) ||
    (field === 'transformers' && asList(content[field]).every(isPlainTransformer));
  return {
    content,
    parts: parts.flatMap((name) => local(name) ?? []),
    otherFiles: others.flatMap((name) => local(name) ?? []),
    isSelfContained:
      Object.keys(content).length > 0 &&
      Object.keys(content).every(isPlain) &&
      !Object.values(content).flatMap(asList).some(isOddlySpelt) &&
      [...parts, ...others].every((name) => local(name) !== null),
  };
}
