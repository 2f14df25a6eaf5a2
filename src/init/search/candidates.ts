import { posix } from 'node:path';
import { imagesOf } from '../../kube/pod-template.ts';
import type { PlanValues } from '../../plan/plan-values.ts';
import { outsideReference } from '../../source/render/outside-references.ts';
import { findChartArchives } from './chart-archives.ts';
import { chartInstallers } from './chart-installers.ts';
import { Charts } from './charts.ts';
import { type FoundSetup, otherProduct, type Refused, withAdvice } from './found.ts';
import { joinServers } from './join-servers.ts';
import { Kustomizations } from './kustomizations.ts';
import { findManifests, isPlainTemplate, withoutRefusedFiles } from './manifests.ts';
import { findOperators, type OperatorSource } from './operators.ts';
import { namesOf, rankCandidates, stageOfFound, withCopies } from './ranking.ts';
import { followReferences } from './references.ts';
import { findRedisReleases } from './releases.ts';
import { findRenderedReleases } from './rendered-releases.ts';
import { Renderer } from './renderer.ts';
import { Repository } from './repository.ts';
import { isServerImage, redisIn, redisWord } from './signs.ts';
import { splitSetups } from './split-setups.ts';
import { type Stage, stageOf } from './stage.ts';
import { findLoneValues, findOtherServers, findTraces, findUnread } from './unread.ts';
import { findUnsupported } from './unsupported.ts';

/** Something in a repository that deploys Redis. Paths start at the repository's root. */
export interface Candidate
  extends Pick<
    FoundSetup,
    | 'kind'
    | 'paths'
    | 'description'
    | 'inputs'
    | 'advice'
    | 'unusedValues'
    | 'commonValues'
    | 'warnings'
    | 'besideFiles'
    | 'isCi'
  > {
  /** Short and unique; fit for a file name. */
  readonly name: string;
  /** The settings of a plan that deploy it. */
  readonly source: PlanValues;
  readonly stage: Stage;
  /** The sources that deploy the same Redis, and are not listed. */
  readonly copies: readonly PlanValues[];
}

/** A file that may be a part of a Redis set-up, but cannot be parsed. */
export interface InvalidFile {
  readonly file: string;
  /** Begins with file, line and column. */
  readonly message: string;
}

export interface SearchResult {
  /** Production first; examples, archives and the charts' tests last. */
  readonly candidates: readonly Candidate[];
  /** Bases, duplicates and test data, which a flag may still name. */
  readonly others: readonly Candidate[];
  readonly operators: readonly OperatorSource[];
  readonly invalid: readonly InvalidFile[];
  /** Dragonfly, KeyDB, forms that are not read, and sources that refer to files outside the repository. */
  readonly unsupported: readonly Refused[];
  /** The files that may give a chart its real values, the likeliest first. */
  installersOf(chart: string): readonly string[];
}

/**
 * Searches the files, in time that grows with their size. A few candidates are rendered, if Helm or
 * kustomize is on PATH; nothing of the repository's is run, and nothing is downloaded.
 */
export async function findCandidates(
  root: string,
  files: readonly string[],
  signal: AbortSignal,
  env: NodeJS.ProcessEnv = process.env,
): Promise<SearchResult> {
  const repository = new Repository(root, files);
  const renderer = new Renderer(root, env, signal);
  const charts = new Charts(repository);
  const kustomizations = new Kustomizations(repository, charts);
  const manifests = files.filter(
    (file) =>
      (kustomizations.isResource(file) || !(kustomizations.owns(file) || charts.owns(file))) &&
      (/\.(ya?ml|json)$/i.test(file) || isPlainTemplate(repository, file)),
  );
  const plain = manifests.filter((file) => !kustomizations.isResource(file));
  const releases = findRedisReleases(repository, charts);
  const users = [...releases.found, ...(await kustomizations.find(renderer))];
  const unpacked = [...users, ...charts.find(users), ...findManifests(repository, plain)];
  const isListed = (one: FoundSetup) =>
    !one.isPart && stageOfFound(repository, one) !== 'test-data';
  const all = [...unpacked, ...findChartArchives(repository, charts, unpacked.filter(isListed))];
  const refused: Refused[] = [];
  const usable: FoundSetup[] = [];
  for (const one of rankCandidates(repository, all.filter(isListed))) {
    // A release's reader confines its own references.
    const outside =
      one.kind === 'release' ? null : await outsideReference(root, sourceOf(repository, one));
    if (outside !== null) refused.push({ file: one.paths[0] ?? '.', description: outside });
    else usable.push(...(one.needsRendering ? await renderedChart(one, renderer) : [one]));
  }
  const whole = rankCandidates(repository, setupsOf(repository, usable, manifests));
  const listed = withCopies(repository, whole);
  const others = [
    ...whole.filter((one) => !listed.has(one)),
    ...all.filter((one) => !isListed(one)),
  ];
  const unsupported = [...findUnsupported(repository, charts, manifests), ...releases.unsupported]
    .filter(({ file }) => stageOf(repository, file) !== 'test-data')
    .map(otherProduct);
  const candidates = named(repository, [...listed.keys()], listed);
  const isReal = ({ file }: Refused) => stageOf(repository, file) !== 'test-data';
  const declared = new Set(releases.found.flatMap(({ paths }) => paths));
  const rendered = await findRenderedReleases(repository, charts, renderer);
  const unread = [
    ...findUnread(repository, charts),
    ...rendered.filter(({ file }) => !declared.has(file)),
  ].filter(isReal);
  const isEmpty = candidates.length + unsupported.length + refused.length + unread.length === 0;
  const traces = isEmpty ? findTraces(repository, charts).filter(isReal) : [];
  const explained = [...unsupported, ...refused, ...unread, ...traces];
  const seen = new Set([
    ...[...all, ...whole, ...releases.all].flatMap(({ inputs }) => inputs),
    ...[...explained, ...releases.all].map(({ file }) => file),
  ]);
  const isRead = (file: string): boolean =>
    seen.has(file) ||
    charts.owns(file) ||
    (kustomizations.owns(file) && !kustomizations.isResource(file));
  const unseen = files.filter((file) => !isRead(file));
  const ofCharts = new Set(
    all.flatMap(({ settings, unusedValues = [] }) => [
      ...(settings?.values ?? []),
      ...unusedValues,
    ]),
  );
  const values = findLoneValues(repository, unseen).filter(({ file }) => !ofCharts.has(file));
  const remaining = unseen.filter((file) => !values.some((one) => one.file === file));
  const rest = [...values, ...findOtherServers(repository, remaining, !isEmpty)];
  return {
    candidates,
    others: named(repository, others),
    operators: findOperators(repository, releases.all, kustomizations, charts),
    invalid: invalidFiles(repository, candidates),
    unsupported: [...explained, ...rest.filter(isReal)],
    installersOf: (chart) => chartInstallers(repository, charts, chart),
  };
}

