import type { GeneratorEntry, Orders, Schedule } from '../../../generator/generator-protocol.ts';
import { formatMs } from '../../../model/duration.ts';
import { describeError } from '../../../model/errors.ts';
import type { EventBody } from '../../../model/event.ts';
import { notReported, type Operation } from '../../../model/operation.ts';
import { systemClock } from '../../../platform/clock.ts';
import { slotOfId, slotOperation } from '../../../workload/open-loop.ts';
import {
  type GeneratorClient,
  GeneratorReplaced,
  pollTimeoutMs,
  type RunTime,
} from './generator-client.ts';

/** What the streams of one load share. */
export interface StreamContext extends RunTime {
  readonly schedule: Schedule;
  /** When slot 0 is due, on the run's clock. */
  readonly startUs: number;
  /** A generator is lost when its polls have failed for this long. */
  readonly silenceMs: number;
  orders(): Orders;
  record(body: EventBody, atUs?: number): void;
  onOperation(operation: Operation): void;
  onLost(index: number, reason: string): void;
  onInvalid(message: string): void;
}

/** One generator's operations and samples, moved to the run's clock. */
export interface GeneratorStream {
  /** Resolves when the generator has reported its last operation, or is lost. */
  readonly ended: Promise<void>;
  readonly isLost: boolean;
  /** The slot from which it is known to send nothing; null while its lease may still grow. */
  readonly limitSlot: number | null;
  /** Whether the end of the load need not wait for it: it has started every slot before that. */
  hasReached(endSlot: number): boolean;
  /** The run's time from which none of its requests can be in flight, once it has ended. */
  quietUs(): number;
  /** Of a lost generator: the slots before `endSlot` without a report, each returned once. */
  unreported(endSlot: number): Iterable<Operation>;
}

const pollEveryMs = 100;
const drainPollEveryMs = 20;
const clockEveryUs = 5_000_000;
/** Beyond the requests' timeouts. It includes the time to find that another generator is lost. */
const drainLimitMs = 60_000;

