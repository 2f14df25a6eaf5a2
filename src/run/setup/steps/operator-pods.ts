import { podState } from '../../../kube/pod-state.ts';
import { DeadlineError } from '../../../model/errors.ts';
import { quantity } from '../../../model/text/quantity.ts';
import { partOf } from '../../../source/parts/part.ts';
import { isLasting } from '../../../topology/state.ts';
import { type RunContext, SetupBroken } from '../../context.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { throwIfStepBlocked, watchStuckPods } from './stuck-pods.ts';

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
): Promise<void> {
  const { provider, recorder, progress, signal } = context;
  let known = '';
  let sinceUs = recorder.nowUs();
  const throwStuck = watchStuckPods(context);
  const wait = { what: 'Redis pods to be made', timeoutMs: madeTimeoutMs, everyMs: 300 };
  await waitExcludingStalls(context, wait, async () => {
    const pods = (await provider.list('Pod', null, signal))
      .filter((pod) => ['redis', 'sentinel'].includes(partOf(pod, null)))
      .map(podState)
      .filter(isLasting);
    const ready = pods.filter((pod) => pod.ready).length;
    if (ready === 0 || ready < pods.length) await throwStuck();
    const now = pods.map(({ uid, ready: is }) => `${uid} ${is}`).join();
    if (now !== known) sinceUs = recorder.nowUs();
    known = now;
    const seen = `${ready} of ${quantity(pods.length, 'Redis pod')} are ready`;
    progress.status(seen);
    const isRest = (recorder.nowUs() - sinceUs) / 1000 >= unchangedMs;
    return pods.length > 0 && ready === pods.length && isRest
      ? { done: true, value: undefined }
      : { done: false, seen };
  }).catch(async (error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    await throwIfStepBlocked(context);
    throw new SetupBroken(error.message, { cause: error });
  });
}
