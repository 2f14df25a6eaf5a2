import { recoveredWithinMs, withElection } from '../../expectations/green-within.ts';
import { holdAfterPromotionMs } from '../../expectations/hold-after-promotion.ts';
import { minimumDowntimeMs } from '../../expectations/outage-budget.ts';
import { startAllowance } from '../../expectations/start-allowance.ts';
import { tiltAfterHealingMs } from '../../expectations/tilt-allowance.ts';
import { findFault } from '../../fault/catalogue.ts';
import { resolveDose } from '../../fault/dose.ts';
import type { FaultTarget } from '../../model/fault.ts';
import { type FaultStep, overlappingNumbers, stepOfNumber } from '../../model/fault-step.ts';
import type { AssertPlan, Plan } from '../../model/plan.ts';
import { recoveringWorkloads } from '../../source/parts/wanted-pods.ts';
import type { Timing } from '../../topology/topology.ts';
import type { TopologyContext } from '../context.ts';
import type { InjectedFault } from '../injected-fault.ts';

/** On SIGTERM, Redis 7 and newer wait this long for lagging replicas (`shutdown-timeout`). */
const shutdownTimeoutMs = 10_000;

/**
 * How long to wait for a promotion before it counts as late: it allows for one failed election and
 * for the server's own time to stop.
 */
export function promotionTimeoutMs({ leastHoldMs }: Timing): number {
  return shutdownTimeoutMs + leastHoldMs + 5000;
}

/** The timing of a fault whose promotion may have to wait until those in force free the Sentinels. */
export function afterBlockedSentinels(timing: Timing, inForce: readonly InjectedFault[]): Timing {
  const blockedMs = inForce.map(({ fault, dose }) =>
    fault.silencesDns && dose ? dose.durationMs + tiltAfterHealingMs : 0,
  );
  return { ...timing, leastHoldMs: timing.leastHoldMs + Math.max(0, ...blockedMs) };
}

/** The longest that a hold can last. Host stalls may double its deadlines (stall-aware-wait.ts). */
function longestHoldMs(
  step: Pick<FaultStep, 'awayMs'>,
  timing: Timing,
  { outageBudgetMs }: Pick<AssertPlan, 'outageBudgetMs'>,
): number {
  const afterPromotionMs = holdAfterPromotionMs(step, timing.silenceMs);
  const minDowntimeMs = minimumDowntimeMs(timing.promotion, outageBudgetMs) ?? 0;
  return 2 * promotionTimeoutMs(timing) + Math.max(afterPromotionMs, minDowntimeMs) + 60_000;
}

/**
 * The nth fault's deadline from its start, including the faults that overlap its hold. The user's
 * application may extend each hold by `forApplicationsMs`.
 */
export function faultDeadlineMs(
  plan: Pick<Plan, 'faults' | 'assert'>,
  number: number,
  timing: Timing,
  forApplicationsMs: number,
): number {
  const { faults, assert } = plan;
  const [next] = overlappingNumbers(faults, number);
  const step = stepOfNumber(faults, number);
  const doseMs = resolveDose(findFault(step.fault), step, timing).dose?.durationMs ?? 0;
  const ownMs = doseMs + longestHoldMs(step, timing, assert) + forApplicationsMs;
  if (next === undefined) return ownMs;
  const nextMs = faultDeadlineMs(plan, next, timing, forApplicationsMs);
  return ownMs + stepOfNumber(faults, next).pauseMs + nextMs;
}

/**
 * The waits and deadlines for `targets`, or for all servers. Uses the reported settings, or else
 * the manifests' settings.
 */
export function timingOf(
  { topology, recorder, plan }: TopologyContext,
  targets?: readonly FaultTarget[],
): Timing {
  const uids = targets?.map(({ uid }) => uid);
  const reported = topology.readSettings(recorder.events, recorder.world, uids);
  const planned = plan.setup.nodeTimeoutMs;
  return topology.timing(
    reported ?? (planned === null ? topology.defaults : { silenceMs: planned, known: true }),
  );
}

/** The maximum delay that TILT can add to recovery. The checker allows it only if TILT was observed. */
export function possibleTiltMs(faults: readonly InjectedFault[]): number {
  const mayTilt = ({ fault, targets }: InjectedFault): boolean =>
    fault.blocksSentinels ?? targets.some(({ role }) => role === 'sentinel');
  return faults.some(mayTilt) ? tiltAfterHealingMs : 0;
}

/** The deadline for recovery after the release, not counting host stalls. */
export function recoveryTimeoutMs(
  { plan, setup }: Pick<TopologyContext, 'plan' | 'setup'>,
  { timing, targets }: Pick<InjectedFault, 'timing' | 'targets'>,
  isJoint = false,
): number {
  const redis = startAllowance(recoveringWorkloads(setup));
  return recoveredWithinMs(
    plan.assert,
    isJoint ? withElection(timing) : timing,
    redis,
    targets.length,
  );
}
