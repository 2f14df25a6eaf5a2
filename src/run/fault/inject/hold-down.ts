import { minimumDowntimeMs } from '../../../expectations/outage-budget.ts';
import { usualHoldMs } from '../../../fault/dose.ts';
import { formatMs } from '../../../model/duration.ts';
import { DeadlineError } from '../../../model/errors.ts';
import { type FaultTarget, masteredShard } from '../../../model/fault.ts';
import { isAimed, numberOf, overlappingNumbers } from '../../../model/fault-step.ts';
import type { Applications } from '../../applications/side-by-side.ts';
import type { TopologyContext } from '../../context.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import type { Load } from '../../load/recorded-load.ts';
import { promotionTimeoutMs } from '../../watch/fault-timing.ts';
import { waitExcludingStalls } from '../../watch/stall-aware-wait.ts';
import { awaitServed } from '../disk/await-served.ts';
import { holdAfterHandover, wasHandedOver } from '../recovery/after-handover.ts';
import { probeUnauthenticated } from '../recovery/auth-probe.ts';
import {
  type ApplicationHold,
  type ConsumersInFault,
  holdForApplications,
  type Recovering,
} from '../recovery/await-applications.ts';
import { outlastLivenessProbes } from '../recovery/liveness-probes.ts';
import { isRestarted } from '../recovery/restarted.ts';
import { holdAfterPromotion } from './hold-after-promotion.ts';
import { confirmLanded } from './landing.ts';
import { returnPeersFirst } from './peers-first.ts';
import { measureAndRelease, releaseHolds } from './release.ts';
import { reuseAddress } from './reuse-address.ts';

/** Whose recovery a hold waits for. */
interface Watched {
  readonly load: Pick<Load, 'acknowledged' | 'ofClients'>;
  readonly applications: Applications;
  readonly consumers: ConsumersInFault;
  readonly routes?: Recovering | undefined;
}

/**
 * Confirms that a fault hit its targets and, when they are held, waits for a promotion or its
 * deadline. Where no promotion is expected, it holds them for as long as one would take.
 * `injectOverlapping` runs once the fault has hit.
 */
export async function awaitLandingAndPromotion(
  context: TopologyContext,
  injected: InjectedFault,
  watched: Watched,
  injectOverlapping: () => Promise<void>,
): Promise<void> {
  const { load } = watched;
  await confirmLanded(context, injected);
  if (injected.dose) {
    const endUs = injected.doneUs + injected.dose.durationMs * 1000;
    // Both end before an error is thrown, so that an overlapping fault is healed too.
    const results = await Promise.allSettled([
      holdUntil(context, injected, watched, endUs),
      injectOverlapping(),
    ]);
    for (const result of results) if (result.status === 'rejected') throw result.reason;
    await measureAndRelease(context, injected);
    // An impaired server may not answer, and the wait would lengthen the dose.
    return probeUnauthenticated(context, 'during', injected.id);
  }
  if (injected.step.hold === 'none' && injected.fault.lastsMs) {
    const endUs = injected.injectedUs + injected.fault.lastsMs(injected.timing) * 1000;
    const leftMs = (endUs - context.recorder.nowUs()) / 1000;
    if (leftMs > 0) await context.clock.sleep(leftMs, context.signal);
    await releaseHolds(context, injected);
    await probeUnauthenticated(context, 'during', injected.id);
    return;
  }
  await probeUnauthenticated(context, 'during', injected.id);
  await injectOverlapping();
  if (injected.holds.length === 0 || isAimed(injected.step)) return;
  if (injected.predicted === null || !injected.held) {
    const endUs = context.recorder.nowUs() + usualHoldMs(injected.step, injected.timing) * 1000;
    const forApplications = holdForWatched(context, watched, injected);
    await holdUntil(context, injected, watched, endUs);
    await forApplications.wait();
  } else if (await awaitPromotions(context, injected)) {
    injected.progress.promoted = true;
    const promotedUs = context.clock.nowUs();
    const forApplications = holdForWatched(context, watched, injected);
    if (await wasHandedOver(context, injected))
      context.progress.say('this was a planned handover, not a detected failure');
    if (await holdAfterHandover(context, injected, load, forApplications.isPending)) return;
    const heldMs = (context.clock.nowUs() - promotedUs) / 1000;
    await holdAfterPromotion(context, injected, load, heldMs);
    await outlastBudget(context, injected, promotedUs);
    await forApplications.wait();
  }
}

/** Keeps a replaced master impaired until its clients have left, since healing would serve them. */
async function holdIfReplaced(
  context: TopologyContext,
  watched: Watched,
  injected: InjectedFault,
): Promise<void> {
  if (injected.timing.promotion === null) return;
  if (!injected.targets.some((target) => newMasterOf(context, target))) return;
  injected.progress.promoted = true;
  await Promise.all([
    awaitServed(context, injected, watched, context.recorder.nowUs()),
    watched.consumers.whileHeld(injected).wait(),
  ]);
}

