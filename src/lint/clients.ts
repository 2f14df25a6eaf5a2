/** Follows each address of a release's apps, deployed in a run or not, to the servers behind it. */
import { objectName } from '../kube/manifest-source.ts';
import { asList, asMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { type ClientAddress, clientAddresses } from '../source/parts/client-settings.ts';
import { isHeadless, maySelect, portsOf } from '../source/parts/redis-service.ts';
import { indexWhole } from '../source/select/left-out.ts';
import { type Variable, variablesOf } from '../source/select/pod-texts.ts';
import { redisWord, type SourceIndex } from '../source/select/source-index.ts';
import { type Container, containersIn } from '../source/server/pod.ts';
import { settingValue } from '../source/server/server.ts';
import { redisPort, sentinelPort } from '../source/server/signs.ts';
import type { LintedRelease, ReleaseProblem, ReleaseRule } from './rule.ts';
import { appsOf } from './rules/lost-access.ts';
import type { Subject } from './subject.ts';

export interface Route extends ClientAddress {
  /** Null when the source has no Service of that name. */
  readonly service: KubeObject | null;
  /** The pod whose name precedes the Service's. */
  readonly pod: string | null;
  /** The servers and Sentinels in the Service's pods. */
  readonly behind: readonly Subject[];
  /** Those of them that the port leads to. */
  readonly reached: readonly Subject[];
  /** False if the host may be another namespace's Service, or a variable turns the address off. */
  readonly isSure: boolean;
}

/** A container with an address that is meant for Redis. */
export interface Client {
  readonly container: Container;
  readonly variables: ReadonlyMap<string, Variable>;
  readonly routes: readonly Route[];
  readonly release: LintedRelease;
  readonly index: SourceIndex;
}

export interface ClientProblem extends ReleaseProblem {
  /** Ends the message with what Redis offers. The mistake stays the same when this changes. */
  readonly hint?: string;
  /** Too weak a sign in a release that may be working, so only a change that brings it counts. */
  readonly onlyIfNew?: true;
}

export interface ClientRule extends Omit<ReleaseRule, 'of' | 'check'> {
  readonly of: 'client';
  /** The rule that reports the same mistake when a change to Redis causes it. */
  readonly comparedBy?: string;
  check(route: Route, client: Client): ClientProblem | null;
}

interface Found extends ReleaseProblem {
  readonly rule: ClientRule;
  readonly workload: KubeObject;
  readonly isNew?: boolean;
}

/** The problems of a release's clients. Those that `previous` lacks come first. */
export function clientProblems(
  rules: readonly ClientRule[],
  release: LintedRelease,
  previous: LintedRelease | null,
): Found[] {
  const problemsIn = (one: LintedRelease) =>
    clientsIn(one).flatMap((client) =>
      client.routes.flatMap((route) =>
        rules.flatMap((rule) => {
          const problem = rule.check(route, client);
          if (problem === null) return [];
          const workload = client.container.origin.object;
          // The name of a Job often holds a version.
          const owner = workload.kind === 'Job' ? client.container.name : objectName(workload);
          return { ...problem, rule, workload, key: `${owner} ${problem.message}` };
        }),
      ),
    );
  const problems = problemsIn(release);
  const known = Map.groupBy(
    previous && problems.length > 0 ? problemsIn(previous) : [],
    ({ key }) => key,
  );
  return problems
    .filter(({ key, onlyIfNew }) => !onlyIfNew || (previous !== null && !known.has(key)))
    .map(({ key, hint = '', onlyIfNew: _, ...problem }): Found => {
      const isNew = !known
        .get(key)
        ?.some(({ severity }) => [problem.severity, 'error'].includes(severity));
      return { ...problem, message: problem.message + hint, ...(previous && { isNew }) };
    })
    .sort((a, b) => Number(b.isNew === true) - Number(a.isNew === true));
}

function clientsIn(release: LintedRelease): Client[] {
  if (release.servers.length === 0) return [];
  const index = indexWhole(release);
  const services = Map.groupBy(
    index.objects.filter(({ kind }) => kind === 'Service'),
    ({ metadata }) => metadata.name,
  );
  const names = release.servers.flatMap(({ selectedBy }) =>
    selectedBy.map(({ metadata }) => metadata.name),
  );
  const mention = new RegExp(
    [redisWord.source, ...new Set(names.filter((name) => /^[\w-]+$/.test(name)))].join('|'),
    'i',
  );
  return appsOf(release, index).flatMap((workload) =>
    containersIn(workload, (kind, name) => index.named(workload, kind, name).at(-1)).flatMap(
      (container) => {
        const variables = variablesOf(index, container);
        const routes = clientAddresses(container, variables, mention).flatMap(
          (address) => routeOf(address, workload, { release, index, services }) ?? [],
        );
        return routes.length === 0 ? [] : { container, variables, routes, release, index };
      },
    ),
  );
}

interface Resolver extends Pick<Client, 'release' | 'index'> {
  readonly services: ReadonlyMap<string, readonly KubeObject[]>;
}

export const clusterDomain = /\.svc(\.cluster\.local\.?)?$/;

/** Null for an address of something else, and for one that the source does not decide. */
function routeOf(
  address: ClientAddress,
  workload: KubeObject,
  { release, index, services }: Resolver,
): Route | null {
  const { host, scheme, variable, related } = address;
  const isQualified = clusterDomain.test(host);
  const labels = host.replace(clusterDomain, '').split('.');
  const hasPod =
    labels.length === 3 ||
    (labels.length === 2 &&
      !isQualified &&
      /-\d+$/.test(labels[0] ?? '') &&
      services.has(labels[1] ?? ''));
  const pod = hasPod ? (labels.shift() ?? null) : null;
  const [name = '', namespace, ...domain] = labels;
  if (domain.length > 0) return null;
  const isHere = (one: KubeObject) =>
    namespace === undefined
      ? index.areNear(workload, one)
      : namespace === (one.metadata.namespace || release.namespace);
  // Charts are rendered for `default` when nothing names a namespace.
  const mayBeHere = ({ metadata }: KubeObject) =>
    isQualified && (metadata.namespace || 'default') === 'default';
  const named = services.get(name) ?? [];
  const [service = null, another] = named.filter(named.some(isHere) ? isHere : mayBeHere);
  if (another || asMap(service?.spec).type === 'ExternalName') return null;
  const behind = service ? serversBehind(service, release, index) : [];
  const isNamedForRedis = /(redis|valkey|sentinel)s?([\W_]+[a-z]+)?$/i.test(variable);
  if (behind.length === 0 && scheme === '' && !isNamedForRedis) return null;
  const port = address.port ?? (/sentinel/i.test(scheme + variable) ? sentinelPort : redisPort);
  const isOff = related.some((one) => turnsOff(one, variable));
  return {
    ...address,
    service,
    pod,
    behind,
    reached: behind.filter(
      (server) => service && targetOf(service, port, server) === portOf(server),
    ),
    isSure: service !== null && isHere(service) && !isOff,
  };
}

function serversBehind(
  service: KubeObject,
  { servers }: LintedRelease,
  index: SourceIndex,
): Subject[] {
  const selected = servers.filter(({ selectedBy }) => selectedBy.includes(service));
  if (selected.length > 0) return selected;
  return servers.filter(
    ({ workload }) =>
      index.areNear(service, workload) && maySelect(index.workloads, service, workload),
  );
}

/** `REDIS_SENTINEL_ENABLED=false` turns `REDIS_SENTINEL_HOST` off, but not `REDIS_HOST`. */
function turnsOff({ name, value }: Variable, variable: string): boolean {
  const words = name.toLowerCase().split(/[\W_]+/);
  return (
    /^(false|no|off|0)$/i.test(value ?? '') &&
    words.every((word) => /^(use|enabled?)$/.test(word) || variable.toLowerCase().includes(word))
  );
}

/** The port without TLS. Where a script hides it, the usual one. */
export function portOf(server: Subject): number {
  const usual = server.kind === 'data' ? redisPort : sentinelPort;
  return Number(settingValue(server, 'port', String(usual)) ?? usual);
}

/** The port of the server's pod to which a port of the Service leads. */
function targetOf(service: KubeObject, port: number, { containers }: Subject): unknown {
  if (isHeadless(service)) return port;
  const entry = portsOf(service).find((one) => one.port === port);
  if (typeof entry?.targetPort !== 'string') return entry?.targetPort ?? entry?.port;
  const declared = containers.flatMap(({ spec }) => asList(spec.ports).map(asMap));
  return declared.find(({ name }) => name === entry.targetPort)?.containerPort;
}
