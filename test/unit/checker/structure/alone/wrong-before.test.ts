import { expect, test } from 'vitest';
import { type RunStory, worldAt } from '../../../../../src/checker/run-story.ts';
import { wrongBefore } from '../../../../../src/checker/structure/wrong-before.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { sentinelTopology } from '../../../../../src/topology/replication/replication.ts';
import { emptyWorld } from '../../../../../src/topology/state.ts';
import type { Topology } from '../../../../../src/topology/topology.ts';
import { serverView, unreachable } from '../../../topology/replication-world.ts';
import {
  bareStory,
  existingPlan,
  phaseAt,
  podAt,
  toldTopology,
  us,
  viewAt,
  wrongFrom,
} from './bare-story.ts';

function judged(events: readonly RunEvent[], change: Partial<RunStory> = {}) {
  const story = bareStory(events, change);
  return wrongBefore(story, worldAt(story.events, us(50)), us(50));
}

test('the lack of any shard is lasting as soon as there is a pod', () => {
  const topology = { ...toldTopology, expect: () => sentinelTopology.expect(emptyWorld) };
  expect(judged([], { topology })?.lasting).toBe(false);
  expect(judged([podAt(0, 0)], { topology })?.lasting).toBe(true);
});

test('the set-up was whole until the last time under load that something went wrong', () => {
  const events = [
    phaseAt(10, 'load-before'),
    wrongFrom(20, 'link'),
    wrongFrom(30),
    wrongFrom(40, 'link'),
  ];
  expect(judged(events)?.wholeUntilUs).toBe(us(40));
});

test.each([
  ['link', false],
  ['slots', true],
  ['gone', true],
  ['unready', true],
] as const)('of an existing set-up, absent pods count, and what no standing check reports: %s, %s', (name, counts) => {
  expect(judged([wrongFrom(0, name)], { plan: existingPlan }) !== null).toBe(counts);
});

test('a pod that cannot be asked is expected to be who it last was up to the fault', () => {
  let expected: unknown;
  const topology: Topology = {
    ...toldTopology,
    identityOf: ({ server }) => server?.runId ?? null,
    violations: (_, { ids }) => {
      expected = [...ids];
      return [];
    },
  };
  const view = (run: number) => ({ ...serverView(run, null), pod: 'redis-0', uid: 'uid-0' });
  judged(
    [
      podAt(0, 0),
      podAt(0, 1),
      viewAt(1, view(0)),
      viewAt(50, view(1)),
      viewAt(50, unreachable(view(1))),
      viewAt(51, view(2)),
    ],
    { topology },
  );
  expect(expected).toEqual([['redis-0', 'run-1']]);
});
