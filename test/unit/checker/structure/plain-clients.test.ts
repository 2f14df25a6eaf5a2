import { describe, expect, test } from 'vitest';
import type { IndexedFault, RunIndex } from '../../../../src/checker/run-index.ts';
import {
  connectionShortfall,
  withPlainClients,
} from '../../../../src/checker/structure/plain-clients.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { Finding } from '../../../../src/model/verdict/finding.ts';
import { sentinelTopology as topology } from '../../../../src/topology/replication/replication.ts';
import { sentinelView, serverView, worldOf } from '../../topology/replication-world.ts';

/**
 * Goal: test the checks for clients that use a fixed address: writes to a replaced master, and where the clients
 * end up. Method: redis-0 is cut off at 10 s, redis-1 takes over at 15 s, all is healthy at 30 s, the end is at 50 s.
 */
const s = 1_000_000;
const at = (seconds: number, view: ReturnType<typeof serverView>): RunEvent => ({
  atUs: seconds * s,
  kind: 'view',
  view,
});
const takeover = (seconds: number) => [
  at(seconds - 0.1, serverView(1, null)),
  ...[0, 1, 2].map((index) => at(seconds, sentinelView(index, 1))),
];

interface Stretch {
  readonly from: number;
  readonly to: number;
  readonly server: 0 | 1 | 2 | null;
  readonly error?: string;
  readonly stays?: boolean;
}

/** Answers alike for so long, a line a second, five in each. */
const answers = ({ from, to, server, error, stays = false }: Stretch): RunEvent[] =>
  Array.from({ length: Math.round(to - from) }, (_, second) => ({
    atUs: (from + second + 1) * s - 1,
    kind: 'client',
    address: 'redis-proxy:6379',
    key: 'rkc:r1:client:@mymaster',
    stays,
    server: server === null ? null : `run-${server}`,
    error: error ?? null,
    count: 5,
    forUs: s - 2,
  }));
const well = [
  { from: 0, to: 10, server: 0 },
  { from: 10, to: 15, server: null, error: 'timeout' },
  { from: 15, to: 50, server: 1 },
] as const;

const passing: Finding[] = (['single-master', 'endpoint-follows-master'] as const).map((id) => ({
  id,
  verdict: 'pass',
  expected: '',
  observed: 'green',
  evidence: [],
  faultId: 'f1',
}));

function judged(
  stretches: readonly Stretch[],
  {
    fencedAfterMs = null,
    recoveredUs = 30 * s,
    findings = passing,
    stalls = [],
    takenOverS = 15,
    more = [],
  }: {
    readonly more?: readonly RunEvent[];
    readonly takenOverS?: number;
    readonly fencedAfterMs?: number | null;
    readonly recoveredUs?: number | null;
    readonly findings?: readonly Finding[];
    readonly stalls?: RunIndex['stalls'];
  } = {},
) {
  const snapshot = {
    kind: 'snapshot',
    stage: 'before',
    faultId: 'f1',
    uid: 'uid-0',
    fencedAfterMs,
  };
  const events = [
    { atUs: 9 * s, ...snapshot } as RunEvent,
    ...takeover(takenOverS),
    at(takenOverS + 13, serverView(0, 1)),
    ...stretches.flatMap(answers),
    ...more,
  ].sort((a, b) => a.atUs - b.atUs);
  const fault = {
    id: 'f1',
    beginUs: 10 * s,
    endUs: 50 * s,
    before: worldOf(0),
    after: worldOf(1),
    targets: [{ uid: 'uid-0' }],
  } as unknown as IndexedFault;
  const run = { events, topology, stalls } as unknown as RunIndex;
  const result = withPlainClients(run, fault, recoveredUs, findings);
  const of = (id: Finding['id']) => result.find((finding) => finding.id === id);
  const shortfall = () => connectionShortfall(run, fault, recoveredUs ?? 0);
  return {
    endpoint: of('endpoint-follows-master'),
    single: of('single-master'),
    result,
    shortfall,
  };
}

test('an address without an answer before the fault is only a note', () => {
  const { single, endpoint } = judged([{ from: 0, to: 50, server: null, error: 'closed' }]);
  expect(single?.verdict).toBe('pass');
  expect(single?.note).toContain(
    'no server answered at redis-proxy:6379 before the fault (closed)',
  );
  expect(endpoint).toEqual(passing[1]);
});

