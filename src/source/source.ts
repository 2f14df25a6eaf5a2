import type { Capabilities } from '../kube/client/capabilities.ts';
import {
  isAlsoSyncHook,
  isLaterHook,
  skippedHookRemark,
  untestedHookRemarks,
} from '../kube/helm/chart-hooks.ts';
import type { FetchedChart } from '../kube/helm/chart-source.ts';
import type { ProgramSearch } from '../kube/kustomize/program.ts';
import { namespaceOf } from '../kube/labels.ts';
import { eachOnce } from '../kube/manifest-text.ts';
import { shippedManifests, shippedNodeTimeoutMs } from '../kube/shipped.ts';
import { snapshotRemarks } from '../kube/snapshot-annotations.ts';
import { asArgoHook } from '../kube/sync-annotations.ts';
import { checkedObjects, dropUnknownFields } from '../kube/validate.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import type { Attempt } from '../model/obstacles.ts';
import type { Plan, SetupPlan } from '../model/plan.ts';
import type { Remark } from '../model/remark.ts';
import { learnSecrets } from '../platform/outlet.ts';
import { inDeployedNamespace } from './gitops/deployers.ts';
import { withoutDefinitions } from './helm/definitions.ts';
import { renderPlanChart } from './helm/render-plan-chart.ts';
import { passwordOf } from './login/credentials.ts';
import type { RenderedChart } from './render/chart.ts';
import { readRendering } from './render/command.ts';
import { readManifests } from './render/manifests.ts';
import { keptBeside, type Surroundings, selectForPlan } from './select/plan-selection.ts';
import { crlfWarnings } from './server/mistakes.ts';
import type { OperatorChange } from './step.ts';
import { withFluxForce } from './upgrade/refused-updates.ts';
import { renderedAsUpgrade } from './upgrade/render-upgrade.ts';

/** Where the objects go if neither the plan nor the manifests name a namespace. */
export interface Where extends Surroundings {
  readonly namespace: string;
  /** `allow` when the run owns the whole cluster, `refuse` on the user's cluster. */
  readonly clusterScoped: 'allow' | 'refuse';
  /** The objects that already run there, if the plan is about an existing set-up. */
  readonly existing?: readonly KubeObject[];
  /** The operators that the plan's steps installed in other namespaces. */
  readonly operators?: readonly KubeObject[];
  /** What the fault `upgrade` applies after the plan's steps. */
  readonly operatorChange?: OperatorChange | undefined;
  /** What charts are told about the cluster; left out when the plan has none. */
  readonly capabilities?: Capabilities;
  /** The plan's chart, if it is rendered already. */
  readonly chart?: RenderedChart | undefined;
  /** The same for the chart of the upgrade. */
  readonly nextChart?: RenderedChart;
  /** The plan's chart, if it was downloaded already. */
  readonly fetched?: FetchedChart | undefined;
  /** The manifests that were read already, by their paths: standard input can be read only once. */
  readonly read?: ReadonlyMap<string, Manifests>;
  /** A run calls this with each source that it has rendered, before it adds anything. */
  readonly onRendered?: (source: Source) => void;
  /** Runs the checks on which nothing later depends; without it, the first refusal ends the reading. */
  readonly attempt?: Attempt;
}

interface Manifests {
  readonly objects: readonly KubeObject[];
  readonly remarks: readonly Remark[];
  /** The hooks that no installation runs. */
  readonly laterHooks?: readonly KubeObject[];
}

/** The set-up's chart, with all the manifests beside it, also those that were left out. */
export interface SetupChart extends RenderedChart {
  readonly beside: Manifests & { readonly paths: string | null };
}

export interface Source extends Manifests {
  readonly chart?: SetupChart;
  /** The objects that `--only-redis` or `--exclude` dropped. They may be invalid. */
  readonly leftOut?: readonly KubeObject[];
}

/** The objects under test, from files, a chart or the cluster. */
export async function objectsOf(
  plan: Plan,
  where: Where,
  search: Partial<ProgramSearch>,
): Promise<Source> {
  const { setup } = plan;
  learnSecrets(where.existing ?? []);
  if (where.existing !== undefined) return { objects: where.existing, remarks: [] };
  if (setup.chart !== null || setup.manifests !== null) return usersObjects(plan, where, search);
  const objects = await shippedManifests(setup.topology ?? 'cluster', {
    nodeTimeoutMs: setup.nodeTimeoutMs ?? shippedNodeTimeoutMs,
    user: setup.authUser ?? null,
    storageClass: setup.storageClass ?? null,
    // With --auth secret:… the password comes from the manifests' own Secret.
    password: setup.auth?.kind === 'env' ? passwordOf(setup.auth, [], process.env) : null,
  });
  return { objects, remarks: [] };
}

