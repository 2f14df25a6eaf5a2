/** Resolves and checks the faults of a plan. */
import { clientFaults } from '../model/client/client-faults.ts';
import { needsUnnamedFault } from '../model/default-faults.ts';
import { parseStrength } from '../model/dose.ts';
import {
  defaultFault,
  type FaultClass,
  type FaultName,
  faultClasses,
  faultNames,
} from '../model/fault.ts';
import { crashStep, type FaultStep, withReturn } from '../model/fault-step.ts';
import type { Plan, ProviderName, TopologyName } from '../model/plan.ts';
import { isUsersCluster } from '../model/provider-traits.ts';
import { roleOf, type TargetSpec, targetText } from '../model/target.ts';
import { needsClientFaults } from './clients.ts';
import type { StepValues } from './codec/steps.ts';
import type { Origins } from './consistency.ts';
import { checkOverlap, type FaultTraits } from './overlap.ts';
import { itemError, originError } from './plan-source.ts';
import type { PlanValues } from './plan-values.ts';

export function faultsOf(
  values: PlanValues,
  provider: ProviderName | 'auto',
  { existing, shipped }: Readonly<Record<'existing' | 'shipped', boolean>>,
): Plan['faults'] {
  const assertOnly = values.assertOnly ?? false;
  // Where we make the steps, failovers says how often they are done.
  const madeSteps = stepsMade(values, provider);
  return {
    name: values.fault ?? (assertOnly ? 'none' : defaultFault),
    hold: values.hold ?? 'auto',
    awayMs: values.awayMs ?? null,
    graceSeconds: values.graceSeconds ?? null,
    failovers: madeSteps ? null : (values.failovers ?? null),
    target: values.target ?? null,
    steps: (madeSteps ?? values.steps ?? []).map((step) => stepOf(step, values)),
    repetitions: (madeSteps ? values.failovers : values.repetitions) ?? 1,
    minutes: values.minutes ?? null,
    jitterMs: values.jitterMs ?? 1000,
    ...(values.toImages && { toImages: values.toImages }),
    ...(values.toManifests && { toManifests: values.toManifests }),
    ...(values.toChart && { toChart: values.toChart }),
    ...(values.toChartVersion && { toChartVersion: values.toChartVersion }),
    ...(values.toSteps && { toSteps: values.toSteps }),
    ...(values.toValues && { toValues: values.toValues }),
    ...(values.toSet && { toSet: values.toSet }),
    ...(values.operator && { operator: values.operator }),
    ...(values.backup && { backup: values.backup }),
    ...(values.restore && { restore: values.restore }),
    ...(existing && namesDefaultFault(values) && { named: true }),
    attempts: values.attempts ?? (existing ? 1 : 3),
    ...(values.crash !== undefined && { crash: values.crash }),
    ...(!madeSteps && crashesByDefault(values) && { defaultCrash: true }),
    keepGoing: values.keepGoing ?? false,
    assertOnly,
    claims: values.claims ?? (shipped ? shippedClaims(values.topology) : ['one-pod']),
    ...(!values.claims && !shipped && !existing && { defaultClaims: true }),
  };
}

export function withNamedFault(made: Plan, values: PlanValues): Plan {
  // Naming a fault overrides the crash and the aimed return, even if that fault is the default.
  const isNamed = values.fault !== undefined && needsUnnamedFault(made);
  return isNamed ? { ...made, faults: { ...made.faults, named: true } } : made;
}

/**
 * Whether the plan chooses no fault and says nothing of the crash. One that expects a failure gets
 * no crash, whose failure could stand in for the expected one.
 */
function crashesByDefault(values: PlanValues): boolean {
  const { crash, fault, steps, failovers, minutes, assertOnly, mustFail = [] } = values;
  const isOpen = (crash ?? fault ?? steps?.[0] ?? failovers ?? minutes) === undefined;
  return isOpen && !assertOnly && mustFail.length === 0;
}

/** On an existing set-up, naming the deletion accepts that a pod with a failing disk stays down. */
function namesDefaultFault({ fault, beside, steps = [] }: PlanValues): boolean {
  return [fault, beside, ...steps.map((step) => step.fault)].includes(defaultFault);
}

/** The two faults that are to be compared, or those for clients; null for any other plan. */
function stepsMade(
  values: PlanValues,
  provider: ProviderName | 'auto',
): readonly StepValues[] | null {
  const { fault = defaultFault, beside } = values;
  if (beside !== undefined) return [{ fault }, { fault: beside }];
  if (!needsClientFaults(values)) return null;
  const { crash, failovers, minutes } = values;
  const crashes =
    (crash ?? crashesByDefault(values)) &&
    (failovers ?? minutes) === undefined &&
    !isUsersCluster(provider);
  return [
    ...clientFaults(provider).map((one) => ({ fault: one })),
    ...(crashes ? [{ fault: crashStep.fault, crash: true }] : []),
  ];
}

