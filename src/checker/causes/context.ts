import { lineClass } from '../../expectations/line-classes.ts';
import { budgetSlackMs } from '../../expectations/outage-budget.ts';
import type { BlockingWorkload } from '../../model/event/lifecycle.ts';
import type { RunEvent } from '../../model/event.ts';
import { masteredShards } from '../../model/fault.ts';
import { checkTraits } from '../../model/verdict/checks.ts';
import type { CountedError, Diagnosis, RepeatedError } from '../../model/verdict/diagnosis.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import { applicationChecks } from '../../model/verdict/subject.ts';
import type { Violation } from '../../model/verdict/violation.ts';
import type { SentinelMaster } from '../../model/view.ts';
import { topologyOf } from '../../topology/catalogue.ts';
import { livePods, type WorldState } from '../../topology/state.ts';
import {
  type StalledWorkload,
  stalledWorkloadOf,
} from '../applications/connections/stalled-workload.ts';
import type { FaultAccount } from '../availability/fault-account.ts';
import { type MasterPeriod, rolesOf } from '../availability/master-periods.ts';
import {
  type AppDisruption,
  appDisruption,
  hasOverlapped,
  type KilledAfterGrace,
  type KilledWhileLoading,
  killedAfterGrace,
  killedWhileLoading,
} from '../availability/terminations.ts';
import { hasTakenOver, type Moments } from '../availability/timeline.ts';
import { allowsAnyLoss } from '../data/allowed-loss.ts';
import { diagnose } from '../diagnostics/diagnose.ts';
import { type FixContext, fixContext } from '../fixes/fix.ts';
import { type PromotedDifference, promotedDifferences } from '../profile/replica-differences.ts';
import {
  concurrentFaults,
  during,
  type IndexedFault,
  isOwnApp,
  ofKind,
  type RunIndex,
  worldAt,
} from '../run-index.ts';
import { type Loss, type LossEvidence, traceLoss } from '../seen/loss.ts';
import {
  type DiskFacts,
  diskFactsOf,
  racedLastSave,
  type VictimDisk,
  victimDiskOf,
} from './data/persistence.ts';
import { type RestoreFacts, restoreFactsOf } from './data/restore-facts.ts';
import { diagnosisFor } from './service/diagnosis.ts';
import { failuresAfterRecovery, frequentErrors } from './service/frequent-errors.ts';

/** The evidence that tells causes apart, besides the symptoms of the finding itself. */
export interface CauseContext extends FixContext {
  readonly check: Finding['id'];
  /** The fault that is responsible for the finding; null for a failure before any fault. */
  readonly fault: IndexedFault | null;
  /** The violations at the end of that fault's span. */
  readonly violations: readonly Violation[];
  /** The findings of that fault, of faults in force with it, and of the whole run. */
  readonly findings: readonly Finding[];
  /** The state at the end of the fault's span, or at the end of the start. */
  readonly world: WorldState;
  /** The state before the first of the faults that were in force together, and the events since. */
  readonly before?: WorldState;
  readonly events?: readonly RunEvent[];
  /** The events of the loss, for a check that failed for one. */
  readonly loss?: Loss | null;
  /** The moments of every victim of the run. */
  readonly failovers?: readonly Moments[];
  /** The load found its master through the Sentinels or the cluster. */
  readonly followsFailover?: boolean;
  /** From the victim's exit until it was first suspected, ms; null when either was not seen. */
  readonly detectionMs: number | null;
  /** The outage budget that the plan sets, ms; null when the budget is predicted. */
  readonly outageBudgetMs: number | null;
  /** The upgrade's longer timeout for a silent master, if that timeout accounts for the outage. */
  readonly raisedTimeout?: { readonly fromMs: number; readonly toMs: number } | null;
  /** A victim's shard lost all its data. */
  readonly wiped: boolean;
  /** A replica took over before the victim's replacement accepted writes. */
  readonly promoted: boolean;
  /** The victim's replacement started before the victim could save and exit. */
  readonly overlapped: boolean;
  /** The plan has `--loss any`. */
  readonly allowsAnyLoss: boolean;
  readonly killed: KilledAfterGrace | null;
  readonly killedLoading: KilledWhileLoading | null;
  readonly app: AppDisruption | null;
  /** What the connections of the user's workloads say about this outage. */
  readonly stalledWorkload?: StalledWorkload | null;
  /** A server rejected a connection because of `maxclients` during the fault's span. */
  readonly atMaxClients: boolean;
  /** A server that the fault did not hit reported `cluster_state:fail`. */
  readonly clusterDown: boolean;
  /** A replica accepts writes, and the app does not report which server handled a request. */
  readonly writableReplica: boolean;
  /** The built-in app reaches the master through the user's proxy. */
  readonly throughProxy?: boolean;
  /** A server has no `min-replicas-to-write`. */
  readonly unfenced: boolean;
  /** How the replicas that this fault promoted differed from their masters. */
  readonly promotedDifferences: readonly PromotedDifference[];
  readonly persistence: VictimDisk | null;
  readonly disk?: DiskFacts | null;
  readonly restore?: RestoreFacts | null;
  /** What Redis and Kubernetes said during the fault's span, or during the start. */
  readonly diagnosis: Diagnosis;
  /** The error lines that the pods involved in this failure repeated. */
  readonly repeats?: readonly RepeatedError[];
  /** The error replies that were frequent enough to explain the app's failed requests. */
  readonly frequentErrors: readonly CountedError[];
  /** The fault rolled out a new set-up. */
  readonly isUpgrade: boolean;
  /** The upgrade adds, changes or removes a password. */
  readonly changesPassword?: boolean;
  /** What the API server or Helm answered, if it refused the new set-up. */
  readonly refusal?: string | null;
  /** The pods that the new set-up no longer has. */
  readonly removedPods: readonly string[];
  /** A StatefulSet of the servers has podManagementPolicy OrderedReady. */
  readonly startsInOrder: boolean;
  /** The workload without a server that ended the start; null for any other finding. */
  readonly blocking: BlockingWorkload | null;
  /** The clients that a server should have rejected and did not. */
  readonly accepted: readonly ('no-password' | 'no-tls')[];
}

