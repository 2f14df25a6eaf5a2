import type { KubeObject } from '../../model/kube/kube-object.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import type { DisturbanceProof } from '../../provider/disturbance.ts';
import type { Provider } from '../../provider/provider.ts';
import type { Fault } from '../fault.ts';
import { halfTimeoutMs } from '../node/disturb.ts';
import { aimedMaster } from '../targets.ts';

interface WorkloadSpec {
  readonly selector?: { readonly matchLabels?: Readonly<Record<string, string>> };
}

/**
 * Adds one Redis pod and then removes it again. A set-up that lets new pods join by itself must
 * also let them leave: a removed pod that the others still list is a stale entry, which the next
 * failover may count.
 */
export const scale: Fault = {
  name: 'scale',
  victimWas: 'joined by one more pod',
  summary: 'Adds a Redis pod and removes it again: no errors or stale entries may remain',
  class: 'one-pod',
  ends: 'never',
  losses: 'none',
  takeover: 'none',
  refusesWrites: false,
  // Sentinels remember every replica and Sentinel until SENTINEL RESET (Redis documentation,
  // "Removing Sentinels").
  byDesign: ['no-ghosts'],
  shownBy: 'its-hold',
  aims: 'itself',
  changesWorkloads: true,
  needs: () => [],
  choose: (choice) => [aimedMaster(choice, 'scale')],
  async inject({ provider, workloads, signal }) {
    const [workload] = workloads;
    if (!workload) return [];
    const spec = (workload.spec ?? {}) as WorkloadSpec;
    const replicas = replicasOf(workload);
    await provider.apply([{ ...workload, spec: { ...spec, replicas: replicas + 1 } }], signal);
    return [
      {
        what: `${workload.kind} ${workload.metadata.name}`,
        proof: (until) => readyPods(provider, workload, replicas + 1, until),
        async release(until) {
          await provider.apply([{ ...workload, spec: { ...spec, replicas } }], until);
          return null;
        },
      },
    ];
  },
  lastsMs: halfTimeoutMs,
};

async function readyPods(
  provider: Provider,
  { spec }: KubeObject,
  wanted: number,
  signal: AbortSignal,
): Promise<DisturbanceProof> {
  const labels = Object.entries((spec as WorkloadSpec).selector?.matchLabels ?? {});
  const selector = labels.map(([name, value]) => `${name}=${value}`).join(',');
  const ready = (await provider.list('Pod', selector, signal)).filter(isReady).length;
  return { hit: ready >= wanted, detail: `${ready} of ${wanted} pods are ready` };
}

function isReady({ status }: KubeObject): boolean {
  const { conditions = [] } = (status ?? {}) as { conditions?: { type: string; status: string }[] };
  return conditions.some(({ type, status: value }) => type === 'Ready' && value === 'True');
}
