import { workloadOf } from '../../../model/kube/pod.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { type Deletion, deletionsInRollout } from '../../availability/rollout-deletions.ts';
import { inWorkload } from '../../fixes/advice.ts';
import { type Cause, checksOfSentinels, checksOfService } from '../cause.ts';
import type { CauseContext } from '../context.ts';
import { writeChecks } from '../data/data-loss.ts';

/**
 * The replicas that had lost their link, and went while an earlier pod was still down. A controller
 * does that only to an unready pod, but so soon that the run seldom sees the pod unready first.
 */
function deletedReplicas({ fault, events = [], removedPods }: CauseContext): readonly Deletion[] {
  if (!fault || removedPods.length > 0) return [];
  return deletionsInRollout(fault, events).filter(
    ({ pod, hadLostLink, podsDown }) =>
      hadLostLink && podsDown > 1 && pod.owner?.kind === 'StatefulSet',
  );
}

export const deletedWhileUnready = {
  id: 'rollout-deleted-unready-replicas',
  checks: [...writeChecks, 'data-kept', 'promotion', ...checksOfSentinels, ...checksOfService],
  shownBy:
    'In a rollout, a replica lost its link, and was then deleted while another pod was still down',
  explanation:
    'The readiness probe fails on a replica whose master is away. With podManagementPolicy Parallel, the StatefulSet controller of Kubernetes 1.37 and later deletes every unready pod of a rollout at once',
  matches: (_, context) => {
    const pods = deletedReplicas(context).map(({ pod }) => pod.name);
    return pods.length > 0 && `So ${pods.join(' and ')} went down with the master`;
  },
  fix: {
    summary: 'Keep a replica that has synced ready while its master is down',
    remedy: remedies.readyWithoutMaster,
    at: ['server-readiness-probe', ...inWorkload],
  },
  narrow: (context, fix) => {
    const [first] = deletedReplicas(context);
    return first ? { ...fix, workload: workloadOf(first.pod) } : null;
  },
} as const satisfies Cause;
