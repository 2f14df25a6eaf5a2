import type { KubeConnection } from '../../kube/client/connection.ts';
import { getObject, knownResource, listObjects } from '../../kube/client/read.ts';
import { formatMs } from '../../model/duration.ts';
import { asList, asMap, asText } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { systemClock } from '../../platform/clock.ts';
import { probeTcp } from '../../platform/tcp-probe.ts';
import { addressOf, type LoadBalancer, readyNodes } from './load-balancer.ts';

/** What is known of a LoadBalancer Service that has no address yet. */
export interface Unanswered {
  readonly service: LoadBalancer;
  /** The Events about it, oldest first; null when we may not read them. */
  readonly events: readonly KubeObject[] | null;
  /** How long it has existed at least. */
  readonly ageMs: number;
}

/** A controller marks a new Service within seconds, even if its address takes minutes. */
const controllerMs = 15_000;
const everyMs = 200;
const probe = { timeoutMs: 1000, settleMs: 100 };

/**
 * Why the Service will get no address; null while it still may. A controller retries after a
 * warning, and an internal load balancer may take minutes to answer, so neither ends the wait.
 */
export function hopeless({ service, events, ageMs }: Unanswered): string | null {
  const { name, finalizers = [] } = service.metadata;
  const marks = [...finalizers, ...asList(asMap(service.status).conditions), ...(events ?? [])];
  return ageMs >= controllerMs && marks.length === 0
    ? `no controller gives LoadBalancer Service ${name} an address`
    : null;
}

interface Watched {
  readonly connection: KubeConnection;
  readonly namespace: string;
  readonly service: string;
  /** When the Service existed at the latest, by `performance.now()`. */
  readonly createdMs: number;
  readonly timeoutMs: number;
}

/** As in `WithoutLoadBalancer`. */
export async function whyUnreachable(
  { connection, namespace, service: name, createdMs, timeoutMs }: Watched,
  signal: AbortSignal,
): Promise<string | null> {
  const startMs = performance.now();
  for (;;) {
    const found = await getObject(connection, namespace, knownResource('Service'), name, signal);
    const service = found as LoadBalancer | null;
    if (service?.spec.type !== 'LoadBalancer') return null;
    const host = addressOf(service)?.host;
    if (host !== undefined) {
      const ports = service.spec.ports ?? [];
      const answers = await Promise.all(ports.map(({ port }) => probeTcp(host, port, probe)));
      if (answers.includes('open')) return null;
      // Without a ready pod the silence says nothing about the load balancer.
      if ((await readyNodes(connection, namespace, name, signal)).length === 0) return null;
    }
    const ageMs = performance.now() - createdMs;
    const events =
      host === undefined && ageMs >= controllerMs
        ? await eventsOf(connection, namespace, service, signal)
        : null;
    const why = host === undefined ? hopeless({ service, events, ageMs }) : null;
    if (why !== null) return why;
    if (performance.now() - startMs >= timeoutMs) {
      const state = host === undefined ? 'has no address' : `does not answer at ${host}`;
      const last = events?.at(-1);
      const warning = last?.type === 'Warning' ? ` (${asText(last.message)})` : '';
      return `LoadBalancer Service ${name} ${state} after ${formatMs(timeoutMs)}${warning}`;
    }
    await systemClock.sleep(events === null ? everyMs : 5 * everyMs, signal);
  }
}

async function eventsOf(
  connection: KubeConnection,
  namespace: string,
  { metadata }: KubeObject,
  signal: AbortSignal,
): Promise<readonly KubeObject[] | null> {
  const all = await listObjects(connection, namespace, 'Event', null, signal).catch(() => null);
  const time = (event: KubeObject) => asText(event.lastTimestamp) ?? '';
  const own = all?.filter(({ involvedObject }) => asMap(involvedObject).uid === metadata.uid);
  return own?.sort((a, b) => time(a).localeCompare(time(b))) ?? null;
}
