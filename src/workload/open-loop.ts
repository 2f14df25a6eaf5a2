import type { GeneratorEvent } from '../model/event/harness.ts';
import { notSent, type Operation } from '../model/operation.ts';
import type { HttpAnswer } from './http-answer.ts';
import type { HttpTarget } from './http-target.ts';

/**
 * What the generator itself did during the past second. Its own delay must not be blamed on Redis.
 */
export type GeneratorSample = Omit<GeneratorEvent, 'kind'>;

interface OpenLoopOptions {
  readonly target: HttpTarget;
  /** The keys, taken in turn, so that each gets `ratePerSecond / keys.length`. */
  readonly keys: readonly string[];
  readonly ratePerSecond: number;
  /**
   * When this many requests are under way the next one waits; the generator is then late, and
   * reports it.
   */
  readonly maxInFlight: number;
  /**
   * A request that would start later than this is never sent, because no user would still wait for
   * it.
   */
  readonly latestMs: number;
  /** The prefix of the operation ids, unique to the run. */
  readonly idPrefix: string;
  /** The run's clock: µs since run start. */
  readonly nowUs: () => number;
  readonly onOperation: (operation: Operation) => void;
  readonly onSample: (sample: GeneratorSample) => void;
}

interface OpenLoop {
  /** The number of acknowledged requests so far, by key. */
  readonly acknowledged: ReadonlyMap<string, number>;
  /** Starts no more requests and resolves when the last one has ended. */
  drain(): Promise<void>;
}

const tooLate: HttpAnswer = { outcome: 'rejected', value: null, error: notSent, node: null };

/**
 * Sends requests at a fixed rate whether or not earlier ones were answered (an open loop), so that
 * an outage has the effect that users would see, and does not slow the generator down. The schedule
 * never shifts: a late start is recorded next to the intended one (no coordinated omission). After
 * a stall of our own host, requests that are too late are recorded as such and not sent.
 * Sent all at once, they would open so many connections that nothing would be answered in time for
 * long after.
 */
export function startOpenLoop(options: OpenLoopOptions): OpenLoop {
  const intervalUs = 1_000_000 / options.ratePerSecond;
  const startedUs = options.nowUs();
  const acknowledged = new Map<string, number>(options.keys.map((key) => [key, 0]));
  const freeLanes: number[] = [];
  let lanes = 0;
  let next = 0;
  let inFlight = 0;
  let stopped = false;
  let drained: (() => void) | null = null;
  let sample = { scheduled: 0, started: 0, maxLagUs: 0 };

  const start = (index: number, intendedUs: number) => {
    const key = options.keys[index % options.keys.length] ?? '';
    const worker = freeLanes.pop() ?? lanes++;
    const id = `${options.idPrefix}${index.toString(36)}`;
    const startUs = options.nowUs();
    inFlight++;
    sample.started++;
    sample.maxLagUs = Math.max(sample.maxLagUs, startUs - intendedUs);
    const end = (answer: HttpAnswer) => {
      inFlight--;
      freeLanes.push(worker);
      if (answer.outcome === 'ok') acknowledged.set(key, (acknowledged.get(key) ?? 0) + 1);
      options.onOperation({
        id,
        key,
        worker,
        intendedUs: Math.round(intendedUs),
        startUs,
        endUs: options.nowUs(),
        ...answer,
      });
      if (stopped && inFlight === 0) drained?.();
    };
    if (startUs - intendedUs > options.latestMs * 1000) end(tooLate);
    else options.target.hit(key, id, end);
  };

  const tick = () => {
    if (stopped) return;
    const now = options.nowUs();
    for (;;) {
      const intendedUs = startedUs + next * intervalUs;
      if (intendedUs > now) break;
      if (inFlight >= options.maxInFlight) {
        sample.maxLagUs = Math.max(sample.maxLagUs, now - intendedUs);
        break;
      }
      sample.scheduled++;
      start(next++, intendedUs);
    }
    const untilNextMs = (startedUs + next * intervalUs - options.nowUs()) / 1000;
    timer = setTimeout(tick, Math.max(0, Math.min(untilNextMs, 50)));
  };
  let timer = setTimeout(tick, 0);
  const sampler = setInterval(() => {
    options.onSample({ ...sample, inFlight });
    sample = { scheduled: 0, started: 0, maxLagUs: 0 };
  }, 1000);

  return {
    acknowledged,
    async drain() {
      stopped = true;
      clearTimeout(timer);
      clearInterval(sampler);
      options.onSample({ ...sample, inFlight });
      if (inFlight > 0)
        await new Promise<void>((resolve) => {
          drained = resolve;
        });
    },
  };
}
