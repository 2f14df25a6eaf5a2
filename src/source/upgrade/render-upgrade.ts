/** The set-up to upgrade to: its plan, and its chart as `helm upgrade` would render it. */

import { isDeepStrictEqual } from 'node:util';
import { chartFiles } from '../../kube/helm/chart-files.ts';
import { hookEvents } from '../../kube/helm/chart-hooks.ts';
import { rememberChartOrigins } from '../../kube/helm/chart-origin.ts';
import { withoutReplaced } from '../../kube/helm/chart-values.ts';
import { templateWithLookup } from '../../kube/helm/lookup-api.ts';
import { readsCluster } from '../../kube/helm/template-inputs.ts';
import {
  type ChartOrigin,
  chartOriginOf,
  objectName,
  rememberChartOrigin,
} from '../../kube/manifest-source.ts';
import { isEncrypted, textsByKey } from '../../kube/resolved/objects.ts';
import { UsageError } from '../../model/errors.ts';
import { textsIn } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { isReleaseFile } from '../../model/release-file.ts';
import { gapRemark } from '../../model/remark.ts';
import { chartError, type RenderedChart, releaseName, renderedChart } from '../render/chart.ts';
import type { Surroundings } from '../select/plan-selection.ts';

/**
 * The plan that would install the new set-up, in the same namespace and as the same release.
 * @param installed the name of the first release, which a GitOps file may have declared
 */
export function upgradedPlan(plan: Plan, namespace: string, installed?: string): Plan {
  const { setup, faults } = plan;
  const { repo, chartVersion, setString = [], setFile = [], render, ...rest } = setup;
  const nextRender = (faults.toManifests ?? faults.toChart) ? faults.toRender : render;
  const { toSet = [] } = faults;
  // If the set-up has both a chart and manifests, keep whichever the upgrade does not replace.
  const hasBoth = setup.chart !== null && setup.manifests !== null;
  const chart =
    hasBoth || faults.toManifests === undefined ? (faults.toChart ?? setup.chart) : null;
  const version = faults.toChartVersion ?? (chart === setup.chart ? chartVersion : undefined);
  const isInRepo =
    repo !== undefined &&
    (isReleaseFile(chart) ? isReleaseFile(setup.chart) : /^\w[\w.-]*(?<!\.tgz)$/.test(chart ?? ''));
  const release =
    installed ?? setup.releaseName ?? (setup.chart === null ? null : releaseName(setup.chart));
  return {
    ...plan,
    provider: { ...plan.provider, namespace },
    setup: {
      ...rest,
      ...faults.toLogin,
      ...(nextRender && { render: nextRender }),
      manifests: faults.toManifests ?? (hasBoth || chart === null ? setup.manifests : null),
      ...(faults.toSteps && { steps: faults.toSteps }),
      chart,
      ...(isInRepo && { repo }),
      ...(version !== undefined && { chartVersion: version }),
      values: faults.toValues ?? setup.values,
      set: [...(setup.set ?? []), ...toSet],
      // Helm reads these after --set, so they would win.
      setString: withoutReplaced(setString, toSet),
      setFile: withoutReplaced(setFile, toSet),
      ...(release !== null && { releaseName: release }),
    },
  };
}

/** Throws the error again, and says in a UsageError that it is about the new set-up. */
export function blameNextSetup(error: unknown): never {
  if (error instanceof UsageError) error.message += ' (in the set-up to upgrade to)';
  throw error;
}

type Previous = NonNullable<Surroundings['previous']>;

/** Helm before 3.13 cannot render so, and Helm 4 cannot with a kind that our API does not know. */
const cannotRender = /"--dry-run" flag|unable to build kubernetes objects/;

/** Argo CD only renders a chart, so `lookup` finds nothing there and Helm deletes nothing. */
export function isOfArgoCd({ objects }: RenderedChart): boolean {
  return objects.some((one) => chartOriginOf(one)?.declaration?.kind === 'Application');
}

/**
 * The chart with `.Release.IsUpgrade`, and with a `lookup` that finds the old Secrets and ConfigMaps.
 * @throws UsageError with Helm's message when the chart does not render against those
 */