test.each([
  ['fails if the user named it', { service: 'redis-proxy' }, 50, 'fail'],
  [
    'is inconclusive if the run chose it',
    { service: 'redis-proxy', isProxy: true },
    50,
    'inconclusive',
  ],
  ['is not judged if the load takes another path', { service: 'redis' }, 50, 'pass'],
  ['passes if that ends before the fault', { service: 'redis-proxy' }, 8, 'pass'],
  ['passes then too if the run chose it', { service: 'redis-proxy', isProxy: true }, 8, 'pass'],
])('a proxy that also leads to a replica %s', (_, load, to, verdict) => {
  const more = [{ atUs: 0, kind: 'service-clients', clients: [], ...load } as RunEvent];
  const { endpoint } = judged([...well, { from: 0, to, server: 2, error: 'READONLY' }], { more });
  expect(endpoint?.verdict).toBe(verdict);
});

describe('new connections', () => {
  test('are waited for while they are too few, unless they are refused or have failed', () => {
    const few = [well[0], well[1], { from: 15, to: 35, server: 1 }] as const;
    expect(judged(few).shortfall()).toContain('only 10 new connections');
    expect(judged(well).shortfall()).toBeNull();
    expect(judged([...few, { from: 16, to: 25, server: 0 }]).shortfall()).toBeNull();
    const dead = judged([well[0], { from: 10, to: 50, server: null, error: 'closed' }]);
    expect([dead.endpoint?.verdict, dead.shortfall()]).toEqual(['inconclusive', null]);
  });
  test('that all reach the current master pass', () => {
    const { endpoint, single } = judged(well);
    expect(endpoint?.verdict).toBe('pass');
    expect(endpoint?.evidence[0]).toContain('redis-proxy:6379 after the recovery, all to redis-1');
    expect(single).toEqual(passing[0]);
  });
  test('a write that waited for a paused master to wake is one, not all the time that it waited', () => {
    const [line] = answers({ from: 27, to: 28, server: 0, stays: true });
    const waited = (forUs: number) =>
      judged(well, { more: [{ ...line, count: 5, forUs } as RunEvent] }).single?.verdict;
    expect(waited(18 * s)).toBe('pass');
    expect(waited(2.5 * s)).toBe('pass');
    expect(waited(2 * s)).toBe('pass');
    const takes = { from: 16, to: 28, server: 0, stays: true } as const;
    expect(judged([...well, takes]).single?.verdict).toBe('fail');
  });
  test('that write to a replaced master fail', () => {
    const split = [...well, { from: 16, to: 25, server: 0 } as const];
    const { endpoint } = judged(split);
    expect(endpoint?.verdict).toBe('fail');
    expect(endpoint?.observed).toContain('redis-0 acknowledged writes for 9');
    expect(endpoint?.symptoms).toMatchObject([{ kind: 'wrote-to-old-master', stays: false }]);
    // as long as a fence may let it, or as short as what was under way
    expect(judged(split, { fencedAfterMs: 10_000 }).endpoint?.verdict).toBe('pass');
    expect(judged([...well, { from: 16, to: 17, server: 0 }]).endpoint?.verdict).toBe('pass');
    const stalls = [{ fromUs: 16 * s, toUs: 25 * s, share: 1 }];
    expect(judged(split, { stalls }).endpoint?.verdict).toBe('inconclusive');
    const toTheEnd = [...well, { from: 16, to: 28, server: 0 } as const];
    expect(judged(toTheEnd, { stalls }).endpoint?.verdict).toBe('fail');
  });
  test('that it refuses lose nothing, but may get old data: a warning', () => {
    const { endpoint } = judged([...well, { from: 16, to: 25, server: 0, error: 'NOREPLICAS' }]);
    expect(endpoint?.verdict).toBe('pass');
    expect(endpoint?.risks).toEqual([
      { id: 'stale-reads', message: expect.stringContaining('may get old data') },
    ]);
  });
  test('that reach the new master late, though by the end, are a warning', () => {
    const from = (second: number) =>
      judged([
        { from: 0, to: 10, server: 0 },
        { from: 10, to: second, server: null, error: 'timeout' },
        { from: second, to: 50, server: 1 },
      ]).endpoint;
    expect(from(27)).toMatchObject({
      verdict: 'pass',
      risks: [{ id: 'slow-endpoint-switch', message: expect.stringContaining('only 12') }],
    });
    expect(from(18)?.risks).toBeUndefined();
  });
  test('that end up at a replica after the recovery fail', () => {
    const { endpoint } = judged([...well, { from: 34, to: 50, server: 2, error: 'READONLY' }]);
    expect(endpoint?.observed).toMatch(/reached redis-2 \d+ times after the recovery \(READONLY\)/);
    expect(endpoint?.symptoms).toEqual([{ kind: 'routed-to-non-master', stays: false }]);
  });
  test('to the previous master before a late takeover pass', () => {
    const late = [
      { from: 0, to: 36, server: 0 },
      { from: 36, to: 50, server: 1 },
    ] as const;
    expect(judged(late, { takenOverS: 36 }).endpoint?.verdict).toBe('pass');
  });
  test('of which there were too few leave it inconclusive', () => {
    const { endpoint } = judged([...well.slice(0, 2), { from: 15, to: 34, server: 1 }]);
    expect(endpoint?.verdict).toBe('inconclusive');
    expect(endpoint?.observed).toContain('20 are needed');
  });
});

