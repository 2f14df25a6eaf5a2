import { runLabel } from '../../kube/labels.ts';
import { podState } from '../../kube/pod-state.ts';
import { describeError } from '../../model/errors.ts';
import { waitFor } from '../../platform/wait.ts';
import { isLasting } from '../../topology/state.ts';
import type { ObservedContext } from '../context.ts';
import { preStopHooks } from '../setup/pre-stop-hooks.ts';
import { sentinelOf, serverOf } from '../watch/world.ts';

const timeoutMs = 40_000;

/**
 * Cuts the network where it can, and removes the run's objects without their hooks. Helm's record
 * goes with them, so no delete hook runs either.
 * @returns what was done, as a sentence for the result
 */
export async function stopPods(context: ObservedContext): Promise<string> {
  const { provider, runId, signal } = context;
  const problems: string[] = [];
  const failed = (error: unknown): void => void problems.push(describeError(error));
  await provider.confine?.(signal).catch(failed);
  await endHookedContainers(context).catch(failed);
  await provider.remove(`${runLabel}=${runId}`, signal).catch(failed);
  return problems.length === 0
    ? 'The run stopped its pods without their preStop hooks, and keeps nothing'
    : `A preStop hook may have reached that master when the run removed its pods: ${problems.join('; ')}`;
}

/**
 * The kubelet starts the hook of a running container even in a forced deletion. So each container
 * is ended until the kubelet delays its restart, which it does from the second time.
 */
function endHookedContainers(context: ObservedContext): Promise<void> {
  const { provider, observer, setup, clock, signal } = context;
  const what = 'the containers with a preStop hook to end';
  return waitFor({ what, timeoutMs, everyMs: 250, clock, signal }, async () => {
    const ending = (await provider.list('Pod', null, signal)).flatMap((object) => {
      const [pod, hooked] = [podState(object), preStopHooks([object])];
      const sentinel = sentinelOf(pod, setup);
      const servers = [sentinel, serverOf(pod, setup.redisPorts)];
      return pod.containers
        .filter(({ name }) => hooked.includes(name) && isLasting(pod))
        .filter(
          ({ state, restarts }) => state === 'running' || (state === 'terminated' && !restarts),
        )
        .map(async ({ name }) => {
          const server = servers.find((one) => one?.container === name);
          // The status lags, so the container may have ended already.
          if (provider.signalProcess)
            await provider.signalProcess(pod, name, 'SIGKILL', signal).catch(() => {});
          else if (server)
            await observer.ask(
              server.address,
              ['SHUTDOWN', 'NOSAVE'],
              server === sentinel ? { kind: 'sentinel' } : {},
            );
          return `${pod.name}/${name}`;
        });
    });
    const seen = (await Promise.all(ending)).join(', ');
    return seen === '' ? { done: true, value: undefined } : { done: false, seen };
  });
}
