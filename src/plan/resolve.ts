import { type Plan, type ProviderName, renderingPath } from '../model/plan.ts';
import { checkClients, clientsOf } from './clients.ts';
import { checkConsistency, type Origins } from './consistency.ts';
import type { FaultTraits } from './overlap.ts';
import { emptySource, type PlanSource } from './plan-source.ts';
import type { PlanValues } from './plan-values.ts';
import { probesOf } from './probes.ts';
import { checkFaults, faultsOf, withNamedFault } from './resolve-faults.ts';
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
  const asGiven = withNamedFault(made, values);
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
  const { confine: _, ...provider } = plan.provider;
  const wishes = all.map((one) => one.provider.confine);
  // The strictest wins: a request, then the default, then the opt-out.
  const confine = [true, undefined, false].find((wish) => wishes.includes(wish));
  return {
    ...plan,
    provider: { ...provider, ...(confine !== undefined && { confine }) },
    setup: {
      ...plan.setup,
      ...(drills.length > 0 && { drill: { held } }),
      // Only the other side may have an excluded workload, so the check looks for it in both.
      ...(plan.setup.exclude && { mayLackExcluded: true }),
    },
  };
}

function planOf(values: PlanValues, provider: ProviderName | 'auto', seed: number): Plan {
  const assertOnly = values.assertOnly ?? false;
  const own = ownSource(values) !== null;
  // The set-up already runs, so nothing is applied, and only its servers can tell what it is.
  const existing = values.existing ?? (assertOnly && provider === 'kubeconfig' && !own);
  const shipped = !own && !existing;
  const clients = clientsOf(values, shipped);
  // Without a LoadBalancer, only a pod reaches the app through its Service.
  const staysInside = provider === 'kubeconfig' && !assertOnly && !values.expose?.includes('app');
  const generators = values.generators ?? (staysInside ? 1 : undefined);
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
      ...(values.confine !== undefined && { confine: values.confine }),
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
      ...(values.site && { site: values.site }),
      ...(values.runHelmfile && { runHelmfile: true }),
      ...(values.helmfileEnvironment && { helmfileEnvironment: values.helmfileEnvironment }),
      ...(values.onlyRedis && { onlyRedis: true }),
      ...(values.dropFields && { dropFields: values.dropFields }),
      ...(values.include && { include: values.include }),
      ...(values.exclude && { exclude: values.exclude }),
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
    faults: faultsOf(values, provider, { existing, shipped }),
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
      ...(generators && { generators }),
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
      ...(values.acceptRegression && { acceptRegression: values.acceptRegression }),
      mustFail: values.mustFail ?? [],
    },
    seed: values.seed ?? seed,
    reportDir: values.reportDir ?? 'report',
    ...(values.compress && { compress: true }),
    keep: values.keep ?? 'never',
  };
}
