import { isMasterServiceName } from '../../expectations/master-service.ts';
import { podLabelsOf } from '../../kube/object-facts.ts';
import { selectedExactlyBy } from '../../kube/pod-selectors.ts';
import { podTemplatePath } from '../../kube/pod-template.ts';
import { containersIn } from '../../kube/resolved/containers.ts';
import { indexOf } from '../../kube/resolved/objects.ts';
import { isHeadless, podPortOf, portsOf, serviceSpecOf } from '../../kube/service-ports.ts';
import { asMap, valueAt } from '../../model/json-value.ts';
import { compareNames, type KubeObject, sortedByName } from '../../model/kube/kube-object.ts';
import { matchesSelector, serviceSelects } from '../../model/kube/label-selector.ts';
import { isProxyProgram } from '../routes/proxy-program.ts';
import { selectorOf } from '../select/related-objects.ts';
import { busOffset, exporterPorts, redisPort, sentinelPort } from '../server/signs.ts';
import {
  type DeclaredServer,
  declaredSentinel,
  declaredServer,
  serverContainers,
} from './declared-servers.ts';
import { partLabel } from './part.ts';

/**
 * A Service that leads to any server's data port: first one that is named after the master,
 * otherwise one that selects their pods. Next to it there may be Services for metrics, for
 * the cluster bus or for the replicas.
 */
export function redisService(
  objects: readonly KubeObject[],
  redis: readonly KubeObject[],
): ServicePort | null {
  const masters = objects.filter(({ metadata }) => isMasterServiceName(metadata.name));
  const wanted = dataServers(objects);
  const own = serviceOf(masters, redis, wanted);
  const found = own?.leads
    ? own
    : (byRole(masters, redis, objects) ?? serviceOf(objects, redis, wanted));
  return found && { name: found.name, port: found.port };
}

/**
 * The first candidate Service that reaches a server once an operator or a sidecar labels the pod.
 */
function byRole(
  candidates: readonly KubeObject[],
  redis: readonly KubeObject[],
  objects: readonly KubeObject[],
): ServicePort | null {
  const workloads = objects.filter((object) => podTemplatePath(object) !== null);
  for (const service of inOrder(candidates, redis)) {
    if (service.kind !== 'Service' || workloads.some((one) => selects(service, one))) continue;
    const port = dataPort(service, redis, objects);
    if (port !== null) return { name: service.metadata.name, port };
  }
  return null;
}

/** The Service that leads to the Sentinels; null when they have none. */
export function sentinelService(
  objects: readonly KubeObject[],
  sentinels: readonly KubeObject[],
): ServicePort | null {
  const found = serviceOf(objects, sentinels, sentinelsOf(objects));
  return found?.leads ? { name: found.name, port: found.port } : null;
}

/** The servers' workloads in a prepared set-up, and server pods that an operator created. */
export function serversIn(objects: readonly KubeObject[]): readonly KubeObject[] {
  return sortedByName(objects.filter((object) => markedPart(object) === 'redis'));
}

/** The part that a workload's pods are labelled with; null for the user's other workloads. */
export function markedPart(object: KubeObject): string | null {
  const path = podTemplatePath(object);
  if (path === null) return null;
  const part = asMap(valueAt(object, [...path, 'metadata', 'labels']))[partLabel];
  return typeof part === 'string' ? part : null;
}

/**
 * Whether a Service leads to a server's data port, and not to a Sentinel, an exporter or only the
 * cluster bus.
 */
export function leadsToServers(
  service: KubeObject,
  redis: readonly KubeObject[],
  objects: readonly KubeObject[],
): boolean {
  return serviceOf([service], redis, dataServers(objects))?.leads ?? false;
}

/**
 * The port at which a Service leads to a server's data port; null when it does not. Its selector
 * may have more labels than the pod template, because a role label may be added at run time.
 */
export function dataPort(
  service: KubeObject,
  redis: readonly KubeObject[],
  objects: readonly KubeObject[],
): number | null {
  const ports = redis.flatMap((workload) => {
    const found = serviceOf(
      [withTemplateSelector(service, workload)],
      [workload],
      dataServers(objects),
    );
    return found?.leads ? [found.port] : [];
  });
  return ports.length > 0 ? Math.min(...ports) : null;
}

/** The Service without those labels in its selector that the workload's pods may only get later. */
function withTemplateSelector(service: KubeObject, workload: KubeObject): KubeObject {
  const given = podOf(workload).metadata?.labels ?? {};
  const asked = Object.entries(serviceSpecOf(service).selector ?? {});
  // A pod's name selects its StatefulSet even without another label.
  const namesItsPod = asked.some(
    ([label, value]) =>
      label === 'statefulset.kubernetes.io/pod-name' &&
      String(value).replace(/-\d+$/, '') === workload.metadata.name,
  );
  const known = Object.fromEntries(asked.filter(([label]) => label in given));
  const selector = { ...(namesItsPod && given), ...known };
  return { ...service, spec: { ...serviceSpecOf(service), selector } };
}

/** Like `selects`, also for a Service that asks for a role or for a single pod's name. */
export function maySelect(
  objects: readonly KubeObject[],
  service: KubeObject,
  workload: KubeObject,
): boolean {
  if (service.kind !== 'Service') return false;
  const isPlain = objects.some((one) => podTemplatePath(one) !== null && selects(service, one));
  return selects(isPlain ? service : withTemplateSelector(service, workload), workload);
}

