import { describe, expect, test } from 'vitest';
import { modeOf } from '../../../../src/checker/availability/recovery-mode.ts';
import { type Moments, momentsOf } from '../../../../src/checker/availability/timeline.ts';
import { accountsOf } from '../../../../src/checker/counter/accounting.ts';
import { effectsOf } from '../../../../src/checker/counter/analysis.ts';
import { type IndexedFault, worldAt } from '../../../../src/checker/run-index.ts';
import type { Recovery } from '../../../../src/checker/structure/convergence.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import { masteredShard } from '../../../../src/model/fault.ts';
import type { PodState } from '../../../../src/model/kube/pod.ts';
import { expectationOf, shardsOf } from '../../../../src/topology/cluster/expectation.ts';
import { standaloneTopology } from '../../../../src/topology/replication/replication.ts';
import { worldOf } from '../../topology/replication-world.ts';
import { type ClusterNow, podState, type ViewChange, viewEvent } from '../script-cluster.ts';
import { idOf, ipOf, victim } from '../script-plan.ts';
import { at, indexedFault, initial, request, runIndexOf } from '../small-index.ts';

const now: ClusterNow = { promoted: false, back: false, victimIp: ipOf(0), flag: null };
const six = [0, 1, 2, 3, 4, 5];
const pod = (ms: number, index: number, change: Partial<PodState> = {}): RunEvent =>
  at(ms, { kind: 'pod', part: 'redis', pod: { ...podState(index, ipOf(0)), ...change } });
const views = (ms: number, change?: ViewChange, promoted = false): RunEvent[] =>
  six.map((index) => at(ms, viewEvent(index, ms, { ...now, promoted }, change)));
const set = [...six.map((index) => pod(0, index)), ...views(0)];
const noMoments: Moments = momentsOf(runIndexOf([]), indexedFault({ targets: [] }), []);
const whole = {
  parts: [{ fromUs: 0, toUs: 1, violations: [], blind: false }],
  baseUs: 0,
  recoveredUs: 0,
};
const world = (events: readonly RunEvent[] = set) => worldAt(events, 1e9);

