import type { Fault } from '../fault.ts';
import { aimedServer } from '../targets.ts';
import { disturbAll, halfTimeoutMs } from './disturb.ts';

/**
 * Drops every packet to and from the master's pod, as when its machine is lost: connections stay
 * open and hear nothing, and new ones time out. The rules are in the pod's own network namespace,
 * so they also hold for pods on the same node. The pod still answers ARP, so no router reports it
 * unreachable.
 */
export const blackhole: Fault = {
  name: 'blackhole',
  victimWas: 'silenced',
  summary:
    'Drops all packets of the master, like a lost machine: neither servers nor clients get an answer, a reset or an ICMP error',
  class: 'one-pod',
  ends: 'never',
  losses: 'silenced',
  takeover: 'when-held',
  refusesWrites: false,
  silencesPod: true,
  shownBy: 'silent',
  overlaps: 'held',
  needs: () => ['node-access'],
  aims: 'either',
  choose: (choice) => [aimedServer(choice, 'blackhole')],
  inject: (injection) =>
    disturbAll(injection, (target) => {
      const pod = injection.peersOf(target)[0]?.pod ?? injection.observerPod();
      const witness = { pod, ip: target.ip, port: injection.portOf(target) };
      return { how: 'cut', from: null, ports: null, witness };
    }),
  lastsMs: halfTimeoutMs,
};
