import { hookEvents } from '../../../kube/helm/chart-hooks.ts';
import { UsageError } from '../../../model/errors.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Remark } from '../../../model/remark.ts';
import type { RenderedChart } from '../../../source/render/chart.ts';
import type { StepChart } from '../../../source/step.ts';
import { nameOf } from '../../../source/upgrade/rollout.ts';
import { type ChartContext, runPreInstallHooks } from './hooks.ts';
import { awaitDefinitions, type Installer, openInstaller, renderedInstead } from './installer.ts';

/**
 * Installs the chart of a step, with the manifests beside it, and waits for all its hooks.
 * @param objects the step's objects, as they were prepared without a cluster
 * @param replace is told what Helm rendered in place of the chart's objects, before it installs them
 * @returns the chart's remarks, in place of those that it had
 */
export async function installStepChart(
  context: ChartContext,
  chart: StepChart,
  objects: readonly KubeObject[],
  replace: (old: readonly KubeObject[], live: readonly KubeObject[]) => void,
): Promise<readonly Remark[]> {
  const { provider, signal } = context;
  const { rendered: offline, finish } = chart;
  const ofChart = among(objects, offline.objects);
  const beside = objects.filter((object) => !ofChart.includes(object));
  const first = await applyFirst(context, offline, beside, objects);
  const start = await renderForInstall(context, chart, helmObjects(offline), first);
  if (start.installer === null) {
    const done = [...first, ...(await runPreInstallHooks(context, ofChart, offline.release))];
    await provider.apply(
      objects.filter((object) => !done.includes(object)),
      signal,
    );
    return start.chart.remarks;
  }
  const live = finish(start.chart.objects);
  replace(ofChart, live);
  const finished = releaseObjects(start.chart, live, finish);
  await using run = await start.installer.start('install', start.chart, finished);
  await run.wait();
  await provider.apply(
    beside.filter((object) => !first.includes(object)),
    signal,
  );
  return start.chart.remarks;
}

/**
 * Applies what exists before Helm renders: the chart's `crds/`, and the manifests beside it, such
 * as a Secret that it looks up. Those of a kind that its templates define have to wait.
 */
export async function applyFirst(
  context: ChartContext,
  chart: RenderedChart,
  beside: readonly KubeObject[],
  finished: readonly KubeObject[],
): Promise<readonly KubeObject[]> {
  const definedLater = helmObjects(chart)
    .filter(({ kind }) => kind === 'CustomResourceDefinition')
    .map(({ spec }) => asMap(asMap(spec).names).kind);
  const first = [
    ...among(finished, chart.crds),
    ...beside.filter(({ kind }) => !definedLater.includes(kind)),
  ];
  if (first.length > 0) await context.provider.apply(first, context.signal);
  return first;
}

/** The chart as Helm would install it now; without an installer, as it was rendered before. */
export async function renderForInstall(
  context: ChartContext,
  { rendered: offline, namespace, finish, select }: StepChart,
  all: readonly KubeObject[],
  applied: readonly KubeObject[],
): Promise<{ readonly installer: Installer | null; readonly chart: RenderedChart }> {
  const instead = (why: string) => ({
    installer: null,
    chart: renderedInstead(context, 'install', offline, why),
  });
  const installer = await openInstaller(context, namespace, all);
  if (installer === null) return { installer, chart: offline };
  if (typeof installer === 'string') return instead(installer);
  try {
    finish(all);
  } catch (error) {
    // Only Helm would create the hooks for an upgrade or a deletion, so no one has checked them.
    if (!(error instanceof UsageError)) throw error;
    return instead(`a hook lies outside the run's namespace (${error.message})`);
  }
  await awaitDefinitions(context, applied);
  const chart = await installer.render('install', offline);
  return typeof chart === 'string'
    ? instead(chart)
    : { installer, chart: select?.(chart) ?? chart };
}

/** What Helm gets of a chart: all but `crds/` and the hooks that no run triggers. */
export function helmObjects({ objects, crds, laterHooks }: RenderedChart): readonly KubeObject[] {
  const definitions = new Set(crds.map(nameOf));
  return [
    ...objects.filter((object) => !definitions.has(nameOf(object))),
    ...laterHooks.filter((hook) => hookEvents(hook).some((event) => /upgrade|delete/.test(event))),
  ];
}

/** Helm's objects with the run's changes, which `finished` has already for most of them. */
export function releaseObjects(
  chart: RenderedChart,
  finished: readonly KubeObject[],
  finish: (objects: readonly KubeObject[]) => readonly KubeObject[],
): readonly KubeObject[] {
  return helmObjects(chart).flatMap((object) => {
    // Hooks for different events may have the same name.
    const known = chart.laterHooks.includes(object) ? [] : among(finished, [object]);
    return known.length > 0 ? known : finish([object]);
  });
}

/** Those of `objects` that have the kind and name of one of `others`. */
export function among(objects: readonly KubeObject[], others: readonly KubeObject[]): KubeObject[] {
  const names = new Set(others.map(nameOf));
  return objects.filter((object) => names.has(nameOf(object)));
}
