import type {
  EventLines,
  LineFlaw,
  LineSource,
} from '../../../model/application/event-lines/event-lines.ts';
import { type LineEvent, lineEvents } from '../../../model/application/event-lines/protocol.ts';
import { ascendingOrder } from '../../../model/ascending.ts';
import type { Span } from '../../../model/duration.ts';

/** The values of the column `event`. */
export const eventCodes = Object.fromEntries(
  lineEvents.map((name, code) => [name, code]),
) as Readonly<Record<LineEvent, number>>;

/** The event lines with what all their checks ask of them. */
export interface LineIndex {
  readonly lines: EventLines;
  readonly workloads: readonly string[];
  /** For each source, an index into `workloads`. */
  readonly workloadOfSource: readonly number[];
  /** Up to when the lines were read, µs since run start; without a last read, the latest line. */
  readonly endUs: number;
  /** The lines of one workload and event, in the order of their times. */
  linesOf(workload: number, event: LineEvent): Series;
}

export interface Series {
  readonly line: Uint32Array;
  readonly atUs: Float64Array;
}

export function indexLines(lines: EventLines): LineIndex {
  const workloads = [...new Set(lines.sources.map(({ workload }) => workload))].sort();
  const workloadOfSource = lines.sources.map(({ workload }) => workloads.indexOf(workload));
  const groupOf = (line: number): number =>
    (workloadOfSource[lines.source[line] ?? 0] ?? 0) * lineEvents.length + (lines.event[line] ?? 0);
  // A counting sort by workload and event, which keeps the order of the times.
  const starts = new Uint32Array(workloads.length * lineEvents.length + 1);
  for (let line = 0; line < lines.size; line++) {
    const next = groupOf(line) + 1;
    starts[next] = (starts[next] ?? 0) + 1;
  }
  for (let group = 1; group < starts.length; group++) {
    starts[group] = (starts[group] ?? 0) + (starts[group - 1] ?? 0);
  }
  const byTime = ascendingOrder(lines.atUs.subarray(0, lines.size));
  const places = starts.slice();
  const sorted = { line: new Uint32Array(lines.size), atUs: new Float64Array(lines.size) };
  let latestUs = 0;
  for (let at = 0; at < lines.size; at++) {
    const line = byTime?.[at] ?? at;
    const group = groupOf(line);
    const place = places[group] ?? 0;
    places[group] = place + 1;
    latestUs = lines.atUs[line] ?? 0;
    sorted.line[place] = line;
    sorted.atUs[place] = latestUs;
  }
  return {
    lines,
    workloads,
    workloadOfSource,
    endUs: lines.end?.readUs ?? latestUs,
    linesOf(workload, event) {
      const group = workload * lineEvents.length + eventCodes[event];
      const [from, to] = [starts[group], starts[group + 1]];
      return { line: sorted.line.subarray(from, to), atUs: sorted.atUs.subarray(from, to) };
    },
  };
}

export function workloadOfLine({ lines, workloadOfSource }: LineIndex, line: number): number {
  return workloadOfSource[lines.source[line] ?? 0] ?? 0;
}

export function podOf({ sources, source }: EventLines, line: number): string {
  return sources[source[line] ?? 0]?.pod ?? '';
}

/** How far a source's times may be from the run's clock, µs; null when that was not measured. */
export function clockErrorOf({ sources, clocks }: EventLines, source: number): number | null {
  return clocks[sources[source]?.clock ?? 0]?.errorUs ?? null;
}

/** How far the time between a line of each source may be wrong, µs; null when it is not known. */
export function errorBetween(lines: EventLines, one: number, other: number): number | null {
  const [a, b] = [one, other].map((source) => lines.clocks[lines.sources[source]?.clock ?? 0]);
  if (a === undefined || b === undefined) return null;
  if (a === b) return a.withinUs;
  if (a.errorUs === null || b.errorUs === null) return null;
  return Math.max(a.errorUs + b.errorUs, a.withinUs, b.withinUs);
}

/** `worker-7d9f (7f3a)`. */
export function sourceText(source: LineSource | undefined): string {
  return source ? `${source.pod} (${source.name})` : 'an unknown source';
}

export const notReadToTheEnd = 'the run ended before its last read of the event lines';

export function isFlawDuring({ fromUs, toUs }: LineFlaw, span: Span): boolean {
  return (fromUs ?? -Infinity) <= span.toUs && (toUs ?? Infinity) >= span.fromUs;
}

/**
 * The flaws that may hide a line of one of these events. A workload is taken to print no other events
 * than those that it was seen to print, unless a line of it could not be understood.
 */
export function flawsHiding(
  index: LineIndex,
  ...events: readonly LineEvent[]
): readonly LineFlaw[] {
  return index.lines.flaws.filter(({ kind, workload: name }) => {
    const workload = name === null ? -1 : index.workloads.indexOf(name);
    if (workload === -1 || kind === 'malformed') return true;
    return events.some((event) => index.linesOf(workload, event).line.length > 0);
  });
}
