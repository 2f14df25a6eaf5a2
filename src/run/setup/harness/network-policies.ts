import { createHash } from 'node:crypto';
import { withSourceOf } from '../../../kube/manifest-source.ts';
import { asList, asMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube-object.ts';
import { generatorPart, partLabel } from '../servers/part.ts';

const apiVersion = 'networking.k8s.io/v1';
const kind = 'NetworkPolicy';
const ourPods = {
  matchExpressions: [
    { key: partLabel, operator: 'In', values: ['app', 'observer', generatorPart] },
  ],
};
const fromOurPods = { from: [{ podSelector: ourPods }] };
/** Has the name of a policy for the load, so that it can be removed alone. */
const loadPolicyLabel = 'redis-k8s-chaos/load-policy';

/**
 * A user's NetworkPolicy with one more rule, which admits the observer, the built-in app and the
 * load generators; any other object as it is. A policy of our own would isolate the same pods
 * whenever the user's is not there: before Helm creates it, and after an upgrade drops it.
 */
export function admittingOurPods(object: KubeObject): KubeObject {
  if (!isolatesIngress(object)) return object;
  const spec = asMap(object.spec);
  const ingress = [...asList(spec.ingress), fromOurPods];
  return withSourceOf({ ...object, spec: { ...spec, ingress } }, object);
}

/** For an existing set-up, whose policies we must not change: one of ours beside each of them. */
export function doorPolicies(userObjects: readonly KubeObject[]): KubeObject[] {
  return userObjects.filter(isolatesIngress).map((policy, index) => ({
    apiVersion,
    kind,
    metadata: { name: `rkc-door-${index}` },
    spec: { podSelector: selectorOf(policy), policyTypes: ['Ingress'], ingress: [fromOurPods] },
  }));
}

/** Exempts our pods from the user's policies. It allows everything, so it isolates nothing. */
export function ownPodsPolicies(userObjects: readonly KubeObject[]): KubeObject[] {
  if (!userObjects.some(isPolicy)) return [];
  const policyTypes = ['Ingress', 'Egress'];
  const spec = { podSelector: ourPods, policyTypes, ingress: [{}], egress: [{}] };
  return [{ apiVersion, kind, metadata: { name: 'rkc-own' }, spec }];
}

/**
 * A policy sees the load with its address outside the cluster, so the Service's ports are opened to
 * any source. These select only those pods of the app that the user's policies isolate already,
 * because selecting another pod would close its other ports. Equal policies have equal names.
 * @param app the LoadBalancer of the user's app; null when the load need not be admitted
 */
export function loadPolicies(
  userObjects: readonly KubeObject[],
  app: KubeObject | null,
): KubeObject[] {
  if (app === null) return [];
  const lasting = userObjects.filter(isolatesIngress).filter((policy) => !isBriefHook(policy));
  const byName = lasting.map((policy): [string, KubeObject] => {
    const spec = admittingLoad(selectorOf(policy), app);
    const digest = createHash('sha256').update(JSON.stringify(spec)).digest('hex');
    const name = `rkc-load-${digest.slice(0, 10)}`;
    const metadata = { name, labels: { [loadPolicyLabel]: name } };
    return [name, { apiVersion, kind, metadata, spec }];
  });
  return [...new Map(byName).values()];
}

/** The policy with a rule that allows all ingress, so that it isolates none of its pods. */
export function allowingAll(policy: KubeObject): KubeObject {
  return { ...policy, spec: { ...asMap(policy.spec), ingress: [{}] } };
}

/** The label selector for exactly these policies of `loadPolicies`. */
export function loadPolicySelector(policies: readonly KubeObject[]): string {
  return `${loadPolicyLabel} in (${policies.map(({ metadata }) => metadata.name).join(',')})`;
}

function admittingLoad(isolated: unknown, app: KubeObject) {
  const { selector, ports } = asMap(app.spec);
  const matchExpressions = [
    ...asList(asMap(isolated).matchExpressions),
    ...Object.entries(asMap(selector)).map(([key, value]) => ({
      key,
      operator: 'In',
      values: [value],
    })),
  ];
  const targets = asList(ports)
    .map(asMap)
    .map(({ port, targetPort = port, protocol = 'TCP' }) => ({ protocol, port: targetPort }));
  return {
    podSelector: { ...asMap(isolated), matchExpressions },
    policyTypes: ['Ingress'],
    ingress: [{ ports: targets }],
  };
}

/** Calico and Antrea have kinds of the same name, with other fields. */
function isPolicy(object: KubeObject): boolean {
  return object.kind === kind && object.apiVersion === apiVersion;
}

/** The API server adds `Ingress` to an empty list of types. */
function isolatesIngress(object: KubeObject): boolean {
  const types = asList(asMap(object.spec).policyTypes);
  return isPolicy(object) && (types.length === 0 || types.includes('Ingress'));
}

function selectorOf(policy: KubeObject): unknown {
  return asMap(policy.spec).podSelector ?? {};
}

/** Helm deletes such a hook as soon as the hooks of its event have run. */
function isBriefHook(object: KubeObject): boolean {
  const deletion = valueAt(object, ['metadata', 'annotations', 'helm.sh/hook-delete-policy']);
  return typeof deletion === 'string' && deletion.includes('hook-succeeded');
}
