/** Chooses the Service for a client with one address, by what the manifests show. */

import { isMasterServiceName } from '../../../expectations/master-service.ts';
import { podLabelsOf } from '../../../kube/object-facts.ts';
import { indexOf } from '../../../kube/resolved/objects.ts';
import { isHeadless } from '../../../kube/service-ports.ts';
import { compareNames, type KubeObject } from '../../../model/kube/kube-object.ts';
import { serviceLabels } from '../../../model/kube/label-selector.ts';
import { replicasOf } from '../../../model/kube/workload.ts';
import {
  dataPort,
  maySelect,
  redisService,
  type ServicePort,
} from '../../../source/parts/redis-service.ts';
import { type ClientSource, serviceClients } from '../../../source/routes/routing.ts';
import { serversOf, settingValue } from '../../../source/server/server.ts';
import { declaredPorts, redisPort } from '../../../source/server/signs.ts';
import { podTexts } from '../../../source/server/texts.ts';
import type { ChosenService } from '../../../source/setup.ts';

/** Where a Service leads, the best first. `first-pod` is the master only until something fails over. */
const reaches = ['master', 'first-pod', 'all', 'none'] as const;
type Reach = (typeof reaches)[number];

interface Candidate extends ServicePort {
  readonly reach: Reach;
  readonly clients: readonly string[];
  readonly isHeadless: boolean;
}

/**
 * Of the Services that lead to the master: one that a client names, then one that leads to no
 * replica, then one with a cluster IP, then by name. Null when no Service selects the servers.
 * @param isCluster left out when the plan names no topology
 */
export function chooseService(
  source: ClientSource,
  isCluster = declaresCluster(source),
): ChosenService | null {
  const all = isCluster ? [] : candidatesOf(source);
  const [best, next] = all
    .filter(({ reach }) => reach !== 'none')
    .sort(
      (a, b) =>
        byEvidence(a, b) ||
        Number(isMasterServiceName(b.name)) - Number(isMasterServiceName(a.name)) ||
        compareNames(a.name, b.name),
    );
  if (!best) {
    const seed = redisService(source.objects, source.redis);
    return seed && { ...seed, reason: "it selects the servers' pods" };
  }
  const { name, port } = best;
  const others = all.flatMap((one) => (one === best ? [] : one.name)).sort();
  return { name, port, reason: reasonOf(best, next), others };
}

function byEvidence(a: Candidate, b: Candidate): number {
  return (
    Number(b.clients.length > 0) - Number(a.clients.length > 0) ||
    reaches.indexOf(a.reach) - reaches.indexOf(b.reach) ||
    Number(a.isHeadless) - Number(b.isHeadless)
  );
}

function reasonOf(best: Candidate, next: Candidate | undefined): string {
  const facts = [
    best.clients[0] !== undefined && `${best.clients[0]} names it`,
    best.reach === 'master' && 'it leads only to the master',
    best.reach === 'first-pod' && 'it leads only to the first pod',
    best.reach === 'all' && 'the master is among its pods',
    !best.isHeadless && next?.isHeadless === true && 'it has a cluster IP',
    next !== undefined && byEvidence(best, next) === 0 && `its name goes before ${next.name}`,
  ];
  return new Intl.ListFormat('en').format(facts.filter((fact) => fact !== false));
}

function candidatesOf(source: ClientSource): Candidate[] {
  const { objects, redis } = source;
  const masters = masterWorkloads(source);
  // Only an operator, or a pod with rights, can give a pod its role as a label.
  const mayLabel =
    objects.some(({ kind }) => kind.endsWith('RoleBinding')) ||
    redis.some(({ metadata }) => metadata.ownerReferences?.length);
  const named = serviceClients(source);
  return objects.flatMap((service) => {
    const selected = redis.filter((workload) => maySelect(objects, service, workload));
    const port = dataPort(service, selected, objects);
    if (port === null) return [];
    const { name } = service.metadata;
    return {
      name,
      port,
      reach: reachOf(service, selected, masters, mayLabel),
      clients: named.filter((one) => one.service === name).map(({ workload }) => workload),
      isHeadless: isHeadless(service),
    };
  });
}

