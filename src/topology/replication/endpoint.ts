import type { CheckViolation, WorldState } from '../state.ts';
import type { Expectation } from '../topology.ts';
import { masterGroups, selectsOnly } from './shards.ts';
import type { ReplicationSnapshot } from './snapshot.ts';

/** A Service that selected only the master before the fault selects only the current master. */
export function masterServiceViolations(
  world: WorldState,
  snapshot: ReplicationSnapshot,
  { masterServices = new Map() }: Expectation,
): CheckViolation[] {
  const groups = masterGroups(snapshot);
  return [...masterServices].flatMap(([service, shard]) => {
    const group = groups.find((candidate) => candidate.name === shard);
    const addresses = world.endpoints.get(service) ?? [];
    if (!group || selectsOnly(addresses, group.master.pod.ips)) return [];
    const { name, ips } = group.master.pod;
    const violation = { kind: 'service-astray', service, addresses, pod: name, ips } as const;
    return [
      {
        check: 'endpoint-follows-master',
        code: 'master-service',
        pod: name,
        violation,
      } as const,
    ];
  });
}
