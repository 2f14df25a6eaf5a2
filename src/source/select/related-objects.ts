/**
 * The objects that belong with a workload: those that it names, and the Services, policies, budgets
 * and rights that act on it.
 */

import { accountOf, bindingsOf } from '../../kube/accounts.ts';
import { groupOf, isBatch } from '../../kube/object-facts.ts';
import {
  declaredPorts,
  selectedBy,
  selectedExactlyBy,
  selectsPodsOf,
  serviceSelector,
  targetsOf,
} from '../../kube/pod-selectors.ts';
import { isWorkload, podSpecOf, type SourceIndex } from '../../kube/resolved/objects.ts';
import { classesFor, volumesFor } from '../../kube/resolved/volumes.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap, isMap, type JsonMap, textsIn, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { matchesSelector } from '../../model/kube/label-selector.ts';
import { namesHost, scriptNamesHost } from '../routes/hosts.ts';
import { ownNameOf, redisWord } from '../server/signs.ts';
import { hasWord, podTexts } from '../server/texts.ts';

export interface Reference {
  readonly kind: string;
  readonly name: string;
  /** The one key that is read, if only one is. */
  readonly key?: string;
}

/** The fields of a pod that name another object: by themselves, or in their `name`. */
const kindByField: ReadonlyMap<string, string> = new Map([
  ['configMap', 'ConfigMap'],
  ['configMapRef', 'ConfigMap'],
  ['configMapKeyRef', 'ConfigMap'],
  ['secret', 'Secret'],
  ['secretName', 'Secret'],
  ['secretRef', 'Secret'],
  ['secretKeyRef', 'Secret'],
  ['nodePublishSecretRef', 'Secret'],
  ['imagePullSecrets', 'Secret'],
  ['claimName', 'PersistentVolumeClaim'],
  ['priorityClassName', 'PriorityClass'],
  ['runtimeClassName', 'RuntimeClass'],
  ['resourceClaimName', 'ResourceClaim'],
  ['resourceClaimTemplateName', 'ResourceClaimTemplate'],
  ['subdomain', 'Service'],
]);

/** The objects that a workload's pods name, whether the source has them or not. */
export function podReferences(workload: KubeObject): readonly Reference[] {
  const within = (value: unknown, field: string): Reference[] => {
    if (Array.isArray(value)) return value.flatMap((item) => within(item, field));
    const kind = kindByField.get(field);
    const { name = value, key } = asMap(value);
    if (kind !== undefined && typeof name === 'string') {
      return [{ kind, name, ...(typeof key === 'string' && { key }) }];
    }
    return Object.entries(asMap(value)).flatMap(([inner, item]) => within(item, inner));
  };
  return within(podSpecOf(workload), '');
}

export function namedObjects(index: SourceIndex, object: KubeObject): readonly KubeObject[] {
  const named = (kind: unknown, name: unknown): readonly KubeObject[] =>
    index.named(object, String(kind), name);
  return [
    ...named(object.kind, object.metadata.name).filter((one) => groupOf(one) === groupOf(object)),
    ...named('Namespace', object.metadata.namespace),
    ...(isWorkload(object) ? ofWorkload(index, object) : []),
    ...(isCustomResource(object) ? ofCustomResource(index, object) : ofOtherKinds(index, object)),
  ];
}

/** A script's use of the Kubernetes API. */
export const apiCall = /\bkubectl\b|\/api\/v1\//;

function ofWorkload(index: SourceIndex, workload: KubeObject): readonly KubeObject[] {
  const { serviceName, volumeClaimTemplates } = asMap(workload.spec);
  const templates = asList(volumeClaimTemplates).map(asMap);
  const ephemeral = asList(podSpecOf(workload).volumes)
    .map((volume) => valueAt(volume, ['ephemeral', 'volumeClaimTemplate']))
    .filter(isMap);
  const prefixes = templates.map(
    ({ metadata }) => `${asMap(metadata).name}-${workload.metadata.name}`,
  );
  const isOwnClaim = (name: unknown): boolean =>
    /-\d+$/.test(String(name)) && prefixes.includes(String(name).replace(/-\d+$/, ''));
  const { script } = podTexts(index, workload);
  const readByKubectl = apiCall.test(script)
    ? index.ofKind(workload, 'ConfigMap', 'Secret', 'Service')
    : [];
  return [
    ...podReferences(workload).flatMap(({ kind, name }) => index.named(workload, kind, name)),
    ...index.named(workload, 'ServiceAccount', accountOf(workload)),
    ...index.named(workload, 'Service', serviceName),
    ...[...templates, ...ephemeral].flatMap((claim) => ofClaim(index, workload, claim)),
    ...index
      .ofKind(workload, 'PersistentVolumeClaim', 'PersistentVolume')
      .filter(({ metadata, spec }) =>
        isOwnClaim(valueAt(spec, ['claimRef', 'name']) ?? metadata.name),
      ),
    ...readByKubectl.filter(({ metadata }) => hasWord(script, metadata.name)),
  ];
}

