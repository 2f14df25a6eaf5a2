import { expect, test } from 'vitest';
import {
  longestGaps,
  refusedBy,
  sparedKeys,
} from '../../../../../src/checker/availability/outage/longest-gaps.ts';
import { victim } from '../../script-plan.ts';
import { faultStory } from '../../small-story.ts';
import { loadOf, secondVictim, silent, span } from './visitors.ts';

/** Goal: a fault excuses the keys of each of its victims, and no others. Method: three shards, silent from 4 s to 22 s. */
const story = loadOf(['hits', 'k1', 'k2'].flatMap((key) => silent(key, 4, 22)));
const targets = [victim, secondVictim];

test('a gap counts up to the moment from which a fault makes its shard refuse writes', () => {
  const full = faultStory({ name: 'maxmemory', targets, releasedUs: 20e6 });
  expect(longestGaps(story, 0, 60e6, refusedBy(story, full))).toEqual([
    { key: 'hits', ...span(4, 10) },
    { key: 'k1', ...span(4, 10) },
    { key: 'k2', ...span(4, 22) },
    { key: null, ...span(4, 10) },
  ]);
});

test('two lost shards spare only the keys of the third', () => {
  expect(sparedKeys(story, faultStory({ name: 'shard-delete', targets }))).toEqual(new Set(['k2']));
});
