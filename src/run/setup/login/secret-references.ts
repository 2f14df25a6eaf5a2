import { objectError, objectName } from '../../../kube/manifest-source.ts';
import { podTemplatePath } from '../../../kube/pod-template.ts';
import { isCustomResource } from '../../../kube/scope.ts';
import { containersIn } from '../../../kube/server/pod.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube-object.ts';
import type { Plan } from '../../../model/plan.ts';
import type { RunContext } from '../../context.ts';
import { secretsText } from '../harness/secret.ts';
import type { Where } from '../source.ts';

/** A Secret that a pod's containers get, as variables or files. Pull secrets are none. */
export interface SecretReference {
  readonly name: string;
  /** Null for all keys. */
  readonly keys: readonly string[] | null;
  readonly optional: boolean;
}

export function secretReferences(workload: KubeObject): readonly SecretReference[] {
  const path = podTemplatePath(workload);
  if (path === null) return [];
  const containers = containersIn(workload).map(({ spec }) => spec);
  const variables = containers.flatMap(({ env, envFrom }) => [
    ...asList(env).map((entry) => asMap(asMap(entry).valueFrom).secretKeyRef),
    ...asList(envFrom).map((entry) => asMap(entry).secretRef),
  ]);
  const mounted = containers.flatMap(({ volumeMounts }) =>
    asList(volumeMounts).map((mount) => asMap(mount).name),
  );
  const files = asList(valueAt(workload, [...path, 'spec', 'volumes']))
    .map(asMap)
    .filter(({ name }) => mounted.includes(name))
    .flatMap(({ secret, projected }) => [
      secret,
      ...asList(asMap(projected).sources).map((source) => asMap(source).secret),
    ]);
  return [...variables, ...files].map(asMap).flatMap(referenceOf);
}

function referenceOf({ name, secretName = name, key, items, optional }: JsonMap) {
  if (typeof secretName !== 'string') return [];
  const keys = key === undefined ? asList(items).map((item) => asMap(item).key) : [key];
  return {
    name: secretName,
    keys: keys.length > 0 ? keys.map(String) : null,
    optional: optional === true,
  };
}

/** The required Secrets of a workload or pod that are not among the objects. */
function missingSecrets(workload: KubeObject, objects: readonly KubeObject[]): readonly string[] {
  return secretReferences(workload)
    .filter(({ optional }) => !optional)
    .map(({ name }) => name)
    .filter((name) => !objects.some((one) => one.kind === 'Secret' && one.metadata.name === name));
}

/**
 * Refuses a set-up whose pods could never start, because they need a Secret that nothing creates.
 * @throws UsageError naming the workload and the Secret
 */
export function requireSecrets(
  { provider, setup }: Pick<Plan, 'provider' | 'setup'>,
  objects: readonly KubeObject[],
  { namespace, where }: { readonly namespace: string; readonly where: Where },
): void {
  const mayExist = provider.name === 'kubeconfig' && namespace !== where.namespace;
  const hasCommand = setup.steps?.some(({ command }) => command !== undefined) ?? false;
  if (mayExist || hasCommand || objects.some(mayCreateSecrets)) return;
  for (const workload of objects.filter(startsPods)) {
    // OpenShift and some controllers create the Secret that an annotation names.
    const name = missingSecrets(workload, objects).find(
      (one) =>
        !objects.some(({ metadata }) => Object.values(metadata.annotations ?? {}).includes(one)),
    );
    if (name === undefined) continue;
    throw objectError(
      workload,
      [],
      `needs Secret ${name}, which the manifests do not create: ${secretsText(objects)}; add it with --manifests, or in a step of a plan file (setup.steps)`,
    );
  }
}

function startsPods({ kind, spec }: KubeObject): boolean {
  return (
    ['StatefulSet', 'Deployment', 'ReplicaSet', 'Pod'].includes(kind) && asMap(spec).replicas !== 0
  );
}

/** A custom resource, such as an ExternalSecret or a Certificate, or a role that allows it. */
function mayCreateSecrets({ apiVersion, kind, rules, roleRef }: KubeObject): boolean {
  // Charts often add resources for the Prometheus operator, which creates no Secret of theirs.
  if (isCustomResource({ apiVersion })) return !apiVersion.startsWith('monitoring.coreos.com/');
  if (kind.endsWith('RoleBinding')) {
    return ['edit', 'admin', 'cluster-admin'].includes(String(asMap(roleRef).name));
  }
  const hasAny = (list: unknown, ...words: string[]) =>
    [...words, '*'].some((word) => asList(list).includes(word));
  return asList(rules)
    .map(asMap)
    .some(({ verbs, resources }) => hasAny(verbs, 'create') && hasAny(resources, 'secrets'));
}

/**
 * The error for a pod that still waits for a Secret when a wait has failed; null when none does.
 * Whatever should have created it lies outside the test, so this is no finding about the set-up.
 */
export async function missingSecretError(
  { provider, signal }: Pick<RunContext, 'provider' | 'signal'>,
  pods: readonly KubeObject[],
  cause: Error,
): Promise<Error | null> {
  const waiting = pods.filter(
    (pod) =>
      asMap(pod.status).phase === 'Pending' &&
      !pod.metadata.ownerReferences?.some(({ kind }) => kind === 'Job') &&
      secretReferences(pod).length > 0,
  );
  if (waiting.length === 0) return null;
  const secrets = await provider.list('Secret', null, signal).catch(() => null);
  for (const pod of waiting) {
    const [name] = secrets === null ? [] : missingSecrets(pod, secrets);
    if (name === undefined) continue;
    return new InfrastructureError(
      `${objectName(pod)} needs Secret ${name}, which has not been created; install what creates it, or add it with --manifests (${cause.message})`,
      { cause },
    );
  }
  return null;
}
