import { InfrastructureError } from '../../model/errors.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { type Disturbance, type Disturbed, disturbanceName } from '../disturbance.ts';
import type { Provider } from '../provider.ts';
import type { OwnPods } from './own-pods.ts';

type DiskCalls = 'provideDisks' | 'syncDisks' | 'stallDisk' | 'cutPower' | 'powerLossProof';

/** Actions on a node, for a pod that exists and belongs to the run. */
export interface NodeAccess {
  disturb(
    pod: KubeObject,
    witness: KubeObject | null,
    disturbance: Disturbance,
    options: { readonly name: string; readonly healAfterMs: number },
    signal: AbortSignal,
  ): Promise<Disturbed>;
  signal(
    pod: KubeObject,
    container: string,
    name: 'SIGKILL' | 'SIGTERM',
    signal: AbortSignal,
  ): Promise<void>;
  kubeletLog?: Provider['kubeletLog'];
  readonly disks?: Pick<Provider, DiskCalls>;
  /** Whole nodes, by name. */
  readonly power: {
    off(node: string, healAfterMs: number, signal: AbortSignal): Promise<void>;
    on(node: string, signal: AbortSignal): Promise<void>;
  };
}

/** The part of a provider that acts on nodes, only for pods that belong to the run. */
export function nodeFaults(
  provider: Provider['name'],
  node: NodeAccess,
  pods: OwnPods,
): Pick<
  Provider,
  'disturb' | 'signalProcess' | 'breakNode' | 'healNode' | 'kubeletLog' | DiskCalls
> {
  return {
    ...node.disks,
    ...(node.kubeletLog && { kubeletLog: node.kubeletLog }),
    async disturb(pod, disturbance, { faultId, healAfterMs }, signal) {
      const found = await pods.get(pod, disturbance.how, signal);
      const witness =
        disturbance.how === 'cut'
          ? await pods.get(disturbance.witness.pod, 'look from', signal)
          : null;
      const name = disturbanceName(faultId, pod);
      return node.disturb(found, witness, disturbance, { name, healAfterMs }, signal);
    },
    async signalProcess(pod, container, name, signal) {
      await node.signal(await pods.get(pod, 'signal', signal), container, name, signal);
    },
    async breakNode(name, how, { healAfterMs }, signal) {
      if (how === 'stop') return node.power.off(name, healAfterMs, signal);
      throw new InfrastructureError(`${provider} cannot cut off node ${name}`);
    },
    healNode: (name, signal) => node.power.on(name, signal),
  };
}
