/** Where the Services of a running Redis lead. Pure. */

import { isMasterServiceName } from '../expectations/master-service.ts';
import { asMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { serviceLabels, serviceSelects } from '../model/kube/label-selector.ts';
import { dataPort, leadsToServers, podOf } from '../source/parts/redis-service.ts';
import { roleServices, servicesByRuntimeLabel } from '../source/parts/services/role-services.ts';
import type { LiveRedis, LiveServer, LiveService } from './reading.ts';

/** The Services that select one of these data servers. */
export function servicesOf(
  objects: readonly KubeObject[],
  data: readonly LiveServer[],
): readonly LiveService[] {
  return objects.flatMap((service) => {
    const selected = data.filter(({ pod }) => serviceSelects(service, pod.labels));
    if (selected.length === 0) return [];
    const { clusterIP, sessionAffinity, internalTrafficPolicy } = asMap(service.spec);
    return {
      name: service.metadata.name,
      pods: selected.map(({ pod }) => pod.name),
      leadsToData:
        dataPort(service, [...new Set(selected.map(({ workload }) => workload))], objects) !== null,
      isBalanced:
        clusterIP !== 'None' && sessionAffinity !== 'ClientIP' && internalTrafficPolicy !== 'Local',
    };
  });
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