function reachOf(
  service: KubeObject,
  selected: readonly KubeObject[],
  masters: readonly KubeObject[],
  mayLabel: boolean,
): Reach {
  const {
    'statefulset.kubernetes.io/pod-name': pod,
    'apps.kubernetes.io/pod-index': podIndex,
    ...wanted
  } = serviceLabels(service) ?? {};
  const addedLater = Object.entries(wanted).filter(([key]) =>
    selected.every((workload) => !(key in podLabelsOf(workload))),
  );
  if (addedLater.length > 0) {
    // A role label reads `role: master` or `redis-master: "true"`.
    const roles = addedLater.map(([key, value]) => (value === 'true' ? key : String(value)));
    return [service.metadata.name, ...(mayLabel ? roles : [])].some(isMasterServiceName)
      ? 'master'
      : 'none';
  }
  const withMaster = selected.filter((workload) => masters.includes(workload));
  if (pod !== undefined || podIndex !== undefined) {
    const first = withMaster.find(
      ({ metadata }) => pod === `${metadata.name}-0` || podIndex === '0',
    );
    return !first ? 'none' : podCount([first]) === 1 ? 'master' : 'first-pod';
  }
  if (withMaster.length === 0) return 'none';
  if (podCount(selected) === 1 && masters.length === 1) return 'master';
  if (withMaster.length === masters.length) return 'all';
  // The workloads do not show which has the master, so only the Service's name can.
  return isMasterServiceName(service.metadata.name) ? 'master' : 'none';
}

function podCount(workloads: readonly KubeObject[]): number {
  return workloads.reduce((sum, one) => sum + replicasOf(one), 0);
}

const replicaWord = /(^|-)(replica|slave|follower|secondary)s?(-|$)/;

/**
 * The workloads that may start with the master. Each sign of a replica, the surest first, rules
 * some out, unless all that are left have it.
 */
function masterWorkloads({ objects, redis }: ClientSource): readonly KubeObject[] {
  if (redis.length === 1) return redis;
  const servers = serversOf(objects).filter(({ kind }) => kind === 'data');
  const index = indexOf(objects);
  const namesOf = (workload: KubeObject): string[] =>
    [workload.metadata.name, ...Object.values(podLabelsOf(workload))].map(String);
  const signs: readonly ((workload: KubeObject) => boolean)[] = [
    (workload) => podCount([workload]) === 0,
    (workload) =>
      servers.some((one) => one.workload === workload && one.setting('replicaof').state === 'set'),
    // A vendor's image takes the role from a variable.
    (workload) => /"value":"(replica|slave)"/.test(podTexts(index, workload).configuration),
    (workload) => /(replica|slave)of\b(?! no one)/i.test(podTexts(index, workload).script),
    (workload) => namesOf(workload).some((name) => replicaWord.test(name)),
    (workload) => !namesOf(workload).some(isMasterServiceName),
  ];
  return signs.reduce((left, isReplica) => {
    const others = left.filter((workload) => !isReplica(workload));
    return others.length > 0 ? others : left;
  }, redis);
}

const clusterBusPort = redisPort + 10_000;

function declaresCluster({ objects, redis }: ClientSource): boolean {
  const index = indexOf(objects);
  return serversOf(objects).some((server) => {
    if (server.kind !== 'data' || !redis.includes(server.workload)) return false;
    const enabled = settingValue(server, 'cluster-enabled');
    if (enabled !== null) return enabled;
    return (
      declaredPorts(server.container.spec).includes(clusterBusPort) ||
      /cluster-enabled\W+yes/i.test(podTexts(index, server.workload).configuration)
    );
  });
}
