import { describe, expect, test } from 'vitest';
import { predictionOf } from '../../../../src/checker/availability/promotion.ts';
import { type Moments, momentsOf } from '../../../../src/checker/availability/timeline.ts';
import type { IndexedFault } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { NodeView } from '../../../../src/model/view.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { emptyWorld } from '../../../../src/topology/state.ts';
import { sentinelView, serverView } from '../../topology/replication-world.ts';
import { deployedMaster } from '../deployed-master.ts';
import { type ClusterNow, viewEvent } from '../script-cluster.ts';
import { ipOf, victim } from '../script-plan.ts';
import { at, indexedFault, runIndexOf } from '../small-index.ts';
import { stallFrom } from '../structure/bare-index.ts';
import { promotionFinding } from '../verdict/weighed-checks.ts';

const noMoments: Moments = momentsOf(runIndexOf([]), indexedFault({ targets: [] }), []);
const predicted = { lowMs: 6000, highMs: 10_000 };
const held: Partial<IndexedFault> = { held: true, hold: 'auto', releaseUs: 50e6, predicted };
const judged = (
  change: Partial<IndexedFault>,
  moments: Partial<Moments>,
  events: readonly RunEvent[] = [],
) => {
  const fault = indexedFault({ predicted, ...change });
  const [target = victim] = fault.targets;
  return promotionFinding(runIndexOf(events), fault, {
    target,
    moments: { ...noMoments, ...moments },
  });
};

describe('what is predicted', () => {
  const replica = { ...victim, role: 'slave' as const };
  const predictedFor = (change: Partial<IndexedFault>) =>
    predictionOf(runIndexOf([]), indexedFault(change));
  test('is what the fault said, else follows the node timeout of 5 s', () => {
    expect(predictedFor({ predicted: { lowMs: 1, highMs: 2 } })).toEqual({ lowMs: 1, highMs: 2 });
    expect(predictedFor({})).toEqual({ lowMs: 6000, highMs: 10_000 });
    expect(predictedFor({ targets: [replica, victim] })).toEqual({ lowMs: 6000, highMs: 10_000 });
  });
  test('is null when no master goes down or no replica can be promoted', () => {
    expect(predictedFor({ targets: [replica] })).toBeNull();
    expect(predictedFor({ name: 'all-delete' })).toBeNull();
  });
  test('is asked for only where a master of slots was aimed at', () => {
    expect(judged({ targets: [replica] }, {})).toBeNull();
    expect(judged({ targets: [{ ...victim, slots: [] }] }, {})).toBeNull();
  });
});

describe('a held master', () => {
  const stopped = { stoppedUs: 20e6 };
  test.each<[afterS: number, note: string | undefined]>([
    [6, undefined],
    [10, undefined],
    [5.9, 'promoted 5.9s after the exit, outside the predicted 6.0s to 10.0s'],
    [10.1, 'promoted 10.1s after the exit, outside the predicted 6.0s to 10.0s'],
  ])('promoted %d s after its exit', (afterS, note) => {
    const finding = judged(held, { ...stopped, promotedUs: (20 + afterS) * 1e6 });
    expect(finding).toMatchObject({
      verdict: 'pass',
      expected:
        'a replica has taken over from redis-0 while it is down, predicted 6.0s to 10.0s after its exit',
      observed: `promoted ${afterS.toFixed(1)}s after the exit`,
      faultId: 'f1',
    });
    expect(finding?.note).toBe(note);
  });
  test('a master that hands over before it goes is not measured by a prediction for one that is lost', () => {
    const finding = judged(held, { ...stopped, promotedUs: 1e6 });
    expect(finding).toMatchObject({ verdict: 'pass', observed: 'promoted 19.0s before the exit' });
    expect(finding?.note).toBeUndefined();
  });
  test('while it was down, which ends with the release, or with the span', () => {
    const until = (promotedUs: number, change: Partial<IndexedFault> = {}) =>
      judged({ ...held, ...change }, { ...stopped, promotedUs })?.verdict;
    expect(until(50e6)).toBe('pass');
    expect(until(50e6 + 1)).toBe('fail');
    expect(until(100e6, { releaseUs: null })).toBe('pass');
    expect(until(100e6 + 1, { releaseUs: null })).toBe('fail');
  });
  test('fails without a promotion after the prediction plus one failed election, 30 s', () => {
    expect(judged(held, stopped)).toMatchObject({
      verdict: 'fail',
      observed: 'nothing was promoted in the 30.0s that the master was down',
    });
    expect(judged(held, { stoppedUs: 20e6 + 1 })).toMatchObject({
      verdict: 'inconclusive',
      observed:
        'nothing was promoted in the 30.0s that the master was down; one failed election alone may take until 30.0s',
    });
  });
  test('no second election is waited for where the Sentinels had too few votes for one', () => {
    const short = { ...held, releaseUs: 37e6, targets: [{ ...victim, shard: 'mymaster' }] };
    const sentinels = new Map([['uid-1/sentinel', sentinelView(1, 0, { quorum: 3 })]]);
    const before = { ...emptyWorld, sentinels };
    expect(judged(short, stopped)?.verdict).toBe('inconclusive');
    expect(judged({ ...short, before }, stopped)?.verdict).toBe('fail');
  });
  test('counts from the injection when the exit was not seen, and is inconclusive without an injection', () => {
    expect(judged(held, { promotedUs: 17e6 })?.observed).toBe('promoted 7.0s after the exit');
    expect(judged(held, { stoppedUs: 17e6, promotedUs: 17e6 })?.observed).toBe(
      'promoted 0ms after the exit',
    );
    expect(judged(held, { stoppedUs: 17.5e6, promotedUs: 17e6 })?.observed).toBe(
      'promoted 500ms before the exit',
    );
    const undone = { ...held, injectedUs: null };
    expect(judged(undone, {})).toMatchObject({
      verdict: 'inconclusive',
      observed: 'the fault was not injected',
    });
    expect(judged(undone, { promotedUs: 17e6 })).toMatchObject({
      verdict: 'pass',
      observed: 'promoted',
    });
    expect(judged(undone, { promotedUs: 17e6 })?.note).toBeUndefined();
  });
});