async function usersObjects(
  plan: Plan,
  where: Where,
  search: Partial<ProgramSearch>,
): Promise<Source> {
  const { setup, provider } = plan;
  const { capabilities, fetched } = where;
  const { manifests: paths, chart: path, onlyRedis = false } = setup;
  const files: Manifests =
    paths === null
      ? { objects: [], remarks: [] }
      : (where.read?.get(paths) ??
        (await manifestsOf(
          paths,
          { ...search, kubeVersion: capabilities?.kubeVersion },
          onlyRedis,
          setup,
        )));
  const context = { beside: files.objects, isNext: where.previous !== undefined };
  const render = async (namespace: string): Promise<RenderedChart | null> =>
    path === null
      ? null
      : renderPlanChart(
          plan,
          { ...setup, path, namespace, capabilities, fetched },
          context,
          search,
        );
  const chartNamespace = async (): Promise<string> => {
    const named = new Set(files.objects.flatMap(({ metadata }) => metadata.namespace ?? []));
    // Only the manifests that are kept have a say, and that takes a first rendering to find out.
    const deciding =
      onlyRedis && named.size > 1
        ? keptBeside(plan, files.objects, await render(where.namespace))
        : files.objects;
    return namespaceOf(deciding) ?? where.namespace;
  };
  const rendered =
    path === null
      ? null
      : (where.chart ?? (await render(provider.namespace ?? (await chartNamespace()))));
  const whole =
    rendered && where.previous
      ? withSyncHooks(await renderedAsUpgrade(rendered, where.previous, search.signal))
      : rendered;
  const {
    beside,
    chart: selected,
    ...selection
  } = onlyRedis || setup.exclude
    ? selectForPlan(plan, files.objects, whole, where)
    : { beside: files.objects, chart: whole, remarks: [] };
  const chart =
    selected && where.clusterScoped === 'refuse'
      ? withoutDefinitions(selected, { capabilities, context: provider.allowContext })
      : selected;
  const manifests = withFluxForce(beside, where.previous?.objects, paths);
  const objects = eachOnce([...manifests, ...(chart?.objects ?? [])]);
  const remarks = [...(chart?.remarks ?? []), ...files.remarks, ...selection.remarks];
  if (context.isNext) {
    const ofFiles = [...beside, ...(files.laterHooks ?? [])];
    const ofChart = chart ? [...chart.objects, ...chart.laterHooks] : [];
    const [applied, ofHelm] = chart?.isLive ? [ofFiles, ofChart] : [[...ofFiles, ...ofChart], []];
    remarks.push(...untestedHookRemarks(applied, ofHelm));
  }
  return {
    ...selection,
    objects,
    remarks: [...remarks, ...crlfWarnings(objects), ...snapshotRemarks(objects)],
    ...(chart && { chart: { ...chart, beside: { ...files, paths } } }),
  };
}

/** Unless Helm upgrades the chart, its hooks that are also Argo CD's follow Argo CD's rules. */
function withSyncHooks(chart: RenderedChart): RenderedChart {
  const hooks = [...chart.objects, ...chart.laterHooks].filter(isAlsoSyncHook);
  if (chart.isLive || hooks.length === 0) return chart;
  // Hooks for different events may have the same name, and the later one is for the upgrade.
  const key = ({ kind, metadata }: KubeObject) => `${kind} ${metadata.name}`;
  const byName = new Map(hooks.map((hook) => [key(hook), asArgoHook(hook)]));
  const outdated: readonly Remark[] = hooks.map(skippedHookRemark);
  return {
    ...chart,
    objects: [...chart.objects.filter((one) => !byName.has(key(one))), ...byName.values()],
    laterHooks: chart.laterHooks.filter((hook) => !hooks.includes(hook)),
    remarks: chart.remarks.filter((remark) => !outdated.includes(remark)),
  };
}

/**
 * The user's manifests, without the hooks that `helm template` prints but no installation runs.
 * @param isPartial only some of them will be used, and the caller checks those
 * @param setup the set-up whose manifests these are, because a command may print them
 */
export async function manifestsOf(
  paths: string,
  search: Partial<ProgramSearch>,
  isPartial = false,
  setup?: SetupPlan,
  dropFields = setup?.dropFields,
): Promise<Manifests> {
  const parsing = isPartial ? 'lenient' : 'strict';
  const read = await (setup?.render
    ? readRendering(setup, setup.render, parsing, search.signal)
    : readManifests(paths, search, parsing));
  dropUnknownFields(read, dropFields);
  const placed = setup?.render ? read : inDeployedNamespace(read, paths, setup?.site);
  const all = (isPartial ? placed : checkedObjects(placed)).map(asArgoHook);
  learnSecrets(all);
  const laterHooks = all.filter(isLaterHook);
  return {
    laterHooks,
    objects: all.filter((object) => !isLaterHook(object)),
    remarks: laterHooks.map(skippedHookRemark),
  };
}
