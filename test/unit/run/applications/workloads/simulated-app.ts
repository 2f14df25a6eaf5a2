/** Runs the real watcher against a simulated kubelet, second by second, and judges what it recorded. */
import { setImmediate } from 'node:timers/promises';
import { finalWorkloadStates } from '../../../../../src/checker/applications/workloads/final-states.ts';
import { survivesFindings } from '../../../../../src/checker/applications/workloads/survives.ts';
import {
  type FaultAccount,
  faultAccounts,
} from '../../../../../src/checker/availability/fault-account.ts';
import { joinEvidence } from '../../../../../src/checker/evaluate.ts';
import { hostStalls } from '../../../../../src/expectations/host-stall.ts';
import type { RunEvent } from '../../../../../src/model/event.ts';
import type { KubeObject } from '../../../../../src/model/kube/kube-object.ts';
import type { NdjsonWriter } from '../../../../../src/platform/ndjson/writer.ts';
import type { WorkloadContext } from '../../../../../src/run/applications/workloads/await-proof.ts';
import { followWorkloads } from '../../../../../src/run/applications/workloads/watch-workloads.ts';
import { openRecorder } from '../../../../../src/run/watch/recorder.ts';
import { backingOff, runs, workerPod } from '../../../checker/applications/workload-pods.ts';
import { scriptRun } from '../../../checker/script.ts';
import { steppedClock } from './stepped-clock.ts';

/** When Redis refuses the app's writes, and when it has recovered, s after the fault. */
export const faults = {
  'master-delete': { fromS: 1, toS: 8, recoveredS: 14 },
  blackhole: { fromS: 6, toS: 9, recoveredS: 25 },
  failover: { fromS: 11, toS: 12, recoveredS: 12 },
} as const;

export interface App {
  /** Its first pod never reaches Redis again after the first fault. */
  readonly isBroken: boolean;
  readonly bootS?: number;
  /** With a probe it reports an error from Redis there. Without one it exits. */
  readonly probe?: { readonly periodSeconds: number; readonly failureThreshold: number };
  readonly pods?: number;
  readonly fault?: keyof typeof faults;
  readonly failovers?: number;
  readonly kubeEvents?: 'listed' | 'forbidden' | 'throttled';
  /** The run and the kubelet stop for a second, this long after the first fault. */
  readonly stallAtS?: number;
}

function simulatedPod(name: string, { bootS = 1, probe, kubeEvents }: App) {
  let [startS, restarts, failures, failedS] = [0, 0, 0, 0];
  let sent = kubeEvents === 'throttled' ? 25 : 0;
  const running = { startedAt: new Date(0).toISOString() };
  return {
    object: {
      metadata: { name, uid: name },
      spec: { containers: [{ name: 'main', readinessProbe: probe }] },
      status: { containerStatuses: [{ name: 'main', state: { running } }] },
    },
    event: () => ({
      reason: 'Unhealthy',
      message: 'Readiness probe failed: HTTP probe failed with statuscode: 503',
      involvedObject: { uid: name, fieldPath: 'spec.containers{main}' },
      lastTimestamp: new Date(failedS * 1000).toISOString(),
      count: sent,
    }),
    step(nowS: number, reachesRedis: boolean) {
      if (probe && nowS % probe.periodSeconds === 0) {
        failures = reachesRedis ? 0 : failures + 1;
        if (!reachesRedis && sent < 25) [failedS, sent] = [nowS, sent + 1];
      } else if (!probe && !reachesRedis && nowS >= startS + bootS) {
        startS = nowS + (restarts === 0 ? 0 : 5 * 2 ** restarts);
        restarts++;
      }
      const ready = failures < (probe?.failureThreshold ?? 1);
      return workerPod(nowS < startS ? backingOff(restarts - 1) : { ...runs(restarts), ready }, {
        name,
      });
    },
  };
}