describe('a master that hangs until its kubelet restarts it', () => {
  const now: ClusterNow = { promoted: false, back: true, victimIp: ipOf(0), flag: null };
  const view = (ms: number, runId: string) => {
    const event = viewEvent(0, ms, now, (_, __, server) => ({ ...server, runId }));
    if (event.kind !== 'view') throw new Error('it is no view');
    return { ...event, view: { ...event.view, uid: victim.uid } };
  };
  const views = new Map([[victim.uid, view(0, 'first').view]]);
  const paused = { ...held, name: 'process-pause', before: { ...emptyWorld, views } } as const;
  const startedAgain = (atMs: number, promotedUs: number | null = null) =>
    judged(paused, { promotedUs }, [at(atMs, view(atMs, 'second'))]);
  test('passes when it restarts before a promotion is due', () => {
    expect(startedAgain(15_200)).toMatchObject({
      verdict: 'pass',
      expected: 'a promotion only if it was silent for long enough',
      observed:
        'nothing was promoted: the container of redis-0 was started again 5.2s after the fault',
    });
    expect(startedAgain(20_000)?.verdict).toBe('pass');
  });
  test('fails once a promotion was due, or is inconclusive while an election may have failed', () => {
    expect(startedAgain(20_001)).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining('one failed election alone may take until 30.0s'),
    });
    expect(startedAgain(39_999)?.verdict).toBe('inconclusive');
    expect(startedAgain(40_000)?.verdict).toBe('fail');
  });
  test('a stall of the host excuses the failure only if too little time is left', () => {
    // Silent for 35 s, of which the elections may take 30 s.
    const run = runIndexOf([at(45_000, view(45_000, 'second'))]);
    const stalledFor = (seconds: number) =>
      promotionFinding({ ...run, ...stallFrom(20, 20 + seconds) }, indexedFault(paused), {
        target: victim,
        moments: noMoments,
      })?.verdict;
    expect([5, 5.1].map(stalledFor)).toEqual(['fail', 'inconclusive']);
  });
  test('the same server that answers again was not started again', () => {
    expect(judged(paused, {}, [at(15_200, view(15_200, 'first'))])?.verdict).toBe('fail');
  });
  test('nor does it matter once a replica has taken over', () => {
    expect(startedAgain(25_000, 18e6)?.observed).toBe('promoted 8.0s after the fault');
  });
  test('a cut goes on when the container is started again', () => {
    const events = [at(15_200, view(15_200, 'second'))];
    expect(judged({ ...paused, name: 'partition' }, {}, events)?.verdict).toBe('fail');
  });
});

