import type { PodState } from '../../model/pod.ts';
import { othersReady } from '../setup/start/ready.ts';
import type { Stage } from '../stage.ts';

/**
 * How long an app that started before the cluster was formed may need to notice that it is now, ms.
 */
export const noticeMs = 10_000;

/**
 * Waits until the apps are ready after we formed the cluster. Those that do not notice are started
 * anew.
 */
export async function readyAfterForming(stage: Stage): Promise<void> {
  const { clock, signal } = stage;
  const endUs = clock.nowUs() + noticeMs * 1000;
  const unready = () => appPods(stage).filter(({ ready }) => !ready);
  while (unready().length > 0 && clock.nowUs() < endUs) await clock.sleep(100, signal);
  // One that has not run yet, for example during a slow pull, has not seen the unformed cluster.
  const late = unready().filter(hasRun);
  if (late.length > 0) await startAnew(stage, late, 'was not ready');
  else await othersReady(stage);
}

/** Replaces the pods of all the user's apps: the page's own may lead to another one. */
export const startAppsAnew = (stage: Stage, how: string): Promise<void> =>
  startAnew(stage, appPods(stage), how);

/**
 * Replaces these pods and waits until the new ones are ready. Some clients read the cluster's map only
 * when they start (with node-redis, each request fails for ever), and who forms a cluster by hand starts
 * the app after it.
 */
async function startAnew(stage: Stage, pods: readonly PodState[], how: string): Promise<void> {
  const { recorder, progress, provider, signal } = stage;
  const names = pods.map(({ name }) => name).join(', ');
  const text = `the app had started before the cluster was formed and ${how}, so it was started anew: ${names}`;
  recorder.record({ kind: 'note', text });
  progress.say(text);
  const options = { graceSeconds: null, hold: false };
  await Promise.all(
    pods.map(({ name, uid }) => provider.deletePod({ name, uid }, options, signal)),
  );
  await othersReady(stage);
}

function hasRun({ containers }: PodState): boolean {
  return containers.some(({ state, restarts }) => state === 'running' || restarts > 0);
}

/** The pods of the user's apps; whoever made them replaces them. */
function appPods({ recorder }: Stage): readonly PodState[] {
  return [...recorder.world.pods.values()].flatMap(({ part, pod }) => {
    const isReplaced = pod.owner !== null && pod.owner.kind !== 'Job';
    return part === 'other' && isReplaced && !pod.terminating ? pod : [];
  });
}
