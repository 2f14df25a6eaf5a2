import { connectKube, type KubeConnection } from '../../kube/client/connection.ts';
import { KubeApiError } from '../../kube/client/errors.ts';
import type { ProviderName } from '../../model/plan.ts';
import type { Undo } from '../provider.ts';

/** An undo that needs the API server, and where to find it. */
export interface ClusterUndo extends Undo {
  readonly provider: ProviderName;
  readonly namespace: string;
  readonly kubeconfig: string | null;
  readonly context: string;
}

const undoTimeoutMs = 30_000;

/**
 * Carries out an undo from the journal on a connection of its own. A kind cluster that does not
 * answer is no error, because its own undo comes next in the journal and deletes it as a whole.
 */
export async function onItsCluster(
  { provider, kubeconfig, context }: ClusterUndo,
  signal: AbortSignal,
  carryOut: (connection: KubeConnection, limit: AbortSignal) => Promise<unknown>,
): Promise<void> {
  let connection: KubeConnection | null = null;
  try {
    connection = await connectKube({ kubeconfig, context, deploys: true });
    await connection.logIn(signal);
    await carryOut(connection, AbortSignal.any([signal, AbortSignal.timeout(undoTimeoutMs)]));
  } catch (error) {
    signal.throwIfAborted();
    if (provider !== 'kind' || error instanceof KubeApiError) throw error;
  } finally {
    await connection?.close();
  }
}
