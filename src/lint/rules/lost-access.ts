/** Finds the workloads, deployed in a run or not, that can no longer connect to Redis. */
import { objectName } from '../../kube/manifest-source.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { addressPattern, quotedOrComment } from '../../source/parts/client-settings.ts';
import { isHeadless, portsOf } from '../../source/parts/redis-service.ts';
import { blockingPolicy } from '../../source/select/blocking-policy.ts';
import { indexWhole } from '../../source/select/left-out.ts';
import { podTexts } from '../../source/select/pod-texts.ts';
import type { SourceIndex } from '../../source/select/source-index.ts';
import type { LintedRelease, ReleaseProblem } from '../rule.ts';

/** A workload whose configuration names a Service. */
interface Client {
  readonly workload: KubeObject;
  /** The ports that follow the name. */
  readonly ports: readonly number[];
  /** Whether the name is surely an address. A bare `redis` may be the name of a driver. */
  readonly isSure: boolean;
}

function servicesOf({ servers }: LintedRelease): readonly KubeObject[] {
  const all = new Set(servers.flatMap(({ selectedBy }) => selectedBy));
  return [...all].filter(({ kind }) => kind === 'Service');
}

/** The workloads that have pods and run no server. */
export function appsOf({ servers }: LintedRelease, index: SourceIndex): readonly KubeObject[] {
  return index.workloads.filter((one) => {
    const { replicas, suspend } = asMap(one.spec);
    return replicas !== 0 && suspend !== true && !servers.some(({ workload }) => workload === one);
  });
}

function clientsOf(release: LintedRelease, index: SourceIndex, service: KubeObject): Client[] {
  const { name, namespace = release.namespace } = service.metadata;
  return appsOf(release, index).flatMap((workload) => {
    const text = podTexts(index, workload).configuration.replaceAll(quotedOrComment, '$1');
    const found = [...text.matchAll(addressPattern)].flatMap(
      ([, before = '', , host = '', port]) => {
        const [first, second, third] = host.split('.');
        const isAddress = port !== undefined || /:\/\/|@|-h/.test(before) || third === 'svc';
        if (first !== name || (third ?? 'svc') !== 'svc') return [];
        if (!isAddress && before !== '"value":"') return [];
        const isHere =
          second === undefined ? index.areNear(workload, service) : second === namespace;
        const mayBeHere = third === 'svc' && !service.metadata.namespace;
        return isHere || mayBeHere ? { port, isSure: isHere && isAddress } : [];
      },
    );
    const sure = found.filter(({ isSure }) => isSure);
    const ports = sure.flatMap(({ port }) => (port === undefined ? [] : Number(port)));
    return found.length === 0 ? [] : { workload, ports, isSure: sure.length > 0 };
  });
}

function problemAt(object: KubeObject, isSure: boolean, message: string): ReleaseProblem {
  const origin = { object, path: ['metadata', 'name'] };
  return { origin, severity: isSure ? 'error' : 'warning', message };
}

export function removedServices(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const [now, before] = [indexWhole(release), indexWhole(previous)];
  const [server] = release.servers;
  // An operator that now creates the servers may create the Service too.
  if (server === undefined) return [];
  const connected = servicesOf(release)
    .flatMap((service) => clientsOf(release, now, service))
    .map(({ workload }) => workload);
  return servicesOf(previous).flatMap((old) => {
    const clients = clientsOf(release, now, old);
    const [kept] = now.named(old, 'Service', old.metadata.name);
    if (kept) return closedPorts(old, kept, clients);
    const gone = `${objectName(old)}, which this release no longer creates`;
    if (!isHeadless(old) && [...clients, ...clientsOf(previous, before, old)].length === 0) {
      return problemAt(server.workload, false, `clients outside these manifests may use ${gone}`);
    }
    return clients
      .filter(({ workload, isSure }) => isSure || !connected.includes(workload))
      .map(({ workload, isSure }) => problemAt(workload, isSure, `it still names ${gone}`));
  });
}

function closedPorts(
  old: KubeObject,
  kept: KubeObject,
  clients: readonly Client[],
): ReleaseProblem[] {
  // These only give an address, whatever ports they list.
  if (isHeadless(kept) || asMap(kept.spec).type === 'ExternalName') return [];
  const lists = (service: KubeObject, port: number) =>
    portsOf(service).some((one) => one.port === port);
  return clients.flatMap(({ workload, ports }) =>
    ports
      .filter((port) => lists(old, port) && !lists(kept, port))
      .map((port) =>
        problemAt(
          workload,
          true,
          `it still names port ${port}, which ${objectName(kept)} no longer has`,
        ),
      ),
  );
}

/** Each client of each Service, with the policy that keeps it from all servers behind that. */
function connectionsIn(
  release: LintedRelease,
): (Client & { route: string; policy: KubeObject | undefined })[] {
  const index = indexWhole(release);
  return servicesOf(release).flatMap((service) =>
    clientsOf(release, index, service).map((client) => {
      const ports = portsOf(service)
        .filter(({ port }) => client.ports.length === 0 || client.ports.includes(port))
        .map(({ port, targetPort = port }) => (isHeadless(service) ? port : targetPort));
      const policies = release.servers
        .filter(({ selectedBy }) => selectedBy.includes(service))
        .flatMap(({ workload }) =>
          ports.map((port) => blockingPolicy(index, { from: client.workload, to: workload, port })),
        );
      const route = `${objectName(client.workload)} to ${objectName(service)}`;
      return { ...client, route, policy: policies.includes(undefined) ? undefined : policies[0] };
    }),
  );
}

/** The connections to Redis that a release's policies refuse. */
export function blockedRoutes(release: LintedRelease): readonly string[] {
  return connectionsIn(release)
    .flatMap(({ route, policy }) => (policy ? route : []))
    .sort();
}

export function blockedClients(release: LintedRelease, previous: LintedRelease): ReleaseProblem[] {
  const open = connectionsIn(previous).flatMap(({ route, policy }) => (policy ? [] : route));
  // A network plugin's own policy may allow what the standard ones do not.
  const hasOtherPolicies = indexWhole(release).objects.some(
    (one) => isCustomResource(one) && one.kind.endsWith('NetworkPolicy'),
  );
  return connectionsIn(release).flatMap(({ route, policy, isSure }) =>
    policy && open.includes(route)
      ? problemAt(
          policy,
          isSure && !hasOtherPolicies,
          `the policies of this release no longer allow connections from ${route}`,
        )
      : [],
  );
}
