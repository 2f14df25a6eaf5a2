import { podTemplatePath } from '../../kube/pod-template.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serverContainers } from './declared-servers.ts';
import { mentions, textOf } from './mentions.ts';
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
  const text = textOf(objects, workload);
  const isNamed = (server: KubeObject) => {
    const hosts = [server, ...objects.filter((service) => maySelect(objects, service, server))];
    return mentions(
      text,
      hosts.map(({ metadata }) => metadata.name),
    );
  };
  return neighboursOf(objects, [...servers, workload]).some(isNamed) && !servers.some(isNamed);
}
