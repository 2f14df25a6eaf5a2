/** Follows a host through its Service and a proxy to the servers, without DNS. */

import { blockingLookups, blockingPolicy } from '../../kube/blocking-policy.ts';
import { objectName } from '../../kube/manifest-source.ts';
import { podLabelsOf } from '../../kube/object-facts.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { resolvePod } from '../../kube/resolved/pod.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { isHeadless, podPortOf, portsOf, serviceSpecOf } from '../../kube/service-ports.ts';
import { cachedByObject, groupByEach } from '../../model/collections.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serviceLabels } from '../../model/kube/label-selector.ts';
import { serverContainers } from '../parts/declared-servers.ts';
import { maySelect, selects } from '../parts/redis-service.ts';
import { likelyNumber } from '../server/likely.ts';
import type { Server } from '../server/server.ts';
import { declaredPorts, redisPort, redisWord, sentinelPort } from '../server/signs.ts';
import { clusterDomain, hasVariable, namesHost } from './hosts.ts';
import { listenerOf, runsOnlyProxy } from './proxy-program.ts';
import type { Address, Defect } from './route.ts';

/** What is behind a Service of this Redis. Both are empty when its selector fits no pod. */
interface Backends<S extends Server> {
  readonly servers: readonly S[];
  readonly proxy: KubeObject | null;
}

export interface Network<S extends Server = Server> {
  readonly index: SourceIndex;
  /** Where objects go if they name no namespace. */
  readonly namespace: string | undefined;
  readonly servers: readonly S[];
  readonly services: readonly KubeObject[];
  readonly backends: ReadonlyMap<KubeObject, Backends<S>>;
  /** An operator's pods and Services are in no manifest. */
  readonly hasOperator: boolean;
}

export function networkOf<S extends Server>(
  index: SourceIndex,
  servers: readonly S[],
  namespace: string | undefined,
): Network<S> {
  const services = index.objects.filter(({ kind }) => kind === 'Service');
  const hasOperator = index.objects.some(
    (one) => isCustomResource(one) && redisWord.test(one.kind),
  );
  const backends = new Map<KubeObject, Backends<S>>();
  const others = new Map<KubeObject, readonly KubeObject[]>();
  const serversIn = Map.groupBy(servers, ({ workload }) => workload);
  const withLabel = groupByEach(index.workloads, (one) =>
    Object.entries(podLabelsOf(one)).map((label) => label.join('=')),
  );
  for (const service of services) {
    const wanted = Object.entries(serviceLabels(service) ?? {}).map(
      (label) => withLabel.get(label.join('=')) ?? [],
    );
    if (wanted.length === 0) continue;
    // A label that no template has is set at run time.
    const [rarest = index.workloads] = wanted
      .filter(({ length }) => length > 0)
      .sort((a, b) => a.length - b.length);
    const near = rarest.filter((one) => index.areNear(service, one));
    const exact = near.filter((one) => selects(service, one));
    const selected = exact.length > 0 ? exact : near.filter((one) => maySelect([], service, one));
    const behind = selected.flatMap((one) => serversIn.get(one) ?? []);
    const isDangling =
      selected.length === 0 &&
      !hasOperator &&
      servers.some(
        (server) =>
          index.areNear(service, server.workload) &&
          portsOf(service).some(({ port }) =>
            [redisPort, sentinelPort, ...listeningPorts(server)].includes(port),
          ),
      );
    if (behind.length > 0 || isDangling) backends.set(service, { servers: behind, proxy: null });
    else others.set(service, selected);
  }
  const hosts = [...backends.keys(), ...servers.map(({ workload }) => workload)].map(
    ({ metadata }) => metadata.name,
  );
  for (const [service, selected] of others) {
    const proxy = selected.find(
      (one) => mayBeProxy(index, service, one) && namesHost(index, one, hosts),
    );
    if (proxy) backends.set(service, { servers: [], proxy });
  }
  return { index, namespace, servers, services, backends, hasOperator };
}

function mayBeProxy(index: SourceIndex, service: KubeObject, workload: KubeObject): boolean {
  const pod = resolvePod(index, workload);
  const listens = portsOf(service).some(
    (entry) =>
      [entry.port, entry.targetPort].includes(redisPort) || listenerOf(pod, entry) === 'proxy',
  );
  return (
    (listens || runsOnlyProxy(pod)) && serverContainers(index.objects, workload, 'data').size === 0
  );
}

export interface Located {
  readonly service: KubeObject | null;
  readonly pod: string | null;
  /** False if the host may be a namesake in another namespace. */
  readonly isCertain: boolean;
  /** Whether only a Service in the client's own namespace could have this name. */
  readonly isLocal: boolean;
}

