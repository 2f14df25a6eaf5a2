import { lengthMs, type Span } from '../../../model/duration.ts';
import type { ReadinessDelay } from './readiness-delay.ts';

/** An outage's budget, and the time that counts against the budget. */
export interface Allowance {
  readonly budgetMs: number;
  /**
   * `whole`: the budget covers the outage. Otherwise it counts from `fromUs`, when Redis was back:
   * `suspended` where the fault decides how long Redis is away, `redis-late` where Redis was too slow.
   */
  readonly kind: 'whole' | 'suspended' | 'redis-late';
  readonly fromUs: number;
  /** The run's own restart of the server. The budget applies before it, and again after it. */
  readonly restart?: Span;
  /** The wait for a server's readiness, where a budget of the user's counts it. */
  readonly countedDelay?: ReadinessDelay;
}

/** The part of a period that counts against the budget. It is empty when none does. */
export function countedPart(span: Span, { fromUs: dueUs, restart }: Allowance): Span {
  const { toUs } = span;
  const fromUs = Math.min(Math.max(span.fromUs, dueUs), toUs);
  if (!restart || toUs <= restart.fromUs || fromUs >= restart.toUs) return { fromUs, toUs };
  const before = { fromUs, toUs: Math.max(fromUs, restart.fromUs) };
  const after = { fromUs: Math.min(toUs, restart.toUs), toUs };
  return lengthMs(before) >= lengthMs(after) ? before : after;
}

export function wholeBudget(budgetMs: number): Allowance {
  return { kind: 'whole', budgetMs, fromUs: Number.NEGATIVE_INFINITY };
}
