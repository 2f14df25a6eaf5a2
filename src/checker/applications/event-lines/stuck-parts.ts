/** A pod, process, lock or queue may stand still while the rest of its workload works. */

import { budgetSlackMs } from '../../../expectations/outage-budget.ts';
import { firstFrom } from '../../../model/ascending.ts';
import type { Span } from '../../../model/duration.ts';
import { ownRestart } from '../../availability/full-disk.ts';
import { rescuedByRelease } from '../../availability/outage/rescued.ts';
import { lostPower } from '../../lost-power.ts';
import { concurrentFaults } from '../../run-index.ts';
import { wasStopped } from './idle-pods.ts';
import type { LineEvidence } from './line-evidence.ts';
import { flawsHiding, isFlawDuring, podOf, type Series, sourceText } from './line-index.ts';
import { type Activity, activityOf, progressGaps, usualPause } from './progress-gaps.ts';
import {
  type FaultWindow,
  judgePauses,
  lengthUs,
  type WorkOutcome,
  workOutcome,
} from './work-outcome.ts';

const slackUs = budgetSlackMs * 1000;
/** Fewer lines than this show no steady work. */
const leastLines = 5;
/** A silence that is likelier than this to be chance shows nothing. */
const maxChance = 0.01;
const holdLonger = 'the end of the fault may have ended that; set --away to twice the budget';

/** Replaces a workload's pass by the outcome of its worst part. */
export function withStuckPart(
  evidence: LineEvidence,
  faultWindow: FaultWindow,
  whole: WorkOutcome,
): WorkOutcome {
  const { activity, verdict } = whole;
  if (verdict !== 'pass') return whole;
  if (activity.role === 'worker') return stuckQueue(evidence, faultWindow, activity) ?? whole;
  const { lines } = evidence.index;
  const by = (keyOf: (line: number) => unknown, textOf: (line: number) => string) => {
    const groups = [...Map.groupBy(activity.progress.line, keyOf).values()];
    if (groups.length < 2) return [];
    const parts = groups
      .filter(({ length }) => length >= leastLines)
      .map((own) => seriesOf(evidence, own));
    return parts.flatMap((progress) => {
      const part = { progress, text: textOf(progress.line[0] ?? 0), peers: parts };
      return stuckPart(evidence, faultWindow, activity, part) ?? [];
    });
  };
  const inPod = (line: number): string => `in ${podOf(lines, line)}`;
  const source = (line: number): number => lines.source[line] ?? 0;
  const lock = (line: number): number => lines.id[line] ?? 0;
  const stuck =
    activity.role === 'producer'
      ? [
          ...by(inPod, inPod),
          ...by(source, (line) => `in ${sourceText(lines.sources[source(line)])}`),
        ]
      : by(lock, (line) => `named ${lines.idText(lock(line))}`);
  return stuck.find((one) => one.verdict === 'fail') ?? stuck[0] ?? whole;
}

function seriesOf({ index: { lines } }: LineEvidence, own: readonly number[]): Series {
  return { line: Uint32Array.from(own), atUs: Float64Array.from(own, (at) => lines.atUs[at] ?? 0) };
}

function countIn({ atUs }: Series, { fromUs, toUs }: Span): number {
  return firstFrom(atUs, toUs) - firstFrom(atUs, fromUs);
}

interface Part {
  readonly text: string;
  readonly progress: Series;
  /** The workload's steady parts of this kind, with this one. */
  readonly peers: readonly Series[];
}

/** Null unless a part worked steadily up to the fault, fell silent in it, and nothing took its place. */
function stuckPart(
  evidence: LineEvidence,
  faultWindow: FaultWindow,
  whole: Activity,
  { text, progress, peers }: Part,
): WorkOutcome | null {
  const { run, index } = evidence;
  const { span, account, allowance } = faultWindow;
  const backUs = ownRestart(run, account.fault)?.watchedFromUs ?? faultWindow.backUs;
  const before = { fromUs: whole.progress.atUs[0] ?? 0, toUs: run.faults[0]?.beginUs ?? 0 };
  const count = countIn(progress, before);
  const earliestUs = span.fromUs - 2 * usualPause(run, progress.atUs).longestUs;
  const latestUs = account.recovery.recoveredUs ?? backUs;
  const [gap] = progressGaps(progress, span, slackUs)
    .filter(({ fromUs }) => fromUs >= earliestUs && fromUs <= latestUs)
    .sort((a, b) => lengthUs(b) - lengthUs(a));
  if (!gap || count < leastLines) return null;
  const silence = { fromUs: Math.max(gap.fromUs, backUs), toUs: gap.toUs };
  const ratio = lengthUs(silence) / lengthUs(before);
  // Lines at random times would all come before the fault, and none in the silence, this often.
  const chance = peers.length * (1 + ratio) ** -count;
  if (lengthUs(silence) <= slackUs || chance > maxChance) return null;
  // A process or a lock's name may last for only one task, and new ones then keep appearing.
  const hasSuccessor = peers.some(({ atUs: [firstUs = 0] }) => firstUs > gap.fromUs);
  if (gap.isOpen && hasSuccessor) return null;
  const pod = podOf(index.lines, progress.line[gap.next - 1] ?? 0);
  if (wasStopped(run, pod, { fromUs: span.fromUs, toUs: gap.toUs })) return null;
  const state = [...account.fault.before.pods.values()].find((one) => one.pod.name === pod)?.pod;
  if (state && concurrentFaults(run, account.fault).some((one) => lostPower(one, state)))
    return null;
  // Requests or the leader's role may have moved to another producer.
  const missing = countIn(whole.progress, before) - countIn(whole.progress, silence) / ratio;
  if (whole.role === 'producer' && missing < count / 2) return null;

  const activity = activityOf(evidence, { ...whole, progress, part: text });
  const outcome = workOutcome(evidence, activity, faultWindow, ({ next }) => next === gap.next);
  if (!outcome || outcome.verdict === 'pass' || outcome.pause.waiting.sinceUs === null) return null;
  if (!gap.isOpen && endsAtRelease(evidence, faultWindow, gap)) {
    const isShort = lengthUs(gap) <= allowance.budgetMs * 1000;
    return isShort ? { ...outcome, doubt: holdLonger } : outcome;
  }
  const doubt =
    'the rest of the workload went on; if this part is not stuck, let it work throughout the run or print no lines for it';
  return { ...outcome, verdict: 'inconclusive', doubt };
}

