import { defaultFault, type FaultName } from '../fault.ts';
import type { ProviderName } from '../plan.ts';
import { isUsersCluster } from '../provider-traits.ts';

/**
 * The faults that separate clients. A graceful delete closes the sockets and flatters them, but on
 * the user's cluster nothing may act on a node.
 */
export function clientFaults(provider: ProviderName | 'auto'): readonly FaultName[] {
  return isUsersCluster(provider) ? [defaultFault] : [defaultFault, 'blackhole', 'stall'];
}