/** The class of a claim, and the volumes that it may be bound to. */
function ofClaim(index: SourceIndex, near: KubeObject, claim: JsonMap): readonly KubeObject[] {
  const { volumeAttributesClassName, dataSource } = asMap(claim.spec);
  return [
    ...classesFor(index, near, claim),
    ...volumesFor(index, near, claim),
    ...index.named(near, 'VolumeAttributesClass', volumeAttributesClassName),
    ...index.named(near, String(asMap(dataSource).kind), asMap(dataSource).name),
  ];
}

function ofOtherKinds(index: SourceIndex, object: KubeObject): readonly KubeObject[] {
  const named = (kind: unknown, name: unknown): readonly KubeObject[] =>
    index.named(object, String(kind), name);
  switch (object.kind) {
    case 'PersistentVolumeClaim':
      return ofClaim(index, object, object);
    case 'Service':
      return [
        ...named('Endpoints', object.metadata.name),
        ...index
          .ofKind(object, 'EndpointSlice')
          .filter(
            ({ metadata }) =>
              asMap(metadata.labels)['kubernetes.io/service-name'] === object.metadata.name,
          ),
      ];
    case 'ServiceAccount':
      return [...asList(object.imagePullSecrets), ...asList(object.secrets)].flatMap((secret) =>
        named('Secret', asMap(secret).name),
      );
    case 'RoleBinding':
    case 'ClusterRoleBinding':
      return named(asMap(object.roleRef).kind, asMap(object.roleRef).name);
    case 'Role':
    case 'ClusterRole':
      return [...aggregated(index, object), ...namedInRules(index, object)];
    default:
      return [];
  }
}

function aggregated(index: SourceIndex, role: KubeObject): readonly KubeObject[] {
  const selectors = asList(asMap(role.aggregationRule).clusterRoleSelectors);
  return index
    .ofKind(role, 'ClusterRole')
    .filter(({ metadata }) =>
      selectors.some((one) => matchesSelector(one, asMap(metadata.labels))),
    );
}

function namedInRules(index: SourceIndex, role: KubeObject): readonly KubeObject[] {
  return asList(role.rules)
    .flatMap((rule) => asList(asMap(rule).resourceNames))
    .flatMap((name) => ['ConfigMap', 'Secret'].flatMap((kind) => index.named(role, kind, name)));
}

/** Each operator has its own fields, so any text in the resource may be the name of one of these. */
const nameableKinds = [
  'ConfigMap',
  'Secret',
  'ServiceAccount',
  'PersistentVolumeClaim',
  'StorageClass',
  'PriorityClass',
  'Issuer',
  'ClusterIssuer',
  'SecretStore',
  'ClusterSecretStore',
];

function ofCustomResource(index: SourceIndex, resource: KubeObject): readonly KubeObject[] {
  const texts = new Set(textsIn(resource.spec));
  return [
    ...index.ofKind(resource, ...nameableKinds).filter(({ metadata }) => texts.has(metadata.name)),
    // An operator does not start while one of its definitions is missing.
    ...index
      .ofKind(resource, 'CustomResourceDefinition')
      .filter(({ spec }) => asMap(spec).group === groupOf(resource)),
  ];
}

/** Whether it is a class or a volume that works only with storage outside the cluster's nodes. */
export function needsDriver(index: SourceIndex, object: KubeObject): boolean {
  const isOnNode = ({ spec }: KubeObject): boolean =>
    'hostPath' in asMap(spec) || 'local' in asMap(spec);
  if (object.kind === 'PersistentVolume') {
    // A claim that names its volume is bound to no other.
    const isNamed = index
      .ofKind(object, 'PersistentVolumeClaim')
      .some(({ spec }) => asMap(spec).volumeName === object.metadata.name);
    return !isOnNode(object) && !isNamed;
  }
  if (object.kind !== 'StorageClass') return false;
  return !index
    .ofKind(object, 'PersistentVolume')
    .some((one) => isOnNode(one) && asMap(one.spec).storageClassName === object.metadata.name);
}

/** The standard policy, and those of Cilium, Calico, Antrea, Istio and Linkerd. */
export const policyKind = /(Network|Authorization)Policy$|^PeerAuthentication$/;