/**
 * A part may pause on purpose, so only a pause that ends with the release shows that it was stuck.
 * TCP backs off, so a client may wake as long after the release as the silence had lasted.
 */
function endsAtRelease(
  { run }: LineEvidence,
  { account }: FaultWindow,
  { fromUs, toUs }: Span,
): boolean {
  const releaseUs = account.fault.releaseUs ?? 0;
  return (
    rescuedByRelease(run, account, { fromUs, recoveredUs: toUs }) !== null &&
    toUs - releaseUs <= releaseUs - account.fault.beginUs + slackUs
  );
}

/** The time from a job's `enqueued` line to the worker's first line about it. */
interface JobWait extends Span {
  readonly enqueued: number;
  readonly taken: number;
}

/** The waits of a worker's jobs, in the order in which they ended. */
function jobWaits({ index, jobs }: LineEvidence, worker: number): readonly JobWait[] {
  const { id, atUs, idCount } = index.lines;
  const isSeen = new Uint8Array(idCount);
  const waits: JobWait[] = [];
  for (const event of ['started', 'done'] as const) {
    for (const taken of index.linesOf(worker, event).line) {
      const job = id[taken] ?? 0;
      const enqueued = jobs.enqueuedLine[job] ?? -1;
      if (enqueued === -1 || isSeen[job]) continue;
      isSeen[job] = 1;
      waits.push({ enqueued, taken, fromUs: atUs[enqueued] ?? 0, toUs: atUs[taken] ?? 0 });
    }
  }
  return waits.sort((a, b) => a.toUs - b.toUs);
}

/**
 * A line names no queue. A queue that stood still shows as jobs that piled up after Redis was back,
 * while the worker took newer ones. Jobs that are scheduled or batched wait as long at other times
 * too.
 */
function stuckQueue(
  evidence: LineEvidence,
  faultWindow: FaultWindow,
  whole: Activity,
): WorkOutcome | null {
  const { run, index } = evidence;
  const { span, account } = faultWindow;
  const restart = ownRestart(run, account.fault);
  const backUs = restart?.watchedFromUs ?? faultWindow.backUs;
  const all = jobWaits(evidence, whole.workload);
  const longestUs = (waits: readonly Span[]): number =>
    waits.reduce((us, wait) => Math.max(us, lengthUs(wait)), 0);
  const calmUs = (run.faults[0]?.beginUs ?? 0) - slackUs;
  const usualUs = longestUs(all.filter(({ fromUs }) => fromUs < calmUs)) + (whole.errorUs ?? 0);
  const waits = all.filter(({ fromUs, toUs }) => fromUs > backUs && toUs <= span.toUs);
  const late = waits.filter((wait) => lengthUs(wait) > usualUs + slackUs);
  const [first] = late;
  if (!first) return null;
  const piled = late.filter(({ fromUs }) => fromUs < first.toUs);
  const newer = waits.filter(
    ({ fromUs, toUs }) => fromUs > first.fromUs && toUs < first.toUs - slackUs,
  );
  if (piled.length < leastLines || newer.length < leastLines) return null;
  const clearedUs = piled.at(-1)?.toUs ?? 0;
  if (longestUs(waits.filter(({ fromUs }) => fromUs > clearedUs)) > lengthUs(first) - slackUs)
    return null;

  const bound = { ...first, marginMs: usualUs / 1000 };
  const backlog = { atLeast: bound, atMost: bound, recovered: true };
  const { overrun } = judgePauses(evidence, faultWindow, [backlog]);
  const isRescued = endsAtRelease(evidence, faultWindow, first);
  const isRevived =
    restart !== null &&
    first.fromUs + usualUs + slackUs < restart.fromUs &&
    first.toUs > restart.fromUs;
  if (!overrun && !isRescued && !isRevived) return null;
  const waiting = { sinceUs: first.fromUs, job: first.enqueued };
  const outcome = {
    activity: {
      ...whole,
      progress: seriesOf(evidence, [first.taken]),
      part: `from a backlog of ${piled.length}`,
    },
    pause: { fromUs: first.fromUs, toUs: first.toUs, next: 0, isOpen: false, waiting },
    resumed: true,
  };
  const flaw = flawsHiding(index, 'started', 'done').find((one) => isFlawDuring(one, first));
  if (overrun && isRescued && !flaw) return { ...outcome, verdict: 'fail', overrun };
  const doubt = isRescued
    ? holdLonger
    : 'one of its queues may have stood still; if these jobs wait on purpose, print no lines for them';
  return { ...outcome, verdict: 'inconclusive', doubt: flaw?.message ?? doubt };
}
