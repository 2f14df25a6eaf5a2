import { budgetSlackMs, servedAgainMs } from '../../../expectations/outage-budget.ts';
import { firstFrom } from '../../../model/ascending.ts';
import { formatMs, lengthMs, type Span } from '../../../model/duration.ts';
import { shortened } from '../../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { wholeBudget } from '../../availability/outage/allowance.ts';
import { budgetOf } from '../../availability/outage/budget.ts';
import {
  judgeOutages,
  type Outage,
  type OutageJudgement,
} from '../../availability/outage/judge-outages.ts';
import { outageSpan, type WriteGap } from '../../availability/outage/longest-gaps.ts';
import { ownHold } from '../../availability/outage/own-hold.ts';
import { momentsOf } from '../../availability/timeline.ts';
import { applies } from '../../expectations.ts';
import { clockSlackUs, loadedUntilUs } from '../../generators.ts';
import type { IndexedFault, RunIndex } from '../../run-index.ts';
import { recoveryOf } from '../../structure/convergence.ts';
import type { Deliveries } from './deliveries.ts';

/** A time in which no new job of a key was processed. */
export interface Pause extends WriteGap {
  /** How long the producers added jobs during the pause, ms. */
  readonly fedMs: number;
  /** The pause had not ended by the end of the period. */
  readonly isOpen: boolean;
}

/** Shorter pauses are the normal time between jobs, ms. */
const leastPauseMs = 1000;

/** The longest pause of each key within a period and all that are not short, the longest first. */
export function pausesOf(run: RunIndex, deliveries: Deliveries, span: Span): readonly Pause[] {
  // Two acknowledgements that are further apart than this had an outage between them.
  const steadyUs = Math.max(leastPauseMs * 1000, (2e6 * run.keys.length) / run.plan.load.rate);
  const pauses = run.keys.flatMap((key) => {
    const loadedUs = Math.max(span.fromUs, Math.min(span.toUs, loadedUntilUs(run, key)));
    const acknowledged = run.acknowledgedUs(key);
    const pause = (fromUs: number, toUs: number): Pause => {
      const ends = acknowledged.subarray(
        firstFrom(acknowledged, fromUs),
        firstFrom(acknowledged, toUs),
      );
      let fedUs = 0;
      for (let at = 1; at < ends.length; at++) {
        const sinceUs = (ends[at] ?? 0) - (ends[at - 1] ?? 0);
        if (sinceUs <= steadyUs) fedUs += sinceUs;
      }
      return { key, fromUs, toUs, fedMs: fedUs / 1000, isOpen: toUs === loadedUs };
    };
    const all = deliveries.processedUs(key);
    const moments = all.subarray(firstFrom(all, span.fromUs), firstFrom(all, loadedUs));
    const found: Pause[] = [];
    let longestUs = -1;
    for (let at = 0; at <= moments.length; at++) {
      const [fromUs, toUs] = [moments[at - 1] ?? span.fromUs, moments[at] ?? loadedUs];
      if (toUs - fromUs > Math.min(longestUs, leastPauseMs * 1000)) found.push(pause(fromUs, toUs));
      longestUs = Math.max(longestUs, toUs - fromUs);
    }
    return found;
  });
  return pauses.sort((a, b) => lengthMs(b) - lengthMs(a));
}

/**
 * `consumers-resume`: no queue goes without a processed job for longer than the outage budget. While
 * nothing can be added the consumers are not at fault, and `outage-within-budget` judges that.
 */
export function resumeFinding(run: RunIndex, fault: IndexedFault, deliveries: Deliveries): Finding {
  const budgetMs = consumerBudgetMs(run, fault);
  const finding = (
    verdict: Finding['verdict'],
    observed: string,
    shown: readonly Pause[] = [],
  ) => ({
    id: 'consumers-resume' as const,
    verdict,
    expected:
      budgetMs === null
        ? `jobs are processed within ${formatMs(servedAgainMs)} once they can be added again`
        : `no queue without a processed job for more than ${formatMs(budgetMs)}`,
    observed,
    evidence: shortened(shown.map(pauseText)),
    faultId: fault.id,
  });
  const span = outageSpan(run, fault);
  if (span === null) return finding('inconclusive', 'there was no load');
  const { pauses, overrun, doubts, hasHole } = judgePauses(run, fault, deliveries, span);
  const [longest] = pauses;
  if (!longest) return finding('inconclusive', 'no key was under load');
  if (overrun) {
    return {
      ...finding('fail', pauseText(overrun.outages[0]), overrun.outages),
      symptoms: [{ kind: 'consumer-stopped', consumer: 'group' }],
      ...overrun.conditions,
    };
  }
  if (hasHole) return finding('inconclusive', deliveries.incomplete ?? '');
  // Both bounds of a pause are equal, so only a pause that has not ended is in doubt.
  const open = doubts[0]?.outage;
  if (open) {
    const text = `not seen to resume: ${pauseText(open)}`;
    return {
      ...finding('inconclusive', text, [open]),
      ...(open.fedMs === 0 && { unanswered: true }),
    };
  }
  const worst = run.keys.flatMap((key) => pauses.find((pause) => pause.key === key) ?? []);
  return finding('pass', `longest: ${pauseText(longest)}`, worst);
}

