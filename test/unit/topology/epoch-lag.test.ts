import { expect, test } from 'vitest';
import { electionsText } from '../../../src/checker/availability/elections.ts';
import { at, faultStory, noMoments, storyOf } from '../checker/small-story.ts';
import { changed, viewOf, well } from './cluster-world.ts';

test('in a cluster an epoch tells of a failed election only up to the promotion', () => {
  const view = viewOf(
    1,
    changed(1, () => ({ currentEpoch: 9 })),
  );
  const fault = faultStory({ before: well });
  const moments = { ...noMoments, promotedUs: 20e6 };
  const seenAt = (ms: number) =>
    electionsText(storyOf([at(ms, { kind: 'view', view })]), fault, moments, () => true);
  expect(seenAt(20_000)).toContain('one election failed');
  expect(seenAt(20_001)).toBeNull();
});
