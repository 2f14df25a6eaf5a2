import { objectError, objectName } from '../../kube/manifest-source.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import type { Reference } from '../../kube/resolved/references.ts';
import { keysOf, referencesOf } from '../../kube/resolved/references.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { secretsText } from '../../kube/secret.ts';
import { InfrastructureError, type UsageError } from '../../model/errors.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { isUsersCluster } from '../../model/provider-traits.ts';
import type { Provider } from '../../provider/provider.ts';
import { serversOf } from '../server/server.ts';
import type { Where } from '../source.ts';

/** A Secret that a pod's containers get, as variables or files. Pull secrets are none. */
export interface SecretReference {
  readonly name: string;
  /** Null for all keys. */
  readonly keys: readonly string[] | null;
  readonly optional: boolean;
}

type ReferredKind = Reference['kind'];

export function secretReferences(workload: KubeObject): readonly SecretReference[] {
  return referencesTo('Secret', workload);
}

export function referencesTo(kind: ReferredKind, workload: KubeObject): readonly SecretReference[] {
  return containersIn(workload)
    .flatMap(referencesOf)
    .filter((reference) => reference.kind === kind)
    .toSorted((a, b) => Number(a.via === 'volume') - Number(b.via === 'volume'))
    .map((reference) => ({
      name: reference.name,
      keys: keysOf(reference),
      optional: reference.optional,
    }));
}

/** The names that a workload or pod requires and that are not among the objects. */
function missingOf(
  kind: ReferredKind,
  workload: KubeObject,
  objects: readonly KubeObject[],
): readonly string[] {
  return referencesTo(kind, workload)
    .filter(({ optional }) => !optional)
    .map(({ name }) => name)
    .filter((name) => !objects.some((one) => one.kind === kind && one.metadata.name === name));
}

/** What may supply an object that the manifests lack. */
interface Supply {
  readonly steps: Plan['setup']['steps'];
  /** Whether the namespace is the user's, and may have the object already. */
  readonly mayExist: boolean;
}

interface Placed {
  readonly namespace: string;
  readonly where: Where;
}

function supplyOf(
  { provider, setup }: Pick<Plan, 'provider' | 'setup'>,
  { namespace, where }: Placed,
): Supply {
  const mayExist = isUsersCluster(provider.name) && namespace !== where.namespace;
  return { steps: setup.steps, mayExist };
}

/**
 * Refuses a set-up whose pods could never start, because they need a Secret or a ConfigMap that
 * nothing creates.
 * @throws UsageError naming the workload and the object
 */
export function requireReferences(
  plan: Pick<Plan, 'provider' | 'setup'>,
  objects: readonly KubeObject[],
  placed: Placed,
): void {
  requireSecrets(plan, objects, placed);
  requireConfigMaps(objects, supplyOf(plan, placed));
}

export function requireSecrets(
  plan: Pick<Plan, 'provider' | 'setup'>,
  objects: readonly KubeObject[],
  placed: Placed,
): void {
  const [missing] = neverCreated('Secret', objects, supplyOf(plan, placed));
  if (missing === undefined) return;
  const hasStandIns = !isUsersCluster(plan.provider.name) && !plan.setup.onlyRedis;
  const standIn = hasStandIns ? '; with --only-redis a password gets a stand-in' : '';
  throw objectError(
    missing.workload,
    [],
    `needs Secret ${missing.name}, which the manifests do not create: ${secretsText(objects)}; ${howToAdd}${standIn}`,
  );
}

/** The run adds the first, with its own program; a cluster puts the others into every namespace. */
const suppliedConfigMaps = [
  'hit-counter-app',
  'kube-root-ca.crt',
  'openshift-service-ca.crt',
  'istio-ca-root-cert',
];

type Missing = ReturnType<typeof neverCreated>[number];

function missingConfigMaps(objects: readonly KubeObject[], supply: Supply): readonly Missing[] {
  return neverCreated('ConfigMap', objects, supply).filter(
    ({ name }) => !suppliedConfigMaps.includes(name),
  );
}

