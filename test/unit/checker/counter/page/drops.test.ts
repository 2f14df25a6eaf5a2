import { describe, expect, test } from 'vitest';
import { accountsOf } from '../../../../../src/checker/counter/accounting.ts';
import { uninterruptedMaster } from '../../../../../src/checker/counter/continuity.ts';
import { lossesOf } from '../../../../../src/checker/counter/losses.ts';
import type { LossWindow } from '../../../../../src/checker/data/loss-window.ts';
import type { RunIndex } from '../../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { standaloneTopology } from '../../../../../src/topology/replication/replication.ts';
import { podOf, serverView, unreachable } from '../../../topology/replication-world.ts';
import { at, indexedFault, lossWindowAt } from '../../small-index.ts';
import { continuityFinding, linearizableFinding } from '../checks.ts';
import { pageIndex, visits } from './page-index.ts';

/** Goal: what is said of a page whose number went back. */
const judged = (run: RunIndex, grave: 'sure' | null = null, windows: LossWindow[] = []) => {
  const accounts = accountsOf(run);
  const storage = { ofKey: () => grave, ofWrite: () => grave };
  return continuityFinding(run, accounts, { ...lossesOf(run, accounts, windows), storage });
};

test('a drop is a contradiction only if the storage is known to have lasted', () => {
  const run = pageIndex(visits(1, 2, 1, 4), 4);
  expect(judged(run, 'sure').contradiction).toBe('sure');
  expect(judged(run).contradiction).toBeUndefined();
});

test('a second drop after a wipe is a contradiction only in a run that may lose no writes', () => {
  const run = {
    ...pageIndex(visits(1, 2, 3, 1, 2, 1), 3),
    faults: [indexedFault({ beginUs: 3.5e6 })],
  };
  expect(judged(run).contradiction).toBe('sure');
  const { verdict, contradiction } = judged(run, null, [lossWindowAt()]);
  expect([verdict, contradiction]).toEqual(['fail', undefined]);
});

describe('a server that kept running while the number went from 3 to 1, at 4 s', () => {
  const view = serverView(0, null);
  const running = (final: number, ...events: RunEvent[]): RunIndex => ({
    ...pageIndex(
      visits(1, 2, 3, 1, 2),
      final,
      at(0, { kind: 'pod', part: 'redis', pod: podOf(0) }),
      at(0, { kind: 'view', view }),
      ...events,
    ),
    topology: standaloneTopology,
  });
  const named = (run: RunIndex) => uninterruptedMaster(run, 'hits', { earlier: 2, operation: 3 });
  const blamed = (final: number) =>
    judged(running(final)).evidence.filter((line) => line.includes('redis-0 had kept running'));
  test('is named once, unless the counter has that number and the page may just be old', () => {
    expect(blamed(2)).toHaveLength(1);
    expect(blamed(3)).toEqual([]);
  });
  test('is not named if another process answers within 2.5 s', () => {
    const anew = { kind: 'view', view: { ...view, server: serverView(7, null).server } } as const;
    expect(named(running(2, at(6500, anew)))).toBeNull();
    expect(named(running(2, at(6501, anew)))).toBe('redis-0');
  });
  test('is not named if it was not observed for a while', () => {
    const servers = new Map([[view.uid, [{ fromUs: 3e6, toUs: 4e6 }]]]);
    expect(named({ ...running(2), gaps: { servers, pods: [], observer: [] } })).toBeNull();
  });
  test('is not named if it never reported its process identity', () => {
    const topology = {
      ...standaloneTopology,
      ownerOf: () => ({ pod: podOf(0), view: unreachable(view), address: '', node: '', id: '' }),
    };
    expect(named({ ...running(2), topology })).toBeNull();
  });
});

test('numbers that fit no counter decide nothing if requests are missing from the history', () => {
  const run = pageIndex(visits(2, 1), 2);
  const accounts = accountsOf(run);
  const verdict = (missing: string | null) =>
    linearizableFinding(
      { ...run, historyIncomplete: missing },
      accounts,
      lossesOf(run, accounts, []),
    ).verdict;
  expect(verdict(null)).toBe('fail');
  expect(verdict('a hole')).toBe('inconclusive');
});

test.each([
  ['goes on from a little lower', 'rolled-back', [1, 2, 3, 4, 3, 4]],
  ['shows one old number', 'inconsistent-values', [1, 2, 3, 4, 3, 6]],
])('a page that %s has the symptom %s', (_, kind, numbers) => {
  const [symptom] = judged(pageIndex(visits(...numbers), 6)).symptoms ?? [];
  expect(symptom?.kind).toBe(kind);
  expect(symptom).not.toHaveProperty('uncounted');
});

test('a wipe explains that the numbers start again, but no disorder after it', () => {
  const contradiction = (...numbers: number[]) => {
    const run = {
      ...pageIndex(visits(1, 2, 3, ...numbers), 2),
      faults: [indexedFault({ beginUs: 3.5e6, traits: { joint: true } })],
    };
    return linearizableFinding(run, accountsOf(run)).contradiction;
  };
  expect([contradiction(1, 2), contradiction(2, 1)]).toEqual([undefined, 'sure']);
});
