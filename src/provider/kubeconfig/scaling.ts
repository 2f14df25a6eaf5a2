import type { KubeConnection, KubeTarget } from '../../kube/client/connection.ts';
import { isNotFound } from '../../kube/client/errors.ts';
import { knownResource } from '../../kube/client/read.ts';
import { resourcePath } from '../../kube/client/resource.ts';
import { InfrastructureError } from '../../model/errors.ts';
import type { ProviderName } from '../../model/plan.ts';
import type { Scaled, Undo, UndoLog } from '../provider.ts';
import { type ClusterUndo, onItsCluster } from './cluster-undo.ts';

interface ScaleUndo extends ClusterUndo {
  readonly kind: 'deployment-scale';
  readonly deployment: string;
  /** The number of pods before, and the one that we asked for. */
  readonly replicas: { readonly before: number; readonly ours: number };
}

export interface Scaling {
  /** Changes the number of pods of a Deployment, after recording the undo. */
  scale(deployment: string, replicas: number, signal: AbortSignal): Promise<Scaled>;
  restoreAll(signal: AbortSignal): Promise<void>;
}

/**
 * Uses the `scale` subresource, which changes only the number of pods, whoever applied the object.
 * The undo restores only that number.
 */
export function createScaling(
  connection: KubeConnection,
  options: {
    readonly provider: ProviderName;
    readonly namespace: string;
    readonly target: KubeTarget;
    readonly undo: UndoLog;
  },
): Scaling {
  const { provider, namespace, target, undo } = options;
  const scaled = new Map<string, ScaleUndo>();

  async function restore(id: string, signal: AbortSignal): Promise<string | null> {
    const record = scaled.get(id);
    if (!record) return null;
    const amiss = await putBack(connection, record, signal);
    scaled.delete(id);
    await undo.done(id);
    return amiss;
  }

  return {
    async scale(deployment, ours, signal) {
      const before = await replicasOf(connection, namespace, deployment, signal);
      if (before === null) throw new InfrastructureError(`there is no Deployment ${deployment}`);
      const record: ScaleUndo = {
        kind: 'deployment-scale',
        provider,
        namespace,
        deployment,
        replicas: { before, ours },
        kubeconfig: target.kubeconfig,
        context: connection.context,
      };
      const id = await undo.record(record);
      scaled.set(id, record);
      await setReplicas(connection, namespace, deployment, ours, signal);
      return { before, restore: (until) => restore(id, until) };
    },
    async restoreAll(signal) {
      for (const id of [...scaled.keys()]) await restore(id, signal);
    },
  };
}

/** Restores the number of pods from the journal. */
export async function undoScale(undo: Undo, signal: AbortSignal): Promise<void> {
  const record = undo as ScaleUndo;
  if (record.kind !== 'deployment-scale')
    throw new InfrastructureError(`not a scale: ${JSON.stringify(undo)}`);
  await onItsCluster(record, signal, (connection, limit) => putBack(connection, record, limit));
}

/** Restores the number unless it was changed outside this run. */
async function putBack(
  connection: KubeConnection,
  { namespace, deployment, replicas: { before, ours } }: ScaleUndo,
  signal: AbortSignal,
): Promise<string | null> {
  const now = await replicasOf(connection, namespace, deployment, signal);
  if (now === null) return 'it is gone';
  if (now !== ours) return now === before ? null : `it was scaled to ${now} outside this run`;
  await setReplicas(connection, namespace, deployment, before, signal);
  return null;
}

function pathOf(namespace: string, deployment: string): string {
  return `${resourcePath(knownResource('Deployment'), namespace, deployment)}/scale`;
}

async function replicasOf(
  connection: KubeConnection,
  namespace: string,
  deployment: string,
  signal: AbortSignal,
): Promise<number | null> {
  const path = pathOf(namespace, deployment);
  const what = `read the scale of Deployment ${deployment}`;
  try {
    const text = await connection.sendPersistently({ method: 'GET', path, what }, signal);
    return (JSON.parse(text) as { spec: { replicas?: number } }).spec.replicas ?? 0;
  } catch (error) {
    if (isNotFound(error)) return null;
    throw error;
  }
}

async function setReplicas(
  connection: KubeConnection,
  namespace: string,
  deployment: string,
  replicas: number,
  signal: AbortSignal,
): Promise<void> {
  await connection.sendPersistently(
    {
      method: 'PATCH',
      path: pathOf(namespace, deployment),
      body: { spec: { replicas } },
      contentType: 'application/merge-patch+json',
      what: `scale Deployment ${deployment} to ${replicas}`,
    },
    signal,
  );
}
