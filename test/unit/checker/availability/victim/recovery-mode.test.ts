import { expect, test } from 'vitest';
import { modeOf } from '../../../../../src/checker/availability/recovery-mode.ts';
import type { IndexedFault } from '../../../../../src/checker/run-index.ts';
import type { FaultTarget } from '../../../../../src/model/fault.ts';
import type { PodState } from '../../../../../src/model/kube/pod.ts';
import type { WorldState } from '../../../../../src/topology/state.ts';
import {
  podOf,
  sentinelView,
  serverView,
  unreachable,
  worldOf,
} from '../../../topology/replication-world.ts';
import {
  masterAt,
  noPromotion,
  sentinelFault,
  sentinelIndex,
  unseenMoments,
} from './sentinel-index.ts';

/** Goal: how a victim came out of its fault where no promotion tells. */
const mode = (target: FaultTarget, fault: Partial<IndexedFault>, run = sentinelIndex()) => {
  const recovery = { parts: [], baseUs: null, recoveredUs: null };
  return modeOf(
    run,
    sentinelFault(fault),
    { target, moments: unseenMoments, recovery },
    { wasWiped: () => false },
    false,
  );
};

test.each<[string, string, Partial<PodState>]>([
  ['is ready', 'restarted', {}],
  ['is not ready', 'unrecovered', { ready: false }],
  ['is being deleted', 'unrecovered', { terminating: true }],
  ['has another controller', 'unrecovered', { owner: { kind: 'ReplicaSet', name: 'web' } }],
])('the pod after a proxy %s: %s', (_, expected, change) => {
  const owner = { kind: 'ReplicaSet', name: 'proxy' };
  const before = worldOf(0, { pods: [podOf(5, { owner })] });
  const after = worldOf(0, { pods: [podOf(6, { owner, ...change })] });
  expect(mode(masterAt(5, { role: 'proxy' }), { before, after })).toBe(expected);
});

test('of a replica and a Sentinel in one pod, each is back when it answers itself', () => {
  const modes = (after: WorldState) =>
    (['slave', 'sentinel'] as const).map((role) => mode(masterAt(1, { role }), { after }));
  expect(modes(worldOf(0, { views: [unreachable(serverView(1, 0))] }))).toEqual([
    'unrecovered',
    'restarted',
  ]);
  expect(modes(worldOf(0, { sentinels: [unreachable(sentinelView(1, 0))] }))).toEqual([
    'restarted',
    'unrecovered',
  ]);
});

test('without Sentinels a master was replaced only by a pod that was no victim', () => {
  const run = { ...sentinelIndex(), ...noPromotion };
  const targets = [masterAt(0), masterAt(1, { role: 'slave' })];
  expect(mode(masterAt(0), { targets }, run)).toBe('restarted');
  expect(mode(masterAt(0), { targets, after: worldOf(2) }, run)).toBe('promoted');
});
