/** Which objects of an upgrade wait for Argo CD's earlier sync waves. */
import { hookEvents } from '../../../kube/helm/chart-hooks.ts';
import { podTemplatePath } from '../../../kube/pod-template.ts';
import { phasesOf, runsAtSync, waveOf } from '../../../kube/sync-annotations.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { workloadsOf } from '../../../source/parts/wanted-pods.ts';
import { isServerWorkload } from '../../../source/upgrade/rollout.ts';

export function firstServerWave(objects: readonly KubeObject[]): number {
  const waves = workloadsOf({ objects, selector: 'named' }).map(waveOf);
  return waves.length === 0 ? 0 : Math.min(...waves);
}

/** Whether later waves wait for its end, as they do for a migration. */
export function isSyncTask(object: KubeObject): boolean {
  if (runsAtSync(object)) return phasesOf(object).includes('Sync');
  return object.kind === 'Job' && !isHook(object);
}

/**
 * The workloads and Services that follow all servers and Sentinels, and a hook or Job that does not
 * precede the servers. Other kinds never wait: a server may need one whose stand-in has no wave.
 */
export function lateObjects(objects: readonly KubeObject[]): readonly KubeObject[] {
  const first = firstServerWave(objects);
  const taskWaves = objects
    .filter(isSyncTask)
    .map(waveOf)
    .filter((wave) => wave >= first);
  const after = Math.max(...objects.filter(isServerWorkload).map(waveOf), Math.min(...taskWaves));
  return objects.filter(
    (one) =>
      waveOf(one) > after &&
      !isHook(one) &&
      (one.kind === 'Service' || podTemplatePath(one) !== null),
  );
}

function isHook(object: KubeObject): boolean {
  return phasesOf(object).length > 0 || hookEvents(object).length > 0;
}
