import { podTemplatePath } from '../../kube/pod-template.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { cachedByObject } from '../../model/collections.ts';
import { asList, asMap, changeAt, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { likelyNumber } from '../server/likely.ts';
import { isScriptedClient, recognise, startsOf } from '../server/recognise.ts';
import { type Server, serverIn } from '../server/server.ts';
import { servicePortsIn } from '../server/service-ports.ts';
import {
  redisContainer,
  redisPort,
  selectedContainer,
  sentinelContainer,
  sentinelPort,
} from '../server/signs.ts';

/** A server as the manifests describe it: in which container it runs and on which port. */
export interface DeclaredServer {
  readonly name: string;
  readonly port: number;
  /** A script computes the port (`--port $((7000 + n))`), so `port` is a guess. */
  readonly isComputed?: true;
}

/** The answers are kept, because each workload is asked about many times and a trace takes long. */
const recognisedIn = cachedByObject((objects: readonly KubeObject[]) =>
  cachedByObject((workload: KubeObject) =>
    recognise(startsOf(containersOf(objects, workload)), servicePortsOf(objects, workload)),
  ),
);

/** The names of a workload's containers that run this kind of server. */
export function serverContainers(
  objects: readonly KubeObject[],
  workload: KubeObject,
  kind: Server['kind'],
): ReadonlySet<string> {
  const found = recognisedIn(objects)(workload);
  return new Set(found.filter((one) => one.kind === kind).map(({ container }) => container.name));
}

/** Whether only a name suggests a workload's server: no start of it is read, and no Service leads to it. */
export function isPresumedServer(objects: readonly KubeObject[], workload: KubeObject): boolean {
  const port = declaredServer(objects, workload, false)?.port;
  const found = recognisedIn(objects)(workload);
  return (
    found.length > 0 &&
    found.every(({ kind, isGuess }) => isGuess && kind === 'data') &&
    !servicePortsOf(objects, workload).some((one) => one === port)
  );
}

/** Whether a workload, even one with a server's image, only runs scripts around `redis-cli`. */
export function scriptedClient(objects: readonly KubeObject[], workload: KubeObject): boolean {
  const containers = containersOf(objects, workload);
  return (
    containers.length > 0 &&
    containers.every((one) => isScriptedClient(one, containers)) &&
    serverContainers(objects, workload, 'sentinel').size === 0
  );
}

/** The index is kept, because every workload of the same objects is asked about. */
const servicePorts = cachedByObject(servicePortsIn);

/** The target ports of the Services that select a workload's pods. */
export function servicePortsOf(
  objects: readonly KubeObject[],
  workload: KubeObject,
): readonly number[] {
  return servicePorts(objects)(workload);
}

/** The workload's pod with only those containers that `keep` accepts. */
function podWith(workload: KubeObject, keep: (container: string) => boolean): KubeObject {
  const pod = valueAt(workload, podTemplatePath(workload) ?? []) as KubeObject;
  return changeAt(pod, ['spec', 'containers'], (containers) =>
    asList(containers).filter((one) => keep(String(asMap(one).name))),
  ) as KubeObject;
}

/**
 * The data server in a workload's pods; null when nothing shows that there is one. `selected` means
 * that the plan's selector says so.
 */
export function declaredServer(
  objects: readonly KubeObject[],
  workload: KubeObject,
  selected: boolean,
): DeclaredServer | null {
  const servers = serverContainers(objects, workload, 'data');
  const sentinels = serverContainers(objects, workload, 'sentinel');
  const pod = podWith(workload, (name) =>
    servers.size > 0 ? servers.has(name) : !sentinels.has(name),
  );
  const found =
    redisContainer(pod, servers, servicePortsOf(objects, workload)) ??
    (selected ? selectedContainer(pod) : null);
  return found && withConfiguredPort(objects, workload, found, 'data');
}

/** The data server in the container of that name; null when the workload has none. */
export function declaredServerIn(
  objects: readonly KubeObject[],
  workload: KubeObject,
  container: string,
): DeclaredServer | null {
  const found = selectedContainer(podWith(workload, (name) => name === container));
  return found && withConfiguredPort(objects, workload, found, 'data');
}

/** The Sentinel in a workload's pods; null when nothing shows that there is one. */
export function declaredSentinel(
  objects: readonly KubeObject[],
  workload: KubeObject,
): DeclaredServer | null {
  const [name] = serverContainers(objects, workload, 'sentinel');
  const found =
    sentinelContainer(
      podWith(workload, (one) => one === name),
      servicePortsOf(objects, workload),
      name,
    ) ?? (name === undefined ? null : { name, port: sentinelPort });
  return found && withConfiguredPort(objects, workload, found, 'sentinel');
}

/** The model of the data server in a workload that is under test. */
export function dataServerOf(objects: readonly KubeObject[], workload: KubeObject): Server | null {
  const found = declaredServer(objects, workload, true);
  return found && serverIn(workload, containersOf(objects, workload), { ...found, kind: 'data' });
}

/** Redis listens on `port`, or on `tls-port` when that is 0. Declared ports are not binding. */
function withConfiguredPort(
  objects: readonly KubeObject[],
  workload: KubeObject,
  found: DeclaredServer,
  kind: Server['kind'],
): DeclaredServer {
  const server = serverIn(workload, containersOf(objects, workload), { ...found, kind });
  const plain = server && likelyNumber(server, 'port');
  const port = server && plain === 0 ? likelyNumber(server, 'tls-port') : plain;
  const declared = server?.sharesContainer ? portInShared(server) : found.port;
  return port === 'computed'
    ? { ...found, port: declared, isComputed: true }
    : { ...found, port: port || declared };
}

/** A container with two servers may declare only the other one's port, so a port needs a name. */
function portInShared({ kind, container, setting }: Server): number {
  const [name, usual] =
    kind === 'data' ? [/^(?!.*sentinel).*(redis|valkey)$/, redisPort] : [/sentinel/, sentinelPort];
  const named = asList(container.spec.ports)
    .map(asMap)
    .find((port) => name.test(String(port.name)));
  return named && setting('port').state !== 'default' ? Number(named.containerPort) : usual;
}
