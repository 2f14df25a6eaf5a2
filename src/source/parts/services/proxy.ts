import { podTemplatePath } from '../../../kube/pod-template.ts';
import { podSpecOf } from '../../../kube/resolved/objects.ts';
import { containersOf } from '../../../kube/resolved/pod.ts';
import { isHeadless, portsOf } from '../../../kube/service-ports.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import { type KubeObject, sortedByName } from '../../../model/kube/kube-object.ts';
import { endsTls, isForWrites, isProxyProgram, listenerOf } from '../../routes/proxy-program.ts';
import { asksSentinels } from '../../routes/route.ts';
import { type ClientSource, routingAround } from '../../routes/routing.ts';
import { declaredPorts, redisPort } from '../../server/signs.ts';
import type { Setup } from '../../setup.ts';
import { partOf } from '../part.ts';
import {
  markedPart,
  podOf,
  reachedBy,
  type ServicePort,
  selects,
  serviceOf,
} from '../redis-service.ts';
import { workloadsOf } from '../wanted-pods.ts';
import { namesServers, neighboursOf, servesNeighbours } from '../workloads.ts';

/**
 * The Service of a proxy: the first on Redis's port that selects a workload without a server, or
 * else one that leads to a known proxy program for these servers, on any port and also in their pods.
 * A Service that selects servers along with other pods comes last.
 * @param among by default the Services that are not named for reads, because those may lead to replicas
 */
export function proxyService(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
  among: readonly KubeObject[] = notForReads(objects),
): ServicePort | null {
  const others = othersOf(objects, servers);
  const isShared = (service: KubeObject) => {
    const reached = reachedBy(objects, service);
    return (
      reached.some(({ workload }) => servers.includes(workload)) &&
      reached.some(({ workload, part }) => others.includes(workload) && part !== 'sentinel')
    );
  };
  const firstOf = (services: readonly KubeObject[]) => {
    const onPort = services.filter((object) =>
      portsOf(object).some((one) => one.port === redisPort && isForWrites([], one)),
    );
    const found = serviceOf(onPort, others, { usual: redisPort, server: proxyPort });
    if (found?.leads && found.port === redisPort) return { name: found.name, port: found.port };
    const ports = writablePorts(objects, servers, services, 'proxy');
    return ports.find(({ port }) => port === redisPort) ?? ports[0] ?? null;
  };
  const services = among.filter(({ kind }) => kind === 'Service');
  const shared = services.filter(isShared);
  // A headless Service that also selects the servers is only their pods' domain.
  return (
    firstOf(services.filter((one) => !shared.includes(one))) ??
    firstOf(shared.filter((one) => !isHeadless(one)))
  );
}

/** A Service's port that may lead to a proxy for these servers, or to the program beside it. */
export function undecidedProxy(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
  among: readonly KubeObject[] = notForReads(objects),
): ServicePort | null {
  return writablePorts(objects, servers, among, 'undecided')[0] ?? null;
}

/** The proxy among the objects of a run, where the parts are labelled. */
export function anyProxyOf(objects: readonly KubeObject[]): ServicePort | null {
  return proxyService(objects, markedIn(objects));
}

/** Like `anyProxyOf`, but only a proxy in its own pods, which a fault can hit without a server. */
export function proxyOf(objects: readonly KubeObject[]): ServicePort | null {
  const proxy = anyProxyOf(objects);
  const isSidecar = behind(objects, proxy).some((one) => markedPart(one) !== null);
  return isSidecar ? null : proxy;
}

/**
 * The proxy that the clients of Sentinels take, by the Service that one of them names. Null if the
 * manifests do not show that it leads to these servers, if it wants TLS, or if the clients ask the
 * Sentinels themselves.
 */