export function requireConfigMaps(objects: readonly KubeObject[], supply: Supply): void {
  const [missing] = missingConfigMaps(objects, supply);
  if (missing === undefined) return;
  const hint = runsServer(objects, missing.workload)
    ? '; for Sentinel or a Redis Cluster in plain manifests, fix offers a replacement that needs none'
    : '';
  throw configMapError(objects, missing, hint);
}

/** The refusal of servers or Sentinels whose ConfigMap nothing creates; null if none is missing. */
export function missingConfiguration(
  { provider, setup }: Pick<Plan, 'provider' | 'setup'>,
  objects: readonly KubeObject[],
): UsageError | null {
  const supply = { steps: setup.steps, mayExist: isUsersCluster(provider.name) };
  const missing = missingConfigMaps(objects, supply).find(({ workload }) =>
    runsServer(objects, workload),
  );
  return missing ? configMapError(objects, missing, '') : null;
}

function runsServer(objects: readonly KubeObject[], workload: KubeObject): boolean {
  return serversOf(objects).some((one) => one.workload === workload);
}

function configMapError(
  objects: readonly KubeObject[],
  missing: Missing,
  hint: string,
): UsageError {
  const names = objects.flatMap(({ kind, metadata }) =>
    kind === 'ConfigMap' ? metadata.name : [],
  );
  const present = names.length === 0 ? 'no ConfigMap at all' : names.join(', ');
  return objectError(
    missing.workload,
    [],
    `needs ConfigMap ${missing.name}, which the manifests do not create: they have ${present}; ${howToAdd}${hint}`,
  );
}

const howToAdd = 'add it with --manifests, or in a step of a plan file (setup.steps)';

function neverCreated(
  kind: ReferredKind,
  objects: readonly KubeObject[],
  { steps, mayExist }: Supply,
): readonly { readonly workload: KubeObject; readonly name: string }[] {
  const hasCommand = steps?.some(({ command }) => command !== undefined) ?? false;
  if (mayExist || hasCommand || objects.some((object) => mayCreate(kind, object))) return [];
  // OpenShift and some controllers create the object that an annotation names.
  const isAnnotated = (name: string): boolean =>
    objects.some(({ metadata }) => Object.values(metadata.annotations ?? {}).includes(name));
  return objects.filter(startsPods).flatMap((workload) =>
    missingOf(kind, workload, objects)
      .filter((name) => !isAnnotated(name))
      .map((name) => ({ workload, name })),
  );
}

function startsPods({ kind, spec }: KubeObject): boolean {
  return (
    ['StatefulSet', 'Deployment', 'ReplicaSet', 'Pod'].includes(kind) && asMap(spec).replicas !== 0
  );
}

/** A custom resource, such as an ExternalSecret or a Certificate, or a role that allows it. */
function mayCreate(
  wanted: ReferredKind,
  { apiVersion, kind, rules, roleRef }: KubeObject,
): boolean {
  // Charts often add resources for the Prometheus operator, which creates nothing of theirs.
  if (isCustomResource({ apiVersion })) return !apiVersion.startsWith('monitoring.coreos.com/');
  if (kind.endsWith('RoleBinding')) {
    return ['edit', 'admin', 'cluster-admin'].includes(String(asMap(roleRef).name));
  }
  const hasAny = (list: unknown, ...words: string[]) =>
    [...words, '*'].some((word) => asList(list).includes(word));
  return asList(rules)
    .map(asMap)
    .some(
      ({ verbs, resources }) =>
        hasAny(verbs, 'create') && hasAny(resources, `${wanted.toLowerCase()}s`),
    );
}

/**
 * The error for a pod that still waits for a Secret when a wait has failed; null when none does.
 * Whatever should have created it lies outside the test, so this is no finding about the set-up.
 */
export async function missingSecretError(
  { provider, signal }: { readonly provider: Provider; readonly signal: AbortSignal },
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
    const [name] = secrets === null ? [] : missingOf('Secret', pod, secrets);
    if (name === undefined) continue;
    return new InfrastructureError(
      `${objectName(pod)} needs Secret ${name}, which has not been created; install what creates it, or add it with --manifests (${cause.message})`,
      { cause },
    );
  }
  return null;
}
