/** The ports of Services and pods, with the API's types. */
import type {
  V1ContainerPort,
  V1PodSpec,
  V1ServicePort,
  V1ServiceSpec,
} from '@kubernetes/client-node';
import { asList, asMap, valueAt } from '../model/json-value.ts';
import type { KubeObject } from '../model/kube/kube-object.ts';
import { podTemplatePath } from './pod-template.ts';

export type PortEntry = V1ServicePort & Required<Pick<V1ServicePort, 'targetPort'>>;

/** Empty for another kind. */
export function serviceSpecOf({ kind, spec }: KubeObject): V1ServiceSpec {
  return kind === 'Service' ? asMap(spec) : {};
}

export function isHeadless(service: KubeObject): boolean {
  return serviceSpecOf(service).clusterIP === 'None';
}

/** A Service's ports, with the default of `targetPort` filled in. */
export function portsOf(service: KubeObject): readonly PortEntry[] {
  return entriesOf(serviceSpecOf(service).ports).map((entry) => ({
    ...entry,
    targetPort: entry.targetPort ?? entry.port,
  }));
}

export function containerPortsOf(workload: KubeObject): readonly V1ContainerPort[] {
  const spec: Partial<V1PodSpec> = asMap(
    valueAt(workload, [...(podTemplatePath(workload) ?? []), 'spec']),
  );
  return [spec.containers, spec.initContainers]
    .flatMap(entriesOf)
    .flatMap(({ ports }) => entriesOf(ports));
}

/** The number of a pod's port that is given by number or by name. */
export function portNumber(workload: KubeObject, port: unknown): number | undefined {
  if (typeof port !== 'string') return typeof port === 'number' ? port : undefined;
  return containerPortsOf(workload).find(({ name }) => name === port)?.containerPort;
}

/** The pod's port to which a Service's port leads. A headless Service only resolves to the pods. */
export function podPortOf(
  service: KubeObject,
  port: number,
  workload: KubeObject,
): number | undefined {
  if (isHeadless(service)) return port;
  return portNumber(workload, portsOf(service).find((entry) => entry.port === port)?.targetPort);
}

/** Left-out objects are not validated, so a list may have any shape. */
function entriesOf<T>(list: readonly T[] | undefined): readonly T[] {
  return asList(list).map(asMap) as T[];
}
