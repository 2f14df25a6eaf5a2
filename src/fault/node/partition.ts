import type { Fault } from '../fault.ts';
import { aimedServer } from '../targets.ts';
import { cutFromPeers, disturbAll, halfTimeoutMs } from './disturb.ts';

/**
 * Cuts the slot's master off from every other server and Sentinel by silently dropping their
 * packets, while clients can still write to it. What it acknowledges before it notices its
 * isolation is lost when a replica is promoted.
 */
export const partition: Fault = {
  name: 'partition',
  victimWas: 'cut off from the other servers',
  summary: 'Cuts the master off from the other servers only: clients can still write to it',
  class: 'one-pod',
  ends: 'never',
  losses: 'cut-off',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'cut-off',
  overlaps: 'held',
  needs: () => ['node-access'],
  only: 'peers',
  aims: 'either',
  choose: (choice) => [aimedServer(choice, 'partition')],
  inject: (injection) => disturbAll(injection, (target) => cutFromPeers(injection, target)),
  lastsMs: halfTimeoutMs,
};
