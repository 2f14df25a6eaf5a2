import type { LineClock, LineFlaw, LineSource, LinesEnd } from './event-lines.ts';
import type { EventLine } from './protocol.ts';

/** The file in the report folder. A run in which no pod printed an event line has none. */
export function eventLinesFile({ compress }: { readonly compress?: boolean | undefined }): string {
  return compress ? 'event-lines.ndjson.gz' : 'event-lines.ndjson';
}

/** A line of that file. */
export type LineRecord =
  StoredLine | SourceRecord | ClockRecord | FlawRecord | FailedReadRecord | EndRecord;

/** An event line with the time that its pod printed. `source` counts the source records from 0. */
export interface StoredLine extends Omit<EventLine, 'source'> {
  readonly kind?: undefined;
  readonly source: number;
}

/** Comes before the source's first line. */
export interface SourceRecord extends LineSource {
  readonly kind: 'source';
}

/** Comes before the clock's first source. A later record of the same clock replaces it. */
export interface ClockRecord extends LineClock {
  readonly kind: 'clock';
  readonly clock: number;
  /** µs since run start = `timeMs` * 1000 + `offsetUs`. */
  readonly offsetUs: number;
}

export interface FlawRecord {
  readonly kind: 'flaw';
  readonly flaw: LineFlaw;
  /**
   * The lines were gone when the run first looked, before any fault. That matters only if a job of
   * that time is not done.
   */
  readonly early?: true;
}

/** A failed log read, recorded for information. It is also a flaw only if no later read filled the gap. */
interface FailedReadRecord {
  readonly kind: 'failed-read';
  readonly atUs: number;
  readonly message: string;
}

/** The last record. */
export interface EndRecord {
  readonly kind: 'end';
  /** How many event lines the file has. */
  readonly lines: number;
  readonly end: LinesEnd | null;
}
