import type { KubeConnection, KubeTarget } from '../../kube/client/connection.ts';
import { setPodFinalizer } from '../../kube/client/delete.ts';
import { getObject, knownResource } from '../../kube/client/read.ts';
import { InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isOperatorOwned } from '../../model/kube/pod.ts';
import type { ProviderName } from '../../model/plan.ts';
import type { HoldRef, Undo, UndoLog } from '../provider.ts';
import { type ClusterUndo, onItsCluster } from './cluster-undo.ts';

/** The API server requires a domain in the names of finalizers. */
export const holdFinalizer = 'redis-k8s-chaos.dev/hold';

export interface Holds {
  /**
   * Adds the finalizer, after recording its undo. The pod must belong to a StatefulSet, or to an
   * operator that is scaled down (`ownerAway`).
   */
  put(
    pod: PodIdentity,
    allowed: { readonly ownerAway?: boolean; readonly besideOthers?: boolean },
    signal: AbortSignal,
  ): Promise<HoldRef>;
  /** Removes the finalizer; no error when the pod is gone. */
  release(hold: HoldRef, signal: AbortSignal): Promise<void>;
  releaseAll(signal: AbortSignal): Promise<void>;
}

interface PodIdentity {
  readonly name: string;
  readonly uid: string;
}

interface HoldUndo extends ClusterUndo, HoldRef {
  readonly kind: 'hold';
}

/**
 * Holds pods with a finalizer. The containers of a deleted pod stop as usual, but the pod object
 * stays, and a StatefulSet creates no successor while an object with that name exists. A ReplicaSet
 * replaces a terminating pod at once, so a hold there is refused. With ordered pod management a
 * held pod also keeps later ordinals from returning, so a second hold in the same StatefulSet is
 * refused, unless it is meant (`besideOthers`).
 */
export function createHolds(
  connection: KubeConnection,
  options: {
    readonly provider: ProviderName;
    readonly namespace: string;
    readonly target: KubeTarget;
    readonly undo: UndoLog;
    /** Makes sure that the hold ends when we do; left out when the cluster ends with us. */
    readonly guard?: (hold: HoldRef, signal: AbortSignal) => Promise<void>;
  },
): Holds {
  const { namespace, undo } = options;
  const held = new Map<string, { hold: HoldRef; undoId: string; owner: string }>();

  async function release(hold: HoldRef, signal: AbortSignal): Promise<void> {
    const { pod: name, uid, finalizer } = hold;
    await setPodFinalizer(connection, namespace, { name, uid }, finalizer, false, signal);
    const entry = held.get(uid);
    held.delete(uid);
    if (entry) await undo.done(entry.undoId);
  }

  return {
    async put(pod, { ownerAway, besideOthers }, signal) {
      const found = await getObject(connection, namespace, knownResource('Pod'), pod.name, signal);
      if (found?.metadata.uid !== pod.uid) {
        const now = found ? `its uid is ${found.metadata.uid} now` : 'it is gone';
        throw new InfrastructureError(`cannot hold pod ${pod.name} (uid ${pod.uid}): ${now}`);
      }
      const owner =
        ownerAway && isOperatorOwned(controllerOf(found))
          ? null
          : await statefulSetOf(connection, namespace, found, signal);
      const other = [...held.values()].find((one) => one.owner === owner?.metadata.uid);
      if (owner && other && !besideOthers && managementPolicyOf(owner) === 'OrderedReady') {
        throw new InfrastructureError(
          `cannot hold pod ${pod.name}: ${other.hold.pod} of the same StatefulSet ${owner.metadata.name} is held, and podManagementPolicy OrderedReady would not bring both back; use Parallel, or hold one pod at a time`,
        );
      }
      const hold: HoldRef = { pod: pod.name, uid: pod.uid, finalizer: holdFinalizer };
      const record: HoldUndo = {
        kind: 'hold',
        provider: options.provider,
        namespace,
        ...hold,
        kubeconfig: options.target.kubeconfig,
        context: connection.context,
      };
      const undoId = await undo.record(record);
      held.set(pod.uid, { hold, undoId, owner: owner?.metadata.uid ?? '' });
      await options.guard?.(hold, signal);
      const put = await setPodFinalizer(connection, namespace, pod, holdFinalizer, true, signal);
      if (put === null) {
        await release(hold, signal);
        throw new InfrastructureError(`cannot hold pod ${pod.name} (uid ${pod.uid}): it went away`);
      }
      return hold;
    },
    release,
    async releaseAll(signal) {
      const ended = await Promise.allSettled(
        [...held.values()].map(({ hold }) => release(hold, signal)),
      );
      for (const one of ended) if (one.status === 'rejected') throw one.reason;
    },
  };
}

/**
 * Releases a hold from the journal. Idempotent: if the pod is gone or has a successor, nothing is
 * changed.
 */
export async function undoHold(undo: Undo, signal: AbortSignal): Promise<void> {
  const record = undo as HoldUndo;
  const { kind, namespace, pod: name, uid, finalizer } = record;
  if (kind !== 'hold') throw new InfrastructureError(`not a hold: ${JSON.stringify(undo)}`);
  await onItsCluster(record, signal, (connection, limit) =>
    setPodFinalizer(connection, namespace, { name, uid }, finalizer, false, limit),
  );
}

async function statefulSetOf(
  connection: KubeConnection,
  namespace: string,
  pod: KubeObject,
  signal: AbortSignal,
): Promise<KubeObject> {
  const owner = controllerOf(pod);
  if (owner?.kind !== 'StatefulSet') {
    throw new InfrastructureError(
      `cannot hold pod ${pod.metadata.name}: its owner is ${owner ? `${owner.kind} ${owner.name}` : 'nobody'}, which does not wait for a held pod; only a StatefulSet's pods can be held (use --hold none)`,
    );
  }
  const set = await getObject(
    connection,
    namespace,
    knownResource('StatefulSet'),
    owner.name,
    signal,
  );
  if (set?.metadata.uid === owner.uid) return set;
  throw new InfrastructureError(
    `cannot hold pod ${pod.metadata.name}: its StatefulSet ${owner.name} is gone`,
  );
}

function controllerOf({ metadata }: KubeObject) {
  return metadata.ownerReferences?.find(({ controller }) => controller);
}

function managementPolicyOf(set: KubeObject): string {
  const spec = set.spec as { podManagementPolicy?: string } | undefined;
  return spec?.podManagementPolicy ?? 'OrderedReady';
}
