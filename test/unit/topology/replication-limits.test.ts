import { describe, expect, test } from 'vitest';
import type { NodeView, SentinelMaster } from '../../../src/model/view.ts';
import { sentinelTopology as sentinel } from '../../../src/topology/replication/replication.ts';
import {
  sentinelSettings,
  sentinelTiming,
  singleTiming,
} from '../../../src/topology/replication/timing.ts';
import { hostOf, sentinelView, serverView, worldOf } from './replication-world.ts';

/** Goal: where each limit lies. Method: the healthy world, changed up to it and one over it. */
const expected = sentinel.expect(worldOf());
const kinds = (...sentinels: readonly NodeView[]) =>
  sentinel.violations(worldOf(0, { sentinels }), expected).map(({ violation }) => violation.kind);
const others = (...flags: readonly (readonly string[])[]) =>
  flags.map((more, i) => ({
    ip: hostOf(i + 1),
    port: 26379,
    runId: `sentinel-${i + 1}`,
    flags: ['sentinel', ...more],
  }));
const seen = (change: Partial<SentinelMaster>) => kinds(sentinelView(0, 0, change));

describe('a quorum', () => {
  test('counts the Sentinel itself', () => {
    expect(seen({ quorum: 3 })).toEqual([]);
    expect(seen({ quorum: 4 })).toEqual(['below-quorum']);
  });
  test('excludes a Sentinel that is down', () => {
    const one = others([], ['s_down']);
    expect(seen({ quorum: 2, sentinels: one })).toEqual([]);
    expect(seen({ quorum: 3, sentinels: one })).toEqual(['below-quorum']);
  });
  test('includes a Sentinel that last said that the master was down', () => {
    expect(seen({ quorum: 3, sentinels: others(['master_down'], ['master_down']) })).toEqual([]);
  });
});

test('reports duplicate Sentinel ids first', () => {
  const copied = (index: number): NodeView => {
    const view = sentinelView(index, 0, { sentinels: [] });
    return { ...view, sentinel: { ...(view.sentinel ?? expect.fail()), myId: 'one' } };
  };
  expect(kinds(copied(0), copied(1))[0]).toBe('same-sentinel-id');
});

test('an unobserved replica may be in sync; an observed one must be', () => {
  const away: NodeView = { ...serverView(2, 0), status: 'unreachable', error: 'e', server: null };
  const hidden = sentinel.violations(worldOf(0, { views: [away] }), expected);
  expect(hidden.map(({ violation }) => violation.kind)).toEqual(['unreachable']);
  const { server } = serverView(2, 0);
  if (!server) throw new Error('a server view has a server');
  const replication = { ...server.replication, masterLink: 'down' as const };
  const down = { ...serverView(2, 0), server: { ...server, replication } };
  const broken = sentinel.violations(worldOf(0, { views: [down] }), expected);
  expect(broken.map(({ violation }) => violation)).toEqual([
    { kind: 'link-down', pod: 'redis-2', master: 'redis-0', link: 'down' },
    { kind: 'too-few-replicas', now: 1, before: 2 },
  ]);
});

test('requires a replica for the master', () => {
  const gone = (...indexes: readonly number[]) => {
    const world = worldOf();
    return {
      ...world,
      views: new Map([...world.views].filter(([uid]) => !indexes.includes(Number(uid.slice(4))))),
    };
  };
  expect(sentinel.unmetPreconditions(gone(1))).toEqual([]);
  expect(sentinel.unmetPreconditions(gone(1, 2))).toEqual([
    { kind: 'lonely-master', master: 'redis-0', name: 'mymaster' },
  ]);
  expect(sentinel.unmetPreconditions(gone(0, 1, 2))).toEqual([{ kind: 'no-master' }]);
});

describe('timing', () => {
  test('with Sentinels', () => {
    expect(sentinelTiming({ silenceMs: 5000, failoverTimeoutMs: 10_000, known: true })).toEqual({
      silenceMs: 5000,
      promotion: { lowMs: 4000, highMs: 7000 },
      failedElectionMs: 20_000,
      leastHoldMs: 27_000,
      recoveryMs: 60_000,
      stableMs: 10_000,
    });
    const slow = sentinelTiming({ silenceMs: 40_000, known: false });
    expect(slow).toMatchObject({ failedElectionMs: 360_000, recoveryMs: 70_000, stableMs: 80_000 });
    const fast = sentinelTiming({ silenceMs: 500, known: true });
    expect(fast.promotion).toEqual({ lowMs: 0, highMs: 2500 });
  });
  test('without failover', () => {
    expect(singleTiming({ silenceMs: 5000, known: true })).toEqual({
      silenceMs: 5000,
      promotion: null,
      failedElectionMs: 0,
      leastHoldMs: 5000,
      recoveryMs: 60_000,
      stableMs: 10_000,
    });
  });
  test('follows the slowest Sentinel, and is unknown until one reports', () => {
    const slow = sentinelView(1, 0, { downAfterMs: 9000 });
    const world = worldOf(0, { sentinels: [slow] });
    expect(sentinelSettings([], world)).toEqual({
      silenceMs: 9000,
      spreadMs: 4000,
      failoverTimeoutMs: 30_000,
      known: true,
    });
    expect(sentinelTiming({ silenceMs: 9000, spreadMs: 4000, known: true }).spreadMs).toBe(4000);
    const later = sentinelView(2, 0, { failoverTimeoutMs: 60_000 });
    const told = sentinelSettings([{ atUs: 1, kind: 'view', view: later }], world);
    expect(told).toMatchObject({ silenceMs: 9000, failoverTimeoutMs: 60_000 });
    expect(sentinelSettings([], { ...world, sentinels: new Map() })).toBeNull();
  });
});
