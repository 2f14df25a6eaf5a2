import { unreadyAfterMs } from '../../expectations/liveness.ts';
import { isJoint } from '../../fault/together.ts';
import { podSpecOf } from '../../kube/resolved/objects.ts';
import { formatMs } from '../../model/duration.ts';
import { DeadlineError } from '../../model/errors.ts';
import { attemptId } from '../../model/event/fault.ts';
import type { PhaseName } from '../../model/event/lifecycle.ts';
import { masteredShards } from '../../model/fault.ts';
import { type FaultStep, overlappingNumbers, stepOfNumber } from '../../model/fault-step.ts';
import { asMap } from '../../model/json-value.ts';
import { graceSecondsOf } from '../../model/kube/workload.ts';
import { workloadsOf } from '../../source/parts/wanted-pods.ts';
import { livePods, liveServerPods } from '../../topology/state.ts';
import { NoFaultTarget, type TopologyContext } from '../context.ts';
import type { InjectedFault } from '../injected-fault.ts';
import { phase } from '../phase.ts';
import { promotionTimeoutMs, recoveryTimeoutMs, timingOf } from '../watch/fault-timing.ts';
import { awaitFreshPolls } from '../watch/fresh-polls.ts';
import { waitExcludingStalls } from '../watch/stall-aware-wait.ts';
import type { FaultGroup, UnderLoad } from './follow-fault.ts';
import { holdAfterPromotion } from './inject/hold-after-promotion.ts';
import { awaitLandingAndPromotion } from './inject/hold-down.ts';
import { injectFault } from './inject/inject.ts';
import { confirmLanded } from './inject/landing.ts';
import { releaseHolds } from './inject/release.ts';
import { probeUnauthenticated } from './recovery/auth-probe.ts';
import { holdForApplications } from './recovery/await-applications.ts';
import { awaitBaseline } from './recovery/extend-observation.ts';
import { outlastFailingProbes } from './recovery/liveness-probes.ts';
import { notHit, notReplaced, notReturned, readySurvivors } from './triggers.ts';

/** Whether the nth fault begins a joint group. An existing set-up never gets one. */
export function beginsJointGroup(context: TopologyContext, number: number): boolean {
  const { plan, recorder } = context;
  const later = overlappingNumbers(plan.faults, number);
  if (later.length === 0 || plan.setup.existing) return false;
  const steps = [number, ...later].map((one) => stepOfNumber(plan.faults, one));
  return isJoint(steps, recorder.world, timingOf(context));
}

/**
 * Injects the faults of a joint group, each at its trigger, and releases them together.
 * @throws NoFaultTarget when the first has no target
 */
export async function followJointGroup(
  context: TopologyContext,
  during: UnderLoad,
  number: number,
): Promise<FaultGroup> {
  const { plan, recorder } = context;
  const step = <T>(name: PhaseName, nth: number, action: () => Promise<T>): Promise<T> =>
    phase(context, name, action, attemptId(recorder.events, nth));
  const unreadyMs = await unreadyWithinMs(context);
  /** The faults in force, each with the end of its landing, or of a duration of its own. */
  const active = new Map<InjectedFault, Promise<void>>();
  const inject = (nth: number): Promise<InjectedFault> =>
    step('inject', nth, async () => {
      const inForce = [...active.keys()];
      if (nth === number) await awaitBaseline(context, during.load);
      else await awaitFreshPolls(context, inForce);
      const fault = await injectFault(context, during.keys, nth, during.expectation, inForce, {
        applications: during.applications.isWatching(),
        consumers: false,
        joint: { unreadyMs },
      });
      const followed =
        fault.dose || fault.step.hold === 'none'
          ? awaitLandingAndPromotion(context, fault, during, () => Promise.resolve())
          : confirmLanded(context, fault);
      followed.catch(() => {}); // It is awaited before the release.
      active.set(fault, followed);
      return fault;
    });
  const release = async (): Promise<void> => {
    const followed = await Promise.allSettled(active.values());
    const ends = await Promise.allSettled(
      [...active.keys()].map((one) => releaseHolds(context, one)),
    );
    active.clear();
    for (const end of [...ends, ...followed]) if (end.status === 'rejected') throw end.reason;
  };

  const faults: [InjectedFault, ...InjectedFault[]] = [await inject(number)];
  try {
    await step('observe', number, async () => {
      for (const next of overlappingNumbers(plan.faults, number)) {
        const { when, pauseMs } = stepOfNumber(plan.faults, next);
        const earlier = [...active.keys()];
        if (when === 'returned') await release();
        if (when) await awaitTrigger(context, when, earlier, during.load);
        await context.clock.sleep(pauseMs, context.signal);
        faults.push(await inject(next));
      }
      await Promise.all(active.values());
      for (const { id } of faults) await probeUnauthenticated(context, 'during', id);
      await holdTogether(context, [...active.keys()], unreadyMs);
      await holdForClients(context, [...active.keys()], during);
    });
    return { faults, refused: null };
  } catch (error) {
    if (!(error instanceof NoFaultTarget)) throw error;
    return {
      faults,
      refused: new NoFaultTarget(error.message, { cause: error, done: faults.length }),
    };
  } finally {
    await step('heal', number, release);
  }
}

