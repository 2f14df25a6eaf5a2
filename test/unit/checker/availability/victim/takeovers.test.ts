import { expect, test } from 'vitest';
import { takeovers } from '../../../../../src/checker/availability/takeovers.ts';
import type { FaultTarget } from '../../../../../src/model/fault.ts';
import { sentinelTopology } from '../../../../../src/topology/replication/replication.ts';
import { sentinelView, serverView } from '../../../topology/replication-world.ts';
import { masterAt, seenAt, sentinelFault } from './sentinel-index.ts';

/** Goal: which demotions of redis-0 no fault explains. The load begins at 5 s. */
const count = (ms: number, targets: readonly FaultTarget[], topology = sentinelTopology) =>
  takeovers({
    events: [seenAt(0, serverView(0, null)), seenAt(ms, serverView(0, 1))],
    faults: [sentinelFault({ targets })],
    topology,
    load: { fromUs: 5e6, toUs: 200e6 },
  }).length;

test.each([
  ['before the load', 0, 4999],
  ['as the load begins', 1, 5000],
  ['as its fault begins', 0, 10_000],
  ['as its fault ends', 0, 100_000],
  ['after its fault', 1, 100_001],
])('one of two victims is demoted %s: %s unexplained', (_, expected, ms) => {
  expect(count(ms, [masterAt(0), masterAt(2)])).toBe(expected);
});

test('a victim is known by the name of its pod or by its identity', () => {
  expect(count(20_000, [masterAt(2)])).toBe(1);
  expect(count(20_000, [masterAt(2)], { ...sentinelTopology, isTarget: () => true })).toBe(0);
  expect(count(20_000, [masterAt(0)], { ...sentinelTopology, isTarget: () => false })).toBe(0);
});

test('nothing is taken over from a master that served nothing', () => {
  expect(count(20_000, [], { ...sentinelTopology, serves: () => false })).toBe(0);
});

test('a master that says so before its successor does is not replaced by its own promotion', () => {
  const events = [
    seenAt(0, serverView(1, 0)),
    seenAt(15_000, serverView(1, null)),
    seenAt(90_000, serverView(1, 2)),
  ];
  const load = { fromUs: 5e6, toUs: 200e6 };
  expect(takeovers({ events, faults: [], topology: sentinelTopology, load })).toMatchObject([
    { fromUs: 90e6 },
  ]);
});

test.each([
  ['without Sentinels', [], undefined],
  ['that no Sentinel had marked as down', [['master']], true],
  ['that a Sentinel had marked as down', [['master'], ['master', 's_down']], undefined],
])('tells the takeover of a master %s', (_, seen, isUnmarked) => {
  const events = [
    seenAt(0, serverView(0, null)),
    ...seen.map((flags, at) => seenAt(18_000 + at, sentinelView(1, 0, { flags }))),
    seenAt(20_000, serverView(0, 1)),
  ];
  const load = { fromUs: 5e6, toUs: 200e6 };
  const [found] = takeovers({ events, faults: [], topology: sentinelTopology, load });
  expect([found.pod, found.isUnmarked]).toEqual(['redis-0', isUnmarked]);
});
