/** The facts that the manifests declare about a set-up and its servers. */

import { blockingAt } from '../kube/blocking-policy.ts';
import { declaredPodCount } from '../kube/declared-pods.ts';
import { placeOf } from '../kube/place.ts';
import { indexOf, indexSource, isWorkload, podSpecOf } from '../kube/resolved/objects.ts';
import type { BlockedLink, DeclaredFacts, PodFeature } from '../model/event/places.ts';
import { asList, asMap } from '../model/json-value.ts';
import { type KubeObject, sortedByName } from '../model/kube/kube-object.ts';
import { matchesSelector, serviceSelects } from '../model/kube/label-selector.ts';
import type { Plan } from '../model/plan.ts';
import { electorOf, type Redundancy, redundancyBy } from '../model/redundancy.ts';
import type { ServerFacts } from '../model/server-facts.ts';
import type { ReportedSettings } from '../model/setting-rules.ts';
import { plainWord } from '../model/text/shell-word.ts';
import { busOffset } from '../redis/address.ts';
import { serversIn } from './parts/redis-service.ts';
import { behind, proxyService } from './parts/services/proxy.ts';
import { wantedPods, workloadsOf } from './parts/wanted-pods.ts';
import { serversUnderTest } from './places.ts';
import { monitoredHosts, serviceHosts } from './routes/peer-names.ts';
import { supportingWorkloads } from './select/supporting-workloads.ts';
import { factsOf } from './server/facts.ts';
import { likelyNumber } from './server/likely.ts';
import { managementIn } from './server/management.ts';
import { evictionPolicy, persistenceOf } from './server/persistence.ts';
import { mayRepair } from './server/repairs.ts';
import { dataFolderOf, namesMaster, type Server, settingValue } from './server/server.ts';
import { exporterPorts } from './server/signs.ts';
import { hasWord, podTexts } from './server/texts.ts';
import { imageVersionOf } from './server/version.ts';
import type { Setup } from './setup.ts';

/** The exporter in a server's pod. */
export function exporterOf({ workload, containers, container }: Server) {
  const exporters = exporterPorts([workload]);
  return containers.find(
    (one) => one !== container && exporters.has(`${workload.metadata.name}/${one.name}`),
  );
}

export function isResourceCap({ kind }: KubeObject): boolean {
  return kind === 'LimitRange' || kind === 'ResourceQuota';
}

export function isAutoscaler({ kind }: KubeObject): boolean {
  return kind === 'HorizontalPodAutoscaler';
}

/** The objects that depend on the number of the server's pods. */
function dependentsOf(
  { workload, labels }: Server,
  objects: readonly KubeObject[],
): Pick<ServerFacts, 'budgets' | 'autoscaler'> {
  const budgets = objects.flatMap(({ kind, metadata, spec }) => {
    if (kind !== 'PodDisruptionBudget' || !matchesSelector(asMap(spec).selector, labels)) return [];
    const [name, minAvailable] = [plainWord(metadata.name), String(asMap(spec).minAvailable)];
    return name && /^\d+%?$/.test(minAvailable) ? { name, minAvailable } : [];
  });
  const scaler = objects.filter(isAutoscaler).find(({ spec }) => {
    const { kind, name } = asMap(asMap(spec).scaleTargetRef);
    return kind === workload.kind && name === workload.metadata.name;
  });
  const autoscaler = plainWord(scaler?.metadata.name);
  return { ...(budgets.length > 0 && { budgets }), ...(autoscaler && { autoscaler }) };
}

/**
 * The facts of one server. `objects` has at least what selects the server or its master, the caps and
 * the autoscalers.
 */
export function serverFacts(server: Server, objects: readonly KubeObject[]): ServerFacts | null {
  const services = objects.filter((one) => serviceSelects(one, server.labels));
  const facts = factsOf(server, sortedByName(services), exporterOf(server));
  const isCache = evictionPolicy(server) !== null && persistenceOf(server).snapshots === false;
  const hosts = monitoredHosts(server);
  const image = imageVersionOf(server);
  const monitored = objects.filter((one) => serviceHosts(one).some((host) => hosts.includes(host)));
  const namesOf = (some: readonly KubeObject[]) =>
    sortedByName(some).flatMap(({ metadata }) => plainWord(metadata.name) ?? []);
  return (
    facts && {
      ...facts,
      ...dependentsOf(server, objects),
      ...(image?.newest.every(Number.isFinite) && {
        newestVersion: { family: image.family, version: image.newest.join('.') },
      }),
      isCache,
      services: namesOf(services),
      monitoredServices: namesOf(monitored),
      hasResourceCaps: objects.some(isResourceCap),
    }
  );
}

