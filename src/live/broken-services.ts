/** The first step of a write: whether the Services for a running Redis reach it. Pure. */

import { containersIn, keepsRunning } from '../kube/resolved/containers.ts';
import { isWorkload } from '../kube/resolved/objects.ts';
import {
  containerPortsOf,
  isHeadless,
  type PortEntry,
  portNumber,
  portsOf,
  serviceSpecOf,
} from '../kube/service-ports.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { serviceLabels, serviceSelects } from '../model/kube/label-selector.ts';
import { maySelect, selects } from '../source/parts/redis-service.ts';
import { servicesOfClients } from '../source/routes/routing.ts';
import type { BrokenService, LiveServer } from './reading.ts';

/** The port at which the server was asked, and those that its INFO names. */
export function listeningPorts({ view, state }: LiveServer): readonly number[] {
  const told = [...(state?.first ?? [])].flatMap(([field, value]) =>
    /^(tcp_port|listener\d+)$/.test(field) ? value : [],
  );
  return [view.address, ...told].flatMap(
    (text) => Number(/(?:^|:|port=)(\d+)$/.exec(text)?.[1]) || [],
  );
}

/**
 * @param otherPods the namespace's pods that are none of these servers'
 * @param masterServices have a rule of their own
 */
export function brokenServicesOf(
  objects: readonly KubeObject[],
  servers: readonly LiveServer[],
  otherPods: readonly { readonly labels: Readonly<Record<string, string>> }[],
  masterServices: ReadonlyMap<string, unknown>,
): readonly BrokenService[] {
  // Where no server answers, the Services are not the first thing to repair.
  if (!servers.some(({ view }) => view.status === 'ok')) return [];
  return objects.flatMap((service) => {
    const { name } = service.metadata;
    const isOthers = otherPods.some(({ labels }) => serviceSelects(service, labels));
    if (!serviceLabels(service) || isOthers || masterServices.has(name)) return [];
    const selected = servers.filter(({ pod }) => serviceSelects(service, pod.labels));
    const flaw =
      selected.length === 0
        ? selectorFlaw(objects, service, servers)
        : (portFlaw(service, selected) ?? readinessFlaw(service, selected, servers));
    return flaw ? { ...flaw, text: `Service ${name} ${flaw.text}` } : [];
  });
}

function leadsTo({ targetPort }: PortEntry, server: LiveServer): boolean {
  return listeningPorts(server).includes(portNumber(server.workload, targetPort) ?? 0);
}

const isMaster = ({ view }: LiveServer): boolean => view.server?.replication.role === 'master';

/** Only a port shows what a Service without pods is for. Proxies and other products use Redis's port too. */
function selectorFlaw(
  objects: readonly KubeObject[],
  service: KubeObject,
  servers: readonly LiveServer[],
): BrokenService | null {
  const meant = servers.filter((server) => portsOf(service).some((one) => leadsTo(one, server)));
  const isScaledDown = objects.some((one) => isWorkload(one) && selects(service, one));
  if (meant.length === 0 || isScaledDown) return null;
  const labels = serviceLabels(service) ?? {};
  const data = meant.filter(({ kind }) => kind === 'data');
  // A Service for one role or one pod is rightly empty while nobody has that role or name.
  const isPartial = data.length > 0 || 'statefulset.kubernetes.io/pod-name' in labels;
  if (isPartial && meant.some(({ workload }) => maySelect(objects, service, workload))) return null;
  const text = `selects no pod, with ${Object.entries(labels)
    .map((one) => one.join('='))
    .join(',')}`;
  if (data.length < meant.length) return { text, isSure: true };
  const leadsToMaster = (other: KubeObject): boolean =>
    !isHeadless(other) &&
    data
      .filter((server) => isMaster(server) && serviceSelects(other, server.pod.labels))
      .some((server) => portsOf(other).some((one) => leadsTo(one, server)));
  const redis = [...new Set(data.map(({ workload }) => workload))];
  const isNamed = servicesOfClients({ objects, redis }).some(
    (one) => one.service === service.metadata.name,
  );
  return isNamed || !objects.some(leadsToMaster) ? { text, isSure: isNamed } : null;
}

/** A sidecar may listen on a port that it does not declare, above all if it declares none. */
function portFlaw(service: KubeObject, selected: readonly LiveServer[]): BrokenService | null {
  if (isHeadless(service)) return null;
  const sidecars = selected
    .flatMap(({ workload }) => containersIn(workload).filter(keepsRunning))
    .filter(({ name }) => !selected.some(({ container }) => container === name));
  const mayAnswer = ({ targetPort }: PortEntry, server: LiveServer): boolean => {
    const port = portNumber(server.workload, targetPort);
    if (port === undefined) return false;
    const declared = containerPortsOf(server.workload).map(({ containerPort }) => containerPort);
    const isOpen = [...listeningPorts(server), ...declared].includes(port);
    return isOpen || sidecars.some(({ spec }) => !spec.ports);
  };
  const closed = portsOf(service)
    .filter(({ port }) => selected.some((server) => listeningPorts(server).includes(port)))
    .find((entry) => !selected.some((server) => mayAnswer(entry, server)));
  if (!closed) return null;
  return {
    text: `leads port ${closed.port} to targetPort ${closed.targetPort}, which no server listens on and no container declares`,
    isSure: sidecars.length === 0 || typeof closed.targetPort === 'string',
  };
}

/** A Service for a replica or for one Sentinel is empty in each rollout, and no write needs it. */
function readinessFlaw(
  service: KubeObject,
  selected: readonly LiveServer[],
  servers: readonly LiveServer[],
): BrokenService | null {
  if (isHeadless(service) || serviceSpecOf(service).publishNotReadyAddresses) return null;
  const reached = selected.filter((server) => portsOf(service).some((one) => leadsTo(one, server)));
  const sentinels = servers.filter(({ kind }) => kind === 'sentinel');
  const isNeeded =
    reached.some(isMaster) ||
    (sentinels.length > 0 && sentinels.every((one) => reached.includes(one)));
  const isEmpty = isNeeded && !reached.some(({ pod }) => pod.ready);
  return isEmpty ? { text: 'selects no pod that is ready', isSure: true } : null;
}
