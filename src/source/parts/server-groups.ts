/** Groups running servers into set-ups, and finds the selector that names one. */

import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serviceSelects } from '../../model/kube/label-selector.ts';
import { type PodState, workloadOf } from '../../model/kube/pod.ts';
import type { NodeView } from '../../model/view.ts';
import { liveServerPods, podUidOf, type WorldState } from '../../topology/state.ts';
import { isConfiguredWith } from '../routes/hosts.ts';
import { owningResource } from './workloads.ts';

/** The pods of Redis servers that belong together, sorted by name. */
export type ServerGroup = readonly PodState[];

/** A cluster has at least three masters (redis-cli --cluster create refuses fewer). */
const minClusterSize = 3;

/**
 * Groups the servers that belong together: a Service selects both; or one names the other in its
 * replies, arguments, environment or a file; or a Job names both; or one custom resource owns both.
 * Nodes of an unformed cluster have no peers yet. They count as one set-up, unless several groups
 * could each be a whole cluster.
 */
export function serverGroupsOf(
  objects: readonly KubeObject[],
  world: WorldState,
  formsItself: boolean,
): readonly ServerGroup[] {
  return mergeIncomplete(linked(objects, world), world, formsItself).map(sortedPods);
}

/** Like `serverGroupsOf`, but a group that is incomplete or does not answer stays apart. */
export function linkedServers(
  objects: readonly KubeObject[],
  world: WorldState,
): readonly ServerGroup[] {
  return linked(objects, world).map(sortedPods);
}

function sortedPods({ members }: Group): ServerGroup {
  return members
    .flatMap(({ pods }) => pods)
    .toSorted((a, b) => a.name.localeCompare(b.name, 'en', { numeric: true }));
}

function linked(objects: readonly KubeObject[], world: WorldState): readonly Group[] {
  const byWorkload = new Map<string, PodState[]>();
  for (const pod of liveServerPods(world)) {
    const name = workloadOf(pod);
    byWorkload.set(name, [...(byWorkload.get(name) ?? []), pod]);
  }
  const all = [...byWorkload].map(([name, pods]) => ({ name, pods }));
  const names = new Map(all.map(({ name, pods }) => [name, hostNames(objects, name, pods)]));
  const jobs = objects.filter(({ kind }) => kind === 'Job');
  const groups: Group[] = [];
  for (const own of all) {
    const related = groups.filter(({ members }) =>
      members.some((other) => {
        const otherNames = names.get(other.name) ?? [];
        const ownNames = names.get(own.name) ?? [];
        return (
          shareService(objects, own.pods, other.pods) ||
          reportsPeer(world, own.pods, other.pods, otherNames) ||
          reportsPeer(world, other.pods, own.pods, ownNames) ||
          isConfiguredWith(objects, objects.find(isWorkload(own.name)), otherNames) ||
          isConfiguredWith(objects, objects.find(isWorkload(other.name)), ownNames) ||
          jobs.some((job) =>
            [ownNames, otherNames].every((some) => isConfiguredWith(objects, job, some)),
          )
        );
      }),
    );
    const merged = { members: [...related.flatMap(({ members }) => members), own] };
    groups.splice(0, groups.length, ...groups.filter((one) => !related.includes(one)), merged);
  }
  return mergeByOwner(groups, objects, world);
}

interface Member {
  readonly name: string;
  readonly pods: readonly PodState[];
}
interface Group {
  readonly members: readonly Member[];
}

/**
 * Merges the groups that one custom resource owns: its operator has yet to join them, or failed to.
 * They stay apart when each is formed, because one resource may ask for several set-ups.
 */
function mergeByOwner(
  groups: readonly Group[],
  objects: readonly KubeObject[],
  world: WorldState,
): readonly Group[] {
  const podsOf = ({ members }: Group) => members.flatMap(({ pods }) => pods);
  const isFormed = (group: Group) =>
    podsOf(group).some(({ uid }) => {
      const server = world.views.get(uid)?.server;
      if (server?.clusterEnabled) return server.clusterState === 'ok';
      return (server?.replication.connectedReplicas.length ?? 0) > 0;
    });
  const ownerOf = (group: Group) =>
    podsOf(group).flatMap((pod) => owningResource(objects, pod) ?? [])[0];
  return [...Map.groupBy(groups, (group) => ownerOf(group) ?? group).values()].flatMap((owned) =>
    owned.every(isFormed) ? owned : [merge(owned)],
  );
}

/**
 * Merges groups that are no set-up on their own (replicas without a master, Sentinels, single
 * nodes) into the others.
 */
function mergeIncomplete(
  groups: readonly Group[],
  world: WorldState,
  formsItself: boolean,
): readonly Group[] {
  const viewsOf = ({ members }: Group) =>
    members.flatMap(({ pods }) => pods.flatMap(({ uid }) => world.views.get(uid)?.server ?? []));
  const isAlone = (group: Group) => {
    const views = viewsOf(group);
    return (
      views.length > 0 &&
      views.every(({ clusterEnabled, nodes }) => clusterEnabled && nodes.length <= 1)
    );
  };
  const alone = groups.filter(isAlone);
  const whole = alone.filter(
    ({ members }) => members.flatMap(({ pods }) => pods).length >= minClusterSize,
  );
  const oneCluster = formsItself || whole.length < 2;
  const rest = groups.filter((group) => !oneCluster || !alone.includes(group));
  const together = oneCluster && alone.length > 0 ? [merge(alone)] : [];
  const complete = [...rest, ...together];
  const isPart = (group: Group) =>
    viewsOf(group).every(({ replication }) => replication.role !== 'master');
  const parts = complete.filter(isPart);
  const [first, ...others] = complete.filter((group) => !parts.includes(group));
  return first === undefined ? [merge(complete)] : [merge([first, ...parts]), ...others];
}

