import { containersIn } from '../../kube/resolved/containers.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { exporterPorts } from '../server/signs.ts';
import { declaredServer, serverContainers, servicePortsOf } from './declared-servers.ts';

/**
 * The names of the containers whose sidecar a workload's server is. They have another image, and
 * no Service offers the server to other pods.
 */
export function sidecarOwners(
  objects: readonly KubeObject[],
  workload: KubeObject,
): readonly string[] {
  const containers = containersIn(workload).filter(({ role }) => role === 'main');
  const server = containers.length > 1 ? declaredServer(objects, workload, false) : null;
  if (server === null || servicePortsOf(objects, workload).includes(server.port)) return [];
  const image = containers.find(({ name }) => name === server.name)?.spec.image;
  const sentinels = serverContainers(objects, workload, 'sentinel');
  const exporters = exporterPorts([workload]);
  return containers
    .filter(({ spec }) => spec.image !== image)
    .map(({ name }) => name)
    .filter((name) => !sentinels.has(name) && !exporters.has(`${workload.metadata.name}/${name}`));
}
