import { realpath } from 'node:fs/promises';
import { basename, join } from 'node:path';
import type { Capabilities } from '../../kube/client/capabilities.ts';
import { byHooks, isTestHook, skippedHookRemark } from '../../kube/helm/chart-hooks.ts';
import { rememberChartOrigins } from '../../kube/helm/chart-origin.ts';
import {
  type ChartSource,
  type FetchedChart,
  fetchChart,
  isRemote,
  withDependencies,
} from '../../kube/helm/chart-source.ts';
import {
  type ChartValues,
  checkValues,
  checkValuesText,
  passwordsIn,
} from '../../kube/helm/chart-values.ts';
import { type Helm, networkTrouble } from '../../kube/helm/helm-program.ts';
import { type Release, runOnChart } from '../../kube/helm/release.ts';
import type { ProgramSearch } from '../../kube/kustomize/program.ts';
import { parseManifests } from '../../kube/manifest-text.ts';
import { checkedObjects, dropUnknownFields } from '../../kube/validate.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Remark } from '../../model/remark.ts';
import { findOnPath } from '../../platform/find-on-path.ts';
import { checkoutsAround } from '../gitops/repository.ts';
import {
  chartReferences,
  guardReferences,
  outsideReference,
  packageAdvice,
  refusedLink,
} from './outside-references.ts';

/** A chart stops at the first API that it misses, so each takes a rendering. */
const maxApiRounds = 10;

/** A user's Helm chart, from the plan or one of its steps. */
export interface Chart extends Omit<ChartSource, 'chart'>, ChartValues {
  /** As in `--chart`. */
  readonly path: string;
  readonly namespace: string;
  /** By default the last part of `path`. */
  readonly releaseName?: string | undefined;
  readonly capabilities?: Capabilities | undefined;
  /** The chart, if it was fetched already. */
  readonly fetched?: FetchedChart | undefined;
  /** Only some of the chart's objects will be used, so the caller validates them after selection. */
  readonly onlyRedis?: boolean | undefined;
  readonly dropFields?: readonly string[] | undefined;
}

export interface RenderedChart {
  readonly release: Release;
  /** What an installation creates. */
  readonly objects: readonly KubeObject[];
  /** The objects that come from the chart's `crds/` folder; `definitions` is their text. */
  readonly crds: readonly KubeObject[];
  readonly definitions: string;
  /** Whether Helm rendered it on the cluster, in order to install or upgrade it. */
  readonly isLive: boolean;
  /** How `helm template` rendered it, unless it is live. */
  readonly templating?: {
    readonly helm: Helm;
    readonly namespace: string;
    readonly flags: readonly string[];
  };
  /** The hooks for an upgrade, a deletion or a test. */
  readonly laterHooks: readonly KubeObject[];
  /** The chart's objects before `--only-redis` filtered them. */
  readonly whole?: Pick<RenderedChart, 'objects' | 'crds' | 'laterHooks'>;
  /** Which chart it is, and how the result differs from an installation; one line each. */
  readonly remarks: readonly Remark[];
}

/**
 * Renders a chart with helm from PATH, as `helm install NAME CHART` would apply it: custom resource
 * definitions, hooks before the installation, the objects, and the hooks after it. The positions of
 * its objects refer to the rendered text, which the helm command shows.
 * @throws UsageError (exit 64) with helm's message and the values file that it names;
 * InfrastructureError when helm is not on PATH or does not end, or a repository cannot be reached
 */
