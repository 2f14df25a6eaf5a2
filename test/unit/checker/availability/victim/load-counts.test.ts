import { expect, test } from 'vitest';
import { loadCounts } from '../../../../../src/checker/availability/load-counts.ts';
import { request } from '../../small-story.ts';
import { sentinelFault, sentinelStory } from './sentinel-story.ts';

/** Of a fault from 10 to 100 s that is over at 20 s, with 40 requests a second for one key. */
const counts = (...startsUs: number[]) => {
  const operations = startsUs.map((us) => request({ id: `${us}`, startUs: us, endUs: us }));
  return loadCounts(sentinelStory([], operations), sentinelFault(), {
    parts: [],
    baseUs: 10e6,
    greenUs: 20e6,
  });
};

test('the only key has the whole schedule', () => {
  expect(counts(0, 50e6).during).toMatchObject({ scheduled: 400, victimsScheduled: 400 });
});

test('requests after the recovery count up to the very end of the fault', () => {
  expect(counts(20e6 - 1, 20e6, 100e6, 100e6 + 1).after).toBe(2);
});

test('a request that started after the end does not count, even if its clock went back', () => {
  const story = sentinelStory([], [request({ startUs: 101e6, endUs: 99e6 })]);
  expect(loadCounts(story, sentinelFault(), { parts: [], baseUs: 10e6, greenUs: 20e6 }).after).toBe(
    0,
  );
});
