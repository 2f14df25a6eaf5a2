import { describe, expect, test } from 'vitest';
import { hopelessElections } from '../../../../src/checker/availability/candidacies.ts';
import { electionsText } from '../../../../src/checker/availability/elections.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { ClusterNode, NodeView, SentinelMaster } from '../../../../src/model/view.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import { sentinelView, serverView, unreachable } from '../../topology/replication-world.ts';
import { at, runIndexOf } from '../small-index.ts';
import {
  masterAt,
  seenAt,
  sentinelFault,
  sentinelIndex,
  unseenMoments,
} from './victim/sentinel-index.ts';

/** Goal: a lost election is chance only if its candidate could have won. One is lost at 20 s, and the next won at 60 s. */
const moments = { ...unseenMoments, promotedUs: 60e6 };
const gone = (uid: string) => at(11_000, { kind: 'target-gone', uid });

describe('a Sentinel', () => {
  const peers = sentinelView(1, 0).sentinel?.masters[0]?.sentinels ?? [];
  const stale = { sentinels: [...peers, { ip: 'old', port: 26379, runId: 'old', flags: [] }] };
  const stands = (change: Partial<SentinelMaster>) =>
    seenAt(20_000, sentinelView(1, 0, { flags: ['failover_in_progress', 'master'], ...change }));
  const runOf = (events: RunEvent[]) =>
    sentinelIndex([
      gone('uid-0/sentinel'),
      ...events,
      seenAt(60_000, sentinelView(2, 2, { configEpoch: 3 })),
    ]);

  test.each<[string, RunEvent[]]>([
    ['needs two votes, and two live', [stands({})]],
    ['has a voter that may be slow', [seenAt(15_000, unreachable(sentinelView(2, 0))), stands({})]],
    ['gets its third voter back in time', [stands(stale), seenAt(29_000, sentinelView(0, 0))]],
    ['was not seen to stand', []],
  ])('loses by chance if it %s', (_, events) => {
    expect(electionsText(runOf(events), sentinelFault(), moments, () => true)).toContain(
      'one election failed',
    );
  });

  test.each<[string, RunEvent[], number]>([
    ['lists a stale peer', [stands(stale)], 4],
    ['has a quorum of all', [stands({ quorum: 3 })], 3],
    ['gets its third voter back too late', [stands(stale), seenAt(31_000, sentinelView(0, 0))], 4],
  ])('has no excuse if it %s', (_, events, known) => {
    const run = runOf(events);
    expect(electionsText(run, sentinelFault(), moments, () => true)).toBeNull();
    expect(hopelessElections(run, sentinelFault(), 60e6)).toEqual([
      expect.stringContaining(`needed 3 votes of ${known}, and only 2 could vote`),
    ]);
  });
});

describe("a Cluster's replica", () => {
  const nodes = [0, 1, 2].map(
    (id) => ({ id: `${id}`, slots: [`${id}`] }) as unknown as ClusterNode,
  );
  /** The servers 0 to 2 are the masters. */
  const view = (index: number, currentEpoch: number): NodeView => {
    const base = serverView(index, index < 3 ? null : 0);
    return { ...base, server: base.server && { ...base.server, currentEpoch, nodes } };
  };
  const views = new Map([0, 1, 2, 3].map((index) => [`uid-${index}`, view(index, 1)]));
  const fault = sentinelFault({ targets: [masterAt(0)], before: { ...emptyWorld, views } });
  const text = (...lost: string[]) => {
    const elections = [seenAt(20_000, view(3, 2)), seenAt(59_000, view(3, 3))];
    const run = runIndexOf([...lost.map(gone), ...elections]);
    const timing = { ...run.timing, failedElectionMs: 20_000 };
    return electionsText({ ...run, timing }, fault, moments, () => true);
  };

  test('loses by chance while two of three masters live', () => {
    expect(text('uid-0')).toContain('one election failed');
  });
  test('has no excuse while only one does', () => {
    expect(text('uid-0', 'uid-1')).toBeNull();
  });
});
