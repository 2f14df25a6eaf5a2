/**
 * An upgrade that moves pods to other nodes. Production's volumes may follow them, while ours stay
 * on their node, where the new pod would be Pending for a reason that the run made up.
 */
import { isDeepStrictEqual } from 'node:util';
import { withSourceOf } from '../../kube/manifest-source.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { counterpart, mapsIn } from '../../kube/specs.ts';
import { UsageError } from '../../model/errors.ts';
import type { HiddenChanges } from '../../model/event/fault.ts';
import { asList, asMap, changeAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { nameOf } from '../upgrade/rollout.ts';
import {
  allows,
  type Labels,
  nodeLabelsFor,
  requiredLabels,
  withoutRequiredLabels,
} from './node-labels.ts';

/** Keeps the pod template changed, so that the pods roll as they do in production. */
const movedAnnotation = 'redis-k8s-chaos/moved-to-other-nodes';

/** Lets the pods stay on their nodes if the move would separate one from its volume. */
export function withoutMoves(
  before: readonly KubeObject[],
  after: readonly KubeObject[],
  provider: Plan['provider'],
): HiddenChanges & { readonly objects: readonly KubeObject[] } {
  const moves = after.flatMap((to) => {
    const from = podTemplatePath(to) && counterpart(before, to);
    if (!from) return [];
    const required = requiredLabels(to);
    return required.length > 0 && !isDeepStrictEqual(required, requiredLabels(from))
      ? { from, to }
      : [];
  });
  // The source's own volumes are tied to their nodes in production too.
  const hasOwnVolumes = before.some(({ kind }) => kind === 'PersistentVolume');
  const withClaims = moves.filter(({ from, to }) => hasClaim(from) && hasClaim(to));
  if (hasOwnVolumes || withClaims.length === 0)
    return { objects: after, undecided: [], assumed: [] };
  const workers = workersFor([...before, ...after], provider);
  const stranded = withClaims.filter(
    ({ from, to }) =>
      workers?.some((labels) => allows(labels, from) && !allows(labels, to)) ?? true,
  );
  if (stranded.length === 0) {
    const assumed = withClaims.map(
      ({ to }) =>
        `${nameOf(to)} changes the node labels that it requires, and its volumes did not have to move here; check that production's can attach to those nodes`,
    );
    return { objects: after, undecided: [], assumed };
  }
  return {
    // Pods without a volume stay too, because their affinity may tie them to one with a volume.
    objects: after.map((one) => (moves.some(({ to }) => to === one) ? onAnyWorker(one) : one)),
    undecided: stranded.map(
      ({ to }) =>
        `${nameOf(to)} moves to other nodes, and the run cannot tell whether production's volumes can follow; its own cannot, so it ignored the new node labels; test the move with --provider kubeconfig`,
    ),
    assumed: [],
  };
}

function hasClaim(workload: KubeObject): boolean {
  return (
    asList(asMap(workload.spec).volumeClaimTemplates).length > 0 ||
    mapsIn(workload).some(({ persistentVolumeClaim }) => persistentVolumeClaim)
  );
}

/** Null when the labels exclude each other and the plan has too few nodes for them. */
function workersFor(
  objects: readonly KubeObject[],
  provider: Plan['provider'],
): readonly Labels[] | null {
  try {
    return nodeLabelsFor(objects, provider).nodeLabels;
  } catch (error) {
    if (error instanceof UsageError) return null;
    throw error;
  }
}

function onAnyWorker(workload: KubeObject): KubeObject {
  const path = [...(podTemplatePath(workload) ?? []), 'metadata'];
  const changed = changeAt(withoutRequiredLabels(workload), path, (metadata) => ({
    ...asMap(metadata),
    annotations: { ...asMap(asMap(metadata).annotations), [movedAnnotation]: 'true' },
  }));
  return withSourceOf(changed as KubeObject, workload);
}
