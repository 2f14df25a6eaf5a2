import type { CounterReadEvent } from '../model/event/counter.ts';
import { keyOfCounter, readCommand } from '../redis/counter.ts';
import { keySlot } from '../redis/slot.ts';
import type { DriverContext, RunServices } from './driver.ts';

/** The reads before and after the load that both counter workloads make. */
export function counterReads(
  { clock, recorder }: Pick<DriverContext, 'clock' | 'recorder'>,
  services: RunServices,
  keys: readonly string[],
) {
  /** One attempt, not recorded; NaN without an answer. */
  const peek = async (key: string): Promise<number> => {
    const { answer } = await services.askOwner(key, readCommand(key), clock.nowUs());
    return answer?.ok ? Number(answer.reply ?? Number.NaN) : Number.NaN;
  };

  const read = async (key: string, stage: CounterReadEvent['stage'], untilUs: number) => {
    const { owner, answer } = await services.askOwner(key, readCommand(key), untilUs);
    const value = answer?.ok ? Number(answer.reply ?? 0) : null;
    recorder.record({
      kind: 'counter-read',
      key,
      stage,
      value: Number.isSafeInteger(value) ? value : null,
      owner: owner?.node ?? null,
      error: answer === null ? 'the key has no owner' : answer.ok ? null : answer.error.message,
    });
    return value;
  };

  return {
    peek,
    /** An unreadable counter is not 0: it gets no event, and the checks decide nothing about it. */
    async initial(ledgerLength?: (key: string, untilUs: number) => Promise<number | null>) {
      const untilUs = services.readDeadlineUs();
      for (const key of keys) {
        const value = await read(key, 'before', untilUs);
        const ledger = ledgerLength ? await ledgerLength(key, untilUs) : 0;
        if (value === null || ledger === null) continue;
        recorder.record({ kind: 'initial', key, slot: keySlot(keyOfCounter(key)), value, ledger });
      }
    },
    /** Waits first, because the app may still be handling requests that timed out. */
    async final(readLedger?: (key: string, untilUs: number) => Promise<void>) {
      await services.awaitQuiescence(async () => (await Promise.all(keys.map(peek))).join());
      const untilUs = services.readDeadlineUs();
      for (const key of keys) {
        const value = await read(key, 'after', untilUs);
        await readLedger?.(key, untilUs);
        await services.readThroughEveryPod(key, value === null ? null : String(value), untilUs);
      }
    },
  };
}