interface Sources {
  readonly run: RunIndex;
  /** The fault that is responsible for the finding. */
  readonly account: FaultAccount | undefined;
  readonly perFault: readonly FaultAccount[];
  readonly findings: readonly Finding[];
  readonly losses?: LossEvidence;
}

/** Collects the context of one failed finding. */
export function causeContext(finding: Finding, sources: Sources): CauseContext {
  const { run, perFault } = sources;
  // No fault explains what went wrong before the first one.
  const account = finding.id === 'topology-formed' ? undefined : sources.account;
  const fault = account?.fault ?? null;
  const related = fault ? concurrentFaults(run, fault).map(({ id }) => id) : [];
  const first = run.faults.find(({ id }) => related.includes(id));
  const parts = account?.recovery.parts ?? [];
  const own = account?.victims ?? [];
  const all = perFault.flatMap(({ victims }) => victims);
  // Data stays lost, so a check of the whole run may show what an earlier fault wiped.
  const [wiped] = (finding.faultId === undefined ? [own, all] : [own])
    .map((victims) => victims.filter(({ record }) => record.mode === 'wiped'))
    .filter((victims) => victims.length > 0);
  const replaced = finding.faultId === undefined ? (wiped ?? own) : own;
  const snapshots = ofKind(run.events, 'snapshot');
  const { stoppedUs = null, suspectedUs = null } = own[0]?.moments ?? {};
  const rollout = ofKind(run.events, 'rollout').find(
    ({ faultId, refusal }) => faultId === fault?.id && refusal === null,
  );
  const diagnosis = diagnose(run, fault);
  const isOutage = finding.id === 'outage-within-budget';
  const ofFix = fixContext(run, fault, finding.id === 'topology-formed' ? 0 : undefined);
  const throughProxy = ofKind(run.events, 'service-clients').some(
    ({ isProxy, service }) =>
      isProxy || (service !== undefined && service === ofFix.declared?.proxy?.service),
  );
  const world = fault?.after ?? run.faults[0]?.before ?? worldAt(run.events, run.endUs);
  const context: CauseContext = {
    check: finding.id,
    fault,
    violations: (parts.at(-1)?.violations ?? []).map(({ violation }) => violation),
    findings: sources.findings.filter(
      ({ faultId }) => faultId === undefined || related.includes(faultId),
    ),
    world,
    areSentinelsLost: areSentinelsLost(world),
    ...(first && { before: first.before, events: during(run.events, first) }),
    failovers: all.map(({ moments }) => moments),
    followsFailover:
      ofFix.topologyVariant !== null &&
      isOwnApp(run) &&
      !throughProxy &&
      run.plan.load.through === undefined,
    detectionMs:
      stoppedUs === null || suspectedUs === null ? null : (suspectedUs - stoppedUs) / 1000,
    wiped: wiped !== undefined,
    promoted: replaced.some(({ moments }) => hasTakenOver(moments)),
    overlapped:
      account !== undefined &&
      (hasOverlapped(run, account.fault, account.victims) ||
        (rollout === undefined && racedLastSave(run, account))),
    allowsAnyLoss: allowsAnyLoss(run),
    killed: fault && killedAfterGrace(run, fault),
    killedLoading: fault && killedWhileLoading(run, fault),
    app: fault && appDisruption(run, fault),
    stalledWorkload: account ? stalledWorkloadOf(run, account, finding) : null,
    atMaxClients:
      (fault !== null && reachedMaxClients(run, fault)) || namesMaxClients(finding, diagnosis),
    clusterDown: fault !== null && wasClusterDown(run, fault),
    writableReplica:
      ofKind(run.events, 'ledger').length === 0 && snapshots.some((one) => one.writableReplica),
    throughProxy,
    unfenced: snapshots.some(({ fencedAfterMs }) => fencedAfterMs === null),
    loss: lossBehind(finding, sources),
    persistence: account ? victimDiskOf(run, account) : null,
    restore: fault && restoreFactsOf(run, fault),
    disk: fault && diskFactsOf(run, fault),
    diagnosis,
    frequentErrors:
      account && isOutage
        ? frequentErrors(diagnosis.errors, failuresAfterRecovery(run, account))
        : [],
    isUpgrade: rollout !== undefined,
    raisedTimeout: rollout && fault ? raisedTimeout(run, fault, finding) : null,
    changesPassword: rollout?.newPassword === true,
    refusal:
      ofKind(run.events, 'rollout').find(({ faultId }) => faultId === finding.faultId)?.refusal ??
      null,
    removedPods: rollout?.resize.removed ?? [],
    startsInOrder: ofKind(run.events, 'allowance').some(({ ordered }) => ordered),
    ...ofFix,
    outageBudgetMs: run.plan.assert.outageBudgetMs,
    promotedDifferences: fault ? promotedDifferences(run, fault) : [],
    blocking:
      finding.id === 'topology-formed' && run.faults.length === 0
        ? (ofKind(run.events, 'broken')[0]?.workload ?? null)
        : null,
    accepted: ofKind(run.events, 'refusal')
      .filter(({ refused }) => !refused)
      .map(({ client }) => (client === 'plain' ? 'no-tls' : 'no-password')),
  };
  const { repeats = [] } = diagnosisFor(run, finding, context);
  return { ...context, repeats: repeats.filter((one) => isInvolved(one, context, run)) };
}

