import type { Fault } from '../fault.ts';
import { aimedServer } from '../targets.ts';
import { disturbAll, halfTimeoutMs } from './disturb.ts';

/** Packet loss in each direction: noticeable, but too little for a failure to be detected. */
const percent = 10;

/**
 * Drops a share of all packets to and from the slot's master, like a bad cable or a full switch.
 * Everything still arrives, only late. A node timeout that is too short mistakes that for a
 * failure.
 */
export const loss: Fault = {
  name: 'loss',
  victimWas: 'exposed to packet loss',
  summary: `Drops ${percent} % of the packets to and from the master: TCP retransmits them, so latency rises`,
  class: 'one-pod',
  ends: 'never',
  losses: 'paused',
  takeover: 'none',
  refusesWrites: false,
  shownBy: 'cut-off',
  overlaps: 'held',
  needs: () => ['node-access'],
  aims: 'either',
  choose: (choice) => [aimedServer(choice, 'loss')],
  inject: (injection) =>
    disturbAll(injection, (target) => {
      const pod = injection.peersOf(target)[0]?.pod ?? injection.observerPod();
      const witness = { pod, ip: target.ip, port: injection.portOf(target) };
      return { how: 'cut', from: null, ports: null, percent, witness };
    }),
  lastsMs: halfTimeoutMs,
};
