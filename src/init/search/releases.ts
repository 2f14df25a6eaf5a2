import { posix } from 'node:path';
import { declaredSecrets } from '../../kube/resolved/declared-secrets.ts';
import { asList, asMap, asText, canonicalJson } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { notAppliedWarnings } from '../../source/gitops/declared-release.ts';
import { findReleases } from '../../source/gitops/find-releases.ts';
import { leavesOf } from '../../source/gitops/values.ts';
import { kustomizationNames } from '../../source/render/kustomize-words.ts';
import { passwordTemplate } from '../../source/stand-ins/secret-templates.ts';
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
  // A site gets one release, which its base's file and each of its patches stand for. A patch under
  // the release's name is where the site's values are, so it comes first.
  const rank = ({ base }: Release) => (base === undefined ? 1 : base.isNamed ? 0 : 2);
  const identity = ({ base, file, name, namespace, site }: Release) =>
    JSON.stringify([base?.file ?? file, name, namespace, site]);
  const preferred = new Map(
    offers
      .map(({ release }) => release)
      .sort((a, b) => rank(b) - rank(a))
      .map((one) => [identity(one), one]),
  );
  const isPreferred = (one: Release) => preferred.get(identity(one)) === one;
  const found = offers.flatMap(({ release, site, isAside }): FoundSetup[] => {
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
        isPart: !isPreferred(release) || isAside,
        warnings: notAppliedWarnings(release.remarks),
        besideFiles: besideFilesOf(repository, charts, release),
        isBundled: !redisChart.test(release.chartName ?? ''),
        settings: { ...(isOneOfSeveral && { releaseName: name }), ...(site && { site }) },
        ...(site && { site }),
        ...(chart !== null &&
          release.problems.length === 0 && {
            fingerprint: canonicalJson([name, chart, values, site ?? null]),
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

/** One offer for each site, unless all get the same. An example or a test cannot replace its base. */
function offersOf(repository: Repository, release: Release) {
  const own = stageOf(repository, release.file);
  const sites = (release.sites ?? []).map((one) => {
    const stage = stageOf(repository, one.site ?? '.');
    return {
      release: one,
      site: one.site,
      isAside: stage !== own && !countsFor(stage, 'unmarked'),
    };
  });
  const whole = { release, site: null, isAside: false };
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
