/** What the manifests say about the user's workloads. */
import { hookEvents } from '../../../kube/helm/chart-hooks.ts';
import { placeOf } from '../../../kube/place.ts';
import { isCustomResource } from '../../../kube/scope.ts';
import type { DeclaredWorkload } from '../../../model/application/workload.ts';
import { asList, asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { serviceSelects } from '../../../model/kube/label-selector.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { neighboursOf } from '../../../source/parts/neighbours.ts';
import { markedPart, maySelect, selects } from '../../../source/parts/redis-service.ts';
import { redisPort, sentinelPort } from '../../../source/parts/server-container.ts';
import { namesHost } from '../../../source/routes/hosts.ts';
import { podReferences } from '../../../source/select/named-objects.ts';
import { indexSource, podSpecOf } from '../../../source/select/source-index.ts';
import { supportingWorkloads } from '../../../source/select/supporting-workloads.ts';
import type { Setup } from '../../../source/setup.ts';
import { type DescribedRollout, nameOf, objectsAfter } from '../../../source/upgrade/rollout.ts';

export interface Deployed extends Pick<Setup, 'objects' | 'before'> {
  readonly upgrade?: Pick<DescribedRollout, 'objects' | 'rolledOthers' | 'deleted' | 'chart'>;
  /** The live pods with a server or a Sentinel, which an operator may have made. */
  readonly serverPods: readonly Pick<PodState, 'labels'>[];
  readonly ports: readonly number[];
}

export interface Declaration {
  readonly object: KubeObject;
  readonly workload: DeclaredWorkload;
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
  const { before = [], upgrade, serverPods, ports } = deployed;
  const known = new Set(deployed.objects.map(nameOf));
  const objects = [...deployed.objects, ...before.filter((one) => !known.has(nameOf(one)))];
  const index = indexSource(objects, () => null);
  const servers = index.workloads.filter((one) => /^(redis|sentinel)$/.test(markedPart(one) ?? ''));
  const others = index.workloads.filter((one) => (markedPart(one) ?? 'other') === 'other');
  const neighbours = neighboursOf(objects, servers);
  const supporting = supportingWorkloads(index, {
    servers: [...servers, ...objects.filter(isCustomResource)],
    neighbours,
    ports: [...ports, redisPort, sentinelPort],
  });
  const services = objects.filter(
    (service) =>
      service.kind === 'Service' &&
      (servers.some((server) => maySelect(objects, service, server)) ||
        serverPods.some(({ labels }) => serviceSelects(service, labels)) ||
        supporting.some((proxy) => selects(service, proxy))),
  );
  const secrets = new Set(servers.flatMap(secretsOf));
  const replaced = [...(upgrade?.rolledOthers.map(nameOf) ?? []), ...(upgrade?.deleted ?? [])];

  const namedBy = (object: KubeObject): string | null => {
    const service = services.find(({ metadata }) => namesHost(index, object, [metadata.name]));
    if (service) return `Service ${service.metadata.name}`;
    const secret = secretsOf(object).find((name) => secrets.has(name));
    return secret === undefined ? null : `Secret ${secret}`;
  };
  return others.map((object) => {
    const isPart =
      supporting.includes(object) || neighbours.includes(object) || runsOnlyExporter(object);
    const workload: DeclaredWorkload = {
      name: `${object.kind}/${object.metadata.name}`,
      names: namedBy(object),
      ...(isPart && { supportsRedis: true }),
      ...(replaced.includes(nameOf(object)) && { upgraded: true }),
      place: placeOf(before.find((one) => nameOf(one) === nameOf(object)) ?? object),
    };
    return { object, workload };
  });
}

/** A Secret for pulling images says nothing about Redis. */
function secretsOf(workload: KubeObject): readonly string[] {
  const forImages = asList(podSpecOf(workload).imagePullSecrets).map((one) => asMap(one).name);
  return podReferences(workload)
    .filter(({ kind, name }) => kind === 'Secret' && !forImages.includes(name))
    .map(({ name }) => name);
}

function runsOnlyExporter(workload: KubeObject): boolean {
  const images = asList(podSpecOf(workload).containers).map((one) => String(asMap(one).image));
  return images.every((image) => /(redis|valkey)[_-]exporter/.test(image));
}
