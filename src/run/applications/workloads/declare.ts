/** What the manifests say about the user's workloads. */
import { hookEvents } from '../../../kube/helm/chart-hooks.ts';
import { groupOf, isBatch } from '../../../kube/object-facts.ts';
import { placeOf } from '../../../kube/place.ts';
import { indexSource, podSpecOf } from '../../../kube/resolved/objects.ts';
import { isCustomResource } from '../../../kube/scope.ts';
import type { DeclaredWorkload } from '../../../model/application/workload.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { markedPart, selects } from '../../../source/parts/redis-service.ts';
import { neighboursOf } from '../../../source/parts/workloads.ts';
import { routingAround } from '../../../source/routes/routing.ts';
import {
  maySteerTraffic,
  supportingWorkloads,
} from '../../../source/select/supporting-workloads.ts';
import { redisPort, sentinelPort } from '../../../source/server/signs.ts';
import type { Setup } from '../../../source/setup.ts';
import { type DescribedRollout, nameOf, objectsAfter } from '../../../source/upgrade/rollout.ts';

export interface Deployed extends Pick<Setup, 'objects' | 'before'> {
  readonly upgrade?: Pick<DescribedRollout, 'objects' | 'rolledOthers' | 'deleted' | 'chart'>;
  readonly namespace?: string;
  readonly ports: readonly number[];
}

export interface Declaration {
  readonly object: KubeObject;
  readonly workload: DeclaredWorkload;
  /**
   * Only the workload's script or its rights suggest that it manages Redis, so the result names it.
   */
  readonly isPresumedPart?: boolean;
}

/** The workloads of the set-up, and those that the plan's upgrade adds. */
export function declareWorkloads(deployed: Deployed): readonly Declaration[] {
  const { upgrade } = deployed;
  const all = new Map(declarationsOf(deployed).map((one) => [one.workload.name, one]));
  if (upgrade === undefined) return [...all.values()];
  const objects = objectsAfter(deployed.objects, upgrade);
  for (const { object, workload } of declarationsOf({ ...deployed, objects })) {
    const old = all.get(workload.name)?.workload;
    // Helm waits for its hooks and may delete them, so `upgrade-accepted` judges those.
    const isHook = upgrade.chart !== undefined && hookEvents(object).length > 0;
    if (isHook || (old && !old.upgraded)) continue;
    const names = workload.names ?? old?.names ?? null;
    all.set(workload.name, { object, workload: { ...workload, names, deployedByUpgrade: true } });
  }
  return [...all.values()];
}

function declarationsOf(deployed: Deployed): readonly Declaration[] {
  const { before = [], upgrade, namespace, ports } = deployed;
  const known = new Set(deployed.objects.map(nameOf));
  const objects = [...deployed.objects, ...before.filter((one) => !known.has(nameOf(one)))];
  const index = indexSource(withOnlyOperatorRoles(objects), () => null);
  const withAllRoles = indexSource(objects, () => null);
  const servers = index.workloads.filter((one) => /^(redis|sentinel)$/.test(markedPart(one) ?? ''));
  const others = index.workloads.filter((one) => (markedPart(one) ?? 'other') === 'other');
  const neighbours = neighboursOf(objects, servers);
  const supporting = supportingWorkloads(index, {
    servers: [...servers, ...objects.filter(isCustomResource)],
    neighbours,
    ports: [...ports, redisPort, sentinelPort],
  });
  const { clients, services } = routingAround({ objects, namespace, redis: servers });
  const replaced = [...(upgrade?.rolledOthers.map(nameOf) ?? []), ...(upgrade?.deleted ?? [])];

  return others.map((object) => {
    const client = clients.find(({ workload }) => workload === object);
    const routes = client?.routes ?? [];
    const used = services.find((one) =>
      routes.some(({ addresses }) => addresses.some(({ service }) => service === one)),
    );
    const isApp =
      client?.role === 'app' && routes.some(({ isCertain, unknown }) => isCertain && !unknown);
    const steers = used !== undefined && maySteerTraffic(withAllRoles, object);
    const supports = supporting.includes(object) && !isApp;
    const isPart = supports || neighbours.includes(object) || runsOnlyExporter(object);
    const workload: DeclaredWorkload = {
      name: `${object.kind}/${object.metadata.name}`,
      names: used ? `Service ${used.metadata.name}` : null,
      ...(isPart && { supportsRedis: true }),
      ...(steers && { steersTraffic: true }),
      ...(replaced.includes(nameOf(object)) && { upgraded: true }),
      place: placeOf(before.find((one) => nameOf(one) === nameOf(object)) ?? object),
    };
    const isProxy = services.some((service) => selects(service, object));
    return { object, workload, isPresumedPart: supports && !isProxy && !isBatch(object) };
  });
}

/** Rights to a custom resource show its operator. Rights to pods show nothing: task launchers have them. */
function withOnlyOperatorRoles(objects: readonly KubeObject[]): readonly KubeObject[] {
  const groups = new Set<unknown>(objects.filter(isCustomResource).map(groupOf));
  return objects.filter(
    ({ kind, rules }) =>
      !kind.endsWith('Role') ||
      asList(rules).some((rule) => asList(asMap(rule).apiGroups).some((one) => groups.has(one))),
  );
}

function runsOnlyExporter(workload: KubeObject): boolean {
  const images = asList(podSpecOf(workload).containers).map((one) => String(asMap(one).image));
  return images.every((image) => /(redis|valkey)[_-]exporter/.test(image));
}
