import type { Fault } from '../fault.ts';
import { aimedServer } from '../targets.ts';
import { cutFromPeers, disturbAll } from './disturb.ts';
import { partition } from './partition.ts';

/**
 * Cuts the slot's master off from every other server and Sentinel like a firewall that rejects:
 * each connection between them is reset at its next packet, and new ones are refused at once, while
 * clients can still write to the master. In contrast to `partition`, no peer waits for a timeout.
 */
export const partitionReset: Fault = {
  ...partition,
  name: 'partition-reset',
  victimWas: 'refused by the other servers',
  summary:
    'Cuts the master off like a firewall that rejects packets: its peers are refused at once, clients can still write to it',
  choose: (choice) => [aimedServer(choice, 'partition-reset')],
  inject: (injection) =>
    disturbAll(injection, (target) => ({ ...cutFromPeers(injection, target), answer: 'reset' })),
};
