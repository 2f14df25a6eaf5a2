import { describe, expect, test } from 'vitest';
import { momentsOf } from '../../../../../src/checker/availability/timeline.ts';
import { promiseText, withRpo } from '../../../../../src/checker/data/durability.ts';
import { fencedAfterMs } from '../../../../../src/checker/data/fence.ts';
import { lossWindow } from '../../../../../src/checker/data/loss-window.ts';
import { replicatedAt } from '../../../../../src/checker/data/replicated.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { FaultName, FaultTarget } from '../../../../../src/model/fault.ts';
import type { NodeView } from '../../../../../src/model/view.ts';
import { sentinelTopology } from '../../../../../src/topology/replication/replication.ts';
import { serverView, worldOf } from '../../../topology/replication-world.ts';
import { victim } from '../../script-plan.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../../small-index.ts';
import { snapshot } from './events.ts';

const moments = momentsOf(runIndexOf([]), indexedFault({ targets: [] }), []);
const watched: FaultTarget = { ...victim, nodeId: null };

function windowOf(name: FaultName, target: FaultTarget, events: readonly RunEvent[] = []) {
  const fault = indexedFault({ name, targets: [target], injectedUs: 11e6 });
  const window = lossWindow(runIndexOf(events), fault, { target, moments });
  return window && [window.fromUs, window.toUs];
}

function masterWith(replicas: number): NodeView {
  const view = serverView(0, null);
  if (!view.server) return view;
  const { replication } = view.server;
  const connectedReplicas = replication.connectedReplicas.slice(0, replicas);
  return {
    ...view,
    server: { ...view.server, replication: { ...replication, connectedReplicas } },
  };
}

const commanded = (fencedAfterMs: number | null): readonly RunEvent[] => [
  snapshot({ fencedAfterMs }),
  at(11_200, { kind: 'view', view: masterWith(1) }),
  at(13_000, { kind: 'view', view: masterWith(0) }),
  at(22_000, { kind: 'view', view: serverView(0, 1) }),
];

test('a commanded failover of a cluster may lose nothing', () => {
  expect(windowOf('failover', victim, commanded(null))).toBeNull();
});

test('with Sentinels and no fence, it may lose writes until the old master is demoted', () => {
  expect(windowOf('failover', watched, commanded(null))).toEqual([10e6, 22e6]);
});

test('a fence ends the window, counted from when the last replica left', () => {
  expect(windowOf('failover', watched, commanded(1000))).toEqual([10e6, 16e6]);
});

test('a container restart may lose the last second', () => {
  expect(windowOf('container-restart', victim)).toEqual([10e6, 11e6]);
});

test('a fence does not begin while the master is seen with a replica', () => {
  const other = at(12_000, { kind: 'view', view: { ...masterWith(0), uid: 'uid-1' } });
  expect(windowOf('failover', watched, commanded(1000).with(2, other))).toEqual([10e6, 22e6]);
});

test.each([{ faultId: 'f2' }, { stage: 'after' }, { uid: 'uid-1' }] as const)(
  'a fence of %j does not count',
  (change) => {
    const events = [
      snapshot({ ...change, fencedAfterMs: 9000 }),
      snapshot({ fencedAfterMs: 1000 }),
    ];
    expect(fencedAfterMs({ events }, { id: 'f1' }, [victim.uid])).toBe(1000);
  },
);

test("a replica's death may lose nothing", () => {
  expect(windowOf('process-kill', { ...victim, role: 'slave' })).toBeNull();
});

const durability = (change = {}) =>
  at(9000, {
    kind: 'durability',
    faultId: 'f1',
    uid: victim.uid,
    appendOnly: true,
    appendfsync: 'everysec',
    save: null,
    syncSuspended: false,
    savedUs: null,
    ...change,
  });
const savedAt3 = { appendOnly: false, appendfsync: null, savedUs: 3e6 };

