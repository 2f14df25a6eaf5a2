import { basename, dirname, resolve } from 'node:path';
import type { ProgramSearch } from '../../kube/kustomize/program.ts';
import { UsageError } from '../../model/errors.ts';
import { asMap, asText } from '../../model/json-value.ts';
import { pathKind } from '../../platform/files.ts';
import { isApplication, sourcesOf } from './argo-application.ts';
import { type DeclaredRelease, fileAndLine } from './declared-release.ts';
import { releasesIn } from './find-releases.ts';
import { fluxKustomizationGroup } from './flux/layout.ts';
import { isHelmfile, needsProgram } from './helmfile.ts';
import { helmfileEnvironments } from './helmfile-environments.ts';
import { buildRelease } from './helmfile-program.ts';
import { isKind, Repository } from './repository.ts';
import { sitesOf } from './sites.ts';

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
