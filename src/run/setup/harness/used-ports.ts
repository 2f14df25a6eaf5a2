/** The ports to which our pods connect, so that our NetworkPolicies open no others. */

import { podTemplatePath } from '../../../kube/pod-template.ts';
import { podSpecOf, textsByKey } from '../../../kube/resolved/objects.ts';
import { portsOf } from '../../../kube/service-ports.ts';
import { asList, asMap, type JsonMap, textsIn } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { defaultAppService, type Plan } from '../../../model/plan.ts';
import { isUsersCluster } from '../../../model/provider-traits.ts';
import { selects } from '../../../source/parts/redis-service.ts';
import { proxyService } from '../../../source/parts/services/proxy.ts';
import type { ServerWorkloads } from '../../../source/parts/workloads.ts';
import { probedObjects } from '../../../source/probe-targets.ts';
import { routingAround } from '../../../source/routes/routing.ts';
import { exporterPorts } from '../../../source/server/signs.ts';
import { hasWord } from '../../../source/server/texts.ts';
import { isExposed } from './exposure.ts';
import type { Openings } from './network-policies.ts';
import { podIdOf } from './probe-objects.ts';

export function openingsOf(
  plan: Plan,
  objects: readonly KubeObject[],
  { redis, sentinels, redisPorts, sentinelPorts }: ServerWorkloads,
): Openings {
  const { probes = [], load, provider } = plan;
  const servers = [...redis, ...sentinels];
  const workloads = objects.filter((object) => podTemplatePath(object) !== null);
  const configuration = configurationOf(servers, objects);
  const named = [
    load.service ?? defaultAppService,
    load.through,
    proxyService(objects, servers)?.name,
  ];
  const probed = probedObjects(probes);
  const hasPolicy = objects.some(({ kind }) => kind === 'NetworkPolicy');
  const routed = hasPolicy ? routingAround({ objects, redis }).services : [];
  const isUsed = (service: KubeObject): boolean => {
    const { name } = service.metadata;
    const selected = workloads.filter((workload) => selects(service, workload));
    return (
      // The Service may select the servers by a role or a pod's name, which no template has.
      selected.length === 0 ||
      selected.some((workload) => servers.includes(workload)) ||
      named.includes(name) ||
      routed.includes(service) ||
      probed.includes(`service/${name}`) ||
      // A server may announce the address of a proxy.
      isExposed(service) ||
      hasWord(configuration, name)
    );
  };
  const services = objects.filter((object) => object.kind === 'Service' && isUsed(object));
  const announced = configuration.matchAll(/announce[-_](?:tls[-_])?port\W+(\d+)/gi);
  const ports = [
    ...redisPorts.values(),
    ...sentinelPorts.values(),
    ...exporterPorts(servers).values(),
    // A server's port may be a guess, and a proxy may run in its pod.
    ...servers
      .flatMap(containerPorts)
      .flatMap(({ containerPort, hostPort }) => [containerPort, hostPort]),
    ...services.flatMap((service) => servicePorts(service, workloads)),
    ...[...announced].map(([, port]) => port),
    // A URL may name any port of a headless Service's pods.
    ...probes.map(({ target }) => (target.kind === 'url' ? target.port : null)),
  ];
  return {
    ports: sorted(ports.map(Number).filter((port) => port >= 1 && port <= 65_535)),
    nodePorts: services.some(
      (service) =>
        isExposed(service) &&
        !workloads.some((one) => !servers.includes(one) && selects(service, one)),
    ),
    mayJoinMesh: provider.podPatch !== undefined,
    isUsersCluster: isUsersCluster(provider.name),
    imageProbes: probes.flatMap((probe, index) =>
      probe.target.kind === 'image' ? podIdOf(probe, index) : [],
    ),
  };
}

/** For an upgrade, during which the pods of both set-ups run. */
export function mergeOpenings(first: Openings, next: Openings): Openings {
  return {
    ...first,
    ports: sorted([...first.ports, ...next.ports]),
    nodePorts: first.nodePorts || next.nodePorts,
  };
}

function sorted(ports: readonly number[]): readonly number[] {
  return [...new Set(ports)].sort((a, b) => a - b);
}

/** The texts of the workloads, and of the ConfigMaps and Secrets that they name. */
function configurationOf(workloads: readonly KubeObject[], objects: readonly KubeObject[]): string {
  const own = textsIn(workloads.map(podSpecOf));
  const files = objects.filter(
    ({ kind, metadata }) =>
      (kind === 'ConfigMap' || kind === 'Secret') && own.includes(metadata.name),
  );
  return [...own, ...files.flatMap((file) => [...textsByKey(file).values()])].join('\n');
}

function containerPorts(workload: KubeObject): readonly JsonMap[] {
  const { containers, initContainers } = podSpecOf(workload);
  return [...asList(containers), ...asList(initContainers)]
    .flatMap((container) => asList(asMap(container).ports))
    .map(asMap);
}

/** Both ends of each port, because a policy may see a connection before or after its translation. */
function servicePorts(service: KubeObject, workloads: readonly KubeObject[]): readonly unknown[] {
  const selected = workloads.filter((workload) => selects(service, workload));
  const declared = (selected.length > 0 ? selected : workloads).flatMap(containerPorts);
  return portsOf(service).flatMap(({ port, targetPort }) => [
    port,
    targetPort,
    ...declared
      .filter(({ name }) => name !== undefined && name === targetPort)
      .map(({ containerPort }) => containerPort),
  ]);
}