/** The time in which a failing readiness probe makes any of the servers' pods unready. */
async function unreadyWithinMs({ provider, recorder, signal }: TopologyContext): Promise<number> {
  const uids = liveServerPods(recorder.world).map(({ uid }) => uid);
  const pods = await provider.list('Pod', null, signal);
  return Math.max(
    0,
    ...pods.filter(({ metadata }) => uids.includes(metadata.uid ?? '')).map(unreadyAfterMs),
  );
}

/** @throws NoFaultTarget when the state does not come in time */
async function awaitTrigger(
  context: TopologyContext,
  when: NonNullable<FaultStep['when']>,
  earlier: readonly InjectedFault[],
  load: UnderLoad['load'],
): Promise<void> {
  const { recorder, topology, clock, signal, setup } = context;
  const until = async (timeoutMs: number, pending: () => readonly string[]): Promise<void> => {
    if (await isReached(context, `when: ${when}`, timeoutMs, pending)) return;
    throw new NoFaultTarget(
      `when: ${when} did not come within ${formatMs(timeoutMs)}: ${pending().join(', ')}`,
    );
  };
  const targets = earlier.flatMap((one) => one.targets);
  const timing = timingOf(context, targets);
  const graceMs =
    1000 * Math.max(0, ...workloadsOf(setup).map((one) => graceSecondsOf(podSpecOf(one))));
  if (when === 'gone') {
    await until(graceMs + timing.recoveryMs, () => notHit(recorder.events, earlier));
  } else if (when === 'promoted') {
    const ofMaster = earlier.findLast((one) => masteredShards(one.targets).length > 0);
    if (!ofMaster) throw new NoFaultTarget('when: promoted cannot come: no master was hit');
    await until(graceMs + promotionTimeoutMs(ofMaster.timing), () =>
      notReplaced(topology, recorder.world, earlier),
    );
    ofMaster.progress.promoted = true;
    await holdAfterPromotion(context, ofMaster, load);
  } else {
    await until(graceMs + recoveryTimeoutMs(context, { timing, targets }, true), () =>
      notReturned(recorder.world, earlier),
    );
    // A rollout would wait this long too.
    const seconds = workloadsOf(setup).map(({ spec }) => Number(asMap(spec).minReadySeconds ?? 0));
    await clock.sleep(1000 * Math.max(0, ...seconds), signal);
  }
}

/**
 * Holds the victims until they are missed. Without a new master it goes on until the survivors are
 * unready, because a Service then hides them from the pods that return.
 */
async function holdTogether(
  context: TopologyContext,
  faults: readonly InjectedFault[],
  unreadyMs: number,
): Promise<void> {
  const { recorder, topology, clock, signal, progress } = context;
  const last = faults.findLast(({ held }) => held);
  if (!last) return;
  const leastMs = last.step.awayMs ?? last.timing.promotion?.highMs ?? last.timing.silenceMs;
  progress.status(`holding the targets down for at least ${formatMs(leastMs)}`);
  await Promise.all([
    clock.sleep(leastMs, signal),
    // A probe that asks a Sentinel begins to fail only once that misses the master.
    isReached(context, 'the survivors to turn unready', last.timing.silenceMs + unreadyMs, () =>
      readySurvivors(topology, recorder.world, faults),
    ),
  ]);
  if (notReplaced(topology, recorder.world, faults).length === 0) return;
  const victims = faults.flatMap(({ targets }) => targets.map(({ uid }) => uid));
  const survivors = livePods(recorder.world).flatMap(({ uid }) =>
    victims.includes(uid) ? [] : uid,
  );
  await outlastFailingProbes(context, survivors, last.doneUs);
}

/** The release of a silent master would wake the clients that still wait for it. */
async function holdForClients(
  context: TopologyContext,
  faults: readonly InjectedFault[],
  { applications, load }: UnderLoad,
): Promise<void> {
  const { topology, recorder } = context;
  const silent = faults.findLast(
    ({ held, fault, targets }) =>
      held && fault.ends === 'never' && masteredShards(targets).length > 0,
  );
  // While Redis itself takes no writes, a longer hold would only add to the outage.
  const takesWrites = recorder.events.findLast((event) => event.kind === 'probe')?.ok;
  if (!silent || !takesWrites || notReplaced(topology, recorder.world, faults).length > 0) return;
  silent.progress.promoted = true;
  const { joint: _, ...alone } = silent.fault;
  await Promise.all([
    holdAfterPromotion(context, silent, load),
    holdForApplications(context, applications, { ...silent, fault: alone }).wait(),
  ]);
}

function isReached(
  context: TopologyContext,
  what: string,
  timeoutMs: number,
  pending: () => readonly string[],
): Promise<boolean> {
  return waitExcludingStalls(context, { what, timeoutMs, everyMs: 50 }, () => {
    const seen = pending().join(', ');
    return seen === '' ? { done: true, value: true } : { done: false, seen };
  }).catch((error: unknown) => {
    if (!(error instanceof DeadlineError)) throw error;
    return false;
  });
}
