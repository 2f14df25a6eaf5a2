import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs, momentText } from '../../model/duration.ts';
import type { PodState } from '../../model/kube/pod.ts';
import { defaultGraceSeconds } from '../../model/kube/workload.ts';
import { shortened } from '../../model/verdict/evidence-lines.ts';
import type { Finding } from '../../model/verdict/finding.ts';
import type { Risk } from '../../model/verdict/warning.ts';
import { livePods, liveServerPods } from '../../topology/state.ts';
import { processStalls, stalledDuring, stalledMs, stallText } from '../guards/host-stalls.ts';
import { lostPower } from '../lost-power.ts';
import {
  concurrentFaults,
  during,
  type IndexedFault,
  ofKind,
  type RunIndex,
} from '../run-index.ts';
import { stabilityWindowMs } from './convergence.ts';
import { type Incident, killAt, restartOf } from './restart.ts';

/**
 * A kubelet's usual liveness probe ends a container after this time without an answer (every 10 s,
 * three times), µs.
 */
const livenessKillUs = 30_000_000;

/**
 * Adds collateral failures to `topology-converged`: a server that the fault did not target crashed,
 * even if it recovered. Three cases are inconclusive: a liveness probe's kill during a host stall;
 * a removed pod, which the servers did not cause; and a restart after which the server was not
 * observed. A sidecar's restart is only a note.
 */
export function withBystanders(
  run: RunIndex,
  fault: IndexedFault,
  finding: Finding,
  healthyFromUs: number | null,
): Finding {
  const replaced = run.takeovers
    .filter(({ toUs }) => toUs >= fault.beginUs && toUs <= fault.endUs)
    .map(({ fromUs, text }): Incident => ({ atUs: fromUs, text, kind: 'beside' }));
  const all = [
    ...bystanderIncidents(run, fault),
    ...replaced,
    ...sentinelRestarts(run, fault),
    ...(healthyFromUs === null ? [] : recoveredVictimIncidents(run, fault, healthyFromUs)),
  ];
  const incidents = all.filter(({ kind }) => kind !== 'beside');
  const [firstIncident] = incidents;
  if (firstIncident === undefined) {
    if (finding.verdict !== 'pass') return finding;
    const risks = all.map(
      ({ text, subject }): Risk => ({
        id: 'unrelated-disruption',
        message: text,
        ...(subject && { subject }),
      }),
    );
    return withUntestedProbes(run, fault, withRisks(finding, risks));
  }
  const explained = ({ kind, atUs, isWithoutTimeout }: Incident) =>
    kind === 'gone' ||
    kind === 'unseen' ||
    (kind === 'killed' &&
      !isWithoutTimeout &&
      [fault.beginUs, atUs - livenessKillUs].some((fromUs) =>
        stalledDuring(processStalls(run), fromUs, atUs),
      ));
  const unexplained = incidents.filter((incident) => !explained(incident));
  const lines = [...unexplained, ...incidents.filter(explained)].map(
    ({ atUs, text }) => `${momentText(atUs)} ${text}`,
  );
  const evidence = shortened([...lines, ...finding.evidence]);
  if (finding.verdict === 'fail') {
    const killed = unexplained.some(({ kind }) => kind === 'killed');
    const symptoms = [
      ...(finding.symptoms ?? []),
      ...(killed ? [{ kind: 'others-killed' } as const] : []),
    ];
    return { ...finding, evidence, symptoms };
  }
  const { note: _, ...others } = finding;
  const isKilled = incidents.some(({ kind }) => kind === 'killed');
  const rest = {
    ...others,
    ...(isKilled ? { symptoms: [{ kind: 'others-killed' }] as const } : {}),
  };
  const [first] = unexplained;
  if (first) {
    return { ...rest, verdict: 'fail', observed: first.text, headline: first.text, evidence };
  }
  const inconclusive = {
    ...rest,
    verdict: 'inconclusive',
    observed: firstIncident.text,
    evidence,
  } as const;
  if (firstIncident.kind !== 'killed') return inconclusive;
  const stallMs = stalledMs(
    run,
    Math.min(fault.beginUs, firstIncident.atUs - livenessKillUs),
    firstIncident.atUs,
  );
  return {
    ...inconclusive,
    observed: `${firstIncident.text}; ${stallText(stallMs)}`,
    starved: true,
  };
}

