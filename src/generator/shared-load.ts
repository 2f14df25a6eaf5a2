import { describeError } from '../model/errors.ts';
import { systemClock } from '../platform/clock.ts';
import type { Echo } from '../pod/observer/observer-protocol.ts';
import { startOpenLoop } from '../workload/open-loop.ts';
import { protocolFrom } from '../workload/protocols.ts';
import type {
  GeneratorBatch,
  GeneratorEntry,
  GeneratorPoll,
  GeneratorStart,
  Orders,
} from './generator-protocol.ts';
import { openNodeTarget } from './node-target.ts';

/** One generator's part of the load, and the entries that the run has not confirmed yet. */
export interface SharedLoad {
  poll(poll: GeneratorPoll): Omit<GeneratorBatch, keyof Echo>;
  /** Stops, and resolves when the run has fetched the last entries or had time to. */
  terminate(): Promise<void>;
}

/** With this many entries unconfirmed (about 15 MB), requests wait and the generator is late. */
const maxBuffered = 50_000;
const maxBatch = 5000;
/** The lease has long run out by then; this only ends the timers and the connections. */
const abandonedMs = 60_000;
const handOverMs = 2000;

export function startSharedLoad(start: GeneratorStart, nowUs: () => number): SharedLoad {
  const { origin, requestTimeoutMs, index, count, startUs } = start;
  const { protocol, validate } = protocolFrom(start.protocol, origin);
  const target = openNodeTarget({ origin, timeoutMs: requestTimeoutMs, protocol }, start.appOrigin);
  const buffered: GeneratorEntry[] = [];
  let confirmed = 0;
  let orders: Orders & { readonly seq: number } = {
    seq: 0,
    leaseSlot: 0,
    endSlot: null,
    stop: false,
  };
  let stopping: Promise<void> | null = null;
  let ended: string | null = null;
  let isHandedOver = false;

  const loop = startOpenLoop({
    target,
    keys: start.keys,
    ratePerSecond: start.ratePerSecond,
    share: {
      index,
      count,
      startUs,
      isPastEnd: (slot) => orders.endSlot !== null && slot >= orders.endSlot,
      isHeld: (slot) => slot >= orders.leaseSlot || buffered.length >= maxBuffered,
    },
    maxInFlight: start.maxInFlight,
    latestMs: requestTimeoutMs,
    idPrefix: start.idPrefix,
    nowUs,
    onOperation: (operation) => buffered.push(operation),
    onSample: (sample) => buffered.push({ ...sample, atUs: nowUs() }),
  });
  const stop = (reason: string) => {
    stopping ??= loop.drain().then(async () => {
      clearTimeout(abandoned);
      await target.close();
      console.log(`stopped before slot ${loop.nextSlot}: ${reason}`);
      ended = reason;
    });
    return stopping;
  };
  const abandoned = setTimeout(() => void stop('it no longer heard from the run'), abandonedMs);

  return {
    poll(poll) {
      if (stopping === null) abandoned.refresh();
      if (poll.seq > orders.seq) orders = poll;
      if (orders.stop) void stop('the load was drained');
      confirmed += buffered.splice(0, Math.max(0, poll.received - confirmed)).length;
      const hasMore = buffered.length > maxBatch;
      isHandedOver ||= ended !== null && !hasMore;
      return {
        entries: buffered.slice(0, maxBatch),
        hasMore,
        nextSlot: loop.nextSlot,
        ended: hasMore ? null : ended,
        invalid: failureOf(validate),
      };
    },
    async terminate() {
      await stop('its pod was terminated');
      const untilUs = nowUs() + handOverMs * 1000;
      while (!isHandedOver && nowUs() < untilUs) await systemClock.sleep(20);
    },
  };
}

function failureOf(validate: (() => void) | undefined): string | null {
  try {
    validate?.();
    return null;
  } catch (error) {
    return describeError(error);
  }
}
