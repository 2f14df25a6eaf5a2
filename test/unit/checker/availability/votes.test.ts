import { expect, test } from 'vitest';
import {
  isFailoverImpossible,
  tooFewMasters,
  tooFewVotes,
} from '../../../../src/checker/availability/votes.ts';
import type { FaultName } from '../../../../src/model/fault.ts';
import type { SentinelMaster } from '../../../../src/model/view.ts';
import { sentinelView, worldOf } from '../../topology/replication-world.ts';
import { victim } from '../script-plan.ts';
import { indexedFault } from '../small-index.ts';

const master = { ...victim, uid: 'uid-0', shard: 'mymaster' };
/** The master in redis-0 is gone; each pod has a Sentinel, which says this of it. */
const after = (change: Partial<SentinelMaster>, name: FaultName = 'master-delete', pods = 3) => {
  const sentinels = Array.from({ length: pods }, (_, index) => sentinelView(index, 0, change));
  const before = { ...worldOf(0), sentinels: new Map(sentinels.map((view) => [view.uid, view])) };
  return tooFewVotes(indexedFault({ name, before, targets: [master] }));
};
const others = (count: number) =>
  Array.from({ length: count }, (_, index) => ({
    ip: `10.0.1.${index}`,
    port: 26379,
    runId: `s${index}`,
    flags: ['sentinel'],
  }));

test('two of three Sentinels can elect', () => {
  expect(after({})).toBeNull();
});

test('one of two cannot, whatever their quorum is', () => {
  expect(after({ quorum: 1, sentinels: others(1) }, 'master-delete', 2)).toContain(
    '2 votes, the majority of the 2 that they list, and 1 could vote; the others were in',
  );
});

test('a quorum of all is never met without the one in the pod of the master', () => {
  expect(after({ quorum: 3 })).toContain('3 votes, which is their quorum, and 2 could vote');
});

test('stale entries count for the majority', () => {
  expect(after({ sentinels: others(4) })).toContain('3 votes, the majority of the 5');
});

test.each([1, 2])(
  'one Sentinel without stale entries can be elected, though number %i lists some',
  (withStaleEntries) => {
    const view = sentinelView(withStaleEntries, 0, { sentinels: others(4) });
    const world = worldOf(0);
    const before = { ...world, sentinels: new Map([...world.sentinels, [view.uid, view]]) };
    expect(tooFewVotes(indexedFault({ before, targets: [master] }))).toBeNull();
  },
);

test('the quorum for another master does not count', () => {
  expect(after({ name: 'other', quorum: 3 })).toBeNull();
});

test('a killed server leaves the Sentinel in its pod', () => {
  expect(after({ quorum: 3 }, 'process-kill')).toBeNull();
});

test('a cluster of two masters replaces none, one of three does', () => {
  const of = (masters: number) => {
    const { expectation } = indexedFault({});
    const shards = Array.from({ length: masters }, (_, index) => ({
      name: `${index}`,
      masterId: `${index}`,
      replicas: 1,
      members: [],
    }));
    return tooFewMasters(
      indexedFault({
        expectation: { ...expectation, shards },
        targets: [{ ...victim, nodeId: '0' }],
      }),
    );
  };
  expect(of(2)).toContain('2 of the 2 masters, and 1 was left; a cluster needs three');
  expect(of(1)).toBeNull();
  expect(of(3)).toBeNull();
});

test('a failover is impossible only if every Sentinel reports that no replica can be promoted', () => {
  const replica = { ip: 'r', port: 6379, flags: ['slave'], masterLinkStatus: 'ok' } as const;
  const known = { ...replica, masterHost: 'm', masterPort: 6379 };
  const { sentinel: _, ...rest } = sentinelView(3, 0);
  const impossible = (change: Partial<SentinelMaster>, unheard = false) => {
    const views = [0, 1, 2].map((index) => sentinelView(index, 0, change));
    const all = unheard ? [...views, { ...rest, uid: 'uid-3' }] : views;
    const sentinels = new Map(all.map((view) => [view.uid, view]));
    const before = { ...worldOf(0), sentinels };
    return isFailoverImpossible(indexedFault({ before, targets: [master] }));
  };
  const barred = { ...known, barred: true } as const;
  expect(impossible({ replicas: [barred, barred] })).toBe(true);
  expect(impossible({ name: 'other', replicas: [barred, barred] })).toBe(false);
  expect(impossible({ replicas: [barred, { ...known, flags: ['slave', 's_down'] }] })).toBe(false);
  expect(impossible({ replicas: [] })).toBe(false);
  expect(impossible({ replicas: [barred, known] })).toBe(false);
  expect(impossible({ quorum: 3 })).toBe(true);
  expect(impossible({ quorum: 3 }, true)).toBe(false);
});

test('a quorum that is the majority is called the majority, and no Sentinel went with a killed server', () => {
  expect(after({}, 'process-kill', 1)).toMatch(
    /majority of the 3 that they list, and 1 could vote$/,
  );
});

test('the only replica that the only Sentinel knows may be barred too', () => {
  const replica = { ip: 'r', port: 6379, flags: ['slave'], masterLinkStatus: 'ok' } as const;
  const replicas = [{ ...replica, masterHost: 'm', masterPort: 6379, barred: true }] as const;
  const view = sentinelView(1, 0, { quorum: 1, sentinels: [], replicas });
  const before = { ...worldOf(0), sentinels: new Map([[view.uid, view]]) };
  const targets = [{ ...victim, shard: 'mymaster' }];
  expect(isFailoverImpossible(indexedFault({ before, targets }))).toBe(true);
});

test('a lost replica costs no vote, nor does a master outside of cluster mode', () => {
  const shards = ['a', 'b'].map((name) => ({ name, masterId: name, replicas: 1, members: [] }));
  const expectation = { ...indexedFault().expectation, shards };
  const targets = [
    { ...victim, role: 'slave' },
    { ...victim, nodeId: null },
  ] as const;
  expect(tooFewMasters(indexedFault({ expectation, targets }))).toBeNull();
});

// biome-ignore format: one case in each line
test.each([
  ['blackhole', true],
  ['maxmemory', false],
])("%s costs the vote of the Sentinel in the master's pod: %s", (name, isLost) => {
  expect(after({ quorum: 3 }, name) !== null).toBe(isLost);
});
