/** The signs of a cache that init and lint share. */

import { mountAt } from '../../kube/resolved/mounts.ts';
import { maxmemoryBytes } from './facts.ts';
import { nodesConfOf } from './mistakes.ts';
import { dataFolderOf, type Server, settingValue } from './server.ts';

/** The policy of a server that may evict any key. Without maxmemory it evicts none. */
export function evictionPolicy(server: Server): string | null {
  const policy = settingValue(server, 'maxmemory-policy', '');
  return maxmemoryBytes(server) && policy?.toLowerCase().startsWith('allkeys-') ? policy : null;
}

/** Whether it may evict any key, and nodes.conf explains why its data folder is on a volume. */
export function isCacheWithNodesConf(server: Server): boolean {
  const [ofData, ofNodesConf] = [dataFolderOf(server), nodesConfOf(server)].map((path) =>
    path === null ? undefined : mountAt(server.container, path)?.name,
  );
  return ofData !== undefined && ofData === ofNodesConf && evictionPolicy(server) !== null;
}
