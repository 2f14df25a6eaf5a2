import { podTemplatePath } from '../../kube/pod-template.ts';
import type { MetricsEvent } from '../../model/event/fault.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import { workloadOf } from '../../model/pod.ts';
import { livePods } from '../../topology/state.ts';
import type { TopologyContext } from '../context.ts';
import { currentObjects } from '../fault/upgrade.ts';
import { type RedisServer, serverOf } from '../watch/world.ts';

/** The default port of redis_exporter (Prometheus, "Default port allocations"). */
const exporterPort = 9121;
const exporterImage = /(^|\/)(redis|valkey)[-_]exporter(:|@|$)/;
/** How long an exporter is retried, because it may still report the previous server. */
const timeoutUs = 10_000_000;
const retryMs = 500;

/**
 * Scrapes each server's exporter until it agrees with the server itself or time is up. A port
 * without `redis_up` is not an exporter.
 */
export async function askExporters(
  context: TopologyContext,
  when: MetricsEvent['stage'],
  faultId: string,
): Promise<void> {
  const ports = exporterPorts(currentObjects(context));
  if (ports.size === 0) return;
  const { clock, signal, observer, recorder } = context;
  const untilUs = clock.nowUs() + timeoutUs;
  const ask = async ({ pod, uid, container, address }: RedisServer) => {
    let before: boolean | null | undefined;
    let asked = 0;
    for (;;) {
      const metrics = await observer.scrape(address);
      asked = metrics.up === before ? asked + 1 : 1;
      before = metrics.up;
      const role = recorder.world.views.get(uid)?.server?.replication.role ?? null;
      const agrees = metrics.up === true && (metrics.role === null || metrics.role === role);
      if (agrees || metrics.error === 'no redis_up' || clock.nowUs() >= untilUs) {
        recorder.record({
          kind: 'metrics',
          pod,
          uid,
          container,
          faultId,
          stage: when,
          asked,
          ...metrics,
        });
        return;
      }
      await clock.sleep(retryMs, signal);
    }
  };
  await Promise.all(livePods(recorder.world).flatMap((pod) => exportersOf(pod, ports).map(ask)));
}

function exportersOf(
  pod: Parameters<typeof serverOf>[0],
  ports: ReadonlyMap<string, number>,
): readonly RedisServer[] {
  return pod.containers.flatMap(({ name }) => {
    const port = ports.get(`${workloadOf(pod)}/${name}`);
    const found = port === undefined ? null : serverOf(pod, new Map([[name, port]]));
    return found === null ? [] : [found];
  });
}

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
