import { formatMs, momentText, type Span } from '../../model/duration.ts';
import type { PodState } from '../../model/kube/pod.ts';
import { isShipped } from '../../model/plan.ts';
import { quantity } from '../../model/text/quantity.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { HostDependency } from '../../model/verdict/host-dependency.ts';
import type { Symptom } from '../../model/verdict/symptom.ts';
import { steadyMs } from '../../rules/observation-windows.ts';
import { readySinceUs } from '../../rules/ready-since.ts';
import { livePods, type WorldState } from '../../topology/state.ts';
import { violationText } from '../../topology/violation-text/violation-text.ts';
import { shortened } from '../evidence.ts';
import { noCoverage, spansWithin } from '../guards/coverage.ts';
import { failingBaseline } from '../guards/failing-baseline.ts';
import { stalledDuring } from '../guards/host-stalls.ts';
import { loadWithoutFault } from '../guards/load.ts';
import { phaseUs } from '../phases.ts';
import { ofKind, type RunIndex, worldAt } from '../run-index.ts';
import { earlyFailoverNote } from './early-failover.ts';
import { onlyStopped } from './pod-trouble.ts';
import { isReplicaRefusedForGood } from './refused-replica.ts';
import {
  crashes,
  crashSymptoms,
  logLines,
  otherPodCrashes,
  startFailureSymptoms,
  startFailures,
  symptomsOf,
} from './start-evidence.ts';
import { logSymptoms } from './start-symptoms.ts';
import { violationsBefore } from './violations-before.ts';

/**
 * The share of the time before the fault that must have been lost for the machine to explain a
 * failure.
 */
const severeStallShare = 0.5;

/** The time before the first fault, in which the set-up had to form. */
interface StartPeriod {
  readonly run: RunIndex;
  readonly fromUs: number;
  readonly untilUs: number;
  /** The state at its end. */
  readonly world: WorldState;
  /** The times shortly before its end in which the pods were not polled. */
  readonly unlisted: readonly Span[];
}

/**
 * `topology-formed`: before the fault the set-up was formed, ready and steady, and every master had
 * a replica in sync. Null when an infrastructure error or too little load ended the run before that
 * could be judged.
 */
export function formedFinding(run: RunIndex): Finding | null {
  const [fault] = run.faults;
  const start = startPeriod(run);
  const aborted =
    refusingService(start) ?? refusingWrites(start) ?? refusingApp(start) ?? timedOut(start);
  if (aborted) return aborted;
  if (!fault && run.events.some(({ kind }) => kind === 'infrastructure')) return null;
  const crashed = crashing(start);
  if (crashed) return crashed;
  // `load-sufficient` tells why such a run ended.
  if (loadWithoutFault(run) !== null) return null;
  const found = unknownStart(start) ?? unmet(start) ?? formed(start);
  const isInStall = start.unlisted.some(({ fromUs, toUs }) => stalledDuring(run, fromUs, toUs));
  return found.verdict === 'inconclusive' && isInStall ? { ...found, doubt: 'stall' } : found;
}

/** What `topology-formed` would object to if the first fault began now; null for nothing. */
export function objectionToStart(run: RunIndex): Finding | null {
  const start = startPeriod(run);
  return crashing(start) ?? unmet(start);
}

function startPeriod(run: RunIndex): StartPeriod {
  const [fault] = run.faults;
  const untilUs = fault?.beginUs ?? run.endUs;
  return {
    run,
    fromUs: phaseUs(run.events, 'deploy', 'begin') ?? 0,
    untilUs,
    world: fault?.before ?? worldAt(run.events, untilUs),
    unlisted: run.coverage
      ? spansWithin(run.coverage.pods, untilUs - steadyMs * 1000, untilUs)
      : [],
  };
}

function unmet(start: StartPeriod): Finding | null {
  return violated(start) ?? incomplete(start) ?? unsteady(start);
}

function finding(
  verdict: Finding['verdict'],
  observed: string,
  evidence: readonly string[] = [],
  symptoms: readonly Symptom[] = [],
): Finding {
  return {
    id: 'topology-formed',
    verdict,
    expected: `formed, ready for ${formatMs(steadyMs)} without a restart, every master with a replica in sync`,
    observed,
    evidence: verdict === 'pass' ? shortened(evidence) : evidence.slice(0, 30),
    ...(verdict === 'fail' ? { symptoms } : {}),
  };
}

/**
 * A failure. If slowness may cause it, it depends on the host having run for the whole start, and
 * in the `other` periods. Only a stall for most of a period counts: shorter ones already extend the
 * waits during a start, and a broken set-up may itself keep the host busy with endless retries.
 */
