import { describe, expect, test } from 'vitest';
import type { SnapshotEvent } from '../../../src/model/event/fault.ts';
import { type FaultPlan, stepsOf } from '../../../src/model/fault-step.ts';
import { losesDataOnRestart } from '../../../src/topology/fault-list.ts';
import { sentinelTopology as sentinel } from '../../../src/topology/replication/replication.ts';
import { advance, emptyWorld, livePods } from '../../../src/topology/state.ts';
import { predecessors } from '../../../src/topology/successor.ts';
import { plan } from '../checker/script-plan.ts';
import { listedFaults } from './listed-faults.ts';
import { podOf, serverView, unreachable } from './replication-world.ts';

/** Goal: each kind of event changes what it is about and nothing else, and pods are told apart as Kubernetes does. */
describe('a Service', () => {
  const seen = (byRole?: true) =>
    advance(emptyWorld, {
      atUs: 1,
      kind: 'endpoint',
      service: 'db',
      addresses: ['10.0.0.1'],
      ...(byRole ? { byRole } : {}),
    });
  test('is one by role when it selects by a role', () => {
    expect([...seen(true).roleServices]).toEqual(['db']);
    expect([...seen().roleServices]).toEqual([]);
    expect(seen().endpoints.get('db')).toEqual(['10.0.0.1']);
  });
});

test('records the master of an app’s key only when it was looked up', () => {
  const page = { port: 80, path: '/', pattern: '', key: 'visits' };
  const told = (master?: string) =>
    advance(emptyWorld, {
      atUs: 1,
      kind: 'app',
      own: false,
      service: 'web',
      page: { ...page, ...(master === undefined ? {} : { master }) },
    });
  expect(told('cache').homes?.get('visits')).toBe('cache');
  expect(told()).toBe(emptyWorld);
});

test('live pods are sorted by name', () => {
  const pods = new Map(
    [2, 0, 1].map((index) => [`uid-${index}`, { pod: podOf(index), part: 'redis' as const }]),
  );
  const names = livePods({ ...emptyWorld, pods }).map(({ name }) => name);
  expect(names).toEqual(['redis-0', 'redis-1', 'redis-2']);
});

test('a StatefulSet’s pod replaces the one of its name, also with the disk of another', () => {
  const ids = new Map([
    ['redis-0', 'a'],
    ['redis-1', 'b'],
  ]);
  const swapped = ({ name }: { readonly name: string }) => (name === 'redis-0' ? 'b' : 'a');
  expect(Object.fromEntries(predecessors([podOf(0), podOf(1)], swapped, { ids }))).toEqual({
    'redis-0': 'redis-0',
    'redis-1': 'redis-1',
  });
});

describe('a server that may lose data on restart', () => {
  const before = { kind: 'snapshot', stage: 'before', faultId: 'f1', uid: 'a' } as const;
  const event = (change: object) =>
    ({ ...before, atUs: 1, ...change }) as SnapshotEvent & { atUs: 1 };
  test('is marked by the snapshot before this fault', () => {
    const told = (change: object, uid?: string) => losesDataOnRestart([event(change)], 'f1', uid);
    expect(told({ mayForget: true })).toBe(true);
    expect(told({ mayForget: true }, 'a')).toBe(true);
    expect(told({ mayForget: true }, 'b')).toBe(false);
    expect(told({ mayForget: true, faultId: 'f2' })).toBe(false);
    expect(told({ mayForget: true, stage: 'after' })).toBe(false);
    expect(losesDataOnRestart([{ atUs: 1, kind: 'note', text: '' }], 'f1')).toBe(false);
  });
  test('is one without persistence in older reports', () => {
    expect(losesDataOnRestart([event({ persists: false })], 'f1')).toBe(true);
    expect(losesDataOnRestart([event({ persists: true })], 'f1')).toBe(false);
    expect(losesDataOnRestart([event({ persists: false, mayForget: false })], 'f1')).toBe(false);
  });
  test('is deleted plainly only where the plan has no steps of its own', () => {
    const events = [event({ mayForget: true })];
    const told = (steps: FaultPlan['steps']) => {
      const faults = { ...plan.faults, failovers: null, ...(steps && { steps }) };
      return listedFaults({ ...plan, faults }, sentinel, events).map(({ hold }) => hold);
    };
    expect(told([])).toEqual(['none', 'auto', 'auto']);
    expect(told(stepsOf(plan.faults))).toEqual(['auto']);
  });
});

test('outside cluster mode a server is known by its pod’s name, if it answers', () => {
  const [target] = sentinel.targets({
    ...emptyWorld,
    pods: new Map([['uid-0', { pod: podOf(0), part: 'redis' }]]),
    views: new Map([['uid-0', serverView(0, null)]]),
  });
  if (!target) throw new Error('there is a target');
  expect([0, 1].map((index) => sentinel.isTarget(serverView(index, null), target))).toEqual([
    ...[true, false],
  ]);
  expect(sentinel.identityOf(serverView(0, null))).toBe('redis-0');
  expect(sentinel.identityOf(unreachable(serverView(0, null)))).toBeNull();
});
