/** What a replacement takes over from the user's set-up, and what it cannot. */

import { isMasterServiceName } from '../../expectations/master-service.ts';
import { isHardened } from '../../kube/hardened.ts';
import { declaredPorts, selectedBy } from '../../kube/pod-selectors.ts';
import type { SourceIndex } from '../../kube/resolved/objects.ts';
import { isHeadless, portNumber, portsOf, serviceSpecOf } from '../../kube/service-ports.ts';
import { subjectsOf } from '../../lint/subject.ts';
import { asMap, type JsonMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type Side, serverChanges } from '../../patch/migration/servers.ts';
import { hiddenPlaces } from '../../redact/hidden-places.ts';
import type { Redact } from '../../redact/redact.ts';
import { busOffset } from '../../redis/address.ts';
import { declaredSentinel, declaredServer } from '../../source/parts/declared-servers.ts';
import { indexWhole } from '../../source/select/left-out.ts';
import { governingObjects, namedObjects, selectorOf } from '../../source/select/related-objects.ts';
import { supportingWorkloads } from '../../source/select/supporting-workloads.ts';
import { likelyValue } from '../../source/server/likely.ts';
import { serversOf } from '../../source/server/server.ts';
import type { Source } from '../../source/source.ts';

export interface OldSetup {
  readonly kind: 'sentinel' | 'cluster';
  /** Also has what `--only-redis` left out. */
  readonly index: SourceIndex;
  /** The objects that a run deploys. */
  readonly tested: readonly KubeObject[];
  /** The servers and the Sentinels. */
  readonly sides: readonly Side[];
  /** The data server with the most memory, or else the most pods. Its sizes and settings count. */
  readonly data: Side;
  readonly sentinel: Side | undefined;
}

/** Null unless the source has a Sentinel set-up or a Redis Cluster that is not hardened yet. */
export function readOldSetup(source: Source, selector: string | null): OldSetup | null {
  const others = unwatched(source.objects);
  const memoryOf = ({ facts }: Side): number => facts.memoryLimitBytes ?? 0;
  const sides = serverChanges(source.objects, source.objects, selector)
    .filter(({ before }) => !others.includes(before.server.workload))
    .map(({ before }) => withDeclaredPort(before, source.objects))
    .toSorted(
      (a, b) => memoryOf(b) - memoryOf(a) || Number(b.facts.replicas) - Number(a.facts.replicas),
    );
  const data = sides.find(({ facts }) => facts.kind === 'data');
  const sentinel = sides.find(({ facts }) => facts.kind === 'sentinel');
  if (!data || isHardened(data.server) || !(sentinel || isCluster(data))) return null;
  const index = indexWhole(source);
  const kind = sentinel ? 'sentinel' : 'cluster';
  return { kind, index, tested: source.objects, sides, data, sentinel };
}

/** The servers that follow no master, beside Sentinels that are known to watch another. */
function unwatched(objects: readonly KubeObject[]): readonly KubeObject[] {
  const servers = subjectsOf(objects).filter(({ kind }) => kind === 'data');
  if (servers.every(({ sentinels }) => sentinels.length === 0)) return [];
  return servers
    .filter((one) => one.sentinels.length === 0 && one.setting('replicaof').state === 'default')
    .map(({ workload }) => workload);
}

/** The port that a run would dial, which is also known where a script writes the configuration. */
function withDeclaredPort(side: Side, objects: readonly KubeObject[]): Side {
  const { kind, workload } = side.server;
  const declared =
    kind === 'data' ? declaredServer(objects, workload, true) : declaredSentinel(objects, workload);
  return declared ? { ...side, facts: { ...side.facts, port: declared.port } } : side;
}

/** Where the configuration is missing, only the port of the bus shows the mode. */
function isCluster({ server, facts }: Side): boolean {
  return (
    likelyValue(server, 'cluster-enabled') ??
    declaredPorts(server.workload).includes(facts.port + busOffset)
  );
}

/**
 * The names of the new StatefulSet and of its headless Service. Clients list single pods of the
 * Sentinels, and learn those of the servers, so the Sentinels' names go first.
 */
export function podNames({ sentinel, data }: OldSetup): { name: string; peers: string } {
  const fits = ({ facts: { workload, podDomain } }: Side): boolean =>
    podDomain?.isHeadless === true && ![workload.name, podDomain.name].some(isMasterServiceName);
  const { workload, podDomain } = [sentinel, data].find((one) => one && fits(one))?.facts ?? {};
  if (workload && podDomain) return { name: workload.name, peers: podDomain.name };
  const name = data.facts.workload.name
    .slice(0, 40)
    .replaceAll('.', '-')
    .split('-')
    .filter((word) => !isMasterServiceName(word) && !/^(replica|slave)s?$/.test(word))
    .join('-');
  return { name: name || 'redis', peers: `${name || 'redis'}-pods` };
}

