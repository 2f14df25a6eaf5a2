import { posix } from 'node:path';
import type { Position } from '../../model/errors.ts';
import { asList, asMap, asText, isMap, type JsonMap } from '../../model/json-value.ts';
import type { YamlPath } from '../../model/yaml/document.ts';
import type { DeclaredRelease } from './declared-release.ts';
import type { Reading } from './reading.ts';
import { type Declaration, isKind, nameOf, type Repository } from './repository.ts';

/** One of an Application's sources. */
export interface Source {
  readonly value: JsonMap;
  /** Where the Application has it. */
  readonly field: YamlPath;
  at(...path: YamlPath): Position;
}

export function isApplication(declaration: Declaration): boolean {
  return isKind(declaration, 'Application', 'argoproj.io');
}

/** With `sources`, Argo CD ignores `source`. */
export function sourcesOf({ value, at }: Declaration): Source[] {
  const { source, sources } = asMap(value.spec);
  const paths: YamlPath[] = asList(sources).map((_, index) => ['sources', index]);
  return (paths.length > 0 ? paths : isMap(source) ? [['source']] : []).map((path, index) => ({
    value: asMap(asList(sources)[index] ?? source),
    field: ['spec', ...path],
    at: (...rest) => at(['spec', ...path, ...rest]),
  }));
}

/** The sources that are Helm charts. A path is one if it has a Chart.yaml or settings for Helm. */
export function chartSources(repository: Repository, application: Declaration): Source[] {
  return sourcesOf(application).filter(({ value }) => {
    if (value.plugin ?? value.kustomize ?? value.directory) return false;
    if (value.chart || String(value.repoURL).startsWith('oci://')) return true;
    const path = asText(value.path);
    if (path === null) return false;
    const folder = repository.fromRoot(path, application.file);
    return value.helm !== undefined || (folder !== null && repository.has(`${folder}/Chart.yaml`));
  });
}

/** Values files in their order, then `valuesObject` or else `values`, then the parameters. */
export function readApplication(
  reading: Reading,
  application: Declaration,
  source: Source,
): DeclaredRelease {
  const helm = asMap(source.value.helm);
  const destination = asText(asMap(asMap(application.value.spec).destination).namespace);
  const expand = expansion(reading, application, source);
  readChart(reading, application, source);
  reading.skipsSchema = helm.skipSchemaValidation === true;
  const files = new SourceFiles(reading, application);
  const named = asList(helm.valueFiles).map((file, index) => {
    const at = source.at('helm', 'valueFiles', index);
    return { file: expand(String(file), at), at };
  });
  files.addValues(named, helm.ignoreMissingValueFiles === true);
  if (helm.valuesObject !== undefined && helm.valuesObject !== null) {
    reading.addInlineValues(helm.valuesObject, 'valuesObject', source.at('helm', 'valuesObject'));
  } else if (typeof helm.values === 'string') {
    reading.addValues(helm.values, 'helm.values', source.at('helm', 'values'));
  } else if (helm.values) reading.problem(source.at('helm', 'values'), 'helm.values must be text');
  const parameters = [...asList(helm.parameters).map(asMap).entries()];
  // Helm reads all --set before any --set-string.
  for (const isTyped of [true, false]) {
    for (const [index, { name, value, forceString }] of parameters) {
      if ((forceString === true) === isTyped) continue;
      const at = source.at('helm', 'parameters', index);
      const text = expand(String(value ?? ''), at);
      const escaped = /^\{.*\}$/s.test(text) ? text : text.replaceAll(/(?<!\\),/g, '\\,');
      reading.assign(String(name), escaped, isTyped, at);
    }
  }
  for (const [index, { name, path }] of asList(helm.fileParameters).map(asMap).entries()) {
    const at = source.at('helm', 'fileParameters', index);
    const text = files.text(expand(String(path), at), at);
    if (text !== null) reading.put(String(name), text, at);
  }
  remarkOnTheRest(reading, application, source);
  const releaseName = asText(helm.releaseName) || nameOf(application);
  const hasOthers = chartSources(reading.repository, application).length > 1;
  return reading.finish({
    kind: 'Application',
    file: application.file,
    position: hasOthers ? source.at() : application.at([]),
    name: hasOthers ? asText(helm.releaseName) || reading.chartName : nameOf(application),
    releaseName,
    namespace: asText(helm.namespace) || destination,
  });
}

