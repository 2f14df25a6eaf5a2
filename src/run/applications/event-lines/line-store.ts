import type { LineFlaw, LinesEnd } from '../../../model/application/event-lines/event-lines.ts';
import type { EventLine } from '../../../model/application/event-lines/protocol.ts';
import {
  eventLinesFile,
  type FlawRecord,
  type LineRecord,
  type SourceRecord,
} from '../../../model/application/event-lines/records.ts';
import { type NdjsonWriter, openNdjson } from '../../../platform/ndjson/writer.ts';
import type { RunContext } from '../../context.ts';
import type { WallClock } from './pod-clocks.ts';
import { copied } from './work.ts';

export interface StoreContext extends Pick<RunContext, 'redact' | 'onWriteFailure'> {
  readonly plan: Pick<RunContext['plan'], 'compress'>;
  readonly folder: Pick<RunContext['folder'], 'path'>;
}

/** At most this many flaws are stored per kind and workload; further ones are merged. */
const maxFlaws = 10;

/** Writes the file of event lines, without secrets. The first line or flaw creates it. */
export class LineStore {
  readonly #context: StoreContext;
  #file: NdjsonWriter | null = null;
  #isDiscarding = false;
  #lines = 0;
  #sources = 0;
  #clocks = 0;
  readonly #aliases = new Map<string, string>();
  readonly #flaws = new Map<string, { count: number; further: FlawRecord | null }>();

  constructor(context: StoreContext) {
    this.#context = context;
  }

  get isEmpty(): boolean {
    return this.#file === null;
  }

  /** From now on nothing is stored. */
  discard(): void {
    this.#isDiscarding = true;
  }

  /** @returns the number by which its lines name it */
  addSource(source: Omit<SourceRecord, 'kind' | 'clock'>, clock: WallClock): number {
    if (clock.index === this.#clocks) {
      this.#clocks++;
      this.#write(clock.record());
    }
    const name = this.#context.redact(source.name);
    this.#write({ kind: 'source', ...source, name, clock: clock.index });
    return this.#sources++;
  }

  addLine(source: number, line: EventLine): void {
    this.#lines++;
    this.#write({ ...line, source, id: this.#withoutSecrets(line.id) });
  }

  addFlaw(given: LineFlaw, isEarly = false): void {
    const flaw = { ...given, message: this.#context.redact(given.message) };
    const record: FlawRecord = { kind: 'flaw', flaw, ...(isEarly && { early: true }) };
    const key = `${flaw.kind} ${flaw.workload} ${isEarly}`;
    const seen = this.#flaws.get(key) ?? { count: 0, further: null };
    this.#flaws.set(key, seen);
    if (++seen.count <= maxFlaws) this.#write(record);
    else seen.further = seen.further ? widened(seen.further, flaw) : record;
  }

  addFailedRead(atUs: number, message: string): void {
    if (this.isEmpty) return;
    this.#write({ kind: 'failed-read', atUs, message: this.#context.redact(message) });
  }

  async close(clocks: readonly WallClock[], end: LinesEnd | null): Promise<void> {
    if (this.#file === null) return;
    for (const { count, further } of this.#flaws.values()) {
      if (further === null) continue;
      const more = count - maxFlaws - 1;
      const message = `${further.flaw.message}${more > 0 ? ` (and ${more} more like it)` : ''}`;
      this.#write({ ...further, flaw: { ...further.flaw, message } });
    }
    for (const clock of clocks) this.#write(clock.record());
    this.#write({ kind: 'end', lines: this.#lines, end });
    await this.#file.close();
  }

  /** IDs that differ only in a secret have to stay different. */
  #withoutSecrets(id: string): string {
    const redacted = this.#context.redact(id);
    if (redacted === id) return id;
    const known = this.#aliases.get(id);
    if (known !== undefined) return known;
    const alias = copied(`${redacted} #${this.#aliases.size + 1}`);
    this.#aliases.set(copied(id), alias);
    return alias;
  }

  #write(record: LineRecord): void {
    if (this.#isDiscarding) return;
    const { folder, plan, onWriteFailure } = this.#context;
    this.#file ??= openNdjson(`${folder.path}/${eventLinesFile(plan)}`, onWriteFailure);
    this.#file.write(record);
  }
}

function widened(record: FlawRecord, other: LineFlaw): FlawRecord {
  const { flaw } = record;
  const outer = (pick: typeof Math.min, a: number | null, b: number | null) =>
    a === null || b === null ? null : pick(a, b);
  const fromUs = outer(Math.min, flaw.fromUs, other.fromUs);
  return { ...record, flaw: { ...flaw, fromUs, toUs: outer(Math.max, flaw.toUs, other.toUs) } };
}
