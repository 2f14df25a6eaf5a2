import { groupByEach, sum } from '../model/collections.ts';
import { asMap, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { replicasOf } from '../model/kube/workload.ts';
import { type Redundancy, redundancyBy } from '../model/redundancy.ts';
import { singleServer } from '../source/parts/data-loss.ts';
import { reachedBy } from '../source/parts/redis-service.ts';
import { monitoredHosts, serviceHosts } from '../source/routes/peer-names.ts';
import type { Management } from '../source/server/management.ts';
import { managementIn } from '../source/server/management.ts';
import {
  namesMaster,
  namespacesIn,
  type Server,
  serversOf,
  settingValue,
} from '../source/server/server.ts';
import { changedAtRunTime, plainValues, searchableText } from '../source/server/texts.ts';
import { electorByMode } from '../source/server-facts.ts';

/** A server with its relations to the other objects, which rules look up in constant time. */
export interface Subject extends Server {
  readonly isCluster: boolean;
  /** The Sentinels that watch this data server. */
  readonly sentinels: Subject[];
  /** The data servers that this Sentinel watches. */
  readonly watched: Subject[];
  /** The Services and disruption budgets that select its pods. */
  readonly selectedBy: KubeObject[];
  readonly namespace: Namespace;
  readonly management: Management;
  /** The pod whose reported settings these are, if a failover can give that pod either role. */
  readonly changesRole?: string;
}

/** What a namespace has, each computed once. */
export interface Namespace {
  readonly objects: readonly KubeObject[];
  /** The namespace's servers and Sentinels. */
  readonly servers: readonly Subject[];
  /** How many workloads run servers in cluster mode, or may do so. */
  readonly clusterWorkloads: number;
  /** The pods of those workloads. */
  readonly clusterPods: number;
  /** The names that may be the Service of a master which a server always follows. */
  readonly followed: ReadonlySet<string>;
  /** The workload of the namespace's only data server; null if there may be a second pod. */
  readonly onlyServer: KubeObject | null;
  /** The pods of all Sentinels that may watch a master of this name; null when not known. */
  sentinelPods(master: string | null): number | null;
  /** Whether any ConfigMap or workload matches; `pattern` must be a constant. */
  mentions(pattern: RegExp): boolean;
  /** The Roles bound to a service account; null when one of them is not among the objects. */
  rolesOf(account: string): readonly KubeObject[] | null;
}

/** `selected` is as for `serversOf`. */
export function subjectsOf(
  objects: readonly KubeObject[],
  selected?: ReadonlyMap<KubeObject, string>,
): readonly Subject[] {
  const namespaceOf = namespacesIn(objects);
  const servers = Map.groupBy(serversOf(objects, selected), ({ workload }) =>
    namespaceOf(workload),
  );
  const members = Map.groupBy(objects, namespaceOf);
  const bindings = objects.filter(({ kind }) => kind === 'ClusterRoleBinding');
  const clusterWide = new Set(bindings.flatMap(accountsOf));
  return [...servers].flatMap(([name, own]) => {
    const others = members.get(name) ?? [];
    const text = searchableText(others);
    const subjects: Subject[] = [];
    const namespace = { ...namespaceWith(own, others, text, clusterWide), servers: subjects };
    // A Job or another workload may change a setting of any server in its namespace.
    const changed = changedAtRunTime(text);
    const managementOf = managementIn(objects, own);
    for (const server of own) {
      subjects.push({
        ...server,
        setting: (name) =>
          changed.has(name.replace('sentinel ', ''))
            ? { state: 'hidden', origin: null }
            : server.setting(name),
        isCluster: settingValue(server, 'cluster-enabled') === true,
        sentinels: [],
        watched: [],
        selectedBy: [],
        namespace,
        management: managementOf(server),
      });
    }
    linkSelectors(subjects, others);
    linkSentinels(subjects);
    return subjects;
  });
}

function masterHostOf(server: Server): string | null {
  const replicaOf = server.setting('replicaof');
  return replicaOf.state === 'set' ? (replicaOf.words[0] ?? null) : null;
}

function accountsOf({ subjects }: KubeObject): readonly string[] {
  return Array.isArray(subjects) ? subjects.map((one) => String(asMap(one).name)) : [];
}

function namespaceWith(
  servers: readonly Server[],
  objects: readonly KubeObject[],
  text: string,
  clusterWide: ReadonlySet<string>,
): Omit<Namespace, 'servers'> {
  const pods = new Map<string | null, number>();
  let allPods = 0;
  for (const server of servers.filter(({ kind }) => kind === 'sentinel')) {
    const monitor = server.setting('sentinel monitor');
    const master =
      monitor.state === 'set'
        ? (monitor.words[0] ?? null)
        : monitor.state === 'default'
          ? ''
          : null;
    pods.set(master, (pods.get(master) ?? 0) + (server.replicas ?? Number.NaN));
    allPods += server.replicas ?? Number.NaN;
  }
  const roles = new Map(
    objects.filter(({ kind }) => kind === 'Role').map((role) => [role.metadata.name, role]),
  );
  const bindings = objects.filter(({ kind }) => kind === 'RoleBinding');
  const bound = groupByEach(bindings, accountsOf);
  const matches = new Map<RegExp, boolean>();
  const running = servers.filter(({ kind, replicas }) => kind === 'data' && replicas !== 0);
  const nodes = servers.filter((one) => one.kind === 'data' && electorByMode([one]) !== 'none');
  return {
    objects,
    followed: new Set(running.flatMap((one) => masterHostOf(one)?.split('.', 2) ?? [])),
    onlyServer:
      singleServer(
        objects,
        running.map(({ workload }) => workload),
      )?.workload ?? null,
    clusterWorkloads: nodes.length,
    clusterPods: sum(nodes.map(({ workload }) => replicasOf(workload))),
    sentinelPods(master) {
      const count = master === null ? allPods : (pods.get(master) ?? 0) + (pods.get(null) ?? 0);
      return Number.isNaN(count) ? null : count;
    },
    mentions(pattern) {
      if (!matches.has(pattern)) matches.set(pattern, pattern.test(text));
      return matches.get(pattern) === true;
    },
    rolesOf(account) {
      const all = bound.get(account) ?? [];
      const known = all.flatMap(({ roleRef }) => {
        const { kind, name } = asMap(roleRef);
        return kind === 'Role' ? (roles.get(String(name)) ?? []) : [];
      });
      return known.length < all.length || clusterWide.has(account) ? null : known;
    },
  };
}

/** A Sentinel watches the server in its own pod, or else the workloads whose pods or Service it names. */
function linkSentinels(subjects: readonly Subject[]): void {
  const servers = subjects.filter(({ kind }) => kind === 'data');
  const data = Map.groupBy(servers, ({ workload }) => workload.metadata.name);
  const byHost = groupByEach(servers, ({ selectedBy }) => selectedBy.flatMap(serviceHosts));
  for (const sentinel of subjects.filter(({ kind }) => kind === 'sentinel')) {
    const { workload, beforeStart, settings, container } = sentinel;
    const beside = data.get(workload.metadata.name)?.filter((one) => one.workload === workload);
    const text = [
      beforeStart.text,
      ...plainValues(container),
      ...settings.directives.flatMap(({ words }) => words),
    ].join(' ');
    const pods = (text.match(/[a-z\d-]+/g) ?? []).flatMap(
      (word) => /^(.+)-\d+$/.exec(word)?.[1] ?? [],
    );
    const alike = [...new Set(pods)].flatMap((name) => data.get(name) ?? []);
    // Only the pods of a StatefulSet have such names.
    const named = alike.filter((one) => one.workload.kind === 'StatefulSet');
    const served = monitoredHosts(sentinel).flatMap((host) => byHost.get(host) ?? []);
    for (const server of beside?.length ? beside : new Set([...named, ...served])) {
      server.sentinels.push(sentinel);
      sentinel.watched.push(server);
    }
  }
}

function linkSelectors(subjects: readonly Subject[], objects: readonly KubeObject[]): void {
  const byWorkload = Map.groupBy(subjects, ({ workload }) => workload);
  for (const object of objects) {
    const isBudget = object.kind === 'PodDisruptionBudget';
    if (!isBudget && object.kind !== 'Service') continue;
    // A budget's matchExpressions count as met, which can only silence a rule.
    const { matchLabels } = asMap(asMap(object.spec).selector);
    for (const { workload } of reachedBy(objects, object, isBudget ? { matchLabels } : undefined))
      for (const subject of byWorkload.get(workload) ?? []) subject.selectedBy.push(object);
  }
}

/** The redundancy of the set-up that a data server belongs to. */
export function redundancyOf(server: Subject): Redundancy {
  const { namespace, workload, replicas, isCluster, sentinels, selectedBy } = server;
  const byMode = isCluster ? 'cluster' : electorByMode([server]);
  // A Sentinel whose master is hidden may watch this server.
  const unwatched = byMode === 'none' && namespace.sentinelPods(null) !== 0 ? 'unknown' : byMode;
  const elector =
    sentinels.some((one) => one.replicas !== 0) && !isCluster ? 'sentinel' : unwatched;
  const isFollowed = selectedBy.some(({ metadata }) => namespace.followed.has(metadata.name));
  const scales = ({ spec }: KubeObject): boolean =>
    valueAt(spec, ['scaleTargetRef', 'name']) === workload.metadata.name;
  return redundancyBy({
    elector,
    pods: Math.max(replicas ?? 0, isCluster ? namespace.clusterPods : 0),
    isEveryPod: namespace.onlyServer === workload && !namespace.objects.some(scales),
    follows: namesMaster(server) || isFollowed,
  });
}

/** Whether the server's own pods may take a replica's role, unlike those of a fixed master. */
export function mayBeReplica(server: Subject): boolean {
  const { sentinels, isCluster } = server;
  return namesMaster(server) || sentinels.length > 0 || (isCluster && hasSeveralPods(server));
}

/**
 * Whether the server's pods are always replicas: they follow a fixed master, and no Sentinel
 * promotes them.
 */
export function isOnlyReplica(server: Subject): boolean {
  return server.setting('replicaof').state === 'set' && server.sentinels.length === 0;
}

/** The objects of a server's namespace, including those that `--only-redis` left out. */
export function objectsAround(
  { namespace, workload }: Subject,
  leftOut: readonly KubeObject[] = [],
): readonly KubeObject[] {
  const own = workload.metadata.namespace;
  const beside = leftOut.filter(({ metadata }) => !own || (metadata.namespace || own) === own);
  return beside.length === 0 ? namespace.objects : [...namespace.objects, ...beside];
}

export function hasSeveralPods({ replicas }: Server): boolean {
  return replicas !== null && replicas > 1;
}