describe('how many and how long', () => {
  /** Nothing after the recovery and the 3 s in which an address may follow, but what is added. */
  const until33 = [...well.slice(0, 2), { from: 15, to: 33, server: 1 }] as const;
  const line = (second: number, server: 0 | 1 | 2, count: number, error = ''): RunEvent => ({
    kind: 'client',
    address: 'redis-proxy:6379',
    key: 'rkc:r1:client:@mymaster',
    atUs: Math.round(second * s),
    stays: false,
    server: `run-${server}`,
    count,
    forUs: 0,
    error: error || null,
  });
  const enough = line(33.001, 1, 20);
  const endpoint = (more: readonly RunEvent[], stalls: RunIndex['stalls'] = []) =>
    judged(until33, { more, stalls }).endpoint?.verdict;

  test('twenty new connections, begun 3 s after the recovery, are enough', () => {
    expect(endpoint([enough])).toBe('pass');
    expect(endpoint([line(33.001, 1, 19)])).toBe('inconclusive');
    expect(endpoint([line(33, 1, 20)])).toBe('inconclusive');
  });
  test('three that are led elsewhere by then fail', () => {
    expect(endpoint([enough, line(40, 2, 2, 'READONLY')])).toBe('pass');
    expect(endpoint([enough, line(40, 2, 3, 'READONLY')])).toBe('fail');
  });
  test('three writes to a master that was replaced, over more than 2 s, fail', () => {
    const written = (lastS: number, count: number) =>
      endpoint([enough, line(17, 0, 1), line(lastS, 0, count)]);
    expect([written(25, 1), written(25, 2)]).toEqual(['pass', 'fail']);
    expect([written(19, 5), written(19.001, 5)]).toEqual(['pass', 'fail']);
  });
  test('a host stall excuses no write in the last second before the demotion', () => {
    const stalls = [{ fromUs: 16 * s, toUs: 28 * s, share: 1 }];
    const written = (lastS: number) =>
      endpoint([enough, line(17, 0, 1), line(lastS, 0, 5)], stalls);
    expect([written(27), written(27.001)]).toEqual(['inconclusive', 'fail']);
  });
  test('where it led more than 5 s before the fault does not matter', () => {
    const { endpoint: judgedAll } = judged([...well, { from: 0, to: 5, server: 2 }]);
    expect(judgedAll?.evidence[0]).toContain('after the recovery, all to redis-1');
  });
});

test('a client that keeps writing to a replaced master fails, unless it is fenced', () => {
  const kept = [...well, { from: 0, to: 28, server: 0, stays: true } as const];
  const { single, endpoint } = judged(kept);
  expect(single?.verdict).toBe('fail');
  expect(single?.observed).toContain('a client that stayed connected at redis-proxy:6379');
  expect(single?.symptoms).toMatchObject([{ kind: 'wrote-to-old-master', stays: true }]);
  expect(endpoint?.verdict).toBe('pass');
  expect(judged(kept, { fencedAfterMs: 12_000 }).single?.verdict).toBe('pass');
});

describe('no finding', () => {
  test('of an address that did not lead to the master alone before the fault', () => {
    const { result } = judged([...well, { from: 0, to: 50, server: 2, error: 'READONLY' }]);
    expect(result).toEqual(passing);
  });
  test('without plain clients', () => {
    expect(judged([]).result).toEqual(passing);
  });
  test('on routing when the set-up never recovered', () => {
    const { endpoint } = judged([...well, { from: 34, to: 50, server: 2, error: 'READONLY' }], {
      recoveredUs: null,
    });
    expect(endpoint?.verdict).toBe('pass');
  });
});

test('keeps an existing failure, and adds the check when it is missing', () => {
  const failing: Finding[] = passing.map((finding) => ({ ...finding, verdict: 'fail' }));
  expect(judged(well, { findings: failing }).endpoint).toMatchObject({
    verdict: 'fail',
    observed: 'green',
  });
  const { result } = judged(well, { findings: [] });
  expect(result.map(({ id, verdict, faultId }) => [id, verdict, faultId])).toEqual([
    ['endpoint-follows-master', 'pass', 'f1'],
  ]);
});
