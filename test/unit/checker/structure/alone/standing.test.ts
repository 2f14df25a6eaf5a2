import { expect, test } from 'vitest';
import type { RunStory } from '../../../../../src/checker/run-story.ts';
import { standingFindings } from '../../../../../src/checker/structure/standing.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { bareStory, existingPlan, phaseAt, toldTopology, us, wrongFrom } from './bare-story.ts';

const judged = (events: readonly RunEvent[], change: Partial<RunStory> = {}) =>
  standingFindings(bareStory(events, { plan: existingPlan, ...change }))[0];

test.each([
  ['is right throughout', [phaseAt(80, 'window')], 'pass', 'right for all of 20.0s'],
  ['becomes right', [wrongFrom(0, 'link'), wrongFrom(3)], 'pass', 'green after 3.0s'],
  ['stays wrong', [wrongFrom(0, 'link', 'gone')], 'fail', 'there is no live pod REP'],
  [
    'is hardly watched',
    [phaseAt(98, 'window')],
    'inconclusive',
    'green, but watched for only 2.0s of it before the run ended',
  ],
])('the verdict and the words for an existing set-up that %s', (_, events, verdict, observed) => {
  expect(judged(events)).toMatchObject({ verdict, observed });
});

test('without phases the look begins with the run, and 5 s are enough', () => {
  expect(judged([], { endUs: us(5) })?.verdict).toBe('pass');
});

test.each([
  ['applies is judged', true, [], 'pass'],
  ['does not apply is left out', false, [], undefined],
  ['does not apply is judged once it is violated', false, [wrongFrom(50, 'link')], 'fail'],
])('a check that %s', (_, applies, events, verdict) => {
  const checks = toldTopology.checks.map((check) => ({ ...check, applies: () => applies }));
  expect(judged(events, { topology: { ...toldTopology, checks } })?.verdict).toBe(verdict);
});
