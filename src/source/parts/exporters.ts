import { exporterImage, exporterPort } from '../../kube/images.ts';
import { containersIn, keepsRunning } from '../../kube/resolved/containers.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';

/** The ports of Redis exporters, recognised by image or port; keyed by `WORKLOAD/CONTAINER`. */
export function exporterPorts(objects: readonly KubeObject[]): ReadonlyMap<string, number> {
  const found = new Map<string, number>();
  for (const object of objects) {
    for (const { name, spec } of containersIn(object).filter(keepsRunning)) {
      const ports = asList(spec.ports).map((port) => Number(asMap(port).containerPort));
      const byImage = exporterImage.test(String(spec.image));
      if (!byImage && !ports.includes(exporterPort)) continue;
      const port = ports.includes(exporterPort) ? exporterPort : (ports[0] ?? exporterPort);
      found.set(`${object.metadata.name}/${name}`, port);
    }
  }
  return found;
}
