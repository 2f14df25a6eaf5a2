import { expect, test } from 'vitest';
import type { FaultStory } from '../../../../../src/checker/run-story.ts';
import { reignOf } from '../../../../../src/checker/structure/reign.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { emptyWorld } from '../../../../../src/topology/state.ts';
import { sentinelView, serverView, worldOf } from '../../../topology/replication-world.ts';
import { faultStory } from '../../small-story.ts';
import { bareStory, podAt, us, viewAt } from './bare-story.ts';

/** Between 10 s and 100 s redis-1 takes over from redis-0. */
const reign = (events: readonly RunEvent[], change: Partial<FaultStory> = {}) =>
  reignOf(
    bareStory(events),
    faultStory({ before: worldOf(0), after: worldOf(1), ...change }),
    'rkc:r1:client:@mymaster',
  );

test.each(['before', 'after'])('there is no reign without a master %s the fault', (when) => {
  expect(reign([], { [when]: emptyWorld })).toBeNull();
});

test('a new master reigns since the Sentinels name it', () => {
  const named = [0, 1, 2].map((index) => viewAt(15, sentinelView(index, 1)));
  expect(reign([viewAt(14, serverView(1, null)), ...named, podAt(20, 2)])?.sinceUs).toBe(us(15));
});

test('a master that stayed reigns since the fault began', () => {
  expect(reign([podAt(20, 2)], { after: worldOf(0) })?.sinceUs).toBe(us(10));
});

test.each([
  [[9, 10, 20, 30], us(20)],
  [[100], us(100)],
  [[101], undefined],
])('a server is demoted when it first calls itself a replica during the fault: of %j s', (times, demotedUs) => {
  const views = times.map((seconds) => viewAt(seconds, serverView(0, 1)));
  expect(reign([viewAt(11, serverView(0, null)), ...views])?.demoted.get('run-0')).toBe(demotedUs);
});
