import { crlfWarnings } from '../../kube/crlf-scripts.ts';
import { loadManifests } from '../../kube/manifests.ts';
import { type Capabilities, renderChart } from '../../kube/render/chart.ts';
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
  /** What charts are told about the cluster; left out when the plan has none. */
  readonly capabilities?: Capabilities;
}

/** The objects under test, from files, a chart or the cluster. */
export async function objectsOf(
  { setup, provider }: Plan,
  where: Where,
  search: Partial<ProgramSearch>,
): Promise<{ readonly objects: readonly KubeObject[]; readonly remarks: readonly string[] }> {
  if (where.existing !== undefined) return { objects: where.existing, remarks: [] };
  if (setup.chart !== null) {
    const { chart: path, values, set = [], releaseName } = setup;
    const namespace = provider.namespace ?? where.namespace;
    const chart = { path, values, set, namespace, releaseName, capabilities: where.capabilities };
    const { objects, remarks } = await renderChart(chart, search);
    return { objects, remarks: [...remarks, ...crlfWarnings(objects)] };
  }
  if (setup.manifests !== null) {
    const objects = await loadManifests(setup.manifests, search);
    return { objects, remarks: crlfWarnings(objects) };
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
