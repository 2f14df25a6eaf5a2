import { missingRights } from '../../kube/client/access.ts';
import type { KubeConnection } from '../../kube/client/connection.ts';
import { listObjects } from '../../kube/client/read.ts';
import { runHelm } from '../../kube/helm/helm-program.ts';
import { helmFor } from '../../kube/helm/release.ts';
import { runLabel } from '../../kube/labels.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Releases, Undo, UndoLog } from '../provider.ts';
import { type ClusterUndo, onItsCluster } from './cluster-undo.ts';
import { helmRights } from './run-rights.ts';

interface ReleaseUndo extends ClusterUndo {
  readonly kind: 'helm-release';
  readonly name: string;
  readonly runId: string;
}

interface ReleasesOptions extends Pick<ClusterUndo, 'kubeconfig' | 'context' | 'namespace'> {
  readonly runId: string;
  readonly undo: UndoLog;
  readonly log: (line: string) => void;
  /** Throws for objects that are not ours to create or replace. */
  readonly admit: (objects: readonly KubeObject[], signal: AbortSignal) => Promise<void>;
}

/** How long the delete hooks of a release may take, ms. */
const uninstallTimeoutMs = 25_000;

/** The run's Helm releases on the user's cluster. */
export function openReleases(
  connection: KubeConnection,
  { undo, log, admit, ...place }: ReleasesOptions,
): Releases & { uninstall(signal: AbortSignal): Promise<void> } {
  const recorded = new Map<string, { readonly id: string; readonly record: ReleaseUndo }>();
  return {
    target: { kubeconfig: place.kubeconfig, context: place.context },
    async missingRights(objects, signal) {
      const wanted = await helmRights(connection, objects, signal);
      const missing = await missingRights(connection, place.namespace, wanted, signal);
      return missing.map(({ verb, resource }) => `${verb} ${resource}`);
    },
    async admit(name, objects, signal) {
      await admit(objects, signal); // Helm would delete an object that has the name of a hook
      if (recorded.has(name)) return;
      const record: ReleaseUndo = { kind: 'helm-release', provider: 'kubeconfig', ...place, name };
      recorded.set(name, { id: await undo.record(record), record });
    },
    async uninstall(signal) {
      for (const { id, record } of recorded.values()) {
        const error = await uninstall(connection, record, signal);
        if (error !== null) log(`helm uninstall ${record.name}: ${error}; deleting its objects`);
        await undo.done(id);
      }
    },
  };
}

/** Uninstalls a release from the journal. Idempotent. */
export function undoRelease(undo: Undo, signal: AbortSignal): Promise<void> {
  const record = undo as ReleaseUndo;
  return onItsCluster(record, signal, (connection, limit) => uninstall(connection, record, limit));
}

/**
 * Uninstalls the release if this run made it, which runs its delete hooks. Helm's failure is no
 * error, because the run's own undo follows and deletes everything with the run's label.
 * @returns why Helm failed, or null
 */
async function uninstall(
  connection: KubeConnection,
  { name, namespace, runId, kubeconfig, context }: ReleaseUndo,
  signal: AbortSignal,
): Promise<string | null> {
  const selector = `owner=helm,name=${name},${runLabel}=${runId}`;
  if ((await listObjects(connection, namespace, 'Secret', selector, signal)).length === 0) {
    return null;
  }
  try {
    const helm = await helmFor({ kubeconfig, context }, namespace, signal);
    if (helm === null) return 'helm is not on PATH';
    return (await runHelm(helm, ['uninstall', name, ...helm.flags], uninstallTimeoutMs)).error;
  } catch {
    signal.throwIfAborted();
    return `it did not end within ${uninstallTimeoutMs / 1000} s`;
  }
}