describe('a master stops at 10 s, and the injection ends at 11 s', () => {
  const before = worldOf();
  const [target] = sentinelTopology.targets(before);
  const expectation = { ...indexedFault().expectation, shards: sentinelTopology.shards(before) };
  const faultOf = (name: FaultName) =>
    indexedFault({ name, before, expectation, targets: [target], injectedUs: 11e6 });
  const runOf = (events: RunEvent[]) => ({ ...runIndexOf(events), topology: sentinelTopology });
  const offset = (ms: number, pod: number) =>
    at(ms, { kind: 'offset', uid: `uid-${pod}`, role: pod ? 'slave' : 'master', offset: 7 });
  const promotion = at(16_000, { kind: 'view', view: serverView(1, null) });
  const untold = durability({ appendfsync: null, savedUs: 3e6 });

  function judged(name: FaultName, events: RunEvent[], firstAckUs: number | null = null) {
    const promotedUs = events.includes(promotion) ? promotion.atUs : null;
    const run = runOf([offset(9900, 0), offset(9950, 1), ...events]);
    return lossWindow(run, faultOf(name), {
      target,
      moments: { ...moments, stoppedUs: 10e6, promotedUs, firstAckUs },
    });
  }

  test.each<[FaultName, string, number[], string, RunEvent[]]>([
    ['process-kill', 'a restart', [9, 10], 'fails', []],
    ['process-kill', 'only a snapshot', [3, 10], 'passes', [durability(savedAt3)]],
    [
      'process-kill',
      "another server's snapshot",
      [9, 10],
      'fails',
      [durability({ ...savedAt3, uid: 'uid-1' })],
    ],
    [
      'process-kill',
      'a snapshot and a promotion',
      [9, 10],
      'fails',
      [durability(savedAt3), promotion],
    ],
    ['node-stop', 'a restart', [9, 11], 'passes', []],
    ['node-stop', 'a promotion', [9, 11], 'fails', [promotion]],
    ['power-loss', 'everysec', [8, 11], 'passes', [durability()]],
    ['power-loss', 'only a snapshot', [3, 11], 'passes', [durability(savedAt3)]],
    ['power-loss', 'an unknown appendfsync', [3, 11], 'is in doubt', [untold]],
    [
      'power-loss',
      "only another fault's settings",
      [0, 11],
      'is in doubt',
      [durability({ faultId: 'f2' })],
    ],
    ['power-loss', 'everysec and a promotion', [8, 11], 'fails', [durability(), promotion]],
    ['power-loss', 'an unknown appendfsync and a promotion', [9, 11], 'fails', [untold, promotion]],
    ['blackhole', 'no fence', [9, 100], 'fails', []],
    ['blackhole', 'a fence of 1 s', [9, 14], 'fails', [snapshot({ fencedAfterMs: 1000 })]],
  ])(
    '%s with %s has the window %j s, and the loss of a copied write %s',
    (name, _, seconds, result, events) => {
      const { fromUs, toUs, doubt, copiedAt } = judged(name, events) ?? expect.fail();
      expect([fromUs / 1e6, toUs / 1e6]).toEqual(seconds);
      expect(copiedAt(9.5e6).copied).toBe(result === 'fails' ? 'yes' : 'no');
      expect(doubt !== undefined).toBe(result === 'is in doubt');
    },
  );

  test('appendfsync always may lose nothing if the master served again before a promotion', () => {
    const events = [durability({ appendfsync: 'always' }), promotion];
    expect(judged('power-loss', events, 12e6)).toBeNull();
    expect(judged('power-loss', events, 16e6)?.fromUs).toBe(9e6);
  });

  test('a silent master needs offsets only for its writes before the cut', () => {
    const { copiedAt } = judged('blackhole', []) ?? expect.fail();
    expect([copiedAt(10.5e6).copied, copiedAt(12e6).copied]).toEqual(['unknown', 'no']);
  });

  test.each([
    [
      'both replicas were read after the master',
      'no',
      [offset(9000, 0), offset(9100, 1), offset(9100, 2)],
    ],
    ['one was read only before it', 'unknown', [offset(9000, 0), offset(9100, 1), offset(8900, 2)]],
    [
      'the master was read only after its death',
      'unknown',
      [offset(10_100, 0), offset(10_200, 1), offset(10_200, 2)],
    ],
  ])('whether its last write was copied if %s: %s', (_, copied, events) => {
    const copiedAt = replicatedAt(runOf(events), faultOf('process-kill'), target, {
      deathUs: 10e6,
      promotedUid: null,
    });
    expect(copiedAt(9.5e6).copied).toBe(copied);
  });
});

test.each([
  [{}, 'everysec may lose 2'],
  [{ appendfsync: 'always' }, 'promises no loss'],
  [{ appendfsync: null }, 'CONFIG GET'],
  [savedAt3, 'since the last snapshot'],
  [{ saveFailed: true }, 'but it failed'],
])('the promise of %j says "%s"', (change, words) => {
  expect(promiseText(durability(change))).toContain(words);
});

describe('the RPO of a second fault at 10 s', () => {
  function rpoOf({ lost = [0, 1, 2, 3], target = victim, injectedUs = 10e6, faultId = 'f2' }) {
    const writes = [1, 8, 9, 12].map((second) =>
      request({ id: `${second}`, key: second === 8 ? 'far' : 'hits', startUs: second * 1e6 }),
    );
    const events = [
      at(0, initial('hits', 100)),
      at(0, initial('far', 9000)),
      durability({ faultId }),
    ];
    const faults = [indexedFault({ injectedUs: 2e6 }), indexedFault({ id: 'f2', injectedUs })];
    return withRpo({ ...runIndexOf(events, writes), faults }, { id: 'f2', target }, lost).rpo;
  }

  test("counts only its shard's writes since the first fault, if they are known", () => {
    expect(rpoOf({})).toMatchObject({ lost: 1, measuredMs: 1 });
    expect(rpoOf({ lost: null })).toMatchObject({ lost: null, measuredMs: null });
  });

  test.each([
    ['a master', { target: { ...victim, role: 'slave' } }],
    ['an injection', { injectedUs: null }],
    ['its settings', { faultId: 'f1' }],
  ])('is left out without %s', (_, change) => {
    expect(rpoOf(change)).toBeUndefined();
  });
});
