import { podTemplatePath } from '../../../kube/pod-template.ts';
import { asMap, valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube-object.ts';
import { isCalledMasters } from '../../../rules/master-service.ts';
import { mentions, textOf } from '../../find/mentions.ts';
import {
  scriptedServers,
  type WrittenServer,
  writtenSentinel,
  writtenServer,
} from '../../find/written-servers.ts';
import { partLabel } from './part.ts';
import { redisPort, runsServer, sentinelPort } from './server-container.ts';

/**
 * The Service that leads to the servers' data port: first one that is named after the master,
 * otherwise the first that selects their pods. Next to it there may be Services for metrics, for
 * the cluster bus or for the replicas.
 */
export function redisService(
  theirs: readonly KubeObject[],
  redis: readonly KubeObject[],
): ServicePort | null {
  const masters = theirs.filter(({ metadata }) => isCalledMasters(metadata.name));
  const wanted = dataServers(theirs);
  const own = serviceOf(masters, redis, wanted);
  const found = own?.leads
    ? own
    : (byRole(masters, redis, theirs) ?? serviceOf(theirs, redis, wanted));
  return found && { name: found.name, port: found.port };
}

/** The first of these that leads to a server once an operator or a sidecar has labelled its pod. */
function byRole(
  candidates: readonly KubeObject[],
  redis: readonly KubeObject[],
  theirs: readonly KubeObject[],
): ServicePort | null {
  const workloads = theirs.filter((object) => podTemplatePath(object) !== null);
  for (const service of candidates) {
    if (service.kind !== 'Service' || workloads.some((one) => selects(service, one))) continue;
    const port = dataPort(service, redis, theirs);
    if (port !== null) return { name: service.metadata.name, port };
  }
  return null;
}

/** The same for the Sentinels. Without such a Service nobody can ask them. */
export function sentinelService(
  theirs: readonly KubeObject[],
  sentinels: readonly KubeObject[],
): ServicePort | null {
  const found = serviceOf(theirs, sentinels, sentinelsOf(theirs));
  return found?.leads ? { name: found.name, port: found.port } : null;
}

/**
 * The first Service on Redis's port that leads to a workload without a server: a proxy in front of
 * the servers.
 */
export function proxyService(
  theirs: readonly KubeObject[],
  servers: readonly KubeObject[],
): ServicePort | null {
  const neighbours = neighboursOf(theirs, servers);
  const others = theirs.filter(
    (object) =>
      podTemplatePath(object) !== null &&
      ![...servers, ...neighbours].includes(object) &&
      !servesNeighbours(theirs, object, servers),
  );
  const onPort = theirs.filter((object) => portsOf(object).some(({ port }) => port === redisPort));
  const found = serviceOf(onPort, others, { usual: redisPort, server: proxyPort });
  return found?.leads && found.port === redisPort ? { name: found.name, port: found.port } : null;
}

/** The workloads with a data server that are not among `servers`. */
function neighboursOf(theirs: readonly KubeObject[], servers: readonly KubeObject[]): KubeObject[] {
  return theirs.filter(
    (object) =>
      podTemplatePath(object) !== null &&
      !servers.includes(object) &&
      (runsServer(podOf(object)) || scriptedServers(theirs, object).size > 0),
  );
}

/**
 * Whether a proxy or a Sentinel belongs to another set-up: it is configured with the host name of
 * other data servers, and with none of `servers`.
 */
export function servesNeighbours(
  theirs: readonly KubeObject[],
  workload: KubeObject,
  servers: readonly KubeObject[],
): boolean {
  const text = textOf(theirs, workload);
  const isNamed = (server: KubeObject) => {
    const hosts = [server, ...theirs.filter((service) => selects(service, server))];
    return mentions(
      text,
      hosts.map(({ metadata }) => metadata.name),
    );
  };
  return neighboursOf(theirs, servers).some(isNamed) && !servers.some(isNamed);
}

/** The proxy among the objects of a run, where the parts are labelled. */
export function proxyOf(objects: readonly KubeObject[]): ServicePort | null {
  const marked = objects.filter((object) => markedPart(object) !== null);
  return proxyService(objects, marked);
}

/**
 * The workloads that create the servers' pods, and pods that somebody else created, as the set-up
 * was prepared.
 */
export function serversIn(objects: readonly KubeObject[]): readonly KubeObject[] {
  return objects.filter((object) => markedPart(object) === 'redis');
}

/** The part that a workload's pods are labelled with; null for the user's other workloads. */
export function markedPart(object: KubeObject): string | null {
  const path = podTemplatePath(object);
  if (path === null) return null;
  const part = asMap(valueAt(object, [...path, 'metadata', 'labels']))[partLabel];
  return typeof part === 'string' ? part : null;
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

/**
 * Whether a Service leads to a server's data port, and not to a Sentinel, an exporter or only the
 * cluster bus.
 */
export function leadsToServers(
  service: KubeObject,
  redis: readonly KubeObject[],
  theirs: readonly KubeObject[],
): boolean {
  return serviceOf([service], redis, dataServers(theirs))?.leads ?? false;
}

/**
 * The port at which a Service leads to a server's data port; null when it does not. Its selector
 * may ask for more labels than the pod template has, because somebody may add the server's role
 * while it runs.
 */
export function dataPort(
  service: KubeObject,
  redis: readonly KubeObject[],
  theirs: readonly KubeObject[],
): number | null {
  const ports = redis.flatMap((workload) => {
    const given = podOf(workload).metadata?.labels ?? {};
    const asked = Object.entries((service.spec as ServiceSpec).selector ?? {});
    const selector = Object.fromEntries(asked.filter(([label]) => label in given));
    const byTemplate = { ...service, spec: { ...(service.spec as ServiceSpec), selector } };
    const found = serviceOf([byTemplate], [workload], dataServers(theirs));
    return found?.leads ? [found.port] : [];
  });
  return ports[0] ?? null;
}

function dataServers(theirs: readonly KubeObject[]): Wanted {
  return { usual: redisPort, server: (workload) => writtenServer(theirs, workload, true) };
}

function sentinelsOf(theirs: readonly KubeObject[]): Wanted {
  return { usual: sentinelPort, server: (workload) => writtenSentinel(theirs, workload) };
}

export interface ServicePort {
  readonly name: string;
  readonly port: number;
}

type Server = Pick<WrittenServer, 'port' | 'isMade'>;

interface Wanted {
  readonly usual: number;
  readonly server: (workload: KubeObject) => Server | null;
}

function serviceOf(
  theirs: readonly KubeObject[],
  redis: readonly KubeObject[],
  wanted: Wanted,
): (ServicePort & { readonly leads: boolean }) | null {
  const found = theirs.flatMap((object) => {
    const selected = redis.filter((workload) => selects(object, workload));
    return portsOf(object)
      .toSorted((a, b) => Number(b.port === wanted.usual) - Number(a.port === wanted.usual))
      .flatMap((entry) => {
        const leads = selected.some((workload) => leadsToServer(object, entry, workload, wanted));
        const { name } = object.metadata;
        return selected.length > 0 ? [{ name, port: entry.port, leads }] : [];
      });
  });
  return found.find(({ leads }) => leads) ?? straight(theirs, redis, wanted) ?? found[0] ?? null;
}

/**
 * Clients use a headless Service as a name for the pods and connect to the servers' own port,
 * whether the Service lists it or not.
 */
function straight(
  theirs: readonly KubeObject[],
  redis: readonly KubeObject[],
  wanted: Wanted,
): (ServicePort & { readonly leads: boolean }) | null {
  for (const object of theirs) {
    if (!isHeadless(object)) continue;
    const server = redis
      .filter((workload) => selects(object, workload))
      .map((workload) => wanted.server(workload))
      .find((one) => one !== null);
    if (server) {
      const port = straightPort(object, server);
      return { name: object.metadata.name, port, leads: true };
    }
  }
  return null;
}

/**
 * The server's own port. If a script computes that port, the Service may still list the result.
 */
function straightPort(service: KubeObject, { port, isMade }: Server): number {
  const listed = portsOf(service).map((entry) => entry.port);
  return isMade && !listed.includes(port) ? (listed[0] ?? port) : port;
}

interface ServiceEntry {
  readonly port: number;
  readonly targetPort?: number | string;
}

interface ServiceSpec {
  readonly type?: string;
  readonly clusterIP?: string;
  readonly selector?: Readonly<Record<string, string>>;
  readonly ports?: readonly ServiceEntry[];
}

function portsOf({ kind, spec }: KubeObject): readonly ServiceEntry[] {
  return kind === 'Service' ? ((spec as ServiceSpec).ports ?? []) : [];
}

/** An ExternalName Service points to another host, even if it has a selector. */
export function selects({ kind, spec }: KubeObject, workload: KubeObject): boolean {
  if (kind !== 'Service') return false;
  const { selector = {}, type } = (spec ?? {}) as ServiceSpec;
  const labels = podOf(workload).metadata?.labels ?? {};
  const wanted = Object.entries(selector);
  return (
    type !== 'ExternalName' &&
    wanted.length > 0 &&
    wanted.every(([key, value]) => labels[key] === value)
  );
}

/**
 * A headless Service leads straight to the pods, so its own port counts and not its target port.
 */
function leadsToServer(
  service: KubeObject,
  { port, targetPort = port }: ServiceEntry,
  workload: KubeObject,
  wanted: Wanted,
): boolean {
  const pod = podOf(workload);
  const server = wanted.server(workload);
  if (server === null) return false;
  if (isHeadless(service)) return port === server.port;
  if (typeof targetPort === 'number') return targetPort === server.port;
  const { containers = [] } = (pod.spec ?? {}) as {
    containers?: readonly {
      ports?: readonly { name?: string; containerPort: number }[];
    }[];
  };
  return containers.some(({ ports = [] }) =>
    ports.some(({ name, containerPort }) => name === targetPort && containerPort === server.port),
  );
}

function isHeadless({ kind, spec }: KubeObject): boolean {
  return kind === 'Service' && (spec as ServiceSpec).clusterIP === 'None';
}

function podOf(workload: KubeObject): KubeObject {
  return valueAt(workload, podTemplatePath(workload) ?? []) as KubeObject;
}
