/** The servers of a set-up, each before and after a patch. */
import { bytesOf } from '../../kube/validation/quantity.ts';
import { asList, asMap, type JsonMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import type { ServerFacts } from '../../model/server-facts.ts';
import { serverWorkloads } from '../../source/parts/workloads.ts';
import { serversUnderTest } from '../../source/places.ts';
import { likelyLines } from '../../source/server/likely.ts';
import { type Server, serversOf } from '../../source/server/server.ts';
import { serverFacts } from '../../source/server-facts.ts';
import { findCurrentServer } from '../goals/read-goal.ts';

export interface Side {
  readonly server: Server;
  readonly facts: ServerFacts;
  /** The specs of the claims that one pod has, by the names of their volumes. */
  readonly claims: ReadonlyMap<string, JsonMap>;
}

export interface ServerChange {
  /** The workload's name. */
  readonly name: string;
  readonly before: Side;
  readonly after: Side;
  /** A single pod before and after, with no sign of a replica, a Sentinel or a cluster. */
  readonly isAlone: boolean;
}

/** The servers and Sentinels that both sides have. */
export function serverChanges(
  old: readonly KubeObject[],
  next: readonly KubeObject[],
  labels: string | null,
): readonly ServerChange[] {
  const servers =
    labels === null
      ? serversOf(old)
      : serversUnderTest({ objects: old, selector: serverWorkloads(old, labels).selector });
  const replicates = servers.some(
    (one) => one.kind === 'sentinel' || likelyLines(one, 'replicaof').length > 0,
  );
  return servers.flatMap((server) => {
    const before = sideOf(server, old);
    const after = before && sideOf(findCurrentServer(before.facts, next), next);
    if (!before || !after) return [];
    const isOnePod = [before, after].every(({ facts }) => facts.replicas === 1 && !facts.nodesConf);
    return { name: before.facts.workload.name, before, after, isAlone: isOnePod && !replicates };
  });
}

function sideOf(server: Server | null, objects: readonly KubeObject[]): Side | null {
  const facts = server && serverFacts(server, objects);
  if (!server || !facts) return null;
  const templates = asList(asMap(server.workload.spec).volumeClaimTemplates)
    .map(asMap)
    .map(({ metadata, spec }) => [String(asMap(metadata).name), asMap(spec)] as const);
  const named = asList(server.container.pod.volumes)
    .map(asMap)
    .flatMap(({ name, persistentVolumeClaim }) =>
      objects
        .filter(({ kind }) => kind === 'PersistentVolumeClaim')
        .filter(({ metadata }) => metadata.name === asMap(persistentVolumeClaim).claimName)
        .map(({ spec }) => [String(name), asMap(spec)] as const),
    );
  return { server, facts, claims: new Map([...templates, ...named]) };
}

/** The total storage that the claims of the server's pods request. */
export function claimBytes({ claims, server }: Side): number {
  const sizes = [...claims.values()].map((spec) =>
    bytesOf(valueAt(spec, ['resources', 'requests', 'storage'])),
  );
  return replicasOf(server.workload) * sizes.reduce((sum, size) => sum + size, 0);
}
