import { createOwnedPod } from '../kubelet/pod-admission.ts';
import { isTerminating, ownedPods, podFromTemplate, setStatus } from '../kubelet/pod-facts.ts';
import type { Job } from '../store/objects.ts';
import type { Pod } from '../store/pod-objects.ts';
import type { ObjectStore } from '../store/store.ts';
import { deleteObject } from './deletion.ts';

/** A Job's pods are retried after 10 s, doubling up to 6 min (Kubernetes's job controller). */
const backoffFirstMs = 10_000;
const backoffMaxMs = 360_000;

/** The label and the annotation of a pod of an indexed Job. */
const indexKey = 'batch.kubernetes.io/job-completion-index';

/** One pod of a Job. Its outcome is final, and outlives the pod. */
interface Attempt {
  readonly pod: Pod;
  /** Null in a Job without indexes. */
  readonly index: number | null;
  outcome: 'active' | 'succeeded' | 'failed';
  endedMs: number;
}

/** By pod uid. Kubernetes uses a finalizer to count a pod before it is gone. */
const attemptsByJob = new WeakMap<Job, Map<string, Attempt>>();

/**
 * One pass of the Job controller, with completions, parallelism, indexes, and the back-off limits
 * of the Job and of each index.
 */
export function reconcileJob(
  store: ObjectStore,
  job: Job,
  nowMs: number,
  newSuffix: () => string,
): void {
  if (isTerminating(job) || ended(job)) return;
  const { completions = 1, parallelism = 1, completionMode, backoffLimitPerIndex } = job.spec;
  const attempts = countAttempts(store, job, nowMs);
  const having = (outcome: Attempt['outcome']) => attempts.filter((one) => one.outcome === outcome);
  const [active, succeeded, failed] = [having('active'), having('succeeded'), having('failed')];
  const isIndexed = completionMode === 'Indexed';
  const indexes = isIndexed ? Array.from({ length: completions }, (_, index) => index) : [];
  const at = (among: readonly Attempt[], index: number) =>
    among.filter((one) => one.index === index);
  const completed = indexes.filter((index) => at(succeeded, index).length > 0);
  const givenUp = indexes.filter(
    (index) => at(failed, index).length > (backoffLimitPerIndex ?? Infinity),
  );
  const end = finalCondition(job, { active, succeeded, failed }, givenUp.length);

  if (end !== null) {
    for (const { pod } of active) deleteObject(store, pod);
  } else {
    const isDue = (index: number | null) =>
      nowMs >=
      retryAtMs(index === null || backoffLimitPerIndex === undefined ? failed : at(failed, index));
    const open = isIndexed
      ? indexes.filter(
          (index) => !givenUp.includes(index) && at([...active, ...succeeded], index).length === 0,
        )
      : Array.from({ length: completions - succeeded.length - active.length }, () => null);
    for (const index of open.filter(isDue).slice(0, Math.max(0, parallelism - active.length))) {
      const pod = createOwnedPod(store, job, podOf(job, index, newSuffix()));
      if (pod === null) break;
      track(job, pod);
    }
  }
  setStatus(store, job, {
    startTime: job.status.startTime ?? store.now(),
    active: end === null ? active.length : 0,
    succeeded: succeeded.length,
    failed: failed.length,
    ...(completed.length > 0 && { completedIndexes: intervals(completed) }),
    ...(backoffLimitPerIndex !== undefined && { failedIndexes: intervals(givenUp) }),
    ...(end && { conditions: [{ ...end, status: 'True', lastTransitionTime: store.now() }] }),
    ...(end?.type === 'Complete' && { completionTime: store.now() }),
  });
}

function ended(job: Job): boolean {
  return (job.status.conditions ?? []).some(
    (c) => (c.type === 'Complete' || c.type === 'Failed') && c.status === 'True',
  );
}

function track(job: Job, pod: Pod): void {
  const attempts = attemptsByJob.get(job) ?? new Map<string, Attempt>();
  attemptsByJob.set(job, attempts);
  if (attempts.has(pod.metadata.uid)) return;
  const index = pod.metadata.annotations[indexKey];
  attempts.set(pod.metadata.uid, {
    pod,
    index: index === undefined ? null : Number(index),
    outcome: 'active',
    endedMs: 0,
  });
}