/** The label selector by which an object applies to pods; null when it has none. */
export function selectorOf(object: KubeObject): unknown {
  const spec = asMap(object.spec);
  if (object.kind === 'Service') return serviceSelector(object);
  if (object.kind === 'PodDisruptionBudget') return spec.selector ?? null;
  if (!isCustomResource(object)) {
    return object.kind === 'NetworkPolicy' ? (spec.podSelector ?? {}) : null;
  }
  if (!policyKind.test(object.kind)) return null;
  // Calico's expressions count as selecting all.
  return asMap(spec.endpointSelector ?? spec.podSelector ?? spec.selector);
}

/** For each workload, the Services, policies and budgets that select its pods. */
export function selectingObjects(index: SourceIndex): ReadonlyMap<KubeObject, KubeObject[]> {
  const pairs = index.objects.flatMap((object) =>
    selectedBy(index, object, selectorOf(object)).map((workload) => ({ object, workload })),
  );
  const groups = Map.groupBy(pairs, ({ workload }) => workload);
  return new Map([...groups].map(([one, group]) => [one, group.map(({ object }) => object)]));
}

/**
 * Whether a Service that selects a workload is meant for it. One that also selects other pods and
 * leads to none of its ports belongs to those.
 */
export function isServiceFor(
  index: SourceIndex,
  service: KubeObject,
  workload: KubeObject,
  serverPorts: readonly number[],
): boolean {
  const ports = [...declaredPorts(workload), ...serverPorts];
  if (targetsOf(service).some((target) => ports.includes(target))) return true;
  return selectedBy(index, service, serviceSelector(service)).every(
    (one) => one === workload || isBatch(one),
  );
}

/** Bindings, autoscalers, and the limits of the namespace. */
export function governingObjects(index: SourceIndex, workload: KubeObject): readonly KubeObject[] {
  const scales = ({ spec }: KubeObject): boolean => {
    const { kind, name } = asMap(asMap(spec).scaleTargetRef);
    return kind === workload.kind && name === workload.metadata.name;
  };
  return [
    ...bindingsOf(index, workload),
    ...index.ofKind(workload, 'HorizontalPodAutoscaler').filter(scales),
    ...index.ofKind(workload, 'LimitRange', 'ResourceQuota'),
  ];
}

/** The workloads whose pods must run on a node or in a zone before this one's can. */
export function requiredNeighbours(
  index: SourceIndex,
  workload: KubeObject,
): readonly KubeObject[] {
  const path = ['affinity', 'podAffinity', 'requiredDuringSchedulingIgnoredDuringExecution'];
  return asList(valueAt(podSpecOf(workload), path)).flatMap((term) => {
    const selected = selectedExactlyBy(index, workload, asMap(term).labelSelector);
    // The first pod of a group that attracts itself may go anywhere.
    return selected.includes(workload) ? [] : selected;
  });
}

/**
 * The Services that a workload connects to. Redis often shares its variables with the application,
 * so only its scripts count; any setting of an app does.
 */
export function calledServices(
  index: SourceIndex,
  workload: KubeObject,
  isApp: boolean,
): readonly KubeObject[] {
  const { script } = podTexts(index, workload);
  return index
    .ofKind(workload, 'Service')
    .filter(({ metadata: { name } }) =>
      isApp ? namesHost(index, workload, [name]) : scriptNamesHost(script, name),
    );
}

/**
 * The Services, policies and budgets that select no workload of the source, and are meant for
 * Redis: for an operator's pods, for endpoints that a program sets, or with a wrong selector.
 */
export function unattachedObjects(
  index: SourceIndex,
  server: KubeObject,
  serverPorts: readonly number[],
): readonly KubeObject[] {
  const kinds = ['Service', 'NetworkPolicy', 'PodDisruptionBudget'];
  return index.ofKind(server, ...kinds).filter((object) => {
    if (isCustomResource(object)) return false;
    if (isCustomResource(server) && selectsPodsOf(server, selectorOf(object))) return true;
    if (selectedExactlyBy(index, object, selectorOf(object)).length > 0) return false;
    if (!isCustomResource(server) && isAliasOfOutsideHost(index, object)) return false;
    if (redisWord.test(ownNameOf(object))) return true;
    if (object.kind !== 'Service') return isCustomResource(server);
    return targetsOf(object).some((target) => serverPorts.includes(Number(target)));
  });
}

/** Such an ExternalName Service leads to another Redis, as to a managed one. */
function isAliasOfOutsideHost(index: SourceIndex, service: KubeObject): boolean {
  const { type, externalName } = asMap(service.spec);
  // A pod's name may come before its Service's.
  const names = String(externalName).split('.').slice(0, 2);
  return (
    type === 'ExternalName' &&
    names.flatMap((name) => index.named(service, 'Service', name)).every((one) => one === service)
  );
}