export function locate(
  { index, namespace: home, services }: Network,
  client: KubeObject,
  host: string,
): Located {
  const isQualified = clusterDomain.test(host);
  const labels = host.replace(clusterDomain, '').split('.');
  const called = (name = ''): KubeObject[] =>
    services.filter(({ metadata }) => metadata.name === name);
  const [first = '', second] = labels;
  const hasPod =
    labels.length === 3 || (!isQualified && /-\d+$/.test(first) && called(second).length > 0);
  const pod = hasPod ? (labels.shift() ?? null) : null;
  const [name, namespace, ...domain] = labels;
  // Charts are rendered for `default` when nothing names a namespace.
  const isHere = (one: KubeObject): boolean =>
    namespace === undefined
      ? index.areNear(client, one)
      : namespace === (one.metadata.namespace || home || 'default');
  const mayBeHere = ({ metadata }: KubeObject): boolean =>
    isQualified && (metadata.namespace || 'default') === 'default';
  // The cluster's DNS knows no name that lacks the namespace or `svc`.
  const isMalformed = isQualified ? namespace === undefined : host.endsWith('.cluster.local');
  if (isMalformed) return { service: null, pod, isCertain: true, isLocal: !hasVariable(host) };
  const named = domain.length > 0 ? [] : called(name);
  const [service = null, another] = named.filter(named.some(isHere) ? isHere : mayBeHere);
  const isDecided = service !== null && !another && serviceSpecOf(service).type !== 'ExternalName';
  return {
    service: isDecided ? service : null,
    pod,
    isCertain: service === null || isHere(service),
    isLocal:
      service === null &&
      domain.length === 0 &&
      isHere(client) &&
      /^(?!localhost$)[a-z][a-z\d.-]*$/.test(host),
  };
}

/**
 * The server's plain and TLS ports. If a script hides the port, guesses the default port and the
 * first declared port.
 */
const listeningPorts = cachedByObject((server: Server): readonly number[] => {
  const usual = server.kind === 'data' ? redisPort : sentinelPort;
  const [plain, tls] = ['port', 'tls-port'].map((name) => likelyNumber(server, name));
  const isHidden = server.setting('port').state !== 'default' && typeof plain !== 'number';
  const guesses = isHidden ? [usual, declaredPorts(server.container.spec)[0]] : [plain ?? usual];
  return [...guesses, tls].map(Number).filter(Boolean);
});

type Followed<S extends Server> = Pick<Address<S>, 'proxy' | 'behind' | 'reached' | 'defect'>;

export function follow<S extends Server>(
  { index, backends }: Network<S>,
  client: KubeObject,
  { service, pod }: Located,
  port: number,
): Followed<S> {
  const found = service && backends.get(service);
  if (!service || !found) return { proxy: null, behind: [], reached: [], defect: null };
  const { servers: behind } = found;
  const podPort = (workload: KubeObject): number =>
    (pod === null ? podPortOf(service, port, workload) : port) ?? Number.NaN;
  const reached = behind.filter((server) =>
    listeningPorts(server).includes(podPort(server.workload)),
  );
  const withSidecar = behind.find(
    ({ containers, workload }) =>
      listenerOf(containers, { port: podPort(workload) }, true) === 'proxy',
  );
  const proxy = found.proxy ?? (reached.length === 0 ? (withSidecar?.workload ?? null) : null);
  const targets = proxy
    ? [proxy]
    : (reached.length > 0 ? reached : behind).map(({ workload }) => workload);
  const defect = (): Defect | null => {
    const name = objectName(service);
    if (targets.length === 0) return { kind: 'selector', text: `${name} selects no pod` };
    if (
      pod === null &&
      !isHeadless(service) &&
      !portsOf(service).some((one) => one.port === port)
    ) {
      return { kind: 'port', text: `${name} has no port ${port}` };
    }
    const policies = targets.map((to) =>
      blockingPolicy(index, { from: client, to, port: podPort(to) }),
    );
    const object = policies.includes(undefined) ? blockingLookups(index, client) : policies[0];
    const what = policies.includes(undefined) ? 'DNS lookups of' : 'connections to';
    return object
      ? { kind: 'policy', text: `${objectName(object)} blocks ${what} ${name}`, object }
      : null;
  };
  return { proxy, behind, reached, defect: defect() };
}

/** A Sentinel only names the master, which its client then dials directly. */
export function blockedMaster({ index, servers }: Network, client: KubeObject): Defect | null {
  const policies = servers
    .filter(({ kind }) => kind === 'data')
    .flatMap((server) =>
      listeningPorts(server).map((port) =>
        blockingPolicy(index, { from: client, to: server.workload, port }),
      ),
    );
  const [object] = policies;
  return object && !policies.includes(undefined)
    ? {
        kind: 'policy',
        text: `${objectName(object)} blocks connections to the master that the Sentinels name`,
        object,
      }
    : null;
}

/** Whether any port of a host leads to a Sentinel. */
export function offersSentinel(network: Network, client: KubeObject, host: string): boolean {
  const located = locate(network, client, host);
  return portsAt(network, located).some((port) => {
    const { reached, defect } = follow(network, client, located, port);
    return defect?.kind !== 'port' && reached.some(({ kind }) => kind === 'sentinel');
  });
}

/** The ports of a host's Service, and then those of the servers behind it. */
function portsAt({ backends }: Network, { service }: Located): readonly number[] {
  if (!service) return [];
  const servers = backends.get(service)?.servers ?? [];
  return [...portsOf(service).map(({ port }) => port), ...servers.flatMap(listeningPorts)];
}

/** The port that the app's code must have where no setting names one: the first that leads to Redis. */
export function assumedPort(
  network: Network,
  client: KubeObject,
  located: Located,
  usual: number,
): number {
  const listed = located.service ? portsOf(located.service).map(({ port }) => port) : [];
  if (listed.includes(usual) && located.service && !isHeadless(located.service)) return usual;
  return (
    [usual, ...portsAt(network, located)].find((port) => {
      const { reached, proxy, defect } = follow(network, client, located, port);
      return defect?.kind !== 'port' && (reached.length > 0 || proxy !== null);
    }) ?? usual
  );
}
