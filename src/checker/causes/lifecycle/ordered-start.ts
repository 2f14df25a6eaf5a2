import * as remedies from '../../../remedy/remedies.ts';
import { liveServerPods } from '../../../topology/state.ts';
import { inWorkload } from '../../fixes/advice.ts';
import { crashed } from '../../structure/pod-trouble.ts';
import { type Cause, checksOfSentinels, checksOfService, symptomsOfKind } from '../cause.ts';
import type { CauseContext } from '../context.ts';

function ordinalOf(pod: string): number {
  return Number(pod.slice(pod.lastIndexOf('-') + 1));
}

/** A pod that runs and is not ready, and the later pods of its StatefulSet, which do not exist. */
function heldBack({ fault, world, violations, startsInOrder, isUpgrade }: CauseContext) {
  // A new template may be unready for reasons of its own.
  if (fault === null || !startsInOrder || isUpgrade) return null;
  const live = liveServerPods(world);
  const absent = symptomsOfKind(violations, 'pod-missing')
    .map(({ pod }) => pod)
    .filter((name) => !live.some((pod) => pod.name === name));
  for (const pod of live) {
    const { name, owner, ready, phase, uid } = pod;
    if (ready || phase !== 'Running' || owner?.kind !== 'StatefulSet') continue;
    if (crashed(pod) || world.views.get(uid)?.status === 'loading') continue;
    const later = absent.filter(
      (other) =>
        other === `${owner.name}-${ordinalOf(other)}` && ordinalOf(other) > ordinalOf(name),
    );
    if (later.length > 0) return { pod: name, workload: owner.name, later: [...new Set(later)] };
  }
  return null;
}

/** These causes rank after crashes, and before the broken links that missing pods lead to. */
export const orderedStartCauses = [
  {
    id: 'ordered-start-deadlock',
    checks: [
      ...checksOfSentinels,
      'ip-rewrite',
      'identity-kept',
      'slots-covered',
      ...checksOfService,
    ],
    shownBy:
      'After the fault a pod of an OrderedReady StatefulSet runs and is not ready, and later pods do not exist',
    explanation:
      'With podManagementPolicy OrderedReady, the default, a pod is created only when those before it are ready, so a pod that needs a later one waits for ever',
    matches: (_, context) => {
      const held = heldBack(context);
      return held !== null && `${held.pod} is not ready, which holds back ${held.later.join(', ')}`;
    },
    fix: {
      summary:
        'Set podManagementPolicy: Parallel; the field is immutable, so first delete the StatefulSet with --cascade=orphan, which keeps its pods',
      remedy: remedies.parallelStart,
      at: inWorkload,
    },
    narrow: (context, fix) => ({ ...fix, workload: heldBack(context)?.workload }),
  },
] as const satisfies readonly Cause[];
