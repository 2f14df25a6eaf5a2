import { workloadOf } from '../../../model/kube/pod.ts';
import * as remedies from '../../../remedy/remedies.ts';
import { deletionsInRollout } from '../../availability/rollout-deletions.ts';
import { inWorkload } from '../../fixes/advice.ts';
import { type Cause, checksOfSentinels, checksOfService } from '../cause.ts';
import type { CauseContext } from '../context.ts';
import { writeChecks } from '../data/data-loss.ts';

/** The replicas that answered without a link, were unready, and went while another pod was down. */
function deletedReplicas({ fault, events = [] }: CauseContext) {
  return (fault ? deletionsInRollout(fault, events) : []).filter(
    ({ pod, before, podsDown }) =>
      podsDown > 1 &&
      pod.owner?.kind === 'StatefulSet' &&
      !pod.ready &&
      before.views.get(pod.uid)?.server?.replication.masterLink === 'down',
  );
}

export const deletedWhileUnready = {
  id: 'rollout-deleted-unready-replicas',
  checks: [...writeChecks, 'data-kept', 'promotion', ...checksOfSentinels, ...checksOfService],
  shownBy:
    'In a rollout, a replica without its link became unready, and was deleted while another pod was down',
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
