import { expect, test } from 'vitest';
import { momentsOf } from '../../../../../src/checker/availability/timeline.ts';
import { lossWindow } from '../../../../../src/checker/data/loss-window.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { FaultName, FaultTarget } from '../../../../../src/model/fault.ts';
import type { NodeView } from '../../../../../src/model/view.ts';
import { serverView } from '../../../topology/replication-world.ts';
import { victim } from '../../script-plan.ts';
import { at, indexedFault, runIndexOf } from '../../small-index.ts';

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
  at(9000, {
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
    fencedAfterMs,
  }),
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