/** The objects that apply to the pods of any of these workloads. */
export function selecting(
  { index }: OldSetup,
  workloads: readonly KubeObject[],
  kind: string,
): readonly KubeObject[] {
  return index.objects.filter(
    (one) =>
      one.kind === kind &&
      selectedBy(index, one, selectorOf(one)).some((workload) => workloads.includes(workload)),
  );
}

export function workloadsOf({ sides }: OldSetup): readonly KubeObject[] {
  return [...new Set(sides.map(({ server }) => server.workload))];
}

/** No Service of a hardened set-up follows the master, and one for all pods would mislead such clients. */
function isForOneRole(old: OldSetup, service: string): boolean {
  if (old.kind === 'cluster' || service === podNames(old).peers) return false;
  const servers = old.sides.filter(({ facts }) => facts.kind === 'data');
  return (
    isMasterServiceName(service) ||
    servers.some(({ facts }) => !facts.services?.includes(service)) ||
    (servers.length === 1 && old.data.facts.replicas === 1)
  );
}

export function isKubectlCopy(annotation: string): boolean {
  return annotation.endsWith('/last-applied-configuration');
}

/** The user's Services, each with the ports that still lead somewhere, for pods with these labels. */
export function keptServices(
  old: OldSetup,
  selector: JsonMap,
  redact: Redact,
): readonly KubeObject[] {
  const hidden = hiddenPlaces(old.index.objects);
  const dataPort = old.kind === 'cluster' ? 'client' : 'redis';
  return selecting(old, workloadsOf(old), 'Service').flatMap((service) => {
    const { name, namespace, labels, annotations } = service.metadata;
    const behind = selectedBy(old.index, service, selectorOf(service));
    const ports = portsOf(service).flatMap((entry) => {
      const reached = old.sides.find(
        ({ server: { workload }, facts }) =>
          behind.includes(workload) &&
          facts.port === (portNumber(workload, entry.targetPort) ?? entry.port),
      )?.facts.kind;
      if (reached === undefined || (reached === 'data' && isForOneRole(old, name))) return [];
      return { ...entry, targetPort: reached === 'data' ? dataPort : 'sentinel' };
    });
    if (ports.length === 0) return [];
    const own = Object.fromEntries(
      Object.entries(asMap(annotations)).filter(
        ([key, value]) =>
          !isKubectlCopy(key) &&
          redact(String(value)) === value &&
          !hidden.some((one) => one.object === service && one.name === key),
      ),
    );
    const marks = { ...(labels && { labels }), ...(annotations && { annotations: own }) };
    return {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name, ...(namespace && { namespace }), ...marks },
      spec: {
        ...serviceSpecOf(service),
        ...(isHeadless(service) && { publishNotReadyAddresses: true }),
        selector,
        ports,
      },
    } as KubeObject;
  });
}

/** Proxies, labellers and whatever forms the old set-up. */
export function helpersOf(old: OldSetup): readonly KubeObject[] {
  const ports = old.sides.map(({ facts }) => facts.port);
  const servers = workloadsOf(old);
  const neighbours = serversOf(old.index.objects)
    .map(({ workload }) => workload)
    .filter((one) => !servers.includes(one));
  return supportingWorkloads(old.index, { servers, neighbours, ports }).filter((one) =>
    old.tested.includes(one),
  );
}

/** The tested workloads, with what exists only for them. Claims and Secrets are never among these. */
export function replacedObjects(old: OldSetup): readonly KubeObject[] {
  const { index } = old;
  const workloads = [...workloadsOf(old), ...helpersOf(old)];
  const namedBy = (some: readonly KubeObject[]) => some.flatMap((one) => namedObjects(index, one));
  const shared = namedBy(index.workloads.filter((one) => !workloads.includes(one)));
  const all = [
    ...workloads,
    ...namedBy(workloads).filter((one) => one.kind === 'ConfigMap' && !shared.includes(one)),
    ...selecting(old, workloads, 'Service'),
    ...selecting(old, workloads, 'PodDisruptionBudget').filter((one) =>
      selectedBy(index, one, selectorOf(one)).every((workload) => workloads.includes(workload)),
    ),
    ...workloads
      .flatMap((one) => governingObjects(index, one))
      .filter(({ kind }) => kind === 'HorizontalPodAutoscaler'),
  ];
  return [...new Set(all)];
}
