import { doseOf, eitherOutcome, untilHealed } from '../dose.ts';
import type { Fault } from '../fault.ts';
import { aimedServer } from '../targets.ts';
import { disturbAll, halfTimeoutMs, provenAgain } from './disturb.ts';

/** Packet loss in each direction: noticeable, but too little for a failure to be detected. */
const defaultPercent = 10;

/**
 * Drops a share of all packets to and from the slot's master, like a bad cable or a full switch.
 * Everything still arrives, only late. A node timeout that is too short mistakes that for a
 * failure.
 */
export const loss: Fault = {
  name: 'loss',
  victimWas: 'exposed to packet loss',
  summary: `Drops ${defaultPercent} % of the packets to and from the master: TCP retransmits them, so latency rises`,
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
  dosing: {
    strength: { unit: '%', min: 1, max: 50, byDefault: () => defaultPercent },
    // A few retransmissions in a row take seconds, so even a tolerated loss has a failover's budget.
    traits: ({ strength = 0 }) => ({
      ...(strength <= defaultPercent ? { tolerated: true } : { ...eitherOutcome, ...untilHealed }),
      blocksSentinels: true, // Their DNS queries are lost too.
    }),
  },
  async inject(injection) {
    const percent = doseOf(injection).strength;
    const holds = await disturbAll(injection, (target) => {
      const pod = injection.peersOf(target)[0]?.pod ?? injection.observerPod();
      const witness = { pod, ip: target.ip, port: injection.portOf(target) };
      return { how: 'cut', from: null, ports: null, percent, witness };
    });
    return holds.map(provenAgain);
  },
  async whileHeld(run) {
    await run.awaitDuration();
    await run.awaitClientsOfNewMaster();
  },
  lastsMs: halfTimeoutMs,
};
