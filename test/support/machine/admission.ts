/**
 * When one more run of the product may start on this machine. A run mostly waits (for pods, for node
 * timeouts, for what will not come), so several go side by side; its start costs the most, so starts are
 * kept apart; and where no processor is idle, more would only starve each other.
 */

/** How many others may run in parallel: as many as fit, about one per core, or none. */
export const concurrencies = ['many', 'few', 'none'] as const;
export type Concurrency = (typeof concurrencies)[number];

export interface Machine {
  /** Runs under way, each with the concurrency that it allows. */
  readonly running: readonly Concurrency[];
  /** Since the last one started; infinite before the first. */
  readonly sinceStartMs: number;
  /** Share of the last seconds in which some task waited for a processor; null when unknown. */
  readonly pressure: number | null;
  /** Share of the processors' time that nobody used in the last seconds; null when unknown. */
  readonly idle: number | null;
  /** Share of the processors' time that went to programs which are not the tests'. */
  readonly otherWork: number;
  readonly cpus: number;
}

const startGapMs = 3000;
/** Other work may be what others wait for: then one a processor, each past its own start. */
const pressedGapMs = 15_000;
/** A run past its start takes a quarter of a processor: this is room for one more on two. */
const leastRoom = 0.12;
/** With idle processors somebody waits for one now and then; always, where a quota holds all back. */
const pressureLimit = 0.95;
/** What a machine has while nothing of importance happens on it. */
const quietPressure = 0.2;
/** A machine that never gets quiet has that as its normal state. */
const quietTimeoutMs = 60_000;

/** Whether the one that is next may start now. `waitedMs`: how long it has been the next one. */
export function mayStart(machine: Machine, concurrency: Concurrency, waitedMs: number): boolean {
  const { running, sinceStartMs, pressure, idle, otherWork, cpus } = machine;
  if (running.includes('none')) return false;
  if (concurrency === 'none') {
    return running.length === 0 && (quiet(pressure) || waitedMs >= quietTimeoutMs);
  }
  if (running.length === 0) return true;
  const few = concurrency === 'few' || running.includes('few');
  // A fair scheduler gives a newcomer about half of what other programs use.
  const room = idle === null ? 0 : ((pressure ?? 0) <= pressureLimit ? idle : 0) + otherWork / 2;
  const hasRoom = room >= leastRoom;
  return hasRoom
    ? running.length < (few ? cpus + 1 : 4 * cpus) && sinceStartMs >= startGapMs
    : running.length < cpus && sinceStartMs >= pressedGapMs;
}

function quiet(pressure: number | null): boolean {
  return pressure === null || pressure <= quietPressure;
}
