import type { ProviderName } from '../model/plan.ts';
import type { Capability } from './provider.ts';

/** What each provider can do beyond the basic calls; known before one is opened. */
export const capabilitiesOf: Readonly<Record<ProviderName, ReadonlySet<Capability>>> = {
  embedded: new Set<Capability>([
    'packet-delay',
    'hold',
    'address-reuse',
    'claim-delete',
    'own-data',
    'process-signal',
    'restart-timing',
    'node-access',
    'node-power',
    'disk-space',
    'disk-power',
    'workload-scale',
  ]),
  kind: new Set<Capability>([
    'packet-delay',
    'hold',
    'address-reuse',
    'claim-delete',
    'own-data',
    'process-signal',
    'node-access',
    'node-power',
    'disk-space',
    'disk-power',
    'workload-scale',
  ]),
  // Nothing that acts on a node, because we must not enter the user's machines. No `claim-delete`
  // and no `own-data`, because we must never delete or move the user's data.
  kubeconfig: new Set<Capability>(['hold']),
};
