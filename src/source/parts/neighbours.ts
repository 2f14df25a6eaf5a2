import { podTemplatePath } from '../../kube/pod-template.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { scriptedServers } from './declared-servers.ts';
import { mentions, textOf } from './mentions.ts';
import { maySelect, podOf } from './redis-service.ts';
import { runsServer } from './server-container.ts';

/** The workloads with a data server that are not among `servers`. */
export function neighboursOf(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): KubeObject[] {
  return objects.filter(
    (object) =>
      podTemplatePath(object) !== null &&
      !servers.includes(object) &&
      (runsServer(podOf(object)) || scriptedServers(objects, object).size > 0),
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