/** One candidate for each set-up, with all of that set-up's files. */
function setupsOf(
  repository: Repository,
  found: readonly FoundSetup[],
  manifests: readonly string[],
): FoundSetup[] {
  // A plan cannot add files to a chart.
  const charts = found.filter(({ kind }) => kind === 'chart');
  const rest = found.filter(({ kind }) => kind !== 'chart');
  const completed = followReferences(repository, joinServers(repository, rest), manifests);
  return [...completed, ...charts].flatMap(splitSetups);
}

/** Nothing for a chart that turns out to use Redis's image only as a client. */
async function renderedChart(found: FoundSetup, renderer: Renderer): Promise<FoundSetup[]> {
  const objects = await renderer.chart(found);
  if (objects === null) return [found];
  if (redisIn(objects) !== null) return [{ ...found, objects }];
  if (objects.flatMap(imagesOf).some(isServerImage)) return [];
  const advice = 'With these values it renders no Redis; switch it on with --set KEY=VALUE.';
  return [withAdvice(found, advice)];
}

function sourceOf(repository: Repository, { kind, paths, settings }: FoundSetup): PlanValues {
  const field = kind === 'chart' || kind === 'release' ? 'chart' : 'manifests';
  const named =
    kind === 'manifests' ? paths.map((path) => withoutRefusedFiles(repository, path)) : paths;
  return { [field]: named.join('\n'), ...settings };
}

function named(
  repository: Repository,
  found: readonly FoundSetup[],
  copies?: ReadonlyMap<FoundSetup, readonly FoundSetup[]>,
): Candidate[] {
  const names = namesOf(found);
  return found.map((one, index) => {
    const {
      kind,
      paths,
      inputs,
      advice,
      unusedValues,
      commonValues,
      warnings,
      besideFiles = [],
    } = one;
    const stage = stageOfFound(repository, one);
    const isAside = stage === 'archive' || stage === 'example';
    return {
      name: names[index] ?? 'redis',
      kind,
      paths,
      source: sourceOf(repository, one),
      description: isAside ? `${one.description}; an ${stage}, by its path` : one.description,
      inputs,
      stage,
      copies: (copies?.get(one) ?? []).map((copy) => sourceOf(repository, copy)),
      ...(unusedValues && { unusedValues }),
      ...(commonValues && { commonValues }),
      ...(warnings && { warnings }),
      ...(besideFiles.length > 0 && { besideFiles }),
      ...(advice && { advice }),
      ...(one.isCi && { isCi: true }),
    };
  });
}

function invalidFiles(repository: Repository, candidates: readonly Candidate[]): InvalidFile[] {
  const used = candidates.flatMap(({ inputs }) => inputs);
  const folders = new Set(used.map((path) => (repository.has(path) ? posix.dirname(path) : path)));
  const manifests = [...repository.errors].filter(
    ([file]) => redisWord.test(repository.text(file)) || folders.has(posix.dirname(file)),
  );
  // An overlay or a values file may deploy Redis without a word about Redis.
  return [...new Map([...manifests, ...repository.settingsErrors])]
    .filter(([file]) => stageOf(repository, file) !== 'test-data')
    .sort(([a], [b]) => (a < b ? -1 : 1))
    .map(([file, message]) => ({ file, message }));
}

export function isBelow(path: string, folder: string): boolean {
  return folder === '.' || path.startsWith(`${folder}/`);
}