/** The default budget follows the old timers, but the pods that were replaced first have the new ones. */
export function raisedTimeout(
  { topology, events, timing, plan }: RunIndex,
  fault: IndexedFault,
  { neededBudgetMs = Infinity }: Finding,
): NonNullable<CauseContext['raisedTimeout']> | null {
  const snapshots = during(ofKind(events, 'snapshot'), fault);
  const settings = topology.readSettings(snapshots, fault.after, []);
  if (!settings || settings.silenceMs <= timing.silenceMs || plan.assert.outageBudgetMs !== null)
    return null;
  const fits = neededBudgetMs <= (topology.timing(settings).promotion?.highMs ?? 0) + budgetSlackMs;
  return fits ? { fromMs: timing.silenceMs, toMs: settings.silenceMs } : null;
}

/** Who was a master during the faults of this context. A period from before them begins at -1. */
export function masterPeriods({
  before,
  events = [],
  topologyVariant,
}: CauseContext): readonly MasterPeriod[] {
  const first = [...(before?.views.values() ?? [])].map(
    (view) => ({ kind: 'view', view, atUs: -1, seq: -1 }) as const,
  );
  const topology = topologyOf(topologyVariant === 'inCluster' ? 'cluster' : 'sentinel');
  return rolesOf({ events: [...first, ...events], topology }).periods;
}

function areSentinelsLost({ sentinels }: WorldState): boolean {
  const masters = [...sentinels.values()].flatMap(({ sentinel }) => sentinel?.masters ?? []);
  return masters.length > 0 && masters.every(isUnreached);
}

export function isUnreached({ flags }: SentinelMaster): boolean {
  return flags.includes('s_down') || flags.includes('disconnected');
}

