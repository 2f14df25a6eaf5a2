import { asMap } from '../model/json-value.ts';
import { type KubeObject, sortedByName } from '../model/kube/kube-object.ts';
import { matchesSelector, serviceSelects } from '../model/kube/label-selector.ts';
import type { ServerFacts } from '../model/server-facts.ts';
import type { ReportedSettings } from '../model/setting-rules.ts';
import { plainWord } from '../model/text/shell-word.ts';
import { exporterPorts } from './parts/exporters.ts';
import { serversUnderTest } from './places.ts';
import { factsOf } from './server/facts.ts';
import { monitoredHosts, serviceHosts } from './server/monitored-services.ts';
import { evictionPolicy, persistenceOf } from './server/persistence.ts';
import { dataFolderOf, type Server } from './server/server.ts';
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
