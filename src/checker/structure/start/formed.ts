import { steadyMs } from '../../../expectations/observation-windows.ts';
import { readySinceUs } from '../../../expectations/ready-since.ts';
import { logSymptoms } from '../../../expectations/start-symptoms.ts';
import { formatMs, momentText } from '../../../model/duration.ts';
import { isShipped } from '../../../model/plan.ts';
import { quantity } from '../../../model/text/quantity.ts';
import type { Finding } from '../../../model/verdict/finding.ts';
import { livePods, type WorldState } from '../../../topology/state.ts';
import { violationText } from '../../../topology/violation-text/violation-text.ts';
import { noProofOfPolls } from '../../guards/gaps.ts';
import { stalledDuring } from '../../guards/host-stalls.ts';
import { loadWithoutFault } from '../../guards/load.ts';
import { ofKind, type RunIndex } from '../../run-index.ts';
import { onlyProbeKills } from '../pod-trouble.ts';
import { abortedStart } from './aborted-start.ts';
import { earlyFailoverNote } from './early-failover.ts';
import { crashes, crashSymptoms, logLines, symptomsOf } from './start-evidence.ts';
import { failure, finding, mostOf, type StartPeriod, startPeriod } from './start-period.ts';
import { violationsBefore } from './violations-before.ts';

/**
 * `topology-formed`: before the fault the set-up was formed, ready and steady, and every master had
 * a replica in sync. Null when an infrastructure error or too little load ended the run before that
 * could be judged.
 */
export function formedFinding(run: RunIndex): Finding | null {
  const start = startPeriod(run);
  const found = judgedStart(start);
  return found?.verdict === 'fail' && !hasReadyMaster(start.world)
    ? { ...found, isDown: true }
    : found;
}

function hasReadyMaster(world: WorldState): boolean {
  return livePods(world).some(
    ({ uid, ready }) => ready && world.views.get(uid)?.server?.replication.role === 'master',
  );
}

function judgedStart(start: StartPeriod): Finding | null {
  const { run } = start;
  const [fault] = run.faults;
  const aborted = abortedStart(start);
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

function unmet(start: StartPeriod): Finding | null {
  return violated(start) ?? incomplete(start) ?? unsteady(start);
}

/** Pods crash right before the fault. */
function crashing(start: StartPeriod): Finding | null {
  const { run, world, unlisted } = start;
  const texts = unlisted.length > 0 ? [] : crashes(world);
  if (texts.length === 0) return null;
  const stopped = onlyProbeKills(run, livePods(world));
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
  return run.gaps === null ? finding('inconclusive', noProofOfPolls) : null;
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