/** An app logs errors whenever Redis is away, which says nothing about a failure of the servers. */
function isInvolved(
  { part, workload }: RepeatedError,
  { check, blocking, declared }: CauseContext,
  run: RunIndex,
): boolean {
  if (blocking) return blocking.name.endsWith(` ${workload}`);
  if (applicationChecks.includes(check) || part === 'redis' || part === 'sentinel') return true;
  if (part === 'app') return Boolean(checkTraits[check].aboutService);
  const own = ofKind(run.events, 'workloads')
    .flatMap(({ workloads }) => workloads)
    .findLast(({ name }) => name.endsWith(`/${workload}`));
  // What is no client may be what should have formed or repaired Redis.
  if (declared?.formingJobs?.includes(workload) || own?.supportsRedis || own?.steersTraffic)
    return true;
  return own === undefined && !run.plan.setup.existing;
}

/** How a server rejects a connection beyond `maxclients` (networking.c, acceptCommonHandler). */
const isMaxClientsError = lineClass('max-clients', /max number of clients/);

/** Whether a line that is shown with the failure quotes that rejection. */
function namesMaxClients(
  { observed, evidence }: Finding,
  { exits, blocked, syncs }: Diagnosis,
): boolean {
  return [
    observed,
    ...evidence,
    ...[...exits, ...blocked, ...syncs].flatMap(({ lines }) => lines),
    ...exits.flatMap(({ warnings }) => warnings),
    ...blocked.flatMap(({ reasons }) => reasons),
  ].some(isMaxClientsError);
}

/** Whether a read of the keys was rejected between the start of this fault and of the next. */
export function reachedMaxClients(
  { events, faults }: Pick<RunIndex, 'events' | 'faults'>,
  fault: Pick<IndexedFault, 'beginUs' | 'endUs'>,
): boolean {
  // The final reads come after the last fault's span.
  const untilUs = faults.some(({ beginUs }) => beginUs >= fault.endUs) ? fault.endUs : Infinity;
  return [...ofKind(events, 'canary'), ...ofKind(events, 'counter-read')].some(
    ({ atUs, error }) => atUs >= fault.beginUs && atUs <= untilUs && isMaxClientsError(error ?? ''),
  );
}

function wasClusterDown({ events }: RunIndex, fault: IndexedFault): boolean {
  return during(ofKind(events, 'view'), fault).some(
    ({ view }) =>
      view.server?.clusterState === 'fail' && !fault.targets.some(({ pod }) => pod === view.pod),
  );
}

/** The shards whose masters the fault hit. The state of the others explains nothing. */
export function affectedShards(fault: IndexedFault | null): IndexedFault['expectation']['shards'] {
  if (fault === null) return [];
  const hit = masteredShards(fault.targets);
  return fault.expectation.shards.filter(({ name }) => hit.includes(name));
}

/** The addresses that cluster nodes give for themselves and that belong to no live Redis pod. */
export function foreignAddresses(world: WorldState): readonly string[] {
  const podIps = new Set(livePods(world).flatMap(({ ips }) => ips));
  return [...world.views.values()]
    .flatMap(({ server }) => server?.nodes ?? [])
    .filter(({ flags, ip }) => flags.includes('myself') && ip !== '' && !podIps.has(ip))
    .map(({ ip }) => ip);
}

/** The loss for which a check failed. */
function lossBehind(
  finding: Finding,
  { run, account, perFault, findings, losses }: Sources,
): Loss | null {
  const { id, symptoms = [], faultId, client } = finding;
  const isOfAddress = symptoms[0]?.kind === 'wrote-to-old-master';
  if (!losses || !account || !(isOfAddress || lossChecks.includes(id))) return null;
  const emptiedIn = (one: FaultAccount) =>
    one.victims.find(({ record }) => record.mode === 'wiped');
  const blamed = [account, ...(faultId ? [] : perFault)].find(emptiedIn) ?? account;
  const emptied = emptiedIn(blamed)?.target.pod;
  const evidence = client ? { ...losses, writes: [] } : losses;
  const all = [finding, ...findings.filter((one) => one.client === client)].flatMap(
    (one) => one.symptoms ?? [],
  );
  const loss = traceLoss(run, evidence, blamed.fault, all, emptied);
  return faultId && loss?.fault.endUs !== account.fault.endUs ? null : loss;
}

const lossChecks: readonly Finding['id'][] = [
  'counter-continuity',
  'linearizable',
  'jobs-processed',
  'data-kept',
];
