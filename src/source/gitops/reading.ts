import { posix, relative } from 'node:path';
import { assignments, keyExcess, suggestsSecret } from '../../kube/helm/chart-values.ts';
import {
  assignedValue,
  keyOfPath,
  leavesOf,
  mapTexts,
  merged,
  pathOfKey,
  valuesOrProblem,
  withValue,
} from '../../kube/helm/values-tree.ts';
import { type Position, UsageError } from '../../model/errors.ts';
import { asMap, fieldAt, isMap, type JsonMap } from '../../model/json-value.ts';
import type { Remark } from '../../model/remark.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import {
  type DeclaredRelease,
  fileAndLine,
  markerOf,
  type Problem,
  type Unknown,
  unknownsIn,
} from './declared-release.ts';
import { namedFiles } from './named-files.ts';
import { type Declaration, declarationsIn, type Repository } from './repository.ts';

/** A shorter text from a Secret is hidden only under a telling key: `true` is in every log. */
const minSecretLength = 8;

/** Collects one release while a reader follows its references. */
export class Reading {
  readonly repository: Repository;
  /** The folder from which the cluster gets the release; null for what all sites have in common. */
  readonly site: string | null;
  /** The release's other sites, whose objects this one cannot refer to. */
  otherSites: readonly string[] = [];
  values: JsonMap = {};
  skipsSchema = false;
  chartName: string | null = null;
  chartFolder: string | null = null;
  /** The chart's folder from the root, if it is in this repository. */
  localChart: string | null = null;
  #remoteChart: { readonly chart: string; readonly repo?: string } | null = null;
  #chartVersion: string | null = null;
  #needsChartFiles = false;
  readonly #unpackedChart: Repository | null;
  readonly #integers = new Map<string, number>();
  readonly #unknowns: Unknown[] = [];
  readonly #secrets = new Set<string>();
  readonly #secretKeys: string[] = [];
  readonly #valuesFiles: string[] = [];
  readonly #inputs = new Set<string>();
  readonly #problems: Problem[] = [];
  readonly #remarks = new Map<string, Remark>();

  constructor(
    repository: Repository,
    unpackedChart: Repository | null,
    site: string | null = null,
  ) {
    this.repository = repository;
    this.site = site;
    this.#unpackedChart = unpackedChart;
  }

