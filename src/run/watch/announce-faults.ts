import { holdAfterPromotionMs } from '../../expectations/hold-after-promotion.ts';
import { followElections, lostElectionText, retryText } from '../../expectations/lost-elections.ts';
import {
  firstAttemptOf,
  isMove,
  leastFaults,
  numberOf,
  stepOfNumber,
} from '../../model/fault-step.ts';
import { faultListOf } from '../../topology/fault-list.ts';
import type { TopologyContext } from '../context.ts';
import { timingOf } from './fault-timing.ts';

/** Announces each fault with the time that is left, and each lost election with the time of the next. */
export function announceFaults(context: TopologyContext): Disposable {
  const { plan, recorder, progress } = context;
  const startUs = recorder.nowUs();
  const lostWith = followElections();
  /** When each fault began. Faults that overlap count as one. */
  const beginsUs: number[] = [];
  const headingOf = (id: string, number: number, atUs: number): string => {
    if (isMove(id)) return 'a deletion that moves the master to the pod that rolls first';
    const { minutes = null } = plan.faults;
    const length = leastFaults(faultListOf(plan, context.topology, recorder.events));
    const title = `fault ${number}${minutes === null ? ` of ${length}` : ''}`;
    if (stepOfNumber(plan.faults, number).overlap) return title;
    beginsUs.push(atUs);
    const eachMs = (nth: number): number => usualMs(beginsUs) ?? predictedMs(context, nth);
    if (firstAttemptOf(id) !== id) return `${title} again, for ${roughly(eachMs(number))}`;
    const plannedMs = Array.from({ length: Math.max(1, length - number + 1) }, (_, i) => number + i)
      .filter((nth) => !stepOfNumber(plan.faults, nth).overlap)
      .reduce((sum, nth) => sum + eachMs(nth), 0);
    const leftMs = Math.max(plannedMs, (minutes ?? 0) * 60_000 - (atUs - startUs) / 1000);
    return `${title}, ${roughly(leftMs)} left`;
  };
  const unsubscribe = recorder.subscribe((event) => {
    for (const one of lostWith(event)) {
      const due = `the next election is due in ${roughly((one.nextUs - recorder.nowUs()) / 1000)}`;
      progress.say(`${lostElectionText(one)}; ${due} (${retryText(one)})`, 'open');
    }
    if (event.kind !== 'phase' || event.name !== 'inject' || event.edge !== 'begin') return;
    const number = numberOf(event.faultId ?? '');
    if (event.faultId && number !== null)
      progress.say(headingOf(event.faultId, number, event.atUs), 'heading');
  });
  return { [Symbol.dispose]: unsubscribe };
}

/** The lower median of the faults' times so far, which one lost election does not move. */
function usualMs(beginsUs: readonly number[]): number | undefined {
  const tookMs = beginsUs.slice(1).map((us, index) => (us - (beginsUs[index] ?? us)) / 1000);
  return tookMs.sort((a, b) => a - b)[Math.floor((tookMs.length - 1) / 2)];
}

/** What the set-up's timers give for the nth fault. Only a fault shows how long a pod takes to return. */
function predictedMs(context: TopologyContext, number: number): number {
  const { promotion, silenceMs, stableMs } = timingOf(context);
  const step = stepOfNumber(context.plan.faults, number);
  const heldMs = (promotion?.highMs ?? silenceMs) + holdAfterPromotionMs(step, silenceMs);
  return step.pauseMs + (step.durationMs ?? heldMs) + stableMs;
}

/** Rounded so far that nobody takes the time for a promise. */
function roughly(ms: number): string {
  return ms < 95_000
    ? `about ${10 * Math.max(1, Math.round(ms / 10_000))} s`
    : `about ${Math.round(ms / 60_000)} min`;
}
