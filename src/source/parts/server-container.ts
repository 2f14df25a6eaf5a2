import type { Container } from '../../kube/resolved/pod.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { asList } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import {
  declaredPorts,
  hasSentinelPort,
  listeningContainer,
  listensAsServer,
  namesSentinel,
  namesServer,
  redisPort,
  sentinelPort,
} from '../server/signs.ts';

export { redisPort, sentinelPort };

/** The distance from a node's client port to its bus port. */
export const busOffset = 10_000;

interface DeclaredPort {
  readonly name?: string;
  readonly containerPort: number;
}

function portsOf({ spec }: Container): readonly DeclaredPort[] {
  return asList(spec.ports) as readonly DeclaredPort[];
}

const noObjects: readonly KubeObject[] = [];

/** A pod template has no kind. What a ConfigMap adds is recognised by `recognise`. */
function mainContainers({ metadata, spec }: KubeObject): readonly Container[] {
  const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { ...metadata }, spec };
  return containersOf(noObjects, pod).filter(({ role }) => role === 'main');
}

/**
 * The container of a pod that runs the Redis server, with its declared port; null when none does.
 * Image and program decide, or else ports, probes and Services, because a server that crashes cannot
 * be asked. `recognised` are the containers in which the manifests show a server.
 */
export function redisContainer(
  pod: KubeObject,
  recognised: ReadonlySet<string> = new Set(),
  servicePorts: readonly number[] = [],
): { readonly name: string; readonly port: number } | null {
  const containers = mainContainers(pod);
  const declares = (container: Container) => declaredPorts(container.spec).includes(redisPort);
  const named = containers.filter((one) => namesServer(one) || recognised.has(one.name));
  const found = named.find(declares) ?? named[0] ?? listeningContainer(containers, servicePorts);
  return found ? { name: found.name, port: portOf(found) } : null;
}

/** Whether the image or command shows that a pod runs a Redis server, and not only its port. */
export function runsServer(pod: KubeObject): boolean {
  return mainContainers(pod).some(namesServer);
}

/**
 * The server's port among those declared: 6379; else one whose name suggests clients; else the first
 * that is not another one's bus (cluster.h: port + 10000).
 */
function portOf(container: Container): number {
  const declared = portsOf(container);
  const numbers = declared.map(({ containerPort }) => containerPort);
  if (numbers.includes(redisPort)) return redisPort;
  const listening = listensAsServer(container);
  if (listening !== null) return listening;
  const named = declared.find(({ name }) => name === 'redis' || name === 'client');
  const isBus = (port: number) => numbers.includes(port - busOffset);
  return named?.containerPort ?? numbers.find((port) => !isBus(port)) ?? redisPort;
}

/**
 * The container of a pod that runs a Sentinel, with its declared port; null when none does.
 * @param recognised the container in which the manifests show a Sentinel
 */
export function sentinelContainer(
  pod: KubeObject,
  servicePorts: readonly number[] = [],
  recognised?: string,
): { readonly name: string; readonly port: number } | null {
  const containers = mainContainers(pod);
  const found =
    containers.find((one) => one.name === recognised || namesSentinel(one)) ??
    containers.find(
      (one) => containers.length === 1 && !namesServer(one) && hasSentinelPort(one, servicePorts),
    );
  if (!found) return null;
  const named = portsOf(found).find(({ name }) => name !== undefined && /sentinel/.test(name));
  const [only, ...more] = portsOf(found);
  const single = only !== undefined && more.length === 0 ? only.containerPort : sentinelPort;
  const declared = hasSentinelPort(found) ? sentinelPort : (named?.containerPort ?? single);
  return { name: found.name, port: declared };
}

/**
 * The server's container in a pod that the plan's selector names; if none looks like a server, the
 * first one is taken.
 */
export function selectedContainer(
  pod: KubeObject,
): { readonly name: string; readonly port: number } | null {
  const [first] = mainContainers(pod);
  if (!first) return null;
  return (
    redisContainer(pod) ?? { name: first.name, port: portsOf(first)[0]?.containerPort ?? redisPort }
  );
}
