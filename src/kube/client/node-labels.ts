import { applyObjects } from './apply.ts';
import type { KubeConnection } from './connection.ts';

/** Makes these our only labels on a node: server-side apply drops those that we applied before. */
export async function applyNodeLabels(
  connection: KubeConnection,
  name: string,
  labels: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<void> {
  const metadata = { name, ...(Object.keys(labels).length > 0 && { labels }) };
  await applyObjects(connection, '', [{ apiVersion: 'v1', kind: 'Node', metadata }], signal);
}
