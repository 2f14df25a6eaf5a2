import { describe, expect, test } from 'vitest';
import type { VictimDowntime } from '../../../../../src/checker/availability/outage/victim-downtime.ts';
import type { IndexedFault, RunIndex } from '../../../../../src/checker/run-index.ts';
import { sentinelTopology } from '../../../../../src/topology/replication/replication.ts';
import { sentinelView, worldOf } from '../../../topology/replication-world.ts';
import { victim } from '../../script-plan.ts';
import { at, indexedFault, noMoments } from '../../small-index.ts';
import { outageFinding } from '../../verdict/weighed-checks.ts';
import { loadOf, probe, refused, secondVictim, silent, still, us } from './requests.ts';

/**
 * Goal: the edges of the budget, of what excuses a longer outage, and of the symptoms of its cause.
 * Method: a fault at 10 s with a budget of 10 s, and keys that are silent from one moment to another.
 */
const fault = indexedFault({ predicted: { lowMs: 5000, highMs: 7000 } });
const replica = { ...secondVictim, role: 'slave' } as const;
const judged = (
  run: RunIndex,
  change: Partial<IndexedFault> = {},
  moments: Partial<VictimDowntime> = {},
) => outageFinding(run, { ...fault, ...change }, { ...noMoments, ...moments });
const noReplicas = refused('hits', 'NOREPLICAS', [12.1, 12.2, 12.3, 12.4, 12.5]);

test.each([
  ['3 s where only a replica is hit', [replica], 13],
  ['a master’s where one is hit beside it', [replica, victim], 20],
])('the budget is %s', (_, targets, until) => {
  expect(judged(loadOf(silent('hits', 10, until)), { targets })?.verdict).toBe('pass');
  expect(judged(loadOf(silent('hits', 10, until + 0.001)), { targets })?.verdict).toBe('fail');
});

test.each([
  ['a quorum of faster ones promoted 15 s sooner', 17_000, 14, 20],
  ['it promoted as predicted', 17_000, 30, 35],
  ['all wait as long: a hand-over is no reason', 0, 14, 35],
  ['the fastest waits only 2 s less', 2000, 14, 33],
])('the budget of a slow Sentinel where %s', (_, spreadMs, promoted, until) => {
  const verdict = (to: number) => {
    const run = loadOf(silent('hits', 10, to));
    return judged(
      { ...run, timing: { ...run.timing, spreadMs } },
      { predicted: { lowMs: 19_000, highMs: 22_000 } },
      { stoppedUs: 10e6, promotedUs: us(promoted) },
    )?.verdict;
  };
  expect([verdict(until), verdict(until + 0.001)]).toEqual(['pass', 'fail']);
});

describe('an outage within the budget', () => {
  test.each([
    ['for 3 s', 'fail', 15, [], []],
    ['for less', 'inconclusive', 14.999, [], []],
    ['for 3 s with a host stall', 'inconclusive', 15, [still(13, 14)], []],
    ['for 3 s with a host stall and NOREPLICAS', 'fail', 15, [still(13, 14)], noReplicas],
  ])('that lasts while the victim is away %s: %s', (_, verdict, release, stalls, answers) => {
    const run = { ...loadOf([...silent('hits', 10, 16), ...answers]), stalls };
    const held = { held: true, releaseUs: us(release) };
    expect(judged(run, held, { promotedUs: 12e6, lastAckUs: 10e6 })?.verdict).toBe(verdict);
  });

  test('that ends while the victim is away passes', () => {
    const held = { held: true, releaseUs: 30e6 };
    expect(judged(loadOf(silent('hits', 10, 16)), held, { promotedUs: 12e6 })?.verdict).toBe(
      'pass',
    );
  });

  test('names the first key that refuses the observer to the end', () => {
    const probes = new Map(['hits', 'k1', 'k2'].map((key) => [key, probe(key, key === 'hits')]));
    expect(
      judged(loadOf(silent('hits', 10, 16)), { after: { ...fault.after, probes } })?.observed,
    ).toContain('own writes to k1 were not');
  });
});

