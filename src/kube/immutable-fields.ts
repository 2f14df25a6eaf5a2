/** Which updates of an object the API server refuses. */
import { asMap, isMap, type JsonMap, valueAt } from '../model/json-value.ts';
import { defaultGraceSeconds } from '../model/kube/workload.ts';
import type { YamlPath } from '../model/yaml/document.ts';
import { quantityOf } from './validation/quantity.ts';

export interface ImmutableChange {
  /** Names the field and no value: `spec.selector cannot be changed after creation`. */
  readonly message: string;
  /** The first difference within that field. */
  readonly path: YamlPath;
  /** False where it depends on a value that the cluster filled in, or that the objects do not show. */
  readonly isCertain: boolean;
  /** How a deployment may avoid the refusal, as the words after "unless". */
  readonly unless?: string;
}

/** Fields of the spec that may change after creation, where no others may. */
const mutableSpec: Readonly<Record<string, readonly string[]>> = {
  StatefulSet: [
    'replicas',
    'template',
    'updateStrategy',
    'minReadySeconds',
    'ordinals',
    'persistentVolumeClaimRetentionPolicy',
    'revisionHistoryLimit',
  ],
  Job: [
    'parallelism',
    'podReplacementPolicy',
    'ttlSecondsAfterFinished',
    'suspend',
    'backoffLimit',
    'activeDeadlineSeconds',
  ],
  PersistentVolumeClaim: ['resources', 'volumeAttributesClassName'],
};

/** The other way round: fields that may not change, where all others may. */
const fixedFields: Readonly<Record<string, readonly string[]>> = {
  Deployment: ['spec.selector'],
  DaemonSet: ['spec.selector'],
  ReplicaSet: ['spec.selector'],
  Service: ['spec.clusterIP'],
  Secret: ['type'],
  RoleBinding: ['roleRef'],
  ClusterRoleBinding: ['roleRef'],
};

const filledIn = ['spec.clusterIP', 'spec.storageClassName', 'spec.volumeName'];

/** The API server compares after defaulting. Within immutable fields, each name has one default. */
const defaults: JsonMap = {
  podManagementPolicy: 'OrderedReady',
  serviceName: '',
  clusterIP: '',
  volumeName: '',
  volumeMode: 'Filesystem',
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  phase: 'Pending',
  type: 'Opaque',
  apiGroup: 'rbac.authorization.k8s.io',
  completionMode: 'NonIndexed',
  completions: 1,
  dnsPolicy: 'ClusterFirst',
  schedulerName: 'default-scheduler',
  terminationGracePeriodSeconds: defaultGraceSeconds,
  terminationMessagePath: '/dev/termination-log',
  terminationMessagePolicy: 'File',
  protocol: 'TCP',
  defaultMode: 0o644,
  readOnly: false,
};

/** Their keys are the user's own, and have no defaults. */
const textMaps = /^(labels|annotations|matchLabels|nodeSelector|data|binaryData)$/;

/** A custom resource may have the same kind and other rules, as OpenKruise's StatefulSet has. */
const builtIn = /^((apps|batch|rbac\.authorization\.k8s\.io)\/)?v1$/;

export const claimSizePath = ['spec', 'resources', 'requests', 'storage'];

/** Compares two versions of one object. Pods are not compared. */
export function immutableChanges(before: object, after: object): readonly ImmutableChange[] {
  if (![before, after].every((one) => builtIn.test(String(asMap(one).apiVersion)))) return [];
  const kind = String(asMap(after).kind);
  const [old, next] = [asStored(before), asStored(after)];
  const changeOf = (field: string, when: string): ImmutableChange[] => {
    const keys = field.split('.');
    const [from, to] = [valueAt(old, keys), valueAt(next, keys)];
    const inner = firstDifference(from, to);
    if (inner === null) return [];
    // An update that names no address keeps the old one, and an ExternalName had none.
    const hadNoAddress = asMap(old.spec).type === 'ExternalName';
    if (kind === 'Service' && (to === undefined || hadNoAddress)) return [];
    const isOpen = filledIn.includes(field) && [from, to].includes(undefined) && to !== 'None';
    const message = `${field} cannot be changed ${when}`;
    const unless = field === 'roleRef' && { unless: 'the binding is recreated, as by Argo CD' };
    return [{ message, path: [...keys, ...inner], isCertain: !isOpen, ...unless }];
  };
  const isIndexed = asMap(old.spec).completionMode === 'Indexed';
  const mutable = mutableSpec[kind]?.concat(isIndexed ? 'completions' : []);
  const fixed = mutable
    ? Object.keys({ ...asMap(old.spec), ...asMap(next.spec) })
        .filter((field) => !mutable.includes(field))
        .map((field) => `spec.${field}`)
    : (fixedFields[kind] ?? []);
  const frozen = old.immutable === true ? ['data', 'binaryData', 'immutable'] : [];
  return [
    ...fixed.flatMap((field) => changeOf(field, 'after creation')),
    ...frozen.flatMap((field) => changeOf(field, 'when immutable is set')),
    ...(isLargerClaim(before, after) ? changeOf(claimSizePath.join('.'), 'to a smaller size') : []),
    ...(kind === 'Service' ? serviceChanges(asMap(old.spec), asMap(next.spec)) : []),
    ...(kind === 'StatefulSet' ? strategyChanges(asMap(old.spec), asMap(next.spec)) : []),
  ];
}