/** The evidence from which the checker writes its snippets. */
export function factsOfServers(
  { objects, selector }: Pick<Setup, 'objects' | 'selector'>,
  reports: readonly ReportedSettings[] = [],
): readonly ServerFacts[] {
  return (
    serversUnderTest({ objects, selector })
      // An operator would undo a change to what it made.
      .filter(({ workload }) => !workload.metadata.ownerReferences?.length)
      .flatMap((server) => serverFacts(withReportedFolder(server, reports), objects) ?? [])
  );
}

/** Where the manifests hide the data folder, the one that all the workload's pods reported counts. */
function withReportedFolder(server: Server, reports: readonly ReportedSettings[]): Server {
  const { workload, container } = server;
  const [folder, another] = new Set(
    reports
      .filter((one) => one.workload === workload.metadata.name && one.container === container.name)
      .flatMap(({ settings }) => settings.dir ?? []),
  );
  if (folder === undefined || another !== undefined || dataFolderOf(server) !== null) return server;
  const dir = { words: [folder], origin: container.origin, isVerbatim: false, isPodAddress: false };
  return {
    ...server,
    setting: (name) => (name === 'dir' ? { state: 'set', name, ...dir } : server.setting(name)),
  };
}

type Declared = Pick<Setup, 'objects' | 'selector'>;

export function declaredFacts(setup: Declared): DeclaredFacts {
  const hasJob = setup.objects.some(({ kind }) => kind === 'Job');
  const servers = serversUnderTest(setup);
  const jobs = hasJob ? formingJobs(servers, setup.objects) : [];
  const managementOf = managementIn(setup.objects, servers);
  const managers = new Set(
    servers.map(managementOf).flatMap((one) => [...one.managers(), ...one.operators()]),
  );
  return {
    ...(managers.size > 0 && { managers: [...managers].map(({ metadata }) => metadata.name) }),
    workloads: setup.objects
      .filter(isWorkload)
      .map((one) => ({ name: one.metadata.name, has: featuresOf(one) })),
    mayRepair:
      servers.length === 0 ||
      servers.some((server) => mayRepair(server, servers, setup.objects)) ||
      setup.objects.some(({ kind }) => kind === 'CronJob'),
    ...blockedLinks(setup),
    ...proxyFacts(setup),
    ...(jobs.length > 0 && { formingJobs: jobs.map(({ metadata }) => metadata.name) }),
  };
}

const features: readonly PodFeature[] = [
  'livenessProbe',
  'readinessProbe',
  'startupProbe',
  'postStart',
  'preStop',
];

function featuresOf(workload: KubeObject): readonly PodFeature[] {
  const { containers, initContainers } = podSpecOf(workload);
  const all = [...asList(containers), ...asList(initContainers)].map(asMap);
  return features.filter((name) => all.some((one) => one[name] ?? asMap(one.lifecycle)[name]));
}

/** The cluster's DNS, as kubeadm and most providers label it. */
const dnsPod: KubeObject = {
  apiVersion: 'v1',
  kind: 'Pod',
  metadata: { name: 'kube-dns', namespace: 'kube-system', labels: { 'k8s-app': 'kube-dns' } },
};

/**
 * The connections that NetworkPolicies forbid. Only a run shows whether the servers need them, and
 * whether the cluster enforces policies.
 */
function blockedLinks(setup: Declared): Omit<DeclaredFacts, 'workloads'> {
  const { objects } = setup;
  if (!objects.some(({ kind }) => kind === 'NetworkPolicy')) return { blockedLinks: [] };
  const servers = serversUnderTest(setup);
  return {
    blockedLinks: blocksAmong(servers, objects).map(recorded),
    blockedJobs: formingJobs(servers, objects)
      .flatMap((job) => blocksFrom(job, servers.flatMap(formingLink), objects))
      .map(recorded),
  };
}

function proxyFacts(setup: Declared): Pick<DeclaredFacts, 'proxy'> {
  const { objects } = setup;
  const servers = serversUnderTest(setup);
  const workloads = servers.map(({ workload }) => workload);
  const service = proxyService(objects, workloads);
  const [proxy] = behind(objects, service);
  if (!service || !proxy || workloads.includes(proxy)) return {};
  const { configuration } = podTexts(indexOf(objects), proxy);
  const links = servers.flatMap((server): Link | [] => {
    const port = serverFacts(server, [])?.port;
    // Not every proxy asks the Sentinels.
    const isUsed = server.kind === 'data' || hasWord(configuration, String(port));
    return port && isUsed ? { purpose: 'proxying', to: server.workload, port } : [];
  });
  return {
    proxy: {
      service: service.name,
      workload: proxy.metadata.name,
      place: placeOf(proxy),
      blockedLinks: blocksFrom(proxy, links, objects).map(recorded),
    },
  };
}

