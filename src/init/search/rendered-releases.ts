/** The releases of Redis that a chart's templates declare. No plan can name one, so `init` only names it. */
import { posix } from 'node:path';
import { asList, asMap, asText } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { outsideReference } from '../../source/render/outside-references.ts';
import type { Charts } from './charts.ts';
import type { Refused } from './found.ts';
import type { HelmInstall } from './helm-installs.ts';
import type { Renderer } from './renderer.ts';
import type { Repository } from './repository.ts';
import { redisWord } from './signs.ts';
import { installStep } from './unread.ts';

const releaseKind = /^kind: *["']?(HelmChart|HelmRelease|Application)\b/m;

export async function findRenderedReleases(
  repository: Repository,
  charts: Charts,
  renderer: Renderer,
): Promise<Refused[]> {
  const found: Refused[] = [];
  const mentionsRedis = (file: string) => redisWord.test(repository.text(file));
  for (const folder of charts.folders) {
    const templates = repository
      .filesBelow(posix.join(folder, 'templates'))
      .filter((file) => releaseKind.test(repository.text(file)));
    const suspects = templates.filter(mentionsRedis);
    // A loop over the values names no chart in the template.
    const isInValues = templates.length > 0 && mentionsRedis(posix.join(folder, 'values.yaml'));
    if (suspects.length === 0 && !isInValues) continue;
    const isConfined = (await outsideReference(repository.root, { chart: folder })) === null;
    const objects = isConfined ? await renderer.chart({ paths: [folder] }) : null;
    const steps = (objects ?? []).flatMap((object) => {
      const form = `the ${object.kind} ${object.metadata.name} that this chart renders`;
      return installsOf(object).flatMap((one) => installStep(repository, folder, form, one) ?? []);
    });
    // The text speaks where Helm is missing or fails, and where the defaults leave a release off.
    const declaring = templates.flatMap((file) => {
      const names = [...repository.text(file).matchAll(/^ +chart: *["']?([\w./:-]+)/gm)];
      const form = 'the release that this template declares';
      return names.flatMap(
        ([, chart = '']) => installStep(repository, file, form, installOf(chart)) ?? [],
      );
    });
    const [only, second] = declaring.length > 0 ? declaring.map(({ file }) => file) : templates;
    const file = only !== undefined && second === undefined ? only : folder;
    found.push(...(steps.length > 0 ? steps.map((step) => ({ ...step, file })) : declaring));
  }
  return found;
}

/** The fields of k3s, Flux and Argo CD. */
function installsOf(object: KubeObject): HelmInstall[] {
  const spec = asMap(object.spec);
  const sources = [spec, asMap(spec.chart).spec, spec.source, ...asList(spec.sources)];
  return sources
    .map(asMap)
    .flatMap(({ chart, repo, repoURL, version, targetRevision }) =>
      typeof chart === 'string'
        ? installOf(chart, asText(repo ?? repoURL), asText(version ?? targetRevision))
        : [],
    );
}

/** An empty text is printed as a word to fill in. */
function installOf(chart: string, repo?: string | null, version?: string | null): HelmInstall {
  return {
    chart,
    repo: chart.includes('://') ? undefined : (repo ?? ''),
    version: version ?? '',
    releaseName: '',
    valuesFiles: [],
    hasOtherValues: true,
  };
}
