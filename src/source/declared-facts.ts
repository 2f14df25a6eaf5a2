import { placeOf } from '../kube/place.ts';
import type { BlockedLink, DeclaredFacts, PodFeature } from '../model/event/places.ts';
import { asList, asMap } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { busOffset } from '../redis/address.ts';
import { serversUnderTest } from './places.ts';
import { blockingAt } from './select/blocking-policy.ts';
import { indexSource, isWorkload, podSpecOf } from './select/source-index.ts';
import { likelyNumber } from './server/likely.ts';
import type { Server } from './server/server.ts';
import { serverFacts } from './server-facts.ts';
import type { Setup } from './setup.ts';

type Declared = Pick<Setup, 'objects' | 'selector'>;

export function declaredFacts(setup: Declared): DeclaredFacts {
  return {
    workloads: setup.objects
      .filter(isWorkload)
      .map((one) => ({ name: one.metadata.name, has: featuresOf(one) })),
    blockedLinks: blockedLinks(setup),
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

/** Only the running servers show which of these they need, and whether the cluster enforces policies. */
function blockedLinks(setup: Declared): readonly BlockedLink[] {
  if (!setup.objects.some(({ kind }) => kind === 'NetworkPolicy')) return [];
  return blocksAmong(serversUnderTest(setup), setup.objects).map(
    ({ purpose, direction, policy, from, to, port }) => ({
      purpose,
      direction,
      policy: placeOf(policy),
      from: { workload: from.metadata.name },
      to: { workload: to.metadata.name, port },
    }),
  );
}

interface Block extends Pick<BlockedLink, 'purpose' | 'direction'> {
  readonly policy: KubeObject;
  readonly from: KubeObject;
  readonly to: KubeObject;
  readonly port: number;
}

/** The servers' namespace is taken to have only the labels that the objects declare. */
export function blocksAmong(
  servers: readonly Server[],
  objects: readonly KubeObject[],
): readonly Block[] {
  const index = indexSource(objects, (one) => (one === dnsPod ? 'kube-system' : 'own'));
  const namespaceLabels = asMap(objects.find(({ kind }) => kind === 'Namespace')?.metadata.labels);
  return servers.flatMap((server) => {
    const from = server.workload;
    const toPeers = servers
      .flatMap((peer) => linksBetween(server, peer))
      .map((link) => ({ ...link, namespaceLabels }));
    const toDns = { purpose: 'lookup', to: dnsPod, port: 53, protocol: 'UDP' } as const;
    return [...toPeers, toDns].flatMap((link) =>
      (['Egress', 'Ingress'] as const).flatMap((direction) => {
        const policy = blockingAt(index, { ...link, from }, direction);
        return policy ? { ...link, from, direction, policy } : [];
      }),
    );
  });
}

function linksBetween(
  from: Server,
  peer: Server,
): readonly { purpose: BlockedLink['purpose']; to: KubeObject; port: number }[] {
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
