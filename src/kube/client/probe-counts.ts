import type { LivenessCount } from '../../model/kube/pod.ts';
import type { KubeConnection } from './connection.ts';

/** The answer only shortens a wait, so it is not worth a long one. */
const timeoutMs = 3000;

/**
 * Asks a node's kubelet through the API server, which needs `get nodes/proxy`.
 * @throws KubeApiError, KubeNetworkError
 */
export async function livenessCounts(
  connection: KubeConnection,
  { node, namespace }: { readonly node: string; readonly namespace: string },
  signal: AbortSignal,
): Promise<readonly LivenessCount[]> {
  const path = `/api/v1/nodes/${encodeURIComponent(node)}/proxy/metrics/probes`;
  const what = `read the probe counters of node ${node}`;
  const text = await connection.send({ method: 'GET', path, what, timeoutMs }, signal);
  return parseLivenessCounts(text, namespace);
}

/** Reads `prober_probe_total`. Its labels are Kubernetes names, so none has an escape. */
export function parseLivenessCounts(text: string, namespace: string): readonly LivenessCount[] {
  const counts = new Map<string, LivenessCount>();
  for (const [, labels = '', value] of text.matchAll(/^prober_probe_total\{(.*)\} (\S+)$/gm)) {
    const label = (name: string): string =>
      new RegExp(`(?:^|,)${name}="([^"]*)"`).exec(labels)?.[1] ?? '';
    if (label('probe_type') !== 'Liveness' || label('namespace') !== namespace) continue;
    const [uid, container] = [label('pod_uid'), label('container')];
    const count = counts.get(`${uid}/${container}`) ?? { uid, container, passed: 0, other: 0 };
    const field = label('result') === 'successful' ? 'passed' : 'other';
    counts.set(`${uid}/${container}`, { ...count, [field]: count[field] + Number(value) });
  }
  return [...counts.values()];
}
