import { podTemplatePath } from '../../kube/pod-template.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { isConfiguredWith } from '../routes/hosts.ts';
import { serverContainers } from './declared-servers.ts';
import { maySelect } from './redis-service.ts';

/** The workloads with a data server that are not among `servers`. */
export function neighboursOf(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): KubeObject[] {
  return objects.filter(
    (object) =>
      podTemplatePath(object) !== null &&
      !servers.includes(object) &&
      serverContainers(objects, object, 'data').size > 0,
  );
}

/**
 * Whether a proxy or a Sentinel belongs to another set-up: it is configured with the host name of
 * other data servers, and with none of `servers`.
 */
export function servesNeighbours(
  objects: readonly KubeObject[],
  workload: KubeObject,
  servers: readonly KubeObject[],
): boolean {
  return (
    namesServers(objects, workload, neighboursOf(objects, [...servers, workload])) &&
    !namesServers(objects, workload, servers)
  );
}

/** Whether a workload is configured with a host name of one of these servers. */
export function namesServers(
  objects: readonly KubeObject[],
  workload: KubeObject,
  servers: readonly KubeObject[],
): boolean {
  return isConfiguredWith(
    objects,
    workload,
    servers.flatMap((server) => hostNamesOf(objects, server)),
  );
}

export function hostNamesOf(objects: readonly KubeObject[], server: KubeObject): readonly string[] {
  const services = objects.filter((service) => maySelect(objects, service, server));
  return [server, ...services].map(({ metadata }) => metadata.name);
}
