import { describe, expect, test } from 'vitest';
import { faultStories } from '../../../../src/checker/fault-stories.ts';
import type { EventOf } from '../../../../src/checker/run-story.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { clusterTopology } from '../../../../src/topology/cluster/cluster.ts';
import { podState } from '../script-cluster.ts';
import { ipOf, plan } from '../script-plan.ts';
import { at } from '../small-story.ts';
import { stage } from './small-plan.ts';

const told = (events: readonly RunEvent[], endUs = 1e6) =>
  faultStories(clusterTopology, events, endUs, plan.faults)[0];

test('the first record of the injection says when it was done and whether the victim is held', () => {
  const records = [stage(20, 'injected', { held: true }), stage(30, 'injected', { held: false })];
  const fault = told([stage(10, 'inject'), ...records]);
  expect(fault).toMatchObject({ injectedUs: 20_000, held: true });
});

test('the state after a fault has nothing from after the last look, even if that is everything', () => {
  const pod = at(5, { kind: 'pod', part: 'redis', pod: podState(0, ipOf(0)) });
  const pods = (endUs: number) => told([pod, stage(10, 'inject')], endUs)?.after.pods.size;
  expect([pods(4999), pods(5000)]).toEqual([0, 1]);
});

describe('a fault without a record of its beginning', () => {
  const phase = (ms: number, change: Partial<EventOf<'phase'>> = {}) =>
    at(ms, { kind: 'phase', name: 'inject', edge: 'begin', ...change });
  test.each([
    ['began with its phase', phase(10, { faultId: 'f1' }), true, 10_000],
    ['began with a phase that names no fault', phase(10), true, 10_000],
    ['began with a phase of the same moment', phase(20), true, 20_000],
    ['did not begin with the phase of another', phase(10, { faultId: 'f2' }), false, 20_000],
    ['did not begin with the end of a phase', phase(10, { edge: 'end' }), false, 20_000],
  ])('%s', (_, event, begun, beginUs) => {
    expect(told([event, stage(20, 'injected')])).toMatchObject({ begun, beginUs });
  });
});
