import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isOperatorOwned, type PodState, workloadOf } from '../../model/kube/pod.ts';
import { markedPart } from './redis-service.ts';
import { runsServer } from './server-container.ts';

/** The right to create these resources is the right to create Redis pods. */
const podResources: ReadonlySet<string> = new Set(['pods', 'statefulsets', 'deployments', '*']);

/**
 * The Deployments that may be operators: the user's own, next to the servers, with an account that
 * may create pods or workloads. Nothing else in a set-up needs that right. With `named`, the
 * Deployment of that name.
 */
export function operatorsIn(
  objects: readonly KubeObject[],
  named: string | null = null,
): readonly KubeObject[] {
  return objects.filter((object) => {
    if (object.kind !== 'Deployment' || markedPart(object) !== null) return false;
    if (named !== null) return object.metadata.name === named;
    const template = asMap(asMap(object.spec).template);
    if (runsServer(template as unknown as KubeObject)) return false;
    const pod = asMap(template.spec);
    const account = pod.serviceAccountName ?? pod.serviceAccount ?? 'default';
    return rolesOf(objects, String(account)).some(mayCreatePods);
  });
}

/**
 * The custom resource that controls a pod, directly or through its workload, as `KIND/NAME`; null
 * when no operator owns the pod.
 */
export function owningResource(objects: readonly KubeObject[], pod: PodState): string | null {
  const kind = pod.owner?.kind;
  const workload = objects.find(
    (object) =>
      object.metadata.name === workloadOf(pod) &&
      (object.kind === kind || (object.kind === 'Deployment' && kind === 'ReplicaSet')),
  );
  const above = workload?.metadata.ownerReferences?.find(({ controller }) => controller);
  const owner = [pod.owner, above].find(isOperatorOwned);
  return owner ? `${owner.kind}/${owner.name}` : null;
}

function rolesOf(objects: readonly KubeObject[], account: string): readonly KubeObject[] {
  return objects
    .filter(({ kind }) => kind === 'RoleBinding' || kind === 'ClusterRoleBinding')
    .filter(({ subjects }) =>
      asList(subjects)
        .map(asMap)
        .some(({ kind, name }) => kind === 'ServiceAccount' && name === account),
    )
    .flatMap(({ roleRef }) => {
      const { kind, name } = asMap(roleRef);
      return objects.filter((object) => object.kind === kind && object.metadata.name === name);
    });
}

function mayCreatePods({ rules }: KubeObject): boolean {
  return asList(rules)
    .map(asMap)
    .some(
      ({ verbs, resources }) =>
        asList(verbs).some((verb) => verb === 'create' || verb === '*') &&
        asList(resources).some((resource) => podResources.has(String(resource))),
    );
}
