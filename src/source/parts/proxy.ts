import { podTemplatePath } from '../../kube/pod-template.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Setup } from '../setup.ts';
import { neighboursOf, servesNeighbours } from './neighbours.ts';
import { partOf } from './part.ts';
import {
  markedPart,
  podOf,
  portsOf,
  type ServicePort,
  selects,
  serviceOf,
} from './redis-service.ts';
import { redisPort } from './server-container.ts';
import { workloadsOf } from './wanted-pods.ts';

/** The first Service on Redis's port that selects a workload without a server: a proxy. */
export function proxyService(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
): ServicePort | null {
  const neighbours = neighboursOf(objects, servers);
  const others = objects.filter(
    (object) =>
      podTemplatePath(object) !== null &&
      ![...servers, ...neighbours].includes(object) &&
      !servesNeighbours(objects, object, servers),
  );
  const onPort = objects.filter((object) => portsOf(object).some(({ port }) => port === redisPort));
  const found = serviceOf(onPort, others, { usual: redisPort, server: proxyPort });
  return found?.leads && found.port === redisPort ? { name: found.name, port: found.port } : null;
}

/** The proxy among the objects of a run, where the parts are labelled. */
export function proxyOf(objects: readonly KubeObject[]): ServicePort | null {
  const marked = objects.filter((object) => markedPart(object) !== null);
  return proxyService(objects, marked);
}

/** The workloads of the proxy, and of Sentinels in pods of their own. */
export function companionsOf(setup: Pick<Setup, 'objects' | 'selector'>): readonly KubeObject[] {
  const name = proxyOf(setup.objects)?.name;
  const service = setup.objects.find((one) => one.kind === 'Service' && one.metadata.name === name);
  return workloadsOf(setup, 'others').filter(
    (one) =>
      partOf(podOf(one), setup.selector) === 'sentinel' || (service && selects(service, one)),
  );
}

/** A proxy listens on Redis's port if it declares that, or else on the first that it declares. */
function proxyPort(workload: KubeObject): { readonly port: number } | null {
  const { containers = [] } = (podOf(workload).spec ?? {}) as {
    containers?: readonly { ports?: readonly { containerPort: number }[] }[];
  };
  const declared = containers.flatMap(({ ports = [] }) => ports);
  const found = declared.find(({ containerPort }) => containerPort === redisPort) ?? declared[0];
  return found ? { port: found.containerPort } : null;
}
