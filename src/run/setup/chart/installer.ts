import { reportedFailureKind } from '../../../expectations/start-timeouts.ts';
import { hookEvents } from '../../../kube/helm/chart-hooks.ts';
import { rememberChartOrigins } from '../../../kube/helm/chart-origin.ts';
import { type HelmResult, networkTrouble } from '../../../kube/helm/helm-program.ts';
import { templateWithLookup } from '../../../kube/helm/lookup-api.ts';
import {
  type ClusterHelm,
  canInstall,
  helmFor,
  renderOnCluster,
  runOnChart,
} from '../../../kube/helm/release.ts';
import { InfrastructureError, UsageError } from '../../../model/errors.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { waitFor } from '../../../platform/wait.ts';
import { chartError, type RenderedChart, renderedChart } from '../../../source/render/chart.ts';
import { type ChartContext, hookFailure, watchBlockedPods } from './hooks.ts';
import { runWithWait } from './readiness-wait.ts';

type Command = 'install' | 'upgrade';

/** Helm on the run's cluster. */
export interface Installer {
  /**
   * The chart as Helm renders it on the cluster now; or why Helm cannot do that here.
   * @throws UsageError for an error of the chart
   */
  render(command: Command, chart: RenderedChart): Promise<RenderedChart | string>;
  /** Starts Helm with the finished objects. Disposing of the result stops it. */
  start(command: Command, chart: RenderedChart, objects: readonly KubeObject[]): Promise<HelmRun>;
}

interface HelmRun extends AsyncDisposable {
  /**
   * Waits until Helm has ended, or until `isEnough`.
   * @throws SetupBroken for a failed hook; UsageError for an object that the API server refuses;
   * InfrastructureError
   */
  wait(isEnough?: () => Promise<boolean>): Promise<void>;
}

/**
 * @param objects all that Helm would create, hooks included
 * @returns why Helm cannot install, instead; null where there is no API server for it
 */