export async function renderedAsUpgrade(
  chart: RenderedChart,
  previous: Previous,
  signal: AbortSignal = new AbortController().signal,
): Promise<RenderedChart> {
  const { release, templating } = chart;
  const { objects } = chart.whole ?? chart;
  const origin = objects.map(chartOriginOf).find((one) => one !== null);
  if (!templating || !origin || isOfArgoCd(chart)) return chart;
  const files = await chartFiles(release, { base: '', signal });
  // A value can be a template too, for `tpl`.
  const texts = [...files.values(), ...textsIn([...origin.values.values()])];
  if (!texts.some(readsCluster)) return chart;

  const { namespace, flags } = templating;
  const helm = { ...templating.helm, signal };
  const installed = installedObjects(previous, namespace);
  const render = (more: readonly string[]) =>
    templateWithLookup(helm, release, [...flags, ...more], {
      namespace,
      objects: installed,
      expected: [...objects, ...installed],
    });
  const asUpgrade = previous.chart ? ['--is-upgrade'] : [];
  const first = await render(asUpgrade);
  if (first.error !== null && !previous.isOnlyCompared) {
    // Production may have values and objects that the source lacks.
    const mayLackInput =
      release.partial !== undefined ||
      origin.declaration !== undefined ||
      [...first.missed].some((name) => !objects.some((one) => objectName(one) === name));
    if (!mayLackInput && !cannotRender.test(first.error))
      throw chartError(['template', ...asUpgrade].join(' '), release, first.error);
  }
  // An installation asks for no old password, and its lookup still keeps those that it finds.
  const { stdout, error, found } =
    first.error !== null && previous.chart ? await render([]) : first;
  const [firstSentence] = (first.error ?? '').replaceAll(/\s+/g, ' ').split('. ');
  const untested = (what: string) =>
    gapRemark(`the chart's ${what} (without a cluster, Helm says: ${firstSentence})`);
  if (error !== null) {
    if (!previous.isOnlyCompared && (await drawsSecrets(objects, origin)))
      throw chartError('template', release, error);
    return { ...chart, remarks: [...chart.remarks, untested('lookup and IsUpgrade')] };
  }

  const next = renderedChart(release, stdout);
  const all = [...next.objects, ...next.laterHooks];
  await rememberChartOrigins(helm, release, stdout, all, flags);
  const { declaration, valuesFile } = origin;
  for (const object of all) {
    const own = declaration && chartOriginOf(object);
    if (own) rememberChartOrigin(object, { ...own, declaration, valuesFile });
  }
  const ofLookup = `the chart's lookup finds ${[...found].join(', ')}, as in helm upgrade; under Argo CD it finds nothing, so set generated values in the values there`;
  const remarks = [
    ...chart.remarks,
    ...next.remarks,
    ...(found.size > 0 ? [ofLookup] : []),
    ...(first.error === null ? [] : [untested('IsUpgrade')]),
  ];
  return { ...next, templating, remarks: [...new Set(remarks)] };
}

/** Helm's message if the chart refuses even an upgrade that changes nothing; otherwise null. */
export async function upgradeRefusal(
  source: Previous,
  signal: AbortSignal,
): Promise<string | null> {
  const { chart } = source;
  if (!chart?.templating || isOfArgoCd(chart)) return null;
  const { helm, namespace, flags } = chart.templating;
  const objects = installedObjects(source, namespace);
  const { error } = await templateWithLookup(
    { ...helm, signal },
    chart.release,
    [...flags, '--is-upgrade'],
    { namespace, objects, expected: objects },
  );
  return error === null || cannotRender.test(error) ? null : error;
}

/**
 * Whether the chart generates random Secrets. Without `lookup`, such a chart would get a new
 * password that production never sees.
 */
async function drawsSecrets(objects: readonly KubeObject[], origin: ChartOrigin): Promise<boolean> {
  const secrets = (all: readonly KubeObject[]) =>
    all.filter(({ kind }) => kind === 'Secret').map(textsByKey);
  return !isDeepStrictEqual(secrets(objects), secrets((await origin.renderWith({})) ?? []));
}

/**
 * A chart that was installed without a cluster saw none of the manifests beside it. They stay
 * hidden, or its generated password would seem to change to theirs.
 */
function installedObjects(
  { objects, leftOut = [], chart }: Previous,
  namespace: string,
): readonly KubeObject[] {
  const ofChart = chart ? (chart.whole ?? chart).objects : [];
  const beside = chart && !chart.isLive ? [] : [...objects, ...leftOut];
  const owner = {
    'meta.helm.sh/release-name': chart?.release.name ?? '',
    'meta.helm.sh/release-namespace': namespace,
  };
  const owned = ({ metadata, ...rest }: KubeObject): KubeObject => ({
    ...rest,
    metadata: {
      ...metadata,
      labels: { ...metadata.labels, 'app.kubernetes.io/managed-by': 'Helm' },
      annotations: { ...metadata.annotations, ...owner },
    },
  });
  return [
    ...ofChart.map((one) => (hookEvents(one).length > 0 ? one : owned(one))),
    ...beside.filter((one) => !ofChart.includes(one) && !isEncrypted(one)),
  ];
}
