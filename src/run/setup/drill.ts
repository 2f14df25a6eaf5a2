/** What a restore drill needs before anything is deployed. */
import { findFault } from '../../fault/catalogue.ts';
import { hookEvents } from '../../kube/helm/chart-hooks.ts';
import { withSourceOf } from '../../kube/manifest-source.ts';
import { UsageError } from '../../model/errors.ts';
import { stepsOf } from '../../model/fault-step.ts';
import { asMap } from '../../model/json-value.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan } from '../../model/plan.ts';
import type { Provider } from '../../provider/provider.ts';
import { type Declared, declaredObjects } from './confinement.ts';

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
  return plan.setup.drill && !stepsOf(plan.faults).some(({ fault }) => findFault(fault).takesClaim)
    ? ['no fault of this run deletes claims, so it tests no backup and no restore']
    : [];
}

/** @throws UsageError for a drill whose Jobs are missing, or cannot be held back */
export function requireDrillJobs(declared: Declared): void {
  const { plan, setup } = declared;
  const all = declaredObjects(declared);
  for (const task of tasks.filter((one) => plan.faults[one] !== undefined)) {
    const name = `${drillKinds[task]} ${plan.faults[task]}`;
    const object = all.find((one) => doesTask(plan, task, one));
    if (!object) throw new UsageError(`faults.${task}: the set-up has no ${name}`);
    if (setup.chart && hookEvents(object).length > 0) {
      throw new UsageError(
        `faults.${task}: ${name} is a Helm hook, which cannot be held back; render it without the hook's annotation`,
      );
    }
  }
}

/** A provider that holds a drill's Jobs back, so that only the run starts them. */
export function holdingDrillJobs(provider: Provider, plan: Plan): Provider {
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
