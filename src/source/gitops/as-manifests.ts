/** What to say when a part of a GitOps repository is given as manifests. */

import { globSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { leavesOf } from '../../kube/helm/values-tree.ts';
import { kustomizationNames } from '../../kube/kustomize/words.ts';
import { asList, asMap, fieldAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Remark } from '../../model/remark.ts';
import { shellWord } from '../../model/text/shell-word.ts';
import { sourcesOf } from './argo-application.ts';
import type { DeclaredRelease } from './declared-release.ts';
import { releasesIn } from './find-releases.ts';
import { routesOf, withBuiltApplier } from './flux/deployed.ts';
import { fluxKustomizationGroup, Layout } from './flux/layout.ts';
import { patchesOf } from './flux/patches.ts';
import { isSwitchedOff, Substitution } from './flux/variables.ts';
import { Reading } from './reading.ts';
import { Repository } from './repository.ts';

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

/**
 * The remarks on what Flux and Argo CD change in these objects on their way into a cluster.
 * @param paths one on each line, as in `--manifests`
 */
export function deployersRemarks(
  paths: string | null | undefined,
  objects: readonly KubeObject[],
): Remark[] {
  const repositories = new Map<string, Repository>();
  return (paths?.split('\n') ?? []).flatMap((path) => {
    const own = Repository.around(path);
    const repository = repositories.get(own.root) ?? own;
    repositories.set(own.root, repository);
    // A glob stands for its folder.
    const given = repository.inside('.', resolve(path.replace(/[^/]*([*?[{]|!\().*/, '')));
    if (given === null || !repository.has(given)) return [];
    const kustomization = kustomizationNames.map((name) => posix.join(given, name));
    const file = kustomization.find((one) => repository.has(one)) ?? given;
    const hasFlux = repository.byName('Kustomization', fluxKustomizationGroup).size > 0;
    const sites = hasFlux ? Layout.of(repository).sitesOf(file) : [];
    const argo = new Reading(repository, null);
    noteApplications(argo, given);
    return [
      argo,
      ...sites.map((site) => readAppliers(new Reading(repository, null, site), file, objects)),
    ].flatMap(({ remarks }) => remarks);
  });
}

function noteApplications(reading: Reading, given: string): void {
  const { repository } = reading;
  for (const application of [...repository.byName('Application', 'argoproj.io').values()].flat()) {
    for (const { value, field } of sourcesOf(application)) {
      if (!value.kustomize || repository.fromRoot(String(value.path), application.file) !== given)
        continue;
      reading.notApplied(application, [...field, 'kustomize'], "the Application's kustomize");
    }
  }
}

function readAppliers(reading: Reading, file: string, objects: readonly KubeObject[]): Reading {
  const { repository } = reading;
  for (const route of routesOf(reading, file)) {
    const { applier } = withBuiltApplier(reading, route);
    if (applier === null) continue;
    // The overlays outside the given folder count too: they are what this cluster gets.
    const overlays = route.overlays.filter((one) => one.file !== file);
    for (const object of objects) {
      const declaration = { ...applier, value: { ...object } };
      for (const { owner, field } of patchesOf(repository, { overlays, applier }, declaration))
        reading.notApplied(owner, field, `this patch of ${object.kind} ${object.metadata.name}`);
    }
    const text = JSON.stringify(objects);
    for (const owner of [...overlays, applier]) {
      const prefix = owner === applier ? ['spec'] : [];
      for (const field of ['images', 'replicas'].map((name) => [...prefix, name])) {
        const names = asList(fieldAt(owner.value, field)).map((one) => String(asMap(one).name));
        if (names.some((name) => text.includes(`"${name}`)))
          reading.notApplied(owner, field, field.join('.'));
      }
    }
    const variables = new Reading(repository, null, reading.site);
    const substitution = new Substitution(variables, [route]);
    const at = () => applier.at(['spec', 'postBuild']);
    const isChanged = (one: KubeObject) =>
      !isSwitchedOff({ ...one }) &&
      leavesOf(one).some(
        ([, leaf]) => `${leaf}`.includes('${') && substitution.text(`${leaf}`, at) !== leaf,
      );
    if (objects.some(isChanged)) {
      const words =
        'these variables are not substituted in manifests, so the tested objects may differ from yours';
      reading.differs(at(), words, variables.inputs);
    }
  }
  return reading;
}
