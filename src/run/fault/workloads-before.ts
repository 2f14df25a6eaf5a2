import { findFault } from '../../fault/catalogue.ts';
import type { Injection, Rollout } from '../../fault/fault.ts';
import { withRestartAnnotation } from '../../fault/pods/rolling-restart.ts';
import { rolledOut } from '../../fault/pods/upgrade.ts';
import { mapImages } from '../../kube/images.ts';
import { faultId, stepOfNumber } from '../../model/fault-step.ts';
import type { KubeObject } from '../../model/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import { workloadsOf } from '../setup/servers/wanted-pods.ts';

/**
 * The servers' workloads as the faults before the nth one left them. Applying them as they were first
 * would undo an upgrade, and an older server cannot read what a newer one wrote. Pure.
 */
export function workloadsBeforeFault(
  number: number,
  faults: Plan['faults'],
  workloads: readonly KubeObject[],
  rollout?: Rollout,
): Pick<Injection, 'workloads' | 'toImages'> {
  let left = { workloads, toImages: faults.toImages ?? [] };
  for (let earlier = 1; earlier < number; earlier++) {
    const rollsTo = findFault(stepOfNumber(faults, earlier).fault).rollsTo;
    if (rollsTo === undefined) continue;
    if (rollsTo === 'to-setup' && rollout) {
      const objects = rolledOut(rollout, left.workloads, faultId(earlier));
      left = { ...left, workloads: workloadsOf({ objects, selector: 'named' }) };
      continue;
    }
    const upgrades = rollsTo === 'to-images';
    const rolled = upgrades ? mapImages(left.workloads, left.toImages).objects : left.workloads;
    left = {
      workloads: rolled.map((workload) => withRestartAnnotation(workload, faultId(earlier))),
      toImages: upgrades ? [] : left.toImages,
    };
  }
  return left;
}
