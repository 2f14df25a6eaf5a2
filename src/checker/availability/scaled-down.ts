/** Finds the clients that an upgrade has scaled down. */
import type { ScaledDown } from '../../expectations/app-consumers.ts';
import { workloadNameOf } from '../../model/application/workload.ts';
import type { RunEvent } from '../../model/event.ts';
import { ofKind, worldAt } from '../run-index.ts';

/**
 * The clients of Redis that an upgrade left with fewer pods.
 * @param faultId left out for all faults
 */
export function scaledDownClients(
  events: readonly RunEvent[],
  faultId?: string,
): readonly ScaledDown[] {
  const upgrades = ofKind(events, 'rollout').filter(
    (one) => faultId === undefined || one.faultId === faultId,
  );
  return upgrades.flatMap(({ faultId: id }) => {
    const before = ofKind(events, 'connections-before').find((one) => one.faultId === id);
    const after = ofKind(events, 'phase').findLast(
      (one) => one.faultId === id && one.name === 'window',
    );
    if (!before || !after) return [];
    const clients = before.servers
      .flatMap(({ role, workloads }) => (role === 'sentinel' ? [] : workloads))
      .filter(({ workload }) => !workload.startsWith('Job/'));
    const worlds = [before, after].map(({ atUs }) => [...worldAt(events, atUs).pods.values()]);
    return [...Map.groupBy(clients, ({ workload }) => workload)].flatMap(([workload, own]) => {
      const [from = 0, to = 0] = worlds.map(
        (pods) =>
          pods.filter(({ pod }) => !pod.terminating && workloadNameOf(pod) === workload).length,
      );
      if (to >= from) return [];
      const all = own.reduce((sum, { connections }) => sum + connections, 0);
      return { workload, isRemoved: to === 0, connections: Math.ceil((all * (from - to)) / from) };
    });
  });
}
