/** How many requests are enough evidence. The run waits for them, and the checker demands them. */

import type { Plan } from '../model/plan.ts';

/** The acknowledged requests that are enough evidence at the default of 200/s over four keys. */
const atDefaultRate = { before: 200, duringVictim: 20, after: 200, ratePerKey: 50 } as const;

/** Fewer requests than this prove nothing, however slow the load. */
export const leastRequests = 10;

/** The least number of requests, scaled with the rate of each key. */
export interface LoadNeeds {
  /** Acknowledged requests for each key before the fault. */
  readonly beforePerKey: number;
  /** Requests that really started for the victim's keys while it was away. */
  readonly duringVictim: number;
  /** Acknowledged requests of all keys after the recovery. */
  readonly after: number;
}

export function loadNeeds(plan: Plan, keys: number): LoadNeeds {
  const scale = plan.load.rate / Math.max(1, keys) / atDefaultRate.ratePerKey;
  const scaled = (count: number) => Math.max(leastRequests, Math.round(count * scale));
  return {
    beforePerKey: scaled(atDefaultRate.before),
    duringVictim: scaled(atDefaultRate.duringVictim),
    after: scaled(atDefaultRate.after),
  };
}