describe('an outage over the budget', () => {
  test('lists only the keys that were over it', () => {
    expect(judged(loadOf([...silent('hits', 10, 25), ...silent('k1', 10, 20)]))?.evidence).toEqual([
      '15.0s of hits from 10.0 s on',
    ]);
  });

  test('is marked as starved when a host stall explains it', () => {
    const run = { ...loadOf(silent('hits', 10, 21)), stalls: [still(12, 13)] };
    expect(judged(run)).toMatchObject({ verdict: 'inconclusive', starved: true });
  });

  test.each([
    ['a key that is asked twice a second', 2, (to: number) => silent('hits', 10, to), 21],
    ['one of two keys', 1, (to: number) => [...silent('hits', 10, to), ...silent('k1', 1, 2)], 24],
    [
      'the LoadBalancer',
      1,
      (to: number) => [...silent('hits', 10, to), ...silent('k1', 10, to)],
      22,
    ],
  ])('is inconclusive up to two request intervals of %s', (_, rate, requests, until) => {
    expect(judged(loadOf(requests(until), [], rate))?.observed).toContain(
      'run again with a higher --rate',
    );
    expect(judged(loadOf(requests(until + 0.001), [], rate))?.verdict).toBe('fail');
  });

  test.each([
    [24, 'inconclusive'],
    [24.001, 'fail'],
  ])('a host stall and a low request rate add up: until %d s it is %s', (until, verdict) => {
    const run = { ...loadOf(silent('hits', 10, until), [], 1), stalls: [still(12, 14)] };
    expect(judged(run)?.verdict).toBe(verdict);
  });

  test('is inconclusive while the errors behind a rate limit fit the budget', () => {
    const limited = [...silent('hits', 10, 30), ...refused('hits', 'http-429', [25])];
    const until = (last: number) =>
      judged(loadOf([...limited, ...refused('hits', 'timeout', [11, last])]));
    expect(until(21)?.observed).toContain('rate-limited');
    expect(until(21.001)?.verdict).toBe('fail');
  });

  test.each([
    ['is longer by just that', 'inconclusive', 35, 30],
    ['is longer still', 'fail', 35.001, 30],
    ['begins with the promotion', 'inconclusive', 32, 20],
    ['begins after the promotion', 'fail', 30.001, 19.999],
    ['ends a second before the promotion is seen', 'inconclusive', 32, 33],
    ['ends earlier', 'fail', 32, 33.001],
  ])('with a failed election of 5 s, when it %s: %s', (_, verdict, until, promoted) => {
    const view = sentinelView(1, 1, { configEpoch: 3 });
    const load = loadOf(silent('hits', 20, until), [at(19_000, { kind: 'view', view })]);
    const run = {
      ...load,
      topology: sentinelTopology,
      timing: { ...load.timing, failedElectionMs: 5000 },
    };
    expect(judged(run, { before: worldOf(0) }, { promotedUs: us(promoted) })?.verdict).toBe(
      verdict,
    );
  });
});

describe('the cause of an outage over budget', () => {
  const causes = (...what: Parameters<typeof judged>) => {
    const finding = judged(...what);
    expect(finding?.verdict).toBe('fail');
    return (finding?.symptoms ?? []).map(({ kind }) => kind);
  };
  const hook = [at(0, { kind: 'pre-stop', containers: ['redis'] })];

  test.each([
    ['began more than 2 s before the exit', 12, 23, 14.001],
    ['took just the budget after the exit', 12, 30, 20],
    ['was over before the exit', 12, 23, 40],
  ])('is the preStop hook when it %s', (_, from, to, exit) => {
    expect(causes(loadOf(silent('hits', from, to), hook), {}, { stoppedUs: us(exit) })).toEqual([
      'outage-before-exit',
    ]);
  });

  test.each([
    ['it began only 2 s before the exit', 12, 23, 14e6, hook],
    ['it took more than the budget after the exit', 12, 30.001, 20e6, hook],
    ['all but 2 s of it came before the fault', 1, 12, 20e6, hook],
    ['nobody saw an exit', 12, 30, null, hook],
    ['there is none', 12, 30, 20e6, []],
  ])('is no preStop hook when %s', (_, from, to, stoppedUs, events) => {
    expect(causes(loadOf(silent('hits', from, to), events), {}, { stoppedUs })).toEqual([]);
  });

  test.each([
    [
      'the wait for the victim when it lasts from promotion to release',
      20,
      35,
      ['outage-until-return'],
    ],
    ['no such wait when it begins later', 20.001, 35, []],
    ['no such wait when it ends earlier', 20, 34.999, []],
  ])('is %s', (_, from, to, wanted) => {
    const held = { held: true, releaseUs: 35e6 };
    expect(causes(loadOf(silent('hits', from, to)), held, { promotedUs: 20e6 })).toEqual(wanted);
  });

  test.each([
    ['not the client when the victim is released 1 s after a late promotion', 41, {}, [], []],
    ['the client when it had 3 s to find the new master', 43, {}, [], ['outage-until-return']],
    ['not the client when the Sentinels named the master late', 43, { switchedUs: 41e6 }, [], []],
    ['not the client when the host stalled in that time', 43, {}, [still(41, 42)], []],
  ])('is %s', (_, release, moments, stalls, wanted) => {
    const run = { ...loadOf(silent('hits', 10, release + 0.3)), stalls };
    const held = { held: true, releaseUs: us(release) };
    expect(causes(run, held, { promotedUs: 40e6, ...moments })).toEqual(wanted);
  });

  test('is no preStop hook after a kill, which runs none', () => {
    const run = loadOf(silent('hits', 12, 30), hook);
    expect(causes(run, { name: 'process-kill' }, { stoppedUs: 20e6 })).toEqual([]);
  });

  test('is the missing replica only when a master that stayed answers NOREPLICAS', () => {
    const gap = silent('hits', 10, 30);
    expect(causes(loadOf([...gap, ...noReplicas]), { targets: [replica] })).toEqual([
      'no-writes-without-replica',
    ]);
    expect(causes(loadOf([...gap, ...noReplicas]))).toEqual([]);
    expect(causes(loadOf(gap), { targets: [replica] })).toEqual([]);
  });

  test('is the app when only the observer was served in the last 15 s of the load', () => {
    const run = loadOf(silent('hits', 10, 61));
    expect(causes(run, {}, { firstAckUs: 45e6 })).toEqual(['outage-after-return']);
    expect(causes(run, {}, { firstAckUs: 45e6 + 1 })).toEqual([]);
  });
});
