import type { OwnContainer } from '../../../kube/own-pods/pod-patch.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { replicasOf } from '../../../model/kube/workload.ts';
import type { Plan } from '../../../model/plan.ts';

const stepMib = 64;
/** A client may queue every request of an outage: a minute of them, at 4 KiB each. */
const queueMibPerRate = 0.25;
/** A request in flight has a socket of its own, with the kernel's buffers. */
const socketMib = 1 / 16;

/**
 * The memory limits of our containers. Node.js gives its heap half of the container's limit, so the
 * observer's is more than three times its measured peak RSS: 93 MiB with 6 servers, 232 MiB with 30,
 * and 153 MiB while it fills 1 GiB. An OOM kill would cost the verdict, and a limit reserves nothing.
 * @param servers the workloads of the servers and Sentinels
 */
export function memoryLimitsMib(
  { rate, maxInFlight, requestTimeoutMs, dataBytes }: Plan['load'],
  servers: readonly KubeObject[],
): Readonly<Record<Exclude<OwnContainer, 'reaper' | 'trial'>, number>> {
  const pods = servers.reduce((sum, one) => sum + replicasOf(one), 0);
  const inFlight = Math.min(maxInFlight, (rate * requestTimeoutMs) / 1000);
  const loadMib = rate * queueMibPerRate + inFlight * socketMib;
  return {
    observer: roundedUp(384 + 16 * Math.max(pods, 6) + ((dataBytes ?? 0) > 0 ? 256 : 0)),
    'hit-counter': roundedUp(384 + loadMib),
    generator: roundedUp(384 + loadMib),
    // A JVM gives its heap only a quarter, and some libraries need a thread for each request.
    client: roundedUp(896 + 2 * loadMib),
    // It may run the user's image, of which nothing is known.
    probe: 1024,
  };
}

function roundedUp(mib: number): number {
  return Math.ceil(mib / stepMib) * stepMib;
}
