import { demandRights, type Right, rights } from '../../kube/client/access.ts';
import { connectKube, type KubeConnection } from '../../kube/client/connection.ts';
import { getObject, knownResource, listObjects } from '../../kube/client/read.ts';
import { asGiven, existingKinds } from '../../kube/existing-objects.ts';
import { UsageError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { allowedContext } from './kubeconfig.ts';
import { generatorRights, optionalRights, withoutGenerators } from './run-rights.ts';

export interface ExistingOptions {
  readonly kubeconfig: string | null;
  readonly context: string | null;
  readonly allowContext: string | null;
  /** Null for the context's own namespace, as in kubectl. */
  readonly namespace: string | null;
  /** The Secrets that the plan names. No others are read. */
  readonly secrets: readonly string[];
  /** Whether a run follows. A command such as `plan` only reads, and needs no right to write. */
  readonly runs: boolean;
  /** Whether the run injects faults; false for assert-only. */
  readonly breaks: boolean;
  /** Whether the plan has load generators. */
  readonly generators?: boolean;
}

/** What runs on the user's cluster, without the objects that others of them created. */
export interface Existing {
  readonly namespace: string;
  readonly objects: readonly KubeObject[];
}

/**
 * Reads what runs in a namespace and changes nothing.
 * @throws UsageError for a context that is not allowed, for missing rights (with a Role to copy),
 * and for an empty namespace
 */
export async function readExisting(
  options: ExistingOptions,
  signal: AbortSignal,
): Promise<Existing> {
  const context = await allowedContext(options);
  const connection = await connectKube({ kubeconfig: options.kubeconfig, context, deploys: true });
  try {
    const namespace =
      options.namespace ?? connection.config.getContextObject(context)?.namespace ?? 'default';
    const { runs, breaks } = options;
    const optional = runs ? optionalRights({ holds: breaks }) : [];
    const wanted = runs ? existingRights(options) : readingRights(options);
    await demandRights(connection, namespace, wanted, signal, optional, withoutGenerators);
    const lists = await Promise.all(
      existingKinds.map((kind) => listObjects(connection, namespace, kind, null, signal)),
    );
    const objects = asGiven(lists.flat());
    if (!objects.some(({ kind }) => kind !== 'ConfigMap' && kind !== 'Service')) {
      throw new UsageError(
        `nothing runs in namespace ${namespace} of context ${context}: name the namespace of the set-up with --namespace`,
      );
    }
    return { namespace, objects: [...objects, ...(await secretsOf(connection, namespace))] };
  } finally {
    await connection.close();
  }

  async function secretsOf(from: KubeConnection, namespace: string) {
    const found = await Promise.all(
      [...new Set(options.secrets)].map((name) =>
        getObject(from, namespace, knownResource('Secret'), name, signal),
      ),
    );
    return found.flatMap((secret) => secret ?? []);
  }
}

/** The rights that `readExisting` itself uses. */
function readingRights({ secrets }: ExistingOptions): readonly Right[] {
  return [
    ...['services', 'configmaps', 'pods'].flatMap((kind) => rights('', kind, 'list')),
    ...['statefulsets', 'deployments', 'replicasets', 'daemonsets'].flatMap((kind) =>
      rights('apps', kind, 'list'),
    ),
    ...(secrets.length > 0 ? rights('', 'secrets', 'get') : []),
  ];
}

/**
 * The rights that a run needs for an existing set-up: to read it, to create its own pods, and to
 * break one.
 */
function existingRights({ breaks, generators }: ExistingOptions): readonly Right[] {
  const own = ['get', 'list', 'create', 'patch', 'delete'] as const;
  return [
    ...rights('', 'pods', ...own),
    ...rights('', 'configmaps', ...own),
    ...rights('', 'pods/portforward', 'get', 'create'),
    ...rights('', 'services', 'list'),
    ...rights('apps', 'statefulsets', 'get', 'list'),
    ...['deployments', 'replicasets', 'daemonsets'].flatMap((kind) => rights('apps', kind, 'list')),
    ...rights('discovery.k8s.io', 'endpointslices', 'list'),
    ...rights('', 'secrets', ...own), // our pods get the run's token through one
    ...(breaks
      ? [
          ...rights('', 'pods/exec', 'get', 'create'),
          ...rights('', 'pods/log', 'get'),
          ...rights('', 'services', 'get', 'create', 'patch', 'delete'),
          ...rights('apps', 'deployments', 'get', 'create', 'patch', 'delete'),
        ]
      : []),
    ...(generators ? generatorRights : []),
  ];
}
