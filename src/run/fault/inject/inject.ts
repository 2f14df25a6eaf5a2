/** Lets a fault choose its targets and act. */
import { isFailoverImpossible } from '../../../checker/availability/votes.ts';
import { findFault, promotionAfter } from '../../../fault/catalogue.ts';
import { resolveDose } from '../../../fault/dose.ts';
import { randomOfFault } from '../../../fault/draw.ts';
import { UnsuitableFaultError } from '../../../model/errors.ts';
import { attemptId } from '../../../model/event/fault.ts';
import type { FaultName, FaultTarget } from '../../../model/fault.ts';
import { defaultFault, targetRoleText } from '../../../model/fault.ts';
import { isAimed, mayReturnToSnapshot, stepOfNumber } from '../../../model/fault-step.ts';
import type { Draw } from '../../../model/target.ts';
import { faultListOf } from '../../../topology/fault-list.ts';
import type { Expectation } from '../../../topology/topology.ts';
import { NoFaultTarget, type TopologyContext } from '../../context.ts';
import { type InjectedFault, recordFault } from '../../injected-fault.ts';
import type { RunKeys } from '../../keys.ts';
import {
  afterBlockedSentinels,
  faultDeadlineMs,
  recoveryTimeoutMs,
  timingOf,
} from '../../watch/fault-timing.ts';
import { recordDurability, recordLastSnapshot, requireWrittenDisks } from '../disk/durability.ts';
import { longestApplicationHoldMs, type Recovering } from '../recovery/await-applications.ts';
import { longestProbeHoldMs } from '../recovery/liveness-probes.ts';
import { injectAndRecordUpgrade } from '../rollout/upgrade.ts';
import { aimOf, chooseTargets, turnOf } from './choose-targets.ts';
import { incarnationOf } from './incarnation.ts';
import { injectionOf } from './injection.ts';
import { dataLossRisk } from './only-copy.ts';
import { restartAfterMs, stepForTargets } from './timed-return.ts';

/**
 * Injects the nth fault of the plan, counted from 1, into the targets that it chooses at this
 * moment. `inForce` are the faults that it overlaps.
 * @throws NoFaultTarget when no target is left, or the fault may destroy an existing set-up's data
 */
