/** The second stage: opens a provider, and runs the scenario on it. */
import { freshInstall } from '../../checker/upgrade-facts.ts';
import type { KubeObject } from '../../model/kube/kube-object.ts';
import type { Plan, ProviderName } from '../../model/plan.ts';
import { hasElectableReplica } from '../../model/redundancy.ts';
import type { Provider } from '../../provider/provider.ts';
import { partOfPod } from '../../source/parts/part.ts';
import type { Setup } from '../../source/setup.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import { faultListOf } from '../../topology/fault-list.ts';
import { clientObjects, type PackedClient } from '../clients/client-objects.ts';
import { builtImages } from '../clients/prepare-clients.ts';
import { InsufficientLoad, type KeyCleanup, type RunContext } from '../context.ts';
import { isRunOutcome, recordEnd, rootCauseOfEnd } from '../early-end.ts';
import { collectLogs } from '../evidence/collect-logs.ts';
import type { Records } from '../evidence/records.ts';
import { phase } from '../phase.ts';
import type { ProviderContext, RunOptions } from '../run-options.ts';
import { runScenario } from '../scenario.ts';
import { installChart, needsInstallation } from '../setup/chart/install-chart.ts';
import { helmObjects } from '../setup/chart/release-steps.ts';
import { confine, declaredObjects } from '../setup/confinement.ts';
import { disksOf } from '../setup/disks.ts';
import { holdingDrillJobs } from '../setup/drill.ts';
import { fittingRequests } from '../setup/fit-requests.ts';
import { generatorJob } from '../setup/harness/generator-job.ts';
import { bothSides, replacingImages } from '../setup/replace-images.ts';
import { topologyNow } from '../setup/start/detect-topology.ts';
import { supplyStandIns } from '../setup/start/supply-stand-ins.ts';
import { afterSteps } from '../setup/steps/after-steps.ts';
import { unwatchedPods } from '../setup/steps/operator-logs.ts';
import { type Journal, openJournal } from '../undo/journal.ts';
import { openKeyCleanup } from '../undo/key-cleanup.ts';
import type { PreparedRun } from './1-prepare.ts';

/** How far a run got, whatever ended it. */
export interface Execution {
  /** The plan and the set-up as they were in the end, because steps may change them. */
  plan: Plan;
  setup: Setup;
  journal: Journal | null;
  keyCleanup?: KeyCleanup;
  /** Null when no provider came up. */
  provider: Provider | null;
  /** The provider that was chosen; null when even the choice failed. */
  chosen: ProviderName | null;
  /** The error that ended the run; null when it ran to its end or ended with a result. */
  failure: unknown;
}

/**
 * Opens the provider, installs what the set-up needs, runs the scenario and saves the logs. Never
 * throws: any failure is in the result.
 */
