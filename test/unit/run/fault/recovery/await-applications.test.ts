import { describe, expect, test } from 'vitest';
import { applicationGraceMs } from '../../../../../src/expectations/application-budget.ts';
import { findFault } from '../../../../../src/fault/catalogue.ts';
import type { FaultName } from '../../../../../src/model/fault.ts';
import type { Clock } from '../../../../../src/platform/clock.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { PendingFault } from '../../../../../src/run/applications/watcher.ts';
import type { RunContext } from '../../../../../src/run/context.ts';
import { awaitServed } from '../../../../../src/run/fault/disk/await-served.ts';
import {
  awaitApplications,
  holdForApplications,
  longestApplicationHoldMs,
} from '../../../../../src/run/fault/recovery/await-applications.ts';
import type { InjectedFault } from '../../../../../src/run/injected-fault.ts';
import { faultDeadlineMs } from '../../../../../src/run/watch/fault-timing.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { clusterTopology } from '../../../../../src/topology/cluster/cluster.ts';
import { plan as basePlan, victim } from '../../../checker/script-plan.ts';

const timing = clusterTopology.timing({ silenceMs: 5000, known: true });
const budgetMs = 13_000;
const promotedMs = 7000;

interface Given {
  /** When the application works, in ms since the injection. */
  readonly worksAt?: (ms: number) => boolean;
  readonly ownBudgetMs?: number;
  readonly name?: FaultName;
  readonly awayMs?: number;
  readonly promoted?: boolean;
  readonly target?: typeof victim;
  /** The host stalls in every second up to this one. */
  readonly stalledUntilMs?: number;
  /** It stays pending whatever its budget. */
  readonly ignoresBudget?: boolean;
}

/** A fault at 0 on a simulated clock, which stands at the promotion. */
function scene({ worksAt = () => false, name = 'blackhole', promoted = true, ...given }: Given) {
  let nowMs = 0;
  let workedMs = Number.NEGATIVE_INFINITY;
  const advance = (ms: number): void => {
    for (const endMs = nowMs + ms; nowMs < endMs;) {
      nowMs += 100;
      if (worksAt(nowMs)) workedMs = nowMs;
      if (given.stalledUntilMs === undefined || nowMs % 1000 !== 0) continue;
      const loopLagMs = nowMs <= given.stalledUntilMs ? 900 : 0;
      recorder.record({ kind: 'host', cpuPressure: 0, steal: 0, loopLagMs });
    }
  };
  const clock: Clock = {
    nowUs: () => nowMs * 1000,
    wallMs: () => nowMs,
    sleep: async (ms) => advance(ms),
  };
  const recorder = openRecorder(clock, 0, { write: () => {} } as unknown as NdjsonWriter);
  const probe = { outageBudgetMs: given.ownBudgetMs ?? null, timeoutMs: 2000, everyMs: 250 };
  const plan = { ...basePlan, probes: [{ ...probe, target: { kind: 'url' } }] };
  const { signal } = new AbortController();
  const context = { plan, clock, recorder, signal, progress: { status: () => {} } };
  const applications = {
    isWatching: () => true,
    pending(fault: PendingFault): readonly string[] {
      const dueMs = fault.injectedUs / 1000 + (given.ownBudgetMs ?? fault.budgetMs) + fault.graceMs;
      const hasTime = nowMs < dueMs || given.ignoresBudget;
      return workedMs * 1000 <= fault.sinceUs && hasTime ? ['worker'] : [];
    },
  };
  const injected = {
    id: 'f1',
    fault: findFault(name),
    step: { awayMs: given.awayMs ?? null },
    targets: [given.target ?? victim],
    predicted: timing.promotion,
    held: true,
    timing,
    injectedUs: 0,
    doneUs: 0,
    progress: { promoted, released: false },
  };
  advance(promotedMs);
  const waits = [
    context as unknown as RunContext,
    applications,
    injected as unknown as InjectedFault,
  ] as const;
  return { waits, advance, nowMs: () => nowMs };
}

async function releasedAtMs(given: Given): Promise<number> {
  const { waits, nowMs } = scene(given);
  await holdForApplications(...waits).wait();
  return nowMs();
}

