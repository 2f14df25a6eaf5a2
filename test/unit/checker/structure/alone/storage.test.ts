import { describe, expect, test } from 'vitest';
import type { EventOf, RunStory } from '../../../../../src/checker/run-story.ts';
import { storageOf } from '../../../../../src/checker/structure/storage.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { emptyWorld } from '../../../../../src/topology/state.ts';
import { faultStory, initial, request, storyOf } from '../../small-story.ts';
import { bareStory, toldTopology, us } from './bare-story.ts';

/** A fault at 10 s strikes the whole shard, whose volumes are said to be gone: only data can prove otherwise. */
const fault = faultStory({
  expectation: toldTopology.expect(emptyWorld),
  targets: faultStory().targets.flatMap((target) =>
    ['a', 'b'].map((nodeId) => ({ ...target, nodeId })),
  ),
});
const contradiction = (story: RunStory) =>
  storageOf({
    ...story,
    faults: [fault],
    covers: () => true,
    topology: { ...toldTopology, storage: () => 'no' },
  }).ofKey('lost');

test.each([
  ['before the fault proves', us(10) - 1, 'sure'],
  ['as the fault began does not prove', us(10), null],
])('a surviving write of another key acknowledged %s that the storage outlived it', (_, endUs, expected) => {
  const events: RunEvent[] = [
    { atUs: 0, ...initial('lost', 1) },
    { atUs: 0, kind: 'ledger', key: 'hits', owner: 'a', offset: 0, entries: ['a'], last: true },
  ];
  expect(contradiction(storyOf(events, [request({ endUs })]))).toBe(expected);
});

describe('the storage outlived the fault', () => {
  const read = (stage: 'before' | 'after', change: Partial<EventOf<'canary'>> = {}): RunEvent => ({
    atUs: 0,
    kind: 'canary',
    purpose: 'canary',
    stage,
    seed: 'redis-0',
    key: 'bird',
    expected: 'x',
    value: 'x',
    owner: null,
    error: null,
    ...change,
  });
  const twice = (change: Partial<EventOf<'canary'>>) => [
    read('before', change),
    read('after', change),
  ];
  test('if a canary is the same before and after it', () => {
    expect(contradiction(bareStory(twice({})))).toBe('sure');
  });
  test.each([
    ['was read only before', [read('before')]],
    ['was read only afterwards', [read('after')]],
    ['changed', [read('before'), read('after', { value: 'y' })]],
    ['has the value of another one', [read('before'), read('after', { key: 'other' })]],
    ['was never there', twice({ value: null })],
    ['is a counter', twice({ purpose: 'counter' })],
  ])('not for a key that %s', (_, reads) => {
    expect(contradiction(bareStory(reads))).toBeNull();
  });
});
