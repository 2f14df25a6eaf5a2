/** A liveness probe that dials a port which only the data server of its container could open. */
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { asMap } from '../../model/json-value.ts';
import { type PodState, workloadOf } from '../../model/kube/pod.ts';
import { graceSecondsOf } from '../../model/kube/workload.ts';
import { serversUnderTest } from '../../source/places.ts';
import { mayRepair } from '../../source/server/repairs.ts';
import { exporterPorts } from '../../source/server/signs.ts';
import type { Setup } from '../../source/setup.ts';
import type { KubeEvent } from '../setup/start/kube-events.ts';

/** In the words of the kubelet, of redis-cli and of the embedded provider. */
const refusal =
  /([\w.]+|\[[\w:]+\]):(\d+):(?: connect:)? connection refused|ECONNREFUSED ([\w.:]+):(\d+)/i;

/** The `refused` of a `liveness-restarts` event; null unless every failed attempt met that port. */
export function refusedProbe(
  setup: Pick<Setup, 'objects' | 'selector'>,
  pod: PodState,
  container: string,
  events: readonly KubeEvent[],
): { readonly port: number; readonly lingerMs: number } | null {
  // The embedded provider names no container.
  const failures = events.filter(
    ({ uid, fieldPath, message }) =>
      uid === pod.uid &&
      (fieldPath === '' || fieldPath.endsWith(`{${container}}`)) &&
      message.startsWith('Liveness probe failed'),
  );
  const [port, ...others] = new Set(failures.map(({ message }) => refusedPort(message, pod)));
  if (!port || others.length > 0) return null;
  const all = serversUnderTest(setup);
  const server = all.find(
    (one) =>
      one.kind === 'data' &&
      one.workload.metadata.name === workloadOf(pod) &&
      one.container.name === container,
  );
  if (
    !server ||
    mayRepair(server, all, setup.objects) ||
    [...exporterPorts([server.workload]).values()].includes(port)
  )
    return null;
  // A hook delays SIGTERM, and a script may ignore it. The server itself ends with 0 at once.
  const { lifecycle, livenessProbe } = server.container.spec;
  const exit = pod.containers.find(({ name }) => name === container)?.lastExit;
  const graceSeconds = graceSecondsOf(podSpecOf(server.workload), livenessProbe);
  return {
    port,
    lingerMs: asMap(lifecycle).preStop || exit?.exitCode !== 0 ? graceSeconds * 1000 : 0,
  };
}

function refusedPort(message: string, { ips }: PodState): number | null {
  const [host = '', port] = refusal.exec(message)?.slice(1).filter(Boolean) ?? [];
  const isOwn = [...ips, 'localhost', '127.0.0.1', '::1'].includes(host.replaceAll(/[[\]]/g, ''));
  return isOwn ? Number(port) : null;
}
