import { InfrastructureError } from '../../model/errors.ts';
import type { Fault } from '../fault.ts';
import { aimedServer } from '../targets.ts';
import { disturbAll, halfTimeoutMs, requirePeers } from './disturb.ts';

/**
 * Redis's default distance between the data port and the cluster bus, where `cluster-port` is not
 * set (redis.conf).
 */
const busOffset = 10_000;

/**
 * Drops the cluster bus of the slot's master but not its data port, like a firewall that knows only
 * 6379: the replica keeps replicating, and the peers declare the master failed.
 */
export const busPartition: Fault = {
  name: 'bus-partition',
  victimWas: 'cut off from the cluster bus',
  summary:
    "Blocks the master's cluster bus but not its data port, like a firewall that only knows port 6379",
  class: 'one-pod',
  ends: 'never',
  losses: 'cut-off',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'cut-off',
  overlaps: 'held',
  needs: () => ['node-access'],
  only: 'cluster',
  aims: 'either',
  choose(choice) {
    const server = aimedServer(choice, 'bus-partition');
    if (server.nodeId !== null) return [server];
    throw new InfrastructureError(
      `bus-partition: ${server.pod} is not part of a Redis Cluster, so it has no cluster bus to block; the fault partition cuts it off completely`,
    );
  },
  inject: (injection) =>
    disturbAll(injection, (target) => {
      const [{ pod }] = requirePeers(injection, target);
      const port = injection.portOf(target) + busOffset;
      return { how: 'cut', from: null, ports: [port], witness: { pod, ip: target.ip, port } };
    }),
  lastsMs: halfTimeoutMs,
};
