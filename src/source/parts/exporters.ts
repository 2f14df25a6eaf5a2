import { podTemplatePath } from '../../kube/pod-template.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { exporterImage, exporterPort } from '../server/signs.ts';

/** The ports of Redis exporters, recognised by image or port; keyed by `WORKLOAD/CONTAINER`. */
export function exporterPorts(objects: readonly KubeObject[]): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const object of objects) {
    const path = podTemplatePath(object);
    if (path === null) continue;
    for (const container of asList(valueAt(object, [...path, 'spec', 'containers'])).map(asMap)) {
      const ports = asList(container.ports).map((port) => Number(asMap(port).containerPort));
      const byImage = exporterImage.test(String(container.image));
      if (!byImage && !ports.includes(exporterPort)) continue;
      const port = ports.includes(exporterPort) ? exporterPort : (ports[0] ?? exporterPort);
      found.set(`${object.metadata.name}/${String(container.name)}`, port);
    }
  }
  return found;
}
