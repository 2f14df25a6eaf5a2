import { expect, test } from 'vitest';
import { withOpenEnd } from '../../../../../src/checker/availability/outage/open-end.ts';
import type { Operation } from '../../../../../src/model/operation.ts';
import { faultStory } from '../../small-story.ts';
import { loadOf, passed, refused, served } from './visitors.ts';

/** Goal: the edges of an outage that is not over when the load ends. Method: errors in its last second. */
const last = faultStory();
const five = refused('hits', 'timeout', [59.1, 59.2, 59.3, 59.4, 59.5]);
const judged = (requests: readonly Operation[], finding = passed, fault = last) =>
  withOpenEnd({ ...loadOf(requests), faults: [last] }, fault, finding);

test.each([
  ['five failures in more than 2 s', 'inconclusive', [...served('hits', [57.999]), ...five]],
  ['five failures in 2 s', 'pass', [...served('hits', [58]), ...five]],
  ['four failures', 'pass', refused('hits', 'timeout', [50, 52, 54, 56])],
  ['an acknowledgement in its last moment', 'pass', [...served('hits', [50, 60]), ...five]],
  ['no request made', 'pass', []],
])('a load that ends with %s: %s', (_, verdict, requests) => {
  expect(judged(requests)?.verdict).toBe(verdict);
});

test('a red finding and that of an earlier fault stay as they are', () => {
  const open = [...served('hits', [50]), ...five];
  const red = { ...passed, verdict: 'fail' } as const;
  expect(judged(open, red)).toBe(red);
  expect(judged(open, passed, faultStory({ id: 'f0' }))).toBe(passed);
});

test('the key that has waited longest is named first, with its time', () => {
  expect(judged([...served('hits', [55]), ...served('k1', [50]), ...five])?.observed).toContain(
    'no request for k1, hits had been served for 10.0s',
  );
});
