import { asList, asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube-object.ts';
import { generatorPart, partLabel } from '../servers/part.ts';

const apiVersion = 'networking.k8s.io/v1';
const kind = 'NetworkPolicy';
const ourPods = {
  matchExpressions: [
    { key: partLabel, operator: 'In', values: ['app', 'observer', generatorPart] },
  ],
};

/**
 * A user's NetworkPolicy admits their clients, but not the observer, the built-in app or the load
 * generators. Policies are additive, so these admit ours to the same pods and change nothing for
 * other traffic.
 * @param app the LoadBalancer of the user's app, when the load has to be admitted to its pods too
 */
export function harnessNetworkPolicies(
  userObjects: readonly KubeObject[],
  app: KubeObject | null = null,
): KubeObject[] {
  const policies = userObjects.filter((object) => object.kind === kind);
  if (policies.length === 0) return [];
  const ingressPolicies = policies.flatMap(({ metadata, spec }, index): KubeObject[] => {
    const { podSelector = {}, policyTypes = ['Ingress'] } = asMap(spec);
    if (!(policyTypes as readonly string[]).includes('Ingress')) return [];
    const ingress = [{ from: [{ podSelector: ourPods }] }];
    return [
      {
        apiVersion,
        kind,
        metadata: { ...namespaceOnly(metadata), name: `rkc-door-${index}` },
        spec: { podSelector, policyTypes: ['Ingress'], ingress },
      },
      ...(app === null
        ? []
        : [
            {
              apiVersion,
              kind,
              metadata: { ...namespaceOnly(metadata), name: `rkc-load-${index}` },
              spec: admittingLoad(podSelector, app),
            },
          ]),
    ];
  });
  const own = {
    apiVersion,
    kind,
    metadata: { name: 'rkc-own' },
    spec: { podSelector: ourPods, policyTypes: ['Ingress', 'Egress'], ingress: [{}], egress: [{}] },
  };
  return [...ingressPolicies, own];
}

/**
 * A policy sees the load with its address outside the cluster, so the Service's ports are opened to
 * any source. It selects only those pods of the app that the user's policy isolates already,
 * because selecting another pod would close its other ports.
 */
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

/** The policy's own namespace, where it names one. */
function namespaceOnly({
  namespace,
}: KubeObject['metadata']): Pick<KubeObject['metadata'], 'namespace'> {
  return namespace === undefined ? {} : { namespace };
}
