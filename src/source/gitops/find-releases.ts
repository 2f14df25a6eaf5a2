/** Finds the Helm releases that a repository declares, and the one that the user means. */

import { globSync } from 'node:fs';
import { basename, dirname, resolve } from 'node:path';
import type { ProgramSearch } from '../../kube/kustomize/program.ts';
import { UsageError } from '../../model/errors.ts';
import { asMap, asText } from '../../model/json-value.ts';
import { shellWord } from '../../model/text/shell-word.ts';
import { pathKind } from '../../platform/files.ts';
import { chartSources, isApplication, readApplication, sourcesOf } from './argo-application.ts';
import { type DeclaredRelease, fileAndLine } from './declared-release.ts';
import { deployed, routesOf } from './flux/deployed.ts';
import { isHelmRelease, readHelmReleases } from './flux/helm-release.ts';
import { fluxKustomizationGroup, Layout } from './flux/layout.ts';
import {
  helmfileEntries,
  helmfileEnvironments,
  isHelmfile,
  needsProgram,
  readHelmfileRelease,
} from './helmfile.ts';
import { buildRelease } from './helmfile-program.ts';
import { Reading } from './reading.ts';
import { type Declaration, isKind, Repository } from './repository.ts';
import { sitesOf, withSites } from './sites.ts';

/**
 * The Helm releases that a repository declares for Flux, Argo CD and Helmfile. It runs and
 * downloads nothing.
 * @param files all its YAML files and templates, from `root`
 */
export function findReleases(root: string, files: readonly string[]): DeclaredRelease[] {
  const repository = new Repository(root, files);
  return files
    .filter((file) => /\.(ya?ml|gotmpl)$/i.test(file))
    .flatMap((file) => releasesIn(repository, file));
}

/**
 * @param unpackedChart the files of the chart, for a release that takes values from them
 * @param site by default the file's only site
 */
export function releasesIn(
  repository: Repository,
  file: string,
  unpackedChart: Repository | null = null,
  site: string | null = null,
): DeclaredRelease[] {
  const text = repository.text(file) ?? '';
  const reading = () => new Reading(repository, unpackedChart);
  if (isHelmfile(file, text)) {
    const needs = needsProgram(repository, file);
    if (needs === null) {
      const entries = helmfileEntries(repository.declarations(file), file);
      return counted(entries.map((entry) => readHelmfileRelease(reading(), entry)));
    }
    const unread = reading();
    const { position, why } = needs;
    unread.problem(position, `only helmfile can read this Helmfile, because ${why}`);
    const identity = { name: null, releaseName: null, namespace: null };
    return [unread.finish({ kind: 'Helmfile', file, position, ...identity })];
  }
  if (!mayDeclareRelease(text)) return [];
  const readFor = (at: string | null) => {
    const reading = () => new Reading(repository, unpackedChart, at);
    return counted(
      repository.declarations(file).flatMap((one) => {
        if (isHelmRelease(one)) return readHelmReleases(repository, one, at, reading);
        return isApplication(one) ? readApplications(one, reading) : [];
      }),
    );
  };
  const sites = site === null ? sitesOf(repository, file) : [site];
  if (sites.length <= 1) return readFor(sites[0] ?? null);
  const ofSites = sites.flatMap(readFor);
  return readFor(null).map((release) => withSites(repository, release, ofSites));
}

function readApplications(given: Declaration, newReading: () => Reading): DeclaredRelease[] {
  const patched = (reading: Reading) =>
    sitesOf(reading.repository, given.file).length === 0
      ? given
      : deployed(
          reading,
          given,
          routesOf(reading, given.file),
          /^(\/spec)?$|^\/spec\/(source|destination)/,
        );
  const first = newReading();
  return chartSources(first.repository, patched(first)).map((source) => {
    const reading = newReading();
    return readApplication(reading, patched(reading), source);
  });
}