function readChart(reading: Reading, application: Declaration, source: Source): void {
  const { chart, path, targetRevision } = source.value;
  const url = String(source.value.repoURL ?? '')
    .trim()
    .replace(/\/+$/, '');
  const at = source.at('repoURL');
  // With the scheme oci://, Argo CD takes the URL for the whole artifact and ignores `chart`.
  if (chart && !url.startsWith('oci://')) {
    reading.setRemoteChart(url.includes('://') ? url : `oci://${url}`, String(chart), at);
    reading.setVersion(targetRevision);
  } else if (url.startsWith('oci://')) {
    const isDigest = String(targetRevision).startsWith('sha256:');
    const name = `${posix.basename(url)}${isDigest ? `@${targetRevision}` : ''}`;
    reading.setRemoteChart(url.slice(0, url.lastIndexOf('/')), name, at);
    if (!isDigest) reading.setVersion(targetRevision);
  } else {
    const folder = reading.repository.fromRoot(String(path), application.file);
    reading.chartFolder = String(path);
    if (reading.isThisRepository(url, folder, at)) {
      reading.setLocalChart(folder, String(path), source.at('path'));
      remarkOnRevision(reading, source);
    } else {
      reading.chartName = posix.basename(String(path));
      reading.problem(at, `chart ${path} is in another Git repository`, 'repo');
    }
  }
}

/** A branch moves with the checkout. A tag or a commit may be far from it. */
function remarkOnRevision(reading: Reading, source: Source): void {
  const revision = String(source.value.targetRevision ?? '');
  if (/^(|HEAD|main|master)$/.test(revision)) return;
  reading.remark(
    source.at('targetRevision'),
    `files are read from this checkout, not at ${revision}`,
  );
}

/** Argo CD's build environment. It makes any other variable empty, but a `$NAME/` of a source. */
function expansion(reading: Reading, application: Declaration, { value }: Source) {
  const spec = asMap(application.value.spec);
  const known = new Map<string, unknown>([
    ['ARGOCD_APP_NAME', nameOf(application)],
    ['ARGOCD_APP_NAMESPACE', asMap(spec.destination).namespace],
    ['ARGOCD_APP_PROJECT_NAME', spec.project],
    ['ARGOCD_APP_SOURCE_PATH', value.path],
    ['ARGOCD_APP_SOURCE_REPO_URL', value.repoURL],
    ['ARGOCD_APP_SOURCE_TARGET_REVISION', value.targetRevision],
  ]);
  return (text: string, at: Position) =>
    text.replaceAll(/\$(?:\$|\{(\w+)\}|(\w+))/g, (whole, braced, bare, offset: number) => {
      const name: string | undefined = braced ?? bare;
      if (name === undefined) return '$';
      if (known.has(name)) return String(known.get(name) ?? '');
      if (/^(ARGOCD_APP_REVISION|KUBE_)/.test(name)) {
        return reading.unknown(at, `only Argo CD knows $${name}`);
      }
      const isFile = asList(asMap(value.helm).valueFiles).includes(text);
      const isParameterFile = asList(asMap(value.helm).fileParameters).some(
        (one) => asMap(one).path === text,
      );
      return offset === 0 && (isFile || isParameterFile) ? whole : '';
    });
}

/** The files that a source names: in the chart, from the root, or by `$NAME/` in another source. */
class SourceFiles {
  readonly #reading: Reading;
  readonly #application: Declaration;

  constructor(reading: Reading, application: Declaration) {
    this.#reading = reading;
    this.#application = application;
  }