function recorded({ purpose, direction, policy, from, to, port }: Block): BlockedLink {
  return {
    purpose,
    direction,
    policy: placeOf(policy),
    from: { workload: from.metadata.name },
    to: { workload: to.metadata.name, port },
  };
}

/** A Job that works through `kubectl exec` needs no connection to the servers. */
function formingJobs(
  servers: readonly Server[],
  objects: readonly KubeObject[],
): readonly KubeObject[] {
  const index = indexOf(objects);
  const core = { servers: servers.map(({ workload }) => workload), neighbours: [], ports: [] };
  return supportingWorkloads(index, core).filter(
    (one) => one.kind === 'Job' && !/\bkubectl\b.*\bexec\b/.test(podTexts(index, one).script),
  );
}

function formingLink(server: Server): readonly Link[] {
  const port = server.kind === 'data' && serverFacts(server, [])?.port;
  return port ? [{ purpose: 'forming', to: server.workload, port }] : [];
}

type Link = Pick<Block, 'purpose' | 'to' | 'port'>;

interface Block extends Pick<BlockedLink, 'purpose' | 'direction'> {
  readonly policy: KubeObject;
  readonly from: KubeObject;
  readonly to: KubeObject;
  readonly port: number;
}

export function blocksAmong(
  servers: readonly Server[],
  objects: readonly KubeObject[],
): readonly Block[] {
  return servers.flatMap((server) =>
    blocksFrom(
      server.workload,
      servers.flatMap((peer) => linksBetween(server, peer)),
      objects,
    ),
  );
}

/** The servers' namespace is taken to have only the labels that the objects declare. */
function blocksFrom(
  from: KubeObject,
  links: readonly Link[],
  objects: readonly KubeObject[],
): readonly Block[] {
  const index = indexSource(objects, (one) => (one === dnsPod ? 'kube-system' : 'own'));
  const namespaceLabels = asMap(objects.find(({ kind }) => kind === 'Namespace')?.metadata.labels);
  const toPeers = links.map((link) => ({ ...link, namespaceLabels }));
  const toDns = { purpose: 'lookup', to: dnsPod, port: 53, protocol: 'UDP' } as const;
  return [...toPeers, toDns].flatMap((link) =>
    (['Egress', 'Ingress'] as const).flatMap((direction) => {
      const policy = blockingAt(index, { ...link, from }, direction);
      return policy ? { ...link, from, direction, policy } : [];
    }),
  );
}

function linksBetween(from: Server, peer: Server): readonly Link[] {
  const [to, port] = [peer.workload, serverFacts(peer, [])?.port];
  // No policy keeps a pod from itself.
  if (port === undefined || (to === from.workload && from.replicas === 1)) return [];
  if (from.kind === 'sentinel') {
    return [{ purpose: peer.kind === 'data' ? 'monitoring' : 'election', to, port }];
  }
  if (peer.kind === 'sentinel') return [];
  const busPort = likelyNumber(peer, 'cluster-port') || port + busOffset;
  return [
    { purpose: 'replication', to, port },
    ...(busPort === 'computed' ? [] : [{ purpose: 'bus' as const, to, port: busPort }]),
  ];
}

/** The redundancy of the set-up under test, by its manifests and the plan. */
export function declaredRedundancy(
  { clusterReplicas, steps }: Pick<Plan['setup'], 'clusterReplicas' | 'steps'>,
  setup: Pick<Setup, 'topology' | 'sentinelPorts' | 'objects' | 'selector'>,
): Redundancy {
  const { topology, sentinelPorts, objects } = setup;
  const servers = serversUnderTest(setup).filter(({ kind }) => kind === 'data');
  const named = topology ?? (sentinelPorts.size > 0 ? 'sentinel' : null);
  const elector = named ? electorOf(named) : electorByMode(servers);
  if (elector === 'cluster' && clusterReplicas === 0) return { elector, replicas: 'no' };
  const pods = declaredPodCount(objects, [
    ...new Set([...workloadsOf(setup), ...serversIn(objects)]),
  ]);
  return redundancyBy({
    // A step may add servers or Sentinels, or install an operator that does.
    elector: steps && !named && elector === 'none' ? 'unknown' : elector,
    pods: pods ?? wantedPods(setup, 'redis'),
    isEveryPod: !steps && pods === 1 && servers.length <= 1 && elector !== 'unknown',
    follows: servers.some(namesMaster),
  });
}

/** The elector of data servers that no Sentinel watches. */
export function electorByMode(servers: readonly Server[]): Redundancy['elector'] {
  const [mode, other] = new Set(servers.map((one) => settingValue(one, 'cluster-enabled')));
  if (other !== undefined) return 'unknown';
  if (mode) return 'cluster';
  return mode === false ? 'none' : 'unknown';
}
