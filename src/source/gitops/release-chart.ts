/** Gets the chart that a GitOps release names. */

import { join } from 'node:path';
import {
  type ChartSource,
  type FetchedChart,
  fetchChart,
  isRemote,
} from '../../kube/helm/chart-source.ts';
import type { Helm } from '../../kube/helm/helm-program.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { chartReach, usesOf } from '../../plan/reach.ts';
import { privateFolder } from '../../platform/private-folder.ts';
import { runProcess } from '../../platform/process.ts';
import type { Chart } from '../render/chart.ts';
import { guardUses, outsideReference } from '../render/outside-references.ts';
import type { DeclaredRelease } from './declared-release.ts';
import { type ChosenRelease, releasesIn } from './find-releases.ts';
import { Repository } from './repository.ts';

/** @throws UsageError for a local chart that refers to something outside its repository */
export async function sourceOf(
  { repository, release }: ChosenRelease,
  chart: Chart,
): Promise<ChartSource> {
  const chartVersion = chart.chartVersion ?? release.chartVersion ?? undefined;
  const { repo } = chart;
  const name = release.chartName ?? '';
  const position = { file: repository.shown(release.file), line: release.line, column: 1 };
  const local = async (root: string, folder: string): Promise<ChartSource> => {
    const outside = await outsideReference(root, { chart: folder });
    if (outside !== null) throw new UsageError(`its chart is not read: ${outside}`, { position });
    return { chart: join(root, folder), chartVersion: chart.chartVersion };
  };
  if (repo?.startsWith('file://')) {
    return local(repo.slice('file://'.length), release.chartFolder?.replace(/^\/+/, '') ?? name);
  }
  if (repo?.startsWith('oci://'))
    return { chart: `${repo.replace(/\/+$/, '')}/${name}`, chartVersion };
  if (repo !== undefined) return { chart: name, repo, chartVersion };
  if (release.chart === null) throw new UsageError('it names no chart', { position });
  if (release.isChartLocal) return local(repository.root, release.chart.chart);
  const uses = usesOf(chartReach, [release.chart.chart, release.chart.repo ?? []]);
  await guardUses(uses, `the chart of ${position.file}`, position.file);
  return { ...release.chart, chartVersion };
}

/** @throws what `fetchChart` throws, with the release's line and the flag for another source */
export async function fetchChartOf(
  { repository, release }: ChosenRelease,
  source: ChartSource,
  helm: Helm,
): Promise<FetchedChart> {
  try {
    return await fetchChart(helm, source);
  } catch (error) {
    const isFetchError = error instanceof UsageError || error instanceof InfrastructureError;
    if (!isFetchError || !(await isRemote(source))) throw error;
    const version = source.chartVersion === undefined ? '' : ` ${source.chartVersion}`;
    error.message += `\n${repository.shown(release.file)}:${release.line}: the release needs chart ${release.chartName}${version}; --repo URL takes it from a mirror, and --repo file://FOLDER from FOLDER/${release.chartFolder ?? release.chartName}`;
    throw error;
  }
}

/** Reads the release again, now with the values files that come with its chart. */
export async function withChartFiles(
  { repository, release }: ChosenRelease,
  { content }: FetchedChart,
  signal: AbortSignal,
): Promise<DeclaredRelease> {
  if (!release.needsChartFiles) return release;
  await using folder = privateFolder();
  if (typeof content !== 'string') {
    const args = ['-xzf', '-', '--strip-components=1', '--no-same-owner', '-C', folder.path];
    const { exitCode } = await runProcess('tar', args, {
      timeoutMs: 60_000,
      signal,
      stdin: content,
    });
    if (exitCode !== 0) throw new UsageError(`chart ${release.chartName}: tar cannot unpack it`);
  }
  const files = new Repository(typeof content === 'string' ? content : folder.path);
  const again = releasesIn(repository, release.file, files, release.site);
  return again.find(({ line, name }) => line === release.line && name === release.name) ?? release;
}
