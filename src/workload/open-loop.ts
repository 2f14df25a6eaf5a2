/** Sends requests at a fixed rate, because a client that waits would hide an outage. */
import type { GeneratorEvent } from '../model/event/harness.ts';
import { notSent, type Operation } from '../model/operation.ts';
import type { HttpAnswer } from './http-answer.ts';
import type { HttpTarget } from './http-target.ts';

/**
 * What the generator itself did during the past second. Its own delay must not be blamed on Redis.
 */
export type GeneratorSample = Omit<GeneratorEvent, 'kind' | 'generator'>;

/** One generator's part of a schedule that several share. Slots are numbered from 0. */
interface Share {
  /** The generator sends the slots `index`, `index + count`, … */
  readonly index: number;
  readonly count: number;
  /** When slot 0 is due, on the clock of `nowUs`. */
  readonly startUs: number;
  /** Whether the schedule ends before this slot. */
  isPastEnd(slot: number): boolean;
  /** Whether this slot must wait, as at the limit of requests in flight. */
  isHeld(slot: number): boolean;
}

interface OpenLoopOptions {
  readonly target: HttpTarget;
  /** The keys, taken in turn, so that each gets `ratePerSecond / keys.length`. */
  readonly keys: readonly string[];
  /** Of the whole schedule. */
  readonly ratePerSecond: number;
  /** Left out: every slot, from now on. */
  readonly share?: Share;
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
  /** The clock of the operations' times, µs. */
  readonly nowUs: () => number;
  readonly onOperation: (operation: Operation) => void;
  readonly onSample: (sample: GeneratorSample) => void;
}

export interface OpenLoop {
  /** The first of its slots that has not started. */
  readonly nextSlot: number;
  /** The number of acknowledged requests so far, by key. */
  readonly acknowledged: ReadonlyMap<string, number>;
  /** Starts no more requests and resolves when the last one has ended. */
  drain(): Promise<void>;
}

/** The id and the key of a slot's operation, whoever sends it. */
export function slotOperation(
  { idPrefix, keys }: Pick<OpenLoopOptions, 'idPrefix' | 'keys'>,
  slot: number,
): Pick<Operation, 'id' | 'key'> {
  return { id: `${idPrefix}${slot.toString(36)}`, key: keys[slot % keys.length] ?? '' };
}

/** The inverse of `slotOperation`. */
export function slotOfId(idPrefix: string, id: string): number {
  return Number.parseInt(id.slice(idPrefix.length), 36);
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
  const { share } = options;
  const startedUs = share?.startUs ?? options.nowUs();
  const stride = share?.count ?? 1;
  const acknowledged = new Map<string, number>(options.keys.map((key) => [key, 0]));
  const freeLanes: number[] = [];
  let lanes = 0;
  let next = share?.index ?? 0;
  let inFlight = 0;
  let stopped = false;
  let drained: (() => void) | null = null;
  let sample = { scheduled: 0, started: 0, maxLagUs: 0 };

  const start = (slot: number, intendedUs: number) => {
    const { id, key } = slotOperation(options, slot);
    const worker = freeLanes.pop() ?? lanes++;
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
      if (intendedUs > now || share?.isPastEnd(next)) break;
      if (inFlight >= options.maxInFlight || share?.isHeld(next)) {
        sample.maxLagUs = Math.max(sample.maxLagUs, now - intendedUs);
        break;
      }
      sample.scheduled++;
      start(next, intendedUs);
      next += stride;
    }
    const untilNextMs = (startedUs + next * intervalUs - options.nowUs()) / 1000;
    timer = setTimeout(tick, Math.max(0, Math.min(untilNextMs, 50)));
  };
  let timer = setTimeout(tick, 0);
  const takeSample = (): void => {
    // After a stall the sample can come before the tick, and must still show that stall.
    const overdueUs = share?.isPastEnd(next) ? 0 : options.nowUs() - startedUs - next * intervalUs;
    options.onSample({ ...sample, maxLagUs: Math.max(sample.maxLagUs, overdueUs), inFlight });
    sample = { scheduled: 0, started: 0, maxLagUs: 0 };
  };
  const sampler = setInterval(takeSample, 1000);

  return {
    acknowledged,
    get nextSlot() {
      return next;
    },
    async drain() {
      stopped = true;
      clearTimeout(timer);
      clearInterval(sampler);
      takeSample();
      if (inFlight > 0)
        await new Promise<void>((resolve) => {
          drained = resolve;
        });
    },
  };
}
