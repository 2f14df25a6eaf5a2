import type { ProbePlan, UrlTarget } from '../../../model/application/probes/probe.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { addressOf, type ProbedSetup } from '../../../source/probe-targets.ts';

/** Where each ready pod takes a URL's requests, by the pod's name. */
export type Endpoints = ReadonlyMap<string, { readonly ip: string; readonly port: number }>;

/** Reads a URL's endpoints from the namespace's EndpointSlices. Only pods count. */
export function endpointsOf(
  probe: ProbePlan,
  target: UrlTarget,
  setup: ProbedSetup,
  slices: readonly KubeObject[],
): Endpoints {
  const address = addressOf(probe, target, setup);
  const [name] = address.host.split('.');
  const service = setup.objects.find((one) => one.kind === 'Service' && one.metadata.name === name);
  const { clusterIP, ports } = asMap(service?.spec);
  const declared = asList(ports)
    .map(asMap)
    .find(({ port, protocol }) => port === address.port && (protocol ?? 'TCP') === 'TCP');
  const entries = slices
    .filter(({ metadata }) => metadata.labels?.['kubernetes.io/service-name'] === name)
    // Of a pod's two addresses the later one is kept, and more apps listen on IPv4.
    .sort((a, b) => Number(a.addressType === 'IPv4') - Number(b.addressType === 'IPv4'))
    .flatMap((slice) => {
      const mapped = asList(slice.ports)
        .map(asMap)
        .find((one) => (one.name ?? '') === (declared?.name ?? ''));
      const port = clusterIP === 'None' ? address.port : mapped?.port;
      if (typeof port !== 'number') return [];
      return asList(slice.endpoints).flatMap((endpoint) => {
        const { addresses, conditions, targetRef } = asMap(endpoint);
        const [ip] = asList(addresses);
        const pod = asMap(targetRef);
        const isReadyPod = asMap(conditions).ready !== false && pod.kind === 'Pod';
        return isReadyPod && typeof ip === 'string'
          ? [[String(pod.name), { ip, port }] as const]
          : [];
      });
    });
  return new Map(entries);
}