/** The pause by which `consumers-resume` fails, or else the longest; undefined when none was measured. */
export function decidingPause(
  run: RunIndex,
  fault: IndexedFault,
  deliveries: Deliveries,
): Pause | undefined {
  const span = outageSpan(run, fault);
  if (span === null) return undefined;
  const { pauses, overrun, hasHole } = judgePauses(run, fault, deliveries, span);
  return overrun?.outages[0] ?? (hasHole ? undefined : pauses[0]);
}

interface JudgedPauses extends OutageJudgement<Pause & Outage> {
  /** The longest first. */
  readonly pauses: readonly Pause[];
  /** Whether the deliveries of a part of the fault are unknown. */
  readonly hasHole: boolean;
}

function judgePauses(
  run: RunIndex,
  fault: IndexedFault,
  deliveries: Deliveries,
  span: Span,
): JudgedPauses {
  const budgetMs = consumerBudgetMs(run, fault);
  // What happened before the app was restarted can fail the check, but not pass it.
  const hole = deliveries.unobserved.find(
    ({ fromUs, toUs }) => fromUs < span.toUs && toUs > span.fromUs,
  );
  const observed = { ...span, toUs: Math.max(span.fromUs, hole?.fromUs ?? span.toUs) };
  const isLast = run.faults.at(-1) === fault && deliveries.incomplete === null;
  const pauses = pausesOf(run, deliveries, observed).map((pause) =>
    isLast ? followedToTheEnd(pause, deliveries) : pause,
  );
  const everyMs = (1000 * run.keys.length) / run.plan.load.rate;
  const outages = pauses.map((pause): Pause & Outage => ({
    ...pause,
    atLeast: pause,
    atMost: pause,
    recovered: !pause.isOpen || lengthMs(pause) <= budgetSlackMs + 2 * everyMs,
    busyMs: () => pause.fedMs - clockSlackUs(run) / 1000,
  }));
  const context = {
    fault,
    span,
    allowance: wholeBudget(budgetMs ?? servedAgainMs, ownHold(run, fault)),
    hasOwnBudget: budgetMs === null,
    graceMs: budgetMs === null ? servedAgainMs : budgetSlackMs,
  };
  return { pauses, hasHole: hole !== undefined, ...judgeOutages(run, context, outages) };
}

/** Jobs that wait at the end of the load can still be processed, so the pause goes on until then. */
function followedToTheEnd(pause: Pause, deliveries: Deliveries): Pause {
  if (!pause.isOpen || pause.fedMs < leastPauseMs || pause.key === null) return pause;
  const moments = deliveries.processedUs(pause.key);
  const nextUs = moments[firstFrom(moments, pause.toUs)];
  const toUs = nextUs ?? Math.max(pause.toUs, deliveries.observedUs ?? 0);
  return { ...pause, toUs, isOpen: nextUs === undefined };
}

/** The budget of the write outage; null after a fault that leaves no replica to take over. */
function consumerBudgetMs(run: RunIndex, fault: IndexedFault): number | null {
  const [target] = fault.targets;
  if (!target || !applies('consumers-resume', fault)) return run.plan.assert.outageBudgetMs;
  return budgetOf(run, fault, momentsOf(run, fault, recoveryOf(run, fault).parts, target));
}

function pauseText(pause: Pause): string {
  const { key, fromUs, fedMs } = pause;
  return `no job of ${key} was processed for ${formatMs(lengthMs(pause))} from ${(fromUs / 1e6).toFixed(1)} s on; jobs were added for ${formatMs(fedMs)} of that`;
}
