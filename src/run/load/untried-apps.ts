import { podTemplatePath } from '../../kube/pod-template.ts';
import type { ProbePlan } from '../../model/application/probes/probe.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { markedPart, selects } from '../../source/parts/redis-service.ts';

/** What is reached on these ports is no page but a server, or a proxy in front of one. */
const serverPorts = [6379, 26_379];

/**
 * The Services by which people reach the user's own apps from outside, by name. When our app takes
 * the load, the run does not show whether theirs find the new master, unless a probe tries them.
 */
export function untriedApps(
  objects: readonly KubeObject[],
  probes: readonly ProbePlan[] = [],
): readonly string[] {
  const theirs = objects.filter(
    (object) => podTemplatePath(object) !== null && markedPart(object) === null,
  );
  const behindIngress = objects
    .filter(({ kind }) => kind === 'Ingress')
    .map(({ spec }) => JSON.stringify(spec));
  return objects
    .filter((service) => {
      if (service.kind !== 'Service') return false;
      const { type, ports } = asMap(service.spec);
      const { name } = service.metadata;
      const isOutside =
        type === 'LoadBalancer' ||
        type === 'NodePort' ||
        behindIngress.some((text) => text.includes(`"service":{"name":"${name}"`));
      return (
        isOutside &&
        !probes.some((probe) => tries(probe, service, theirs)) &&
        !asList(ports).some((port) => serverPorts.includes(Number(asMap(port).port))) &&
        theirs.some((workload) => selects(service, workload))
      );
    })
    .map(({ metadata }) => metadata.name);
}

/** Whether a probe requests the Service, or runs in a workload behind it. */
function tries(
  { target }: ProbePlan,
  service: KubeObject,
  workloads: readonly KubeObject[],
): boolean {
  if (target.kind === 'url') return target.service.split('.')[0] === service.metadata.name;
  return (
    target.kind === 'exec' &&
    workloads.some(
      (one) =>
        `${one.kind.toLowerCase()}/${one.metadata.name}` === target.workload &&
        selects(service, one),
    )
  );
}