function withRisks(finding: Finding, risks: readonly Risk[]): Finding {
  return risks.length === 0 ? finding : { ...finding, risks: [...(finding.risks ?? []), ...risks] };
}

/**
 * Reports liveness probes that this fault did not test. A probe that kills healthy servers during a
 * failover would not have shown.
 */
function withUntestedProbes({ events }: RunIndex, fault: IndexedFault, finding: Finding): Finding {
  const waits = ofKind(events, 'unprobed').filter(({ faultId }) => faultId === fault.id);
  const known = waits.map(({ probes }) => probes.filter(({ state }) => state !== 'unreported'));
  const [probe, ...others] = known.find(({ length }) => length > 0) ?? waits[0]?.probes ?? [];
  if (probe === undefined) return finding;
  const description = `the liveness probe of ${probe.pod}${others.length > 0 ? ` (and ${others.length} more)` : ''}`;
  if (probe.state === 'failing') {
    const risks = [probe, ...others]
      .filter(({ state }) => state === 'failing')
      .map(
        ({ pod }): Risk => ({
          id: 'liveness-probe-failing',
          subject: pod,
          message: `the liveness probe of ${pod} kept failing without a restart so far`,
        }),
      );
    return withRisks(finding, risks);
  }
  const note =
    probe.state === 'unreported'
      ? `${description} was not shown to pass: its Events may be incomplete, and it takes longer to give up than the run waits`
      : `${description} was to begin only ${formatMs(probe.inMs)} later, so the run does not show whether it kills servers during a failover: set its initialDelaySeconds lower, or the \`pause\` of a plan's first step to that time`;
  return { ...finding, note: finding.note ?? note };
}

/**
 * Restarts of Sentinels in pods of their own. They hold no data, and whether they agree afterwards
 * is another check's question.
 */
function sentinelRestarts(run: RunIndex, fault: IndexedFault): readonly Incident[] {
  const targeted = concurrentFaults(run, fault).flatMap(({ targets }) =>
    targets.map(({ uid }) => uid),
  );
  const others = liveServerPods(fault.before).filter(
    (pod) => !targeted.includes(pod.uid) && !lostPower(fault, pod),
  );
  return ofKind(during(run.events, fault), 'pod').flatMap((event) => {
    const before = others.find(({ uid }) => uid === event.pod.uid);
    const restart =
      event.part === 'sentinel' &&
      before &&
      restartOf(run, { fromUs: fault.beginUs, toUs: fault.endUs }, before, event, notTargeted);
    return restart ? [{ ...restart, kind: 'beside', subject: event.pod.name }] : [];
  });
}

function bystanderIncidents(run: RunIndex, fault: IndexedFault): readonly Incident[] {
  // A fault that takes no server away leaves its victims running too.
  const keepsRunning = (one: IndexedFault) => traitsOf(one).takeover === 'none';
  const together = concurrentFaults(run, fault);
  const targeted = new Set(
    together.flatMap((one) => (keepsRunning(one) ? [] : one.targets.map(({ uid }) => uid))),
  );
  const description = together.some(keepsRunning) ? 'which the fault leaves running' : notTargeted;
  const others = new Map(
    livePods(fault.before)
      .filter(({ uid }) => !targeted.has(uid))
      .map((pod) => [pod.uid, pod] as const),
  );
  const runIds = new Map(
    [...others.keys()].flatMap((uid) => {
      const runId = fault.before.views.get(uid)?.server?.runId;
      return runId === undefined ? [] : [[uid, runId] as const];
    }),
  );
  const restarted = new Map<string, number>();
  const newRunIds: (Incident & { readonly uid: string })[] = [];
  const found: Incident[] = [];
  for (const event of during(run.events, fault)) {
    if (event.kind === 'pod') {
      const { pod } = event;
      const before = others.get(pod.uid);
      // A new server that an earlier restart accounts for is the one that must keep running now.
      const restartCount = restarted.get(pod.uid) ?? 0;
      const lastStart = newRunIds.filter(({ uid }) => uid === pod.uid)[restartCount - 1];
      const span = { fromUs: lastStart?.atUs ?? fault.beginUs, toUs: fault.endUs };
      const restart = before && restartOf(run, span, before, event, description);
      if (!restart) continue;
      others.set(pod.uid, pod);
      if (restart.kind !== 'beside') restarted.set(pod.uid, restartCount + 1);
      found.push(restart);
    } else if (event.kind === 'pod-gone' && others.has(event.uid)) {
      const text = `${event.name}, ${description}, was removed`;
      found.push({ atUs: event.atUs, kind: 'gone', text });
    } else if (event.kind === 'view' && event.view.server) {
      const { uid, pod, server } = event.view;
      const before = runIds.get(uid);
      if (before === undefined || before === server.runId) continue;
      runIds.set(uid, server.runId);
      const text = `the server of ${pod}, ${description}, was restarted (its run_id changed)`;
      newRunIds.push({ atUs: event.atUs, kind: 'crash', text, uid });
    }
  }
  // The kubelet says why a server ended. The run_id only shows that its own container started it
  // again.
  return [...found, ...newRunIds.filter(({ uid }) => !restarted.has(uid))];
}

