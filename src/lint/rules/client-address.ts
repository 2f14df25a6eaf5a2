/** Rules about where a client connects, and what it expects there. */
import { objectName } from '../../kube/manifest-source.ts';
import { isCustomResource } from '../../kube/scope.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import { didYouMean } from '../../model/text/suggestion.ts';
import { isHeadless, portsOf, selects } from '../../source/parts/redis-service.ts';
import { redisWord } from '../../source/select/source-index.ts';
import { settingValue } from '../../source/server/server.ts';
import { redisPort, sentinelPort } from '../../source/server/signs.ts';
import {
  type Client,
  type ClientProblem,
  type ClientRule,
  clusterDomain,
  portOf,
  type Route,
} from '../clients.ts';
import { isDefault } from '../rule.ts';
import type { Subject } from '../subject.ts';

/**
 * Whether the client depends on this address. A list needs only one that works, a variable may
 * override a file or a script, and charts often render the settings of a mode that is not in use.
 */
function isNeeded(route: Route, { routes, variables }: Client): boolean {
  const { variable, scheme, setting, port, isSure } = route;
  const working = routes.filter(
    (one) => one !== route && one.reached.length > 0 && missingPod(one) === null,
  );
  if (!isSure || working.some((one) => one.setting === setting)) return false;
  if (variable === '') {
    const mayBeOverridden = [...variables.keys()].some((name) =>
      /redis.*(url|host|port|addr)/i.test(name),
    );
    return scheme !== '' && working.length === 0 && !mayBeOverridden;
  }
  const isOfMode = ({ variable: name }: Route) => /sentinel|cluster|tls|ssl/i.test(name);
  if (isOfMode(route) || port === sentinelPort) return working.length === 0;
  return !working.some(
    (one) => isOfMode(one) || one.related.some(({ name }) => name === variable && scheme === ''),
  );
}

function problemOf(route: Route, isError: boolean, mistake: string): ClientProblem {
  return {
    origin: route.origin,
    severity: isError ? 'error' : 'warning',
    message: `${route.setting} ${mistake}`,
  };
}

/** Why the name of a StatefulSet's pod does not resolve; null when it may. */
function missingPod({ pod, service, behind }: Route): string | null {
  const [, owner, ordinal] = /^(.+)-(\d+)$/.exec(pod ?? '') ?? [];
  const server = behind.find(({ workload }) => objectName(workload) === `StatefulSet ${owner}`);
  if (!server || !service) return null;
  const { serviceName, replicas } = asMap(server.workload.spec);
  if (serviceName !== service.metadata.name)
    return `that is not the serviceName of StatefulSet ${owner}`;
  const position =
    Number(ordinal) - Number(valueAt(server.workload, ['spec', 'ordinals', 'start']) ?? 0);
  // Without a number of replicas, an autoscaler may set it.
  return position < 0 || position >= Number(replicas ?? Number.NaN)
    ? `StatefulSet ${owner} has no such pod`
    : null;
}

function unknownHost(route: Route, client: Client): ClientProblem | null {
  const { host, pod, service, origin } = route;
  if (service) {
    const why = missingPod(route);
    if (why === null) return null;
    return problemOf(
      route,
      isNeeded(route, client),
      `names pod ${pod} of ${objectName(service)}, but ${why}`,
    );
  }
  const { index, release, routes, container, variables } = client;
  const isLocal = clusterDomain.test(host) || !/[._]|^localhost$/.test(host);
  if (!isLocal || !route.variable || container.pod.hostAliases || routes.some((one) => one.service))
    return null;
  // A bare word under another name may be a switch or a master's name.
  if (!route.scheme && !/host|addr|node/i.test(route.variable)) return null;
  // An operator's Services are in no manifest.
  if (index.objects.some((one) => isCustomResource(one) && redisWord.test(one.kind))) return null;
  const services = release.servers
    .flatMap(({ selectedBy }) => selectedBy)
    .filter(({ kind }) => kind === 'Service');
  const names = services.map(({ metadata }) => metadata.name);
  const name = host.split('.')[pod === null ? 0 : 1] ?? '';
  const namespace = services[names.indexOf(name)]?.metadata.namespace;
  const mayBeSecret =
    origin.object.kind === 'Secret' || !variables.get(route.variable)?.value?.includes(host);
  return {
    ...problemOf(
      route,
      false,
      `names ${mayBeSecret ? 'a host' : `host ${host}`} for which these manifests have no Service`,
    ),
    hint: namespace ? `; Service ${name} is in namespace ${namespace}` : didYouMean(name, names),
  };
}

