import { expect, test } from 'vitest';
import { servedAgain } from '../../../../../src/checker/availability/outage/served-again.ts';
import { faultStory } from '../../small-story.ts';
import { loadOf, served, still, us } from './visitors.ts';

/** Goal: an app has 15 s of a running machine to find a master that takes writes again, here from 20 s on. */
test.each([
  ['no time is left to look', served('hits', [20]), 20, [], undefined],
  ['the victim has no key', served('k1', [21]), 40, [], undefined],
  ['served in the last moment', served('hits', [25]), 25, [], 'pass'],
  ['not served for 15 s', served('hits', [1]), 35, [], 'fail'],
  ['not served for less', served('hits', [1]), 34.999, [], undefined],
  ['not served for 15 s with a standstill', served('hits', [1]), 35, [still(21, 22)], undefined],
  [
    'the last key is served after 15 s',
    [...served('hits', [21]), ...served('k0', [35])],
    40,
    [],
    'fail',
  ],
  ['served after 15 s with a standstill', served('hits', [35]), 40, [still(21, 22)], 'pass'],
])('the verdict on a master’s return: %s', (_, requests, until, standstills, verdict) => {
  const story = { ...loadOf(requests), standstills };
  expect(servedAgain(story, faultStory(), { firstAckUs: 20e6 }, us(until))?.verdict).toBe(verdict);
});
