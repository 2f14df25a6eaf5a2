import { expect, test } from 'vitest';
import { inForceWith, inOrder, isExisting } from '../../../../src/checker/run-story.ts';
import { plan } from '../script-plan.ts';
import { at, faultStory } from '../small-story.ts';
import { inSteps } from './small-plan.ts';

test('a fault is in force with those that it overlaps, each named once', () => {
  const faults = ['f1', 'f2', 'f3'].map((id) => faultStory({ id }));
  const story = { plan: inSteps({}, { overlap: true }, {}), faults };
  const together = faults.map((fault) => inForceWith(story, fault).map(({ id }) => id));
  expect(together).toEqual([['f1', 'f2'], ['f2', 'f1'], ['f3']]);
});

test('a run only looks at an existing set-up if it neither deploys nor breaks it', () => {
  const looks = (existing: boolean, assertOnly: boolean) =>
    isExisting({
      plan: { ...plan, setup: { ...plan.setup, existing }, faults: { ...plan.faults, assertOnly } },
    });
  expect([looks(true, true), looks(true, false), looks(false, true)]).toEqual([true, false, false]);
});

test('events are put in the order of their times', () => {
  const events = [2, 3, 1].map((ms) => at(ms, { kind: 'note', text: '' }));
  expect(inOrder(events).map(({ atUs }) => atUs)).toEqual([1000, 2000, 3000]);
});
