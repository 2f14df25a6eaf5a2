import { crlfWarnings } from '../../kube/crlf-scripts.ts';
import { namespaceOf } from '../../kube/labels.ts';
import { eachOnce } from '../../kube/manifest-text.ts';
import { loadManifests } from '../../kube/manifests.ts';
import { type Capabilities, type RenderedChart, renderChart } from '../../kube/render/chart.ts';
import { isLaterHook, skippedHookRemark } from '../../kube/render/chart-hooks.ts';
import type { ProgramSearch } from '../../kube/render/kustomize-program.ts';
import { shippedManifests, shippedNodeTimeoutMs } from '../../kube/shipped.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { passwordOf } from './harness/password.ts';

/** Where the objects go if neither the plan nor the manifests name a namespace. */
export interface Where {
  readonly namespace: string;
  /** `allow` when the run owns the whole cluster, `refuse` on the user's cluster. */
  readonly clusterScoped: 'allow' | 'refuse';
  /** The objects that already run there, if the plan is about an existing set-up. */
  readonly existing?: readonly KubeObject[];
  /** The operators that the plan's steps installed in other namespaces. */
  readonly operators?: readonly KubeObject[];
  /** What charts are told about the cluster; left out when the plan has none. */
  readonly capabilities?: Capabilities;
  /** The plan's chart, if it is rendered already. */
  readonly chart?: RenderedChart | undefined;
  /** The same for the chart of the upgrade. */
  readonly nextChart?: RenderedChart;
  /** The manifests that were read already, by their paths: standard input can be read only once. */
  readonly read?: ReadonlyMap<string, Manifests>;
}

interface Manifests {
  readonly objects: readonly KubeObject[];
  readonly remarks: readonly string[];
}

/** The set-up's chart, with the manifests beside it. */
export interface SetupChart extends RenderedChart {
  readonly beside: Manifests & { readonly paths: string | null };
}

/** The objects under test, from files, a chart or the cluster. */
export async function objectsOf(
  { setup, provider }: Plan,
  where: Where,
  search: Partial<ProgramSearch>,
): Promise<Manifests & { readonly chart?: SetupChart }> {
  if (where.existing !== undefined) return { objects: where.existing, remarks: [] };
  if (setup.chart !== null || setup.manifests !== null) {
    const { capabilities } = where;
    const { manifests: paths } = setup;
    const files =
      paths === null
        ? { objects: [], remarks: [] }
        : (where.read?.get(paths) ?? (await manifestsOf(paths, search)));
    const beside = files.objects;
    const namespace = provider.namespace ?? namespaceOf(beside) ?? where.namespace;
    const chart =
      setup.chart === null
        ? null
        : (where.chart ??
          (await renderChart({ ...setup, path: setup.chart, namespace, capabilities }, search)));
    const objects = eachOnce([...beside, ...(chart?.objects ?? [])]);
    const remarks = [...(chart?.remarks ?? []), ...files.remarks];
    return {
      objects,
      remarks: [...remarks, ...crlfWarnings(objects)],
      ...(chart && { chart: { ...chart, beside: { ...files, paths } } }),
    };
  }
  const objects = await shippedManifests(setup.topology ?? 'cluster', {
    nodeTimeoutMs: setup.nodeTimeoutMs ?? shippedNodeTimeoutMs,
    user: setup.authUser ?? null,
    storageClass: setup.storageClass ?? null,
    // With --auth secret:… the password comes from the manifests' own Secret.
    password: setup.auth?.kind === 'env' ? passwordOf(setup.auth, [], process.env) : null,
  });
  return { objects, remarks: [] };
}

/** The user's manifests, without the hooks that `helm template` prints but no installation runs. */
export async function manifestsOf(
  paths: string,
  search: Partial<ProgramSearch>,
): Promise<Manifests> {
  const all = await loadManifests(paths, search);
  return {
    objects: all.filter((object) => !isLaterHook(object)),
    remarks: all.filter(isLaterHook).map(skippedHookRemark),
  };
}
