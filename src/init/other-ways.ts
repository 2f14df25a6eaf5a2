/** What `init` ends with when it cannot render the Redis that production runs. */

/** Secrets are not among these kinds. Pods and ReplicaSets only repeat their workloads. */
const exportedKinds =
  'sts,deploy,ds,job,cronjob,svc,cm,pvc,pdb,netpol,sa,role,rolebinding,limits,quota';
const intoSnapshot = '| redis-k8s-chaos init --snapshot -';

/** Words in capitals are the user's to fill in. */
export const otherWays: readonly string[] = [
  `RENDER_COMMAND ${intoSnapshot}`,
  `kubectl get ${exportedKinds} -n NAMESPACE -o yaml ${intoSnapshot}`,
];

export function otherWayLines([rendered, exported]: readonly string[]): readonly string[] {
  if (rendered === undefined) return [];
  return [
    '',
    "To test what production runs, pipe in your own rendering, such as helm template with production's values:",
    `  ${rendered}`,
    'Or export the live namespace, which reads no Secret and changes nothing:',
    `  ${exported}`,
  ];
}