/** The ports of a server's pod; NaN stands for one that the manifests do not show. */
function podPorts(server: Subject, behind: readonly Subject[]): number[] {
  const declared = server.containers
    .filter(({ isInit, spec }) => !isInit || spec.restartPolicy === 'Always')
    .flatMap((container) => {
      const ports = asList(container.spec.ports).map((one) => Number(asMap(one).containerPort));
      return ports.length > 0 || behind.some((one) => one.container === container)
        ? ports
        : Number.NaN;
    });
  const set = ['port', 'tls-port'].map((name) =>
    Number(settingValue(server, name, '0') ?? Number.NaN),
  );
  return [portOf(server), ...set, ...declared];
}

/** The Service has the client's port, and leads it to one that the pods lack. */
function wrongTarget(route: Route, client: Client, port: number): ClientProblem | null {
  const { service, behind, pod } = route;
  if (service === null || isHeadless(service) || pod !== null || behind.length === 0) return null;
  const index = portsOf(service).findIndex((one) => one.port === port);
  const entry = portsOf(service)[index];
  const hasOtherPods = client.index.workloads.some(
    (one) => selects(service, one) && !behind.some(({ workload }) => workload === one),
  );
  if (entry === undefined || hasOtherPods) return null;
  const { targetPort = port } = entry;
  const ports = behind.flatMap((server) => podPorts(server, behind));
  const names = behind
    .flatMap(({ containers }) => containers)
    .flatMap(({ spec }) => asList(spec.ports).map((one) => asMap(one).name));
  const mayExist =
    typeof targetPort === 'string'
      ? names.includes(targetPort)
      : ports.includes(targetPort) || ports.includes(Number.NaN);
  if (mayExist) return null;
  const isOnlyPort = route.port !== null || portsOf(service).length === 1;
  return {
    origin: { object: service, path: ['spec', 'ports', index] },
    severity: isOnlyPort && isNeeded(route, client) ? 'error' : 'warning',
    message: `${route.setting} names ${objectName(service)}, whose port ${port} leads to targetPort ${targetPort}, which its pods do not have`,
  };
}

function wrongPort(route: Route, client: Client): ClientProblem | null {
  const { service, behind, scheme, portVariable, related, options } = route;
  const isComplete =
    /^(redis|valkey)$/.test(scheme) &&
    !/sentinel|port/i.test(options + related.map(({ name }) => name).join());
  const port = route.port ?? (isComplete ? redisPort : null);
  if (service === null) return null;
  const misdirected = wrongTarget(route, client, port ?? redisPort);
  if (misdirected !== null || port === null) return misdirected;
  // A name of pods leads to their own ports, whatever the Service lists.
  const isDirect = isHeadless(service) || route.pod !== null;
  const listed = portsOf(service).map((one) => Number(one.port));
  const ports = isDirect ? behind.flatMap((server) => podPorts(server, behind)) : listed;
  if (ports.length === 0 || ports.includes(port)) return null;
  const hasOtherPods =
    isDirect &&
    client.index.workloads.some(
      (one) => selects(service, one) && !behind.some(({ workload }) => workload === one),
    );
  const isKnown = !ports.includes(Number.NaN) && !hasOtherPods;
  if (!isKnown && listed.includes(port)) return null;
  // The host may go with another of the client's ports, such as that for the Sentinels.
  const hasOtherPort =
    portVariable &&
    related.some(({ value }) => value && ports.some((one) => one > 0 && one === Number(value)));
  const setting = portVariable ? `variable ${portVariable.name}` : route.setting;
  const lacks = isDirect
    ? `the pods of ${objectName(service)} do not have`
    : `${objectName(service)} does not have`;
  return {
    origin: (portVariable ?? route).origin,
    severity: isKnown && !hasOtherPort && isNeeded(route, client) ? 'error' : 'warning',
    message: `${setting} ${route.port === null ? 'implies' : 'names'} port ${port}, which ${lacks}`,
    hint: ` (only ${[...new Set(ports.filter(Boolean))].join(', ')})`,
  };
}