  get inputs(): readonly string[] {
    return [...this.#inputs];
  }

  get remarks(): readonly Remark[] {
    return [...this.#remarks.values()];
  }

  reads(...files: readonly string[]): void {
    for (const file of files) this.#inputs.add(file);
  }

  problem(position: Position, message: string, suppliedBy: Problem['suppliedBy'] = null): void {
    this.#problems.push({ position, message, suppliedBy });
  }

  remark(position: Position, words: string): void {
    const text = `${fileAndLine(position)}: ${this.#shown(words)}`;
    this.#remarks.set(text, text);
  }

  /** A remark that the tested objects may differ from production's, because of these files. */
  differs(position: Position, words: string, files: readonly string[]): void {
    const text = `${fileAndLine(position)}: ${this.#shown(words)}`;
    const shown = files.map((file) => this.repository.shown(file));
    this.#remarks.set(text, { kind: 'not-applied', text, files: shown });
  }

  /** The remark carries the files that the field is written in, and all that the field names. */
  notApplied(owner: Declaration, field: YamlPath, what: string): void {
    const named = namedFiles(this.repository, owner.file, fieldAt(owner.value, field));
    this.differs(
      owner.at(field),
      `${what} is not applied, so the tested objects may differ from yours`,
      [owner.file, ...(owner.patchedBy ?? []), ...named],
    );
  }

  /** @returns the marker that stands for the text */
  unknown(position: Position, why: string, variable?: string): string {
    return markerOf(this.#unknowns.push({ position, why, variable }) - 1);
  }

  secret(key: string, value: unknown): void {
    this.#secretKeys.push(key);
    if (typeof value !== 'string' || unknownsIn(value, this.#unknowns).length > 0) return;
    const text = value.trim();
    const isTelling = suggestsSecret(key) && !/^(|true|false)$/.test(text);
    if (isTelling || text.length >= minSecretLength) this.#secrets.add(text);
  }

  /** The text, or null after a problem if a part of it is not known. */
  known(text: string, what: string, suppliedBy: Problem['suppliedBy']): string | null {
    const [unknown] = unknownsIn(text, this.#unknowns);
    if (unknown === undefined) return text;
    this.problem(unknown.position, `${what} is not known: ${unknown.why}`, suppliedBy);
    return null;
  }

  /** A copy in which what SOPS encrypted is unknown. Its keys are plain, so they say where. */
  withoutEncrypted(value: JsonMap, at: (path: YamlPath) => Position): JsonMap {
    const { sops, ...rest } = value;
    const change = (text: string, path: YamlPath) =>
      isEncrypted(text) ? this.unknown(at(path), 'it is encrypted with SOPS') : text;
    return asMap(mapTexts(asMap(sops).mac === undefined ? value : rest, change));
  }

  /**
   * Merges the YAML `text` into the release's values.
   * @param at the position that refers to these values
   * @param from has `file` if `text` is a whole file, so that a value is reported at its own line
   */
  addValues(text: string, what: string, at: Position, from: ValuesOrigin = {}): void {
    const values = valuesOrProblem(text);
    if (typeof values === 'string') {
      if (this.known(text, what, 'values') !== null) this.problem(at, `${what} ${values}`);
      return;
    }
    const plain = this.withoutEncrypted(values, positionsIn(text, from.file, at));
    if (from.isSecret) {
      for (const [path, value] of leavesOf(plain)) this.secret(keyOfPath(path), value);
    } else if (from.file) this.#valuesFiles.push(relative(this.repository.root, from.file));
    this.values = merged(this.values, plain);
  }

  addInlineValues(values: unknown, what: string, at: Position): void {
    if (isMap(values)) this.values = merged(this.values, values);
    else if (values !== undefined && values !== null) this.problem(at, `${what} must be a map`);
  }

  /** The text of a file; `path` is null when `named` leads outside the repository. */
  fileText(path: string | null, named: string, at: Position, isOptional = false): string | null {
    if (path === null) {
      this.problem(at, `${named} is outside the repository, so it is not read`, 'values');
      return null;
    }
    this.reads(path);
    const text = this.repository.text(path);
    const refusal = this.repository.refusal(path);
    if (refusal !== null) this.problem(at, refusal);
    else if (text === null && !isOptional) {
      this.problem(at, `there is no file ${this.repository.shown(path)}`, 'values');
    }
    return text;
  }

  addValuesFile(path: string | null, named: string, at: Position, isOptional = false): void {
    const text = this.fileText(path, named, at, isOptional);
    if (path === null || text === null) return;
    const file = this.repository.shown(path);
    this.addValues(text, file, at, { file });
  }

  /** The text of a file that comes with a chart from elsewhere. */
  chartFileText(path: string, at: Position, isOptional = false): string | null {
    this.#needsChartFiles = this.#unpackedChart === null;
    if (this.#unpackedChart === null) return null;
    const inside = this.#unpackedChart.inside('.', path);
    const text = inside === null ? null : this.#unpackedChart.text(inside);
    if (text === null && (!isOptional || inside === null)) {
      this.problem(at, `chart ${this.chartName} has no file ${path}`, 'values');
    }
    return text;
  }

  /** The files of such a chart that match a glob; the glob itself while the chart is not at hand. */
  chartFilesMatching(pattern: string): readonly string[] {
    if (this.#unpackedChart?.inside('.', pattern) == null) return [pattern];
    return this.#unpackedChart.matching(pattern);
  }

  /**
   * As Helm's `--set KEY=TEXT`, or `--set-string` if not `isTyped`.
   * @returns what it has set
   */
  assign(key: string, text: string, isTyped: boolean, at: Position): Assigned[] {
    try {
      return assignments([`${key}=${text}`]).flatMap((one) =>
        this.put(one.key, assignedValue(one.value, isTyped), at),
      );
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      this.problem(at, `the value of ${key} is not valid for Helm's --set; write a comma as \\,`);
      return [];
    }
  }

  put(key: string, value: unknown, at: Position): Assigned[] {
    const path = pathOfKey(key);
    if (path === null) {
      this.problem(at, keyExcess(key) ?? `${key} is not the key of a value`);
      return [];
    }
    this.values = withValue(this.values, path, value);
    if (typeof value === 'number') this.#integers.set(keyOfPath(path), value);
    return [{ path, value }];
  }

  setVersion(version: unknown): void {
    const text = String(version ?? '');
    if (text === '' || text === '*') return;
    this.#chartVersion = this.known(text, "the chart's version", 'chartVersion');
  }

  /** A chart in a chart repository, or in a registry if `url` starts with `oci://`. */
  setRemoteChart(url: string, name: string, at: Position): void {
    this.chartName = this.known(name, "the chart's name", null);
    if (this.chartName !== null && !/^\w[\w.@:+-]*(\/\w[\w.@:+-]*)*$/.test(name)) {
      this.chartName = null;
      this.problem(at, `${JSON.stringify(name)} is not the name of a chart`);
    }
    if (this.chartName === null || this.known(url, "the chart's repository", 'repo') === null) {
      return;
    }
    // A login would get into an argument list. Helm uses the one that it has for the repository.
    const repo = url.replace(/:\/\/[^/]*@/, '://').replace(/\/+$/, '');
    if (repo.startsWith('oci://')) this.#remoteChart = { chart: `${repo}/${name}` };
    else if (/^https?:\/\//.test(repo)) this.#remoteChart = { chart: name, repo };
    else {
      const message = `the repository of chart ${name} is not an http, https or oci URL, so it is not followed`;
      this.problem(at, message, 'repo');
    }
  }

  /** `REPO/NAME` of a repository that the user has added to Helm, or the URL of an archive. */
  setChartReference(reference: string): void {
    this.chartName = posix.basename(reference).replace(/(-v?\d+\.\d+\.\d+\S*)?\.tgz$/, '');
    this.#remoteChart = { chart: reference.replace(/:\/\/[^/]*@/, '://') };
  }

  /** `path` is null when `named` leads outside the repository. */
  setLocalChart(path: string | null, named: string, at: Position): void {
    this.chartName = posix.basename(path ?? named);
    const isChart = (one: string) =>
      this.repository.has(one.endsWith('.tgz') ? one : `${one}/Chart.yaml`);
    if (path === null) {
      this.problem(at, `chart ${named} is outside the repository, so it is not read`, 'repo');
    } else if (isChart(path)) {
      this.localChart = path;
      this.reads(path);
    } else this.problem(at, `there is no chart at ${this.repository.shown(path)}`, 'repo');
  }

  /**
   * Whether a Git source is read from this checkout. Where the URL does not decide, it is if it has
   * the path.
   */
  isThisRepository(url: string | null, path: string | null, at: Position): boolean {
    const isKnown = url !== null && unknownsIn(url, this.#unknowns).length === 0;
    const isAt = isKnown ? this.repository.isAt(url) : null;
    if (isAt !== null || path === null || !this.repository.has(path)) return isAt ?? false;
    this.remark(at, `this Git source is taken to be this checkout, which has ${path}`);
    return true;
  }

  finish(release: Identity): DeclaredRelease {
    const { position, namespace, releaseName, ...rest } = release;
    const name = releaseName && this.known(releaseName, "the release's name", 'releaseName');
    const isName = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/.test(name ?? 'a');
    if (!isName) this.problem(position, 'Helm would refuse the name of the release', 'releaseName');
    const isNamespace =
      /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/.test(namespace ?? '') &&
      unknownsIn(namespace ?? '', this.#unknowns).length === 0;
    if (namespace && !isNamespace) {
      this.remark(position, 'the namespace is not known or not valid; --namespace supplies it');
    }
    const chartVersion = this.localChart === null ? this.#chartVersion : null;
    const remote = this.#remoteChart && {
      ...this.#remoteChart,
      ...(chartVersion !== null && { chartVersion }),
    };
    return {
      ...rest,
      line: position.line,
      isOneOfSeveral: false,
      site: this.site,
      releaseName: isName ? name : null,
      namespace: isNamespace ? namespace : null,
      chartName: this.chartName,
      chartVersion,
      chartFolder: this.chartFolder,
      chart: this.localChart === null ? remote : { chart: this.localChart },
      isChartLocal: this.localChart !== null,
      values: this.values,
      skipsSchema: this.skipsSchema,
      integers: this.#integers,
      unknowns: this.#unknowns,
      secrets: [...this.#secrets],
      secretKeys: this.#secretKeys,
      valuesFiles: this.#valuesFiles,
      needsChartFiles: this.#needsChartFiles,
      inputs: [...new Set([release.file, ...this.#inputs])],
      problems: this.#problems.map((one) => ({ ...one, message: this.#shown(one.message) })),
      remarks: this.remarks,
    };
  }

  #shown(text: string): string {
    return [...this.#secrets].reduce((rest, secret) => rest.replaceAll(secret, '******'), text);
  }
}

interface Identity extends Pick<DeclaredRelease, 'kind' | 'file' | 'name'> {
  readonly position: Position;
  readonly releaseName: string | null;
  readonly namespace: string | null;
}

interface ValuesOrigin {
  readonly file?: string | undefined;
  readonly isSecret?: boolean;
}

interface Assigned {
  readonly path: YamlPath;
  readonly value: unknown;
}

export function isEncrypted(text: string): boolean {
  return text.startsWith('ENC[AES256_GCM,');
}

function positionsIn(text: string, file: string | undefined, otherwise: Position) {
  let at = (_: YamlPath) => otherwise;
  try {
    if (file !== undefined && text.includes('ENC['))
      at = declarationsIn(text, '', file)[0]?.at ?? at;
  } catch {
    // Repeated keys, which values may have.
  }
  return at;
}
