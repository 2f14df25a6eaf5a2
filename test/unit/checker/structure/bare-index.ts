import type { Gaps } from '../../../../src/checker/guards/gaps.ts';
import { type EventOf, inOrder, type RunIndex } from '../../../../src/checker/run-index.ts';
import type { RunEvent } from '../../../../src/model/event.ts';
import type { ContainerState } from '../../../../src/model/kube/pod.ts';
import type { Plan } from '../../../../src/model/plan.ts';
import type { Finding } from '../../../../src/model/verdict/finding.ts';
import type { NodeView } from '../../../../src/model/view.ts';
import { sentinelTopology } from '../../../../src/topology/replication/replication.ts';
import type { CheckViolation } from '../../../../src/topology/state.ts';
import type { Topology } from '../../../../src/topology/topology.ts';
import { listOf } from '../../topology/listed-faults.ts';
import { podOf } from '../../topology/replication-world.ts';
import { plan } from '../script-plan.ts';
import { runIndexOf } from '../small-index.ts';

/**
 * The tests of this folder ask one source file alone. Their indexes state outright what is wrong, who
 * looked and when the host stalled. Times are seconds.
 */
export const us = (seconds: number) => Math.round(seconds * 1e6);
export const span = (from: number, to: number) => ({ fromUs: us(from), toUs: us(to) });
export const stallFrom = (from: number, to: number) => ({
  stalls: [{ ...span(from, to), share: 1 }],
});

const looked: Gaps = { servers: new Map(), pods: [], observer: [] };
export const unlistedFrom = (from: number, to: number) => ({
  gaps: { ...looked, pods: [span(from, to)] },
});
export const gapAt = (uid: string, from: number, to: number) => ({
  gaps: { ...looked, servers: new Map([[uid, [span(from, to)]]]) },
});

const violation = (code: CheckViolation['code']): CheckViolation => ({
  check: 'topology-converged',
  code,
  pod: null,
  violation: { kind: 'pod-missing', pod: code },
});
/** But for `address` and `tilt`, they read "there is no live pod CODE". */
export const sampleViolations = {
  link: violation('replication'),
  address: {
    ...violation('own-address'),
    violation: { kind: 'own-address', pod: 'redis-0', own: 'old:1', right: ['new:1'] },
  },
  gone: violation('pod-down'),
  unready: violation('not-ready'),
  slots: { ...violation('slot-coverage'), check: 'slots-covered' },
  tilt: { ...violation('sentinel-agreement'), violation: { kind: 'tilt', sentinel: 'redis-0' } },
} satisfies Record<string, CheckViolation>;

/** From then on `scriptedTopology` finds these wrong, and nothing else. */
export const violationsFrom = (
  seconds: number,
  ...names: readonly (keyof typeof sampleViolations)[]
): RunEvent => ({ atUs: us(seconds), kind: 'endpoint', service: 'wrong', addresses: names });

const scriptedTopology: Topology = {
  ...sentinelTopology,
  checks: [{ id: 'topology-converged', expected: 'whole', evidence: () => [] }],
  assertOnlyChecks: ['topology-converged'],
  unmetPreconditions: () => [],
  expect: () => ({
    ids: new Map(),
    nodeCount: 2,
    shards: [{ name: 'mymaster', masterId: 'a', replicas: 1, members: ['a', 'b'] }],
  }),
  violations: ({ endpoints }) =>
    Object.entries(sampleViolations).flatMap(([name, one]) =>
      endpoints.get('wrong')?.includes(name) ? [one] : [],
    ),
};

/** It ends at 100 s. Recovery must begin within 30 s and last for 10 s; the node timeout is 5 s. */
export function bareIndex(events: readonly RunEvent[], change: Partial<RunIndex> = {}): RunIndex {
  const empty = runIndexOf([]);
  return {
    ...empty,
    events: inOrder(events),
    topology: scriptedTopology,
    timing: { ...empty.timing, recoveryMs: 30_000, stableMs: 10_000, silenceMs: 5000 },
    endUs: us(100),
    gaps: looked,
    ...(change.plan && { faultList: listOf(change.plan) }),
    ...change,
  };
}

export const existingPlan: Plan = {
  ...plan,
  setup: { ...plan.setup, existing: true },
  faults: { ...plan.faults, name: 'none', assertOnly: true },
};
const step = {
  fault: 'master-delete',
  target: null,
  hold: 'auto',
  awayMs: null,
  graceSeconds: null,
  pauseMs: 0,
  mustFail: [],
} as const;
/** f2 begins while f1 is in force. */
export const overlapPlan: Plan = {
  ...plan,
  faults: { ...plan.faults, steps: [step, { ...step, overlap: true }] },
};

export const passedFinding: Finding = {
  id: 'topology-converged',
  verdict: 'pass',
  expected: 'whole',
  observed: 'green',
  evidence: [],
};

export const viewAt = (seconds: number, view: NodeView): RunEvent => ({
  atUs: us(seconds),
  kind: 'view',
  view,
});
export const podAt = (
  seconds: number,
  index: number,
  ...containers: readonly ContainerState[]
): EventOf<'pod'> => ({
  atUs: us(seconds),
  kind: 'pod',
  part: 'redis',
  pod: podOf(index, { containers, ready: containers.every(({ ready }) => ready) }),
});
export const containerOf = (change: Partial<ContainerState> = {}): ContainerState => ({
  name: 'redis',
  image: 'redis:8',
  state: 'running',
  reason: null,
  message: null,
  exitCode: null,
  restarts: 0,
  ready: true,
  lastExit: null,
  ...change,
});
export const endedWith = (exitCode: number, restarts = 1, name = 'redis') =>
  containerOf({ name, restarts, ready: false, lastExit: { reason: 'Error', exitCode } });
