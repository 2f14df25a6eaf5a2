import { clientFaults } from '../model/client/client-faults.ts';
import { parseStrength } from '../model/dose.ts';
import {
  defaultFault,
  type FaultClass,
  type FaultName,
  faultClasses,
  faultNames,
} from '../model/fault.ts';
import {
  asksForCrash,
  crashStep,
  type FaultStep,
  mayAimReturn,
  withReturn,
} from '../model/fault-step.ts';
import { type Plan, type ProviderName, renderingPath, type TopologyName } from '../model/plan.ts';
import { isUsersCluster } from '../model/provider-traits.ts';
import { roleOf, type TargetSpec, targetText } from '../model/target.ts';
import { checkClients, clientsOf, needsClientFaults } from './clients.ts';
import type { StepValues } from './codec/steps.ts';
import { checkConsistency, type Origins } from './consistency.ts';
import { checkOverlap, type FaultTraits } from './overlap.ts';
import { emptySource, itemError, originError, type PlanSource } from './plan-source.ts';
import type { PlanValues } from './plan-values.ts';
import { probesOf } from './probes.ts';
import { ownSource } from './source-fields.ts';

export interface PlanDefaults {
  /** The seed when none is given: 32 random bits from the caller. */
  readonly seed: number;
  /** `auto` for the CLI, `kind` for the Action. */
  readonly provider: ProviderName | 'auto';
  readonly traits: FaultTraits & { readonly isDrill?: (plan: Plan) => boolean };
}

/**
 * Combines defaults, plan file and flags into the whole plan; for each setting the later one wins.
 * @throws UsageError for settings that contradict each other, and for what this version does not
 * support
 */
export function resolvePlan(
  file: PlanSource | null,
  flags: PlanSource,
  defaults: PlanDefaults,
): Plan {
  const { values: fromFile, origins: fileOrigins } = file ?? emptySource;
  const origins: Origins = { ...fileOrigins, ...flags.origins };
  const given: PlanValues = { ...fromFile, ...flags.values };
  const asked = given.provider ?? defaults.provider;
  const provider = asked === 'auto' && given.reuseCluster !== undefined ? 'kind' : asked;
  const values = { ...given, provider };
  checkConsistency(values, origins);
  checkClients(values, origins);
  const made = planOf(values, values.provider, defaults.seed);
  // Naming a fault overrides the crash and the aimed return, even if that fault is the default.
  const isNamed = values.fault !== undefined && (asksForCrash(made.faults) || mayAimReturn(made));
  const asGiven = isNamed ? { ...made, faults: { ...made.faults, named: true } } : made;
  const plan = defaults.traits.isDrill?.(asGiven) ? asDrill(asGiven) : asGiven;
  checkFaults(plan, origins, defaults.traits);
  const probes = probesOf(values, origins.probes);
  return probes.length > 0 ? { ...plan, probes } : plan;
}

/**
 * A drill's set-up may name the backup of production. Its guards are therefore kept apart from the
 * faults, which a derived plan replaces.
 */
function asDrill(plan: Plan): Plan {
  const { backup, restore } = plan.faults;
  const drill = {
    held: [backup ? `CronJob/${backup}` : [], restore ? `Job/${restore}` : []].flat(),
  };
  return {
    ...plan,
    provider: { ...plan.provider, confine: true },
    setup: { ...plan.setup, drill },
  };
}

/** The two sides of a change share their addresses and credentials, and so their guards. */
export function withGuardsOf(plan: Plan, ...others: readonly Plan[]): Plan {
  const all = [...others, plan];
  const drills = all.flatMap(({ setup }) => setup.drill ?? []);
  const held = [...new Set(drills.flatMap((drill) => drill.held))];
  return {
    ...plan,
    provider: {
      ...plan.provider,
      ...(all.some((one) => one.provider.confine) && { confine: true }),
    },
    setup: { ...plan.setup, ...(drills.length > 0 && { drill: { held } }) },
  };
}

