import type { Clock } from '../../../../../src/platform/clock.ts';

/** A clock that begins at zero and moves only when the test says so. */
export function steppedClock(): Clock & { advance(ms: number): void; wake(): void } {
  let nowMs = 0;
  const sleepers = new Set<{ readonly atMs: number; readonly wake: () => void }>();
  return {
    nowUs: () => nowMs * 1000,
    wallMs: () => nowMs,
    sleep: (ms, signal) =>
      new Promise((wake, reject) => {
        signal?.throwIfAborted();
        const onAbort = () => reject(signal?.reason);
        signal?.addEventListener('abort', onAbort);
        const done = () => {
          signal?.removeEventListener('abort', onAbort);
          wake();
        };
        sleepers.add({ atMs: nowMs + ms, wake: done });
      }),
    advance(ms) {
      nowMs += ms;
    },
    wake() {
      for (const one of sleepers) if (one.atMs <= nowMs && sleepers.delete(one)) one.wake();
    },
  };
}