function dataServers(objects: readonly KubeObject[]): ServerKind {
  const server = (workload: KubeObject) => declaredServer(objects, workload, true);
  return {
    usual: redisPort,
    server,
    otherPorts: (workload) => [
      declaredSentinel(objects, workload)?.port ?? sentinelPort,
      (server(workload)?.port ?? redisPort) + busOffset,
      ...exporterPorts([workload]).values(),
    ],
  };
}

function sentinelsOf(objects: readonly KubeObject[]): ServerKind {
  return { usual: sentinelPort, server: (workload) => declaredSentinel(objects, workload) };
}

export interface ServicePort {
  readonly name: string;
  readonly port: number;
}

type Server = Pick<DeclaredServer, 'port' | 'isComputed'>;

interface ServerKind {
  readonly usual: number;
  readonly server: (workload: KubeObject) => Server | null;
  /** The pod's ports that belong to something else, even if the server's own is a wrong guess. */
  readonly otherPorts?: (workload: KubeObject) => readonly number[];
}

/** The Service that best leads to the wanted server in these workloads; `leads`: it surely does. */
export function serviceOf(
  objects: readonly KubeObject[],
  redis: readonly KubeObject[],
  wanted: ServerKind,
): (ServicePort & { readonly leads: boolean }) | null {
  const services = inOrder(objects, redis);
  const found = services.flatMap((object) => {
    const selected = redis.filter((workload) => selects(object, workload));
    return portsOf(object)
      .toSorted((a, b) => Number(b.port === wanted.usual) - Number(a.port === wanted.usual))
      .flatMap((entry) => {
        const leads = selected.some(
          (workload) =>
            podPortOf(object, entry.port, workload) ===
            (wanted.server(workload)?.port ?? Number.NaN),
        );
        const mayLead = (workload: KubeObject) =>
          !wanted.otherPorts?.(workload).includes(Number(podPortOf(object, entry.port, workload)));
        const { name } = object.metadata;
        return leads || selected.some(mayLead) ? [{ name, port: entry.port, leads }] : [];
      });
  });
  return (
    found.find(({ leads }) => leads) ?? headlessService(services, redis, wanted) ?? found[0] ?? null
  );
}

/** The Services, by how many of the workloads they select and then by name, never as in the files. */
function inOrder(objects: readonly KubeObject[], workloads: readonly KubeObject[]): KubeObject[] {
  const count = (service: KubeObject): number =>
    workloads.filter((workload) => selects(service, workload)).length;
  return objects
    .filter(({ kind }) => kind === 'Service')
    .sort((a, b) => count(b) - count(a) || compareNames(a.metadata.name, b.metadata.name));
}

/**
 * Clients use a headless Service as a name for the pods and connect to the servers' own port,
 * whether the Service lists it or not.
 */
function headlessService(
  objects: readonly KubeObject[],
  redis: readonly KubeObject[],
  wanted: ServerKind,
): (ServicePort & { readonly leads: boolean }) | null {
  for (const object of objects) {
    if (!isHeadless(object)) continue;
    for (const workload of redis.filter((candidate) => selects(object, candidate))) {
      const server = wanted.server(workload);
      if (server === null) continue;
      const port = headlessPort(object, server, wanted.otherPorts?.(workload) ?? []);
      return { name: object.metadata.name, port, leads: true };
    }
  }
  return null;
}

/** The server's own port or, if a script computes that, the one that the Service lists. */
function headlessPort(
  service: KubeObject,
  { port, isComputed }: Server,
  otherPorts: readonly number[],
): number {
  const listed = portsOf(service).flatMap((entry) =>
    otherPorts.includes(entry.port) ? [] : entry.port,
  );
  return isComputed && !listed.includes(port) ? (listed[0] ?? port) : port;
}

/** A workload whose pods a selector reaches. */
export interface Reached {
  readonly workload: KubeObject;
  /** A pod with several programs is the first of these that it runs. */
  readonly part: 'server' | 'sentinel' | 'proxy' | 'other';
}

/** The workloads, among all, whose pods a Service or a budget selects by their template's labels. */
export function reachedBy(
  objects: readonly KubeObject[],
  owner: KubeObject,
  selector: unknown = selectorOf(owner),
): readonly Reached[] {
  return selectedExactlyBy(indexOf(objects), owner, selector)
    .filter((workload) => matchesSelector(selector, podLabelsOf(workload)))
    .map((workload) => ({
      workload,
      // Few callers ask, and the answer takes a reading of the pod's scripts.
      get part() {
        if (serverContainers(objects, workload, 'data').size > 0) return 'server';
        if (serverContainers(objects, workload, 'sentinel').size > 0) return 'sentinel';
        return containersIn(workload).some(isProxyProgram) ? 'proxy' : 'other';
      },
    }));
}

export function selects(service: KubeObject, workload: KubeObject): boolean {
  return serviceSelects(service, podOf(workload).metadata?.labels ?? {});
}

export function podOf(workload: KubeObject): KubeObject {
  return valueAt(workload, podTemplatePath(workload) ?? []) as KubeObject;
}
