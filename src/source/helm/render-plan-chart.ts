import type { ProgramSearch } from '../../kube/kustomize/program.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import { isReleaseFile } from '../../model/release-file.ts';
import { pathKind } from '../../platform/files.ts';
import { learnSecrets } from '../../platform/outlet.ts';
import { renderRelease } from '../gitops/render-release.ts';
import { type Chart, type RenderedChart, renderChart } from '../render/chart.ts';
import { selectRedis } from '../select/select-redis.ts';

interface ChartUse {
  /** The set-up's manifests; null where a plan's steps choose the namespace. */
  readonly beside: readonly KubeObject[] | null;
  /** Whether this is the set-up to upgrade to. */
  readonly isNext: boolean;
}

/** Renders a chart of the plan, or the GitOps release that it names in place of one. */
export async function renderPlanChart(
  { setup, provider }: Plan,
  chart: Chart,
  { beside, isNext }: ChartUse,
  search: Partial<ProgramSearch>,
): Promise<RenderedChart> {
  if (!isReleaseFile(chart.path) || (await pathKind(chart.path)) === 'folder') {
    return withSecretsLearned(await renderChart(chart, search));
  }
  const keep = (objects: readonly KubeObject[]) => {
    const choice = { selector: setup.selector, include: setup.include, exclude: setup.exclude };
    return selectRedis([...(beside ?? []), ...objects], choice).kept;
  };
  const options = {
    // A step's release may come from another folder of the cluster.
    site: isNext || chart.path === setup.chart ? setup.site : undefined,
    runHelmfile: setup.runHelmfile,
    helmfileEnvironment: setup.helmfileEnvironment,
    // On a cluster that others share, the run keeps its own namespace.
    isNamespaceFree:
      chart.namespace === 'default' &&
      provider.namespace === null &&
      beside?.every(({ metadata }) => metadata.namespace !== 'default') === true,
    isNext,
    keep: chart.onlyRedis ? keep : undefined,
    mayMakePassword: chart.onlyRedis === true && !isUsersCluster(provider.name),
  };
  return withSecretsLearned(await renderRelease(chart, options, search));
}

function withSecretsLearned(chart: RenderedChart): RenderedChart {
  learnSecrets([...chart.objects, ...chart.laterHooks], chart.release.passwords);
  return chart;
}
