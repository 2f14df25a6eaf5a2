import { posix } from 'node:path';
import { leavesOf } from '../../kube/helm/values-tree.ts';
import { kustomizationNames } from '../../kube/kustomize/words.ts';
import { declaredSecrets } from '../../kube/resolved/declared-secrets.ts';
import { passwordTemplate } from '../../kube/secret-templates.ts';
import { asList, asMap, asText, canonicalJson } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { notAppliedWarnings } from '../../source/gitops/declared-release.ts';
import { findReleases } from '../../source/gitops/find-releases.ts';
import { sourceFile } from '../repository-files.ts';
import type { Charts } from './charts.ts';
import type { FoundSetup, Unsupported } from './found.ts';
import { pathFrom, type Repository } from './repository.ts';
import { imagesIn, redisChart, redisInValues } from './signs.ts';
import { countsFor, stageOf } from './stage.ts';
import { templatedReleases } from './templated-helmfiles.ts';
import { unsupportedProduct } from './unsupported.ts';

type Release = ReturnType<typeof findReleases>[number];

/** The Flux, Argo CD and Helmfile releases with Redis, and those with a server like it. */
export function findRedisReleases(
  repository: Repository,
  charts: Charts,
): {
  readonly found: FoundSetup[];
  readonly unsupported: Unsupported[];
  /** Also those without Redis. */
  readonly all: Release[];
} {
  const releases = findReleases(
    repository.root,
    repository.files.filter((file) => sourceFile.test(file)),
  );
  const offers = releases.flatMap((release) => offersOf(repository, release));
  const preferred = preferredAmong(offers.map(({ release }) => release));
  const isPreferred = (one: Release) => preferred.has(one);
  const found = offers.flatMap(({ release, site, isAside, standsAlone }): FoundSetup[] => {
    if (release.name === null) return templatedReleases(repository, release.file);
    const redis = redisOf(release, charts);
    if (redis === null) return [];
    const { kind, file, name, isOneOfSeveral, chart, values, inputs } = release;
    const local = chart && charts.folders.has(chart.chart) ? charts.inputsOf(chart.chart) : [];
    return [
      {
        kind: 'release',
        paths: [file],
        inputs: [...new Set([file, ...inputs, ...local])],
        description: `${kind} ${name}: ${redis}`,
        stageHints: [name, ...inputs],
        isPart: isAside || (!isPreferred(release) && !standsAlone),
        warnings: notAppliedWarnings(release.remarks),
        besideFiles: besideFilesOf(repository, charts, release),
        isBundled: !redisChart.test(release.chartName ?? ''),
        settings: { ...(isOneOfSeveral && { releaseName: name }), ...(site && { site }) },
        ...(site && { site }),
        ...(chart !== null &&
          release.problems.length === 0 && {
            fingerprint: canonicalJson([name, release.releaseName, chart, values, site]),
          }),
      },
    ];
  });
  const all = releases.filter((one) => (one.sites ?? [one]).some(isPreferred));
  return {
    found,
    unsupported: all.flatMap(unsupportedIn),
    all,
  };
}

/**
 * One release for each deployment, which its base's file and each of its patches stand for. The most
 * specific comes first, and then a patch under the release's name, which has the site's values.
 */
function preferredAmong(releases: readonly Release[]): Set<Release> {
  const rank = ({ isNamedPatch }: Release) =>
    isNamedPatch === undefined ? 1 : isNamedPatch ? 0 : 2;
  const count = ({ deployments = [] }: Release) => deployments.length;
  const covered = new Set<string>();
  const preferred = new Set<Release>();
  for (const one of releases.toSorted((a, b) => count(a) - count(b) || rank(a) - rank(b))) {
    const { deployments = [] } = one;
    if (deployments.length === 0 || deployments.some((key) => !covered.has(key)))
      preferred.add(one);
    for (const key of deployments) covered.add(key);
  }
  return preferred;
}

/** One offer for each site, unless all get the same. An example or a test cannot replace its base. */
function offersOf(repository: Repository, release: Release) {
  const own = stageOf(repository, release.file);
  const sites = (release.sites ?? []).map((one) => {
    const stage = stageOf(repository, one.site ?? '.');
    return {
      release: one,
      site: one.site,
      isAside: stage !== own && !countsFor(stage, 'unmarked'),
      standsAlone: false,
    };
  });
  const whole = { release, site: null, isAside: false, standsAlone: sites.length > 0 };
  return sites.every(({ isAside }) => isAside) ? [whole, ...sites] : sites;
}

/** The files that are applied beside a release, with a claim or a Secret's template that its values name. */
function besideFilesOf(
  repository: Repository,
  charts: Charts,
  { file: own, inputs, values }: Release,
): string[] {
  const named = new Set(leavesOf(values).map(([, value]) => value));
  const files = inputs
    .filter((file) => kustomizationNames.includes(posix.basename(file)))
    .flatMap((file) =>
      asList(repository.map(file).resources).flatMap(
        (one) => pathFrom(posix.dirname(file), String(one)) ?? [],
      ),
    );
  const ofOtherSources = (repository.objects(own) ?? [])
    .flatMap(({ spec }) => asList(asMap(spec).sources))
    .flatMap((source) => asText(asMap(source).path) ?? [])
    .flatMap((path) =>
      repository.filesBelow(pathFrom('.', path) ?? '').filter((file) => !charts.owns(file)),
    );
  const offers = [...new Set([...files, ...ofOtherSources])].flatMap((file) => {
    const text = repository.text(file);
    // A run substitutes no Flux variables in manifests.
    if (!/PersistentVolumeClaim|ExternalSecret/.test(text) || text.includes('${')) return [];
    return (repository.objects(file) ?? [])
      .filter((object) => suppliedNames(object).some((name) => named.has(name)))
      .map(({ kind, metadata }) => ({ file, id: `${kind}/${metadata.name}` }));
  });
  // If several overlays supply the same object, the user has to choose.
  const unique = [...Map.groupBy(offers, ({ id }) => id).values()].filter(
    (same) => same.length === 1,
  );
  return [...new Set(unique.flat().map(({ file }) => file))];
}

/** A Secret with only passwords gets its stand-in without a declaration. */
function suppliedNames(object: KubeObject): string[] {
  if (object.kind === 'PersistentVolumeClaim') return [object.metadata.name];
  return declaredSecrets([object])
    .filter((one) => [...one.entries.keys()].some((key) => passwordTemplate([one], key)))
    .map(({ name }) => name);
}

function redisOf(release: Release, charts: Charts): string | null {
  const { chart, chartName, values } = release;
  if (chart !== null && chart.repo === undefined && charts.folders.has(chart.chart)) {
    const redis = charts.redisOf(chart.chart, values);
    return redis?.switches.length === 0 ? `chart ${chart.chart}` : null;
  }
  if (redisChart.test(chartName ?? '')) return `chart ${chartName}`;
  const shown = redisInValues(values);
  return shown && `${chartName === null ? 'a chart' : `chart ${chartName}`} with ${shown}`;
}

function unsupportedIn({ kind, name, file, chart, chartName, values }: Release): Unsupported[] {
  const names = [
    `${chart?.repo ?? chart?.chart ?? ''}/${chartName}`,
    ...imagesIn(values).map(({ image }) => image),
  ];
  const product = names.map(unsupportedProduct).find(Boolean);
  return product ? [{ file, product, what: `${kind} ${name}` }] : [];
}
