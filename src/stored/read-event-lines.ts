import { existsSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import {
  type EventLines,
  type LineFlaw,
  type LineSource,
  noLease,
} from '../model/application/event-lines/event-lines.ts';
import { lineEvents } from '../model/application/event-lines/protocol.ts';
import {
  type ClockRecord,
  type EndRecord,
  eventLinesFile,
  type FlawRecord,
  type LineRecord,
  type StoredLine,
} from '../model/application/event-lines/records.ts';
import { doubled } from '../model/columns.ts';
import { describeError } from '../model/errors.ts';
import { chunksOf } from '../platform/files.ts';
import { openLines } from '../platform/ndjson/reader.ts';
import { expandedBytes } from './read-history.ts';

const firstCapacity = 1024;

/** The event lines of a report folder, compressed or not, as a part of `Evidence`. */
export function eventLinesIn(reportDir: string): { readonly eventLines?: EventLines } {
  const path = [false, true]
    .map((compress) => join(reportDir, eventLinesFile({ compress })))
    .find((one) => existsSync(one));
  return path === undefined ? {} : { eventLines: readEventLines(path) };
}

/** Reads the file into columns. Damage is a flaw, because it must not keep Redis from being judged. */
function readEventLines(path: string): EventLines {
  const collector = collectEventLines();
  const lines = openLines(path, (value) => collector.add(value as LineRecord));
  try {
    for (const bytes of path.endsWith('.gz') ? expandedBytes(path, lines) : chunksOf(path)) {
      lines.push(bytes);
    }
    lines.end();
    return collector.finish();
  } catch (error) {
    const problem = describeError(error).replaceAll(join(dirname(path), '/'), '');
    return collector.finish(`${basename(path)} is damaged: ${problem}`);
  }
}

export interface EventLineCollector {
  /** @throws TypeError for what no run writes */
  add(record: LineRecord): void;
  finish(damage?: string): EventLines;
}

export function collectEventLines(): EventLineCollector {
  // Holds Unix times until the clocks are known.
  let atUs = new Float64Array(firstCapacity);
  let event = new Uint8Array(firstCapacity);
  let source = new Uint32Array(firstCapacity);
  let id = new Uint32Array(firstCapacity);
  let leaseMs = new Uint32Array(firstCapacity);
  let size = 0;
  const ids = new Map<string, number>();
  const sources: LineSource[] = [];
  const clocks: ClockRecord[] = [];
  const flaws: FlawRecord[] = [];
  let last: EndRecord | null = null;

  const addLine = (line: StoredLine): void => {
    const code = lineEvents.indexOf(line.event);
    const isLine =
      code !== -1 &&
      sources[line.source] !== undefined &&
      typeof line.id === 'string' &&
      Number.isFinite(line.timeMs) &&
      Number.isFinite(line.leaseMs ?? 0);
    expect(isLine, 'an event line');
    if (size === atUs.length) {
      atUs = doubled(atUs);
      event = doubled(event);
      source = doubled(source);
      id = doubled(id);
      leaseMs = doubled(leaseMs);
    }
    const number = ids.get(line.id) ?? ids.size;
    if (number === ids.size) ids.set(line.id, number);
    atUs[size] = line.timeMs * 1000;
    event[size] = code;
    source[size] = line.source;
    id[size] = number;
    leaseMs[size] = line.leaseMs ?? noLease;
    size++;
  };

  return {
    add(record) {
      switch (record.kind) {
        case undefined:
          return addLine(record);
        case 'source': {
          const { workload, pod, container, restarts, name, clock } = record;
          expect(typeof workload === 'string' && clocks[clock] !== undefined, 'a source');
          sources.push({ workload, pod, container, restarts, name, clock });
          return;
        }
        case 'clock': {
          const numbers = [record.offsetUs, record.withinUs, record.errorUs ?? 0];
          expect(record.clock <= clocks.length && numbers.every(Number.isFinite), 'a clock');
          clocks[record.clock] = record;
          return;
        }
        case 'flaw':
          expect(typeof record.flaw?.message === 'string', 'a flaw');
          flaws.push(record);
          return;
        case 'end':
          last = record;
          return;
        default:
          expect(record.kind === 'failed-read', 'a record of event lines');
      }
    },
    finish(damage) {
      const offsetsUs = sources.map(({ clock }) => clocks[clock]?.offsetUs ?? 0);
      for (let at = 0; at < size; at++) {
        atUs[at] = (atUs[at] ?? 0) + (offsetsUs[source[at] ?? 0] ?? 0);
      }
      const texts = [...ids.keys()];
      ids.clear();
      const columns = {
        size,
        atUs: atUs.subarray(0, size),
        event: event.subarray(0, size),
        source: source.subarray(0, size),
        id: id.subarray(0, size),
        leaseMs: leaseMs.subarray(0, size),
        idCount: texts.length,
      };
      const undoneUs = flaws.some(({ early }) => early) ? firstUndoneUs(columns) : Infinity;
      const message = damage ?? miscount(last, size);
      const unreadable: LineFlaw[] =
        message === null
          ? []
          : [{ kind: 'unreadable', workload: null, fromUs: null, toUs: null, message }];
      return {
        ...columns,
        idText: (number) => texts[number] ?? '',
        sources,
        clocks: clocks.map(({ errorUs = null, withinUs }) => ({ errorUs, withinUs })),
        flaws: [
          ...unreadable,
          ...flaws
            .filter(({ early, flaw }) => !early || undoneUs <= (flaw.toUs ?? Infinity))
            .map(({ flaw }) => flaw),
        ],
        end: message === null ? (last?.end ?? null) : null,
      };
    },
  };
}

function expect(isValid: boolean, what: string): void {
  if (!isValid) throw new TypeError(`it is not ${what}`);
}

function miscount(last: EndRecord | null, size: number): string | null {
  if (last === null) return 'the file of the event lines is cut off';
  if (last.lines === size) return null;
  return `the run stored ${last.lines} event lines, but their file has ${size}`;
}

/** When the earliest job that is not done was enqueued. */
function firstUndoneUs(
  lines: Pick<EventLines, 'size' | 'atUs' | 'event' | 'id' | 'idCount'>,
): number {
  const isDone = new Uint8Array(lines.idCount);
  const eventAt = (at: number) => lineEvents[lines.event[at] ?? 0];
  for (let at = 0; at < lines.size; at++) if (eventAt(at) === 'done') isDone[lines.id[at] ?? 0] = 1;
  let firstUs = Infinity;
  for (let at = 0; at < lines.size; at++) {
    if (eventAt(at) !== 'enqueued' || isDone[lines.id[at] ?? 0]) continue;
    firstUs = Math.min(firstUs, lines.atUs[at] ?? 0);
  }
  return firstUs;
}
