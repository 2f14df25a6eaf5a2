import { isShipped, type Plan, type ProviderName, type ProviderPlan } from './plan.ts';

/** How a provider differs from the others. Known before it is opened, and then on its port. */
export interface ProviderTraits {
  /**
   * The cluster and its nodes are the user's. Things may exist there that no manifest has, a
   * LoadBalancer may be public and cost money, and an image built on this machine is out of reach.
   */
  readonly isUsersCluster: boolean;
  /** Kubernetes is imitated: its version is ours, and its scheduler has fewer rules. */
  readonly imitatesKubernetes: boolean;
  /** Otherwise this machine's programs and packages stand in for the images. */
  readonly runsImages: boolean;
  /** The kernel holds a container to its CPU and memory limits. */
  readonly enforcesLimits: boolean;
  /** Otherwise there is one kind of storage, whatever a claim calls it. */
  readonly hasStorageClasses: boolean;
  /** What was deployed can stay when the tool ends. */
  readonly outlivesTool: boolean;
  /** We create a cluster for it, which is slow enough for a suite's rows to share one. */
  readonly createsCluster: boolean;
  /** How long a pod may take to start, beyond what its probes allow; an image may be pulled. */
  readonly podStartMs: number;
  /** How much longer a replacement takes to start than the first pods, which imitate no real start. */
  readonly replacementDelayMs: number;
  /** `podStartMs` for a pod that may need a node of its own, which an autoscaler has to add. */
  readonly podStartOnNewNodeMs: number;
  /**
   * How long a pod may be unschedulable. Our own nodes only keep their not-ready taint for some
   * seconds; a cluster autoscaler needs three to four minutes to add a node.
   */
  readonly unschedulableMs: number;
}

export const providerTraits: Readonly<Record<ProviderName, ProviderTraits>> = {
  embedded: {
    isUsersCluster: false,
    imitatesKubernetes: true,
    runsImages: false,
    enforcesLimits: false,
    hasStorageClasses: false,
    outlivesTool: false,
    createsCluster: false,
    podStartMs: 90_000,
    replacementDelayMs: 500,
    podStartOnNewNodeMs: 90_000,
    unschedulableMs: 20_000,
  },
  kind: {
    isUsersCluster: false,
    imitatesKubernetes: false,
    runsImages: true,
    enforcesLimits: true,
    hasStorageClasses: true,
    outlivesTool: true,
    createsCluster: true,
    podStartMs: 300_000,
    replacementDelayMs: 0,
    podStartOnNewNodeMs: 600_000,
    unschedulableMs: 20_000,
  },
  kubeconfig: {
    isUsersCluster: true,
    imitatesKubernetes: false,
    runsImages: true,
    enforcesLimits: true,
    hasStorageClasses: true,
    outlivesTool: true,
    createsCluster: false,
    podStartMs: 300_000,
    replacementDelayMs: 0,
    podStartOnNewNodeMs: 600_000,
    unschedulableMs: 300_000,
  },
};

/** For a plan, whose provider may still be `auto`. That never chooses the user's cluster. */
export function isUsersCluster(name: ProviderName | 'auto'): name is 'kubeconfig' {
  return name !== 'auto' && providerTraits[name].isUsersCluster;
}

/** Whether NetworkPolicies confine the pods that the run deploys from the user's files. */
export function isConfinedByPolicy({ provider, setup, faults }: Plan): boolean {
  const deploysTheirs = isUsersCluster(provider.name) && !isShipped(setup) && !setup.existing;
  return deploysTheirs && (provider.confine ?? !faults.assertOnly);
}

/** The plan, with a confinement that also holds in a run without faults that is derived from it. */
export function keepingConfinement(plan: Plan): Plan {
  const provider = { ...plan.provider, confine: true };
  return isConfinedByPolicy(plan) ? { ...plan, provider } : plan;
}

/** Unless the plan asks for confinement, the gaps of a cluster that the user chose are no news. */
export function warnsOfGaps({ confine, name, reuseCluster }: ProviderPlan): boolean {
  return confine ?? !(isUsersCluster(name) || reuseCluster);
}

/** Names the cluster that all runs would share; false if each has a place of its own. */
export function sharedCluster({ provider, setup }: Plan): string | false {
  if (setup.existing) return 'the existing set-up';
  if (isUsersCluster(provider.name)) return 'your cluster';
  return provider.reuseCluster !== undefined && `the reused cluster ${provider.reuseCluster}`;
}

/** Why the runs of a check cannot go to several runners; null if they can. */
export function whyOneRunner(plan: Plan): string | null {
  const shared = sharedCluster(plan);
  if (shared) return `all runs share ${shared}`;
  return plan.keep === 'never' ? null : 'the plan keeps its deployment';
}