export async function renderChart(
  chart: Chart,
  search: Partial<ProgramSearch> = {},
): Promise<RenderedChart> {
  const { env = process.env, signal = new AbortController().signal } = search;
  const { path: given, repo, chartVersion, values: files, set, setString, setFile } = chart;
  const source = { chart: given, repo, chartVersion };
  const values = { declared: chart.declared, values: files, set, setString, setFile };
  // A wrong path is reported before a missing helm.
  if (!(await isRemote(source))) await refuseOutsideReferences(given);
  await checkValues(values);
  const path = await findOnPath('helm', env);
  const name = chart.releaseName ?? releaseName(given);
  if (path === null) {
    throw new InfrastructureError(
      `chart ${given}: helm is not on PATH; install it (https://helm.sh/docs/intro/install), or render the chart elsewhere (helm template ${name} ${given} > all.yaml) and give --manifests all.yaml`,
    );
  }
  const helm = { path, env, signal };
  const { kubeVersion, unknown, apiVersions = [] } = chart.capabilities ?? {};
  const clusterFlags = [
    ...(kubeVersion ? ['--kube-version', kubeVersion] : []),
    ...apiFlags(apiVersions),
  ];
  const flags = ['--namespace', chart.namespace, '--include-crds', ...clusterFlags];
  const passwords = await passwordsIn(values);
  let release: Release = {
    name,
    given,
    chart: chart.fetched ?? (await fetchChart(helm, source)),
    values,
    passwords,
    ...(chart.dropFields && { dropFields: chart.dropFields }),
    ...(chart.onlyRedis && { partial: { flags: clusterFlags } }),
  };
  let result = await runOnChart(helm, 'template', release, flags);
  if (
    result.rawError?.includes('missing in charts/ directory') &&
    release.chart.content === given
  ) {
    release = { ...release, chart: await withDependencies(helm, release.chart, source) };
    result = await runOnChart(helm, 'template', release, flags);
  }
  // Helm has the flag only since 3.16, so it is given only where it is needed.
  if (chart.skipsSchema && result.rawError?.includes('specifications of the schema')) {
    release = { ...release, values: { ...values, skipsSchema: true } };
    result = await runOnChart(helm, 'template', release, flags);
  }
  for (let round = 0; chart.onlyRedis && round < maxApiRounds; round++) {
    const wanted = wantedApis(result.rawError ?? '').filter((api) => !flags.includes(api));
    if (wanted.length === 0) break;
    release = assumingApis(release, wanted);
    flags.push(...apiFlags(wanted));
    result = await runOnChart(helm, 'template', release, flags);
  }
  if (lacksRemoteSchema(result.rawError ?? '')) {
    throw new InfrastructureError(
      `chart ${given}: Helm cannot download a part of its values schema: ${result.error}`,
    );
  }
  if (result.error !== null) {
    // A chart's defaults may be another party's, so they are checked only when it does not render.
    if (!(await isRemote(source))) await checkValuesText(join(given, 'values.yaml'));
    throw chartError('template', release, result.error);
  }
  const skipped = (result.skippedSchemas ?? []).map(
    (one) =>
      `chart ${one} is rendered without its values.schema.json, because this Helm refuses the schema's reference to another file or a URL`,
  );
  release = { ...release, remarks: [...(release.remarks ?? []), ...skipped] };
  const templating = { helm, namespace: chart.namespace, flags };
  const rendered = { ...renderedChart(release, result.stdout), templating };
  await rememberChartOrigins(
    helm,
    release,
    result.stdout,
    [...rendered.objects, ...rendered.laterHooks],
    flags,
  );
  const assumed = `chart ${given} is rendered for helm's default Kubernetes version: ${unknown}`;
  return unknown === undefined
    ? rendered
    : { ...rendered, remarks: [...rendered.remarks, assumed] };
}

/** The user names the chart, but a pull request can add a link to it. */
async function refuseOutsideReferences(given: string): Promise<void> {
  await guardReferences(given, chartReferences({ path: given }, new Set(), true));
  const chart = await realpath(given);
  // The outermost checkout counts, because a submodule's chart may depend on one beside it.
  const root = checkoutsAround(chart).at(-1);
  const outside =
    root === undefined
      ? await refusedLink([process.cwd()], chartReferences({ path: chart }, new Set()))
      : await outsideReference(root, { chart });
  if (outside === null) return;
  const advice = outside.endsWith(packageAdvice) ? '' : packageAdvice;
  throw new UsageError(`chart ${given}: ${outside}${advice}`);
}

function apiFlags(apis: readonly string[]): string[] {
  return apis.flatMap((api) => ['--api-versions', api]);
}

/** The APIs that a chart's own `fail` names, with and without their kinds, unless they are Redis's. */
function wantedApis(error: string): string[] {
  const words = /execution error at \([^)]*\): (.*)/s.exec(error)?.[1]?.split(/[^\w./-]+/) ?? [];
  const apis = words.flatMap((word) => {
    const [, version, kind = ''] =
      /^([a-z\d-]+\.[a-z\d.-]+\/v\d+(?:(?:alpha|beta)\d+)?)(\/[A-Z]\w*)?\.?$/.exec(word) ?? [];
    return version === undefined || /redis|valkey/i.test(word) ? [] : [version, version + kind];
  });
  return [...new Set(apis)];
}

