import { InfrastructureError } from '../../../model/errors.ts';
import { asList, asMap, asText } from '../../../model/json-value.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { replicasOf } from '../../../model/kube/workload.ts';
import { smallerLimits } from '../../../provider/kubeconfig/admission/refusal.ts';
import { type RunContext, SetupBroken } from '../../context.ts';
import { isOwnPod } from '../harness/admission-options.ts';
import { listEvents } from './kube-events.ts';

type Cluster = Pick<RunContext, 'provider' | 'signal'>;

/** The API server accepted a workload but refuses its pods. */
interface Refusal {
  /** `StatefulSet redis`. */
  readonly workload: string;
  readonly message: string;
}

const pollIntervalMs = 3000;
/** Controllers retry, and a new quota or ServiceAccount takes some seconds to work. */
const refusalGraceMs = 20_000;
/** A webhook that was installed just now may still be starting; the wait's own deadline decides. */
const webhookDown = /failed calling webhook/;
/** Refusals that the manifests cause on every cluster. */
const manifestFault = /" is invalid: |serviceaccount "[^"]*" not found/;

/**
 * Watches for pods that are never created. A quota, Pod Security or a webhook refuses the pods and
 * not their workload, so the apply succeeds.
 * @returns a function that polls once, and throws as `throwRefusedPods` when a refusal has lasted
 */
export function watchRefusedPods(
  context: Cluster & Pick<RunContext, 'recorder'>,
  workloads: readonly KubeObject[],
): () => Promise<void> {
  const nowMs = () => context.recorder.nowUs() / 1000;
  let polledMs = nowMs();
  let sinceMs = new Map<string, number>();
  return async () => {
    if (nowMs() - polledMs < pollIntervalMs) return;
    polledMs = nowMs();
    const found = (await refusals(context, workloads)).filter(
      ({ message }) => !webhookDown.test(message),
    );
    sinceMs = new Map(found.map(({ workload }) => [workload, sinceMs.get(workload) ?? polledMs]));
    const persistent = found.find(
      ({ workload }) => polledMs - (sinceMs.get(workload) ?? polledMs) >= refusalGraceMs,
    );
    if (persistent) throw errorOf(persistent, workloads);
  };
}

/**
 * @throws InfrastructureError when the cluster refuses a pod of these workloads; SetupBroken when
 * the pod is invalid or its ServiceAccount is missing
 */
export async function throwRefusedPods(
  context: Cluster,
  workloads: readonly KubeObject[],
): Promise<void> {
  const [refusal] = await refusals(context, workloads);
  if (refusal) throw errorOf(refusal, workloads);
}

function errorOf({ workload, message }: Refusal, workloads: readonly KubeObject[]): Error {
  const subjects = workloads
    .map(({ kind, metadata: { name } }) => ({ kind, name }))
    .filter(({ kind, name }) => `${kind} ${name}` === workload);
  if (manifestFault.test(message)) {
    return new SetupBroken(`${workload} cannot create its pods: ${message}`, { subjects });
  }
  const isOwn = workloads.some(
    (one) => `${one.kind} ${one.metadata.name}` === workload && isOwnPod(one),
  );
  const patch = isOwn ? smallerLimits(message) : null;
  const smaller =
    patch === null ? '' : `; or lower the limits of our pods with --pod-patch FILE: ${patch}`;
  return new InfrastructureError(
    `the cluster refuses the pods of ${workload}: ${message}; change the quota or admission policy, or choose another --namespace${smaller}`,
    { subjects },
  );
}

async function refusals(context: Cluster, workloads: readonly KubeObject[]): Promise<Refusal[]> {
  const live = async (kind: string) => {
    const names = workloads.filter((one) => one.kind === kind).map((one) => one.metadata.name);
    if (names.length === 0) return [];
    const found = await context.provider.list(kind, null, context.signal);
    return found.filter(({ metadata }) => names.includes(metadata.name));
  };
  const [sets, jobs, ...others] = await Promise.all([
    live('StatefulSet'),
    live('Job'),
    live('Deployment'),
    live('ReplicaSet'),
  ]);
  return [
    ...(await statefulSetRefusals(context, sets)),
    ...(await jobRefusals(context, jobs)),
    ...others.flat().flatMap(replicaFailure),
  ];
}

/** A Job has only Events too. One counts while the Job has fewer pods than it runs at once. */
async function jobRefusals(context: Cluster, jobs: readonly KubeObject[]): Promise<Refusal[]> {
  const incomplete = jobs.filter(
    ({ spec, status }) => Number(asMap(status).active ?? 0) < Number(asMap(spec).parallelism ?? 1),
  );
  if (incomplete.length === 0) return [];
  const events = (await listEvents(context)) ?? [];
  return incomplete.flatMap(({ metadata }) => {
    const last = events.findLast(
      ({ uid, reason }) => uid === metadata.uid && reason === 'FailedCreate',
    );
    return last ? [{ workload: `Job ${metadata.name}`, message: last.message }] : [];
  });
}

function replicaFailure({ kind, metadata, status }: KubeObject): Refusal[] {
  return asList(asMap(status).conditions)
    .map(asMap)
    .filter((one) => one.type === 'ReplicaFailure' && one.reason === 'FailedCreate')
    .map((one) => ({ workload: `${kind} ${metadata.name}`, message: asText(one.message) ?? '' }));
}

/**
 * A StatefulSet has no such condition, only Events, and those outlive their cause. One counts while
 * the pod that it names is missing.
 */
async function statefulSetRefusals(
  context: Cluster,
  sets: readonly KubeObject[],
): Promise<Refusal[]> {
  const incomplete = sets.filter(
    ({ spec, status }) => Number(asMap(status).replicas ?? 0) < replicasOf({ spec }),
  );
  if (incomplete.length === 0) return [];
  const events = (await listEvents(context)) ?? [];
  const pods = await context.provider.list('Pod', null, context.signal);
  const existing = new Set(pods.map(({ metadata }) => metadata.name));
  return incomplete.flatMap(({ metadata }) => {
    const last = events.findLast(({ uid, reason, message }) => {
      const pod = /\bPod (\S+) in StatefulSet/.exec(message)?.[1];
      const isMissing = pod !== undefined && !existing.has(pod);
      // "already exists" is a race with the deletion of its predecessor.
      const isRefusal = reason === 'FailedCreate' && !message.includes('already exists');
      return uid === metadata.uid && isRefusal && isMissing;
    });
    return last ? [{ workload: `StatefulSet ${metadata.name}`, message: last.message }] : [];
  });
}
