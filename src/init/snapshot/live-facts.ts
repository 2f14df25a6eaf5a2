/** What a plan takes from the running Redis, because no manifest shows it. Pure. */

import { containersIn } from '../../kube/resolved/containers.ts';
import { containersOf } from '../../kube/resolved/pod.ts';
import { driftOf } from '../../live/drift.ts';
import type { LiveRedis, LiveServer } from '../../live/reading.ts';
import { sum } from '../../model/collections.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { maxZones } from '../../model/kube/placement.ts';
import type { PlanValues } from '../../plan/plan-values.ts';
import { operatorsIn } from '../../source/parts/workloads.ts';
import { serverIn } from '../../source/server/server.ts';
import type { Comments } from '../plan/plan-file.ts';
import type { LiveExport } from './live-export.ts';

const mebibyte = 2 ** 20;
const maxProjectedBytes = 2 ** 40;
/** With less, a run has too little data to measure a speed. */
const minProjectedMebibytes = 16;
const maxLoadedMebibytes = 100;

export const liveComments: Comments = {
  zones: "As many as production's Redis pods are in.",
  dataBytes: 'Test data, from which the run measures how fast Redis loads and syncs.',
  projectToBytes: "The size of production's data.",
  clusterReplicas: 'As in production.',
  assumes: 'Where the running Redis differs from the snapshot, or was not read.',
};

/** @param snapshot the objects that are written */
export function liveValues(
  { redis, objects }: LiveExport,
  snapshot: readonly KubeObject[],
): PlanValues {
  const zones = Math.min(redis.zones.length, maxZones);
  const mebibytes = Math.floor(Math.min(redis.dataBytes ?? 0, maxProjectedBytes) / mebibyte);
  const clusterReplicas = replicasPerMaster(redis);
  const assumes = [...differences(redis, objects), ...missingClients(redis, objects, snapshot)];
  return {
    // The first node is the control plane.
    ...(zones > 1 && { zones, nodes: zones + 1 }),
    // Half of production's data fits wherever production's does.
    ...(mebibytes >= minProjectedMebibytes && {
      dataBytes: Math.min(Math.floor(mebibytes / 2), maxLoadedMebibytes) * mebibyte,
      projectToBytes: mebibytes * mebibyte,
    }),
    ...(clusterReplicas !== null && { clusterReplicas }),
    ...(assumes.length > 0 && { assumes }),
  };
}

/** Null unless it is a Redis Cluster whose servers were all read, and divide evenly. */
function replicasPerMaster({ servers }: LiveRedis): number | null {
  if (!servers.every(({ state }) => state?.second.get('cluster_enabled') === '1')) return null;
  const masters = servers.filter(({ view }) => view.server?.replication.role === 'master');
  const replicas = servers.length / masters.length - 1;
  return Number.isInteger(replicas) ? replicas : null;
}

function differences({ servers }: LiveRedis, objects: readonly KubeObject[]): readonly string[] {
  const all = servers.flatMap(({ kind, workload, container, state, pod }) => {
    if (kind !== 'data') return [];
    const server = serverIn(workload, containersOf(objects, workload), { name: container, kind });
    const texts =
      state && server
        ? driftOf(server, state.settings).map(
            ({ name, inForce, declared }) =>
              `${name} ${inForce || '""'} is not tested, because the manifests have ${declared || '""'}; it is in force on`,
          )
        : ["the settings in force are the manifests'; they could not be read on"];
    return texts.map((text) => ({ text, pod: pod.name }));
  });
  return [...Map.groupBy(all, ({ text }) => text)].map(
    ([text, ones]) => `${text} ${ones.map(({ pod }) => pod).join(', ')}`,
  );
}

/** The connections from within a pod that has an injected sidecar, without the reader's own. */
function proxiedConnections({ pod, workload, connections }: LiveServer): number {
  const declared = containersIn(workload).map(({ name }) => name);
  const isInjected = pod.containers.some(
    ({ name, state }) => state === 'running' && !declared.includes(name),
  );
  if (!isInjected || typeof connections !== 'object') return 0;
  return Math.max(0, sum(['127.0.0.1', '::1', ...pod.ips].map((ip) => connections[ip] ?? 0)) - 1);
}

function missingClients(
  { clients, servers }: LiveRedis,
  exported: readonly KubeObject[],
  snapshot: readonly KubeObject[],
): readonly string[] {
  const covered = [...snapshot, ...operatorsIn(exported)];
  const missing = clients
    .flatMap(({ workload }) => workload ?? [])
    .filter(
      ({ namespace, name }) =>
        !covered.some(({ metadata }) => metadata.namespace === namespace && metadata.name === name),
    )
    .map(({ namespace, kind, name }) => `${kind} ${namespace}/${name}`);
  const unnamed = sum([
    ...clients.map((one) => (one.workload ? 0 : one.connections)),
    ...servers.map(proxiedConnections),
  ]);
  const isListed = servers.every(({ connections }) => typeof connections === 'object');
  return [
    ...(missing.length > 0
      ? [
          `these connected clients are not tested, because the snapshot has no route of theirs: ${missing.join(', ')}`,
        ]
      : []),
    ...(unnamed > 0
      ? [
          `clients behind a mesh or outside the known pods may not be tested; their connections: ${unnamed}`,
        ]
      : []),
    ...(isListed
      ? []
      : ['no client of another namespace is missing; not all connections could be listed']),
  ];
}