describe('a natural delete', () => {
  const now: ClusterNow = { promoted: false, back: true, victimIp: ipOf(0), flag: null };
  const back = (ms: number, index = 0, seen = true): RunEvent =>
    at(ms, viewEvent(index, ms, now, seen ? undefined : () => null));
  const stopped = { stoppedUs: 20e6 };
  test('without a promotion, reports how long the pod was away', () => {
    const finding = judged({}, stopped, [
      back(19_000),
      back(22_000, 1),
      back(23_000, 0, false),
      back(24_500),
    ]);
    expect(finding).toMatchObject({
      verdict: 'pass',
      expected: 'a promotion only if the pod was away for long enough',
      observed: 'nothing was promoted; the pod was away for 4.5s',
    });
    expect(judged({}, stopped, [back(20_000)])?.observed).not.toContain('away');
    expect(judged({}, stopped, [back(100_000)])?.observed).toContain('away for 1m20s');
    expect(judged({}, stopped, [back(100_001)])?.observed).not.toContain('away');
  });
  test("an answer of the Sentinel in the victim's pod is no return", () => {
    const early = back(20_015);
    const sentinel = { ...early, view: { ...early.view, kind: 'sentinel' } };
    expect(judged({}, stopped, [sentinel, back(28_000)])?.observed).toContain('away for 8.0s');
  });
  test('does not say that the master came back if no master serves the shard afterwards', () => {
    expect(judged({}, {}, [back(24_500)])?.observed).toBe('nothing was promoted');
  });
  test('a pod with a full disk was not away', () => {
    expect(judged({ name: 'disk-full', injectedUs: 10e6, releasedUs: 20e6 }, {})).toMatchObject({
      expected: 'a promotion only if the fault stops the server',
      observed: 'nothing was promoted; the master was out of disk space for 10.0s',
    });
  });
  test('a promotion before the exit is reported as a handover', () => {
    expect(judged({}, { ...stopped, promotedUs: 18e6 }, [back(21_000)])).toMatchObject({
      verdict: 'pass',
      observed: 'a replica was promoted 2.0s before the exit',
      note: expect.stringContaining('as in a handover; --fault process-pause'),
    });
  });
  test('promoted although it was away for less than a failover takes: a note', () => {
    const promoted = { ...stopped, promotedUs: 22e6 };
    expect(judged({}, promoted, [back(25_999)])).toMatchObject({
      verdict: 'pass',
      observed: 'a replica was promoted; the pod was away for 6.0s',
      note: 'a replica was promoted; the pod was away for 6.0s, less than the 6.0s that a failover takes: the set-up hands over when it stops or waits for a failover when it starts, or the pod came back as another node',
    });
    expect(judged({}, promoted, [back(26_000)])?.note).toBeUndefined();
    expect(judged({}, promoted)?.note).toBeUndefined();
    expect(judged({}, promoted)?.observed).toBe('a replica was promoted');
  });
});

describe('the master of a Deployment', () => {
  const { fault, again } = deployedMaster;
  const says = (ms: number, view: NodeView) => at(ms, { kind: 'view', view });
  const promotedUs = (events: readonly RunEvent[]) =>
    momentsOf({ ...runIndexOf(events), topology: sentinelTopology }, fault, []).promotedUs;
  test('is not counted as promoted when it returns under another pod name', () => {
    expect(promotedUs([says(12_000, again)])).toBeNull();
  });
  test('and a replica that takes over is promoted', () => {
    const events = [says(12_000, again), says(15_000, serverView(1, null))];
    expect(promotedUs(events)).toBe(15e6);
  });
});

describe('the evidence', () => {
  const now: ClusterNow = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
  const said = (ms: number, index: number, promoted: boolean): RunEvent =>
    at(ms, viewEvent(index, ms, { ...now, promoted }, undefined));
  const views = new Map(
    [0, 1].flatMap((index) => {
      const event = viewEvent(index, 0, now, undefined);
      return event.kind === 'view' ? [[event.view.uid, event.view] as const] : [];
    }),
  );
  test('is who said that it is master of the victim’s slots, when it changed, in the span', () => {
    const finding = judged(
      { ...held, releasedUs: 50.1e6, before: { ...emptyWorld, views } },
      { stoppedUs: 20e6, promotedUs: 27e6 },
      [
        said(9999, 3, true),
        said(26_000, 3, false),
        said(27_000, 3, true),
        said(28_000, 3, true),
        said(29_000, 1, true),
        at(
          30_000,
          viewEvent(4, 0, now, () => null),
        ),
        said(60_000, 0, true),
        said(61_000, 3, false),
        said(100_001, 3, true),
      ],
    );
    expect(finding?.evidence).toEqual([
      '10.000 s redis-0 said that it is master of 0-5460',
      '20.000 s redis-0 was gone',
      '27.000 s redis-3 said that it is master of 0-5460',
      '50.100 s released',
      '60.000 s redis-0 said that it is master of nothing of it',
      '61.000 s redis-3 said that it is master of nothing of it',
    ]);
    expect(judged({}, {})?.evidence).toEqual([]);
    expect(judged({}, {}, [said(10_000, 3, true), said(100_000, 3, false)])?.evidence).toHaveLength(
      2,
    );
  });
});
