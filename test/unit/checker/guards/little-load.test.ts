import { describe, expect, test } from 'vitest';
import { loadFinding, loadWithoutFault } from '../../../../src/checker/guards/load.ts';
import { starvedIn } from '../../../../src/checker/guards/starved.ts';
import { missingRequests } from '../../../../src/checker/guards/whole-history.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { at, faultStory, initial, request, storyOf } from '../small-story.ts';

/** One request a second for the victim's key, so that ten are needed; the drain is at the end of the last. */
const story = (count: number, ...events: RunEvent[]) =>
  storyOf(
    [
      at(0, initial('hits', 100)),
      at(count * 1000, { kind: 'phase', name: 'drain', edge: 'begin' }),
      ...events,
    ],
    Array.from({ length: count }, (_, s) =>
      request({ id: `${s}`, startUs: s * 1e6, endUs: (s + 1) * 1e6 }),
    ),
    (plan) => ({ ...plan, load: { ...plan.load, rate: 1, maxInFlight: 5 } }),
  );

describe('a run that broke nothing', () => {
  test('is undecided with too few requests, of which one that ends with the load counts', () => {
    expect(loadWithoutFault(story(9))).toMatchObject({
      verdict: 'inconclusive',
      signs: [{ kind: 'too-few-before', acknowledged: 9 }],
    });
    expect(loadWithoutFault(story(10))).toBeNull();
  });
  test('is none with a fault', () => {
    expect(loadWithoutFault({ ...story(9), faults: [faultStory()] })).toBeNull();
  });
  test('blames the machine when it stood still for a second', () => {
    const starved = (toUs: number) =>
      loadWithoutFault({ ...story(9), standstills: [{ fromUs: 0, toUs, share: 1 }] })?.starved;
    expect([999_999, 1e6].map(starved)).toEqual([undefined, true]);
  });
});

describe('30 s of load around a fault of half a second', () => {
  const sample = (ms: number, inFlight: number) =>
    at(ms, { kind: 'generator', scheduled: 1, started: 1, maxLagUs: 0, inFlight });
  const judged = (...events: RunEvent[]) =>
    loadFinding(story(30, sample(1000, 1), ...events), faultStory(), {
      parts: [],
      baseUs: 10e6,
      greenUs: 10.5e6,
    });

  test('ten requests before it and one during it are enough', () => {
    expect(judged().verdict).toBe('pass');
    expect(judged().signs).toBeUndefined();
  });
  test('a full generator counts until a second after the load, and its first time is told', () => {
    expect(judged(sample(31_000, 5)).verdict).toBe('inconclusive');
    expect(judged(sample(31_001, 5)).verdict).toBe('pass');
    expect(judged(sample(12_000, 5), sample(13_000, 5)).observed).toContain('open at 12.000 s');
  });
  test('only a pass notes the app that nobody tried', () => {
    const app = at(0, { kind: 'app', own: true, service: 'ours', untried: ['web'] });
    expect(judged(app).note).toContain('--service web');
    expect(judged(app, sample(12_000, 5)).note).toBeUndefined();
  });
});

test('a period without length was not starved', () => {
  expect(starvedIn({ standstills: [] }, 5, 5)).toBe(false);
});

test('the schedule ends with the request that was due last, not with the one that started last', () => {
  const requests = [request({ startUs: 1e6 }), request({ id: 'b', intendedUs: 0, startUs: 2e6 })];
  const events = [{ ...at(0, initial('hits', 100)), seq: 1 }];
  expect(missingRequests(storyOf(events, requests))).toContain('2 of the 41 requests');
});
