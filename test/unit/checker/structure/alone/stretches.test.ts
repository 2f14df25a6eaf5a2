import { expect, test } from 'vitest';
import { stretches } from '../../../../../src/checker/structure/stretches.ts';
import { emptyWorld } from '../../../../../src/topology/state.ts';
import { bareStory, span, toldTopology, unlistedFrom, wrongFrom, wrongs } from './bare-story.ts';

test('a time without a list of pods that lies between two events is a stretch of its own', () => {
  const story = bareStory([wrongFrom(30, 'link')], unlistedFrom(10, 20));
  const parts = stretches(story, span(0, 40), emptyWorld, toldTopology.expect(emptyWorld));
  expect(parts).toMatchObject([
    { ...span(0, 10), violations: [] },
    { ...span(10, 20), violations: [{ code: 'UNKNOWN' }] },
    { ...span(20, 30), violations: [] },
    { ...span(30, 40), violations: [wrongs.link] },
  ]);
});
