/** Names the workload that held a run up, where that is none of Redis's servers. */
import { objectName } from '../../../kube/manifest-source.ts';
import { placeOf } from '../../../kube/place.ts';
import { isWorkload } from '../../../kube/resolved/objects.ts';
import { type ErrorSubject, ImageGoneError, InfrastructureError } from '../../../model/errors.ts';
import type { BlockingWorkload } from '../../../model/event/lifecycle.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import type { Plan } from '../../../model/plan.ts';
import { markedPart } from '../../../source/parts/redis-service.ts';
import { excludeHint, wouldLeaveOut } from '../../../source/select/plan-selection.ts';
import type { Setup } from '../../../source/setup.ts';
import { SetupBroken } from '../../context.ts';

export class WorkloadBroken extends SetupBroken {
  readonly workload: BlockingWorkload;

  constructor(message: string, cause: SetupBroken, workload: BlockingWorkload) {
    super(message, cause);
    this.workload = workload;
  }
}

/**
 * Adds the workload to an error that is about the pods of the user's other workloads alone, and
 * `--only-redis` if that would leave it out. Any other error stays as it is.
 */
export function withBlockingWorkload(
  error: unknown,
  plan: Plan,
  setup: Pick<Setup, 'objects' | 'shipped' | 'existing'>,
): unknown {
  const isKnown = error instanceof SetupBroken || error instanceof InfrastructureError;
  if (!isKnown || setup.shipped || setup.existing !== null) return error;
  const named = workloadsNamed(error.subjects, setup.objects.filter(isWorkload));
  const [first] = named;
  if (first === undefined || named.some((one) => (markedPart(one) ?? 'other') !== 'other')) {
    return error;
  }
  const users = setup.objects.filter((one) => !/^(app|observer)$/.test(markedPart(one) ?? ''));
  const spare = plan.setup.onlyRedis || plan.setup.steps ? [] : wouldLeaveOut(plan, users);
  const needed = named.find((one) => !spare.includes(one));
  const names = named.map(objectName).join(', ');
  const hint = needed
    ? ''
    : `; Redis does not need ${names}: --only-redis leaves ${named.length > 1 ? 'them' : 'it'} out`;
  if (error instanceof InfrastructureError) {
    // The error keeps its class, by which the required check knows a base's lost image.
    if (error instanceof ImageGoneError) error.message += excludeHint(plan, named);
    return needed ? error : new InfrastructureError(error.message + hint, { cause: error });
  }
  const workload = needed ?? first;
  return new WorkloadBroken(error.message + hint, error, {
    name: objectName(workload),
    place: placeOf(workload),
    isNeeded: needed !== undefined,
  });
}

/** What Kubernetes adds to a workload's name for its pods. */
const podSuffixes: Readonly<Record<string, RegExp>> = {
  StatefulSet: /-\d+$/,
  Deployment: /-[a-z\d]+-[a-z\d]{5}$/,
  CronJob: /-\d+-[a-z\d]{5}$/,
  Job: /(-\d+)?-[a-z\d]{5}$/,
  Pod: /$/,
};

function workloadsNamed(
  subjects: readonly ErrorSubject[],
  workloads: readonly KubeObject[],
): readonly KubeObject[] {
  const found = subjects.flatMap(({ kind, name }) =>
    workloads.filter((workload) =>
      kind === 'Pod'
        ? name.replace(podSuffixes[workload.kind] ?? /-[a-z\d]{5}$/, '') === workload.metadata.name
        : workload.kind === kind && workload.metadata.name === name,
    ),
  );
  return [...new Set(found)];
}
