/** Finds the objects that an object depends on through references by name. */

import { accountOf } from '../../kube/accounts.ts';
import { groupOf } from '../../kube/object-facts.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { isWorkload, podSpecOf } from '../../kube/resolved/objects.ts';
import { classesFor, volumesFor } from '../../kube/resolved/volumes.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap, isMap, type JsonMap, textsIn, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { matchesSelector } from '../../model/kube/label-selector.ts';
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
