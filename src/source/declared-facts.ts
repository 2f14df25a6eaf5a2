import { blockingAt } from '../kube/blocking-policy.ts';
import { placeOf } from '../kube/place.ts';
import { indexOf, indexSource, isWorkload, podSpecOf } from '../kube/resolved/objects.ts';
import type { BlockedLink, DeclaredFacts, PodFeature } from '../model/event/places.ts';
import { asList, asMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { busOffset } from '../redis/address.ts';
import { behind, proxyService } from './parts/services/proxy.ts';
import { serversUnderTest } from './places.ts';
import { hasWord, podTexts } from './select/pod-texts.ts';
import { supportingWorkloads } from './select/supporting-workloads.ts';
import { likelyNumber } from './server/likely.ts';
import { mayRepair } from './server/repairs.ts';
import type { Server } from './server/server.ts';
import { serverFacts } from './server-facts.ts';
import type { Setup } from './setup.ts';

type Declared = Pick<Setup, 'objects' | 'selector'>;

export function declaredFacts(setup: Declared): DeclaredFacts {
  const hasJob = setup.objects.some(({ kind }) => kind === 'Job');
  const servers = serversUnderTest(setup);
  const jobs = hasJob ? formingJobs(servers, setup.objects) : [];
  return {
    workloads: setup.objects
      .filter(isWorkload)
      .map((one) => ({ name: one.metadata.name, has: featuresOf(one) })),
    mayRepair:
      servers.length === 0 ||
      servers.some((server) => mayRepair(server, servers)) ||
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