describe('the hold', () => {
  test('ends when the application works again', async () => {
    expect(await releasedAtMs({ worksAt: (ms) => ms >= 11_000 })).toBe(11_000);
  });

  test('outlasts the budget of one that stays stuck, also after a deleted master', async () => {
    expect(await releasedAtMs({})).toBe(budgetMs + applicationGraceMs);
    expect(await releasedAtMs({ name: 'master-delete' })).toBe(budgetMs + applicationGraceMs);
  });

  test('does not take work before the promotion for a recovery', async () => {
    expect(await releasedAtMs({ worksAt: (ms) => ms < 500 })).toBeGreaterThan(budgetMs);
  });

  test("outlasts a probe's own, longer budget", async () => {
    expect(await releasedAtMs({ ownBudgetMs: 300_000 })).toBe(300_000 + applicationGraceMs);
  });

  test('is longer by what the host stalled since the injection', async () => {
    const releasedMs = await releasedAtMs({ stalledUntilMs: 4000 });
    expect(releasedMs).toBeGreaterThanOrEqual(budgetMs + applicationGraceMs + 4000);
    expect(releasedMs).toBeLessThanOrEqual(budgetMs + applicationGraceMs + 5000);
  });

  test('keeps a silent replica silent, but not a deleted one down', async () => {
    const target = { ...victim, role: 'slave' } as const;
    expect(await releasedAtMs({ target, promoted: false })).toBeGreaterThan(budgetMs);
    expect(await releasedAtMs({ target, promoted: false, name: 'replica-delete' })).toBe(
      promotedMs,
    );
  });

  test.each<[string, Given]>([
    ['--away is given', { awayMs: 1000 }],
    ['no replica took over', { promoted: false }],
    ['all servers are down', { name: 'all-delete' }],
  ])('is not extended when %s', async (_, given) => {
    expect(await releasedAtMs(given)).toBe(promotedMs);
  });

  test("ends before the node's own timer, whatever the watcher and the host do", async () => {
    const given = { ownBudgetMs: 120_000, ignoresBudget: true, stalledUntilMs: 120_000 };
    const [{ plan }, , injected] = scene(given).waits;
    const releasedMs = await releasedAtMs(given);
    expect(releasedMs).toBeGreaterThan(faultDeadlineMs(plan, 1, timing, 0));
    const forApplicationsMs = longestApplicationHoldMs(plan, injected);
    expect(releasedMs).toBeLessThan(faultDeadlineMs(plan, 1, timing, forApplicationsMs));
  });
});

describe('the wait after the recovery', () => {
  async function waitedMs(given: Given, healedMs: number): Promise<number> {
    const { waits, advance, nowMs } = scene(given);
    advance(healedMs - promotedMs);
    await awaitApplications(...waits, { healedUs: healedMs * 1000, deadlineMs: 60_000 });
    return nowMs() - healedMs;
  }

  test('ends with the first work after the release', async () => {
    expect(await waitedMs({ worksAt: (ms) => ms >= 8000 }, 20_000)).toBe(100);
  });

  test("gives a whole budget to one that the victim's return interrupted", async () => {
    const given = { worksAt: (ms: number) => ms > 8000 && ms < 70_000, ownBudgetMs: 60_000 };
    expect(await waitedMs(given, 70_000)).toBe(60_000 + applicationGraceMs);
  });

  test('gives no second budget to one that has used up its first', async () => {
    expect(await waitedMs({ ownBudgetMs: 60_000 }, 70_000)).toBe(10_000);
  });

  test('starts the budget when Redis is back, where no replica took over', async () => {
    const given = { ownBudgetMs: 60_000, promoted: false };
    expect(await waitedMs(given, 70_000)).toBe(60_000 + applicationGraceMs);
  });
});

test.each([
  ['ends when the application works', 11_000, [], 11_000],
  ['outlasts a whole budget of a stuck worker', Infinity, [], 24_000],
  ['outlasts that of a stuck client library', 0, [new Map([['hits', 5]])], 24_000],
])(
  'the wait before a full disk is freed or its server restarted %s',
  async (_, backMs, clients, endMs) => {
    const { waits, nowMs } = scene({ name: 'disk-full', worksAt: (ms) => ms >= backMs });
    const [context, applications, injected] = waits;
    const load = { acknowledged: new Map(), ofClients: () => clients };
    await awaitServed(context, injected, { load, applications }, promotedMs * 1000);
    expect(nowMs()).toBe(endMs);
  },
);
