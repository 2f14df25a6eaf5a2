import { type Sketch, type Step, sketch, us } from '../sketch.ts';
import { backingOff, ended, job, jobPod, runs, unready, workerPod } from '../workload-pods.ts';

export const worker = 'Deployment/worker';
export const podB = { name: 'b' };
export const onLostNode = { nodeName: 'node-1' };
export const ofOther = { name: 'other', owner: { kind: 'Deployment', name: 'other' } };

export const up = (second, restarts = 0, pod = {}): Step => [
  second,
  workerPod(runs(restarts), pod),
];
export const down = (second, restarts = 0, pod = {}): Step => [
  second,
  workerPod({ ...runs(restarts), ...unready }, pod),
];
export const crash = (second, restarts = 0, pod = {}): Step => [
  second,
  workerPod(backingOff(restarts), pod),
];
export const exit = (second, code, pod = {}): Step => [second, workerPod(ended(code), pod)];
export const gone = (second, uid = 'worker-5d-a'): Step => [
  second,
  { kind: 'pod-gone', uid, name: uid },
];
export const containers = (...changes) => ({
  containers: changes.map(
    (change, at) => workerPod({ name: at ? 'side' : 'main', ...change }).pod.containers[0],
  ),
});
export const log = (second, line, more = {}): Step => [
  second,
  {
    kind: 'workload-log',
    faultId: 'f1',
    pod: 'worker-5d-a',
    container: 'main',
    lines: ['starting', line],
    ...more,
  },
];
export const refused = (more = {}): Step => [
  50,
  {
    kind: 'workload-refused',
    faultId: 'f1',
    workload: worker,
    pod: 'a',
    error: 'READONLY',
    counted: 9,
    lines: [],
    sinceUs: 0,
    ...more,
  },
];
export const jobRuns: readonly Step[] = [
  [2, jobPod('test-a')],
  [2, job('running')],
];
export const jobExits = (second): Step => [second, jobPod('test-a', ended(1))];

/** A Job of a CronJob that runs for a second. */
export function scheduled(
  second,
  state,
  { cronJob = 'cron', code = state === 'failed' ? 1 : 0, ...more } = {},
): Step[] {
  const name = `${cronJob}-${second}`;
  const pod = { name, owner: { kind: 'Job', name } };
  return [
    up(second, 0, pod),
    exit(second + 1, code, pod),
    [second + 1, { ...job(state), name, cronJob, ...more }],
    log(second + 1, 'READONLY', { pod: name }),
  ];
}

export interface Watched extends Sketch {
  readonly declared?: object;
  readonly recorded?: object;
  /** Changes the run's wait for the workloads; null if there was none. */
  readonly wait?: object | null;
}

/** The load begins at 6 s. The run waits for the workloads until their deadline, 30 s after each fault. */
export function watched(steps: readonly Step[], given: Watched = {}) {
  const workloads = [worker, 'Job/test', 'CronJob/cron'].map((name) => ({
    name,
    names: 'Service redis',
    ...given.declared,
  }));
  const ofFault = (faultId: string, atS: number): Step[] => {
    const wait = {
      kind: 'workloads-watched',
      faultId,
      deadlineUs: us(atS + 30),
      working: [worker],
      final: true,
    };
    const isOver =
      given.wait === null || (faultId === 'f2' && given.second.fault?.injectedUs === null);
    return [
      [atS - 1, { kind: 'workloads', faultId, workloads, awaitsExempt: true, ...given.recorded }],
      ...(isOver ? [] : [[atS + 30, { ...wait, ...given.wait }]]),
    ];
  };
  const phases = [
    [0, { kind: 'phase', name: 'deploy' }],
    [6, { kind: 'phase', name: 'load-before' }],
  ];
  return sketch(
    given,
    ...phases,
    ...ofFault('f1', 20),
    ...(given.second ? ofFault('f2', 60) : []),
    ...steps,
  );
}
