import type { ProbeCount } from '../../model/kube/pod.ts';
import type { KubeConnection } from './connection.ts';

/** The answer only shortens a wait, so it is not worth a long one. */
const timeoutMs = 3000;

/**
 * Asks a node's kubelet through the API server, which needs `get nodes/proxy`.
 * @throws KubeApiError, KubeNetworkError
 */
export async function probeCounts(
  connection: KubeConnection,
  { node, namespace }: { readonly node: string; readonly namespace: string },
  signal: AbortSignal,
): Promise<readonly ProbeCount[]> {
  const path = `/api/v1/nodes/${encodeURIComponent(node)}/proxy/metrics/probes`;
  const what = `read the probe counters of node ${node}`;
  const text = await connection.send({ method: 'GET', path, what, timeoutMs }, signal);
  return parseProbeCounts(text, namespace);
}

/** Reads `prober_probe_total`. Its labels are Kubernetes names, so none has an escape. */
export function parseProbeCounts(text: string, namespace: string): readonly ProbeCount[] {
  const counts = new Map<string, ProbeCount>();
  for (const [, labels = '', value] of text.matchAll(/^prober_probe_total\{(.*)\} (\S+)$/gm)) {
    const label = (name: string): string =>
      new RegExp(`(?:^|,)${name}="([^"]*)"`).exec(labels)?.[1] ?? '';
    if (label('namespace') !== namespace) continue;
    const [uid, container, probe] = [label('pod_uid'), label('container'), label('probe_type')];
    const key = `${uid}/${container}/${probe}`;
    const count = counts.get(key) ?? { uid, container, probe, passed: 0, other: 0 };
    const field = label('result') === 'successful' ? 'passed' : 'other';
    counts.set(key, { ...count, [field]: count[field] + Number(value) });
  }
  return [...counts.values()];
}
