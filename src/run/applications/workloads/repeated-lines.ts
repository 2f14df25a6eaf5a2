/**
 * Distinguishes a stuck client from an idle client without interpreting its log: a stuck client
 * keeps repeating a line that it did not log before the fault.
 */

import type { WorkloadTimeline } from '../../../checker/applications/workloads/timeline.ts';
import { exitLines } from '../../../expectations/log-lines.ts';
import { hasLostConnections } from '../../../expectations/workloads/at-work.ts';
import { isRedisError, mayExplainFailure } from '../../../expectations/workloads/redis-error.ts';
import { showWait } from '../../watch/shown-wait.ts';
import { type AddedLines, addedLinesReader } from './added-lines.ts';
import type { WorkloadContext } from './await-proof.ts';
import { type LogBaseline, shapeOf } from './log-baseline.ts';
import { quietUs } from './watch-refusals.ts';

const everyMs = 1000;
/** The reads cannot tell whether a shorter baseline would have shown a line. */
const minAbsentUs = 3_000_000;
const minSightings = 3;
/** Enough for two tracebacks. */
const tailLines = 60;
/** A healthy client that logged errors in the outage waits this long too, so it is short. */
const lastLookMs = 2000;

interface Watch {
  readonly faultId: string;
  readonly deadlineUs: number;
  readonly baseline: LogBaseline;
  readonly clients: () => readonly WorkloadTimeline[];
}

interface Candidate {
  readonly source: AddedLines;
  readonly shape: string;
  readonly line: string;
  /** After a longer pause it has stopped, or is so rare that the baseline may have missed it. */
  readonly maxPauseUs: number;
  readonly seenUs: number;
  readonly sightings: number;
  /** How many reads in a row lacked it. */
  readonly misses: number;
}

/**
 * Records the clients that lack their connections and still repeat a new line at the deadline. It
 * waits only while there is such a line.
 */
export async function recordRepeatedLines(
  context: WorkloadContext,
  { faultId, deadlineUs, baseline, clients }: Watch,
): Promise<void> {
  const { recorder, clock, signal, progress, redact } = context;
  const read = addedLinesReader(context);
  const unconnected = () => clients().filter((one) => hasLostConnections(recorder.events, one));
  let open = (await read(unconnected())).flatMap((log) =>
    candidatesIn(log, baseline, recorder.nowUs()),
  );
  if (open.length === 0) return;
  const dueUs = Math.max(deadlineUs, recorder.nowUs() + quietUs);
  using shown = showWait(context);
  while (open.length > 0) {
    const names = new Set(open.map(({ source }) => source.workload));
    const what = `${[...names].join(', ')} to connect again`;
    progress.status(`waiting for ${what}`);
    shown.update({ what, leftMs: () => (dueUs - recorder.nowUs()) / 1000 });
    await clock.sleep(everyMs, signal);
    const logs = await read(unconnected().filter(({ name }) => names.has(name)));
    open = logs.flatMap((log) => stillRepeated(open, log, recorder.nowUs()));
    const lasting = open.filter(
      ({ seenUs, sightings }) => seenUs > dueUs && sightings >= minSightings,
    );
    for (const [workload, own] of Map.groupBy(lasting, ({ source }) => source.workload)) {
      const quoted = own.find(({ line }) => mayExplainFailure(line)) ?? own[0];
      if (quoted === undefined) continue;
      const seen = { pod: quoted.source.pod.name, lines: exitLines(quoted.line, redact) };
      recorder.record({ kind: 'workload-repeats', faultId, workload, ...seen });
      open = open.filter(({ source }) => source.workload !== workload);
    }
  }
}

/**
 * Records the clients that go on logging an error of Redis or a new line, whatever their connections.
 * One of a client's connections may be back while the one that does its work is not.
 */
export async function recordLastLines(
  context: WorkloadContext,
  { faultId, baseline, clients }: Omit<Watch, 'deadlineUs'>,
): Promise<void> {
  const { recorder, clock, signal, redact } = context;
  const read = addedLinesReader(context);
  const shapesIn = (log: AddedLines): readonly string[] =>
    [...Map.groupBy(log.lines?.slice(-tailLines) ?? [], shapeOf)].flatMap(([shape, [, line]]) =>
      line && (isRedisError(line) || baseline.absentUs(log, line) >= minAbsentUs) ? shape : [],
    );
  const suspects = new Map((await read(clients())).map((log) => [log.key, shapesIn(log)]));
  if ([...suspects.values()].flat().length === 0) return;
  await clock.sleep(lastLookMs, signal);
  for (const { key, workload, pod, lines } of await read(clients())) {
    const again = lines?.filter((line) => suspects.get(key)?.includes(shapeOf(line))) ?? [];
    const line = again.find(mayExplainFailure) ?? again[0];
    if (line === undefined) continue;
    const seen = { workload, pod: pod.name, lines: exitLines(line, redact) };
    recorder.record({ kind: 'workload-repeats', faultId, ...seen, isBrief: true });
  }
}

function candidatesIn(source: AddedLines, baseline: LogBaseline, seenUs: number): Candidate[] {
  return [...Map.groupBy(source.lines ?? [], shapeOf)].flatMap(([shape, [, line]]) => {
    if (line === undefined) return [];
    const absentUs = baseline.absentUs(source, line);
    // At this pace the baseline would have shown it twice.
    const maxPauseUs = Math.min(quietUs, absentUs / 2);
    return absentUs < minAbsentUs
      ? []
      : { source, shape, line, maxPauseUs, seenUs, sightings: 0, misses: 0 };
  });
}

function stillRepeated(open: readonly Candidate[], log: AddedLines, nowUs: number): Candidate[] {
  const added = new Map(log.lines?.map((line) => [shapeOf(line), line]));
  return open
    .filter(({ source }) => source.key === log.key)
    .flatMap((one) => {
      const line = added.get(one.shape);
      if (line !== undefined)
        return { ...one, line, seenUs: nowUs, sightings: one.sightings + 1, misses: 0 };
      // Tolerate one miss: a host stall can keep the line out of a single log read.
      const hasStopped = one.misses > 0 && nowUs - one.seenUs > one.maxPauseUs;
      return hasStopped ? [] : { ...one, misses: one.misses + 1 };
    });
}