export async function simulate(app: App): Promise<readonly RunEvent[]> {
  const { fault: name = 'master-delete', bootS = 1, failovers = 1 } = app;
  const { fromS, toS, recoveredS } = faults[name];
  const clock = steppedClock();
  const recorder = openRecorder(clock, 0, { write() {} } as unknown as NdjsonWriter);
  const pods = Array.from({ length: app.pods ?? 1 }, (_, at) =>
    simulatedPod(`worker-5d-${at}`, app),
  );
  const list = async (kind: string) => {
    if (kind === 'Event' && app.kubeEvents === 'forbidden') throw new Error('forbidden');
    return pods.map((pod) => (kind === 'Pod' ? pod.object : pod.event()));
  };
  const context = {
    recorder,
    clock,
    signal: new AbortController().signal,
    progress: { status() {} },
    redact: (text: string) => text,
    provider: { list, logs: async () => '' },
  } as unknown as WorkloadContext;
  const object = { spec: { template: pods[0]?.object } } as unknown as KubeObject;
  const workload = { name: 'Deployment/worker', names: 'Service redis' };
  await using watcher = followWorkloads(context, [{ object, workload }], false);

  const faultsS: number[] = [];
  const scenario = async () => {
    await clock.sleep((bootS + 5) * 1000);
    for (let number = 1; number <= failovers; number++) {
      const faultId = `f${number}`;
      await watcher.beforeFault(faultId);
      await clock.sleep(1000);
      const injectedUs = recorder.nowUs();
      faultsS.push(injectedUs / 1e6);
      const fault = { kind: 'fault', faultId, name, hold: 'auto', stage: 'inject' } as const;
      recorder.record({ ...fault, targets: [], predicted: null, detail: '' });
      await clock.sleep(recoveredS * 1000);
      recorder.record({ kind: 'phase', name: 'window', edge: 'begin', faultId });
      await clock.sleep(10_000);
      await watcher.afterFault({ faultId, injectedUs, healedUs: injectedUs, deadlineMs: 60_000 });
    }
    await watcher.finish();
    recorder.record({ kind: 'phase', name: 'drain', edge: 'begin' });
  };
  let isOver = false;
  const running = scenario().finally(() => {
    isOver = true;
  });
  const seen: string[] = [];
  for (let nowS = 0; !isOver; nowS++) {
    const firstS = faultsS[0] ?? Infinity;
    if (nowS - firstS === app.stallAtS) {
      clock.advance(1000);
      recorder.record({ kind: 'host', cpuPressure: 1, steal: 0, loopLagMs: 1000 });
    } else if (app.stallAtS)
      recorder.record({ kind: 'host', cpuPressure: 0, steal: 0, loopLagMs: 0 });
    const isOut = faultsS.some((atS) => nowS >= atS + fromS && nowS < atS + toS);
    for (const [at, pod] of pods.entries()) {
      const event = pod.step(nowS, !isOut && !(app.isBroken && at === 0 && nowS >= firstS + fromS));
      if (seen[at] !== JSON.stringify(event)) recorder.record(event);
      seen[at] = JSON.stringify(event);
    }
    clock.wake();
    await setImmediate();
    clock.advance(1000);
  }
  await running;
  return recorder.events;
}

const healthy = joinEvidence(scriptRun());
const account = faultAccounts(healthy.run, healthy, null)[0] as FaultAccount;

/** Judges the workloads, with a Redis that recovered from each fault within its budget. */
export function judgeWorkloads(events: readonly RunEvent[]) {
  const endUs = events.at(-1)?.atUs ?? 0;
  const injections = events.filter((event) => event.kind === 'fault');
  const windows = events.filter((event) => event.kind === 'phase');
  const perFault = injections.map(({ faultId: id, atUs }, at) => ({
    ...account,
    fault: { ...account.fault, id, beginUs: atUs, endUs: injections[at + 1]?.atUs ?? endUs },
    recovery: { ...account.recovery, recoveredUs: windows[at]?.atUs ?? null },
  }));
  const own = { events, endUs, gaps: null, stalls: hostStalls(events) };
  const run = { ...healthy.run, ...own, faults: perFault.map(({ fault }) => fault) };
  return {
    verdicts: survivesFindings({ run, perFault }).map(({ verdict }) => verdict),
    states: finalWorkloadStates(run, perFault).map(({ state }) => state),
  };
}
