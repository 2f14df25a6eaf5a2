/**
 * The observer writes to a pod's address, but clients come through a Service, which lists the pod
 * only once it is ready. Their time to reconnect starts then.
 */

import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import { lengthMs, type Span } from '../../../model/duration.ts';
import { compareNames } from '../../../model/kube/kube-object.ts';
import { isListed, type PodState } from '../../../model/kube/pod.ts';
import type { Symptom } from '../../../model/verdict/symptom.ts';
import { isLasting } from '../../../topology/state.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';

type Run = Pick<RunIndex, 'events' | 'allowance' | 'timing'>;

/** From when Redis took writes until a Service listed the pod, as far as its probes declare that. */
export interface ReadinessDelay extends Span {
  readonly service: string;
  readonly pod: string;
}

/** The load, or some workloads as `KIND/NAME`. None stands for any client. */
type Clients = 'load' | readonly string[];

/** Kubernetes may report a restart in place this long after the server answers again, µs. */
const reportLagUs = 2_000_000;

/** From when on clients could reach a Redis that has taken writes since `writableUs`. */
export function reachableUs(run: Run, writableUs: number, clients: Clients = []): number {
  return readinessDelay(run, writableUs, clients)?.toUs ?? writableUs;
}

/** The longest delay among the clients' Services; null when none waited for a pod's readiness. */
export function readinessDelay(
  run: Run,
  writableUs: number | null,
  clients: Clients = [],
): ReadinessDelay | null {
  const { events, allowance, timing } = run;
  const podMs = Math.max(allowance.podMs, allowance.sentinelMs ?? 0);
  if (writableUs === null || podMs === 0) return null;
  const named = servicesOf(run, clients);
  const declaredUs = writableUs + podMs * 1000;
  const byService = Map.groupBy(ofKind(events, 'endpoint'), ({ service }) => service);
  const delays = [writableUs, writableUs + reportLagUs].flatMap((atUs) => {
    const servers = unreadyPods(run, 'redis', atUs);
    const masters = servers.filter((pod) => isMaster(run, pod, writableUs + reportLagUs));
    // Only a client that names the replicas' Service is known to need it.
    const needed = [...(named === null ? masters : servers), ...unreadyPods(run, 'sentinel', atUs)];
    return [...byService].flatMap(([service, changes]) => {
      if (named !== null && !named.includes(service)) return [];
      const listed = changes.findLast((one) => one.atUs <= atUs)?.addresses ?? [];
      // Clients that discover the master can do so through any endpoint that is still listed.
      if (listed.length > 0 && timing.promotion !== null) return [];
      const awaited = (listed.length === 0 ? needed : masters).filter(
        (pod) => !isListed(pod, listed),
      );
      for (const change of changes.filter((one) => one.atUs > atUs)) {
        const pod = awaited.find((one) => isListed(one, change.addresses));
        const toUs = Math.min(change.atUs, declaredUs);
        if (pod) return { service, pod: pod.name, fromUs: writableUs, toUs };
        if (timing.promotion !== null && change.addresses.length > 0) break;
      }
      return [];
    });
  });
  return delays.sort((a, b) => b.toUs - a.toUs || compareNames(a.service, b.service))[0] ?? null;
}

/** Null when the manifests do not say it for each of the clients. */
function servicesOf({ events }: Run, clients: Clients): readonly string[] | null {
  const [recorded] = ofKind(events, 'service-clients');
  if (clients === 'load') return recorded?.service === undefined ? null : [recorded.service];
  const named = clients.map(
    (name) => recorded?.clients.filter((one) => one.workload === name) ?? [],
  );
  if (named.length === 0 || named.some(({ length }) => length === 0)) return null;
  return named.flat().map(({ service }) => service);
}

function unreadyPods(
  { events }: Run,
  part: 'redis' | 'sentinel',
  atUs: number,
): readonly PodState[] {
  const pods = new Map<string, PodState>();
  for (const event of ofKind(events, 'pod')) {
    if (event.atUs <= atUs && event.part === part) pods.set(event.pod.uid, event.pod);
  }
  for (const event of ofKind(events, 'pod-gone')) if (event.atUs <= atUs) pods.delete(event.uid);
  return [...pods.values()].filter((pod) => isLasting(pod) && !pod.ready);
}

function isMaster({ events }: Run, { uid }: PodState, atUs: number): boolean {
  const last = ofKind(events, 'view').findLast((one) => one.view.uid === uid && one.atUs <= atUs);
  return last?.view.server?.replication.role === 'master';
}

/** Whether a delay covers more than half of an outage. */
export function isMostOf(delay: Span, outage: Span): boolean {
  const sharedUs = Math.min(delay.toUs, outage.toUs) - Math.max(delay.fromUs, outage.fromUs);
  // A client that was served early in the delay did not wait for it.
  return 2 * sharedUs > Math.max(outage.toUs - outage.fromUs, delay.toUs - delay.fromUs);
}

/** The symptom of an outage that ended with the delay, if that was most of it or broke its budget. */
export function delayOverBudget(
  delay: ReadinessDelay | null,
  outage: Span,
  budgetMs: number,
): Symptom | null {
  if (delay === null || Math.abs(outage.toUs - delay.toUs) > budgetSlackMs * 1000) return null;
  const forMs = lengthMs(delay);
  if (!isMostOf(delay, outage) && lengthMs(outage) - forMs > budgetMs) return null;
  return { kind: 'outage-until-ready', service: delay.service, pod: delay.pod, forMs };
}
