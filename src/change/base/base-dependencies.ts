/** A chart's `charts/*.tgz` are often ignored by Git, so a base that comes from Git lacks them. */
import { existsSync } from 'node:fs';
import { cp, writeFile } from 'node:fs/promises';
import { basename, join, relative, resolve } from 'node:path';
import { satisfies } from 'semver';
import {
  buildDependencies,
  type Dependency,
  dependenciesIn,
  fetchChart,
} from '../../kube/helm/chart-source.ts';
import { chartView } from '../../kube/helm/chart-view.ts';
import type { Helm } from '../../kube/helm/helm-program.ts';
import { describeError, UsageError } from '../../model/errors.ts';
import { isReleaseFile } from '../../model/release-file.ts';
import { confinedPath } from '../../platform/confined-path.ts';
import { listFolder, pathKind } from '../../platform/files.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { privateFolder } from '../../platform/private-folder.ts';
import { releasesIn } from '../../source/gitops/find-releases.ts';
import { checkoutsAround, Repository } from '../../source/gitops/repository.ts';
import { outsideReference } from '../../source/render/outside-references.ts';

interface Subchart {
  readonly name: string;
  readonly version: string;
  readonly path: string;
}

/**
 * Adds the missing dependencies to a chart in the folder of `openGitBase`.
 * @param chart as the base's plan names it
 * @param releaseName chooses among the releases of a GitOps file
 * @throws UsageError when one cannot be had, even if the network is to blame
 */
export async function resolveBaseDependencies(
  chart: string,
  baseFolder: string,
  workspace: string,
  signal: AbortSignal,
  releaseName?: string,
): Promise<void> {
  const root = checkoutsAround(baseFolder)[0] ?? baseFolder;
  const program = await findOnPath('helm', process.env);
  const helm = { path: program ?? 'helm', env: process.env, signal };
  for (const folder of localCharts(resolve(baseFolder, chart), releaseName)) {
    if (confinedPath(root, folder) === null || (await pathKind(folder)) !== 'folder') continue;
    const shown = relative(baseFolder, folder) || '.';
    try {
      const outside = await outsideReference(root, { chart: folder });
      if (outside !== null) throw new UsageError(outside);
      await complete(helm, folder, resolve(workspace, shown), new Set());
    } catch (error) {
      signal.throwIfAborted();
      throw new UsageError(
        `--base: the dependencies of the base's chart ${shown} cannot be resolved: ${describeError(error).replaceAll(`${root}/`, '')}; check the base out (git worktree add), put them into its ${join(shown, 'charts')} (helm dependency build), and give --base that folder`,
      );
    }
  }
}

function localCharts(path: string, releaseName: string | undefined): string[] {
  if (!isReleaseFile(path) || !existsSync(path)) return [path];
  const repository = Repository.around(path);
  const all = releasesIn(repository, relative(repository.root, path));
  const named = all.filter(({ name }) => name === releaseName);
  return (named.length > 0 ? named : all).flatMap(({ chart, isChartLocal }) =>
    chart && isChartLocal ? repository.shown(chart.chart) : [],
  );
}

/** @param head the counterpart of the folder `chart` in the work tree */
async function complete(helm: Helm, chart: string, head: string, seen: Set<string>): Promise<void> {
  if (seen.has(chart)) return;
  seen.add(chart);
  const present = await subchartsOf(helm, chart);
  const missing = (await pinnedDependencies(chart)).filter(
    ({ name }) => !present.some((one) => one.name === name),
  );
  for (const inner of [
    ...present.map(({ path }) => path),
    ...missing.flatMap((one) => folderOf(one) ?? []),
  ]) {
    const innerHead = resolve(head, relative(chart, inner));
    // Helm builds no subchart's own dependencies. If the work tree goes without them, so does the base.
    const isUnbuilt =
      !existsSync(join(innerHead, 'charts')) &&
      (await dependenciesIn(innerHead, 'yaml')).length > 0;
    if (!isUnbuilt) await complete(helm, inner, innerHead, seen);
  }
  if (missing.length === 0) return;

  const archives = (await subchartsOf(helm, head)).filter(({ path }) => path.endsWith('.tgz'));
  const ofHead = await dependenciesIn(head, 'yaml');
  const toBuild: Dependency[] = [];
  for (const dependency of missing) {
    const { name, version, repository } = dependency;
    const archive = archives.find((one) => one.name === name && fits(one.version, version));
    // A local chart can change without a new version, and two vendors can use one name.
    const mayDiffer =
      folderOf(dependency) !== undefined ||
      ofHead.some((one) => one.name === name && one.repository !== repository);
    if (archive === undefined || mayDiffer) toBuild.push(dependency);
    else
      await cp(archive.path, join(chart, 'charts', basename(archive.path)), { dereference: true });
  }
  if (toBuild.length > 0) await build(helm, chart, toBuild);
}

/** With the versions of the lock file, and with absolute paths. */
async function pinnedDependencies(chart: string): Promise<Dependency[]> {
  const locked = await dependenciesIn(chart, 'lock');
  return (await dependenciesIn(chart, 'yaml')).map((dependency) => {
    const { name, version } = dependency;
    const folder = folderOf(dependency);
    if (folder !== undefined)
      return { name, version, repository: `file://${resolve(chart, folder)}` };
    const lock = locked.find((one) => one.name === name && fits(one.version, version));
    return { ...dependency, version: lock?.version ?? version };
  });
}

/** Helm builds all dependencies of a chart or none, so it gets a chart that has only these. */
async function build(helm: Helm, chart: string, wanted: readonly Dependency[]): Promise<void> {
  await using stub = privateFolder();
  await using views = privateFolder();
  const dependencies = await Promise.all(
    wanted.map(async (one, index) => {
      const folder = folderOf(one);
      if (folder === undefined) return one;
      // A submodule's `.git` must not be packed.
      return {
        ...one,
        repository: `file://${await chartView(folder, join(views.path, `${index}`))}`,
      };
    }),
  );
  const metadata = { apiVersion: 'v2', name: 'base', version: '0.0.0', dependencies };
  await writeFile(join(stub.path, 'Chart.yaml'), JSON.stringify(metadata));
  await buildDependencies(helm, stub.path, { chart });
  await cp(join(stub.path, 'charts'), join(chart, 'charts'), { recursive: true });
}

async function subchartsOf(helm: Helm, chart: string): Promise<Subchart[]> {
  const found: Subchart[] = [];
  for (const file of await listFolder(join(chart, 'charts')).catch(() => [])) {
    const path = join(chart, 'charts', file);
    const isChart = file.endsWith('.tgz') || existsSync(join(path, 'Chart.yaml'));
    if (isChart && !/^[._]/.test(file))
      found.push({ ...(await fetchChart(helm, { chart: path })), path });
  }
  return found;
}

function folderOf({ repository }: Dependency): string | undefined {
  return /^file:\/\/(.*)/s.exec(repository)?.[1];
}

function fits(version: string, range: string): boolean {
  // Helm also joins a range's parts with commas.
  return satisfies(version, range.replaceAll(',', ' '), { includePrerelease: false });
}
