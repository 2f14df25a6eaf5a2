import { operatorCycleMs } from '../../../expectations/green-within.ts';
import { objectName } from '../../../kube/manifest-source.ts';
import { isAtRest, ownedKinds, ownedWorkloads } from '../../../kube/owned-workloads.ts';
import { podState } from '../../../kube/pod-state.ts';
import { DeadlineError } from '../../../model/errors.ts';
import type { KubeObject } from '../../../model/kube/kube-object.ts';
import { minPodsWithReplicas } from '../../../model/redundancy.ts';
import { quantity } from '../../../model/text/quantity.ts';
import { partOf } from '../../../source/parts/part.ts';
import { isRedisResource } from '../../../source/select/select-redis.ts';
import { sentinelContainer } from '../../../source/server/signs.ts';
import { isLasting } from '../../../topology/state.ts';
import { type RunContext, SetupBroken } from '../../context.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { owningResources } from './created-objects.ts';
import { throwIfStepBlocked, throwIfStillCrashing, watchStuckPods } from './stuck-pods.ts';

/**
 * How long the number of pods must stay the same, ms, because an operator may create one pod after
 * the other and wait for each to be ready.
 */
const unchangedMs = 10_000;
const madeTimeoutMs = 300_000;

/**
 * Waits until there are Redis pods, all of them ready, and no more appear.
 * @throws SetupBroken when none appear, because whoever should create them did not
 */
export async function awaitOperatorPods(
  context: Pick<RunContext, 'provider' | 'recorder' | 'progress' | 'clock' | 'signal'>,
  declared: readonly KubeObject[],
): Promise<void> {
  const { provider, recorder, progress, signal } = context;
  let known = '';
  let sinceUs = recorder.nowUs();
  let hasRested = false;
  const moreMs = (): number => (hasRested ? operatorCycleMs : 0);
  const throwStuck = watchStuckPods(context);
  const wait = { what: 'Redis pods to be made', timeoutMs: madeTimeoutMs, everyMs: 300, moreMs };
  await waitExcludingStalls(context, wait, async () => {
    const servers = (await provider.list('Pod', null, signal)).filter(
      (pod) => ['redis', 'sentinel'].includes(partOf(pod, null)) && isLasting(podState(pod)),
    );
    const pods = servers.map(podState);
    const ready = pods.filter((pod) => pod.ready).length;
    if (ready === 0 || ready < pods.length) await throwStuck();
    const now = pods.map(({ uid, ready: is }) => `${uid} ${is}`).join();
    if (now !== known) sinceUs = recorder.nowUs();
    known = now;
    const seen = `${ready} of ${quantity(pods.length, 'Redis pod')} ready`;
    progress.status(seen);
    const restMs = (recorder.nowUs() - sinceUs) / 1000;
    if (ready === 0 || ready < pods.length || restMs < unchangedMs) return { done: false, seen };
    hasRested = true;
    const lack = restMs < operatorCycleMs ? await whatMayFollow(context, servers, declared) : null;
    return lack === null
      ? { done: true, value: undefined }
      : { done: false, seen: `${seen}, but ${lack}` };
  }).catch(async (error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    await throwIfStepBlocked(context);
    await throwIfStillCrashing(context);
    throw new SetupBroken(error.message, { cause: error });
  });
}

/** Why an operator may create more pods in its next cycle; null when the set-up looks complete. */
async function whatMayFollow(
  context: Pick<RunContext, 'provider' | 'signal'>,
  servers: readonly KubeObject[],
  declared: readonly KubeObject[],
): Promise<string | null> {
  const resources = declared.filter(isRedisResource).map(objectName);
  if (resources.length === 0) return null;
  const { provider, signal } = context;
  const live = (
    await Promise.all(ownedKinds.map((kind) => provider.list(kind, null, signal)))
  ).flat();
  const owners = [...(await owningResources(context, live, declared)).values()];
  const idle = resources.find((one) => !owners.includes(one));
  if (idle !== undefined) return `${idle} has no pods`;
  const growing = ownedWorkloads(live, live).find((one) => !isAtRest(one));
  if (growing) return `${growing.name} lacks a ready pod`;
  const hasSentinel = servers.some((pod) => sentinelContainer(pod) !== null);
  return hasSentinel || servers.length === 1 || servers.length >= minPodsWithReplicas
    ? null
    : "Sentinels or a cluster's replicas may follow";
}
