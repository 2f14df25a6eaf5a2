import { formatMs } from '../../../model/duration.ts';
import { InfrastructureError } from '../../../model/errors.ts';
import type { FaultTarget } from '../../../model/fault.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import { disturbanceName } from '../../../provider/disturbance.ts';
import type { TopologyContext } from '../../context.ts';
import { type InjectedFault, recordFault } from '../../injected-fault.ts';
import { awaitStopped } from './landing.ts';
import { awaitAtMost } from './peers-first.ts';

/** Outlasts the few tries after which most start scripts give up. */
const withoutDnsMs = 20_000;
/** For the proof, and again for the healing. */
const nodeTimeoutMs = 20_000;

/**
 * Releases a held pod into a cluster whose DNS refuses new pods, and heals that once the replacement
 * has run for a while. The fault counts as released only afterwards, so its deadlines count from the
 * healing.
 */
export async function startWithoutDns(
  context: TopologyContext,
  injected: InjectedFault,
  target: FaultTarget,
): Promise<void> {
  const { provider, recorder, progress, clock, signal } = context;
  const { id, holds } = injected;
  if (!provider.refuseDns) throw new InfrastructureError(`${provider.name} cannot refuse DNS`);
  // A sidecar may keep the old pod for its whole grace period.
  await awaitStopped(context, target);
  const { podStartMs } = provider.traits;
  // Host stalls may double each wait.
  const healAfterMs = 2 * (podStartMs + withoutDnsMs + nodeTimeoutMs);
  const name = disturbanceName(id, { name: target.pod, uid: target.uid });
  const dns = await provider.refuseDns({ name, healAfterMs }, signal);
  try {
    recordFault(context, injected, 'release', 'releasing the hold, with no DNS for new pods');
    for (const hold of holds) await hold.release(signal);
    const started = (): PodState | undefined =>
      [...recorder.world.pods.values()]
        .map(({ pod }) => pod)
        .find((pod) => pod.name === target.pod && pod.uid !== target.uid && hasStarted(pod));
    await awaitAtMost(context, `a new ${target.pod} to start`, podStartMs, started);
    const pod = started();
    if (pod) {
      progress.say(`${pod.name} starts without DNS for ${formatMs(withoutDnsMs)}`);
      await clock.sleep(withoutDnsMs, signal);
    }
    const until = AbortSignal.any([signal, AbortSignal.timeout(nodeTimeoutMs)]);
    const { hit, detail } = pod
      ? await dns.proof({ name: pod.name, uid: pod.uid }, until)
      : { hit: false, detail: `no new ${target.pod} started within ${formatMs(podStartMs)}` };
    recorder.record({ kind: 'dose', faultId: id, reached: hit, detail });
  } finally {
    await dns.heal(AbortSignal.timeout(nodeTimeoutMs));
  }
}

function hasStarted({ containers }: PodState): boolean {
  return containers.some(({ state, restarts }) => state !== 'waiting' || restarts > 0);
}
