import { UnsuitableFaultError } from '../../model/errors.ts';
import { doseOf, eitherOutcome, tolerated, untilHealed } from '../dose.ts';
import type { Fault } from '../fault.ts';
import { aimedServer } from '../targets.ts';
import { disturbAll, halfTimeoutMs, provenAgain } from './disturb.ts';

/** With its jitter, it stays below the 100 ms that the built-in app gives WAIT. */
const defaultMs = 50;
const minMs = 20;
const jitterShare = 0.25;
/** Above this, a handshake and a command take longer than the second that many clients allow. */
const servedUpToMs = 200;

/**
 * Lengthens the round trip between the master and everybody else, like a congested link or a move
 * to another region. It finds timeouts that were tuned on a fast network.
 */
export const delay: Fault = {
  name: 'delay',
  victimWas: 'exposed to network delay',
  summary: `Delays the master's packets to its clients and peers by ${defaultMs} ms, with ${jitterShare * 100} % jitter`,
  class: 'one-pod',
  ends: 'never',
  ...eitherOutcome,
  refusesWrites: false,
  delaysPackets: true,
  shownBy: 'its-proof',
  overlaps: 'held',
  needs: () => ['node-access', 'packet-delay'],
  aims: 'either',
  choose: (choice) => [aimedServer(choice, 'delay')],
  dosing: {
    strength: {
      unit: 'ms',
      min: minMs,
      max: 10_000,
      byDefault: ({ silenceMs }) => Math.max(minMs, Math.min(defaultMs, silenceMs / 10)),
    },
    durationMs: ({ silenceMs }) => Math.max(20_000, 2 * silenceMs),
    traits: ({ strength = 0 }, { silenceMs }) => ({
      ...(strength <= silenceMs / 10 && tolerated),
      ...(strength > servedUpToMs && untilHealed),
      blocksSentinels: true, // Their DNS queries are late too.
    }),
  },
  async before(_, { targets }) {
    const other = targets.find(({ ip }) => ip.includes(':'));
    if (other) {
      throw new UnsuitableFaultError(`fault delay needs IPv4, and ${other.pod} has ${other.ip}`);
    }
  },
  async inject(injection) {
    const delayMs = doseOf(injection).strength;
    const jitterMs = delayMs * jitterShare;
    const holds = await disturbAll(injection, ({ ip }) => ({
      how: 'slow',
      ip,
      delayMs,
      jitterMs,
    }));
    return holds.map(provenAgain);
  },
  async whileHeld(run) {
    await run.awaitDuration();
    await run.awaitClientsOfNewMaster();
  },
  lastsMs: halfTimeoutMs,
};
