import type { JobEvent } from '../../../../src/model/application/workload.ts';
import type { EventBody } from '../../../../src/model/event.ts';
import type { ContainerState, PodState } from '../../../../src/model/kube/pod.ts';

type Change = Partial<ContainerState>;

const lastExit = { reason: 'Error', exitCode: 1 };

export const runs = (restarts = 0): Change => ({ restarts, lastExit: restarts ? lastExit : null });
export const unready: Change = { ready: false };
export const ended = (exitCode: number): Change => ({
  state: 'terminated',
  exitCode,
  ready: false,
});
export const backingOff = (restarts: number): Change => ({
  state: 'waiting',
  reason: 'CrashLoopBackOff',
  restarts,
  ready: false,
  lastExit,
});

/** A pod of Deployment/worker, unless `pod` says otherwise. */
export function workerPod(change: Change = {}, pod: Partial<PodState> = {}): EventBody {
  const container: ContainerState = {
    name: 'main',
    image: 'worker:1',
    state: 'running',
    reason: null,
    message: null,
    exitCode: null,
    restarts: 0,
    ready: true,
    lastExit: null,
    ...change,
  };
  const name = pod.name ?? 'worker-5d-a';
  return {
    kind: 'pod',
    part: 'other',
    pod: {
      name,
      uid: name,
      labels: { 'pod-template-hash': '5d' },
      owner: { kind: 'ReplicaSet', name: 'worker-5d' },
      nodeName: 'node-2',
      phase: 'Running',
      ips: ['10.0.9.1'],
      ready: container.ready,
      terminating: false,
      finalizers: [],
      containers: [container],
      reason: null,
      ...pod,
    },
  };
}

/** A pod of Job/test. */
export function jobPod(name: string, change: Change = {}): EventBody {
  const phase =
    change.exitCode === undefined ? 'Running' : change.exitCode ? 'Failed' : 'Succeeded';
  return workerPod(change, { name, labels: {}, owner: { kind: 'Job', name: 'test' }, phase });
}

export function job(state: JobEvent['state'], reason = 'BackoffLimitExceeded'): JobEvent {
  return { kind: 'job', name: 'test', state, reason: state === 'failed' ? reason : null };
}
