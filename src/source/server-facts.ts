import { type KubeObject, sortedByName } from '../model/kube/kube-object.ts';
import { serviceSelects } from '../model/kube/label-selector.ts';
import type { ServerFacts } from '../model/server-facts.ts';
import { exporterPorts } from './parts/exporters.ts';
import { serversUnderTest } from './places.ts';
import { evictionPolicy } from './server/cache.ts';
import { factsOf } from './server/facts.ts';
import type { Server } from './server/server.ts';
import { takesSnapshots } from './server/version.ts';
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

/** The facts of one server; `objects` has at least the Services that select it, and the caps. */
export function serverFacts(server: Server, objects: readonly KubeObject[]): ServerFacts | null {
  const services = objects.filter((one) => serviceSelects(one, server.labels));
  const facts = factsOf(server, sortedByName(services), exporterOf(server));
  const isCache = evictionPolicy(server) !== null && takesSnapshots(server) === false;
  return facts && { ...facts, isCache, hasResourceCaps: objects.some(isResourceCap) };
}

/** The evidence from which the checker writes its snippets. */
export function factsOfServers({
  objects,
  selector,
}: Pick<Setup, 'objects' | 'selector'>): readonly ServerFacts[] {
  return (
    serversUnderTest({ objects, selector })
      // An operator would undo a change to what it made.
      .filter(({ workload }) => !workload.metadata.ownerReferences?.length)
      .flatMap((server) => serverFacts(server, objects) ?? [])
  );
}
