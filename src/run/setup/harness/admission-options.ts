import { readPodPatch } from '../../../kube/own-pods/read-pod-patch.ts';
import { podTemplatePath } from '../../../kube/pod-template.ts';
import { valueAt } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { isShipped, type Plan } from '../../../model/plan.ts';
import { reaperLabels } from '../../../model/reaper.ts';
import type { AdmissionOptions } from '../../../provider/kubeconfig/admission/admission.ts';
import { generatorPart, partLabel } from '../../../source/parts/part.ts';
import { isOwnPolicy } from './network-policies.ts';

const ownParts: readonly unknown[] = ['app', 'observer', generatorPart];

/** Which of a plan's pods may be changed so that the user's cluster admits them. */
export async function admissionOptions(plan: Plan): Promise<AdmissionOptions> {
  const shipped = isShipped(plan.setup);
  return {
    patch: await readPodPatch(plan.provider.podPatch),
    dataBytes: plan.load.dataBytes ?? 0,
    originOf(object) {
      if (isOwnPod(object)) return 'own';
      // What the user's steps apply has no part.
      const isOfSetup = plan.setup.steps === undefined || partOf(object) !== undefined;
      return shipped && isOfSetup ? 'shipped' : null;
    },
  };
}

/** Whether this is a pod that we add to the set-up, or its workload. */
export function isOwnPod(object: KubeObject): boolean {
  return ownParts.includes(partOf(object));
}

/** Whether this is a pod, workload or NetworkPolicy that we add, and so not to be confined. */
export function isOwnObject(object: KubeObject): boolean {
  return isOwnPod(object) || partOf(object) === reaperLabels[partLabel] || isOwnPolicy(object);
}

function partOf(object: KubeObject): unknown {
  return valueAt(object, [...(podTemplatePath(object) ?? []), 'metadata', 'labels', partLabel]);
}
