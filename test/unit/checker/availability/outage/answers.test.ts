import { expect, test } from 'vitest';
import {
  answersInstead,
  letThrough,
} from '../../../../../src/checker/availability/outage/answers.ts';
import { loadOf, refused, span } from './visitors.ts';

/** Goal: what visitors got in a gap is told of the gap's own key, and a limit on visitors is left out of its length. */
const story = loadOf([
  ...refused('hits', 'http-429', [11, 19]),
  ...refused('hits', 'timeout', [12, 14, 16]),
  ...refused('k1', 'LOADING', [18]),
]);

test.each([
  ['a key are its own', 'hits', 'timeout 3, http-429 2'],
  ['the LoadBalancer are those of all keys', null, 'timeout 3, http-429 2, LOADING 1'],
])('the answers in a gap of %s', (_, key, answers) => {
  expect(answersInstead(story, { key, ...span(10, 20) })).toBe(answers);
});

test('behind a limit a gap lasts from the first other error to the last', () => {
  expect(letThrough(story, { key: 'hits', ...span(10, 20) })).toEqual(span(12, 16));
});
