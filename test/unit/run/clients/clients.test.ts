import { expect, test } from 'vitest';
import { startClients } from '../../../../src/run/clients/clients.ts';
import type { LibraryClient } from '../../../../src/run/clients/library-client.ts';
import type { RunContext } from '../../../../src/run/context.ts';

/** A clock that jumps to the next sleeper whenever nothing else is left to do. */
function virtualClock() {
  let nowMs = 0;
  const sleepers = new Set<{ readonly atMs: number; readonly wake: () => void }>();
  const advance = () => {
    const [first] = [...sleepers].sort((a, b) => a.atMs - b.atMs);
    if (!first) return;
    sleepers.delete(first);
    nowMs = first.atMs;
    first.wake();
  };
  return {
    nowUs: () => nowMs * 1000,
    sleep: (ms: number, signal?: AbortSignal) =>
      new Promise<void>((wake, reject) => {
        const sleeper = { atMs: nowMs + ms, wake };
        sleepers.add(sleeper);
        signal?.addEventListener('abort', () => {
          sleepers.delete(sleeper);
          reject(signal.reason);
        });
        setImmediate(advance);
      }),
  };
}

interface Behaviour {
  readonly informational?: boolean;
  readonly start?: 'fails' | 'hangs';
  /** How long after a fault it is served again, unless it is restarted, ms. */
  readonly awayMs?: number;
}

function runOf(behaviours: Readonly<Record<string, Behaviour>>) {
  const clock = virtualClock();
  const calls: Record<string, string[]> = {};
  const awayUntilUs = new Map<string, number>();
  const context = {
    clock,
    signal: new AbortController().signal,
    recorder: { nowUs: clock.nowUs, events: [] },
    progress: { say: () => {}, status: () => {} },
  } as unknown as RunContext;
  const clients = startClients(
    context,
    Object.entries(behaviours).map(([id, { informational = false, start }]) => (signal) => {
      const log: string[] = [];
      calls[id] = log;
      const logged = (name: string) => async () => void log.push(name);
      return {
        id,
        informational,
        async start() {
          if (start === 'fails') throw new Error('no such image');
          if (start === 'hangs') await new Promise((end) => signal.addEventListener('abort', end));
        },
        startLoad: logged('load'),
        acknowledged: () => new Map([[id, 1]]),
        isSteady: () => clock.nowUs() >= (awayUntilUs.get(id) ?? 0),
        async restart() {
          log.push('restart');
          awayUntilUs.delete(id);
        },
        drain: async () => {},
        removePod: () => clock.sleep(1000).then(logged('remove')),
        readFinal: logged('read'),
        note: (text) => log.push(text),
        close: logged('close'),
      } satisfies LibraryClient;
    }),
  );
  /** One fault that is healed after 10 s. @returns how long the run took over it, s */
  const fault = async () => {
    const beginUs = clock.nowUs();
    await clients.beforeFault();
    const injectedUs = clock.nowUs();
    for (const [id, { awayMs = 0 }] of Object.entries(behaviours)) {
      awayUntilUs.set(id, injectedUs + awayMs * 1000);
    }
    await clock.sleep(10_000);
    await clients.afterFault({ injectedUs, healedUs: clock.nowUs() });
    return (clock.nowUs() - beginUs) / 1e6;
  };
  return { clients, calls, fault };
}

test('waits for the slowest client, and restarts none that recovered', async () => {
  const { clients, calls, fault } = runOf({ a: { awayMs: 20_000 }, b: { awayMs: 30_000 } });
  await clients.startLoad();
  expect([await fault(), await fault()]).toEqual([30, 30]);
  expect(calls).toEqual({ a: ['load'], b: ['load'] });
});

test('watches a failing client for 45 s, and restarts it only before another fault', async () => {
  const { clients, calls, fault } = runOf({ a: {}, b: { awayMs: Number.POSITIVE_INFINITY } });
  await clients.startLoad();
  expect([await fault(), await fault()]).toEqual([45, 45]);
  await clients.readFinal();
  expect(calls).toEqual({
    a: ['load', 'read'],
    b: ['load', expect.stringContaining('has not recovered'), 'restart', 'read'],
  });
});

test('a client that does not start drops out with the reason, and the others go on', async () => {
  const { clients, calls, fault } = runOf({ a: { start: 'fails' }, b: {} });
  await clients.startLoad();
  await fault();
  await clients.readFinal();
  expect(clients.acknowledged()).toEqual([new Map([['b', 1]])]);
  await clients[Symbol.asyncDispose]();
  expect(calls).toEqual({
    a: ['could not start: no such image', 'remove', 'close'],
    b: ['load', 'read', 'close'],
  });
});

test('an informational client that hangs delays only the first fault, and little', async () => {
  const { clients, calls, fault } = runOf({ a: { informational: true, start: 'hangs' } });
  await clients.startLoad();
  expect([await fault(), await fault()]).toEqual([21, 10]);
  expect(calls.a).toEqual([expect.stringContaining('could not get ready'), 'remove']);
});

test('the pod of a client that did not start is gone before the fault frees its room', async () => {
  const { clients, calls } = runOf({ a: { informational: true, start: 'hangs' } });
  await clients.startLoad();
  await clients.beforeFault();
  expect(calls.a?.at(-1)).toBe('remove');
});

test('an informational client that fails is not watched and extends no hold', async () => {
  const { clients, fault } = runOf({ a: { informational: true, awayMs: 60_000 } });
  await clients.startLoad();
  expect(await fault()).toBe(13);
  expect(clients.acknowledged()).toEqual([]);
});
