import { InfrastructureError } from '../../model/errors.ts';
import type { Undo } from '../../provider/provider.ts';

type UndoHandler = (undo: Undo, signal: AbortSignal, say: (line: string) => void) => Promise<void>;

/** The handler of each kind of undo, loaded only when needed so that `clean` starts quickly. */
const handlers: Readonly<Record<string, () => Promise<UndoHandler>>> = {
  'kind-cluster': async () => (await import('../../provider/kind/cluster.ts')).undoKindCluster,
  'container-network': async () =>
    (await import('../../provider/kind/host-access.ts')).undoNetworkJoin,
  'node-disturbance': async () =>
    (await import('../../provider/kind/node-disturbance.ts')).undoNodeDisturbance,
  'node-disks': async () => (await import('../../provider/kind/node-disks.ts')).undoNodeDisks,
  'node-power': async () => (await import('../../provider/kind/node-power.ts')).undoNodePower,
  'deployment-scale': async () => (await import('../../provider/kubeconfig/scaling.ts')).undoScale,
  hold: async () => (await import('../../provider/kubeconfig/hold.ts')).undoHold,
  'kubeconfig-run': async () =>
    (await import('../../provider/kubeconfig/kubeconfig.ts')).undoKubeconfigRun,
  'redis-keys': async () => (await import('./redis-keys.ts')).undoKeys,
  'helm-release': async () => (await import('../../provider/kubeconfig/releases.ts')).undoRelease,
  'frozen-disk': async () =>
    (await import('../../provider/embedded/frozen-disk.ts')).undoFrozenDisk,
  'embedded-node': async () =>
    (await import('../../provider/embedded/node-process.ts')).undoEmbeddedNode,
};

const defaultTimeoutMs = 120_000;
/** For the kinds that need longer: all keys of a large database must be scanned. */
const timeoutsMs: Readonly<Record<string, number>> = { 'redis-keys': 540_000 };

/**
 * Carries out one undo from the journal. If its object is already gone, it is done.
 * @param say is told what the user should know although the undo succeeds
 */
export async function executeUndo(
  undo: Undo,
  signal: AbortSignal,
  say: (line: string) => void = () => {},
): Promise<void> {
  const load = handlers[undo.kind];
  if (!load) {
    throw new InfrastructureError(
      `the journal contains an undo of kind '${undo.kind}', which this version does not know; use the version that wrote it`,
    );
  }
  const deadline = AbortSignal.timeout(timeoutsMs[undo.kind] ?? defaultTimeoutMs);
  await (await load())(undo, AbortSignal.any([signal, deadline]), say);
}
