import { InfrastructureError } from '../../model/errors.ts';
import type { Undo } from '../../provider/provider.ts';

type UndoHandler = (undo: Undo, signal: AbortSignal) => Promise<void>;

/** The handler of each kind of undo, loaded only when needed so that `clean` starts quickly. */
const handlers: Readonly<Record<string, () => Promise<UndoHandler>>> = {
  'kind-cluster': async () => (await import('../../provider/kind/cluster.ts')).undoKindCluster,
  'container-network': async () =>
    (await import('../../provider/kind/host-access.ts')).undoNetworkJoin,
  'node-disturbance': async () =>
    (await import('../../provider/kind/node-disturbance.ts')).undoNodeDisturbance,
  'node-power': async () => (await import('../../provider/kind/node-power.ts')).undoNodePower,
  'deployment-scale': async () => (await import('../../provider/kubeconfig/scaling.ts')).undoScale,
  hold: async () => (await import('../../provider/kubeconfig/hold.ts')).undoHold,
  'kubeconfig-run': async () =>
    (await import('../../provider/kubeconfig/kubeconfig.ts')).undoKubeconfigRun,
  'helm-release': async () => (await import('../../provider/kubeconfig/releases.ts')).undoRelease,
  'embedded-node': async () =>
    (await import('../../provider/embedded/node-process.ts')).undoEmbeddedNode,
};

/** Carries out one undo from the journal. If its object is already gone, it is done. */
export async function executeUndo(undo: Undo, signal: AbortSignal): Promise<void> {
  const load = handlers[undo.kind];
  if (!load) {
    throw new InfrastructureError(
      `the journal contains an undo of kind '${undo.kind}', which this version does not know; use the version that wrote it`,
    );
  }
  await (await load())(undo, AbortSignal.any([signal, AbortSignal.timeout(120_000)]));
}
