/** Where the Services of a running Redis lead. Pure. */

import { isMasterServiceName } from '../expectations/master-service.ts';
import { podSpecOf } from '../kube/resolved/objects.ts';
import { asList, asMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { serviceLabels, serviceSelects } from '../model/kube/label-selector.ts';
import { dataPort, leadsToServers, podOf } from '../source/parts/redis-service.ts';
import { roleServices, servicesByRuntimeLabel } from '../source/parts/services/role-services.ts';
import type { LiveRedis, LiveServer, LiveService } from './reading.ts';

/** The Services that select one of these data servers. */
export function servicesOf(
  objects: readonly KubeObject[],
  data: readonly LiveServer[],
  pods: readonly KubeObject[],
): readonly LiveService[] {
  const specs = new Map(pods.map((pod) => [pod.metadata.name, podSpecOf(pod)]));
  return objects.flatMap((service) => {
    const selected = data.filter(({ pod }) => serviceSelects(service, pod.labels));
    if (selected.length === 0) return [];
    const { clusterIP, sessionAffinity, internalTrafficPolicy, ports } = asMap(service.spec);
    const { name } = service.metadata;
    const names = selected.map(({ pod }) => pod.name);
    return {
      name,
      pods: names,
      namedPods: names.filter((pod) => !specs.has(pod) || specs.get(pod)?.subdomain === name),
      ports: asList(ports).map((one) => Number(asMap(one).port)),
      leadsToData:
        dataPort(service, [...new Set(selected.map(({ workload }) => workload))], objects) !== null,
      isBalanced:
        clusterIP !== 'None' && sessionAffinity !== 'ClientIP' && internalTrafficPolicy !== 'Local',
    };
  });
}

export function shortNamesIn(objects: readonly KubeObject[]): LiveRedis['shortNames'] {
  const specs = objects.map(podSpecOf);
  if (specs.some(({ dnsConfig }) => asList(asMap(dnsConfig).searches).length > 0)) return null;
  const aliases = specs.flatMap(({ hostAliases }) => asList(hostAliases));
  return [
    ...objects.flatMap(({ kind, metadata }) => (kind === 'Service' ? metadata.name : [])),
    ...aliases.flatMap((alias) => asList(asMap(alias).hostnames).map(String)),
  ];
}

/**
 * The Services that should lead to the master alone.
 * A run knows such a Service from a healthy earlier state. Here the selector or the name must show the intent.
 * @param others the pods of the namespace's other Redis set-ups
 */
export function masterServicesOf(
  objects: readonly KubeObject[],
  data: readonly LiveServer[],
  others: readonly { readonly labels: Readonly<Record<string, string>> }[],
): LiveRedis['masterServices'] {
  const pods = data.map(({ pod }) => pod);
  const workloads = [...new Set(data.map(({ workload }) => workload))];
  const selectedBy = (service: KubeObject) =>
    pods.filter(({ labels }) => serviceSelects(service, labels));
  const services = objects
    .filter(({ kind }) => kind === 'Service')
    .filter((service) => !others.some(({ labels }) => serviceSelects(service, labels)));
  const byRole = new Set([
    ...roleServices([...workloads, ...services], null, (one) => selectedBy(one).length < 2),
    ...servicesByRuntimeLabel(objects, pods),
  ]);
  const templates = objects.flatMap((one) => ('template' in asMap(one.spec) ? podOf(one) : []));
  // A release may have the word at the start of all its names.
  const saysMaster = (text: string) => isMasterServiceName(text.split('-').at(-1) ?? '');
  const asksForMaster = (service: KubeObject) =>
    !templates.some(({ metadata }) => serviceSelects(service, metadata?.labels ?? {})) &&
    workloads.some((workload) => {
      const labels = podOf(workload).metadata?.labels ?? {};
      const added = Object.entries(serviceLabels(service) ?? {}).filter(
        ([key, value]) => labels[key] !== value,
      );
      const toAll = { ...service, spec: { ...asMap(service.spec), selector: labels } };
      return (
        added.length > 0 &&
        added.every(([, value]) => !String(value).includes('-') && saysMaster(String(value))) &&
        leadsToServers(toAll, [workload], objects)
      );
    });
  const wanted = services.filter(
    (one) => asksForMaster(one) || (byRole.has(one.metadata.name) && saysMaster(one.metadata.name)),
  );
  return new Map(
    wanted.map((service) => [
      service.metadata.name,
      selectedBy(service)
        .filter(({ ready }) => ready || asMap(service.spec).publishNotReadyAddresses)
        .flatMap(({ ips }) => ips),
    ]),
  );
}
