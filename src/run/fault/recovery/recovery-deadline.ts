import {
  hasOutsideHelp,
  isWrongIdentity,
  repairersOf,
  stallEffectOn,
} from '../../../checker/structure/stall-rules.ts';
import { scopeOfDeadline } from '../../../expectations/host-stall.ts';
import { transferMs } from '../../../expectations/transfer.ts';
import type { RunEvent } from '../../../model/event.ts';
import { wantsFailure } from '../../../model/fault-step.ts';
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
  const stalledMs = stallExtension(context, withinMs, startUs, scopeOfDeadline(plan.assert));
  const repairers = repairersOf({ plan, events: [...recorder.events] }, recorder.world);
  /** Since when there has been a violation that more time cannot cure. */
  let wrongSinceUs: number | null = null;
  let isOtherwiseHealthy = false;
  let askedUs = Number.NEGATIVE_INFINITY;

  // More CPU would not cure it in servers that run and answer every poll.
  const stallsCountToUs = (nowUs: number): number =>
    wrongSinceUs !== null && isOtherwiseHealthy
      ? (lastGapEndUs(recorder, wrongSinceUs, nowUs) ?? wrongSinceUs)
      : nowUs;
  const leftMs = (): number => {
    const nowUs = recorder.nowUs();
    // A sync does not move the plan's own deadline.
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
      // A wrong identity fails if it lasts to the end, so whoever may correct it gets the longer wait.
      const mayBeCorrected = repairers.hasAutomation || hasOutsideHelp(context, recorder.world);
      const incurable = violations.filter(
        (one) =>
          !stallEffectOn(one, violations, repairers).delaysCure &&
          !(isWrongIdentity(one) && mayBeCorrected),
      );
      wrongSinceUs = incurable.length > 0 ? (wrongSinceUs ?? nowUs) : null;
      isOtherwiseHealthy = violations.every(({ check }) =>
        incurable.some((one) => one.check === check),
      );
      const isDue = nowUs >= Math.max(startUs + withinMs * 1000, askedUs + askEveryUs);
      // A failure that the plan expects may be of another check, which needs longer to show.
      if (!isDue || violations.length === 0 || wantsFailure(plan)) return false;
      askedUs = nowUs;
      return leftMs() <= 0 && askChecker(context, 'hasMissedDeadline');
    },
  };
}

/** The moment from which this event lets the deadline count; 0 when it does not. */
function restartsAtUs(event: RunEvent): number {
  if (event.kind === 'rollout-progress') return event.lastUs;
  const isOfFault = event.kind === 'fault' && event.stage !== 'missed';
  return isOfFault || event.kind === 'disk-recovery' ? event.atUs : 0;
}
