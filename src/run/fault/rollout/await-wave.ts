import { formedWithinMs } from '../../../expectations/green-within.ts';
import { startAllowance } from '../../../expectations/start-allowance.ts';
import { podState } from '../../../kube/pod-state.ts';
import { asMap } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { workloadOf } from '../../../model/kube/pod.ts';
import { replicasOf } from '../../../model/kube/workload.ts';
import { nameOf } from '../../../source/upgrade/rollout.ts';
import type { TopologyContext } from '../../context.ts';
import { finalStatusOf } from '../../setup/chart/hooks.ts';
import { recreatedJobs } from '../../setup/upgrade/recreate.ts';
import { showWait } from '../../watch/shown-wait.ts';
import { RolloutProgress } from './rollout-progress.ts';

const pollMs = 200;
/** Argo CD pauses between waves too, and a Service takes a moment to reach a pod that is ready. */
const waveDelayMs = 2000;

/**
 * Waits for the workloads and Jobs of a sync wave that the upgrade adds or rolls. One that stalls
 * does not stop the sync: it may lack something only here, and its own check judges it.
 */
export async function awaitWave(
  context: TopologyContext,
  wave: readonly KubeObject[],
): Promise<void> {
  const { plan, setup, provider, clock, signal } = context;
  const old = new Set(setup.objects.map(nameOf));
  const jobs = recreatedJobs(setup.objects, wave, setup.upgrade?.chart?.isLive === true);
  const rolled = new Set([...(setup.upgrade?.rolledOthers ?? []), ...jobs].map(nameOf));
  using shown = showWait(context);
  const workloads = wave.filter(({ kind }) =>
    /^(Deployment|StatefulSet|DaemonSet|Job)$/.test(kind),
  );
  for (const object of workloads) {
    const { kind, metadata } = object;
    const name = nameOf(object);
    if (old.has(name) && !rolled.has(name)) continue;
    const withinMs = formedWithinMs(plan.assert, startAllowance([object]));
    const progress = new RolloutProgress(context, withinMs);
    for (;;) {
      const all = await provider.list(kind, null, signal);
      const live = all.find((one) => one.metadata.name === metadata.name);
      if (!live || hasSettled({ ...live, kind })) break;
      const pods = (await provider.list('Pod', null, signal)).map(podState);
      if (await progress.isStalled(pods.filter((pod) => workloadOf(pod) === metadata.name))) {
        context.progress.say(`${name} is not healthy; unlike Argo CD, the run goes on`, 'bad');
        break;
      }
      shown.update({ what: `${name} to be healthy`, leftMs: () => progress.leftMs() });
      await clock.sleep(pollMs, signal);
    }
  }
  if (workloads.length > 0) await clock.sleep(waveDelayMs, signal);
}

/** Whether a Job has ended, or a workload has only new pods and all are available. */
export function hasSettled(live: KubeObject): boolean {
  if (live.kind === 'Job') return finalStatusOf(live) !== null || asMap(live.spec).suspend === true;
  const status = asMap(live.status);
  const [wanted, ...counts] =
    live.kind === 'DaemonSet'
      ? [status.desiredNumberScheduled, status.updatedNumberScheduled, status.numberAvailable]
      : [replicasOf(live), status.replicas, status.updatedReplicas, status.availableReplicas];
  return (
    status.observedGeneration === asMap(live.metadata).generation &&
    counts.every((count) => (count ?? 0) === wanted)
  );
}
