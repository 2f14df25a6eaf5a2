import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs } from '../../model/duration.ts';
import type { RunEvent } from '../../model/event.ts';
import type { Operation } from '../../model/operation.ts';
import type { WorldState } from '../../topology/state.ts';
import type { Progress } from './progress.ts';

interface Pulse extends Disposable {
  add(operation: Pick<Operation, 'outcome' | 'intendedUs' | 'endUs'>): void;
}

const everyMs = 1000;

/** Shows the request rate, the latency and the masters once a second. */
export function startPulse(progress: Progress, world: () => WorldState): Pulse {
  let latenciesMs: number[] = [];
  let failed = 0;
  const timer = setInterval(() => {
    progress.pulse?.(pulseText({ latenciesMs, failed }, mastersOf(world())));
    latenciesMs = [];
    failed = 0;
  }, everyMs);
  timer.unref();
  return {
    add({ outcome, intendedUs, endUs }) {
      if (outcome === 'ok') latenciesMs.push((endUs - intendedUs) / 1000);
      else failed++;
    },
    [Symbol.dispose]: () => clearInterval(timer),
  };
}

/**
 * Returns a listener that announces, once per outage, a key without an acknowledged write for
 * longer than the budget. The checker may still excuse it, so the check is only at risk.
 */
export function announceOutages(
  progress: Pick<Progress, 'say'>,
  budgetMs: number | null,
  events: () => readonly RunEvent[] = () => [],
) {
  const lastAckUs = new Map<string, number>();
  const overBudget = new Set<string>();
  return ({ key, outcome, endUs }: Pick<Operation, 'key' | 'outcome' | 'endUs'>): void => {
    if (outcome === 'ok') {
      // The operations of several generators arrive out of order.
      lastAckUs.set(key, Math.max(endUs, lastAckUs.get(key) ?? endUs));
      overBudget.delete(key);
    } else if (budgetMs !== null && endUs - (lastAckUs.get(key) ?? endUs) > budgetMs * 1000) {
      if (endUs - refusedUntilUs(events()) <= budgetMs * 1000) return;
      if (overBudget.size === 0) {
        const text = `no write to ${key} acknowledged for over ${formatMs(budgetMs)}`;
        progress.say(`outage-within-budget is at risk: ${text}`, 'open');
      }
      overBudget.add(key);
    }
  };
}

/** Until when the latest fault refused writes by design, which the budget does not count. */
function refusedUntilUs(events: readonly RunEvent[]): number {
  const begin = events.findLast((event) => event.kind === 'fault' && event.stage === 'inject');
  if (begin?.kind === 'fault' && begin.traits?.joint) return Infinity; // Nothing predicts its outage.
  if (begin?.kind === 'fault' && begin.traits?.decidesOnly) return Infinity; // It has its own budget.
  if (begin?.kind !== 'fault' || !traitsOf(begin).refusesWrites) return -Infinity;
  const last = events.findLast((event) => event.kind === 'fault');
  return last?.stage === 'released' ? last.atUs : Infinity;
}

/** `197 ok/s, 3 failed/s; p50 4 ms; masters redis-1, redis-2`. */
export function pulseText(
  load: { readonly latenciesMs: readonly number[]; readonly failed: number },
  masters: readonly string[],
): string {
  const sorted = load.latenciesMs.toSorted((a, b) => a - b);
  const p50Ms = sorted[Math.floor(sorted.length / 2)];
  return [
    `${sorted.length} ok/s${load.failed > 0 ? `, ${load.failed} failed/s` : ''}`,
    ...(p50Ms === undefined ? [] : [`p50 ${Math.ceil(p50Ms)} ms`]),
    masters.length > 0
      ? `${masters.length === 1 ? 'master' : 'masters'} ${masters.join(', ')}`
      : 'no master',
  ].join('; ');
}

function mastersOf({ views }: WorldState): readonly string[] {
  return [...views.values()]
    .filter(({ server }) => server?.replication.role === 'master')
    .map(({ pod }) => pod)
    .sort((a, b) => a.localeCompare(b, 'en', { numeric: true }));
}
