import { request } from 'undici';
import { formatMs } from '../../model/duration.ts';
import { describeError } from '../../model/errors.ts';
import { quantity } from '../../model/text/quantity.ts';
import type { DeliveryReport } from '../../pod/hit-counter/queue.ts';
import { tokenHeader } from '../../pod/token.ts';
import type { DriverContext } from '../driver.ts';

const pollEveryMs = 500;
const pollTimeoutMs = 3000;
/** After the load, consumers that process none of the waiting jobs for this long have stopped, ms. */
const idleLimitMs = 15_000;
/** The deadline for consumers that go on, but slowly, ms. */
const finishLimitMs = 120_000;

/** Collects from the app what its consumers processed, and records it. */
export function watchDeliveries(context: DriverContext, origin: string, keys: readonly string[]) {
  const { clock, signal, recorder, setup } = context;
  const seen = new Set<string>();
  let after = 0;
  let polling: Promise<unknown> | null = null;
  let polledUs = Number.NEGATIVE_INFINITY;
  let failure = '';

  /** Returns whether the app answered. */
  const poll = async (consumed: readonly string[], last?: { readonly idleMs: number }) => {
    const query = new URLSearchParams([['after', String(after)]]);
    for (const key of consumed) query.append('key', key);
    try {
      const { statusCode, body } = await request(`${origin}/deliveries?${query}`, {
        headers: tokenHeader(setup.token),
        signal: AbortSignal.any([signal, AbortSignal.timeout(pollTimeoutMs)]),
      });
      const text = await body.text();
      if (statusCode !== 200) throw new Error(`HTTP ${statusCode}`);
      const { instance, first, jobs } = JSON.parse(text) as DeliveryReport;
      // Also without jobs: that shows until when a process which is later lost was idle.
      recorder.record({ kind: 'deliveries', instance, first, jobs, ...last });
      for (const [opId] of jobs) seen.add(opId);
      after = first + jobs.length;
      return true;
    } catch (error) {
      // The app keeps its deliveries until a later poll confirms them.
      failure = describeError(error);
      return false;
    }
  };

  return {
    /** The first poll starts the consumers. */
    start: () => poll(keys),
    /** Polls in the background when it is time. The load calls it, so polling ends with the load. */
    tick(): void {
      if (polling !== null || clock.nowUs() - polledUs < pollEveryMs * 1000) return;
      polledUs = clock.nowUs();
      polling = poll(keys).finally(() => {
        polling = null;
      });
    },
    /** Waits while the consumers work off `queued`, and then stops them. */
    async finish(queued: readonly string[]): Promise<void> {
      await polling;
      let waiting = queued;
      let progressUs = clock.nowUs();
      const untilUs = progressUs + finishLimitMs * 1000;
      let idleMs = 0;
      for (;;) {
        await poll(keys);
        const left = waiting.filter((opId) => !seen.has(opId));
        if (left.length < waiting.length) progressUs = clock.nowUs();
        waiting = left;
        idleMs = Math.round((clock.nowUs() - progressUs) / 1000);
        if (waiting.length === 0 || idleMs >= idleLimitMs) break;
        if (clock.nowUs() >= untilUs) {
          // Without `idleMs`, the jobs that are left count as unknown and not as stuck.
          await poll([]);
          const text = `the consumers were still ${quantity(waiting.length, 'job')} behind ${formatMs(finishLimitMs)} after the load`;
          recorder.record({ kind: 'note', text });
          return;
        }
        await clock.sleep(pollEveryMs / 2, signal);
      }
      if (await poll([], { idleMs })) return;
      recorder.record({ kind: 'note', text: `the last deliveries could not be read: ${failure}` });
    },
  };
}
