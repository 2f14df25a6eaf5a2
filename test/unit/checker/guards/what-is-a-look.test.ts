import { expect, test } from 'vitest';
import { asFarAsLooked } from '../../../../src/checker/guards/population.ts';
import type { EventOf, RunStory } from '../../../../src/checker/run-story.ts';
import type { Span } from '../../../../src/model/duration.ts';
import type { CheckId } from '../../../../src/model/finding.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import type { Expectation } from '../../../../src/topology/topology.ts';
import { worldOf } from '../../topology/replication-world.ts';
import { podState } from '../script-cluster.ts';
import { ipOf } from '../script-plan.ts';
import { at, faultStory, storyOf } from '../small-story.ts';

const told = (id: CheckId, story: RunStory) =>
  asFarAsLooked(story, {
    id,
    verdict: 'pass',
    expected: '',
    observed: 'well',
    evidence: [],
    faultId: 'f1',
  }).observed;

test.each<[name: string, change: Partial<Expectation>, unseen: Span[], words: string]>([
  ['one shard of known servers is enough', {}, [], 'well'],
  ['no shard is not', { shards: [] }, [], 'at a shard before'],
  ['a server without an identity is not known', { ids: new Map() }, [], 'at redis-0 right before'],
  ['nor is one with a stale view', {}, [{ fromUs: 5e6, toUs: 11e6 }], 'at redis-0 right before'],
])('before a fault, %s', (_, change, unseen, words) => {
  const before = worldOf(0);
  const expectation = { ...sentinelTopology.expect(before), ...change };
  const proof = { servers: new Map([['uid-0', unseen]]), pods: [], observer: [] };
  const faults = [faultStory({ before, expectation })];
  expect(told('identity-kept', { ...storyOf([]), faults, proof })).toContain(words);
});

test.each<[id: CheckId, read: Partial<EventOf<'canary'>>, words: string]>([
  ['data-kept', {}, 'well'],
  ['data-kept', { stage: 'after' }, 'nobody looked at c before the fault'],
  ['data-kept', { value: 'other' }, 'nobody looked at c before the fault'],
  ['one-owner', { stage: 'after' }, 'well'],
  ['one-owner', {}, 'nobody looked at c through redis-0'],
  ['one-owner', { stage: 'after', error: 'timeout' }, 'nobody looked at c through redis-0'],
])('%s, when the only read of a canary is %j: %s', (id, read, words) => {
  const events = [
    at(0, { kind: 'pod', part: 'redis', pod: podState(0, ipOf(0)) }),
    at(1000, {
      kind: 'canary',
      purpose: 'canary',
      stage: 'before',
      seed: 'redis-0',
      key: 'c',
      expected: 'v',
      value: 'v',
      owner: null,
      error: null,
      ...read,
    }),
  ];
  expect(told(id, storyOf(events))).toBe(words);
});