describe('the mode of a recovery', () => {
  const before = world();
  const mode = (
    change: Partial<IndexedFault> = {},
    moments: Partial<Moments> = {},
    events: readonly RunEvent[] = [],
    extra: { tookCanaries?: boolean; recovery?: Recovery; acked?: readonly number[] } = {},
  ) => {
    const fault = indexedFault({
      before,
      after: before,
      expectation: expectationOf(before),
      ...change,
    });
    const requests = (extra.acked ?? []).map((second) =>
      request({ id: `o${second}`, startUs: second * 1e6, endUs: second * 1e6 }),
    );
    const run = {
      ...runIndexOf([at(0, initial('hits', 100)), ...events], requests),
      faults: [fault],
    };
    const [target = victim] = fault.targets;
    const how = {
      target,
      moments: { ...noMoments, ...moments },
      recovery: extra.recovery ?? whole,
    };
    return modeOf(run, fault, how, effectsOf(run, accountsOf(run)), extra.tookCanaries ?? false);
  };

  test('restarted or promoted', () => {
    expect(mode()).toBe('restarted');
    expect(mode({}, { promotedUs: 1 })).toBe('promoted');
  });
  test('unrecovered while a slot of the victim has no master', () => {
    const short: ViewChange = (_pod, _ms, server) => ({
      ...server,
      nodes: server.nodes.map((node) => ({
        ...node,
        slots: node.slots.map((slots) => (slots === '0-5460' ? '0-5459' : slots)),
      })),
    });
    expect(mode({ after: world([...set, ...views(1, short)]) })).toBe('unrecovered');
    const other = [{ ...victim, slots: ['5461-10922'] }];
    expect(mode({ after: world([...set, ...views(1, short)]), targets: other })).not.toBe(
      'unrecovered',
    );
    const single = [{ ...victim, slots: ['5460'] }];
    expect(mode({ after: world([...set, ...views(1, short)]), targets: single })).toBe(
      'unrecovered',
    );
  });
  test('unrecovered when its shard takes no writes at the end', () => {
    const probe = (ok: boolean, slot: number) =>
      world([
        ...set,
        at(1, { kind: 'probe', key: 'p', slot, ok, node: null, error: null, lastOkUs: null }),
      ]);
    expect(mode({ after: probe(false, 300) })).toBe('unrecovered');
    expect(mode({ after: probe(true, 300) })).toBe('restarted');
    expect(mode({ after: probe(false, 6000) })).toBe('restarted');
    expect(mode({}, { lastAckUs: 5 })).toBe('unrecovered');
    expect(mode({}, { lastAckUs: 5, firstAckUs: 6 })).toBe('restarted');
    expect(mode({}, { firstAckUs: 6 })).toBe('restarted');
  });

  const ledger = (entries: readonly string[]): RunEvent =>
    at(0, { kind: 'ledger', key: 'hits', owner: 'x', offset: 0, entries, last: true });
  test.each([
    [0, 'restarted'],
    [100, 'wiped'],
  ])(
    'with all writes gone and %i of 100 older keys missing, the mode is %s',
    (missing, expected) => {
      const verified = at(0, {
        kind: 'data-verified',
        faultId: indexedFault({}).id,
        shard: masteredShard(victim),
        pod: victim.pod,
        master: true,
        recovered: true,
        keys: 100,
        missing,
        changed: 0,
        stale: [],
        error: null,
      });
      expect(mode({}, {}, [ledger(['o20']), verified], { acked: [5, 6, 20] })).toBe(expected);
      expect(mode({}, {}, [verified], { tookCanaries: true })).toBe(expected);
    },
  );

  test('wiped when all that was acknowledged before is gone, not a tail', () => {
    const acked = [5, 6, 20];
    expect(mode({}, {}, [ledger(['o20'])], { acked })).toBe('wiped');
    expect(mode({}, { promotedUs: 1 }, [ledger(['o20'])], { acked })).toBe('wiped');
    expect(mode({}, {}, [ledger(['o5', 'o20'])], { acked })).toBe('restarted');
    expect(mode({}, {}, [ledger(['o5'])], { acked: [5, 20] })).toBe('restarted');
    expect(mode({}, {}, [ledger([])], { acked: [20] })).toBe('restarted');
    expect(mode({}, {}, [ledger([])], { acked: [10] })).toBe('wiped');
    expect(mode({}, {}, [ledger([])], { acked: [10, 20] })).toBe('wiped');
    const other = { targets: [{ ...victim, slots: ['5461-10922'] }] };
    expect(mode(other, {}, [ledger(['o20'])], { acked })).toBe('restarted');
  });
  test('wiped when its ledger restarted from empty', () => {
    const anew = runIndexOf([at(0, initial('hits', 100, 4, 4)), ledger(['x'])]);
    const fault = indexedFault({ before, after: before, expectation: expectationOf(before) });
    const how = { target: victim, moments: noMoments, recovery: whole };
    expect(modeOf(anew, fault, how, effectsOf(anew, accountsOf(anew)), false)).toBe('wiped');
  });
  test('not wiped when the counter went on, and went back only after the next fault', () => {
    const faults = [
      indexedFault({ id: 'f1', beginUs: 10e6, endUs: 30e6 }),
      indexedFault({ id: 'f2', beginUs: 30e6, endUs: 50e6 }),
    ];
    const wiped = (values: Readonly<Record<number, number>>, kept: readonly string[]) => {
      const requests = Object.entries(values).map(([second, value]) => {
        const us = Number(second) * 1e6;
        return request({ id: `o${second}`, startUs: us, endUs: us, value });
      });
      const run = { ...runIndexOf([at(0, initial('hits', 100)), ledger(kept)], requests), faults };
      const { wasWiped } = effectsOf(run, accountsOf(run));
      return faults.filter((fault) => wasWiped(fault, '0-5460')).map(({ id }) => id);
    };
    expect(wiped({ 5: 1, 20: 2, 40: 1 }, ['o40'])).toEqual(['f2']);
    expect(wiped({ 5: 1, 20: 1, 40: 2 }, ['o20', 'o40'])).toEqual(['f1']);
  });
  test('wiped when the canaries went with the fault', () => {
    expect(mode({}, {}, [], { tookCanaries: true })).toBe('wiped');
  });
  test('drifted when the same nodes make other shards, and nothing is wrong', () => {
    const moved: ViewChange = (_pod, _ms, server) => ({
      ...server,
      nodes: server.nodes.map((node) =>
        node.masterId === null ? node : { ...node, masterId: idOf(node.epoch % 3) },
      ),
    });
    const after = world([...set, ...views(1, moved)]);
    expect(shardsOf(after).map(({ members }) => members.length)).toEqual([2, 2, 2]);
    expect(mode({ after })).toBe('drifted');
    expect(mode({ after }, { promotedUs: 1 })).toBe('drifted');
    const violation = {
      check: 'ip-rewrite',
      code: 'own-address',
      pod: null,
      violation: { kind: 'no-master' },
    } as const;
    const broken = {
      ...whole,
      parts: [{ fromUs: 0, toUs: 1, violations: [violation], blind: false }],
    };
    expect(mode({ after }, {}, [], { recovery: broken })).toBe('restarted');
    expect(mode({ after }, {}, [], { recovery: { ...whole, parts: [] } })).toBe('restarted');
    const unknownNode: ViewChange = (name, ms, server) =>
      name === 'redis-5' ? null : moved(name, ms, server);
    expect(mode({ after: world([...set, ...views(1, unknownNode)]) })).toBe('restarted');
    expect(mode({ after: world([...set, ...views(1, undefined, true)]) })).toBe('restarted');
  });
});

test('without Sentinels: promoted where a replica is the master now, restarted where it is not', () => {
  const [before, moved] = [0, 1].map((master) => ({ ...worldOf(master), sentinels: new Map() }));
  const target = { ...victim, pod: 'redis-0', uid: 'uid-0', shard: 'redis', slots: null };
  const mode = (after = before) => {
    if (!before || !after) throw new Error('no world');
    const expectation = standaloneTopology.expect(before);
    const fault = indexedFault({ before, after, expectation, targets: [target] });
    const timing = standaloneTopology.timing(standaloneTopology.defaults);
    const run = { ...runIndexOf([]), topology: standaloneTopology, timing, faults: [fault] };
    return modeOf(
      run,
      fault,
      { target, moments: noMoments, recovery: whole },
      effectsOf(run, []),
      false,
    );
  };
  expect(mode()).toBe('restarted');
  expect(mode(moved)).toBe('promoted');
});
