import { describe, expect, test } from 'vitest';
import type { RunStory } from '../../../../../src/checker/run-story.ts';
import { withUntouched } from '../../../../../src/checker/structure/untouched.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { serverView, worldOf } from '../../../topology/replication-world.ts';
import { faultStory } from '../../small-story.ts';
import {
  bareStory,
  containerOf,
  endedWith,
  gapAt,
  greenFinding,
  overlapPlan,
  podAt,
  span,
  stillFrom,
  us,
  viewAt,
} from './bare-story.ts';

/** The fault aims at redis-0 from 10 s to 100 s; redis-3 replaces it. Green begins at 30 s and has lasted at 40 s. */
const fault = faultStory({ before: worldOf(), after: worldOf() });
const judged = (
  events: readonly RunEvent[],
  change: Partial<RunStory> = {},
  finding = greenFinding,
) => withUntouched(bareStory(events, change), fault, finding, us(30));
const killed = [{ kind: 'others-killed' }];

describe('a takeover that no fault explains', () => {
  const until = (to: number) => ({
    takeovers: [{ ...span(5, to), pod: 'redis-1', node: 'b', text: 'replaced' }],
  });
  test.each([
    [9, undefined],
    [10, 'replaced'],
    [100, 'replaced'],
    [101, undefined],
  ])('is noted if it ended during the fault: at %d s', (to, note) => {
    expect(judged([], until(to)).note).toBe(note);
  });
  test.each([
    { verdict: 'fail' },
    { note: 'slow' },
  ] as const)('leaves a finding with %j as it is', (change) => {
    const finding = { ...greenFinding, ...change };
    expect(judged([], until(50), finding)).toEqual(finding);
  });
});

describe('a bystander', () => {
  test.each([
    'pass',
    'fail',
  ] as const)('that was killed while another crashed adds its sign to a %s', (verdict) => {
    const events = [podAt(20, 1, endedWith(1)), podAt(21, 2, endedWith(137))];
    expect(judged(events, {}, { ...greenFinding, verdict })).toMatchObject({
      verdict: 'fail',
      signs: killed,
    });
  });
  test('that was killed during a standstill is blamed on the machine', () => {
    expect(judged([podAt(20, 1, endedWith(137))], stillFrom(10, 20))).toMatchObject({
      verdict: 'inconclusive',
      starved: true,
    });
  });
  test('is called left running where one of two faults takes no server away', () => {
    const faults = [fault, faultStory({ id: 'f2', name: 'dns' })];
    expect(judged([podAt(20, 1, endedWith(1))], { plan: overlapPlan, faults }).observed).toContain(
      'which the fault leaves running',
    );
  });
  test('whose containers restarted together is told by the first', () => {
    expect(judged([podAt(20, 1, endedWith(1), endedWith(2, 1, 'exporter'))]).observed).toContain(
      'redis Error, exit code 1',
    );
  });
});

describe('the restart of an exporter at 20 s', () => {
  const restart = podAt(20, 1, containerOf(), endedWith(1, 1, 'exporter'));
  const look = (seconds: number, ago = 0, uid = 'uid-1'): RunEvent => ({
    atUs: us(seconds),
    kind: 'looks',
    looks: [{ uid, turn: 1, agoUs: us(ago) }],
  });
  test.each([21, 100])('is harmless where the same server was seen at %d s', (seconds) => {
    expect(judged([restart, look(seconds)]).verdict).toBe('pass');
  });
  test.each([
    ['the last look is no later than the restart', look(21, 1), {}],
    ['only another server was seen', look(21, 0, 'uid-2'), {}],
    ['nobody looked from some time on', look(21), gapAt('uid-1', 21, 101)],
    ['the evidence keeps no proof of looking', look(21), { proof: null }],
  ])('is not known to be harmless where %s', (_, last, change) => {
    expect(judged([restart, last], change).verdict).not.toBe('pass');
  });
});

describe('a server that came back', () => {
  const runs = (seconds: number, runId: string) => {
    const view = serverView(3, 1);
    return viewAt(seconds, { ...view, server: view.server && { ...view.server, runId } });
  };
  const back = [podAt(15, 3, containerOf()), runs(15, 'first')];
  test.each([
    [40, 'pass'],
    [41, 'fail'],
    [100, 'fail'],
    [101, 'pass'],
  ])('must have no restart counted once green has lasted: at %d s is %s', (seconds, verdict) => {
    expect(judged([...back, podAt(seconds, 3, endedWith(1))]).verdict).toBe(verdict);
  });
  test('may keep the restarts of its start', () => {
    expect(judged([...back, podAt(20, 3, endedWith(1)), podAt(50, 3, endedWith(1))]).verdict).toBe(
      'pass',
    );
  });
  test.each([
    [30, 'pass'],
    [31, 'fail'],
  ])('must keep its run_id once green has begun: a new one at %d s is %s', (seconds, verdict) => {
    expect(judged([...back, runs(seconds, 'second')]).verdict).toBe(verdict);
  });
  test('is told by its first restart only', () => {
    expect(judged([...back, runs(50, 'second'), runs(60, 'third')]).evidence).toEqual([
      '50.000 s the server of redis-3, which had come back, was restarted (its run_id changed)',
    ]);
  });
  test.each([
    ['was killed if the kubelet said so 5 s before', [podAt(30, 3, endedWith(137))], killed],
    ['crashed if it said so earlier', [podAt(29, 3, endedWith(137))], undefined],
    ['crashed if it tells of an error', [podAt(36, 3, endedWith(1))], undefined],
    [
      'is judged by the first restart that the kubelet tells',
      [podAt(34, 3, containerOf()), podAt(36, 3, endedWith(137)), podAt(38, 3, endedWith(1, 2))],
      killed,
    ],
  ])('with a new run_id at 35 s %s', (_, told, signs) => {
    expect(judged([...back, runs(35, 'second'), ...told]).signs).toEqual(signs);
  });
});
