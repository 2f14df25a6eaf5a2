import { workloadOf } from '../../../model/kube/pod.ts';
import { rollOneByOne } from '../../../remedy/cautions.ts';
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
function deletedReplicas(context: CauseContext): readonly Deletion[] {
  const { fault, events = [], removedPods, loss } = context;
  // A replica that outlived its master lost the data in another way.
  if (!fault || removedPods.length > 0 || loss?.survivors.length) return [];
  return deletionsInRollout(fault, events).filter(
    ({ pod, hadLostLink, podsDown }) =>
      hadLostLink && podsDown > 1 && pod.owner?.kind === 'StatefulSet',
  );
}

const rollOldProbe = `The old pods had that probe, and no edit reaches them. ${rollOneByOne}`;

export const deletedWhileUnready = {
  id: 'rollout-deleted-unready-replicas',
  checks: [...writeChecks, 'data-kept', 'promotion', ...checksOfSentinels, ...checksOfService],
  shownBy:
    'In a rollout, a replica lost its link, and was then deleted while another pod was still down',
  explanation:
    'The readiness probe needs the master, and from Kubernetes 1.37 on, the StatefulSet controller deletes all unready pods of a Parallel rollout',
  matches: (_, context) => {
    const pods = deletedReplicas(context).map(({ pod }) => pod.name);
    return pods.length > 0 && `So ${pods.join(' and ')} went too`;
  },
  doubt: ({ topologyVariant, loss }) =>
    topologyVariant === 'inCluster' && !loss
      ? "see whether that replica's shard is the one that failed"
      : null,
  fix: {
    summary: 'Keep a replica that has synced ready while its master is down',
    remedy: remedies.readyWithoutMaster,
    at: ['server-readiness-probe', ...inWorkload],
  },
  narrow: (context, fix) => {
    if (context.isUpgrade) return { summary: rollOldProbe, at: [] };
    const [first] = deletedReplicas(context);
    return first ? { ...fix, workload: workloadOf(first.pod) } : null;
  },
} as const satisfies Cause;
