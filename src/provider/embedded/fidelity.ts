import { formatMs } from '../../model/duration.ts';
import type { NodeLossTimings } from './agent/machines.ts';
import { isRootless } from './namespaces.ts';

/** What always differs from a real cluster here. */
const alwaysMissing: readonly string[] = [
  'pods are processes in Linux namespaces; resources are not limited, and the limit of open files may be lower than on a node',
  "the host's /usr is every image's /usr, read-only; there is no registry",
  'through the Kubernetes API, pods read and write the objects of their namespace, but of pods they change only labels and annotations',
  "fsGroup applies to claims, as with most CSI drivers, whereas kind's default storage class ignores it",
  'startup and readiness probes get extra attempts right after their delay, whose failures do not count',
  'a restarted container always has a last state, which a kubelet may lose',
  'there is no network outside the cluster',
  'each LoadBalancer Service has a port of its own at 127.0.0.1, which resets connections while it has no endpoints',
];
/** What several nodes can show, and what not. */
function nodesMissing(nodes: number, { notReadyAfterMs, evictAfterMs }: NodeLossTimings): string[] {
  if (nodes === 1) return ['there is one node, so affinity and tolerations have no effect'];
  const times = `NotReady after ${formatMs(notReadyAfterMs)} (50 s on a cluster), its pods deleted ${formatMs(evictAfterMs)} later (300 s)`;
  return [
    `${nodes} nodes, simulated by one process on one kernel; a lost one is ${times}`,
    'init containers and sidecars keep their restart count through a reboot and start without a back-off, whereas a kubelet may do either',
  ];
}

const rootlessMissing =
  'without root, every container runs as your user; runAsUser, runAsGroup and fsGroup have no effect';

/** How this provider differs from a real cluster, for the report. */
export function fidelityOf(nodes: number, nodeLoss: NodeLossTimings): readonly string[] {
  return [
    ...alwaysMissing,
    ...nodesMissing(nodes, nodeLoss),
    ...(isRootless() ? [rootlessMissing] : []),
  ];
}
