/** Applies a new set-up in the phases and waves of Argo CD. Without hooks and Jobs, that is one apply. */

import { podState } from '../../../kube/pod-state.ts';
import {
  inWaves,
  isRecreatable,
  phasesOf,
  replacesExpired,
  runsAtSync,
  type SyncPhase,
  waveOf,
} from '../../../kube/sync-annotations.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { workloadOf } from '../../../model/kube/pod.ts';
import { replicasOf } from '../../../model/kube/workload.ts';
import { workloadsOf } from '../../../source/parts/wanted-pods.ts';
import { nameOf } from '../../../source/upgrade/rollout.ts';
import type { RunContext } from '../../context.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { awaitEnd, type ChartContext, withoutTtl } from '../chart/hooks.ts';
import { applyOrRecreate, recreatedJobs, removeObject } from './recreate.ts';
import { firstServerWave, isSyncTask, lateObjects } from './sync-waves.ts';

/** The default of `progressDeadlineSeconds`. */
const readyTimeoutMs = 600_000;

/** Waits until the workloads among these objects, which are no hooks, are healthy. */
type AwaitWave = (objects: readonly KubeObject[]) => Promise<void>;

/**
 * Runs the hooks that precede the servers' wave, and then applies the objects with the `Sync` hooks
 * of that wave, except the `lateObjects`. Helm refuses objects that were created before it, so with
 * `helmUpgrade` all of these start together, the late ones too.
 * @throws SetupBroken when a hook fails or does not end
 */
export async function startSync(
  context: ChartContext,
  given: readonly KubeObject[],
  awaitWave: AwaitWave,
  helmUpgrade?: (objects: readonly KubeObject[]) => Promise<void>,
): Promise<void> {
  const objects = keepingResults(given);
  const serverWave = firstServerWave(objects);
  let now = objects.filter((one) => !runsAtSync(one) || startsBy(serverWave, one));
  if (!helmUpgrade) {
    await runPhase(context, 'PreSync', hooksOf('PreSync', objects));
    now = now.filter((one) => !runsAtSync(one) || isSyncHookUpTo(serverWave, one));
    const late = lateObjects(objects);
    now = now.filter((one) => !late.includes(one));
    const hasTask = now.some(
      (one) => runsAtSync(one) || (isSyncTask(one) && waveOf(one) < serverWave),
    );
    const early = hasTask ? now.filter((one) => waveOf(one) < serverWave) : [];
    for (const wave of inWaves(early)) {
      await runPhase(context, 'Sync', wave);
      await awaitWave(wave.filter((one) => !runsAtSync(one)));
    }
    now = now.filter((one) => !early.includes(one));
  }
  const replaced = now.filter((one) => runsAtSync(one) || replacesExpired(one));
  for (const object of replaced) await removeObject(context, object);
  await (helmUpgrade ? helmUpgrade(now) : applyOrRecreate(context, now));
}

/**
 * Once the old servers are gone: waits for the new ones and for the Jobs that were started, and
 * then goes through the later waves and the `PostSync` hooks. As in Argo CD, no hook runs after a
 * rollout that has stalled.
 * @throws SetupBroken when a hook fails or does not end
 */
export async function finishSync(
  context: ChartContext & Pick<RunContext, 'setup'>,
  given: readonly KubeObject[],
  awaitWave: AwaitWave,
  isStalled?: () => Promise<boolean>,
): Promise<void> {
  const objects = keepingResults(given);
  const hooks = objects.filter(runsAtSync);
  const byHelm = context.setup.upgrade?.chart?.isLive === true;
  const jobs = recreatedJobs(context.setup.objects, objects, byHelm);
  const held = byHelm ? [] : lateObjects(objects);
  if (hooks.length + jobs.length + held.length === 0) return;
  const wait = { what: 'the new servers to be ready', timeoutMs: readyTimeoutMs, everyMs: 200 };
  const isReady = await waitExcludingStalls<boolean>(context, wait, async () => {
    if (await isStalled?.()) return { done: true, value: false };
    const unready = await unreadyServers(context, objects);
    return unready
      ? { done: false, seen: `${nameOf(unready)} is not ready` }
      : { done: true, value: true };
  });
  // The servers may still recover, and the checks then expect the whole new set-up.
  if (!isReady) return held.length > 0 ? applyOrRecreate(context, held) : undefined;
  const serverWave = firstServerWave(objects);
  for (const hook of hooks.filter((one) => startsBy(serverWave, one))) {
    await awaitEnd(context, `Argo CD's ${phasesOf(hook)[0]} hook`, hook);
  }
  const late = hooksOf('Sync', hooks).filter((hook) => waveOf(hook) > serverWave);
  const last = hooksOf('PostSync', hooks);
  for (const wave of inWaves([...objects.filter((one) => !runsAtSync(one)), ...late])) {
    await runPhase(
      context,
      'Sync',
      wave.filter((one) => runsAtSync(one) || held.includes(one)),
    );
    for (const job of jobs.filter((one) => wave.includes(one))) {
      await awaitEnd(context, 'the recreated', job);
    }
    const isAwaited = (one: KubeObject) =>
      last.length > 0 ||
      held.includes(one) ||
      [...late, ...held].some((next) => waveOf(next) > waveOf(one));
    await awaitWave(wave.filter((one) => !runsAtSync(one) && isAwaited(one)));
  }
  await runPhase(context, 'PostSync', last);
}

function keepingResults(objects: readonly KubeObject[]): readonly KubeObject[] {
  return objects.map((one) => (isRecreatable(one) ? withoutTtl(one) : one));
}

/** Whether the hook starts before this wave of the `Sync` phase, or with it. */
function startsBy(wave: number, hook: KubeObject): boolean {
  return phasesOf(hook).includes('PreSync') || isSyncHookUpTo(wave, hook);
}

function isSyncHookUpTo(wave: number, hook: KubeObject): boolean {
  return phasesOf(hook).includes('Sync') && waveOf(hook) <= wave;
}

function hooksOf(phase: SyncPhase, objects: readonly KubeObject[]): readonly KubeObject[] {
  return objects.filter((object) => phasesOf(object).includes(phase));
}

async function runPhase(
  context: ChartContext,
  phase: SyncPhase,
  hooks: readonly KubeObject[],
): Promise<void> {
  for (const wave of inWaves(hooks)) {
    const running = wave.filter(runsAtSync);
    for (const hook of running) {
      context.progress.say(`running the ${phase} hook ${nameOf(hook)}`);
      await removeObject(context, hook);
    }
    await applyOrRecreate(context, wave);
    for (const hook of running) await awaitEnd(context, `Argo CD's ${phase} hook`, hook);
  }
}

/** The first workload of servers that lacks a ready pod. */
async function unreadyServers(
  { provider, signal }: ChartContext,
  objects: readonly KubeObject[],
): Promise<KubeObject | undefined> {
  const pods = (await provider.list('Pod', null, signal))
    .map(podState)
    .filter(({ ready, terminating }) => ready && !terminating);
  return workloadsOf({ objects, selector: 'named' }).find(
    (workload) =>
      pods.filter((pod) => workloadOf(pod) === workload.metadata.name).length <
      replicasOf(workload),
  );
}
