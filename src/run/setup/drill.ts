/** What a restore drill needs before anything is deployed. */
import { findFault, isDrill } from '../../fault/catalogue.ts';
import { hookEvents } from '../../kube/helm/chart-hooks.ts';
import { objectName, withSourceOf } from '../../kube/manifest-source.ts';
import { isWorkload, podSpecOf } from '../../kube/resolved/objects.ts';
import { InfrastructureError, UsageError } from '../../model/errors.ts';
import { stepsOf } from '../../model/fault-step.ts';
import { asList, asMap, valueAt } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import type { Provider } from '../../provider/provider.ts';
import type { Setup } from '../../source/setup.ts';

export const drillKinds = { backup: 'CronJob', restore: 'Job' } as const;
export type DrillTask = keyof typeof drillKinds;
const tasks = ['backup', 'restore'] as const;

/** Whether the plan names this object for the task. */
export function doesTask({ faults }: Plan, task: DrillTask, object: KubeObject): boolean {
  return object.kind === drillKinds[task] && object.metadata.name === faults[task];
}

/** Whether only the run may start this object. */
export function isHeld({ setup }: Plan, { kind, metadata }: KubeObject): boolean {
  return setup.drill?.held.includes(`${kind}/${metadata.name}`) ?? false;
}

/** A remark for a plan whose backup and restore never start. */
export function drillRemarks(plan: Plan): readonly string[] {
  return isDrill(plan) && !stepsOf(plan.faults).some(({ fault }) => findFault(fault).takesClaim)
    ? ['no fault of this run deletes claims, so it tests no backup and no restore']
    : [];
}

/** @throws UsageError for a drill whose Jobs are missing, or that could reach outside its cluster */
export function refuseUnsafeDrill(
  plan: Plan,
  { objects, chart, upgrade }: Pick<Setup, 'objects'> & Partial<Setup>,
): void {
  const hooks = [chart, upgrade?.chart].flatMap((one) => one?.laterHooks ?? []);
  const all = [...objects, ...(upgrade?.objects ?? []), ...hooks];
  const gap = plan.setup.drill ? confinementGap(plan, all) : null;
  if (gap !== null) {
    throw new UsageError(
      `a restore drill must not be able to reach the backup of production, and ${gap}`,
    );
  }
  for (const task of tasks.filter((one) => plan.faults[one] !== undefined)) {
    const name = `${drillKinds[task]} ${plan.faults[task]}`;
    const object = all.find((one) => doesTask(plan, task, one));
    if (!object) throw new UsageError(`faults.${task}: the set-up has no ${name}`);
    if (chart && hookEvents(object).length > 0) {
      throw new UsageError(
        `faults.${task}: ${name} is a Helm hook, which cannot be held back; render it without the hook's annotation`,
      );
    }
  }
}

/** The kubelet mounts a volume through the node's network, so only these kinds stay inside. */
const localVolumes = [
  ...['persistentVolumeClaim', 'ephemeral', 'emptyDir', 'hostPath', 'local', 'image'],
  ...['configMap', 'secret', 'projected', 'downwardAPI'],
];

/** What would get past the provider's confinement, and what to do about it; null if nothing does. */
function confinementGap({ provider, setup }: Plan, objects: readonly KubeObject[]): string | null {
  if (provider.reuseCluster)
    return 'a reused cluster may run other pods; leave --reuse-cluster out';
  if (setup.steps) return 'steps or an operator may create any pod; test the rendered objects';
  for (const object of objects) {
    const pod = isWorkload(object) ? podSpecOf(object) : {};
    const isPrivileged = [...asList(pod.containers), ...asList(pod.initContainers)].some(
      (container) => valueAt(container, ['securityContext', 'privileged']) === true,
    );
    if (pod.hostNetwork === true || (pod.hostPID === true && isPrivileged)) {
      return `${objectName(object)} can use the network of its node; turn hostNetwork and hostPID off for the test`;
    }
    const volumes = object.kind === 'PersistentVolume' ? [object.spec] : asList(pod.volumes);
    const isRemote = (keys: readonly string[]) =>
      keys.length > 1 && !keys.some((key) => localVolumes.includes(key));
    if (volumes.some((volume) => isRemote(Object.keys(asMap(volume))))) {
      return `${objectName(object)} has a volume outside the cluster; use a claim of the default StorageClass for the test`;
    }
  }
  return null;
}

/**
 * Confines all pods of a drill, because a sidecar may upload a backup too. The provider then
 * holds the drill's Jobs back, so that only the run starts them.
 */
export async function forDrill(
  provider: Provider,
  plan: Plan,
  signal: AbortSignal,
): Promise<Provider> {
  if (plan.setup.drill) {
    if (!provider.confine) throw new InfrastructureError(`${provider.name} cannot confine a drill`);
    await provider.confine(signal);
  }
  if (!plan.setup.drill?.held.length) return provider;
  const heldBack = (object: KubeObject): KubeObject =>
    isHeld(plan, object)
      ? withSourceOf({ ...object, spec: { ...asMap(object.spec), suspend: true } }, object)
      : object;
  return {
    ...provider,
    fitRequests: (object) => heldBack(provider.fitRequests?.(object) ?? object),
    // Embedded cannot suspend a Job.
    apply: (objects, until) =>
      provider.apply(
        objects.filter((one) => one.kind !== 'Job' || !isHeld(plan, one)).map(heldBack),
        until,
      ),
  };
}
