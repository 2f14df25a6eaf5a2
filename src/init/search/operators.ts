/** What may install a Redis operator, by its name. Only a rendering shows which operator that is. */
import { posix } from 'node:path';
import type { ChartSource } from '../../kube/helm/chart-source.ts';
import { asList, asMap, asText, type JsonMap } from '../../model/json-value.ts';
import type { SetupStep } from '../../model/plan.ts';
import type { DeclaredRelease } from '../../source/gitops/declared-release.ts';
import { asArgument } from '../given-paths.ts';
import type { Charts } from './charts.ts';
import type { Kustomizations } from './kustomizations.ts';
import { pathFrom, type Repository } from './repository.ts';
import { chartNameOf, redisWord } from './signs.ts';
import { countsFor, type Stage, stageOf } from './stage.ts';

export interface OperatorSource {
  readonly path: string;
  readonly stage: Stage;
  /** The files and folders that it is made from. */
  readonly inputs: readonly string[];
  /** Installs it as the repository declares it. */
  readonly step: SetupStep;
  /** Install the same version of its chart in other ways. */
  readonly fallbacks: readonly SetupStep[];
}

interface Declared extends Pick<OperatorSource, 'path' | 'inputs' | 'step'> {
  readonly remote?: {
    readonly chart: ChartSource;
    /** The step that takes the chart from this repository or registry. */
    readonly from: (repo: string) => SetupStep;
  };
}

export function findOperators(
  repository: Repository,
  releases: readonly DeclaredRelease[],
  kustomizations: Kustomizations,
  charts: Charts,
): OperatorSource[] {
  const declared: Declared[] = [
    ...releases.filter(({ chartName }) => suggestsOperator(chartName ?? '')).map(ofRelease),
    ...kustomizations.possibleDefiners(suggestsOperator).map(({ folder, inputs, content }) => ({
      path: folder,
      inputs,
      step: { manifests: asArgument(folder) },
      ...soleChart(repository, folder, content),
    })),
    ...[...charts.folders].filter(suggestsOperator).map((folder) => ({
      path: folder,
      inputs: charts.inputsOf(folder),
      step: { chart: asArgument(folder) },
    })),
  ];
  const all = declared
    .map((one) => ({ ...one, stage: stageOf(repository, one.path) }))
    .filter(({ stage }) => stage !== 'test-data');
  // An overlay stands for its base, and a release for its chart's folder.
  const isPart = ({ path, stage }: Pick<OperatorSource, 'path' | 'stage'>): boolean =>
    !repository.has(path) &&
    all.some(
      (user) => user.path !== path && user.inputs.includes(path) && countsFor(user.stage, stage),
    );
  return all
    .filter((one) => !isPart(one))
    .map((one) => ({ ...one, fallbacks: fallbacksOf(one, all) }));
}

function suggestsOperator(names: string): boolean {
  return redisWord.test(names) && /operator/i.test(names);
}

function ofRelease(release: DeclaredRelease): Declared {
  const { file, name, namespace, isOneOfSeveral, chart, isChartLocal, inputs } = release;
  const step: SetupStep = {
    chart: asArgument(file),
    ...(isOneOfSeveral && name && { releaseName: name }),
    ...(namespace && { namespace }),
  };
  const from = (repo: string): SetupStep => ({ ...step, repo });
  return { path: file, inputs, step, ...(chart && !isChartLocal && { remote: { chart, from } }) };
}

/** The chart of a kustomization, if a step can install it without losing a patch or a value. */
function soleChart(
  repository: Repository,
  folder: string,
  content: JsonMap,
): Pick<Declared, 'remote'> {
  const { apiVersion: _, kind: __, helmCharts, namespace: common, ...changes } = content;
  const [entry, ...others] = asList(helmCharts).map(asMap);
  if (!entry || entry.valuesInline || others.length + Object.keys(changes).length > 0) return {};
  const [name, repo, chartVersion, releaseName, namespace] = [
    entry.name,
    entry.repo,
    entry.version,
    entry.releaseName,
    common ?? entry.namespace,
  ].map(asText);
  const values = [entry.valuesFile ?? [], asList(entry.additionalValuesFiles)]
    .flat()
    .map((file) => pathFrom(folder, String(file)) ?? '');
  if (!name || !repo || !chartVersion || !values.every((file) => repository.has(file))) return {};
  const from = (address: string): SetupStep => ({
    ...(address.startsWith('oci://')
      ? { chart: `${address}/${name}` }
      : { chart: name, repo: address }),
    chartVersion,
    ...(releaseName && { releaseName }),
    ...(namespace && { namespace }),
    ...(values.length > 0 && { values: values.map(asArgument) }),
  });
  return { remote: { chart: { chart: name, repo, chartVersion }, from } };
}

/** Only addresses from which the repository takes a chart of this name count, so no fork is guessed. */
function fallbacksOf({ step, remote }: Declared, all: readonly Declared[]): SetupStep[] {
  if (!remote?.chart.chartVersion) return [];
  const addressOf = ({ chart, repo }: ChartSource): string =>
    (repo ?? posix.dirname(chart)).replace(/\/$/, '');
  const namesakes = all
    .flatMap((one) => one.remote?.chart ?? [])
    .filter(({ chart }) => chartNameOf(chart) === chartNameOf(remote.chart.chart));
  const addresses = [...new Set([remote.chart, ...namesakes].map(addressOf))];
  // Helm installs the crds/ that kustomize leaves out, so there the declared address is worth a try.
  const untried = step.manifests === undefined ? addresses.slice(1) : addresses;
  // A URL's login and query may be secrets.
  return untried.filter((address) => /^(https?|oci):\/\/[^@?]+$/.test(address)).map(remote.from);
}
