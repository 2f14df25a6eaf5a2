import { InfrastructureError } from '../../model/errors.ts';
import type { Fault } from '../fault.ts';
import { aimedServer } from '../targets.ts';

/**
 * Sends SIGKILL to the slot's master, as the out-of-memory killer does. The kubelet restarts the
 * container in the same pod, at the same address, with the role that its own start gives it.
 */
export const processKill: Fault = {
  name: 'process-kill',
  victimWas: 'killed',
  summary:
    "Kills the master's process with SIGKILL, as the out-of-memory killer does; the container restarts in its pod",
  class: 'one-pod',
  ends: 'exit',
  losses: 'sudden-death',
  takeover: 'when-held',
  refusesWrites: false,
  racesElection: true,
  shownBy: 'new-run-id',
  overlaps: 'brief',
  needs: () => ['process-signal'],
  aims: 'any',
  choose: (choice) => [aimedServer(choice, 'process-kill')],
  async inject({ provider, targets, containerOf, restartAfterMs, signal }) {
    for (const target of targets) {
      if (!provider.signalProcess) {
        throw new InfrastructureError(`process-kill: ${provider.name} cannot signal a process`);
      }
      const pod = { name: target.pod, uid: target.uid };
      if (restartAfterMs !== undefined)
        await provider.delayRestart?.(pod, containerOf(target), restartAfterMs, signal);
      await provider.signalProcess(pod, containerOf(target), 'SIGKILL', signal);
    }
    return [];
  },
  lastsMs: null,
};
