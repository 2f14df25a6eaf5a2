import { describe, expect, test } from 'vitest';
import type { IndexedFault, RunIndex } from '../../../../src/checker/run-index.ts';
import { failedHooks, hooksWithoutHandover } from '../../../../src/checker/warnings/stop-hooks.ts';
import { warningsOf } from '../../../../src/checker/warnings/warnings.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import {
  podOf,
  sentinelView,
  serverView,
  unreachable,
  worldOf,
} from '../../topology/replication-world.ts';
import {
  masterAt,
  noPromotion,
  seenAt,
  sentinelFault,
  sentinelIndex,
} from '../availability/victim/sentinel-index.ts';
import { profile } from '../profile/build-profile.ts';
import { at } from '../small-index.ts';

/** The evidence of one warning, for a delete of the master redis-0 from 10 s to 100 s. */
function evidenceOf(
  id: string,
  events: readonly RunEvent[],
  fault: Partial<IndexedFault> = {},
  run: Partial<RunIndex> = {},
) {
  const faults = [sentinelFault({ targets: [masterAt(0, { container: 'redis' })], ...fault })];
  const index = { ...sentinelIndex(events), faults, endUs: 100e6, ...run };
  return warningsOf(index, []).find((warning) => warning.id === id)?.evidence;
}
const promoted = seenAt(20_000, serverView(1, null));

describe('no-automatic-failover', () => {
  const id = 'no-automatic-failover';

  test('is raised for replicas without Sentinels', () => {
    expect(evidenceOf(id, [], {}, noPromotion)).toEqual(['replicas: redis-1, redis-2']);
  });
  test.each([
    ['stayed down', 21_000, [0], 'nothing else promoted one in the 10.0s that it was down'],
    ['came back at once', 12_000, [0], 'This run does not show'],
    ['was down with its replicas', 21_000, [0, 1, 2], 'This run does not show'],
  ])('says only what the run shows when the master %s', (_, backMs, victims, text) => {
    const master = serverView(0, null);
    const index = sentinelIndex([seenAt(11_000, unreachable(master)), seenAt(backMs, master)]);
    const faults = [sentinelFault({ targets: victims.map((victim) => masterAt(victim)) })];
    const warnings = warningsOf({ ...index, ...noPromotion, faults, endUs: 100e6 }, []);
    expect(warnings.find((warning) => warning.id === id)?.message).toContain(text);
  });
  test('is not raised with Sentinels, without replicas, or when something promoted one', () => {
    const before = { ...worldOf(), views: new Map([['uid-0', serverView(0, null)]]) };
    expect(evidenceOf(id, [])).toBeUndefined();
    expect(evidenceOf(id, [], { before }, noPromotion)).toBeUndefined();
    expect(evidenceOf(id, [promoted], {}, noPromotion)).toBeUndefined();
  });
});

describe('prestop-hook-failed', () => {
  const id = 'prestop-hook-failed';
  const failed = (...lines: string[]) =>
    at(50_000, { kind: 'hook-failed', faultId: 'f1', pod: 'redis-0', container: 'redis', lines });

  test('quotes the hook, or says where its output is', () => {
    expect(evidenceOf(id, [failed('exited with 1: refused')])).toEqual([
      'during fault f1, the hook of redis-0/redis: exited with 1: refused',
    ]);
    expect(evidenceOf(id, [failed()])).toEqual([expect.stringContaining("the kubelet's log")]);
  });
  test.each([
    { hooked: ['redis'], isSaid: true },
    { hooked: ['redis', 'sentinel'], isSaid: false },
  ])('with hooks in $hooked, says that the Sentinel stops first: $isSaid', ({ hooked, isSaid }) => {
    const events = [
      at(1000, { kind: 'pre-stop', containers: hooked }),
      seenAt(2000, { ...serverView(0, null), uid: 'uid-0/sentinel' }),
      failed('exited with 1'),
    ];
    const [{ message }] = failedHooks({ ...sentinelIndex(events), faults: [sentinelFault({})] });
    expect(message.includes('The Sentinel in that pod')).toBe(isSaid);
  });
  test('doubts no handover that the run saw', () => {
    const messageWith = (...events) => {
      const stopped = seenAt(25_000, unreachable(serverView(0, null)));
      const run = sentinelIndex([...events, stopped, failed('exited with 1')]);
      return failedHooks({ ...run, faults: [sentinelFault({})] })[0].message;
    };
    expect(messageWith(promoted)).toContain('its master did hand over');
    expect(messageWith()).toContain('may have stopped without');
  });
  test('is not raised without a failure, or when the fault gave the hook no chance', () => {
    expect(evidenceOf(id, [])).toBeUndefined();
    expect(evidenceOf(id, [failed('killed')], { name: 'process-kill' })).toBeUndefined();
  });
});

