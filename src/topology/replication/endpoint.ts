import type { CheckViolation, WorldState } from '../state.ts';
import type { Expectation } from '../topology.ts';
import { leading, leadsOnlyTo } from './shards.ts';
import type { ReplicationSnapshot } from './snapshot.ts';

/** ENDPOINT: a Service that led only to the master leads only to the present master. */
export function masterServiceViolations(
  world: WorldState,
  snapshot: ReplicationSnapshot,
  { masterServices = new Map() }: Expectation,
): CheckViolation[] {
  const all = leading(snapshot);
  return [...masterServices].flatMap(([service, shard]) => {
    const led = all.find((one) => one.name === shard);
    const addresses = world.endpoints.get(service) ?? [];
    if (!led || leadsOnlyTo(addresses, led.master.pod.ips)) return [];
    const { name, ips } = led.master.pod;
    const wrong = { kind: 'service-astray', service, addresses, pod: name, ips } as const;
    return [{ check: 'endpoint-follows-master', code: 'ENDPOINT', pod: name, wrong } as const];
  });
}
