import { describe, expect, test } from 'vitest';
import { promotionFinding } from '../../../../../src/checker/availability/promotion.ts';
import type { FaultStory, RunStory } from '../../../../../src/checker/run-story.ts';
import { podOf, serverView, unreachable } from '../../../topology/replication-world.ts';
import { at } from '../../small-story.ts';
import { masterAt, seenAt, sentinelFault, sentinelStory, unseenMoments } from './sentinel-story.ts';

/** Goal: the edges of `promotion`, for a master that is gone or silent from 10 s on. */
const judged = (story: RunStory, fault: Partial<FaultStory>, promotedUs: number | null = null) =>
  promotionFinding(story, sentinelFault(fault), {
    target: masterAt(0),
    moments: { ...unseenMoments, stoppedUs: 10e6, promotedUs },
  });
const standstills = [{ fromUs: 11e6, toUs: 15e6, share: 1 }];
const anew = { ...serverView(7, null), pod: 'redis-0', uid: 'uid-0' };
const back = sentinelStory([seenAt(20_000, anew), seenAt(60_000, anew)]);

test('a deleted pod was away until its first answer', () => {
  expect(judged(back, {})?.observed).toContain('away for 10.0s');
});

describe('a paused master whose container is started again', () => {
  const paused = { name: 'process-pause', held: true } as const;
  test('was silent until the first answer of the new process', () => {
    expect(judged(back, paused)?.observed).toContain('started again 10.0s after the fault');
  });
  test('was replaced if the promotion is seen at the same moment', () => {
    expect(judged(back, paused, 20e6)?.observed).toBe('promoted 10.0s after the fault');
  });
  test('did not have to be replaced while the machine stood still', () => {
    expect(judged(back, paused)?.verdict).toBe('inconclusive');
    expect(judged({ ...back, standstills }, paused)?.verdict).toBe('pass');
  });
});

describe('a master that is held just as long as a failed election takes', () => {
  const held = { held: true, releaseUs: 37e6 };
  const proof = { servers: new Map(), pods: [], observer: [] };
  const story = { ...sentinelStory(), proof };
  test('a promotion at its very exit is earlier than predicted', () => {
    expect(judged(story, held, 10e6)?.note).toContain('outside the predicted');
  });
  test('no promotion fails, unless the machine stood still', () => {
    expect(judged(story, held)?.verdict).toBe('fail');
    expect(judged({ ...story, standstills }, held)).toMatchObject({
      verdict: 'inconclusive',
      starved: true,
    });
  });
  test('no promotion decides nothing if nobody looked at the pods', () => {
    const blind = { ...story, proof: { ...proof, pods: [{ fromUs: 30e6, toUs: 40e6 }] } };
    expect(judged(blind, held)?.verdict).toBe('inconclusive');
  });
  test.each([
    ['as a replica a second later was only slow', 38_000, serverView(1, 0), 'fail'],
    ['as a master may have taken over', 38_000, serverView(1, null), 'inconclusive'],
    ['only much later may have taken over', 50_000, serverView(1, 0), 'inconclusive'],
  ])('a silent survivor that answers %s', (_, ms, view, verdict) => {
    const events = [
      at(0, { kind: 'pod', part: 'redis', pod: podOf(1) }),
      seenAt(1, serverView(1, 0)),
      seenAt(36_000, unreachable(serverView(1, 0))),
      seenAt(ms, view),
    ];
    const looked = { ...proof, servers: new Map([['uid-1', []]]) };
    expect(judged({ ...sentinelStory(events), proof: looked }, held)?.verdict).toBe(verdict);
  });
  test('only survivors have to be heard, and none of several victims', () => {
    const pods = [0, 1, 2].map((i) => at(0, { kind: 'pod', part: 'redis', pod: podOf(i) }));
    const two = { ...held, targets: [masterAt(0), masterAt(1, { role: 'slave' })] };
    expect(judged({ ...sentinelStory(pods), proof }, two)?.observed).toContain(
      'nobody heard from redis-2 then',
    );
  });
});
