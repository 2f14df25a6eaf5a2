import { describe, expect, test } from 'vitest';
import { hostStalls } from '../../../../../src/expectations/host-stall.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { sentinelView, unreachable } from '../../../topology/replication-world.ts';
import { at } from '../../small-index.ts';
import { promotionFinding } from '../../verdict/weighed-checks.ts';
import { masterAt, seenAt, sentinelFault, sentinelIndex, unseenMoments } from './sentinel-index.ts';

/** The master is held down from 10 s to 50 s, and nothing is promoted. Times are seconds. */
function judged(events: readonly RunEvent[]) {
  const sorted = events.toSorted((a, b) => a.atUs - b.atUs);
  const gaps = { servers: new Map(), pods: [], observer: [] };
  const run = { ...sentinelIndex(), events: sorted, stalls: hostStalls(sorted), gaps };
  return promotionFinding(run, sentinelFault({ held: true, releaseUs: 50e6 }), {
    target: masterAt(0),
    moments: { ...unseenMoments, stoppedUs: 10e6 },
  });
}

const calm = sentinelView(1, 0);
const tilted = { ...calm, sentinel: { ...(calm.sentinel ?? expect.fail()), tilt: true as const } };
/** The Sentinel in redis-1 gives no answer at these times, and is in TILT a second after each. */
const blocked = (times: readonly number[], error = 'timeout') => [
  seenAt(0, calm),
  ...times.flatMap((second) => [
    seenAt(second * 1000, { ...unreachable(calm), error }),
    seenAt((second + 1) * 1000, tilted),
  ]),
];
const samples = (stalledAt: readonly number[] = []) =>
  Array.from({ length: 60 }, (_, second) =>
    at(second * 1000, {
      kind: 'host',
      cpuPressure: 0,
      steal: 0,
      runDelay: 0,
      loopLagMs: stalledAt.includes(second) ? 1000 : 1,
    }),
  );

describe('a Sentinel in TILT while the master is down', () => {
  test('fails promotion when it blocks repeatedly on a host that keeps running', () => {
    expect(judged([...blocked([12, 22]), ...samples()])).toMatchObject({
      verdict: 'fail',
      observed: expect.stringContaining('TILT mode in redis-1'),
      symptoms: [{ kind: 'tilt', sentinel: 'redis-1' }],
    });
  });

  const paused = at(10_000, {
    kind: 'fault',
    faultId: 'f2',
    name: 'process-pause',
    hold: 'auto',
    stage: 'inject',
    targets: [masterAt(1)],
    predicted: null,
    detail: '',
  });
  const sentinel = { ...masterAt(1), role: 'sentinel', server: calm.uid };
  test.each([
    ['pauses it', { targets: [sentinel] }],
    ['blocks the Sentinels in its pod', { traits: { blocksSentinels: true } }],
  ])('is no host stall under a fault that %s, but is one long after it', (_, change) => {
    const fault = [
      { ...paused, ...change },
      { ...paused, atUs: 12e6, stage: 'released' },
    ] as RunEvent[];
    expect(judged([...fault, ...blocked([12]), ...samples()])).toMatchObject({ verdict: 'fail' });
    expect(hostStalls([...fault, ...blocked([50]), ...samples()])).toHaveLength(1);
  });

  test('holds up a failover, and no other process', () => {
    const events = [...blocked([12]), ...samples()];
    expect(hostStalls(events, 'votes')).toHaveLength(1);
    expect(hostStalls(events, 'processes')).toEqual([]);
  });

  test.each([
    ['the host stalled at the same times', [...blocked([12, 22]), ...samples([11, 12, 21, 22])]],
    ['it blocked only once', [...blocked([12]), ...samples()]],
    ['nothing measured the host', [...blocked([12, 22]), seenAt(59_000, calm)]],
    ['only its connections were closed', [...blocked([12, 22], 'closed'), ...samples()]],
    ['a fault aimed at the server in its pod', [paused, ...blocked([12, 22]), ...samples()]],
  ])('leaves promotion inconclusive when %s', (_, events) => {
    expect(judged(events)).toMatchObject({ verdict: 'inconclusive', starved: true });
  });
});
