/**
 * A pod on a node without power is out for as long as the run keeps that node off, whatever its Redis
 * client does. Its outage is therefore no result.
 */

import { connectedWorkloads } from '../../expectations/workloads/connected.ts';
import { traitsOf } from '../../fault/catalogue.ts';
import type { ProbeTarget } from '../../model/application/probes/probe.ts';
import { workloadNameOf } from '../../model/application/workload.ts';
import type { PodState } from '../../model/kube/pod.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { lostPower } from '../lost-power.ts';
import { concurrentFaults, type IndexedFault, ofKind, type RunIndex } from '../run-index.ts';
import { supportingWorkloads } from './connections/reconnections.ts';
import { workloadsServingProbe } from './probes/serving-workloads.ts';

const keepApart = 'keep your pods off the nodes of Redis with podAntiAffinity';

/**
 * Why a probe's outage decides nothing; null when the fault spared its pods and those of every
 * workload that uses this Redis, for which they may wait.
 */
export function probeLostPower(
  run: RunIndex,
  fault: IndexedFault,
  target: ProbeTarget,
): string | null {
  const workloads = [...workloadsServingProbe(fault, target), ...usersOfRedis(run, fault)];
  return reasonOf(poweredOff(run, fault, runningPods(fault, workloads)));
}

/** Adds to a pass that the fault restarted pods of the application, which cures a stuck client. */
export function withRestartNote(run: RunIndex, finding: Finding): Finding {
  const fault = run.faults.find(({ id }) => id === finding.faultId);
  if (!fault || finding.verdict !== 'pass') return finding;
  const faults = concurrentFaults(run, fault);
  if (faults.every(({ name }) => traitsOf(name).ends !== 'power')) return finding;
  const restarted = usersOfRedis(run, fault).filter(
    (name) => runningPods(fault, [name]).length > 0 && workloadLostPower(run, fault, name) !== null,
  );
  if (restarted.length === 0) return finding;
  const note = `the fault powered off every pod of ${restarted.join(', ')} too, so the run does not show that they reconnect without a restart; ${keepApart}`;
  return { ...finding, note: finding.note ? `${finding.note}; ${note}` : note };
}

function usersOfRedis(run: RunIndex, fault: IndexedFault): readonly string[] {
  const declared = ofKind(run.events, 'workloads').flatMap(({ workloads }) => workloads);
  const supporting = supportingWorkloads(run);
  const users = new Set([
    ...declared.filter(({ names }) => names !== null).map(({ name }) => name),
    ...connectedWorkloads(run.events, fault.id),
  ]);
  return [...users].filter((name) => !supporting.has(name));
}

/** Why a workload's stand-still decides nothing; null when one of its pods could have worked. */
export function workloadLostPower(run: RunIndex, fault: IndexedFault, name: string): string | null {
  const pods = runningPods(fault, [name]);
  const lost = poweredOff(run, fault, pods);
  return lost.length === pods.length ? reasonOf(lost) : null;
}

function runningPods({ before }: IndexedFault, workloads: readonly string[]): readonly PodState[] {
  return [...before.pods.values()]
    .filter(({ part }) => part === 'other' || part === 'app')
    .map(({ pod }) => pod)
    .filter((pod) => pod.phase === 'Running' && workloads.includes(workloadNameOf(pod)));
}

function poweredOff(
  run: RunIndex,
  fault: IndexedFault,
  pods: readonly PodState[],
): readonly PodState[] {
  const faults = concurrentFaults(run, fault);
  return pods.filter((pod) => faults.some((one) => lostPower(one, pod)));
}

function reasonOf([first, ...others]: readonly PodState[]): string | null {
  if (first === undefined) return null;
  const who = `${first.name}${others.length > 0 ? ` and ${others.length} more of your pods` : ''}`;
  return `the fault powered off ${who} too, which may explain that; ${keepApart}`;
}