export function clientsProxy(
  { objects, leftOut = [] }: Omit<ClientSource, 'redis'>,
  servers: readonly KubeObject[],
): ServicePort | null {
  const first = proxyService(objects, servers);
  if (first === null) return null;
  const clients = routingAround({ objects, leftOut, redis: servers }).clients.filter(
    ({ role }) => role === 'app',
  );
  const addresses = clients.flatMap(({ routes }) => routes).flatMap((route) => route.addresses);
  const named = notForReads(objects).filter((one) =>
    addresses.some(({ service }) => service === one),
  );
  const ofClients = proxyService(objects, servers, named);
  if (ofClients === null && clients.some(asksSentinels)) return null;
  const { name, port: usual } = ofClients ?? first;
  const own = behind(objects, { name, port: usual });
  if (!own.some((one) => servers.includes(one) || namesServers(objects, one, servers))) return null;
  const service = objects.filter((one) => one.kind === 'Service' && one.metadata.name === name);
  const writable = writablePorts(objects, servers, service, 'proxy').map(({ port }) => port);
  const isNamed = (port: number): boolean =>
    addresses.some(
      (one) => one.service?.metadata.name === name && one.portSetting && one.port === port,
    );
  const port = [usual, ...writable].find(isNamed) ?? usual;
  const entry = service.flatMap(portsOf).find((one) => one.port === port) ?? { port };
  return own.some((one) => endsTls(containersOf(objects, one), entry)) ? null : { name, port };
}

/** The workloads of the proxy, and of Sentinels in pods of their own. */
export function companionsOf(setup: Pick<Setup, 'objects' | 'selector'>): readonly KubeObject[] {
  const ofProxy = behind(setup.objects, proxyOf(setup.objects));
  return workloadsOf(setup, 'others').filter(
    (one) => partOf(podOf(one), setup.selector) === 'sentinel' || ofProxy.includes(one),
  );
}

function markedIn(objects: readonly KubeObject[]): readonly KubeObject[] {
  return objects.filter((object) => markedPart(object) !== null);
}

/** The workloads that the proxy's Service selects. */
export function behind(
  objects: readonly KubeObject[],
  proxy: ServicePort | null,
): readonly KubeObject[] {
  const service = objects.find(
    (one) => one.kind === 'Service' && one.metadata.name === proxy?.name,
  );
  return service ? reachedBy(objects, service).map(({ workload }) => workload) : [];
}

function notForReads(objects: readonly KubeObject[]): readonly KubeObject[] {
  return objects.filter(({ metadata }) => !forReads.test(metadata.name));
}

const forReads = /(^|-)(read(only|er|s)?|replicas?|slaves?|ro)$/;

/** The write ports of the Services in `among` that select a known proxy's pods, filtered by `listener`. */
function writablePorts(
  objects: readonly KubeObject[],
  servers: readonly KubeObject[],
  among: readonly KubeObject[],
  listener: 'proxy' | 'undecided',
): readonly ServicePort[] {
  const holders = [...othersOf(objects, servers), ...servers]
    .map((workload) => ({ workload, pod: containersOf(objects, workload) }))
    .filter(({ pod }) => pod.some(isProxyProgram))
    .filter(({ workload: one }) => servers.includes(one) || namesServers(objects, one, servers));
  const portsAt = (service: KubeObject, { workload, pod }: (typeof holders)[number]) => {
    if (!selects(service, workload)) return [];
    return portsOf(service).filter(
      (one) =>
        isForWrites(pod, one) && listenerOf(pod, one, servers.includes(workload)) === listener,
    );
  };
  return sortedByName(among)
    .toSorted((a, b) => Number(isHeadless(a)) - Number(isHeadless(b)))
    .flatMap((service) =>
      holders
        .flatMap((holder) => portsAt(service, holder))
        .map(({ port }) => ({ name: service.metadata.name, port })),
    );
}

/** The workloads without a server that do not belong to another set-up. */
function othersOf(objects: readonly KubeObject[], servers: readonly KubeObject[]): KubeObject[] {
  const neighbours = neighboursOf(objects, servers);
  return objects.filter(
    (object) =>
      podTemplatePath(object) !== null &&
      ![...servers, ...neighbours].includes(object) &&
      !servesNeighbours(objects, object, servers),
  );
}

/** A proxy listens on Redis's port if it declares that, or else on the first that it declares. */
function proxyPort(workload: KubeObject): { readonly port: number } | null {
  const declared = asList(podSpecOf(workload).containers).map(asMap).flatMap(declaredPorts);
  const port = declared.includes(redisPort) ? redisPort : declared[0];
  return port === undefined ? null : { port };
}