describe('prestop-hook-without-handover', () => {
  const flagged = (ms: number, flag: string) =>
    seenAt(ms, sentinelView(1, 0, { flags: ['master', flag] }));
  function evidence({
    withFailover = ['uid-0/redis'],
    graceSeconds = 30,
    early = [] as RunEvent[],
    fault = {},
    read = evidenceOf,
  }) {
    const events = [
      at(1000, { kind: 'pre-stop', containers: ['redis'], withFailover }),
      at(10_100, {
        kind: 'pod',
        part: 'redis',
        pod: podOf(0, { terminating: true, graceSeconds }),
      }),
      ...early,
      seenAt(12_000, unreachable(serverView(0, null))),
      flagged(17_000, 's_down'),
      flagged(18_000, 'failover_in_progress'),
      promoted,
    ];
    return read('prestop-hook-without-handover', events, fault);
  }
  const failed = (container: string) =>
    at(11_000, { kind: 'hook-failed', faultId: 'f1', pod: 'redis-0', container, lines: [] });
  const alone = { ...worldOf(), views: new Map([['uid-0', serverView(0, null)]]) };

  test("is raised when the failover waits for detection, also if the Sentinel's hook failed", () => {
    expect(evidence({})).toEqual([expect.stringMatching(/redis-0\/redis ran its hook.*redis-1/)]);
    expect(evidence({ early: [failed('sentinel')] })).toHaveLength(1);
  });
  test('names what a server denied', () => {
    const read = (_, events) => {
      const faults = [sentinelFault({ targets: [masterAt(0, { container: 'redis' })] })];
      return hooksWithoutHandover({ ...sentinelIndex(events), faults, endUs: 100e6 })[0].message;
    };
    const denials = [{ text: 'the command failover to the user upkeep', count: 1 }];
    const early = [at(11_000, profile('redis-1', { stage: 'after', denials }))];
    expect(evidence({ early, read })).toContain('redis-1 denied the command failover to the user');
    expect(evidence({ read })).not.toContain('denied');
  });
  test.each([
    ["only another pod's hook has the command", { withFailover: ['uid-1/redis'] }],
    ['a replica took over', { early: [seenAt(11_000, serverView(1, null))] }],
    ['a failover began', { early: [flagged(11_000, 'failover_in_progress')] }],
    ['the hook failed', { early: [failed('redis')] }],
    ['the delete was forced', { graceSeconds: 0 }],
    ['no replica was in sync', { fault: { before: alone } }],
    ['the replicas stopped too', { fault: { targets: [0, 1, 2].map((one) => masterAt(one)) } }],
  ])('is not raised when %s', (_, change) => {
    expect(evidence(change)).toBeUndefined();
  });
});

describe('prestop-hook-over-grace', () => {
  const stopsAt = (ms: number, hooked = 'redis', more = [], id = 'prestop-hook-over-grace') =>
    evidenceOf(id, [
      at(1000, { kind: 'pre-stop', containers: [hooked] }),
      seenAt(2000, serverView(0, null)),
      at(10_100, {
        kind: 'pod',
        part: 'redis',
        pod: podOf(0, { terminating: true, graceSeconds: 30 }),
      }),
      seenAt(ms, unreachable(serverView(0, null))),
      ...more,
    ]);
  const exits = (exitCode) =>
    at(43_000, {
      kind: 'pod',
      part: 'redis',
      pod: podOf(0, { containers: [{ name: 'redis', state: 'terminated', exitCode }] }),
    });
  const hookFailed = at(44_000, { kind: 'hook-failed', faultId: 'f1', pod: 'redis-0', lines: [] });

  test.each([
    ['hook', 'exits when SIGTERM comes at last', 40_200, 'redis', [exits(0)]],
    ['hook', 'is killed 2 s after the grace period', 42_200, 'redis', [exits(137)]],
    ['signal', 'is killed as the grace period ends', 40_200, 'redis', [exits(137)]],
    ['signal', 'outlives a hook that failed', 40_200, 'redis', [hookFailed]],
    ['signal', 'has no hook', 40_200, 'exporter', []],
    ['hook', 'shows no exit code', 40_200, 'redis', []],
    [null, 'stops in time', 35_000, 'exporter', [exits(0)]],
  ])('the %s is blamed for a server that %s', (blamed, _, ms, hooked, more) => {
    const raised = ['prestop-hook-over-grace', 'sigterm-without-effect'].map(
      (id) => stopsAt(ms, hooked, more, id) !== undefined,
    );
    expect(raised).toEqual([blamed === 'hook', blamed === 'signal']);
  });

  test('is raised when the server ran to the end of the grace period', () => {
    expect(stopsAt(40_100)).toEqual([
      'during fault f1, redis-0/redis ran for 30.0s after its deletion; the grace period is 30.0s',
    ]);
  });
  test('is not raised when it stopped in time, or has no hook', () => {
    expect(stopsAt(35_000)).toBeUndefined();
    expect(stopsAt(40_100, 'exporter')).toBeUndefined();
  });
});

describe('master-service-empty', () => {
  const emptyUntil = (ms: number) =>
    evidenceOf(
      'master-service-empty',
      [
        at(11_000, { kind: 'endpoint', service: 'master', addresses: [] }),
        promoted,
        at(ms, { kind: 'endpoint', service: 'master', addresses: ['10.0.0.2'] }),
      ],
      { expectation: sentinelTopology.expect(worldOf()) },
    );

  test('is raised for the time without an endpoint after the promotion', () => {
    expect(emptyUntil(95_000)).toEqual(['during fault f1, master had none for 1m15s']);
  });
  test('is not raised when the Service follows the promotion', () => {
    expect(emptyUntil(22_000)).toBeUndefined();
  });
});
