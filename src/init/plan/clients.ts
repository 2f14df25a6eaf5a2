/** The clients that a plan leaves out, and the settings that bring them along. */
import { stringify } from 'yaml';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { isHeadless, portNumber, portsOf } from '../../kube/service-ports.ts';
import { UsageError } from '../../model/errors.ts';
import { asList, asMap, asText, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { redactByPattern } from '../../model/text/secret-patterns.ts';
import { maxProbes } from '../../plan/probes.ts';
import { selects } from '../../source/parts/redis-service.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import type { Client } from '../../source/routes/route.ts';
import { routingAround } from '../../source/routes/routing.ts';
import { indexWhole, type SplitSource } from '../../source/select/left-out.ts';

export interface LeftOutClient {
  /** `Deployment/web` */
  readonly workload: string;
  /** The probe in plan-file form; null if the manifests suggest none. */
  readonly probe: JsonMap | null;
}

/** The workloads that name the servers or their Sentinels, and are not deployed. */
export function leftOutClients(
  source: SplitSource,
  selector: string | null,
): readonly LeftOutClient[] {
  const index = indexWhole(source);
  return leftOutApps(source, selector)
    .filter(({ routes }) => routes.some(({ unknown }) => unknown === null))
    .map(({ name, workload }) => ({ workload: name, probe: probeOf(index, workload) }));
}

function leftOutApps(source: SplitSource, selector: string | null): readonly Client[] {
  const { redis } = serverWorkloads(source.objects, selector);
  return routingAround({ ...source, redis }).clients.filter(
    ({ role, workload }) => role === 'app' && !source.objects.includes(workload),
  );
}

/** Names the other workloads with a setting for Redis. In a run they would not find the servers. */
export function possibleClientNotes(
  source: SplitSource,
  selector: string | null,
): readonly string[] {
  const names = leftOutApps(source, selector)
    .filter(({ routes }) => routes.every(({ unknown }) => unknown !== null))
    .map(({ name, routes: [first] }) => `${name} (${first?.setting.name || first?.setting.label})`);
  if (names.length === 0) return [];
  return [
    `possible clients that are left out, whose address the files do not show to be this Redis: ${names.join(', ')}`,
  ];
}

/** Only its owner knows whether a CronJob that connects to Redis is a backup. */
export function drillNotes(source: SplitSource, selector: string | null): readonly string[] {
  const { redis } = serverWorkloads(source.objects, selector);
  return routingAround({ ...source, redis })
    .clients.filter(
      ({ workload }) => workload.kind === 'CronJob' && !source.objects.includes(workload),
    )
    .map(
      ({ workload: { metadata } }) =>
        `CronJob ${metadata.name} reads Redis and is left out. If it makes your backup, a restore drill tests it: set faults.backup to ${metadata.name}, with the fault all-delete-with-claims and assert.restoreLoss`,
    );
}

const httpPorts: readonly unknown[] = [80, 3000, 5000, 8000, 8080];

/** The readiness probe knows a path that works. Without one, only a port that is meant for HTTP serves. */
function probeOf(index: SourceIndex, workload: KubeObject): JsonMap | null {
  const containers = asList(podSpecOf(workload).containers).map(asMap);
  const numberOf = (port: unknown): unknown => portNumber(workload, port) ?? port;
  const routes = index
    .ofKind(workload, 'Service')
    .filter((service) => index.objects.includes(service) && selects(service, workload))
    .flatMap((service) =>
      portsOf(service).map(({ name, appProtocol, port, targetPort }) => {
        const target = numberOf(targetPort);
        const protocol = asText(appProtocol ?? name);
        const isHttp =
          /^(http|web)($|-)/.test(protocol ?? '') ||
          (httpPorts.includes(port) && !/grpc|https|tls/.test(protocol ?? ''));
        return {
          target,
          isHttp,
          url: `http://${service.metadata.name}:${isHeadless(service) ? target : port}`,
        };
      }),
    );
  const ofReadiness = containers.flatMap(({ name, readinessProbe }): JsonMap[] => {
    const { httpGet, exec } = asMap(readinessProbe);
    const command = asList(asMap(exec).command).map(String);
    if (command.length > 0) {
      const hasSecret = redactByPattern(command.join(' ')) !== command.join(' ');
      return hasSecret
        ? []
        : [
            {
              workload: `${workload.kind.toLowerCase()}/${workload.metadata.name}/${name}`,
              command,
            },
          ];
    }
    const { port, path = '/', scheme, httpHeaders } = asMap(httpGet);
    const route = routes.find(({ target }) => target === numberOf(port));
    if (!route || scheme === 'HTTPS') return [];
    // Other headers, and a query, may hold a secret.
    const host = asList(httpHeaders)
      .map(asMap)
      .find((one) => /^host$/i.test(String(one.name)));
    return [
      {
        url: `${route.url}/${String(path).replaceAll(/^\/|\?.*/g, '')}`,
        ...(host && { headers: { Host: host.value } }),
      },
    ];
  });
  const tlsPorts = containers
    .map(({ readinessProbe }) => asMap(asMap(readinessProbe).httpGet))
    .flatMap(({ scheme, port }) => (scheme === 'HTTPS' ? [numberOf(port)] : []));
  const plain = routes.find(({ isHttp, target }) => isHttp && !tlsPorts.includes(target));
  return ofReadiness[0] ?? (plain ? { url: `${plain.url}/` } : null);
}

/** The lines for the plan's `setup`, and those for its end. */
export function clientLines(
  clients: readonly LeftOutClient[],
): Record<'include' | 'probes', readonly string[]> {
  const list = (head: string, items: readonly unknown[]): readonly string[] =>
    items.length === 0
      ? []
      : [
          head,
          ...stringify(items, { lineWidth: 0, blockQuote: false, doubleQuotedAsJSON: true })
            .trimEnd()
            .split('\n')
            .map((line) => `  ${line}`),
        ];
  return {
    include: list(
      'include: # These clients use Redis. Add what they need, such as a database.',
      clients.map(({ workload }) => workload),
    ),
    probes: list(
      'probes: # A probe tells most if its request needs Redis.',
      clients.flatMap(({ probe }) => probe ?? []),
    ),
  };
}

/** Each check reads all clients, so only a fixed number keeps `init` linear in them. */
const maxChecks = 48;

/**
 * Keeps the clients with which the plan is still accepted, if need be without their probe. A refused
 * group is checked again in halves.
 * @param check throws a UsageError if `plan` refuses the plan with these clients
 */
export async function acceptedClients(
  all: readonly LeftOutClient[],
  check: (clients: readonly LeftOutClient[]) => Promise<void>,
): Promise<{ readonly clients: readonly LeftOutClient[]; readonly notes: readonly string[] }> {
  let clients: readonly LeftOutClient[] = [];
  const notes: string[] = [];
  const groups = all.length > 0 ? [all] : [];
  for (let checks = 0; checks < maxChecks && groups.length > 0; checks++) {
    const group = groups.shift() ?? [];
    const tried = withFirstProbes([...clients, ...group]);
    try {
      await check(tried);
      clients = tried;
    } catch (error) {
      if (!(error instanceof UsageError)) throw error;
      const [half, last] = [Math.ceil(group.length / 2), tried.at(-1)];
      if (group.length > 1) groups.unshift(group.slice(0, half), group.slice(half));
      else if (last?.probe) groups.unshift([{ ...last, probe: null }]);
      else
        notes.push(
          `the client ${last?.workload} is left out, and cannot be included yet: ${error.message}`,
        );
    }
  }
  const unchecked = groups.flat().map(({ workload }) => workload);
  if (unchecked.length > 0)
    notes.push(
      `clients that are left out unchecked, because the plan was refused with so many others: ${unchecked.join(', ')}`,
    );
  const probed = new Set(all.flatMap(({ workload, probe }) => (probe ? workload : [])));
  const names = clients.map(({ workload, probe }) =>
    probe
      ? workload
      : `${workload} (${probed.has(workload) ? 'without its probe' : 'no probe found'})`,
  );
  const limit = probed.size > maxProbes ? `; a plan takes at most ${maxProbes} probes` : '';
  if (names.length > 0)
    notes.unshift(
      `clients that are left out: ${names.join(', ')}; to test them too, uncomment their lines in the plan${limit}`,
    );
  return { clients, notes };
}

function withFirstProbes(clients: readonly LeftOutClient[]): readonly LeftOutClient[] {
  const kept = clients.filter(({ probe }) => probe).slice(0, maxProbes);
  return clients.map((client) => (kept.includes(client) ? client : { ...client, probe: null }));
}
