import { isIPv4 } from 'node:net';
import { asList, asMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { isCustomResource } from './scope.ts';

/**
 * The outside addresses that a Service declares as its own. An operator's resource may pass the
 * same fields on to its Services, from any depth.
 */
export function ownAddressesOf(object: KubeObject): readonly string[] {
  if (object.kind !== 'Service') return isCustomResource(object) ? addressesIn(object.spec) : [];
  const { type, externalIPs } = asMap(object.spec);
  return addressesIn(type === 'LoadBalancer' ? [object.metadata, object.spec] : { externalIPs });
}

function addressesIn(value: unknown): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  const { loadBalancerIP, externalIPs, annotations } = asMap(value);
  // Each load balancer has an annotation of its own, so the value decides and not the name.
  const own = [loadBalancerIP, ...asList(externalIPs), ...Object.values(asMap(annotations))]
    .flatMap((text) => (typeof text === 'string' ? text.trim().split(/\s*,\s*/) : []))
    .filter((text) => isIPv4(text) && !/^(0|127|169\.254)\./.test(text));
  return [...new Set([...own, ...Object.values(value).flatMap(addressesIn)])];
}
