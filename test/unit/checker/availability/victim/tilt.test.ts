import { describe, expect, test } from 'vitest';
import type { RunEvent } from '../../../../../src/model/event.ts';
import { hostStalls } from '../../../../../src/rules/host-stall.ts';
import { sentinelView, unreachable } from '../../../topology/replication-world.ts';
import { at } from '../../small-index.ts';
import { promotionFinding } from '../../verdict/weighed-checks.ts';
import { masterAt, seenAt, sentinelFault, sentinelIndex, unseenMoments } from './sentinel-index.ts';

/** The master is held down from 10 s to 50 s, and nothing is promoted. Times are seconds. */
function judged(events: readonly RunEvent[]) {
  const sorted = events.toSorted((a, b) => a.atUs - b.atUs);
  const coverage = { servers: new Map(), pods: [], observer: [] };
  const run = { ...sentinelIndex(), events: sorted, stalls: hostStalls(sorted), coverage };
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
  test.each([
    ['the host stalled at the same times', [...blocked([12, 22]), ...samples([11, 12, 21, 22])]],
    ['it blocked only once', [...blocked([12]), ...samples()]],
    ['nothing measured the host', [...blocked([12, 22]), seenAt(59_000, calm)]],
    ['only its connections were closed', [...blocked([12, 22], 'closed'), ...samples()]],
    ['a fault of ours aimed at it', [paused, ...blocked([12, 22]), ...samples()]],
  ])('leaves promotion inconclusive when %s', (_, events) => {
    expect(judged(events)).toMatchObject({ verdict: 'inconclusive', starved: true });
  });
});