function merge(groups: readonly Group[]): Group {
  return { members: groups.flatMap(({ members }) => members) };
}

function isWorkload(name: string): (object: KubeObject) => boolean {
  return ({ kind, metadata }) =>
    metadata.name === name && ['StatefulSet', 'Deployment', 'ReplicaSet', 'Pod'].includes(kind);
}

function selectsPod(service: KubeObject, { labels }: PodState): boolean {
  return serviceSelects(service, labels);
}

function shareService(
  objects: readonly KubeObject[],
  own: readonly PodState[],
  others: readonly PodState[],
): boolean {
  return objects.some(
    (object) =>
      own.some((pod) => selectsPod(object, pod)) && others.some((pod) => selectsPod(object, pod)),
  );
}

/**
 * The host names by which others may refer to the servers: their workload, their pods, and Services
 * that select them.
 */
function hostNames(
  objects: readonly KubeObject[],
  workload: string,
  pods: readonly PodState[],
): readonly string[] {
  const services = objects.filter((object) => pods.some((pod) => selectsPod(object, pod)));
  return [
    ...new Set([
      workload,
      ...pods.map(({ name }) => name),
      ...services.map(({ metadata }) => metadata.name),
    ]),
  ];
}

/** Whether a server or a Sentinel names the pod as its master, replica or peer. */
export function isKnownToServers(
  objects: readonly KubeObject[],
  world: WorldState,
  pod: PodState,
): boolean {
  const names = hostNames(objects, workloadOf(pod), [pod]);
  return reportsPeer(world, liveServerPods(world), [pod], names);
}

/** Whether a server in `own` mentioned an address or host name of the others. */
function reportsPeer(
  world: WorldState,
  own: readonly PodState[],
  others: readonly PodState[],
  names: readonly string[],
): boolean {
  const addresses = new Set(others.flatMap(({ ips }) => ips));
  const uids = new Set(own.map(({ uid }) => uid));
  const views = [
    ...[...world.views].filter(([uid]) => uids.has(uid)),
    ...[...world.sentinels].filter(([uid]) => uids.has(podUidOf(uid))),
  ];
  return views
    .flatMap(([, view]) => hostsIn(view))
    .some((host) => addresses.has(host) || names.includes(host.split('.')[0] ?? ''));
}

function hostsIn({ server, sentinel }: NodeView): readonly string[] {
  const { nodes = [], replication } = server ?? {};
  const { masterHost = null, connectedReplicas = [] } = replication ?? {};
  return [
    ...nodes.map(({ ip }) => ip),
    ...(masterHost === null ? [] : [masterHost]),
    ...connectedReplicas.map(({ ip }) => ip),
    ...(sentinel?.masters ?? []).flatMap(({ ip, replicas, sentinels }) => [
      ip,
      ...[...replicas, ...sentinels].map((one) => one.ip),
    ]),
  ];
}

/** Labels that usually tell applications apart, the most common ones first. */
const commonAppLabels = [
  'app',
  'app.kubernetes.io/instance',
  'app.kubernetes.io/name',
  'release',
  'name',
];

/** Labels that belong to a single pod or one revision of its template, and our own. */
const transientLabels =
  /^(statefulset\.kubernetes\.io\/pod-name|apps\.kubernetes\.io\/pod-index|controller-revision-hash|pod-template-hash|redis-k8s-chaos\/.*)$/;

type Labelled = Pick<PodState, 'labels'>;

/** A `--selector KEY=VALUE` that matches all of these pods and none of the others. */
export function selectorText(own: readonly Labelled[], others: readonly Labelled[]): string {
  return selectorAdvice(selectorOf(own, others));
}

export function selectorAdvice(selector: string | null): string {
  return selector === null
    ? 'it has no label of its own, so give its pods one'
    : `--selector ${selector}`;
}

/** The labels that all of these pods have and none of the others; null when there are none. */
export function selectorOf(own: readonly Labelled[], others: readonly Labelled[]): string | null {
  const [first] = own;
  const common = Object.entries(first?.labels ?? {}).filter(
    ([key, value]) =>
      !transientLabels.test(key) &&
      !(key === 'app.kubernetes.io/managed-by' && value === 'redis-k8s-chaos') &&
      own.every(({ labels }) => labels[key] === value),
  );
  const rank = (key: string) =>
    commonAppLabels.includes(key) ? commonAppLabels.indexOf(key) : commonAppLabels.length;
  const text = ([key, value]: readonly [string, string]) => `${key}=${value}`;
  const single = common
    .filter(([key, value]) => others.every(({ labels }) => labels[key] !== value))
    .toSorted(([a], [b]) => rank(a) - rank(b))[0];
  if (single) return text(single);
  const all = others.every(({ labels }) => common.some(([key, value]) => labels[key] !== value));
  return common.length > 0 && all ? common.map(text).join(',') : null;
}