export async function injectFault(
  context: TopologyContext,
  keys: RunKeys,
  number: number,
  expectation: Pick<Expectation, 'shards'>,
  inForce: readonly InjectedFault[],
  watches: {
    readonly applications: boolean;
    readonly routes?: Recovering | undefined;
    readonly consumers: boolean;
    /** Set in a joint group, whose hold waits for readiness probes. */
    readonly joint?: { readonly unreadyMs: number };
  },
): Promise<InjectedFault> {
  const { plan, recorder, progress } = context;
  const planned = stepOfNumber(faultListOf(plan, context.topology, recorder.events), number);
  const { world } = recorder;
  const { joint } = watches;
  const { targets, draws } = aimFault(context, keys, number, expectation, inForce, !!joint);
  const step = stepForTargets(context, planned, targets);
  const risk = await dataLossRisk(context, step, targets);
  if (risk !== null) throw new NoFaultTarget(risk);
  if (step.fault === defaultFault && step.hold === 'none' && (step.byDefault || step !== planned)) {
    progress.say('the pod may return before a failover, as after `kubectl delete pod`');
  }
  if (isAimed(step)) progress.say('the pod is kept down until it can return during the election');
  const timing = afterBlockedSentinels(faultTiming(context, step.fault, targets), inForce);
  const own = resolveDose(findFault(step.fault), step, timing);
  const { losses, takeover, refusesWrites } = findFault(step.fault);
  const usual = { losses, takeover, refusesWrites, ...own.traits };
  // The outage of the user's app depends on its client's timeouts, which a handover never meets.
  const decidesOnly = [
    'promotion',
    ...(context.setup.app.own ? (['outage-within-budget'] as const) : []),
  ] as const;
  const added = joint ? ({ joint: true } as const) : step.forcesElection && { decidesOnly };
  const dosage = added ? { ...own, traits: { ...usual, ...added } } : own;
  const fault = { ...findFault(step.fault), ...dosage.traits };
  const predicted = promotionAfter({ name: fault.name, ...dosage }, targets, timing);
  const id = attemptId(recorder.events, number);
  const aimed = { id, fault, step, targets, predicted, ...dosage };

  const forApplicationsMs =
    watches.applications || watches.routes?.isWatching()
      ? longestApplicationHoldMs(plan, { predicted, timing }, watches.routes?.extraBudgetMs?.())
      : 0;
  const forConsumersMs = watches.consumers ? recoveryTimeoutMs(context, { timing, targets }) : 0;
  const moreMs = forApplicationsMs + forConsumersMs + (fault.whileHeld ? longestProbeHoldMs : 0);
  const healAfterMs = faultDeadlineMs(
    plan,
    number,
    timing,
    moreMs + (joint ? 2 * joint.unreadyMs + longestProbeHoldMs : 0),
  );
  const injection = {
    ...injectionOf(context, keys, aimed, { healAfterMs }),
    restartAfterMs: restartAfterMs(aimed),
  };
  const steps = {
    requireDiskWrites: () => requireWrittenDisks(context, injection, aimed),
    recordDurability: () => recordDurability(context, injection, aimed),
  };
  await fault.before?.(steps, injection).catch((error: unknown) => {
    // The faults before this one are still judged.
    if (aimed.id === 'f1' || !(error instanceof UnsuitableFaultError)) throw error;
    throw new NoFaultTarget(error.message, { cause: error });
  });
  const hasReplicas = context.topology.hasReplicas(recorder.world);
  if (mayReturnToSnapshot(step, fault) && !hasReplicas && !joint)
    await recordLastSnapshot(context, injection, aimed);

  await context.state.listPodsBeforeFault?.();
  // Recorded before any output, which may block until that list is too old.
  const pods = targets.map(({ pod }) => pod).join(', ') || 'nothing';
  const drawn = draws.length > 0 ? { draws } : {};
  recordFault(context, aimed, 'inject', `${fault.name} of ${pods}`, {
    ...drawn,
    ...dosage,
    ...(step.return && { return: step.return }),
  });
  for (const target of targets) {
    progress.say(
      `injecting ${fault.name}: ${target.pod} (${target.ip}, ${targetRoleText(target)})`,
    );
  }
  for (const { of, among, drawn } of draws) {
    progress.say(`drawn by the seed: ${drawn} of ${among.length} ${of} (${among.join(', ')})`);
  }
  const injectedUs = recorder.nowUs();
  const runIds = runIdsOf(context, targets);
  const holds = await injectAndRecordUpgrade(context, fault, injection);
  // These holds end before a promotion is due.
  const isBrief = isAimed(step) || (step.hold === 'none' && fault.lastsMs !== null);
  const held = holds.length > 0 && fault.takeover === 'when-held' && !isBrief;
  recordFault(context, aimed, 'injected', `done${held ? ', held' : ''}`, { held });
  const initial = { promoted: false, released: false };
  const doneUs = recorder.nowUs();
  return {
    ...aimed,
    holds,
    held,
    timing,
    injectedUs,
    doneUs,
    runIds,
    before: world,
    progress: initial,
  };
}

/**
 * Whom the nth fault would hit at this moment. Every attempt at it draws the same numbers.
 * @throws NoFaultTarget when no target is left
 */
export function aimFault(
  context: TopologyContext,
  keys: RunKeys,
  number: number,
  expectation: Pick<Expectation, 'shards'>,
  inForce: readonly InjectedFault[] = [],
  joint = false,
): { readonly targets: readonly FaultTarget[]; readonly draws: readonly Draw[] } {
  const { plan } = context;
  const list = faultListOf(plan, context.topology, context.recorder.events);
  const planned = stepOfNumber(list, number);
  const fault = { ...findFault(planned.fault), ...(joint && { joint }) };
  const draws: Draw[] = [];
  const shards = expectation.shards.map(({ name }) => name);
  const choice = {
    key: keys.aim,
    joint,
    target: aimOf(context, fault, list, number),
    rollout: context.setup.upgrade,
    number,
    turn: turnOf(list, planned, number),
    random: randomOfFault(plan.seed, number),
    recordDraw: (draw: Draw) => draws.push(draw),
  };
  const targets = chooseTargets(context, shards, fault, choice, inForce);
  return { targets, draws };
}

/** The fault's timing; it allows for no second election where no replica can be promoted. */
function faultTiming(context: TopologyContext, name: FaultName, targets: readonly FaultTarget[]) {
  const timing = timingOf(context, targets);
  const isHopeless = isFailoverImpossible({ name, targets, before: context.recorder.world });
  return isHopeless && timing.promotion
    ? { ...timing, leastHoldMs: timing.promotion.highMs }
    : timing;
}

function runIdsOf(context: TopologyContext, targets: readonly FaultTarget[]): Map<string, string> {
  return new Map(
    targets.flatMap((target) => {
      const runId = incarnationOf(context.recorder.world, target);
      return runId === undefined ? [] : [[target.uid, runId] as const];
    }),
  );
}