/** Production must serve an API without which the chart does not render. */
function assumingApis(release: Release, apis: readonly string[]): Release {
  const { given, partial, remarks = [] } = release;
  const remark = `chart ${given} is rendered as if the cluster served ${apis.join(', ')}, which it asks for`;
  return {
    ...release,
    partial: { flags: [...(partial?.flags ?? []), ...apiFlags(apis)], assumesApis: true },
    remarks: [...remarks, remark],
  };
}

/** Helm reports a schema's `$ref` that it cannot reach as a fault of the values. */
function lacksRemoteSchema(error: string): boolean {
  return /specifications of the schema.* Get "https?:/.test(error) && networkTrouble.test(error);
}

/**
 * @param installer the Helm that rendered the text on the cluster
 * @throws UsageError for a text without objects, or with one that the API would refuse
 */
export function renderedChart(
  release: Release,
  text: string,
  installer?: { readonly version: string },
): RenderedChart {
  const { name, given, chart } = release;
  const parsing = release.partial ? 'lenient' : 'strict';
  const sorted = byHooks(parseManifests(text, `helm template ${name} ${given}`, parsing));
  if (sorted.objects.length === 0) {
    throw new UsageError(`chart ${given}: there is no Kubernetes object in what it renders`);
  }
  dropUnknownFields([...sorted.objects, ...sorted.laterHooks], release.dropFields);
  const objects = release.partial ? sorted.objects : checkedObjects(sorted.objects);
  const app = chart.appVersion === null ? '' : ` (app version ${chart.appVersion})`;
  const which = `chart ${chart.name} ${chart.version}${app}, as release ${name}`;
  const definitions = text
    .split(/^(?=# Source: )/m)
    .filter((part) => /^# Source: [^/]+(\/charts\/[^/]+)*\/crds\//.test(part))
    .join('');
  const tests = sorted.laterHooks.filter(isTestHook);
  return {
    ...{ release, objects, laterHooks: sorted.laterHooks, isLive: installer !== undefined },
    ...{ definitions, crds: parseManifests(definitions, given, parsing) },
    remarks: installer
      ? [
          `${which}, installed by Helm ${installer.version}`,
          ...tests.map(skippedHookRemark),
          ...(release.remarks ?? []),
        ]
      : [which, ...sorted.remarks, ...(release.remarks ?? [])],
  };
}

/**
 * The name of the chart's folder, file or reference, which most people use for their release. It
 * becomes part of most objects' names.
 */
export function releaseName(path: string): string {
  const last = basename(path.replace(/\/+$/, ''));
  const base = (path.includes('://') ? last.replace(/[:@?].*/, '') : last).replace(
    /(-v?\d+\.\d+\.\d+\S*)?\.tgz$/,
    '',
  );
  const name = base.toLowerCase().replaceAll(/[^a-z0-9-]+/g, '-');
  return name.slice(0, 40).replaceAll(/^-+|-+$/g, '') || 'redis';
}

/** An error with helm's message, and the values file if it is about one. */
export function chartError(command: string, release: Release, words: string): UsageError {
  const message = `helm ${command} ${release.name} ${release.given}: ${words}`;
  const file = release.values.values?.find((one) => words.includes(`parse ${one}`));
  if (file === undefined) return new UsageError(message, { kind: 'refused-by-helm' });
  const line = Number(/line (\d+)/.exec(words)?.[1] ?? 1);
  return new UsageError(message, { position: { file, line: Math.max(1, line), column: 1 } });
}

interface WithCharts {
  readonly chart?: RenderedChart | undefined;
  readonly upgrade?: { readonly chart?: RenderedChart | undefined } | null | undefined;
  readonly releases?: readonly Release[] | undefined;
}

/** How a set-up's GitOps releases were read, and what of them is not applied; one line each. */
export function releaseRemarks({ chart, upgrade, releases = [] }: WithCharts): readonly string[] {
  const all = [...releases, chart?.release, upgrade?.chart?.release];
  return [...new Set(all.flatMap((release) => release?.remarks ?? []))];
}