export async function openInstaller(
  context: ChartContext,
  namespace: string,
  objects: readonly KubeObject[],
): Promise<Installer | string | null> {
  const { provider, signal, redact } = context;
  const { releases } = provider;
  const helm = releases && (await helmFor(releases.target, namespace, signal));
  if (!releases || !helm) return null;
  if (!canInstall(helm)) return `that needs Helm 3.13 or later, and this is ${helm.version}`;
  const missing = await releases.missingRights(objects, signal);
  if (missing.length > 0) return `that needs more rights (${missing.join(', ')})`;
  return {
    async render(command, chart) {
      const { release, definitions } = chart;
      // A dry run does not check the name.
      if (command === 'install' && (await isReleaseInstalled(context, release.name))) {
        return `namespace ${namespace} has a release of that name already`;
      }
      const result = await renderLive({ ...context, helm, namespace }, command, chart);
      const { stdout, error, rawError = error ?? '' } = result;
      if (error === null) {
        const rendered = renderedChart(release, `${stdout}\n---\n${definitions}`, helm);
        await rememberChartOrigins(helm, release, stdout, rendered.objects);
        return rendered;
      }
      if (/no matches for kind "\w+" in version "monitoring\.coreos\.com/.test(rawError)) {
        return 'this cluster does not serve monitoring.coreos.com, which the chart uses';
      }
      // For example, the chart's own Namespace. A plain apply still refuses objects that the run
      // does not own.
      const existing = /(\w+ "[^"]+") in namespace "[^"]*" exists and cannot be imported/.exec(
        rawError,
      );
      if (existing) return `${existing[1]} exists already`;
      if (isForbidden(rawError)) return `that needs more rights (${error})`;
      if (isClusterTrouble(rawError)) throw new InfrastructureError(`helm ${command}: ${error}`);
      throw chartError(command, release, error);
    },
    async start(command, { release }, wanted) {
      const fitted = provider.fitRequests ? wanted.map(provider.fitRequests) : wanted;
      const finished = (await provider.replaceImages?.(fitted, signal)) ?? fitted;
      await releases.admit(release.name, finished, signal);
      const shown = `helm ${command} ${release.name}`;
      context.progress.status(shown);
      const stop = new AbortController();
      const stoppable = { ...helm, signal: AbortSignal.any([signal, stop.signal]) };
      const running = runWithWait(context, stoppable, command, release, finished);
      let hasEnded = false;
      const ended = Promise.allSettled([running]).then(() => {
        hasEnded = true;
      });
      const throwIfBlocked = watchBlockedPods(context);
      return {
        async wait(isEnough) {
          // Helm's own deadline ends this.
          while (!hasEnded) {
            if (await isEnough?.()) return;
            // The servers of an upgrade are the checker's business.
            if (command === 'install') await throwIfBlocked();
            await Promise.race([ended, context.clock.sleep(250, signal)]);
          }
          const error = await running;
          if (error === null) return;
          const message = redact(`${shown}: ${error}`);
          const isOfHook = /(pre|post)-(install|upgrade)/.test(error);
          // Helm 4 says so of a hook that does not end.
          const rest = isOfHook ? error.replaceAll('context deadline exceeded', '') : error;
          if (isForbidden(error) || isClusterTrouble(rest)) throw new InfrastructureError(message);
          if (!isOfHook) throw new UsageError(message, { kind: 'refused-by-helm' });
          const hooks = finished.filter((object) => hookEvents(object).length > 0);
          throw await hookFailure(context, reportedFailureKind(error), message, hooks);
        },
        async [Symbol.asyncDispose]() {
          stop.abort();
          await ended;
        },
      };
    },
  };
}

/**
 * Helm's dry run checks every object against the cluster, also those that `--only-redis` leaves out.
 * If that fails, `helm template` renders with the cluster's answers to `lookup` and checks nothing.
 * The objects that are kept are checked when Helm installs them.
 */
async function renderLive(
  { provider, signal, helm, namespace }: ChartContext & { helm: ClusterHelm; namespace: string },
  command: Command,
  chart: RenderedChart,
): Promise<HelmResult> {
  const { release } = chart;
  if (!release.partial?.assumesApis) {
    const result = await renderOnCluster(helm, command, release);
    const isOfObjects =
      /unable to build kubernetes objects|resource mapping not found|exists and cannot be imported|could not get information about the resource/;
    if (!release.partial || !isOfObjects.test(result.rawError ?? '')) return result;
  }
  const flags = [...release.partial.flags, ...(command === 'upgrade' ? ['--is-upgrade'] : [])];
  if (helm.version.startsWith('3.'))
    return runOnChart(helm, 'template', release, [...helm.flags, ...flags, '--dry-run=server']);
  // Helm 4 checks the objects whenever it has a cluster, so it gets an API that knows every kind.
  const lists = await Promise.all(
    ['Secret', 'ConfigMap'].map(async (kind) =>
      (await provider.list(kind, null, signal)).map((one) => ({ ...one, apiVersion: 'v1', kind })),
    ),
  );
  return templateWithLookup(helm, release, [`--namespace=${namespace}`, ...flags], {
    namespace,
    objects: lists.flat(),
    expected: (chart.whole ?? chart).objects,
  });
}

export async function isReleaseInstalled(
  { provider, signal }: ChartContext,
  name: string,
): Promise<boolean> {
  return (await provider.list('Secret', `owner=helm,name=${name}`, signal)).length > 0;
}

/** RBAC's wording; a quota or an immutable field is "forbidden" too. */
function isForbidden(error: string): boolean {
  return /is forbidden: User /.test(error);
}

/** The API server or Helm itself failed. Any other error of an upgrade fails the set-up. */
function isClusterTrouble(error: string): boolean {
  const ofServer =
    /etcdserver: |the server (is currently unable|was unable to return|has received too many|has asked for)|an error on the server|Internal error occurred|Unauthorized|http2: |(:|unexpected) EOF\b|the object has been modified|^failed without a message/;
  return networkTrouble.test(error) || ofServer.test(error);
}

/** As Helm does with `crds/`: the definitions exist before the templates are rendered. */
export async function awaitDefinitions(
  { provider, signal }: ChartContext,
  applied: readonly KubeObject[],
): Promise<void> {
  const kind = 'CustomResourceDefinition';
  const names = applied.filter((one) => one.kind === kind).map(({ metadata }) => metadata.name);
  if (names.length === 0) return;
  const isEstablished = ({ status }: KubeObject) =>
    asList(asMap(status).conditions)
      .map(asMap)
      .some(({ type, status: is }) => type === 'Established' && is === 'True');
  const wait = { what: "the chart's definitions to be established", timeoutMs: 60_000, signal };
  await waitFor({ ...wait, everyMs: 100 }, async () => {
    const ready = (await provider.list(kind, null, signal)).filter(isEstablished);
    const left = names.filter((name) => !ready.some(({ metadata }) => metadata.name === name));
    return left.length === 0 ? { done: true, value: null } : { done: false, seen: left.join(', ') };
  });
}

/** Says why Helm does not install or upgrade the chart, and adds that to its remarks. */
export function renderedInstead(
  { progress, redact }: ChartContext,
  command: Command,
  chart: RenderedChart,
  why: string,
): RenderedChart {
  const text = `Helm does not ${command} release ${chart.release.name} itself, because ${why}; it is rendered with helm template and applied, so lookup does not see the cluster and only install hooks run`;
  progress.say(text);
  return { ...chart, remarks: [...chart.remarks, redact(text)] };
}
