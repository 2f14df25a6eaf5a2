import { describe, expect, test } from 'vitest';
import { warningsOf } from '../../../../src/checker/warnings/warnings.ts';
import { announceFaults } from '../../../../src/run/watch/announce-faults.ts';
import { openRecorder } from '../../../../src/run/watch/recorder.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { seenAt, sentinelFault } from '../../checker/availability/victim/sentinel-index.ts';
import { plan } from '../../checker/script-plan.ts';
import { at, runIndexOf } from '../../checker/small-index.ts';
import { sentinelView, unreachable } from '../../topology/replication-world.ts';

/** What the progress says of these events, with Sentinels whose down-after is 5 s. */
function said(events, faults = {}) {
  const lines: string[] = [];
  let nowUs = 0;
  const recorder = openRecorder({ nowUs: () => nowUs } as never, 0, { write() {} } as never);
  recorder.record({ kind: 'view', view: sentinelView(0, 0) });
  using _announcing = announceFaults({
    plan: { ...plan, faults: { ...plan.faults, failovers: null, awayMs: null, ...faults } },
    topology: sentinelTopology,
    recorder,
    progress: { say: (text) => lines.push(text) },
  } as never);
  for (const { atUs, ...body } of events) {
    nowUs = atUs;
    recorder.record(body);
  }
  return lines;
}

describe('a fault', () => {
  const begins = (s: number, faultId: string) =>
    at(s * 1000, { kind: 'phase', name: 'inject', edge: 'begin', faultId });

  test('has the time that is left, first by the timers and then by the usual fault so far', () => {
    const events = [begins(0, 'f1'), begins(60, 'f2'), begins(480, 'f3'), begins(540, 'f4')];
    expect(said([...events, begins(600, 'f2.2')], { crash: true })).toEqual([
      'fault 1 of 4, about 90 s left',
      'fault 2 of 4, about 3 min left',
      'fault 3 of 4, about 2 min left',
      'fault 4 of 4, about 60 s left',
      'fault 2 of 4 again, for about 60 s',
    ]);
  });

  test('of a plan with minutes has no total, and the time of the plan', () => {
    expect(said([begins(0, 'f1'), begins(120, 'f2')], { minutes: 10 })).toEqual([
      'fault 1, about 10 min left',
      'fault 2, about 8 min left',
    ]);
  });

  test('that overlaps another adds no time', () => {
    const step = { fault: 'partition', awayMs: null, pauseMs: 0, durationMs: 30_000 };
    const steps = [step, { ...step, overlap: true }];
    expect(said([begins(0, 'f1'), begins(1, 'f2')], { steps })).toEqual([
      'fault 1 of 2, about 40 s left',
      'fault 2 of 2',
    ]);
  });
});

describe('an election', () => {
  const down = { flags: ['master', 'o_down', 's_down'], failoverTimeoutMs: 180_000 };
  const standing = { ...down, flags: [...down.flags, 'failover_in_progress'] };
  const view = (s: number, sentinel: number, master) =>
    seenAt(s * 1000, sentinelView(sentinel, 0, master));
  const stands = (sentinel: number, toS = 30, after = {}) => [
    view(20, sentinel, standing),
    view(toS, sentinel, { ...down, ...after }),
  ];
  const inOrder = (...events) => events.flat().sort((a, b) => a.atUs - b.atUs);
  const warningOf = (events) =>
    warningsOf({ ...runIndexOf(events), faults: [sentinelFault({})] }, []).find(
      ({ id }) => id === 'sentinel-election-lost',
    )?.message;
  const [{ sentinels, replicas }] = sentinelView(1, 0).sentinel.masters;

  test('that two candidates lose is said in the progress and in the result', () => {
    const events = inOrder(stands(1), stands(2), view(380, 1, { configEpoch: 3 }));
    expect(said(events)).toEqual([
      "redis-1 and redis-2 stood in the Sentinels' election for mymaster, and none won; the next election is due in about 6 min (twice the failover-timeout of 3m0s)",
    ]);
    expect(warningOf(events)).toMatch(
      /master-delete, .* none won.* 6m0s, twice the failover-timeout of 3m0s/,
    );
  });

  test('that a lone candidate loses has only failed', () => {
    expect(said(stands(1))).toEqual([expect.stringMatching(/mymaster failed; the next election/)]);
    expect(warningOf(stands(1))).toContain('election for mymaster failed');
  });

  test('with too few voters was not split, and was no chance', () => {
    const events = inOrder(stands(1, 30, { quorum: 4 }), stands(2, 30, { quorum: 4 }));
    const unheard = sentinels.map((one) => ({ ...one, flags: ['s_down', 'sentinel'] }));
    for (const lost of [events, stands(1, 30, { sentinels: unheard })]) {
      expect(said(lost)).toEqual([expect.stringContaining('failed, with too few voters')]);
      expect(warningOf(lost)).toBeUndefined();
    }
  });

  const promoted = replicas.map((one) => ({ ...one, flags: ['promoted', 'slave'] }));
  test.each([
    ['another candidate wins', inOrder(stands(1), stands(2, 31, { configEpoch: 2 }))],
    ['another candidate goes on', inOrder(stands(1), view(20, 2, standing))],
    ['the winner finds no replica', inOrder(stands(1), stands(2, 20.2))],
    [
      'the promotion times out',
      inOrder(stands(1, 200), view(21, 1, { ...standing, replicas: promoted })),
    ],
    ['the master has returned', stands(1, 30, { flags: ['master'] })],
    [
      'the candidate stops answering',
      [
        view(20, 1, standing),
        seenAt(30_000, { ...unreachable(sentinelView(1, 0)), sentinel: undefined }),
      ],
    ],
    [
      'a candidate is gone',
      inOrder(
        stands(1),
        view(20, 2, standing),
        at(25_000, { kind: 'target-gone', uid: 'uid-2/sentinel' }),
      ),
    ],
  ])('is not called lost when %s', (_, events) => {
    expect(said(events)).toEqual([]);
    expect(warningOf(events)).toBeUndefined();
  });
});
