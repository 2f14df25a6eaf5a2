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
  /** The time in which only the run's hold kept Redis away. The parts before and after it add up. */
  readonly hold?: Span | null;
  /** The wait for a server's readiness, where a budget of the user's counts it. */
  readonly countedDelay?: ReadinessDelay;
}

/** The part of a period that counts against the budget. It is empty when none does. */
export function countedPart(span: Span, { fromUs: dueUs, restart, hold }: Allowance): Span {
  if (hold) return withoutHold(span, hold);
  const { toUs } = span;
  const fromUs = Math.min(Math.max(span.fromUs, dueUs), toUs);
  if (!restart || toUs <= restart.fromUs || fromUs >= restart.toUs) return { fromUs, toUs };
  const before = { fromUs, toUs: Math.max(fromUs, restart.fromUs) };
  const after = { fromUs: Math.min(toUs, restart.toUs), toUs };
  return lengthMs(before) >= lengthMs(after) ? before : after;
}

export function wholeBudget(budgetMs: number, hold: Span | null = null): Allowance {
  return { kind: 'whole', budgetMs, fromUs: Number.NEGATIVE_INFINITY, ...(hold && { hold }) };
}

/** A period that overlaps the hold, with the hold cut out and the part before it moved up. */
export function withoutHold(span: Span, hold: Span | null | undefined): Span {
  if (!hold || span.toUs <= hold.fromUs || span.fromUs >= hold.toUs) return span;
  const beforeUs = Math.max(0, hold.fromUs - span.fromUs);
  return { fromUs: hold.toUs - beforeUs, toUs: Math.max(span.toUs, hold.toUs) };
}

/** The words that follow a budget in a message, and say what the budget leaves out. */
export function budgetScope({ hold }: Pick<Allowance, 'hold'>): string {
  return hold ? " without the run's hold" : '';
}