function serviceChanges(old: JsonMap, next: JsonMap): readonly ImmutableChange[] {
  // An update that names no address keeps None, which these types forbid.
  const isExposed = next.type === 'NodePort' || next.type === 'LoadBalancer';
  if (old.clusterIP === 'None' && next.clusterIP === undefined && isExposed) {
    const message = 'spec.type cannot be changed to expose a headless Service';
    return [{ message, path: ['spec', 'type'], isCertain: true }];
  }
  const staysBalancer = [old, next].every(({ type }) => type === 'LoadBalancer');
  if (!staysBalancer || old.loadBalancerClass === next.loadBalancerClass) return [];
  const message = 'spec.loadBalancerClass cannot be changed while the type is LoadBalancer';
  // A webhook, such as that of AWS's controller, may have given the old Service this class.
  const isCertain = old.loadBalancerClass !== undefined;
  return [{ message, path: ['spec', 'loadBalancerClass'], isCertain }];
}

/** The default strategy has a rollingUpdate, which an apply keeps and OnDelete forbids. */
function strategyChanges(old: JsonMap, next: JsonMap): readonly ImmutableChange[] {
  if (old.updateStrategy !== undefined || asMap(next.updateStrategy).type !== 'OnDelete') return [];
  return [
    {
      message: 'spec.updateStrategy.type cannot be changed from its default to OnDelete',
      path: ['spec', 'updateStrategy', 'type'],
      // Parsing has removed a null, so the objects do not show whether the update has one.
      isCertain: false,
      unless: 'a client-side apply sets rollingUpdate: null',
    },
  ];
}

export function isLargerClaim(claim: object, than: object): boolean {
  const [size, other] = [claim, than].map((one) => quantityOf(valueAt(one, claimSizePath)));
  return asMap(claim).kind === 'PersistentVolumeClaim' && !!size && !!other && size > other;
}

function asStored(object: object): JsonMap {
  const { data, stringData, ...rest } = asMap(object);
  const encoded = Object.entries(asMap(stringData)).map(([key, text]) => [
    key,
    Buffer.from(String(text)).toString('base64'),
  ]);
  return asMap(normalised({ ...rest, data: { ...asMap(data), ...Object.fromEntries(encoded) } }));
}

/** Without defaults and empty fields, and with quantities as numbers. */
function normalised(value: unknown, name = ''): unknown {
  if (Array.isArray(value)) return value.length > 0 ? value.map((one) => normalised(one)) : null;
  if (!isMap(value)) return value ?? null;
  const entries = Object.entries(value).flatMap(([key, field]) => {
    if (textMaps.test(name)) return [[key, field ?? '']];
    const isQuantity = name === 'requests' || name === 'limits';
    const inner = (isQuantity ? quantityOf(field) : null) ?? normalised(field, key);
    const usual = key === 'imagePullPolicy' ? pullPolicyFor(String(value.image)) : defaults[key];
    // An empty text gets the default too.
    const isUsual = usual !== undefined && (inner === usual || inner === '');
    return inner === null || isUsual ? [] : [[key, inner]];
  });
  return entries.length > 0 ? Object.fromEntries(entries) : null;
}

function pullPolicyFor(image: string): string {
  return /:[^/]+$/.test(image) && !/:latest(@|$)/.test(image) ? 'IfNotPresent' : 'Always';
}

/** Null for equal values. */
function firstDifference(from: unknown, to: unknown): YamlPath | null {
  if (!(from instanceof Object && to instanceof Object)) return from === to ? null : [];
  for (const key of Object.keys({ ...to, ...from })) {
    const inner = firstDifference(Reflect.get(from, key), Reflect.get(to, key));
    if (inner !== null) return [Array.isArray(to) ? Number(key) : key, ...inner];
  }
  return null;
}
