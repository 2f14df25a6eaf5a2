import { describe, expect, test } from 'vitest';
import {
  awayOf,
  cutShort,
  refusesAlone,
  silentKeys,
  silentWhileAway,
  victimKeys,
} from '../../../../../src/checker/availability/outage/away.ts';
import { sentinelView } from '../../../topology/replication-world.ts';
import { victim } from '../../script-plan.ts';
import { at, faultStory, noMoments } from '../../small-story.ts';
import { loadOf, refused, secondVictim, served, span } from './visitors.ts';

/**
 * Goal: the edges of the time in which a victim is away, and of what counts as silence in it.
 * Method: a fault at 10 s, the promotion at 20 s, the release at 30 s.
 */
const held = faultStory({ held: true, releaseUs: 30e6 });
const ofTwo = { ...held, targets: [victim, secondVictim] };
const away = span(20, 30);

describe('a victim is away', () => {
  test.each([
    ['from the promotion to the release', held, 20e6, away],
    ['for no time when both come at once', held, 30e6, span(30, 30)],
    ['never when the release comes first', held, 30e6 + 1, null],
    ['never without a promotion', held, null, null],
    ['never without a hold', { ...held, held: false }, 20e6, null],
    ['never without a release', { ...held, releaseUs: null }, 20e6, null],
  ])('%s', (_, fault, promotedUs, wanted) => {
    expect(awayOf({ events: [] }, fault, { ...noMoments, promotedUs })).toEqual(wanted);
  });

  test.each([
    ['until a new pod of any victim first answers', [24, 26], 24],
    ['whatever answered as the fault began', [10], 30],
  ])('%s', (_, seconds, until) => {
    const view = { ...sentinelView(0, 0), pod: victim.pod, uid: 'new' };
    const events = seconds.map((second) => at(second * 1000, { kind: 'view', view }));
    expect(awayOf({ events }, ofTwo, { ...noMoments, promotedUs: 20e6 })).toEqual(span(20, until));
  });

  test('long enough when at most 250 ms of the planned 400 ms are missing', () => {
    expect(cutShort(loadOf([]), held, span(20, 20.15))).toBeNull();
    expect(cutShort(loadOf([]), held, span(20, 20.149))).toContain('released 149ms after');
  });
});

test('the keys of two victims are those of either shard', () => {
  const story = loadOf(['hits', 'k1', 'k2'].flatMap((key) => served(key, [1])));
  expect(victimKeys(story, ofTwo)).toEqual(['hits', 'k1']);
});

test('a shard is silent only if none of its keys is served up to the release', () => {
  const keys = (second: number) =>
    silentKeys(loadOf([...served('hits', [1]), ...served('k0', [second])]), held, away);
  expect(keys(30)).toEqual([]);
  expect(keys(30.001)).toEqual(['hits', 'k0']);
});

test.each([
  ['to blame when the observer is never served again', 10e6, null, ['hits']],
  ['to blame when the observer is served only at the release', 10e6, 30e6, ['hits']],
  ['not to blame when the observer is served before the release', 10e6, 30e6 - 1, []],
  ['not to blame when the observer saw no outage', null, null, []],
])('a silent shard is %s', (_, lastAckUs, firstAckUs, keys) => {
  const moments = { promotedUs: 20e6, lastAckUs, firstAckUs };
  expect(silentWhileAway(loadOf(served('hits', [1])), held, moments, away)).toEqual(keys);
});

test.each([
  ['five refusals, both ends of the time included', [20, 21, 22, 23, 30], true],
  ['no fewer', [20, 21, 22, 23], false],
  ['none that come later', [20, 21, 22, 23, 30.001], false],
])('a master that needs a replica shows by %s', (_, seconds, wanted) => {
  expect(refusesAlone(loadOf(refused('hits', 'NOREPLICAS', seconds)), ['hits'], away)).toBe(wanted);
});
