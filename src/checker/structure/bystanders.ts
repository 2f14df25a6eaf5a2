import { traitsOf } from '../../fault/catalogue.ts';
import { formatMs, momentText } from '../../model/duration.ts';
import type { Finding } from '../../model/finding.ts';
import type { PodState } from '../../model/pod.ts';
import type { Risk } from '../../model/warning.ts';
import { livePods, liveServerPods } from '../../topology/state.ts';
import { shortened } from '../evidence.ts';
import { stalledDuring, stalledMs, stallText } from '../guards/host-stalls.ts';
import {
  concurrentFaults,
  during,
  type IndexedFault,
  ofKind,
  type RunIndex,
} from '../run-index.ts';
import { restartOf, type Trouble, wasKilledAt } from './restart.ts';

/**
 * A kubelet's usual liveness probe ends a container after this time without an answer (every 10 s,
 * three times), µs.
 */
const probedUs = 30_000_000;

/**
 * Adds to `topology-converged` what happened to servers that the fault did not aim at. A server
 * that crashes while another one is away or comes back is a second failure caused by the first,
 * even if it heals. Three cases leave the check undecided: a kill from outside on a machine that
 * stood still, which is a probe without an answer in time; a removed pod, because the servers did
 * not do that; and a restart after which nobody saw the server. The restart of another container in
 * the pod (an exporter) is only a warning.
 */
export function withBystanders(
  run: RunIndex,
  fault: IndexedFault,
  finding: Finding,
  greenUs: number | null,
): Finding {
  const replaced = run.takeovers
    .filter(({ toUs }) => toUs >= fault.beginUs && toUs <= fault.endUs)
    .map(({ fromUs, text }): Trouble => ({ atUs: fromUs, text, kind: 'beside' }));
  const all = [
    ...untouchedTroubles(run, fault),
    ...replaced,
    ...sentinelRestarts(run, fault),
    ...(greenUs === null ? [] : returnedTroubles(run, fault, greenUs)),
  ];
  const troubles = all.filter(({ kind }) => kind !== 'beside');
  const [doubt] = troubles;
  if (doubt === undefined) {
    if (finding.verdict !== 'pass') return finding;
    const risks = all.map(({ text }): Risk => ({ id: 'unrelated-disruption', message: text }));
    return withUntestedProbes(run, fault, withRisks(finding, risks));
  }
  const explained = ({ kind, atUs }: Trouble) =>
    kind === 'gone' ||
    kind === 'unseen' ||
    (kind === 'killed' &&
      [fault.beginUs, atUs - probedUs].some((fromUs) => stalledDuring(run, fromUs, atUs)));
  const red = troubles.filter((trouble) => !explained(trouble));
  const lines = [...red, ...troubles.filter(explained)].map(
    ({ atUs, text }) => `${momentText(atUs)} ${text}`,
  );
  const evidence = shortened([...lines, ...finding.evidence]);
  if (finding.verdict === 'fail') {
    const killed = red.some(({ kind }) => kind === 'killed');
    const symptoms = [
      ...(finding.symptoms ?? []),
      ...(killed ? [{ kind: 'others-killed' } as const] : []),
    ];
    return { ...finding, evidence, symptoms };
  }
  const { note: _, ...others } = finding;
  const isKilled = troubles.some(({ kind }) => kind === 'killed');
  const rest = {
    ...others,
    ...(isKilled ? { symptoms: [{ kind: 'others-killed' }] as const } : {}),
  };
  const [first] = red;
  if (first) return { ...rest, verdict: 'fail', observed: first.text, evidence };
  const undecided = { ...rest, verdict: 'inconclusive', observed: doubt.text, evidence } as const;
  if (doubt.kind !== 'killed') return undecided;
  const stillMs = stalledMs(run, Math.min(fault.beginUs, doubt.atUs - probedUs), doubt.atUs);
  return { ...undecided, observed: `${doubt.text}; ${stallText(stillMs)}`, starved: true };
}

function withRisks(finding: Finding, risks: readonly Risk[]): Finding {
  return risks.length === 0 ? finding : { ...finding, risks: [...(finding.risks ?? []), ...risks] };
}

/**
 * Reports liveness probes that this fault did not test. A probe that kills healthy servers during a
 * failover would not have shown.
 */
function withUntestedProbes({ events }: RunIndex, fault: IndexedFault, finding: Finding): Finding {
  const [first] = ofKind(events, 'unprobed').filter(({ faultId }) => faultId === fault.id);
  const [probe, ...others] = first?.probes ?? [];
  if (probe === undefined) return finding;
  const whose = `the liveness probe of ${probe.pod}${others.length > 0 ? ` (and ${others.length} more)` : ''}`;
  if (probe.state === 'failing') {
    const message = `${whose} kept failing without a restart so far`;
    return withRisks(finding, [{ id: 'liveness-probe-failing', message }]);
  }
  const note = `${whose} was to begin only ${formatMs(probe.inMs)} later, so the run does not show whether it kills servers during a failover: set its initialDelaySeconds lower, or the \`pause\` of a plan's first step to that time`;
  return { ...finding, note: finding.note ?? note };
}

/**
 * Restarts of Sentinels in pods of their own. They hold no data, and whether they agree afterwards
 * is another check's question.
 */
