import type { PodState } from '../../model/kube/pod.ts';
import { noticeMs } from '../../workload/driver.ts';
import type { RunContext } from '../context.ts';
import { awaitOtherPods } from '../setup/start/ready.ts';

/**
 * Waits until the apps are ready after we formed the cluster. Those that do not notice are restarted.
 */
export async function readyAfterForming(context: RunContext): Promise<void> {
  const { clock, signal } = context;
  const endUs = clock.nowUs() + noticeMs * 1000;
  const unready = () => appPods(context).filter(({ ready }) => !ready);
  while (unready().length > 0 && clock.nowUs() < endUs) await clock.sleep(100, signal);
  // One that has not run yet, for example during a slow pull, has not seen the unformed cluster.
  const late = unready().filter(hasRun);
  if (late.length > 0) await replacePods(context, late, 'was not ready');
  else await awaitOtherPods(context);
}

/** Replaces the pods of all the user's apps: the one with the page may call another. */
export const restartApps = (context: RunContext, how: string): Promise<void> =>
  replacePods(context, appPods(context), how);

/**
 * Replaces these pods and waits until the new ones are ready. Some clients read the slot map only
 * at start-up (with node-redis, every request then fails), and a cluster that is formed by hand is
 * formed before its app starts.
 */
async function replacePods(
  context: RunContext,
  pods: readonly PodState[],
  how: string,
): Promise<void> {
  const { recorder, progress, provider, signal } = context;
  const names = pods.map(({ name }) => name).join(', ');
  const text = `the app had started before the cluster was formed and ${how}, so it was restarted: ${names}`;
  recorder.record({ kind: 'note', text });
  progress.say(text);
  const options = { graceSeconds: null, hold: false };
  await Promise.all(
    pods.map(({ name, uid }) => provider.deletePod({ name, uid }, options, signal)),
  );
  await awaitOtherPods(context);
}

function hasRun({ containers }: PodState): boolean {
  return containers.some(({ state, restarts }) => state === 'running' || restarts > 0);
}

/** The pods of the user's apps; whoever made them replaces them. */
function appPods({ recorder }: RunContext): readonly PodState[] {
  return [...recorder.world.pods.values()].flatMap(({ part, pod }) => {
    const isReplaced = pod.owner !== null && pod.owner.kind !== 'Job';
    return part === 'other' && isReplaced && !pod.terminating ? pod : [];
  });
}
