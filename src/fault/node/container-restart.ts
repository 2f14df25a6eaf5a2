import { InfrastructureError } from '../../model/errors.ts';
import type { Fault } from '../fault.ts';
import { aimedServer } from '../targets.ts';

/**
 * Sends SIGKILL to every running container of the master's pod. The kubelet starts them again in
 * the same pod without its init containers, so each finds the files that it left, even in an
 * emptyDir. A deleted pod never does.
 */
export const containerRestart: Fault = {
  name: 'container-restart',
  victimWas: 'killed with all containers of its pod',
  summary:
    "Kills every container of the master's pod, Sentinel included; they start again on the volumes that they left",
  class: 'one-pod',
  ends: 'exit',
  losses: 'sudden-death',
  takeover: 'when-held',
  refusesWrites: false,
  shownBy: 'all-restarted',
  needs: () => ['process-signal'],
  aims: 'either',
  choose: (choice) => [aimedServer(choice, 'container-restart')],
  async inject({ provider, targets, runningContainersOf, signal }) {
    for (const target of targets) {
      if (!provider.signalProcess) {
        throw new InfrastructureError(
          `container-restart: ${provider.name} cannot signal a process`,
        );
      }
      const pod = { name: target.pod, uid: target.uid };
      // Together, so that none is back before the last is gone.
      const kills = await Promise.allSettled(
        runningContainersOf(target).map((container) =>
          provider.signalProcess?.(pod, container, 'SIGKILL', signal),
        ),
      );
      const failed = kills.find((kill) => kill.status === 'rejected');
      if (failed) throw failed.reason;
    }
    return [];
  },
  lastsMs: null,
};
