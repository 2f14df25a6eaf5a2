/** The sites of a release: the clusters and overlays that each deploy it in their own way. */

import { posix } from 'node:path';
import { kustomizationNames } from '../../kube/kustomize/words.ts';
import { canonicalJson } from '../../model/json-value.ts';
import { type Remark, remarksOfKind, unappliedFiles } from '../../model/remark.ts';
import { shellWord } from '../../model/text/shell-word.ts';
import { type DeclaredRelease, settingFiles } from './declared-release.ts';
import { Layout } from './flux/layout.ts';
import { foldersAbove, type Repository } from './repository.ts';

/** Without Flux or a kustomization around the file, the repository is not searched. */
export function sitesOf(repository: Repository, file: string): string[] {
  const hasKustomization = (folder: string) =>
    kustomizationNames.some((name) => repository.has(posix.join(folder, name)));
  const mayHaveSites =
    repository.text(file)?.includes('toolkit.fluxcd.io/') ||
    foldersAbove(file).some(hasKustomization);
  return mayHaveSites ? Layout.of(repository).sitesOf(file) : [];
}

/**
 * A release that is read for no site, with a remark for each site that gets another one.
 * @param ofSites the releases of its file, as each site gets them
 */
export function withSites(
  repository: Repository,
  release: DeclaredRelease,
  ofSites: readonly DeclaredRelease[],
): DeclaredRelease {
  const sites = ofSites.filter(({ line, name }) => line === release.line && name === release.name);
  const remarks = sites
    .filter((one) => essenceOf(one) !== essenceOf(release))
    .map(
      (one): Remark => ({
        kind: 'not-applied',
        text: `${repository.shown(release.file)}:${release.line}: the site ${one.site} may get another release than is tested; --site ${shellWord(one.site ?? '')} tests that one`,
        files: [
          ...settingFiles(one).map((file) => repository.shown(file)),
          ...unappliedFiles(one.remarks),
        ],
      }),
    );
  if (remarks.length === 0) return release;
  return { ...release, sites, remarks: [...release.remarks, ...remarks] };
}

function essenceOf(release: DeclaredRelease): string {
  const { site, deployments, inputs, valuesFiles, integers, remarks, ...rest } = release;
  return canonicalJson([rest, remarksOfKind(remarks, 'not-applied')]);
}