/** The pod that has taken over the target's shard. */
function newMasterOf(
  { topology, recorder }: TopologyContext,
  target: FaultTarget,
): string | undefined {
  return topology
    .owners(recorder.world)
    .find(({ view }) => !topology.isTarget(view, target) && topology.claim(view, target))?.pod.name;
}

function holdForWatched(
  context: TopologyContext,
  { applications, consumers, routes }: Watched,
  injected: InjectedFault,
): ApplicationHold {
  const holds = [
    holdForApplications(context, applications, injected),
    consumers.whileHeld(injected),
    ...(routes ? [holdForApplications(context, routes, injected)] : []),
  ];
  return {
    isPending: () => holds.some((hold) => hold.isPending()),
    async wait() {
      await Promise.all(holds.map((hold) => hold.wait()));
    },
  };
}

/**
 * Keeps a silent pod silent until the outage budget is over, unless the plan sets `--away`. A client
 * that waits on a dead socket would otherwise be woken by the release and look healthy.
 */
async function outlastBudget(
  { plan, clock, signal, progress }: TopologyContext,
  { fault, step, timing }: InjectedFault,
  promotedUs: number,
): Promise<void> {
  if (!fault.silencesPod || step.awayMs !== null) return;
  const forMs = minimumDowntimeMs(timing.promotion, plan.assert.outageBudgetMs) ?? 0;
  const leftMs = forMs - (clock.nowUs() - promotedUs) / 1000;
  if (leftMs <= 0) return;
  progress.status('keeping the target silent until the outage budget is over');
  await clock.sleep(leftMs, signal);
}

/**
 * Waits until other servers own the shards of the held victims.
 * @returns whether every one of these shards has a new master
 */
export async function awaitPromotions(
  context: TopologyContext,
  injected: InjectedFault,
): Promise<boolean> {
  const { progress } = context;
  const timeoutMs = promotionTimeoutMs(injected.timing);
  let allPromoted = true;
  for (const [index, target] of injected.targets.entries()) {
    const shard = masteredShard(target);
    if (shard === null) continue;
    let restarted = false;
    const promoted = await waitExcludingStalls(
      context,
      { what: `a replica of ${target.pod} to be promoted`, timeoutMs, everyMs: 20 },
      () => {
        const successor = newMasterOf(context, target);
        if (successor) return { done: true, value: successor };
        restarted = isRestarted(context, injected, index);
        return restarted
          ? { done: true, value: null }
          : { done: false, seen: `${shard} has no new master` };
      },
    ).catch((error: unknown) => {
      if (!(error instanceof DeadlineError)) throw error;
      return null; // the checker finds the same in the events
    });
    allPromoted &&= promoted !== null;
    if (restarted) progress.say(`${target.pod}: its container restarted, so no failover is needed`);
    else if (promoted !== null) progress.say(`promoted: ${promoted}`);
    else progress.say(`promotion is failing: no promotion within ${formatMs(timeoutMs)}`, 'bad');
  }
  return allPromoted;
}

function isOpenEnded({ plan }: TopologyContext, { id, step }: InjectedFault): boolean {
  const isOverlapped =
    step.overlap || overlappingNumbers(plan.faults, numberOf(id) ?? 0).length > 0;
  return step.durationMs === undefined && step.hold !== 'none' && !isOverlapped;
}

/** Keeps a fault active until `endUs`, and until its own steps are done. */
async function holdUntil(
  context: TopologyContext,
  injected: InjectedFault,
  watched: Watched,
  endUs: number,
): Promise<void> {
  const { recorder, progress, clock, signal } = context;
  const { fault, held } = injected;
  const landedUs = recorder.nowUs();
  const leftMs = () => Math.max(0, (endUs - recorder.nowUs()) / 1000);
  const what = held ? 'holding the target down' : 'keeping the fault active';
  const why = fault.takeover === 'free' ? '' : ': no promotion is expected';
  progress.status(`${what} for ${formatMs(leftMs())}${why}`);
  const over = new AbortController();
  for (const hold of injected.holds) void hold.over?.then(() => over.abort());
  const awaitDuration = () =>
    clock
      .sleep(leftMs(), AbortSignal.any([signal, over.signal]))
      .catch(() => signal.throwIfAborted());
  await fault.whileHeld?.({
    isOpenEnded: isOpenEnded(context, injected),
    awaitDuration,
    outlastLivenessProbes: () => outlastLivenessProbes(context, injected, landedUs),
    awaitClientsOfNewMaster: () => holdIfReplaced(context, watched, injected),
    returnPeersFirst: () => returnPeersFirst(context, injected),
    reuseAddress: () => reuseAddress(context, injected),
    release: () => measureAndRelease(context, injected),
  });
  await awaitDuration();
}