/** For settings that a step leaves out, the plan's general ones apply. */
function stepOf(step: StepValues, values: PlanValues): FaultStep {
  const hold = step.hold ?? values.hold ?? 'auto';
  const made: FaultStep = {
    fault: step.fault ?? values.fault ?? defaultFault,
    target: step.target ?? values.target ?? null,
    hold,
    awayMs: step.awayMs ?? (hold === 'auto' ? values.awayMs : undefined) ?? null,
    graceSeconds: step.graceSeconds ?? values.graceSeconds ?? null,
    ...(step.strength && { strength: step.strength }),
    ...(step.durationMs && { durationMs: step.durationMs }),
    ...(step.return && { return: step.return }),
    pauseMs: step.pauseMs ?? 0,
    mustFail: step.mustFail ?? [],
    ...(step.overlap || step.when ? { overlap: true } : {}),
    ...(step.when && { when: step.when }),
    ...(step.crash && { crash: true }),
  };
  return made.fault === defaultFault && step.return ? withReturn(made, step.return) : made;
}

/** The classes of faults that a shipped set-up is built to survive. */
function shippedClaims(topology: TopologyName | undefined): readonly FaultClass[] {
  if (topology?.endsWith('-hardened')) return faultClasses;
  return ['cluster-dns', 'cluster-handover', 'sentinel-claims'].includes(topology ?? '')
    ? ['one-pod', 'all']
    : ['one-pod'];
}

export function checkFaults(plan: Plan, origins: Origins, traits: FaultTraits): void {
  for (const [index, step] of (plan.faults.steps ?? []).entries()) {
    checkAim(step.fault, step.target, traits, (message) =>
      origins.steps
        ? itemError(origins.steps, index, message)
        : originError(origins.target, message),
    );
    const refusal =
      doseRefusal(step, traits) ?? returnRefusal(step, plan.faults.steps?.[index + 1], traits);
    if (refusal !== null) throw itemError(origins.steps, index, refusal);
  }
  checkOverlap(plan.faults.steps ?? [], traits, (index, message) =>
    itemError(origins.steps, index, message),
  );
  if ((plan.faults.steps ?? []).length > 0) return;
  checkAim(plan.faults.name, plan.faults.target ?? null, traits, (message) =>
    originError(origins.target, message),
  );
}

function returnRefusal(
  step: FaultStep,
  next: FaultStep | undefined,
  traits: FaultTraits,
): string | null {
  if (!step.return) return null;
  if (step.fault !== defaultFault && traits.racesElection?.(step.fault) === false)
    return `return: ${step.fault} takes none; leave it out, or use ${defaultFault} or process-kill`;
  return step.overlap || next?.overlap
    ? 'return: steps that overlap take none; leave it out'
    : null;
}

/** A shorter fault would be over before its proof. */
const minDurationMs = 1000;
const maxDurationMs = 3_600_000;

/** Why a step's strength or duration does not suit its fault; null when both do. */
function doseRefusal(
  { fault, strength, durationMs }: FaultStep,
  { dosing }: FaultTraits,
): string | null {
  if (!dosing) return null;
  const takesNone = (key: string, takes: (name: FaultName) => unknown) =>
    `${key}: ${fault} takes none; leave it out, or use one of: ${faultNames.filter(takes).join(', ')}`;
  if (durationMs !== undefined) {
    if (!dosing(fault)) return takesNone('duration', dosing);
    const maxMs = dosing(fault)?.maxDurationMs ?? maxDurationMs;
    if (durationMs < minDurationMs || durationMs > maxMs) {
      return `duration: ${fault} takes ${minDurationMs / 1000}s to ${maxMs / 1000}s`;
    }
  }
  if (strength === undefined) return null;
  const range = dosing(fault)?.strength;
  if (!range) return takesNone('strength', (name) => dosing(name)?.strength);
  const { min, max, unit } = range;
  const value = parseStrength(strength, unit);
  return value !== null && value >= min && value <= max
    ? null
    : `strength: ${fault} takes ${min}${unit} to ${max}${unit}`;
}

function checkAim(
  fault: FaultName,
  target: TargetSpec | null,
  { aims: aimsOf }: FaultTraits,
  refused: (message: string) => Error,
): void {
  const aims = aimsOf?.(fault) ?? 'any';
  if (target === null || aims === 'any') return;
  const text = targetText(target);
  if (aims === 'itself') {
    throw refused(`${fault} has targets of its own, so it cannot be aimed at ${text}`);
  }
  const role = roleOf(target);
  if (role === 'sentinel') {
    throw refused(`${fault} hits servers of data; process-kill and process-pause hit a Sentinel`);
  }
  if (aims === 'either' || role === 'either' || role === aims) return;
  const instead =
    aims === 'master' ? 'master-of:KEY or any-master' : 'replica-of:KEY or any-replica';
  throw refused(`${fault} hits a ${aims}, and ${text} is not one; aim at ${instead}`);
}