function sentinelRestarts(run: RunIndex, fault: IndexedFault): readonly Trouble[] {
  const aimed = concurrentFaults(run, fault).flatMap(({ targets }) =>
    targets.map(({ uid }) => uid),
  );
  const others = liveServerPods(fault.before).filter(({ uid }) => !aimed.includes(uid));
  return ofKind(during(run.events, fault), 'pod').flatMap((event) => {
    const before = others.find(({ uid }) => uid === event.pod.uid);
    const restart =
      event.part === 'sentinel' &&
      before &&
      restartOf(run, { fromUs: fault.beginUs, toUs: fault.endUs }, before, event, notAimedAt);
    return restart ? [{ ...restart, kind: 'beside' }] : [];
  });
}

function untouchedTroubles(run: RunIndex, fault: IndexedFault): readonly Trouble[] {
  // A fault that takes no server away leaves its victims running too.
  const stay = ({ name }: IndexedFault) => traitsOf(name).takeover === 'none';
  const together = concurrentFaults(run, fault);
  const aimed = new Set(
    together.flatMap((one) => (stay(one) ? [] : one.targets.map(({ uid }) => uid))),
  );
  const whose = together.some(stay) ? 'which the fault leaves running' : notAimedAt;
  const others = new Map(
    livePods(fault.before)
      .filter(({ uid }) => !aimed.has(uid))
      .map((pod) => [pod.uid, pod] as const),
  );
  const runIds = new Map(
    [...others.keys()].flatMap((uid) => {
      const runId = fault.before.views.get(uid)?.server?.runId;
      return runId === undefined ? [] : [[uid, runId] as const];
    }),
  );
  const restarted = new Map<string, number>();
  const anew: (Trouble & { readonly uid: string })[] = [];
  const found: Trouble[] = [];
  for (const event of during(run.events, fault)) {
    if (event.kind === 'pod') {
      const { pod } = event;
      const before = others.get(pod.uid);
      // A new server that an earlier restart accounts for is the one that has to go on now.
      const times = restarted.get(pod.uid) ?? 0;
      const begun = anew.filter(({ uid }) => uid === pod.uid)[times - 1];
      const span = { fromUs: begun?.atUs ?? fault.beginUs, toUs: fault.endUs };
      const restart = before && restartOf(run, span, before, event, whose);
      if (!restart) continue;
      others.set(pod.uid, pod);
      if (restart.kind !== 'beside') restarted.set(pod.uid, times + 1);
      found.push(restart);
    } else if (event.kind === 'pod-gone' && others.has(event.uid)) {
      const text = `${event.name}, ${whose}, was removed`;
      found.push({ atUs: event.atUs, kind: 'gone', text });
    } else if (event.kind === 'view' && event.view.server) {
      const { uid, pod, server } = event.view;
      const before = runIds.get(uid);
      if (before === undefined || before === server.runId) continue;
      runIds.set(uid, server.runId);
      const text = `the server of ${pod}, ${whose}, was restarted (its run_id changed)`;
      anew.push({ atUs: event.atUs, kind: 'crash', text, uid });
    }
  }
  // The kubelet says why a server ended. The run_id only shows that its own container started it
  // again.
  return [...found, ...anew.filter(({ uid }) => !restarted.has(uid))];
}

/**
 * The same for victims and their successors once everything had been green; until then a start may
 * take several attempts. A new run_id shows at once. The kubelet's restart count may arrive late,
 * so it counts only after the green period had lasted.
 */
function returnedTroubles(run: RunIndex, fault: IndexedFault, greenUs: number): readonly Trouble[] {
  const struck = concurrentFaults(run, fault).flatMap(({ targets }) => targets);
  const aimed = new Set(struck.map(({ uid }) => uid));
  const untouched = new Set(
    livePods(fault.before).flatMap(({ uid }) => (aimed.has(uid) ? [] : [uid])),
  );
  const lastedUs = greenUs + run.timing.stableMs * 1000;
  const runIds = new Map<string, string>();
  const span = { fromUs: greenUs, toUs: fault.endUs };
  const pods = new Map<string, PodState>();
  const found = new Map<string, Trouble>();
  const add = (uid: string, trouble: Trouble) => {
    if ((found.get(uid)?.kind ?? 'beside') === 'beside') found.set(uid, trouble);
  };
  for (const event of run.events) {
    if (event.atUs > fault.endUs) break;
    if (event.kind === 'pod' && !untouched.has(event.pod.uid)) {
      const { pod } = event;
      const before = pods.get(pod.uid) ?? pod;
      pods.set(pod.uid, pod);
      // A victim's own restart count belongs to the fault, however late it arrives.
      const counts = event.part === 'redis' && !aimed.has(pod.uid) && event.atUs > lastedUs;
      const restart = counts && restartOf(run, span, before, event, returned);
      if (restart) add(pod.uid, restart);
    } else if (event.kind === 'view' && event.view.server && !untouched.has(event.view.uid)) {
      const { uid, pod, server } = event.view;
      const before = runIds.get(uid) ?? server.runId;
      runIds.set(uid, server.runId);
      // News that a victim was killed may arrive late, after a period that only seemed green.
      const fromUs = aimed.has(uid) ? lastedUs : greenUs;
      if (event.atUs <= fromUs || before === server.runId) continue;
      const text = `the server of ${pod}, ${returned}, was restarted (its run_id changed)`;
      add(uid, {
        atUs: event.atUs,
        kind: wasKilledAt(run, uid, event.atUs) ? 'killed' : 'crash',
        text,
      });
    }
  }
  return [...found.values()];
}

const returned = 'which had come back';
const notAimedAt = 'which the fault did not aim at';
