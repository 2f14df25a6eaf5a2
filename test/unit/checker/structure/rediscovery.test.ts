import { describe, expect, test } from 'vitest';
import { convergenceFindings, recoveryOf } from '../../../../src/checker/structure/convergence.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { SentinelMaster } from '../../../../src/model/view.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import { sentinelView, worldOf } from '../../topology/replication-world.ts';
import { indexedFault } from '../small-index.ts';
import { bareIndex, viewAt } from './bare-index.ts';

/** All is well from 10 s to the end at 100 s, except for what the events say. Times are seconds. */
function judged(events: readonly RunEvent[]) {
  const before = worldOf();
  const fault = indexedFault({
    before,
    after: before,
    expectation: sentinelTopology.expect(before),
  });
  const run = bareIndex(events, { topology: sentinelTopology });
  const findings = convergenceFindings(run, fault, recoveryOf(run, fault));
  const of = (check: string) => findings.find(({ id }) => id === check);
  return { ghosts: of('no-ghosts'), agree: of('sentinels-agree') };
}

const lists = (index: number, change: Partial<SentinelMaster>, from: number, to?: number) => [
  viewAt(from, sentinelView(index, 0, change)),
  ...(to === undefined ? [] : [viewAt(to, sentinelView(index, 0))]),
];
const nobody = { replicas: [], sentinels: [] };
const peers = sentinelView(1, 0).sentinel?.masters[0]?.sentinels ?? [];

describe('SENTINEL RESET after the recovery', () => {
  test('passes with a warning when the Sentinel rediscovers all its peers', () => {
    const passed = {
      verdict: 'pass',
      risks: [{ id: 'sentinel-reset', message: expect.stringContaining('SENTINEL RESET') }],
    };
    expect(judged(lists(1, nobody, 40, 50))).toMatchObject({ ghosts: passed, agree: passed });
  });

  test('gives each Sentinel its own time', () => {
    const inTurn = [0, 1, 2].flatMap((i) => lists(i, nobody, 40 + 9 * i, 50 + 9 * i));
    expect(judged(inTurn).ghosts?.verdict).toBe('pass');
  });

  test.each([
    ['takes longer than a rediscovery', 53],
    ['never finds them', undefined],
  ])('fails when the Sentinel %s', (_, to) => {
    expect(judged(lists(1, nobody, 40, to)).ghosts?.verdict).toBe('fail');
  });

  test('is inconclusive when the run ends during the rediscovery', () => {
    expect(judged(lists(1, nobody, 92)).ghosts).toMatchObject({
      verdict: 'inconclusive',
      observed: expect.stringContaining('the run ended before all were found'),
    });
  });
});

test('a stale Sentinel that is listed for as long is a relapse', () => {
  const stale = { ip: '10.9.9.9', port: 26379, runId: 'old', flags: ['s_down', 'sentinel'] };
  expect(judged(lists(1, { sentinels: [...peers, stale] }, 40, 50)).ghosts?.verdict).toBe('fail');
});

test('peers that are listed but down for as long are a relapse', () => {
  const down = peers.map((peer) => ({ ...peer, flags: ['s_down', 'sentinel'] }));
  expect(judged(lists(1, { sentinels: down }, 40, 50)).agree?.verdict).toBe('fail');
});
