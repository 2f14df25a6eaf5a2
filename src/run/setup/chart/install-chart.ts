import { hookEvents } from '../../../kube/helm/chart-hooks.ts';
import { mapImages } from '../../../kube/images.ts';
import { addRunLabels } from '../../../kube/labels.ts';
import { runsAtSync } from '../../../kube/sync-annotations.ts';
import { asMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { RenderedChart } from '../../../source/render/chart.ts';
import type { Where } from '../../../source/source.ts';
import { nameOf } from '../../../source/upgrade/rollout.ts';
import type { RunContext } from '../../context.ts';
import { withExposure } from '../harness/exposure.ts';
import { prepareSetup } from '../prepare.ts';
import { type ChartContext, isAwaited, runPreInstallHooks } from './hooks.ts';
import { renderedInstead } from './installer.ts';
import {
  among,
  applyFirst,
  helmObjects,
  releaseObjects,
  renderForInstall,
} from './release-steps.ts';

/** Whether the chart needs more than to be applied with the rest. */
export function needsInstallation({ provider, setup: { chart } }: RunContext): boolean {
  return chart !== undefined && (provider.releases !== undefined || chart.objects.some(isAwaited));
}

/**
 * Installs the set-up's chart: with Helm on a real API server, elsewhere up to its `pre-install`
 * hooks. The set-up is prepared again from what Helm renders on the cluster, so its passwords are
 * the real ones.
 * @returns the context to continue with; its installation must be disposed of
 */
export async function installChart(context: RunContext, where: Where): Promise<RunContext> {
  const { plan, runId, provider, signal } = context;
  let { setup } = context;
  const { chart: offline, namespace } = setup;
  if (offline === undefined) throw new Error('the set-up has no chart');
  const nextOffline = setup.upgrade?.chart;
  const read = new Map(
    [offline, nextOffline ?? []].flat().map(({ beside }) => [beside.paths ?? '', beside]),
  );
  const prepare = async (
    chart: RenderedChart,
    nextChart: RenderedChart | undefined = nextOffline,
  ) => {
    const rendered = { chart, read, ...(nextChart && { nextChart }) };
    setup = await prepareSetup(plan, runId, { ...where, ...rendered }, { signal });
    context.onSetupChange?.({ plan, setup });
  };
  const finish = (objects: readonly KubeObject[]) =>
    addRunLabels(
      mapImages(withExposure(objects, plan).objects, plan.setup.images, { allowUnused: true })
        .objects,
      {
        runId,
        namespace,
        clusterScoped: where.clusterScoped,
      },
    );
  const all = [offline, nextOffline ?? []].flat().flatMap(helmObjects);
  const first = await applyFirst(
    context,
    offline,
    among(setup.applied, offline.beside.objects),
    setup.applied,
  );
  const target = { rendered: offline, namespace, finish };
  const { installer, chart: live } = await renderForInstall(context, target, all, first);
  if (live !== offline) await prepare(live);
  // Helm renders the whole chart, and installs only what the set-up has kept of it.
  const { chart = live } = setup;
  if (installer === null) {
    const hooks = await runPreInstallHooks(
      context,
      among(setup.applied, offline.objects),
      offline.release,
    );
    const created = new Set([...first, ...hooks].map(nameOf));
    const installation = { created, async finished() {}, async [Symbol.asyncDispose]() {} };
    return { ...context, setup, installation };
  }
  const objects = releaseObjects(chart, setup.applied, finish);
  let run = await installer.start('install', chart, objects);
  try {
    // An upgrade is rendered against the finished release, and our pods need its passwords.
    await run.wait(nextOffline ? undefined : () => workloadsApplied(context, objects));
    const next = nextOffline && (await installer.render('upgrade', nextOffline));
    if (nextOffline && next) {
      await prepare(
        chart,
        typeof next === 'string' ? renderedInstead(context, 'upgrade', nextOffline, next) : next,
      );
    }
    const upgrade = async (to: RenderedChart, rolledOut: readonly KubeObject[]) => {
      // Helm refuses to start while a hook of a stalled rollout runs, whatever becomes of that one.
      await run.wait().catch(() => signal.throwIfAborted());
      // Helm would start a hook of Argo CD's later waves and phases together with the rollout.
      const ofRelease = releaseObjects(to, rolledOut, finish).filter(
        (one) => !runsAtSync(one) || rolledOut.includes(one),
      );
      const names = new Set(ofRelease.map(nameOf));
      await provider.apply(
        rolledOut.filter((object) => !names.has(nameOf(object))),
        signal,
      );
      run = await installer.start('upgrade', to, ofRelease);
      // The fault begins with the rollout, and a post-upgrade hook may outlast all of it.
      await run.wait(() => workloadsApplied(context, ofRelease));
    };
    return {
      ...context,
      setup,
      installation: {
        created: new Set([...first, ...objects].map(nameOf)),
        finished: (isEnough) => run.wait(isEnough),
        ...(typeof next === 'object' && {
          upgrade: (rolledOut) => upgrade(setup.upgrade?.chart ?? next, rolledOut),
        }),
        [Symbol.asyncDispose]: () => run[Symbol.asyncDispose](),
      },
    };
  } catch (error) {
    await run[Symbol.asyncDispose]();
    throw error;
  }
}

/**
 * Whether the workloads exist with their replica counts and their pods' annotations, one of which
 * every upgrade changes. From then on the pods are watched, and explain a failure better than a hook
 * that waits for them.
 */
async function workloadsApplied(
  { provider, signal }: ChartContext,
  objects: readonly KubeObject[],
): Promise<boolean> {
  const workloads = objects.filter(
    (object) => /^(StatefulSet|Deployment)$/.test(object.kind) && hookEvents(object).length === 0,
  );
  const kinds = [...new Set(workloads.map(({ kind }) => kind))];
  const found = await Promise.all(
    kinds.map(async (kind) =>
      (await provider.list(kind, null, signal)).map((object) => ({ ...object, kind })),
    ),
  );
  const annotations = (workload: KubeObject) =>
    asMap(valueAt(workload, ['spec', 'template', 'metadata', 'annotations']));
  const replicas = (workload: KubeObject) => asMap(workload.spec).replicas;
  const isApplied = (wanted: KubeObject) =>
    among(found.flat(), [wanted]).some(
      (live) =>
        (replicas(wanted) ?? replicas(live)) === replicas(live) &&
        Object.entries(annotations(wanted)).every(
          ([key, value]) => annotations(live)[key] === (value ?? ''),
        ),
    );
  return workloads.length > 0 && workloads.every(isApplied);
}
