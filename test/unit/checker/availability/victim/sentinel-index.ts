import { momentsOf } from '../../../../../src/checker/availability/timeline.ts';
import type { IndexedFault, RunIndex } from '../../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { FaultTarget } from '../../../../../src/model/fault.ts';
import type { Operation } from '../../../../../src/model/operation.ts';
import type { NodeView } from '../../../../../src/model/view.ts';
import {
  sentinelTopology,
  standaloneTopology,
} from '../../../../../src/topology/replication/replication.ts';
import {
  sentinelTiming,
  singleDefaults,
  singleTiming,
} from '../../../../../src/topology/replication/timing.ts';
import { worldOf } from '../../../topology/replication-world.ts';
import { victim } from '../../script-plan.ts';
import { at, indexedFault, runIndexOf } from '../../small-index.ts';

/** The server in redis-N as a target that is the master of `mymaster`. */
export const masterAt = (index: number, change: Partial<FaultTarget> = {}): FaultTarget => ({
  ...victim,
  pod: `redis-${index}`,
  uid: `uid-${index}`,
  nodeId: null,
  slots: null,
  shard: 'mymaster',
  ...change,
});

/** Behind Sentinels: a promotion takes 4 to 7 s, and up to 27 s after a failed election. */
export const sentinelIndex = (
  events: readonly RunEvent[] = [],
  operations: readonly Operation[] = [],
): RunIndex => ({
  ...runIndexOf(events, operations),
  topology: sentinelTopology,
  covers: () => true,
  timing: sentinelTiming({ silenceMs: 5000, failoverTimeoutMs: 10_000, known: true }),
});
export const noPromotion = {
  topology: standaloneTopology,
  timing: singleTiming(singleDefaults),
};

/** A delete of the master redis-0, from 10 s to 100 s, after which all is as before. */
export const sentinelFault = (change: Partial<IndexedFault> = {}) =>
  indexedFault({ targets: [masterAt(0)], before: worldOf(), after: worldOf(), ...change });

export const seenAt = (ms: number, view: NodeView) => at(ms, { kind: 'view', view });

/** The observer's own writes begin to fail, 100 ms after the last good one, or work again. */
export const probeAt = (ms: number, ok: boolean, slot = 100) =>
  at(ms, {
    kind: 'probe',
    key: `p${slot}`,
    slot,
    ok,
    node: null,
    error: ok ? null : 'timeout',
    lastOkUs: (ms - 100) * 1000,
  });

export const unseenMoments = momentsOf(runIndexOf([]), indexedFault({ targets: [] }), []);
