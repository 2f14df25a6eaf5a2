/** How many runs go side by side, and which must not. */
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { findFault } from '../../fault/catalogue.ts';
import { UsageError } from '../../model/errors.ts';
import { stepsOf } from '../../model/fault-step.ts';
import { asList, asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import { replicasOf } from '../../model/kube/workload.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import { isUsersCluster, providerTraits, sharedCluster } from '../../model/provider-traits.ts';
import { podOf } from '../../source/parts/redis-service.ts';
import { wantedPods, workloadsOf } from '../../source/parts/wanted-pods.ts';
import type { Setup } from '../../source/setup.ts';

export interface Machine {
  readonly cores: number;
  readonly freeBytes: number;
  /** How many kind nodes the kernel's limits allow; left out where they may run on another machine. */
  readonly kindNodes?: number;
}

/** A node takes about 20 inotify instances. When they run out, kubelets fail to start. */
const instancesPerNode = 32;

/** Cores and memory honour the limits of a container. */
function thisMachine(): Machine {
  const machine = { cores: availableParallelism(), freeBytes: process.availableMemory() };
  if (process.env.DOCKER_HOST || process.env.CONTAINER_HOST) return machine;
  try {
    const instances = Number(readFileSync('/proc/sys/fs/inotify/max_user_instances', 'utf8'));
    return { ...machine, kindNodes: instances / instancesPerNode };
  } catch {
    return machine;
  }
}

type Deployed = Pick<Setup, 'objects' | 'selector'>;

const mib = 2 ** 20;
/** The rest is for starts, syncs and reports, which come in bursts. */
const usableShare = 0.75;

/**
 * What a run on embedded uses on average. The shipped cluster at 60 requests/s takes 0.37 cores, and
 * a fifth such run on two cores stalls them all.
 */
function needsOf({ load }: Plan, setup: Deployed): { cores: number; bytes: number } {
  const { rate, dataBytes = 0, clients = [] } = load;
  const inServerPods = containersOf(workloadsOf(setup, 'redis'));
  const libraries = clients.filter((one) => !one.informational).length;
  const others = containersOf(workloadsOf(setup, 'others')) + libraries;
  const copies = Math.min(3, wantedPods(setup, 'redis'));
  return {
    cores: 0.115 + 0.0007 * rate + 0.02 * inServerPods + 0.03 * others + dataBytes / (1024 * mib),
    // Each copy of the data is in memory, in a fork, and in files that are in memory too.
    bytes: (300 + 20 * inServerPods + 80 * others) * mib + 3 * copies * dataBytes,
  };
}

function containersOf(workloads: readonly KubeObject[]): number {
  return workloads.reduce((sum, workload) => {
    const pods = replicasOf(workload);
    return sum + pods * asList(asMap(podOf(workload).spec).containers).length;
  }, 0);
}

/** Why no run of this set-up can share the machine; null when they can. */
export function whyAllAlone(plan: Plan, setup: Deployed): string | null {
  if (plan.setup.steps) return 'the plan has setup.steps';
  if (setup.objects.some(hasHostPath)) return 'the set-up has a host path';
  return needsOf(plan, setup).cores >= 1 ? 'its load, data and pods take a whole core' : null;
}

export function hasHostPath(object: KubeObject): boolean {
  const sources =
    object.kind === 'PersistentVolume'
      ? [object.spec]
      : asList(asMap(asMap(podOf(object)).spec).volumes);
  return sources.some((source) => 'hostPath' in asMap(source));
}

/** Whether a fault of this plan would starve the runs beside it. */
export function takesCore({ faults }: Plan): boolean {
  return stepsOf(faults).some(({ fault }) => findFault(fault).takesCore);
}

/** What a kind cluster of three nodes takes, with a run of a small set-up on it. */
const ofKind = { nodes: 3, cores: 0.9, bytes: 1900 * mib };

/** The default number of parallel runs. On kind each of them has a cluster of its own. */
export function defaultJobs(
  plan: Plan,
  { provider, setup }: { readonly provider: ProviderName; readonly setup: Deployed },
  { cores, freeBytes, kindNodes = 0 }: Machine = thisMachine(),
): number {
  if (isUsersCluster(provider) || sharedCluster(plan) || whyAllAlone(plan, setup) !== null)
    return 1;
  const needs = needsOf(plan, setup);
  const nodes = Math.max(ofKind.nodes, plan.provider.nodes);
  const share = nodes / ofKind.nodes;
  const fitting = providerTraits[provider].imitatesKubernetes
    ? usableShare * Math.min(cores / needs.cores, freeBytes / needs.bytes)
    : Math.min(
        (usableShare * cores) / Math.max(share * ofKind.cores, needs.cores),
        (usableShare * freeBytes) / (share * ofKind.bytes + needs.bytes),
        kindNodes / nodes,
      );
  return Math.max(1, Math.floor(fitting));
}

/** @throws UsageError for several jobs that would share one cluster */
export function refuseSharedCluster(plan: Plan, jobs: number | null): void {
  const shared = sharedCluster(plan);
  if (jobs === null || jobs === 1 || !shared) return;
  throw new UsageError(
    `${jobs} jobs would inject their faults into ${shared} at the same time; leave out jobs, or set it to 1`,
  );
}
