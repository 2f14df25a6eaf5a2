import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { unjudgedFlags } from '../../../src/checker/structure/unknown-flags.ts';
import { topologyOf } from '../../../src/topology/catalogue.ts';
import { indexedFault, runIndexOf } from '../checker/small-index.ts';
import { judged } from './cluster.ts';
import { allSay, cluster, listing, sentinels } from './states.ts';

/** Goal: a flag of a later release is a doubt, which neither fails a set-up nor clears one. */
const flagsIn = (world, flag) =>
  JSON.parse(JSON.stringify([...world]), (key, value) =>
    key === 'flags' ? [...value, flag] : value,
  );
const withFlag = (world, flag) => ({
  ...world,
  views: new Map(flagsIn(world.views, flag)),
  sentinels: new Map(flagsIn(world.sentinels, flag)),
});
const answerOf = async (world) => (await judged(world)).redises[0].failover.answer;
const flag = fc.stringMatching(/^x[a-z_]{1,8}$/);

test.each([
  ['healthy Sentinels', 'sentinel', sentinels, sentinels, 'yes', 'unread'],
  [
    'a master that is down',
    'sentinel',
    sentinels,
    allSay(() => ({ flags: ['master', 's_down'], replicas: [] })),
    'no',
    'no',
  ],
  ['a healthy Cluster', 'cluster', cluster, cluster, 'yes', 'unread'],
  [
    'a failed replica',
    'cluster',
    cluster,
    listing([0, 1, 2, 3, 4, 5], (one) => ({ ...one, flags: [...one.flags, 'fail'] })),
    'no',
    'no',
  ],
])('an unknown flag beside %s', async (_, name, healthy, world, before, after) => {
  const topology = topologyOf(name);
  const violations = (one) =>
    topology.violations(one, topology.expect(healthy)).map(({ code }) => code);
  expect(await answerOf(world)).toBe(before);
  const property = fc.property(flag, async (added) => {
    expect(await answerOf(withFlag(world, added))).toBe(after);
    expect(violations(withFlag(world, added))).toEqual(violations(world));
  });
  await fc.assert(property, { seed: 157, numRuns: 5 });
});

test('a run names an unknown flag as not judged', () => {
  const namesIn = (after) =>
    unjudgedFlags({ ...runIndexOf([]), faults: [indexedFault({ after })] }).map(
      ({ subject }) => subject.name,
    );
  expect(namesIn(sentinels)).toEqual([]);
  expect(namesIn(withFlag(sentinels, 'drained'))).toEqual(['the flag drained']);
});