function planOf(values: PlanValues, provider: ProviderName | 'auto', seed: number): Plan {
  const assertOnly = values.assertOnly ?? false;
  const own = ownSource(values) !== null;
  // The set-up already runs, so nothing is applied, and only its servers can tell what it is.
  const existing = values.existing ?? (assertOnly && provider === 'kubeconfig' && !own);
  const shipped = !own && !existing;
  const clients = clientsOf(values, shipped);
  // Where we make the steps, failovers says how often they are done.
  const madeSteps = stepsMade(values, provider);
  return {
    provider: {
      name: provider,
      nodes: values.nodes ?? (provider === 'kubeconfig' ? 0 : (values.zones ?? 0)) + 1,
      ...(values.nodes === 1 && { singleNode: true }),
      ...(values.zones !== undefined && { zones: values.zones }),
      notReadyAfterMs: values.notReadyAfterMs ?? null,
      evictAfterMs: values.evictAfterMs ?? null,
      nodeImage: values.nodeImage ?? null,
      kindVersion: values.kindVersion ?? null,
      ...(provider === 'kind' && values.reuseCluster && { reuseCluster: values.reuseCluster }),
      ...(values.confine && { confine: true }),
      kubeconfig: values.kubeconfig ?? null,
      context: values.context ?? null,
      allowContext: values.allowContext ?? null,
      namespace: values.namespace ?? null,
      loadImages: values.loadImages ?? [],
      ...(values.expose && { expose: values.expose }),
      ...(values.sourceRanges && { sourceRanges: values.sourceRanges }),
      ...(values.serviceAnnotations && { serviceAnnotations: values.serviceAnnotations }),
      ...(values.podPatch && { podPatch: values.podPatch }),
    },
    setup: {
      topology: values.topology ?? (shipped ? 'cluster' : null),
      manifests: values.render ? renderingPath : (values.manifests ?? null),
      ...(values.render && { render: values.render }),
      ...(values.runRender && { runRender: true }),
      ...(values.assumes && { assumes: values.assumes }),
      chart: values.chart ?? null,
      ...(values.repo && { repo: values.repo }),
      ...(values.chartVersion && { chartVersion: values.chartVersion }),
      values: values.values ?? [],
      set: values.set ?? [],
      ...(values.setString && { setString: values.setString }),
      ...(values.setFile && { setFile: values.setFile }),
      ...(values.releaseName && { releaseName: values.releaseName }),
      ...(values.runHelmfile && { runHelmfile: true }),
      ...(values.helmfileEnvironment && { helmfileEnvironment: values.helmfileEnvironment }),
      ...(values.onlyRedis && { onlyRedis: true }),
      ...(values.dropFields && { dropFields: values.dropFields }),
      ...(values.include && { include: values.include }),
      images: values.images ?? [],
      nodeTimeoutMs: shipped ? (values.nodeTimeoutMs ?? 5000) : null,
      ...(values.storageClass && { storageClass: values.storageClass }),
      form: values.form ?? 'auto',
      ...(values.clusterReplicas !== undefined && { clusterReplicas: values.clusterReplicas }),
      auth: values.auth ?? null,
      authUser: values.authUser ?? null,
      sentinelAuth: values.sentinelAuth ?? null,
      tls: values.tls ?? null,
      tlsClient: values.tlsClient ?? null,
      selector: values.selector ?? null,
      container: values.container ?? null,
      port: values.serverPort ?? null,
      existing,
      ...(values.setupSteps && { steps: values.setupSteps }),
    },
    faults: {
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
      ...(values.crash && { crash: true }),
      keepGoing: values.keepGoing ?? false,
      assertOnly,
      claims: values.claims ?? (shipped ? shippedClaims(values.topology) : ['one-pod']),
    },
    load: {
      ...(values.workload && values.workload !== 'counter' && { workload: values.workload }),
      rate: values.rate ?? 200,
      requestTimeoutMs: values.requestTimeoutMs ?? 1000,
      maxInFlight: values.maxInFlight ?? 10_000,
      service: values.service ?? null,
      pattern: values.pattern ?? null,
      port: values.port ?? null,
      path: values.path ?? null,
      key: values.key ?? null,
      ...(values.generators && { generators: values.generators }),
      ...(values.through && { through: values.through }),
      ...(values.waitReplicas && { waitReplicas: values.waitReplicas }),
      ...(values.loadPods && { pods: values.loadPods }),
      ...(clients.length > 0 && { clients }),
      ...(values.dataBytes !== undefined && { dataBytes: values.dataBytes }),
      ...(values.dataChurn && { dataChurn: values.dataChurn }),
    },
    assert: {
      outageBudgetMs: values.outageBudgetMs ?? null,
      greenWithinMs: values.greenWithinMs ?? null,
      ...(values.subscribers?.length ? { subscribers: values.subscribers } : {}),
      ...(values.projectToBytes ? { projectToBytes: values.projectToBytes } : {}),
      loss: values.loss ?? 'window',
      ...(values.restoreLossMs !== undefined && { restoreLossMs: values.restoreLossMs }),
      ...(values.blockRegressions && { blockRegressions: true }),
      ...(values.acceptRegression && { acceptRegression: values.acceptRegression }),
      mustFail: values.mustFail ?? [],
    },
    seed: values.seed ?? seed,
    reportDir: values.reportDir ?? 'report',
    ...(values.compress && { compress: true }),
    keep: values.keep ?? 'never',
  };
}

/** On an existing set-up, naming a fault accepts what it does to the data. */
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
  const crashes = crash && (failovers ?? minutes) === undefined && !isUsersCluster(provider);
  return [...clientFaults(provider), ...(crashes ? [crashStep.fault] : [])].map((one) => ({
    fault: one,
  }));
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

function checkFaults(plan: Plan, origins: Origins, traits: FaultTraits): void {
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
