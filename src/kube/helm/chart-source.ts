import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { parse } from 'yaml';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { asList, asMap, type JsonMap } from '../../model/json-value.ts';
import { listFolder, pathKind } from '../../platform/files.ts';
import { readYamlOrEmpty } from '../../platform/input-text.ts';
import { privateFolder } from '../../platform/private-folder.ts';
import { withoutInputs } from '../../platform/program-error.ts';
import { chartView, isReportFolder, needsView } from './chart-view.ts';
import { type Helm, networkTrouble, runHelm } from './helm-program.ts';

/** A chart as Helm's users name it. */
export interface ChartSource {
  /** A folder, an archive, `oci://…`, an archive's URL, `REPO/NAME`, or a name in `repo`. */
  readonly chart: string;
  readonly repo?: string | undefined;
  readonly chartVersion?: string | undefined;
}

/** A chart that is at hand. */
export interface FetchedChart {
  readonly name: string;
  readonly version: string;
  readonly appVersion: string | null;
  /** The user's folder or file, or an archive that was downloaded or built. */
  readonly content: string | Buffer;
}

/**
 * Whether Helm has to download the chart.
 * @throws UsageError when it can only be a path, and nothing is there
 */
export async function isRemote({ chart, repo }: ChartSource): Promise<boolean> {
  if (repo !== undefined || /^[a-z][a-z0-9+]*:\/\//.test(chart)) return true;
  if ((await pathKind(chart)) !== 'missing') return false;
  if (/^\w[\w.-]*\/\w[\w.-]*$/.test(chart) && !chart.endsWith('.tgz')) return true;
  const hint = /^[\w-]+$/.test(chart) ? '; for a chart in a repository, add --repo URL' : '';
  throw new UsageError(`chart ${chart}: there is no such folder or file${hint}`);
}

/**
 * Finds the chart, and downloads it with the user's Helm configuration and logins if it is remote.
 * @throws UsageError when there is no such chart or version; InfrastructureError when its server
 * cannot be reached
 */
export async function fetchChart(helm: Helm, source: ChartSource): Promise<FetchedChart> {
  const { chart, repo, chartVersion } = source;
  if (!(await isRemote(source))) {
    const local = await described(helm, chart, source);
    if (chartVersion === undefined || chartVersion === local.version) return local;
    throw new UsageError(
      `chart ${chart} is a local chart of version ${local.version}, not ${chartVersion}; leave the version out`,
    );
  }
  await using folder = privateFolder();
  await helmOrThrow(helm, source, [
    ...['pull', '--destination', folder.path],
    ...(repo === undefined ? [] : [`--repo=${repo}`]),
    ...(chartVersion === undefined ? [] : [`--version=${chartVersion}`]),
    ...(isLoopbackRegistry(chart) ? ['--plain-http'] : []),
    ...['--', chart],
  ]).catch(async (error: unknown) => {
    // A registry on this host may have TLS after all.
    if (!isLoopbackRegistry(chart) || !/HTTPS|\b400\b/.test(String(error))) throw error;
    const version = chartVersion === undefined ? [] : [`--version=${chartVersion}`];
    await helmOrThrow(helm, source, ['pull', '--destination', folder.path, ...version, chart]);
  });
  const archive = await archiveIn(folder.path, source);
  return { ...(await described(helm, archive, source)), content: await readFile(archive) };
}

/** As Docker does, we reach a registry on this host without TLS. */
function isLoopbackRegistry(reference: string): boolean {
  return /^oci:\/\/(localhost|127\.0\.0\.1|\[::1\])(:\d+)?(\/|$)/.test(reference);
}

/** The path by which Helm reads the chart. It may be a new one in `folder`. */
export async function chartPath({ content }: FetchedChart, folder: string): Promise<string> {
  if (typeof content === 'string') {
    return chartView(content.startsWith('-') ? `./${content}` : content, join(folder, 'chart'));
  }
  await writeFile(join(folder, 'chart.tgz'), content);
  return join(folder, 'chart.tgz');
}

/**
 * The chart in a folder with its dependencies, in the versions of its lock file if it has one. They
 * are built in a copy, so neither the user's folder nor their list of repositories changes.
 */
export async function withDependencies(
  helm: Helm,
  fetched: FetchedChart,
  source: ChartSource,
): Promise<FetchedChart> {
  await using folder = privateFolder();
  const original = resolve(source.chart);
  // The copies keep their paths, so that `file://../common` still leads to its chart.
  const copyOf = (path: string) => join(folder.path, 'copy', path);
  const repositories = await repositoriesIn(original, 'yaml');
  const beside = repositories.flatMap((url) => /^file:\/\/([^/].*)/.exec(url)?.[1] ?? []);
  for (const path of [original, ...beside.map((relative) => resolve(original, relative))]) {
    if ((await pathKind(path)) === 'missing') continue; // Helm says which
    const filter = (file: string) =>
      basename(file) !== '.git' && (file === path || !isReportFolder(file));
    await cp(path, copyOf(path), { recursive: true, dereference: true, filter });
  }
  const locked = await repositoriesIn(original, 'lock');
  for (const url of [...repositories, ...locked]) {
    // Helm packs a dependency from where it is, unless its path stays among the copies.
    const path = /^file:\/\/(.*)/s.exec(url)?.[1];
    if (path === undefined || !(await needsView(resolve(copyOf(original), path)))) continue;
    throw new UsageError(
      `chart ${source.chart}: its dependency ${url} includes .git or a report; name it by the shortest relative path`,
    );
  }
  await buildDependencies(helm, copyOf(original), source);
  const packed = join(folder.path, 'packed');
  await mkdir(packed);
  await helmOrThrow(helm, source, ['package', copyOf(original), '--destination', packed]);
  return { ...fetched, content: await readFile(await archiveIn(packed, source)) };
}

/** Fills `charts/` of the folder `chart`. The user's list of repositories does not change. */
export async function buildDependencies(
  helm: Helm,
  chart: string,
  source: ChartSource,
): Promise<void> {
  await using folder = privateFolder();
  const repositories = await repositoriesIn(chart, 'yaml');
  const config = join(folder.path, 'repositories.yaml');
  await writeFile(config, JSON.stringify({ repositories: await entriesFor(helm, repositories) }));
  const registries = repositories.filter((url) => url.startsWith('oci://'));
  await helmOrThrow(helm, source, [
    ...['dependency', 'build', chart, '--repository-config', config],
    ...['--repository-cache', join(folder.path, 'cache')],
    ...(registries.length > 0 && registries.every(isLoopbackRegistry) ? ['--plain-http'] : []),
  ]);
}

export interface Dependency {
  readonly name: string;
  readonly version: string;
  readonly repository: string;
}

/** What a chart's folder declares, or what its lock file has. */
export async function dependenciesIn(chart: string, kind: 'yaml' | 'lock'): Promise<Dependency[]> {
  const files = [`Chart.${kind}`, `requirements.${kind}`];
  return (await Promise.all(files.map((name) => readMap(join(chart, name)))))
    .flatMap(({ dependencies }) => asList(dependencies).map(asMap))
    .map(({ name, version, repository }) => ({
      name: String(name ?? ''),
      version: String(version ?? ''),
      repository: String(repository ?? ''),
    }));
}

async function repositoriesIn(chart: string, kind: 'yaml' | 'lock'): Promise<string[]> {
  return (await dependenciesIn(chart, kind)).map(({ repository }) => repository);
}

/** `helm dependency build` needs an entry for each repository; the user's own has their login. */
async function entriesFor(helm: Helm, repositories: readonly string[]): Promise<JsonMap[]> {
  const file = (await runHelm(helm, ['env', 'HELM_REPOSITORY_CONFIG'])).stdout.trim();
  const known = asList((await readMap(file)).repositories).map(asMap);
  const bare = (url: unknown) => String(url).replace(/\/+$/, '');
  return [...new Set(repositories)].flatMap((url, index): JsonMap[] => {
    const alias = /^(?:@|alias:)(.+)/.exec(url)?.[1];
    const entry = known.find((one) => one.name === alias || bare(one.url) === bare(url));
    if (entry !== undefined) return [entry];
    return /^https?:/.test(url) ? [{ name: `dependency-${index}`, url }] : [];
  });
}

async function described(helm: Helm, path: string, source: ChartSource): Promise<FetchedChart> {
  const { name, version, appVersion } =
    (await pathKind(path)) === 'folder'
      ? await readMap(join(path, 'Chart.yaml'))
      : mapOf(await helmOrThrow(helm, source, ['show', 'chart', '--', path]));
  return {
    name: String(name ?? basename(path)),
    version: String(version ?? ''),
    appVersion: appVersion ? String(appVersion) : null,
    content: path,
  };
}

async function readMap(file: string): Promise<JsonMap> {
  return mapOf(await readYamlOrEmpty(file));
}

/** All scalars stay text, so that `8.0` does not become 8. Helm reports a syntax error. */
function mapOf(text: string): JsonMap {
  try {
    return asMap(parse(text, { logLevel: 'error', schema: 'failsafe', customTags: ['bool'] }));
  } catch {
    return {};
  }
}

async function archiveIn(folder: string, { chart }: ChartSource): Promise<string> {
  const [name] = await listFolder(folder);
  if (name === undefined) throw new InfrastructureError(`chart ${chart}: helm wrote no archive`);
  return join(folder, name);
}

async function helmOrThrow(
  helm: Helm,
  { chart }: ChartSource,
  args: readonly string[],
): Promise<string> {
  const { stdout, error } = await runHelm(helm, args);
  if (error === null) return stdout;
  const unknownRepo = /repo (\S+) not found/.exec(error)?.[1];
  if (unknownRepo !== undefined) {
    throw new UsageError(
      `chart ${chart}: there is no such folder or file, and Helm has no repository ${unknownRepo}; add it with \`helm repo add\`, or give --chart ${basename(chart)} --repo URL`,
    );
  }
  // A dependency's URL may contain a login. The cause of a failed index download is on stdout.
  const words = [error, ...(stdout.match(/Unable to get an update.*\n.*/g) ?? [])].join('; ');
  const message = `chart ${chart}: helm ${args[0]}: ${withoutInputs(words, {}).replaceAll(/\s+/g, ' ')}`;
  throw networkTrouble.test(words) ? new InfrastructureError(message) : new UsageError(message);
}