function failure(
  { fromUs, untilUs }: StartPeriod,
  mayBeSlow: boolean,
  evidence: readonly string[],
  symptoms: readonly Symptom[],
  other: readonly HostDependency[] = [],
): Finding {
  const failed = finding('fail', evidence[0] ?? '', evidence, symptoms);
  const start = mostOf({ fromUs, toUs: untilUs }, 'since the set-up was deployed');
  return mayBeSlow ? { ...failed, dependsOnHost: [start, ...other] } : failed;
}

function mostOf(period: Span, when: string): HostDependency {
  const name = `the ${formatMs((period.toUs - period.fromUs) / 1000)} ${when}`;
  return { kind: 'share', period, share: severeStallShare, name };
}

function refusingService(start: StartPeriod): Finding | null {
  const [event] = ofKind(start.run.events, 'service-refuses');
  if (!event) return null;
  // On a starved machine a node's rules for the Service may be late.
  return failure(start, true, [event.message], [{ kind: event.kind, service: event.service }]);
}

/** Redis itself refuses all writes. */
function refusingWrites(start: StartPeriod): Finding | null {
  const refused = ofKind(start.run.events, 'writes-refused');
  if (refused.length === 0) return null;
  return failure(
    start,
    // On a starved machine replicas lag, and then do not count for min-replicas-to-write.
    refused.every(({ error }) => error === 'NOREPLICAS'),
    refused.map(({ pod, message }) => `${pod} refuses all writes: ${message}`),
    refused.map(({ kind, error }) => ({ kind, error })),
  );
}

/** Redis refuses the app's commands, although it may take those of others. */
function refusingApp({ run }: StartPeriod): Finding | null {
  const [event] = ofKind(run.events, 'requests-refused');
  const baseline = failingBaseline(run);
  const error = event?.error ?? baseline?.refusal?.symptom.error;
  if (error === undefined) return null;
  const text = event?.message ?? baseline?.text ?? '';
  return {
    ...finding('fail', text, [text], [{ kind: 'requests-refused', error }]),
    expected: "Redis serves the app's requests before any fault",
    headline: `Redis refused the app's requests with ${error} before any fault`,
  };
}

/** The run gave up waiting for the set-up. */
function timedOut(start: StartPeriod): Finding | null {
  const { run, untilUs, world } = start;
  const broken = startFailures(run, untilUs);
  if (broken.length === 0) return null;
  const crashed = crashes(world);
  const stopped = onlyStopped(livePods(world));
  const isDeadline = broken.every(({ kind }) => kind === 'deadline');
  const late = isDeadline ? crashed.length === 0 || stopped : stopped;
  const texts = broken.map(({ text }) => text);
  const evidence = [...texts, ...crashed, ...otherPodCrashes(world), ...logLines(run)];
  const symptoms = startFailureSymptoms(run, untilUs);
  // Servers that crash cannot be joined, so the crash is the more specific symptom.
  const isUnspecific = symptoms.every(({ kind }) => kind === 'unformed');
  const withCrashes = isUnspecific ? [...symptoms, ...crashSymptoms(world)] : symptoms;
  const wait = lastWait(run);
  const other = wait ? [mostOf(wait, 'before it was given up')] : [];
  // A kind node may starve while this process does not, and no observer samples it yet.
  if (wait && awaitsKubernetes(livePods(world))) {
    other.push({ kind: 'cpu-pressure', period: wait, process: 'node' });
  }
  const isRefused =
    symptoms.some(({ kind }) => kind === 'link-down') && isReplicaRefusedForGood(run, world);
  const all = [...withCrashes, ...logSymptoms(logLines(run))];
  return failure(start, late && !isRefused, evidence, all, other);
}

/**
 * Whether only Kubernetes may have been slow: no kubelet has taken up a pod, or none has started. One
 * that is being created beside others that run has a trouble of its own, such as a hook that hangs.
 */
function awaitsKubernetes(pods: readonly PodState[]): boolean {
  const waits = ({ phase, containers }: PodState) =>
    phase === 'Pending' &&
    containers.every(({ state, restarts }) => state === 'waiting' && restarts === 0);
  const waiting = pods.filter(waits);
  return waiting.some(
    ({ containers }) => containers.length === 0 || waiting.length === pods.length,
  );
}

/** The last phase before the run gave up on the set-up. */
function lastWait({ events }: RunIndex): Span | null {
  const toUs = ofKind(events, 'broken')[0]?.atUs ?? 0;
  const begun = ofKind(events, 'phase').findLast(
    ({ edge, atUs }) => edge === 'begin' && atUs < toUs,
  );
  return begun ? { fromUs: begun.atUs, toUs } : null;
}

