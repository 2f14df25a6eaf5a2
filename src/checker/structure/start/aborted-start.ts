/** Why a run ended before its first fault. */

import { logSymptoms } from '../../../expectations/start-symptoms.ts';
import type { Span } from '../../../model/duration.ts';
import { type PodState, workloadOf } from '../../../model/kube/pod.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { livePods } from '../../../topology/state.ts';
import { failingBaseline } from '../../guards/failing-baseline.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import { onlyProbeKills } from '../pod-trouble.ts';
import {
  crashes,
  crashSymptoms,
  logLines,
  otherPodCrashes,
  startFailureSymptoms,
  startFailures,
} from './start-evidence.ts';
import { failure, finding, mostOf, type StartPeriod } from './start-period.ts';

/** Null if the set-up did not end the run. */
export function abortedStart(start: StartPeriod): Finding | null {
  return (
    refusingService(start) ??
    refusingWrites(start) ??
    refusingApp(start) ??
    readyAsMaster(start) ??
    timedOut(start)
  );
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

/** A readiness probe may choose the master for a Service, and then keeps the replicas unready on purpose. */
function readyAsMaster({ run, world }: StartPeriod): Finding | null {
  const wrong = ofKind(run.events, 'broken')[0]?.wrong ?? [];
  if (wrong.length === 0 || wrong.some(({ kind }) => kind !== 'pod-not-ready')) return null;
  const { ids, shards, sentinels, masterServices } = run.topology.expect(world);
  const servers = livePods(world).filter(({ name }) => ids.has(name));
  const isMaster = ({ name }: PodState): boolean =>
    shards.some(({ masterId }) => masterId === ids.get(name));
  const isByDesign =
    sentinels !== undefined &&
    Boolean(masterServices?.size) &&
    crashes(world).length === 0 &&
    new Set(servers.map(workloadOf)).size === 1 &&
    servers.every((pod) => pod.ready === isMaster(pod));
  if (!isByDesign) return null;
  const text =
    'only the master is ready, although its replicas are in sync. If the readiness probe chooses the master on purpose, this tool cannot test the set-up, and a rolling update will stall; select the master by a label instead. Otherwise correct the probe';
  return { ...finding('inconclusive', text), doubt: 'ambiguous' };
}

/** The run gave up waiting for the set-up. */
function timedOut(start: StartPeriod): Finding | null {
  const { run, untilUs, world } = start;
  const broken = startFailures(run, untilUs);
  if (broken.length === 0) return null;
  const crashed = crashes(world);
  const stopped = onlyProbeKills(run, livePods(world));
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
  const all = [...withCrashes, ...logSymptoms(logLines(run))];
  return failure(start, late, evidence, all, other);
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
