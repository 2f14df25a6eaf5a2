import { UsageError } from '../../../model/errors.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Plan } from '../../../model/plan.ts';
import { didYouMean } from '../../../model/text/suggestion.ts';
import { portsToTry } from '../../../workload/service-ports.ts';

/**
 * The Service of the user's app; null when the manifests contain none.
 * @throws UsageError when the plan names a Service or port that is not in the manifests
 */
export function userAppService(
  userObjects: readonly KubeObject[],
  name: string,
  load: Plan['load'],
): KubeObject | null {
  const services = userObjects.filter(({ kind }) => kind === 'Service');
  const service = services.find(({ metadata }) => metadata.name === name);
  if (!service) {
    if (load.service === null) return null;
    const names = services.map(({ metadata }) => metadata.name);
    throw new UsageError(
      `--service ${name}: the manifests contain no such Service${didYouMean(name, names)} (there are: ${names.join(', ') || 'none'})`,
    );
  }
  portsToTry(service, load.port);
  return service;
}

/** Names of Services are DNS labels. */
const maxNameLength = 63;
const suffix = '-rkc-load';

/**
 * The load enters through a LoadBalancer. For an app that is exposed in another way (an Ingress, a
 * gateway, a node port), this builds one that selects the same pods.
 * @returns null when the app's Service is a LoadBalancer itself
 * @throws UsageError for a Service that leads to no pods or has no ports
 */
export function loadEntry(service: KubeObject): KubeObject | null {
  const { type = 'ClusterIP', selector, ports } = asMap(service.spec);
  if (type === 'LoadBalancer') return null;
  const { name, labels } = service.metadata;
  if (type === 'ExternalName' || Object.keys(asMap(selector)).length === 0) {
    throw new UsageError(
      `Service ${name} selects no pods, so it does not lead to the app; name the Service that does: --service NAME`,
    );
  }
  // A headless Service may omit its ports.
  if (!Array.isArray(ports) || ports.length === 0) {
    throw new UsageError(
      `Service ${name} lists no ports, so the app's port is unknown: add its port, or name another Service: --service NAME`,
    );
  }
  return {
    apiVersion: 'v1',
    kind: 'Service',
    metadata: {
      name: `${name.slice(0, maxNameLength - suffix.length)}${suffix}`,
      ...(labels === undefined ? {} : { labels }),
    },
    spec: {
      type: 'LoadBalancer',
      selector,
      ports: (ports as readonly Port[]).map(({ nodePort: _, ...port }) => port),
    },
  };
}

interface Port {
  readonly nodePort?: number;
}
