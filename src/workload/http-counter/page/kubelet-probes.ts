import { podTemplatePath } from '../../../kube/pod-template.ts';
import type { PageProbe } from '../../../model/event/counter.ts';
import { valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { serviceSelects } from '../../../model/kube/label-selector.ts';
import { replicasOf } from '../../../model/kube/workload.ts';
import type { ServicePort } from '../../service-ports.ts';

interface Probe {
  readonly httpGet?: { readonly path?: string; readonly port: number | string };
  readonly periodSeconds?: number;
}

interface Container {
  readonly name: string;
  readonly ports?: readonly { readonly name?: string; readonly containerPort: number }[];
  readonly readinessProbe?: Probe;
  readonly livenessProbe?: Probe;
}

/**
 * The kubelet's probes that increment the counter, because they request the page's own path and port.
 */
export function probesRequestingPage(
  objects: readonly KubeObject[],
  service: KubeObject,
  port: ServicePort,
  path: string,
): readonly PageProbe[] {
  return objects.flatMap((object) => {
    const at = podTemplatePath(object);
    const template = at === null ? null : (valueAt(object, at) as KubeObject | undefined);
    const labels = template?.metadata?.labels ?? {};
    if (!template || !serviceSelects(service, labels)) return [];
    const { containers = [] } = template.spec as { containers?: readonly Container[] };
    const replicas = replicasOf(object);
    return containers.flatMap((container) =>
      (['readinessProbe', 'livenessProbe'] as const).flatMap((kind): PageProbe[] => {
        const probe = container[kind];
        if (!probe?.httpGet || !isPage(probe.httpGet, container, port, path)) return [];
        // The kubelet's default (Kubernetes API reference, Probe).
        const periodMs = (probe.periodSeconds || 10) * 1000;
        const name = `${kind} of ${object.metadata.name}/${container.name}`;
        return [{ name, count: replicas, periodMs }];
      }),
    );
  });
}

function isPage(
  get: { readonly path?: string; readonly port: number | string },
  container: Container,
  { targetPort }: ServicePort,
  path: string,
): boolean {
  const number = (port: number | string) =>
    container.ports?.find(({ name }) => name === port)?.containerPort ?? Number(port);
  const bare = (text: string) => text.replace(/[?#].*$/, '');
  return bare(get.path ?? '/') === bare(path) && number(get.port) === number(targetPort);
}