  /** A glob skips the files that are named elsewhere in the list. */
  addValues(named: readonly { file: string; at: Position }[], isOptional: boolean): void {
    const reading = this.#reading;
    const all = named.flatMap(({ file, at }) => {
      const found = this.#locate(file, at, isOptional);
      return found === null ? [] : { ...found, file, at, isGlob: /[*?[]/.test(file) };
    });
    const taken = new Set(all.filter(({ isGlob }) => !isGlob).map(({ path }) => path));
    for (const { path, isInChart, isGlob, file, at } of all) {
      let paths = [path];
      if (isGlob && path !== null) {
        const matches = isInChart
          ? reading.chartFilesMatching(path)
          : reading.repository.matching(path);
        if (matches.length === 0 && !isOptional)
          reading.problem(at, `${file} matches no file`, 'values');
        if (!isInChart) reading.reads(posix.dirname(path.replace(/[*?[].*/s, 'x')));
        paths = matches.filter((match) => !taken.has(match));
        for (const match of matches) taken.add(match);
      }
      for (const one of paths) {
        if (isInChart && one !== null) {
          const text = reading.chartFileText(one, at, isOptional);
          if (text !== null) reading.addValues(text, file, at);
        } else
          reading.addValuesFile(one && reading.repository.inside('.', one), file, at, isOptional);
      }
    }
  }

  text(file: string, at: Position): string | null {
    const found = this.#locate(file, at, false);
    if (found === null) return null;
    return found.isInChart
      ? this.#reading.chartFileText(found.path ?? file, at)
      : this.#reading.fileText(found.path, file, at);
  }

  /** `path` is null outside the repository. Null after a problem, and for what may be missing. */
  #locate(file: string, at: Position, isOptional: boolean) {
    const reading = this.#reading;
    const { repository, localChart } = reading;
    if (reading.known(file, 'the name of a values file', 'values') === null) return null;
    const scheme = /^([\w+-]+):\/\//.exec(file)?.[1];
    if (scheme !== undefined) {
      reading.problem(at, `a values file by a ${scheme}:// URL is not fetched`, 'values');
      return null;
    }
    const [, ref, rest = ''] = /^\$([\w-]+)\/(.*)$/s.exec(file) ?? [];
    // Without Git the root is found by a path that exists, which a glob does not.
    const fromRoot = (path: string) => {
      const folder = posix.dirname(path.replace(/[*?[].*/s, 'x'));
      const base = repository.fromRoot(folder, this.#application.file);
      if (!/[*?[]/.test(path) || base === null)
        return repository.fromRoot(path, this.#application.file);
      return /\.\.|[{(]/.test(path) ? null : posix.join(base, posix.relative(folder, path));
    };
    if (ref === undefined) {
      if (localChart === null) return { path: file.replace(/^\/+/, ''), isInChart: true };
      const inside =
        /[{(]/.test(file) && /[*?[]/.test(file) ? null : repository.inside(localChart, file);
      return { path: file.startsWith('/') ? fromRoot(file) : inside, isInChart: false };
    }
    const source = sourcesOf(this.#application).find(({ value }) => value.ref === ref);
    if (source === undefined) {
      reading.problem(at, `no source of the Application has ref: ${ref}`, 'values');
      return null;
    }
    const path = fromRoot(rest);
    const url = asText(source.value.repoURL);
    const witness =
      path &&
      (isOptional || /[*?[]/.test(path) ? posix.dirname(path.replace(/[*?[].*/s, 'x')) : path);
    if (path !== null && !reading.isThisRepository(url, witness, source.at('repoURL'))) {
      reading.problem(at, `${file} is not in this repository`, 'values');
      return null;
    }
    remarkOnRevision(reading, source);
    return { path, isInChart: false };
  }
}

function remarkOnTheRest(reading: Reading, application: Declaration, source: Source): void {
  const helm = asMap(source.value.helm);
  for (const field of ['skipCrds', 'kubeVersion', 'apiVersions']) {
    if (helm[field])
      reading.notApplied(application, [...source.field, 'helm', field], `helm.${field}`);
  }
  for (const other of sourcesOf(application)) {
    const isOwn = `${other.field}` === `${source.field}`;
    if (!isOwn && (other.value.chart ?? other.value.path) !== undefined) {
      reading.notApplied(application, other.field, 'this other source of the Application');
    }
  }
  for (const name of ['.argocd-source.yaml', `.argocd-source-${nameOf(application)}.yaml`]) {
    const path = reading.localChart && reading.repository.inside(reading.localChart, name);
    if (!path || !reading.repository.has(path)) continue;
    const at = () => ({ file: reading.repository.shown(path), line: 1, column: 1 });
    const value = reading.repository.declarations(path)[0]?.value ?? {};
    reading.notApplied({ file: path, value, at }, [], 'this override');
  }
}