export async function executeRun(
  options: RunOptions,
  { plan, setup, steps, clients }: PreparedRun,
  records: Records,
  signal: AbortSignal,
): Promise<Execution> {
  const { runId, clock, where } = options;
  const { recorder, progress, folder, history, redact, onWriteFailure } = records;
  const execution: Execution = {
    plan,
    setup,
    journal: null,
    provider: null,
    chosen: null,
    failure: null,
  };
  try {
    if (options.freshInstall) recorder.record(options.freshInstall);
    announceFirstFault(options, recorder, execution);
    const undo = openJournal(options.journalDir, runId, onWriteFailure);
    execution.journal = undo;
    const keyCleanup = openKeyCleanup(undo, runId);
    execution.keyCleanup = keyCleanup;
    const chose = (name: ProviderName) => {
      execution.chosen = name;
    };
    const providerContext = {
      ...contextOf(plan, setup, clients, runId),
      clientImages: builtImages(clients),
      needs: setup,
      fitted: plan.provider,
      undo,
      signal,
      chose,
      log: (line: string) => progress.status(line),
    };
    const opened = await phase(records, 'provision', () => options.openProvider(providerContext));
    execution.provider = opened;
    const disks = disksOf(plan);
    if (disks) await opened.provideDisks?.(disks, signal);
    const say = (line: string): void => progress.say(line);
    const replacing = replacingImages(opened, { plan, setup, newImages: options.newImages, say });
    const fitting = await fittingRequests(replacing, { setup, steps }, say, signal);
    const provider = holdingDrillJobs(fitting, plan);
    execution.provider = provider;
    const services = { recorder, progress, folder, history, redact, onWriteFailure, clock, signal };
    const onSetupChange = (now: Pick<RunContext, 'plan' | 'setup'>) => {
      Object.assign(execution, { plan: now.plan, setup: now.setup });
      records.hideSecretsOf(now.setup);
    };
    let context: RunContext = {
      plan,
      runId,
      setup,
      clients,
      provider,
      onSetupChange,
      keyCleanup,
      triesRoutes: options.triesRoutes,
      state: { extensionLeftMs: 0, keySamples: new Map() },
      ...services,
    };
    const declared = { plan, setup, steps };
    await using _confinement = await confine(context, declared);
    await using _routing = await provider.routeOwnAddresses?.(declaredObjects(declared), signal);
    try {
      if (steps !== null) {
        const search = { signal: options.signal };
        const first = context;
        context = { ...first, unwatchedPods: (until) => unwatchedPods(first, until) };
        context = await phase(context, 'steps', () => afterSteps(context, steps, where, search));
        onSetupChange(context);
      } else await supplyStandIns(context);
      // A step may have created a pull secret, and a rollout must not wait for these pulls.
      await provider.replaceImages?.(bothSides(context.plan, context.setup).flat(), signal);
      if (needsInstallation(context)) {
        context = await phase(context, 'steps', () => installChart(context, where));
      }
      await using _installation = context.installation;
      await runScenario(context);
    } catch (error) {
      throw await rootCauseOfEnd(error, context);
    } finally {
      // A later sample would prolong the run beyond its observation.
      records.stopHostSampling();
      // The logs must be collected first, because they are gone with the pods.
      if (!records.disk.aborted) await collectLogs(context);
    }
  } catch (error) {
    execution.failure = isRunOutcome(error) ? null : error;
    if (!records.disk.aborted || error instanceof InsufficientLoad) recordEnd(error, records);
  }
  return execution;
}

function announceFirstFault(
  { onFirstFault }: RunOptions,
  recorder: Records['recorder'],
  execution: Execution,
): void {
  if (!onFirstFault) return;
  const unsubscribe = recorder.subscribe((event) => {
    if (event.kind !== 'phase' || event.name !== 'inject') return;
    unsubscribe();
    const { events } = recorder;
    const { plan, setup, chosen: provider } = execution;
    if (provider === null) return;
    const { foundLogin } = plan.setup;
    const topology = topologyNow(setup.topology, events);
    const installed = freshInstall(events);
    onFirstFault({
      provider,
      elects: hasElectableReplica(installed.servers, topology),
      faultList: faultListOf(plan, topologyOf(topology), events),
      formedByTool: events.some((one) => one.kind === 'formed' && one.ok && one.by === 'tool'),
      freshInstall: installed,
      ...(foundLogin && { foundLogin }),
    });
  });
}

/** What a provider must know of the set-up before it is opened. */
function contextOf(
  plan: Plan,
  setup: Setup,
  clients: readonly PackedClient[],
  runId: string,
): Pick<ProviderContext, 'namespace' | 'applied' | 'released' | 'adopted'> {
  const { namespace, existing, upgrade, clientAccess: access } = setup;
  // Only the kubeconfig provider checks permissions for the clients' objects.
  const ofClients = clients.flatMap((client) =>
    access ? clientObjects(client, {}, { plan, runId, setup, access, provider: 'kubeconfig' }) : [],
  );
  const { generators } = plan.load;
  const job = generators && setup.observerPod ? [generatorJob(setup, plan, generators)] : [];
  const applied = [...setup.applied, ...(upgrade?.objects ?? []), ...ofClients, ...job];
  const isServerPod = (pod: KubeObject) => ['redis', 'sentinel'].includes(partOfPod(pod, setup));
  const adopted = { has: isServerPod, breakable: !plan.faults.assertOnly };
  const released = setup.chart && [setup.chart, upgrade?.chart ?? []].flat().flatMap(helmObjects);
  return { namespace, applied, ...(released && { released }), ...(existing && { adopted }) };
}