/** Spares the parsing of Flux's and Argo CD's own manifests, which are large and only define the kinds. */
function mayDeclareRelease(text: string): boolean {
  if (!/helm\.toolkit\.fluxcd\.io|argoproj\.io/.test(text)) return false;
  return text
    .split(/^---/m)
    .some(
      (document) =>
        /\bkind["']?: *["']?(HelmRelease|Application)\b/.test(document) &&
        !/^kind: *["']?CustomResourceDefinition/m.test(document),
    );
}

function counted(releases: readonly DeclaredRelease[]): DeclaredRelease[] {
  return releases.map((release) => ({ ...release, isOneOfSeveral: releases.length > 1 }));
}

export interface ReleaseChoice {
  /** The file, as in `--chart`. */
  readonly path: string;
  readonly releaseName?: string | undefined;
  /** Tells releases of the same name apart. */
  readonly namespace: string;
  /** From the root of the repository. */
  readonly site?: string | undefined;
  readonly runHelmfile?: boolean | undefined;
  readonly helmfileEnvironment?: string | undefined;
}

export interface ChosenRelease {
  readonly repository: Repository;
  readonly release: DeclaredRelease;
}

/**
 * The release that a file declares, read within the file's own checkout.
 * @throws UsageError when it has none or several, or needs `helmfile` and may not start it
 */
export async function chooseRelease(
  choice: ReleaseChoice,
  search: Pick<ProgramSearch, 'env' | 'signal'>,
): Promise<ChosenRelease> {
  const { path } = choice;
  if ((await pathKind(path)) !== 'file') {
    throw new UsageError(`chart ${path}: there is no such folder or file`);
  }
  const repository = Repository.around(path);
  const file = repository.inside('.', resolve(path));
  if (file === null) {
    throw new UsageError(
      `chart ${path}: it links to a file outside its repository; name that file`,
    );
  }
  const choose = (all: readonly DeclaredRelease[]) => among(all, choice, repository, file);
  const needs = isHelmfile(file, repository.text(file) ?? '') && needsProgram(repository, file);
  const site = choice.site === undefined ? null : knownSite(repository, file, choice.site);
  if (!needs) return { repository, release: choose(releasesIn(repository, file, null, site)) };
  const { position, why } = needs;
  if (!choice.runHelmfile) {
    throw new UsageError(
      `only helmfile can read this Helmfile, because ${why}. That can run commands of the repository, so only run and suite start it; if you trust the file, add --run-helmfile`,
      { position },
    );
  }
  const environment = choice.helmfileEnvironment ?? (search.env.HELMFILE_ENVIRONMENT || 'default');
  const others = helmfileEnvironments(repository, file).filter((one) => one !== environment);
  const hint =
    others.length > 0 ? `; --helmfile-environment chooses another: ${others.join(', ')}` : '';
  const remark = `${fileAndLine(position)}: read for the environment ${environment}${hint}`;
  try {
    const release = await buildRelease({ repository, file, position, environment }, choose, search);
    return { repository, release: { ...release, remarks: [remark, ...release.remarks] } };
  } catch (error) {
    if (error instanceof UsageError && hint) error.message += `\n${remark}`;
    throw error;
  }
}

function knownSite(repository: Repository, file: string, given: string): string {
  const sites = sitesOf(repository, file);
  const site = repository.fromRoot(given, file);
  if (site !== null && sites.includes(site)) return site;
  const others = sites.length > 0 ? `its sites are ${sites.join(', ')}` : 'it has no site';
  throw new UsageError(`site ${given}: it does not deploy ${repository.shown(file)}; ${others}`);
}

/** With one release, a name that matches none renames it. */
function among(
  all: readonly DeclaredRelease[],
  { path, releaseName, namespace }: ReleaseChoice,
  repository: Repository,
  file: string,
): DeclaredRelease {
  if (all.length === 0) throw noRelease(repository, file, path);
  const having = (field: 'name' | 'releaseName') => all.filter((one) => one[field] === releaseName);
  const named = [having('name'), having('releaseName')].find((some) => some.length > 0);
  const candidates = named ?? all;
  const [only, other] =
    named && named.length > 1 ? named.filter((one) => one.namespace === namespace) : candidates;
  if (only !== undefined && other === undefined) return only;
  const listed = candidates.map(
    (one) => `${one.name} (line ${one.line}${named ? `, namespace ${one.namespace}` : ''})`,
  );
  const missing = releaseName !== undefined && !named ? `, and none is called ${releaseName}` : '';
  throw new UsageError(
    `chart ${path}: it declares several releases${missing}; choose one with ${named ? '--namespace' : '--release-name'}: ${listed.join(', ')}`,
  );
}

function noRelease(repository: Repository, file: string, path: string): UsageError {
  const refuse = (message: string) => new UsageError(`chart ${path}: ${message}`);
  if (basename(file) === 'Chart.yaml') return refuse(`name its folder: --chart ${dirname(path)}`);
  const text = repository.text(file) ?? '';
  const declarations = repository.parse(file);
  if (isHelmfile(file, text)) return refuse('this Helmfile installs no release');
  for (const one of declarations) {
    const shown = (folder: unknown) => {
      const inside = repository.fromRoot(asText(folder) ?? '.', file);
      return inside === null ? 'FOLDER' : repository.shown(inside);
    };
    if (isKind(one, 'ApplicationSet', 'argoproj.io')) {
      return refuse(
        'an ApplicationSet is not read; save one of its Applications (argocd appset generate) and name that file',
      );
    }
    if (isKind(one, 'Kustomization', fluxKustomizationGroup)) {
      const folder = shown(asMap(one.value.spec).path);
      return refuse(
        `this Flux Kustomization applies ${folder}; name the HelmRelease's file there, or give --manifests ${folder}`,
      );
    }
    const [source] = isApplication(one) ? sourcesOf(one) : [];
    if (source === undefined) continue;
    return refuse(
      source.value.plugin
        ? 'its Application is rendered by a plugin, which is not run; give the result with --manifests'
        : `its Application deploys no Helm chart; give --manifests ${shown(source.value.path)}`,
    );
  }
  const isManifest = declarations.some(({ value }) => value.kind !== undefined);
  return refuse(
    `it declares no Flux HelmRelease, Argo CD Application or Helmfile release; ${isManifest ? `for manifests use --manifests ${path}` : `for a chart's values use --chart CHART --values ${path}`}`,
  );
}

const maxListed = 10;

/**
 * The flags that test the releases in these manifests, as a clause; null when they have none. Those
 * that mention Redis are preferred.
 * @param paths one on each line, as in `--manifests`
 */
export function releaseHint(paths: string | null): string | null {
  const found = (paths?.split('\n') ?? []).flatMap((path) => {
    const literal = globSync(path.replaceAll(/[*?[\]{}()]/g, '[$&]'));
    return (literal.length > 0 ? literal : globSync(path)).flatMap(releasesAt);
  });
  const ofRedis = found.filter(({ release: { name, chartName } }) =>
    /redis|valkey/i.test(`${name} ${chartName}`),
  );
  const flags = (ofRedis.length > 0 ? ofRedis : found).map(({ path, release }) => {
    const name = release.isOneOfSeveral ? ` --release-name ${shellWord(release.name ?? '')}` : '';
    return `--chart ${shellWord(path)}${name}`;
  });
  if (flags.length === 0) return null;
  const more = flags.length > maxListed ? `, or one of ${flags.length - maxListed} more` : '';
  const what = flags.length === 1 ? 'a Helm release, whose' : 'Helm releases, whose';
  return `it declares ${what} objects come from a chart; in place of --manifests give ${flags.slice(0, maxListed).join(', or ')}${more}`;
}

function releasesAt(path: string): { readonly path: string; readonly release: DeclaredRelease }[] {
  const repository = Repository.around(path);
  const given = repository.inside('.', resolve(path));
  if (given === null) return [];
  const folderOf = (file: string) => resolve('/', file, '..');
  const isKustomization = /(^|\/)(kustomization\.ya?ml|Kustomization)$/.test(given);
  const isFile = !isKustomization && repository.text(given) !== null;
  const folder = isKustomization ? folderOf(given) : resolve('/', given);
  const isIncluded = (file: string) => {
    if (folderOf(file) === folder) return true;
    if (!/helm\.toolkit\.fluxcd\.io|argoproj\.io/.test(repository.text(file) ?? '')) return false;
    const overlays = Layout.of(repository)
      .routesOf(file)
      .flatMap((route) => route.overlays);
    return overlays.some((overlay) => folderOf(overlay.file) === folder);
  };
  const files = isFile
    ? [given]
    : repository.files.filter((file) => /\.(ya?ml|gotmpl)$/i.test(file) && isIncluded(file));
  const all = files.flatMap((file) => releasesIn(repository, file));
  // An overlay's patch stands for the release that it changes.
  const isPatch = ({ file }: DeclaredRelease) => Layout.of(repository).patchedWith(file).length > 0;
  const isPatched = (release: DeclaredRelease) =>
    !isPatch(release) && all.some((one) => one.name === release.name && isPatch(one));
  return all.flatMap((release) =>
    all.length > 1 && isPatched(release) ? [] : { path: repository.shown(release.file), release },
  );
}
