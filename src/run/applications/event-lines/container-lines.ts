import type { LineFlaw } from '../../../model/application/event-lines/event-lines.ts';
import { type EventLine, parseEventLine } from '../../../model/application/event-lines/protocol.ts';
import { workloadNameOf } from '../../../model/application/workload.ts';
import type { Span } from '../../../model/duration.ts';
import type { LogRead } from '../../../model/kube/log-read.ts';
import type { PodState } from '../../../model/kube/pod.ts';
import type { Redact } from '../../../redact/redact.ts';
import type { LineStore } from './line-store.ts';
import { Numbering } from './numbering.ts';
import type { PodClocks } from './pod-clocks.ts';
import { copied, type Work } from './work.ts';

/** Where the lines of all containers go. */
export interface LineSink {
  readonly store: LineStore;
  readonly clocks: PodClocks;
  readonly work: Work;
  readonly redact: Redact;
}

interface Source {
  readonly name: string;
  readonly index: number;
  readonly numbering: Numbering;
  /** Its first line was in a read of what was printed before the run looked. */
  readonly isEarly: boolean;
}

const maxQuotedLength = 160;

/** Turns the reads of one container's log into event lines and flaws. */
export class ContainerLines {
  readonly workload: string;
  readonly container: string;
  /** It has printed an event line, or tried to. */
  hasPrinted = false;
  readonly #sink: LineSink;
  readonly #pod: PodState;
  readonly #sources = new Map<string, Source>();
  #restarts = 0;
  #rest = '';
  #lastRead: Span | null = null;
  /** Held back, because they matter only if such containers turn out to print event lines. */
  readonly #unread: { readonly flaw: LineFlaw; readonly isEarly: boolean }[] = [];

  constructor(sink: LineSink, pod: PodState, container: string) {
    this.#sink = sink;
    this.#pod = pod;
    this.container = container;
    this.workload = workloadNameOf(pod);
  }

  /** The latest read that succeeded. */
  get lastRead(): Span | null {
    return this.#lastRead;
  }

  /** `during` is the time that the read took. */
  take({ parts, missed }: LogRead, during: Span, isBeforeFaults: boolean): void {
    const isEarly = isBeforeFaults && this.#lastRead === null;
    if (missed) {
      const why = 'was rotated or removed before it was read';
      this.#addUnread(`part of the log of ${this.#where} ${why}`, during.toUs, isEarly);
    }
    for (const { restarts, lines, rest } of parts) {
      if (restarts !== this.#restarts) this.endInstance(during.toUs);
      this.#restarts = restarts;
      for (const text of lines) this.#takeLine(text, during.toUs, isEarly);
      this.#rest = rest;
    }
    this.#lastRead = during;
  }

  /** The container has ended, so a line that it began stays unfinished. */
  endInstance(atUs: number): void {
    if (this.#rest.includes('rkc ')) {
      this.#addUnread(`the log of ${this.#where} ends in the middle of a line`, atUs);
    }
    this.#rest = '';
    this.#endSources();
  }

  /** What it printed since the last read will never be read. */
  giveUp(why: string, atUs: number | null): void {
    this.#addUnread(`the log of ${this.#where} was not read to its end: ${why}`, atUs);
  }

  /** Stores the gaps that are still open, and with `matters` what was not read. */
  close(matters: boolean): void {
    this.#endSources();
    if (!matters) return;
    for (const { flaw, isEarly } of this.#unread) this.#sink.store.addFlaw(flaw, isEarly);
  }

  get #where(): string {
    return `${this.#pod.name}/${this.container}`;
  }

  #takeLine(text: string, readUs: number, isEarly: boolean): void {
    const line = parseEventLine(text);
    if (line === null) return;
    this.hasPrinted = true;
    if ('problem' in line) {
      this.#addMalformed(text, line.problem, readUs);
      return;
    }
    let source = this.#sources.get(line.source) ?? this.#addSource(line, isEarly);
    const novelty = source.numbering.add(line);
    if (novelty === 'copy') return;
    if (novelty === 'reused' && line.n === 1) {
      // A new process has the name of one that ended, as with process ids.
      this.#addGaps(source);
      source = this.#addSource(line, isEarly);
      source.numbering.add(line);
    } else if (novelty === 'reused') {
      const problem = 'another line has this N; give each process a SOURCE of its own';
      this.#addMalformed(text, problem, readUs);
      return;
    }
    const { store, clocks, work } = this.#sink;
    const clock = clocks.of(this.#pod);
    clock.wasRead(line.timeMs, readUs);
    store.addLine(source.index, line);
    work.add(this.workload, this.#pod.name, line, Math.min(readUs, clock.toRunUs(line.timeMs)));
  }

  #addSource(line: EventLine, isEarly: boolean): Source {
    const { store, clocks } = this.#sink;
    const { workload, container } = this;
    const name = copied(line.source);
    const index = store.addSource(
      { workload, pod: this.#pod.name, container, restarts: this.#restarts, name },
      clocks.of(this.#pod),
    );
    const source = { name, index, numbering: new Numbering(), isEarly };
    this.#sources.set(name, source);
    return source;
  }

  #endSources(): void {
    for (const source of this.#sources.values()) this.#addGaps(source);
    this.#sources.clear();
  }

  #addGaps({ name, numbering, isEarly }: Source): void {
    const clock = this.#sink.clocks.of(this.#pod);
    const { errorUs } = clock.record();
    const moment = (timeMs: number | null, sign: number): number | null =>
      timeMs === null || errorUs === null ? null : clock.toRunUs(timeMs) + sign * errorUs;
    for (const { first, last, fromMs, toMs } of numbering.gaps) {
      const which = first === last ? `line ${first}` : `lines ${first} to ${last}`;
      const message = `${which} of source ${name} in ${this.#where} ${first === last ? 'is' : 'are'} missing`;
      const span = { fromUs: moment(fromMs, -1), toUs: moment(toMs, 1) };
      const flaw: LineFlaw = { kind: 'gap', workload: this.workload, ...span, message };
      this.#sink.store.addFlaw(flaw, isEarly && fromMs === null);
    }
  }

  #addMalformed(text: string, problem: string, readUs: number): void {
    // Redacted before it is cut, or half a secret would stay.
    const whole = this.#sink.redact(text);
    const line = whole.slice(Math.max(0, whole.indexOf('rkc '))).trimEnd();
    const quoted = line.length > maxQuotedLength ? `${line.slice(0, maxQuotedLength)}…` : line;
    this.#sink.store.addFlaw({
      kind: 'malformed',
      workload: this.workload,
      // A buffer may have held it for any time.
      fromUs: null,
      toUs: readUs,
      message: `${this.#where} printed a malformed event line (${problem}): ${JSON.stringify(quoted)}`,
    });
  }

  #addUnread(message: string, toUs: number | null, isEarly = false): void {
    const fromUs = this.#lastRead?.fromUs ?? null;
    const flaw: LineFlaw = { kind: 'unread', workload: this.workload, fromUs, toUs, message };
    this.#unread.push({ flaw, isEarly });
  }
}
