import type { MetricsEvent } from '../../model/event/fault.ts';
import { workloadOf } from '../../model/kube/pod.ts';
import { noRedisUp } from '../../pod/observer/observer-protocol.ts';
import { matchImage } from '../../provider/embedded/agent/image/image-match.ts';
import { exporterPorts } from '../../source/server/signs.ts';
import { livePods } from '../../topology/state.ts';
import type { TopologyContext } from '../context.ts';
import { currentObjects } from '../fault/rollout/applied-upgrade.ts';
import { type RedisServer, serverOf } from '../watch/world.ts';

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
      if (agrees || metrics.error === noRedisUp || clock.nowUs() >= untilUs) {
        recorder.record({
          kind: 'metrics',
          pod,
          uid,
          container,
          faultId,
          stage: when,
          asked,
          server: { role },
          ...metrics,
          ...(metrics.error === 'ECONNREFUSED' &&
            isImitated(context, uid, container) && {
              refusal: 'the way in which its container starts it',
            }),
        });
        return;
      }
      await clock.sleep(retryMs, signal);
    }
  };
  await Promise.all(livePods(recorder.world).flatMap((pod) => exportersOf(pod, ports).map(ask)));
}

/** Whether embedded's own exporter runs there, which may have ended for a gap of its own. */
function isImitated({ provider, recorder }: TopologyContext, uid: string, name: string): boolean {
  const container = recorder.world.pods.get(uid)?.pod.containers.find((one) => one.name === name);
  return (
    provider.traits.imitatesKubernetes && matchImage(container?.image ?? '')?.family === 'exporter'
  );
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