function wrongMode(route: Route, client: Client): ClientProblem | null {
  const { reached, scheme, variable, options, service, port } = route;
  // Where the port is hidden, it is not known which process answers.
  if (
    !service ||
    reached.length === 0 ||
    reached.some((one) => settingValue(one, 'port', '') === null)
  )
    return null;
  const found = (isProven: boolean, wanted: string, actual: string) =>
    problemOf(
      route,
      isProven && isNeeded(route, client),
      `${wanted}, but its port of ${objectName(service)} leads to ${actual}`,
    );
  if (/^(rediss|valkeys)$/.test(scheme) && port !== null)
    return found(true, 'asks for TLS', 'a port without TLS');
  if (reached.some(({ kind }) => kind === 'sentinel')) return null;
  if (/sentinel/.test(scheme) || /sentinel(s|_(host|node|addr)\w*)$/i.test(variable)) {
    return found(/sentinel/.test(scheme), 'asks for a Sentinel', 'a data server');
  }
  if (
    /cluster/.test(scheme) &&
    reached.every((one) => settingValue(one, 'cluster-enabled', 'no') === 'no')
  ) {
    return found(true, 'asks for a cluster', 'a server without cluster mode');
  }
  const database = scheme && /^\/([1-9]\d?)(\?|$)/.exec(options)?.[1];
  const lacksIt = (one: Subject) =>
    Number(settingValue(one, 'databases', '16') ?? Number.NaN) <= Number(database);
  if (database && reached.every((one) => !one.isCluster && lacksIt(one))) {
    return found(true, `selects database ${database}`, 'a server with too few databases');
  }
  return database && reached.every((one) => one.isCluster && isDefault(one, 'cluster-databases'))
    ? found(true, `selects database ${database}`, 'a cluster, which has only database 0')
    : null;
}

export const clientAddressRules: readonly ClientRule[] = [
  {
    id: 'client-host-unknown',
    description: "a client's address of Redis names a Service or a pod that the manifests lack",
    severity: {
      errorWhen: "the client's only address is a pod name that the StatefulSet does not give",
    },
    fix: { summary: 'Correct the host; if it is created elsewhere, suppress this rule' },
    confirm: 'kubectl get services,endpointslices',
    of: 'client',
    comparedBy: 'service-removed',
    check: unknownHost,
  },
  {
    id: 'client-port-wrong',
    description: "a client names a port that Redis's Service does not have, or that leads nowhere",
    severity: {
      errorWhen:
        'the Service and its ports are known, and no other setting may replace the address',
    },
    fix: { summary: 'Correct the port; if the app does not use this address, suppress this rule' },
    confirm: 'kubectl get services,endpointslices',
    of: 'client',
    comparedBy: 'service-removed',
    check: wrongPort,
  },
  {
    id: 'client-mode-wrong',
    description:
      'a client asks for TLS, a Sentinel, a cluster or a database that its address does not offer',
    severity: { errorWhen: 'a URL says so, and no other setting may replace it' },
    fix: {
      summary: 'Make the address fit the server; if the app does not use it, suppress this rule',
    },
    confirm: 'redis-cli info server',
    of: 'client',
    check: wrongMode,
  },
];