/**
 * Crashes of victims and their successors after recovery; before it, a start may take several
 * attempts. A new run_id shows at once. The kubelet's restart count may lag, so it counts only
 * after the stability window.
 */
function recoveredVictimIncidents(
  run: RunIndex,
  fault: IndexedFault,
  healthyFromUs: number,
): readonly Incident[] {
  const victims = concurrentFaults(run, fault).flatMap(({ targets }) => targets);
  const targeted = new Set(victims.map(({ uid }) => uid));
  const untouched = new Set(
    livePods(fault.before).flatMap(({ uid }) => (targeted.has(uid) ? [] : [uid])),
  );
  const stableAtUs = healthyFromUs + stabilityWindowMs(run, fault) * 1000;
  const runIds = new Map<string, string>();
  const span = { fromUs: healthyFromUs, toUs: fault.endUs };
  const pods = new Map<string, PodState>();
  const found = new Map<string, Incident>();
  const add = (uid: string, incident: Incident) => {
    const [deleted] = victims.map((one) => pods.get(one.uid));
    if (isKilledForItsWait(fault, incident, deleted)) return;
    if ((found.get(uid)?.kind ?? 'beside') === 'beside') found.set(uid, incident);
  };
  for (const event of run.events) {
    if (event.atUs > fault.endUs) break;
    if (event.kind === 'pod' && !untouched.has(event.pod.uid)) {
      const { pod } = event;
      const before = pods.get(pod.uid) ?? pod;
      pods.set(pod.uid, pod);
      // A victim's own restart count belongs to the fault, however late it arrives.
      const counts = event.part === 'redis' && !targeted.has(pod.uid) && event.atUs > stableAtUs;
      const restart = counts && restartOf(run, span, before, event, returned);
      if (restart) add(pod.uid, restart);
    } else if (event.kind === 'view' && event.view.server && !untouched.has(event.view.uid)) {
      const { uid, pod, server } = event.view;
      const before = runIds.get(uid) ?? server.runId;
      runIds.set(uid, server.runId);
      // News that a victim was killed may arrive late, after a period that only seemed healthy.
      const fromUs = targeted.has(uid) ? stableAtUs : healthyFromUs;
      if (event.atUs <= fromUs || before === server.runId) continue;
      const text = `the server of ${pod}, ${returned}, was restarted (its run_id changed)`;
      add(uid, { atUs: event.atUs, kind: 'crash', text, ...killAt(run, uid, event.atUs) });
    }
  }
  return [...found.values()];
}

/**
 * A liveness probe may give up on a script that waits for DNS. A shell ignores the SIGTERM, so the
 * SIGKILL comes a grace period later, and may hit a server that has started meanwhile.
 */
function isKilledForItsWait(
  fault: IndexedFault,
  { kind, atUs }: Incident,
  deleted?: PodState,
): boolean {
  if (kind !== 'killed' || !traitsOf(fault).startsWithoutDns || fault.releasedUs === null)
    return false;
  return (
    atUs <=
    fault.releasedUs + (deleted?.graceSeconds ?? defaultGraceSeconds) * 1e6 + startAfterWaitUs
  );
}

/** For the script to go on, and for the kubelet to report the kill, µs. */
const startAfterWaitUs = 10_000_000;
const returned = 'which had come back';
const notTargeted = 'which the fault did not target';
