import { describe, expect, test } from 'vitest';
import type { EventOf, RunStory } from '../../../../../src/checker/run-story.ts';
import { formedFinding } from '../../../../../src/checker/structure/formed.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { Plan } from '../../../../../src/model/plan.ts';
import { serverView, unreachable } from '../../../topology/replication-world.ts';
import { plan } from '../../script-plan.ts';
import { faultStory } from '../../small-story.ts';
import {
  bareStory,
  endedWith,
  phaseAt,
  podAt,
  stillFrom,
  toldTopology,
  unlistedFrom,
  us,
  viewAt,
  wrongFrom,
  wrongs,
} from './bare-story.ts';

/** The start lasts from 0 s to 100 s, and no fault is planned. */
const faultless: Plan = { ...plan, faults: { ...plan.faults, name: 'none' } };
const judged = (events: readonly RunEvent[], change: Partial<RunStory> = {}) =>
  formedFinding(bareStory(events, { plan: faultless, ...change }));
const broken = (seconds: number, message = 'timed out'): EventOf<'broken'> => ({
  atUs: us(seconds),
  kind: 'broken',
  message,
});
const excused = { verdict: 'inconclusive', starved: true };
const looping = podAt(1, 0, endedWith(1, 2));

describe('a time in which nobody listed the pods', () => {
  test.each([
    [90, 'pass'],
    [91, 'inconclusive'],
  ])('counts in the last 10 s: until %d s is %s', (to, verdict) => {
    expect(judged([], unlistedFrom(80, to))?.verdict).toBe(verdict);
  });
  test('leaves open whether a pod still crashes', () => {
    expect(judged([looping])?.verdict).toBe('fail');
    expect(judged([looping], unlistedFrom(80, 95))?.verdict).toBe('inconclusive');
  });
});

describe('a start that was given up', () => {
  test('is excused by a standstill of half of it, which is told before that of the last wait', () => {
    const finding = judged([phaseAt(10, 'form'), broken(50)], stillFrom(0, 50));
    expect(finding).toMatchObject(excused);
    expect(finding?.observed).toContain('50.0s of the 1m40s since the set-up was deployed');
  });
  test('is excused by a standstill in the last phase that began before', () => {
    const events = [phaseAt(0, 'deploy'), phaseAt(80, 'form'), broken(100), phaseAt(100, 'report')];
    expect(judged(events, stillFrom(80, 90))?.observed).toContain(
      '10.0s of the 20.0s before it was given up',
    );
  });
  test('has no such phase where only the forming failed', () => {
    const failed: RunEvent = {
      atUs: us(90),
      kind: 'formed',
      ok: false,
      by: 'tool',
      detail: 'timed out',
    };
    expect(judged([phaseAt(0, 'deploy'), failed], stillFrom(0, 10))?.verdict).toBe('fail');
  });
  test('is not excused where one of the reasons is no deadline', () => {
    expect(judged([broken(90), broken(91, 'NOAUTH')], stillFrom(0, 100))?.verdict).toBe('fail');
  });
  const { wrong } = wrongs.link;
  test('is not blamed on crashes where the run recorded what was wrong', () => {
    expect(judged([looping, { ...broken(90, 'not formed'), wrong: [wrong] }])?.signs).toEqual([
      wrong,
      { kind: 'unformed' },
    ]);
  });
  test.each([
    ['after the last look of a run without a fault', 101, []],
    ['at the very beginning of the fault', 10, [faultStory()]],
  ])('keeps what was recorded as wrong %s', (_, seconds, faults) => {
    expect(judged([{ ...broken(seconds), wrong: [wrong] }], { faults })?.signs).toEqual([wrong]);
  });
});

describe('what is wrong at the end of the start', () => {
  test('fails even beside a Sentinel in tilt mode, with the first thing as its sign', () => {
    expect(judged([wrongFrom(1, 'link', 'tilt')])).toMatchObject({
      verdict: 'fail',
      signs: [wrongs.link.wrong],
    });
  });
  test('is excused by a standstill of most of the start', () => {
    expect(judged([wrongFrom(1, 'link')], stillFrom(0, 60))).toMatchObject(excused);
  });
  test('is excused by a standstill since the set-up was last whole', () => {
    expect(
      judged([phaseAt(50, 'load-before'), wrongFrom(90, 'link')], stillFrom(90, 96)),
    ).toMatchObject(excused);
  });
});

test('a server that is lacking is excused by a standstill of most of the start', () => {
  const topology = { ...toldTopology, lacking: () => [wrongs.gone.wrong] };
  expect(judged([], { topology })?.verdict).toBe('fail');
  expect(judged([], { topology, ...stillFrom(0, 60) })).toMatchObject(excused);
});

test('the start is undecided where nobody recorded when the fault began', () => {
  expect(judged([], { faults: [faultStory({ begun: false })] })?.verdict).toBe('inconclusive');
});

test('no role is told of a pod that did not answer', () => {
  expect(judged([podAt(0, 0), viewAt(0, unreachable(serverView(0, null)))])?.evidence).toEqual([]);
});