/** A pod that is deleted before it has succeeded counts as failed. */
function countAttempts(store: ObjectStore, job: Job, nowMs: number): readonly Attempt[] {
  for (const pod of ownedPods(store, job)) track(job, pod);
  const attempts = [...(attemptsByJob.get(job)?.values() ?? [])];
  for (const attempt of attempts.filter(({ outcome }) => outcome === 'active')) {
    const { pod } = attempt;
    const isDeleted = isTerminating(pod) || !store.holds(pod);
    if (pod.status.phase === 'Succeeded') attempt.outcome = 'succeeded';
    else if (pod.status.phase === 'Failed' || isDeleted) attempt.outcome = 'failed';
    attempt.endedMs = isDeleted ? nowMs : finishedMs(pod);
  }
  return attempts;
}

function finishedMs({ metadata, status }: Pod): number {
  const ends = (status.containerStatuses ?? []).flatMap(
    ({ state }) => state.terminated?.finishedAt ?? [],
  );
  return Math.max(...[metadata.creationTimestamp, ...ends].map((time) => Date.parse(time)));
}

/** The condition with which the Job ends now; null while it goes on. */
function finalCondition(
  { spec }: Job,
  { active, succeeded, failed }: Record<Attempt['outcome'], readonly Attempt[]>,
  failedIndexes: number,
): { readonly type: string; readonly reason: string; readonly message: string } | null {
  const { completions = 1, maxFailedIndexes = Infinity } = spec;
  const { backoffLimit = spec.backoffLimitPerIndex === undefined ? 6 : Infinity } = spec;
  const restarts = active
    .flatMap(({ pod }) => pod.status.containerStatuses ?? [])
    .reduce((sum, status) => sum + status.restartCount, 0);
  const failure = (reason: string, message: string) => ({ type: 'Failed', reason, message });
  if (succeeded.length >= completions) {
    const message = 'Reached expected completions';
    return { type: 'Complete', reason: 'CompletionsReached', message };
  }
  if (failed.length + restarts > backoffLimit) {
    return failure('BackoffLimitExceeded', 'Job has reached the specified backoff limit');
  }
  if (failedIndexes > maxFailedIndexes) {
    return failure('MaxFailedIndexesExceeded', 'More indexes failed than maxFailedIndexes allows');
  }
  return succeeded.length + failedIndexes >= completions
    ? failure('FailedIndexes', 'Job has failed indexes')
    : null;
}

function podOf(job: Job, index: number | null, suffix: string): ReturnType<typeof podFromTemplate> {
  const { name, uid } = job.metadata;
  const hostname = index === null ? name : `${name}-${index}`;
  const pod = podFromTemplate(job.spec.template, job, `${hostname}-${suffix}`, {
    'batch.kubernetes.io/job-name': name,
    'batch.kubernetes.io/controller-uid': uid,
    'job-name': name,
    'controller-uid': uid,
    ...(index !== null && { [indexKey]: String(index) }),
  });
  if (index === null) return pod;
  pod.metadata.annotations = { ...pod.metadata.annotations, [indexKey]: String(index) };
  const spec = pod.spec as Pod['spec'];
  spec.hostname = hostname;
  const variable = {
    name: 'JOB_COMPLETION_INDEX',
    valueFrom: { fieldRef: { fieldPath: `metadata.labels['${indexKey}']` } },
  };
  for (const container of [...(spec.initContainers ?? []), ...spec.containers]) {
    const { env = [] } = container;
    if (!env.some((one) => one.name === variable.name)) container.env = [...env, variable];
  }
  return pod;
}

function retryAtMs(failed: readonly Attempt[]): number {
  if (failed.length === 0) return 0;
  const lastMs = Math.max(...failed.map(({ endedMs }) => endedMs));
  return lastMs + Math.min(backoffMaxMs, backoffFirstMs * 2 ** (failed.length - 1));
}

/** Ascending indexes as the API writes them: three or more in a row are a range, as in `0,1,3-5`. */
function intervals(indexes: readonly number[]): string {
  const runs: number[][] = [];
  for (const index of indexes) {
    const last = runs.at(-1);
    if (last?.at(-1) === index - 1) last.push(index);
    else runs.push([index]);
  }
  return runs.map((run) => (run.length > 2 ? `${run[0]}-${run.at(-1)}` : run.join(','))).join(',');
}
