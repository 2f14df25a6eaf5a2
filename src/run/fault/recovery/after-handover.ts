import { holdAfterHandoverMs, stableAfterHandoverMs } from '../../../expectations/handover.ts';
import { holdAfterPromotionMs } from '../../../expectations/hold-after-promotion.ts';
import { formatMs } from '../../../model/duration.ts';
import { killsAsCrash, stepOfFault } from '../../../model/fault-step.ts';
import { faultListOf } from '../../../topology/fault-list.ts';
import type { Expectation } from '../../../topology/topology.ts';
import type { TopologyContext } from '../../context.ts';
import type { InjectedFault } from '../../injected-fault.ts';
import type { Load } from '../../load/recorded-load.ts';
import { awaitHealthy } from '../../setup/start/settle.ts';
import { askChecker } from '../judge/judge.ts';
import { isFailureTimerRunning } from './failure-timers.ts';
import { recoveryDeadline } from './recovery-deadline.ts';

/** Whether the fault stood alone and every master that it hit handed over, as the checker sees it. */
export function wasHandedOver(
  context: TopologyContext,
  { id, timing }: Pick<InjectedFault, 'id' | 'timing'>,
): Promise<boolean> {
  return askChecker(context, 'wasHandedOver', id, timing);
}

/** How long every client has at the end of a short hold to show that it is still served. */
const servedWithinMs = 3000;

/**
 * The hold after a completed handover (rules/handover.ts). It ends early only if every key of every
 * client is served in its last seconds and no server still waits for a master's answer.
 * @returns whether that was enough; otherwise the usual hold must follow
 */
export async function holdAfterHandover(
  context: TopologyContext,
  injected: Pick<InjectedFault, 'id' | 'timing' | 'step'>,
  { acknowledged, ofClients }: Pick<Load, 'acknowledged' | 'ofClients'>,
  isApplicationPending: () => boolean = () => false,
): Promise<boolean> {
  const { clock, signal, progress } = context;
  const { id, step, timing } = injected;
  const usualMs = holdAfterPromotionMs(step, timing.silenceMs);
  if (step.awayMs !== null || usualMs <= holdAfterHandoverMs) return false;
  if (!(await wasHandedOver(context, injected))) return false;
  progress.status(`holding the target down for ${formatMs(holdAfterHandoverMs)} more`);
  await clock.sleep(holdAfterHandoverMs - servedWithinMs, signal);
  const clients = [acknowledged, ...(ofClients?.() ?? [])].map((now) => ({
    now,
    before: new Map(now),
  }));
  await clock.sleep(servedWithinMs, signal);
  const isServed = clients.every(({ now, before }) =>
    [...now].every(([key, count]) => count > (before.get(key) ?? 0)),
  );
  if (!isServed || isApplicationPending() || !(await wasHandedOver(context, injected)))
    return false;
  if (await isFailureTimerRunning(context, 'masters')) return false;
  recordShortened(context, id, 'hold', holdAfterHandoverMs, usualMs);
  return true;
}

/** A window that took this much longer than planned was interrupted by a relapse. */
const relapseMs = 1000;

/**
 * Waits out the stability window. After a handover, a crash or the forced election the short one is
 * enough (expectations/handover.ts), unless it had a relapse or a server still waits for a peer's answer.
 * @returns false when the deadline passed first
 */
export async function awaitStable(
  context: TopologyContext,
  injected: Pick<InjectedFault, 'id' | 'timing'>,
  expectation: Expectation,
  deadlineMs: number,
): Promise<boolean> {
  const { stableMs } = injected.timing;
  const staysHealthy = (forMs: number) =>
    awaitHealthy(context, expectation, forMs, deadlineMs, recoveryDeadline(context, deadlineMs));
  // A crashed or silent server is back at its old address, so no peer is left waiting for it either.
  const list = faultListOf(context.plan, context.topology, context.recorder.events);
  const step = stepOfFault(list, injected.id);
  if (
    stableMs > stableAfterHandoverMs &&
    (killsAsCrash(step) || step?.forcesElection || (await wasHandedOver(context, injected)))
  ) {
    const startUs = context.clock.nowUs();
    const stayed = await staysHealthy(stableAfterHandoverMs);
    const tookMs = (context.clock.nowUs() - startUs) / 1000;
    const isCalm = stayed && tookMs < stableAfterHandoverMs + relapseMs;
    if (isCalm && !(await isFailureTimerRunning(context, 'any'))) {
      recordShortened(context, injected.id, 'window', stableAfterHandoverMs, stableMs);
      return true;
    }
  }
  return staysHealthy(stableMs);
}

function recordShortened(
  { recorder, progress }: TopologyContext,
  faultId: string,
  wait: 'hold' | 'window',
  toMs: number,
  usualMs: number,
): void {
  recorder.record({ kind: 'shortened', faultId, wait, toMs });
  const what = wait === 'hold' ? 'hold' : 'stability window';
  progress.say(
    `${what} ended after ${formatMs(toMs)} instead of ${formatMs(usualMs)}: no failure detection is pending`,
  );
}
