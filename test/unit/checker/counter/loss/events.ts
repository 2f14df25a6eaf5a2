import type { EventOf } from '../../../../../src/checker/run-index.ts';
import { victim } from '../../script-plan.ts';
import { at } from '../../small-index.ts';

/** A master of every slot that is at its limit and evicts any key. */
export const fullCache = (change: Partial<EventOf<'keyspace'>> = {}) =>
  at(0, {
    kind: 'keyspace',
    stage: 'before',
    faultId: 'f1',
    shard: '0-16383',
    pod: victim.pod,
    master: true,
    runId: 'a',
    keys: 1000,
    evictedKeys: 50,
    usedMemoryBytes: 100,
    maxmemoryBytes: 100,
    maxmemoryPolicy: 'allkeys-lru',
    otherWrites: 0,
    ...change,
  });

/** The victim's settings before the first fault. */
export const snapshot = (change: Partial<EventOf<'snapshot'>> = {}) =>
  at(0, {
    kind: 'snapshot',
    stage: 'before',
    faultId: 'f1',
    pod: victim.pod,
    uid: victim.uid,
    diskMyselfIp: null,
    diskNodes: [],
    announceIp: null,
    nodeTimeoutMs: null,
    error: null,
    ...change,
  });
