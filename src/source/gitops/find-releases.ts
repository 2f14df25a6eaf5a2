import { chartSources, isApplication, readApplication } from './argo-application.ts';
import type { DeclaredRelease } from './declared-release.ts';
import { deployed, routesOf } from './flux/deployed.ts';
import { isHelmRelease, readHelmReleases } from './flux/helm-release.ts';
import { helmfileEntries, isHelmfile, needsProgram, readHelmfileRelease } from './helmfile.ts';
import { Reading } from './reading.ts';
import { type Declaration, Repository } from './repository.ts';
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
