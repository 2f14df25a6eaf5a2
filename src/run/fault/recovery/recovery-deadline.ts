import { wantsFailure } from '../../../checker/expected-failure.ts';
import { permanentCodes } from '../../../checker/structure/judgement.ts';
import { transferMs } from '../../../expectations/transfer.ts';
import type { RunEvent } from '../../../model/event.ts';
import type { CheckViolation } from '../../../topology/state.ts';
import type { TopologyContext } from '../../context.ts';
import { lastGapEndUs, type SharedDeadline } from '../../setup/start/settle.ts';
import { stallExtension } from '../../watch/stall-aware-wait.ts';
import { askChecker } from '../judge/judge.ts';

/** Each question to the checker replays the fault, which takes CPU from the servers. */
const askEveryUs = 2_000_000;

/**
 * The recovery deadline of the latest fault, which all waits for its recovery share. It ends a wait
 * only when the checker confirms the failure, so the shorter observation leaves nothing undecided.
 */
export function recoveryDeadline(context: TopologyContext, withinMs: number): SharedDeadline {
  const { plan, recorder } = context;
  const startUs = recorder.events.reduce((us, event) => Math.max(us, restartsAtUs(event)), 0);
  const stalledMs = stallExtension(context, withinMs, startUs);
  /** Since when a server has been wrong about itself. */
  let wrongSinceUs: number | null = null;
  let isOtherwiseHealthy = false;
  let askedUs = Number.NEGATIVE_INFINITY;

  // More CPU would not correct the address or id of a server that runs and answers every poll.
  const stallsCountToUs = (nowUs: number): number =>
    wrongSinceUs !== null && isOtherwiseHealthy && !mayBeRepaired(context)
      ? (lastGapEndUs(recorder, wrongSinceUs, nowUs) ?? wrongSinceUs)
      : nowUs;
  const leftMs = (): number => {
    const nowUs = recorder.nowUs();
    // The plan's own deadline may have no time to spare, so every stall moves it. A sync does not.
    const moreMs =
      plan.assert.greenWithinMs == null
        ? stalledMs(stallsCountToUs(nowUs)) + transferMs(recorder.events, startUs, nowUs)
        : stalledMs();
    return withinMs + moreMs - (nowUs - startUs) / 1000;
  };
  return {
    leftMs,
    async isMissed(violations) {
      const nowUs = recorder.nowUs();
      wrongSinceUs = violations.some(isPermanent) ? (wrongSinceUs ?? nowUs) : null;
      isOtherwiseHealthy = violations.every(({ check }) =>
        violations.some((one) => one.check === check && isPermanent(one)),
      );
      const isDue = nowUs >= Math.max(startUs + withinMs * 1000, askedUs + askEveryUs);
      // A failure that the plan expects may be of another check, which needs longer to show.
      if (!isDue || violations.length === 0 || wantsFailure(plan)) return false;
      askedUs = nowUs;
      return leftMs() <= 0 && askChecker(context, 'hasMissedDeadline');
    },
  };
}

function isPermanent({ code }: CheckViolation): boolean {
  return permanentCodes.has(code);
}

/** The moment from which this event lets the deadline count; 0 when it does not. */
function restartsAtUs(event: RunEvent): number {
  if (event.kind === 'rollout-progress') return event.lastUs;
  const isOfFault = event.kind === 'fault' && event.stage !== 'missed';
  return isOfFault || event.kind === 'disk-recovery' ? event.atUs : 0;
}

/** Whether an operator, a Job or a sidecar may correct a server, and be slowed by the host. */
function mayBeRepaired({ plan, recorder }: TopologyContext): boolean {
  if (plan.setup.existing || plan.setup.steps) return true;
  return [...recorder.world.pods.values()].some(({ part, pod }) =>
    part === 'redis'
      ? pod.owner?.kind !== 'StatefulSet' ||
        pod.containers.filter(({ state }) => state !== 'terminated').length > 1
      : part === 'other',
  );
}
