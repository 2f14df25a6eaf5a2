import type { KubeConnection } from './connection.ts';
import { knownResource } from './read.ts';
import { resourcePath } from './resource.ts';

/** A new annotation makes the kubelet sync the pod at once, which updates its volumes. */
export async function refreshPod(
  connection: KubeConnection,
  namespace: string,
  pod: string,
  signal: AbortSignal,
): Promise<void> {
  const annotations = { 'redis-k8s-chaos/refreshed': new Date().toISOString() };
  await connection.send(
    {
      method: 'PATCH',
      path: resourcePath(knownResource('Pod'), namespace, pod),
      body: { metadata: { annotations } },
      contentType: 'application/merge-patch+json',
      what: `annotate pod ${pod}`,
    },
    signal,
  );
}
