import { podTemplatePath } from '../../kube/pod-template.ts';
import { portsOf } from '../../kube/service-ports.ts';
import { asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { serviceLabels } from '../../model/kube/label-selector.ts';

/** For each workload, the numbered target ports of the Services that select its pods. */
export function servicePortsIn(
  objects: readonly KubeObject[],
): (workload: KubeObject) => readonly number[] {
  const services = objects.flatMap((service) => {
    const selector = serviceLabels(service);
    if (selector === null) return [];
    const targets = portsOf(service).map(({ targetPort }) => targetPort);
    return {
      namespace: service.metadata.namespace,
      labels: labelTexts(selector),
      ports: targets.filter((port) => typeof port === 'number'),
    };
  });
  // Indexed by the rarest label, because all Services of a chart share some.
  const sharing = Map.groupBy(
    services.flatMap(({ labels }) => labels),
    (label) => label,
  );
  const count = (label: string) => sharing.get(label)?.length ?? 0;
  const byLabel = Map.groupBy(
    services,
    ({ labels }) => labels.toSorted((a, b) => count(a) - count(b))[0],
  );
  return (workload) => {
    const path = [...(podTemplatePath(workload) ?? []), 'metadata', 'labels'];
    const own = labelTexts(valueAt(workload, path));
    const home = workload.metadata.namespace;
    return own
      .flatMap((label) => byLabel.get(label) ?? [])
      .filter(({ namespace }) => !namespace || !home || namespace === home)
      .filter(({ labels }) => labels.every((label) => own.includes(label)))
      .flatMap(({ ports }) => ports);
  };
}

function labelTexts(labels: unknown): readonly string[] {
  return Object.entries(asMap(labels)).map((label) => label.join('='));
}
