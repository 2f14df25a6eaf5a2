import type { Fault } from '../fault.ts';
import { aimedServer } from '../targets.ts';
import { disturbAll, halfTimeoutMs } from './disturb.ts';

/**
 * Sends SIGSTOP to the master, like heavy swapping or a paused VM: its port accepts connections but
 * never replies. When held, it lasts until the promotion, and the old master must then step down.
 * Otherwise it lasts half the node timeout, and no failover may happen. A liveness probe may
 * restart the server first; then no failover is required.
 */
export const processPause: Fault = {
  name: 'process-pause',
  victimWas: 'frozen',
  summary:
    "Freezes the master's process with SIGSTOP, as on a machine that swaps: its port accepts connections but never replies",
  class: 'one-pod',
  ends: 'never',
  losses: 'paused',
  takeover: 'when-held',
  refusesWrites: false,
  endsWithRestart: true,
  shownBy: 'stopped',
  overlaps: 'held',
  needs: () => ['node-access'],
  aims: 'any',
  choose: (choice) => [aimedServer(choice, 'process-pause')],
  inject: (injection) =>
    disturbAll(injection, (target) => ({ how: 'pause', container: injection.containerOf(target) })),
  lastsMs: halfTimeoutMs,
};

/** A pause that is never held (`stepsOf`), so that it can be one step among held faults. */
export const stall: Fault = {
  ...processPause,
  name: 'stall',
  summary:
    'Freezes the master for half the node timeout, too short for a failover: `process-pause` with `--hold none`',
  overlaps: 'brief',
  choose: (choice) => [aimedServer(choice, 'stall')],
};