/** Pods crash right before the fault. */
function crashing(start: StartPeriod): Finding | null {
  const { run, world, unlisted } = start;
  const texts = unlisted.length > 0 ? [] : crashes(world);
  if (texts.length === 0) return null;
  const stopped = onlyStopped(livePods(world));
  const lines = logLines(run);
  return failure(
    start,
    stopped,
    [...texts, ...lines],
    [...crashSymptoms(world), ...logSymptoms(lines)],
  );
}

/** The state before the fault is unknown, or the run ended before any fault. */
function unknownStart({ run }: StartPeriod): Finding | null {
  const [fault] = run.faults;
  if (fault && !fault.begun) {
    const text = 'the start of the fault was not recorded, so the state before it is not known';
    return finding('inconclusive', text);
  }
  return !fault && run.plan.faults.name !== 'none'
    ? finding('inconclusive', 'the run ended before the set-up was known to be formed')
    : null;
}

/** Something was wrong right before the fault. */
function violated(start: StartPeriod): Finding | null {
  const { run, world, untilUs } = start;
  const violation = violationsBefore(run, world, untilUs);
  if (violation === null) return null;
  const texts = violation.found.map(violationText);
  const text = texts[0] ?? '';
  if (!violation.lasting) return finding('inconclusive', text, texts);
  // A host stall of 2 s triggers TILT, which lasts 30 s (sentinel.c).
  if (violation.found.every(({ kind }) => kind === 'tilt')) {
    return { ...finding('inconclusive', text, texts), starved: true };
  }
  const { healthyUntilUs } = violation;
  const other =
    healthyUntilUs === null
      ? []
      : [mostOf({ fromUs: healthyUntilUs, toUs: untilUs }, 'since it was last healthy')];
  return failure(start, true, texts, symptomsOf(violation.found.slice(0, 1)), other);
}

/** The servers agree, but a master or a replica that could take over is missing. */
function incomplete(start: StartPeriod): Finding | null {
  const missing = start.run.topology.unmetPreconditions(start.world);
  return missing.length === 0 ? null : failure(start, true, missing.map(violationText), missing);
}

/** The pods were not ready for long enough, or nothing proves that they were. */
function unsteady({ run, untilUs, unlisted: [gap] }: StartPeriod): Finding | null {
  const forMs = steadyForMs(run, untilUs);
  if (forMs < steadyMs) {
    return finding('inconclusive', `all pods had been ready for only ${formatMs(forMs)}`);
  }
  if (gap) {
    const text = `the pods were not listed from ${momentText(gap.fromUs)} on for ${formatMs((gap.toUs - gap.fromUs) / 1000)}, or an event of one is missing`;
    return finding('inconclusive', text);
  }
  return run.coverage === null ? finding('inconclusive', noCoverage) : null;
}

function formed({ run, world, untilUs }: StartPeriod): Finding {
  const { nodeCount, shards } = run.topology.expect(world);
  const readyFor = formatMs(steadyForMs(run, untilUs));
  const observed = `${quantity(nodeCount, 'node')}, ${quantity(shards.length, 'master')}, ready for ${readyFor}`;
  const evidence = formedEvidence(run, world, untilUs);
  const byTool = ofKind(run.events, 'formed').some(({ ok, by }) => ok && by === 'tool');
  const found = finding('pass', byTool ? `${observed}; formed by this tool` : observed, evidence);
  const notes = [
    byTool && !isShipped(run.plan.setup) ? formedByToolNote : null,
    earlyFailoverNote(run, untilUs),
  ].filter((note) => note !== null);
  return notes.length === 0 ? found : { ...found, note: notes.join('. ') };
}

const formedByToolNote =
  'This tool formed the cluster (redis-cli --cluster create), so the run does not show that the set-up forms by itself; --form self tests that';

function steadyForMs({ events }: RunIndex, untilUs: number): number {
  return (untilUs - readySinceUs(events, untilUs)) / 1000;
}

/**
 * Who formed the set-up, and each pod's role with the time since when it has been ready without a
 * restart.
 */
function formedEvidence(run: RunIndex, world: WorldState, untilUs: number): readonly string[] {
  const formed = ofKind(run.events, 'formed').findLast(({ ok, atUs }) => ok && atUs <= untilUs);
  const pods = livePods(world).flatMap((pod) => {
    const view = world.views.get(pod.uid);
    if (view?.status !== 'ok') return [];
    const restarts = pod.containers.reduce((sum, container) => sum + container.restarts, 0);
    const since = readySinceUs(run.events, untilUs, pod.uid);
    return `${pod.name}: ${run.topology.roleText(view)}, ready since ${momentText(since)}, ${quantity(restarts, 'restart')}`;
  });
  return [
    ...(formed ? [`formed by ${formed.by} at ${momentText(formed.atUs)}: ${formed.detail}`] : []),
    ...pods,
  ];
}