export function streamGenerator(
  context: StreamContext,
  index: number,
  client: GeneratorClient,
): GeneratorStream {
  const { schedule, nowUs, record } = context;
  const { count, requestTimeoutMs } = schedule;
  const startOffsetUs = client.clock().offsetUs;
  let received = 0;
  let nextSlot = index;
  /** It may send the slots before this one. A poll that failed may have arrived all the same. */
  let allowedSlot = 0;
  let isLimitFinal = false;
  let state: 'running' | 'stopped' | 'unknown' = 'running';
  let isLost = false;
  let maxErrorUs = 0;
  let clockRecordedUs = 0;
  // Requests end out of order, so there are gaps after the first slot without a report.
  let firstOpenSlot = index;
  const reportedLater = new Set<number>();

  const slotUs = (slot: number) =>
    Math.round(context.startUs + slot * (1e6 / schedule.ratePerSecond)) +
    (client.clock().offsetUs - startOffsetUs);
  const recordClock = () => {
    clockRecordedUs = nowUs();
    maxErrorUs = Math.max(maxErrorUs, client.clock().errorUs);
    record({ kind: 'generator-clock', generator: index, ...client.clock() });
  };
  const lose = (reason: string) => {
    isLost = true;
    record({ kind: 'generator-lost', generator: index, reason });
    context.onLost(index, reason);
  };

  const accept = (entries: readonly GeneratorEntry[]) => {
    if (entries.length === 0) return;
    const timeOf = (entry: GeneratorEntry) => ('id' in entry ? entry.startUs : entry.atUs);
    const { offsetUs, errorUs } = client.clock(Math.min(...entries.map(timeOf)));
    maxErrorUs = Math.max(maxErrorUs, errorUs);
    received += entries.length;
    for (const entry of entries) {
      if (!('id' in entry)) {
        const { atUs, ...sample } = entry;
        record({ kind: 'generator', generator: index, ...sample }, atUs + offsetUs);
        continue;
      }
      reportedLater.add(slotOfId(schedule.idPrefix, entry.id));
      while (reportedLater.delete(firstOpenSlot)) firstOpenSlot += count;
      context.onOperation({
        ...entry,
        intendedUs: entry.intendedUs + offsetUs,
        startUs: entry.startUs + offsetUs,
        endUs: entry.endUs + offsetUs,
        generator: index,
        clockErrorUs: errorUs,
      });
    }
  };

  const follow = async () => {
    let silentMs = 0;
    let drainUs: number | null = null;
    for (let seq = 1; ; seq++) {
      const orders = context.orders();
      const sentUs = nowUs();
      if (orders.endSlot !== null) drainUs ??= sentUs;
      const limitMs = drainLimitMs + 2 * requestTimeoutMs;
      if (drainUs !== null && sentUs - drainUs > limitMs * 1000) {
        return lose(`it had not drained after ${formatMs(limitMs)}`);
      }
      allowedSlot = Math.max(allowedSlot, orders.leaseSlot);
      const batch = await client
        .poll({ ...orders, seq, received })
        .catch((error: unknown) => ({ error }));
      if ('error' in batch) {
        if (batch.error instanceof GeneratorReplaced) return lose('its process was restarted');
        if (context.signal.aborted) return lose('it did not answer after the run had ended');
        // Each attempt counts at most its timeout, so a stall of our own process loses nobody.
        silentMs += Math.min((nowUs() - sentUs) / 1000, pollTimeoutMs) + pollEveryMs;
        if (silentMs >= context.silenceMs) {
          const silence = formatMs(context.silenceMs);
          return lose(`it did not answer for ${silence} (${describeError(batch.error)})`);
        }
        await systemClock.sleep(pollEveryMs);
        continue;
      }
      silentMs = 0;
      accept(batch.entries);
      if (batch.invalid !== null) context.onInvalid(batch.invalid);
      nextSlot = batch.nextSlot;
      const afterStarted = nextSlot - count + 1;
      if (batch.ended !== null) {
        state = 'stopped';
        allowedSlot = afterStarted;
        recordClock();
        return orders.stop ? undefined : lose(batch.ended);
      }
      if (orders.endSlot !== null) {
        allowedSlot = Math.max(orders.endSlot, afterStarted);
        isLimitFinal = true;
      }
      if (nowUs() - clockRecordedUs >= clockEveryUs) recordClock();
      if (!batch.hasMore) await systemClock.sleep(isLimitFinal ? drainPollEveryMs : pollEveryMs);
    }
  };

  recordClock();
  const ended = follow().finally(() => {
    if (state === 'running') state = 'unknown';
  });
  ended.catch(() => {}); // the drain awaits it
  return {
    ended,
    get isLost() {
      return isLost;
    },
    get limitSlot() {
      return isLimitFinal || state !== 'running' ? allowedSlot : null;
    },
    hasReached: (endSlot) => state !== 'running' || (isLimitFinal && nextSlot >= endSlot),
    // A request starts at most one timeout after its slot, and is given up after another.
    quietUs: () =>
      state === 'stopped' ? 0 : slotUs(allowedSlot) + 2000 * requestTimeoutMs + maxErrorUs,
    *unreported(endSlot) {
      for (; isLost && firstOpenSlot < endSlot; firstOpenSlot += count) {
        if (reportedLater.delete(firstOpenSlot)) continue;
        const atUs = slotUs(firstOpenSlot);
        yield {
          ...slotOperation(schedule, firstOpenSlot),
          worker: 0,
          intendedUs: atUs,
          startUs: atUs,
          endUs: atUs,
          outcome: 'indeterminate',
          value: null,
          error: notReported,
          node: null,
          generator: index,
          clockErrorUs: maxErrorUs,
        };
      }
    },
  };
}
