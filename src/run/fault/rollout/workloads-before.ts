import { findFault } from '../../../fault/catalogue.ts';
import type { Injection, Rollout } from '../../../fault/fault.ts';
import { isRestartable, withRestartAnnotation } from '../../../fault/pods/rolling-restart.ts';
import { rolledOut } from '../../../fault/pods/upgrade.ts';
import { mapImages } from '../../../kube/images.ts';
import { stepOfFault } from '../../../model/fault-step.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Plan } from '../../../model/plan.ts';
import { companionsOf } from '../../../source/parts/services/proxy.ts';
import { workloadsOf } from '../../../source/parts/wanted-pods.ts';

/**
 * The servers' workloads as the faults with these ids left them. Applying them as they were first
 * would undo an upgrade, and an older server cannot read what a newer one wrote. Pure.
 */
export function workloadsBeforeFault(
  earlierIds: readonly string[],
  faults: Plan['faults'],
  workloads: readonly KubeObject[],
  rollout?: Rollout,
): Pick<Injection, 'workloads' | 'toImages'> {
  let left = { workloads, toImages: faults.toImages ?? [] };
  for (const earlier of earlierIds) {
    const rollsTo = findFault(stepOfFault(faults, earlier)?.fault ?? 'none').rollsTo;
    if (rollsTo === undefined) continue;
    if (rollsTo === 'to-setup' && rollout) {
      const objects = rolledOut(rollout, left.workloads, earlier);
      left = { ...left, workloads: workloadsOf({ objects, selector: 'named' }) };
      continue;
    }
    const upgrades = rollsTo === 'to-images';
    const rolled = upgrades ? mapImages(left.workloads, left.toImages).objects : left.workloads;
    left = {
      workloads: rolled.map((workload) => withRestartAnnotation(workload, earlier)),
      toImages: upgrades ? [] : left.toImages,
    };
  }
  return left;
}

/** The same for the workloads of the proxies, and of Sentinels in pods of their own. */
export function companionsBeforeFault(
  earlierIds: readonly string[],
  faults: Plan['faults'],
  companions: readonly KubeObject[],
  rollout?: Rollout,
): readonly KubeObject[] {
  return earlierIds.reduce((left, earlier) => {
    const { rollsTo } = findFault(stepOfFault(faults, earlier)?.fault ?? 'none');
    if (rollsTo === 'to-setup' && rollout) {
      return companionsOf({ objects: rolledOut(rollout, left, earlier), selector: 'named' });
    }
    if (rollsTo !== 'same-images') return left;
    return left.map((one) => (isRestartable(one) ? withRestartAnnotation(one, earlier) : one));
  }, companions);
}
